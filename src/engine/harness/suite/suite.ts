import type * as Schema from "effect/Schema";
import type { MachineTypes, ProcessId } from "../../../../models/kernel/index.ts";
import type { Property } from "../../checkers/property.ts";
import type { Bounds, Exploration } from "../../explorer/types.ts";
import type { Narrator } from "../../narration/narrator.ts";
import type { Fault } from "../../simulator/faults.ts";
import type { Observer, ProcessView, System } from "../../simulator/system.ts";
import type { World } from "../../simulator/world.ts";
import type { ClientTally } from "./client-tally.ts";
import type { Arbitrary } from "./fast-check.ts";
import type { MissedTimer } from "./missed-timers.ts";
import type { Operation, Scenario } from "./scenario.ts";
import type { ValidationError } from "./schema.ts";
import type { SmallWorlds } from "./small-worlds.ts";

/** The size of a campaign and its runs. */
export interface Profile {
  readonly name: string;
  /** How many runs a campaign has by default. */
  readonly runs: number;
  /** Upper limits for a generated scenario: the length of its fault phase, and its numbers of operations and faults. */
  readonly chaosMsMax: number;
  readonly operationsMax: number;
  readonly faultsMax: number;
  /**
   * The maximum number of episodes in a generated scenario. An episode is a group of faults and operations that belong
   * together.
   */
  readonly episodesMax: number;
  /**
   * If true, a campaign runs only those of the named scenarios (the files in `scenarios/SUITE`) that
   * `replay --save` wrote, or whose file names begin with `regression-`.
   */
  readonly regressionsOnly?: boolean;
}

/**
 * Settings for the convergence check. After the faults are healed, the harness polls the `eventually` properties until
 * none is pending.
 */
export interface Settle {
  readonly pollMs: number;
  /** The number of consecutive polls in which all `eventually` properties must hold. */
  readonly stayPolls: number;
}

export const DEFAULT_SETTLE: Settle = { pollMs: 100, stayPolls: 15 };

/** The path and content of a file that the user supplied. */
export interface InputFile {
  /** The path, exactly as the user gave it. */
  readonly path: string;
  readonly text: string;
}

/** The result of parsing the user's files. Warnings and errors begin with their location: `file:line:column: …`. */
export interface ParsedInput {
  /**
   * The objects parsed from the user's files, such as Kubernetes manifests. They are plain data that only the suite
   * understands.
   */
  readonly objects: readonly unknown[];
  readonly warnings: readonly string[];
  readonly flaws: readonly string[];
  /** Whether the models ignore all of the objects, so that a run says nothing about them. */
  readonly nothingRuns?: boolean;
}

/** How a suite reads manifests: for all runs of a campaign, or for a scenario that names their files. */
export interface ManifestReader {
  /**
   * Reads the files at a path that the user has named. By default, these are the file itself, or the YAML and JSON files
   * below a directory.
   */
  load?(path: string): readonly InputFile[];
  read(files: readonly InputFile[]): ParsedInput;
  /**
   * Replaces the manifest file names in a scenario that is not validated yet by the objects in those files.
   *
   * @param read returns the objects in the files that are named at a path of the scenario
   */
  inline(
    scenario: unknown,
    read: (names: readonly string[], path: readonly (string | number)[]) => readonly unknown[],
  ): unknown;
}

/**
 * The clients of one run, for suites whose clients are not processes of the system. The clients observe each event
 * before the properties do.
 */
export interface RunClients<T extends MachineTypes> extends Observer<T> {
  /** Whether any client still has work to do. The system does not count as converged while this is true. */
  isBusy(): boolean;
  /**
   * Returns the counts of the responses that the clients received, or undefined if there is nothing to count. Called
   * once, at the end of the run.
   */
  tally(): ClientTally | undefined;
  /**
   * Describes the places in the tested program at which faults have been injected so far, or returns null if none is
   * known. Violations of one property with the same places are reported as one.
   */
  faultSite?(): string | null;
  /** Describes the faults that have been injected so far, for the entry of a violation. Null if there are none. */
  injectedFaults?(): string | null;
  /** Returns sentences to show beside the verdict. Called once, at the end of the run. */
  remarks?(): readonly string[];
}

/** A fault point: a specific fault at a specific point in an execution, with the scenario that injects it. */
export interface FaultPoint<S = Scenario> {
  /** The name of the fault point, unique within its plan. It begins with the kind of fault and a space. */
  readonly name: string;
  /** The point counts as tried only if a fault of each of these kinds is injected. */
  readonly kinds: readonly string[];
  readonly scenario: S;
}

/** The plan of a campaign that tries fault points one by one. Every worker computes the same plan. */
export interface FaultPlan<S = Scenario> {
  readonly points: readonly FaultPoint<S>[];
  /**
   * Sentences to show beside the verdict, about behaviour of the system under test at which this plan injects no fault.
   */
  readonly remarks: readonly string[];
  /**
   * Says which workloads (sequences of operations) this fault plan covers. Maps the name of each workload to 1 if its
   * fault points are in this plan, or to 0 if only the plans for later runs include them.
   */
  readonly workloads?: Readonly<Record<string, number>>;
  /** Set if the system works in no workload, so that later runs can only repeat the runs without faults. */
  readonly isExhausted?: true;
  /**
   * Returns the scenario for a run number, including its seed. Returns null if the run's scenario should be drawn from
   * `random`.
   */
  runAt(run: number): FaultPoint<S> | { readonly scenario: S } | null;
  readonly random: Arbitrary<S>;
}

/** The settings for the walks of a suite: short runs whose events are chosen at random, one by one. */
export interface Walks<Op extends Operation = Operation> {
  /** The kinds of fault whose effects a walk may have. */
  readonly faults: readonly Fault["kind"][];
  /**
   * Returns the next operation of a walk, or null if there is none.
   *
   * @param draw a random integer from 0 to 2^31
   * @param preferred the process that should get the operation, if it can
   * @param operationsMax the most operations that a timed run can have
   */
  operation(
    this: void,
    previous: object | undefined,
    draw: number,
    preferred: ProcessId | undefined,
    operationsMax: number,
  ): Op | null;
  /** Whether a walk has the operations that every timed run has. */
  isWholeWorkload(this: void, workload: readonly object[]): boolean;
  /**
   * The suite's `arbitrary`. A copy of the suite with another one makes no walks, because they would ignore the limits
   * of its faults and operations.
   */
  readonly arbitrary: unknown;
  /** Returns the number of events in a typical timed run. Longer runs are followed by more walks. */
  runEvents(): number;
  /** Returns how long a walk may last, if that is longer than the fault phase. It is called after a run was generated. */
  durationMs?(): number;
}

/** The seed of a campaign, and the number of one of its runs. */
export interface RunOrigin {
  readonly seed: number;
  readonly run: number;
}

/** A search that a campaign makes beside its generated runs, and that builds its own scenarios and processes. */
export interface SideSearch {
  /**
   * The suite's `arbitrary` and `system`. A copy of the suite that replaces either does not make this search, because
   * it would test other scenarios or processes than the copy's own.
   */
  readonly of: { readonly arbitrary: unknown; readonly system: unknown };
}

/** The settings for the component runs of a suite: short runs of a single component on a small generated input. */
export interface ComponentRuns<S = Scenario> extends SideSearch {
  /** Generates their scenarios. The suite's `propertiesOf` must have a list for each. */
  readonly arbitrary: Arbitrary<S>;
  /** The generator of each component by its name, for a campaign that tests only one. */
  readonly components?: Readonly<Record<string, Arbitrary<S>>>;
  /** Returns how many of them follow each generated run. */
  count(profile: Profile): number;
}

/** A system, its faults and operations, and its properties. The harness knows nothing else about the system. */
export interface Suite<
  T extends MachineTypes = MachineTypes,
  Spec = unknown,
  Op extends Operation = Operation,
  S extends Scenario<Spec, Op> = Scenario<Spec, Op>,
> {
  readonly name: string;
  /**
   * The name of the suite whose known findings also apply to this one. A built-in suite names itself, so that a renamed
   * copy keeps the findings.
   */
  readonly basedOn?: string;
  /** A description in one sentence. */
  readonly summary: string;
  /** The schema of a whole scenario. */
  readonly schema: Schema.ConstraintDecoder<unknown> & { readonly Type: S };
  readonly profiles: Readonly<Record<string, Profile>>;
  readonly properties: readonly Property<T>[];
  /** The kinds of fault that the user has asked for by name. One that cannot be injected leaves a campaign undecided. */
  readonly listedFaults?: readonly Fault["kind"][];
  /** Whether the user has said that processes may stay down. A campaign in which none does is undecided. */
  readonly mayStayDown?: boolean;
  /** The usual parts of a test that the suite's options leave out, such as `requests`. A pass names them. */
  readonly leftOut?: readonly string[];
  /** Returns the timers of the system that are too long for its generated runs. A pass says that it lacks them. */
  missedTimers?(profile: Profile): readonly MissedTimer[];
  /** For each service that has several implementations, the one in use, keyed by host. Recorded in results. */
  readonly engines?: Readonly<Record<ProcessId, string>>;
  /** A sentence about the kind of campaign, for a suite that has several kinds. Reports show it beside the verdict. */
  readonly campaign?: string;
  /** The SHA-256 of each Go program's module, by its main package. Results and failure files record it. */
  readonly binaries?: Readonly<Record<string, string>>;
  /** Describes the input that changes whenever the suite is loaded, or returns null. A replay asks if its run differs. */
  describeVaryingInput?(): string | null;
  /**
   * The names of all rules (branches of the models) that the machines emit notes for. Reports list the rules that no
   * run took.
   */
  readonly rules: readonly string[];
  /**
   * The names of all notes that the processes can emit, including those that `rules` leaves out. A scenario file whose
   * trigger names another note is refused. The list applies only while `system` is the suite's own, so a copy of the
   * suite with other processes is not held to it.
   */
  readonly notes?: { readonly system: unknown; readonly names: readonly string[] };
  /**
   * Generates scenarios.
   *
   * @param given the user's own objects that each run begins with; see {@link ManifestReader}
   * @param origin the run that is generated, so that the first runs of a campaign can cover all features
   */
  arbitrary(profile: Profile, given?: readonly unknown[], origin?: RunOrigin): Arbitrary<S>;
  /**
   * For a suite that enumerates faults: returns the plan that determines the runs of a campaign, instead of
   * `arbitrary`. Called for each run.
   *
   * @param run the number of the current run; the plan may omit what only later runs need. Defaults to the profile's
   *   number of runs
   */
  planFaults?(seed: number, profile: Profile, given?: readonly unknown[], run?: number): FaultPlan<S>;
  /**
   * Gives the suite a cache that the worker threads of a campaign share, or takes it away with null. A value must depend
   * only on its key, and survive `structuredClone`. `compute` must not use the cache.
   */
  useSharedCache?(cache: { get<Value>(key: string, compute: () => Value): Value } | null): void;
  /** If set, a campaign makes walks beside its generated runs. */
  readonly walks?: Walks<Op>;
  /** If set, a campaign makes runs of single components beside its generated runs. */
  readonly componentRuns?: ComponentRuns<S>;
  /** If set, a campaign explores small worlds exhaustively beside its generated runs, and `verify` explores all of them. */
  readonly smallWorlds?: SmallWorlds<S>;
  /**
   * For a scenario that runs only a part of the system, returns the ids of the properties that apply. Such a run ends
   * with its fault phase, unless one of them is a liveness property. Returns undefined for all other scenarios.
   */
  propertiesOf?(scenario: S): readonly string[] | undefined;
  /** If set, `verify` can explore the suite exhaustively. */
  readonly exploration?: Exploration<Op>;
  /** The bounds that `verify` uses unless it is given others. Without any, it widens its bounds until its time is up. */
  readonly bounds?: readonly Partial<Bounds>[];
  /** The reader for the user's manifests. Omit it if the suite takes no manifests. */
  readonly manifests?: ManifestReader;
  /**
   * Checks a scenario that passed schema validation for contradictions, such as a reference to an unknown process.
   * Returns the path and a message that says what was expected, or null.
   */
  contradiction(scenario: S): ValidationError | null;
  /** Whether the first runs of a campaign, scenario files and counterexamples run with {@link System.beginAudit}. */
  readonly isAudited?: boolean;
  /** The processes of a scenario. */
  system(scenario: S): System<T>;
  /**
   * Performs an operation of the workload.
   *
   * @param index the index of the operation in the workload
   * @param self the process that reached the operation's `on` trigger, or null
   */
  perform(world: World<T>, operation: Op, index: number, self: ProcessId | null): void;
  /**
   * Creates the clients of a run. Called at the start of each run, before the monitors of the properties are created.
   */
  clients?(world: World<T>, scenario: S): RunClients<T>;
  /**
   * Whether the suite's clients are async functions. If so, `arbitrary` and each run must be called outside a promise
   * job (microtask), for example in a `setImmediate` callback. Only there can a synchronous run settle promises.
   */
  readonly hasAsyncClients?: boolean;
  /** Returns sentences to show beside the verdict, about what this run, or every generated run, cannot cover. */
  remarks?(scenario: S): readonly string[];
  /** The polling settings for the convergence check. Defaults to {@link DEFAULT_SETTLE}. */
  readonly settle?: Settle;
  /**
   * Called when a liveness property is still pending at its time limit, with the number of earlier extensions. After a
   * wait, the time limit begins again. Null lets the violation stand.
   */
  extendWait?(
    world: World<T>,
    scenario: S,
    extensions: number,
  ): { readonly kind: "wait"; readonly ms: number } | { readonly kind: "undecided"; readonly reason: string } | null;
  /**
   * Called at each periodic convergence check (poll) after the faults are healed. A suite can make requests here, to
   * see whether the system answers.
   */
  probe(world: World<T>, poll: number): void;
  /**
   * Returns the liveness exemption: the reason why the system need not converge after the faults are healed, such as a
   * lost quorum. Returns null if it must converge.
   */
  excuse(world: World<T>): string | null;
  /** @deprecated No search calls this function. */
  abstractState?(processes: readonly ProcessView<T>[]): string;
  /**
   * Creates the narrator that describes a run in domain terms for `replay`. By default, messages and requests are shown
   * as raw data.
   */
  narrator?(): Narrator<T>;
  /** Simpler scenarios, such as those with fewer hosts or with settings at their defaults. */
  simplify(scenario: S): Iterable<S>;
  /** Simpler versions of an operation, the largest changes first. */
  simplifyOperation?(operation: Op): Iterable<Op>;
  /** Further ways to shrink scenarios, for a suite whose runs are expensive or whose scenarios carry documents. */
  readonly shrinkHints?: ShrinkHints<S> | undefined;
  /** The time limit and the first steps of shrinking, for a suite whose runs take seconds. */
  readonly slowShrinking?: SlowShrinking<S>;
}

/** Adapts shrinking to slow runs. Unlike with `shrinkHints`, each trial checks all properties and runs to its end. */
export interface SlowShrinking<S> {
  /** The default time limit. */
  readonly secondsMax: number;
  /** Large edits that often keep a violation. Shrinking tries each once, in order, before it removes chunks. */
  readonly guesses: readonly ((scenario: S) => S)[];
}

/** The parts of a scenario that shrinking may remove, as it removes faults and operations. */
export interface RemovableParts<S, Part = unknown> {
  readonly parts: readonly Part[];
  /** Returns the scenario with only these of the parts, or null if that scenario is not worth a run. */
  keep(kept: readonly Part[]): S | null;
}

export interface ShrinkHints<S> {
  /** Guesses at what a violation needs, from the names in its text. The smallest scenario comes first. */
  focus(scenario: S, text: string): Iterable<S>;
  /** Guesses that make many simplifications in one run. Shrinking tries them after it has removed faults and operations. */
  plainer(scenario: S, text: string): Iterable<S>;
  /** The large parts, such as objects. Shrinking removes them before it calls `simplify`. */
  objects(scenario: S): RemovableParts<S>;
  /** The small parts, such as fields, level by level. Shrinking removes them once the runs are short. */
  readonly details: readonly ((scenario: S) => RemovableParts<S>)[];
  /** Scenarios in which an idle system has fewer events. Shrinking tries them last, for a liveness violation. */
  quieter(scenario: S): Iterable<S>;
}

/** A suite with this type of scenario, usually that of its schema. */
export type SuiteOf<T extends MachineTypes, S extends Scenario> = Suite<T, S["system"], S["workload"][number], S>;

// biome-ignore lint/suspicious/noExplicitAny: the harness passes scenarios to the suite without looking inside
export type AnySuite = Suite<any, any, any, any>;
