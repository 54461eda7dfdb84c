import type * as Schema from "effect/Schema";
import type { MachineTypes, ProcessId } from "../../../models/kernel/index.ts";
import type { Property } from "../checkers/property.ts";
import type { Narrator } from "../narration/narrator.ts";
import type { Observer, ProcessView, System } from "../simulator/system.ts";
import type { TraceSink } from "../simulator/trace.ts";
import type { World } from "../simulator/world.ts";
import type { ClientTally } from "./client-tally.ts";
import type { Arbitrary } from "./fast-check.ts";
import type { Sandbox } from "./sandbox.ts";
import type { Operation, Scenario } from "./scenario.ts";

/** The size of a campaign and its runs. */
export interface Profile {
  readonly name: string;
  /** How many runs a campaign has by default. */
  readonly runs: number;
  /** The most that a scenario may have of each. */
  readonly chaosMsMax: number;
  readonly operationsMax: number;
  readonly faultsMax: number;
  /** Episodes are faults and operations that belong together. */
  readonly episodesMax: number;
  /** Of the named scenarios, a campaign tries only those whose files begin with `regression-`. */
  readonly regressionsOnly?: boolean;
}

/** After the heal, the harness polls the `eventually` properties until nothing is pending. */
export interface Settle {
  readonly pollMs: number;
  /** In how many polls in a row they must all hold. */
  readonly stayPolls: number;
}

export const DEFAULT_SETTLE: Settle = { pollMs: 100, stayPolls: 15 };

/** A file of the user's own, as it was read. */
export interface InputFile {
  /** As the user names it. */
  readonly path: string;
  readonly text: string;
}

/** The content of the user's own files. Warnings and errors begin with their place: `file:line:column: …`. */
export interface ParsedInput {
  /** Plain data that only the suite understands. */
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
   * Replaces the names of files in an unchecked scenario by their objects.
   *
   * @param read returns the objects of the files that are named at a path of the scenario
   */
  inline(
    scenario: unknown,
    read: (names: readonly string[], path: readonly (string | number)[]) => readonly unknown[],
  ): unknown;
}

/** How a suite finds the values that no log, report or page may show, such as those of Kubernetes Secrets. */
export interface Secrets {
  /** Returns the secret values in a scenario. Each character of a value stands for one byte. */
  find(scenario: object): ReadonlySet<string>;
  /** Returns the scenario, or any other plain data, with placeholders instead of its secret values. */
  hide<T extends object>(scenario: T): T;
  /** Returns a trace sink that reports each secret value that a run creates. Only suites with programs need one. */
  collector?(found: (bytes: string) => void): TraceSink;
}

/** The clients of one run, if they are not processes of the system. They observe each event before the properties. */
export interface RunClients<T extends MachineTypes> extends Observer<T> {
  /** Whether a client has more to do. Until none has, the system does not count as converged. */
  isBusy(): boolean;
  /** Called once, at the end of the run. Undefined: there is nothing to count. */
  tally(): ClientTally | undefined;
}

/** One fault at one place, and the scenario that tries it. */
export interface FaultPoint<S = Scenario> {
  /** Unique in its plan. It begins with the kind of fault and a space. */
  readonly name: string;
  /** The point counts as tried only if a fault of each of these kinds is injected. */
  readonly kinds: readonly string[];
  readonly scenario: S;
}

/** The runs of a campaign that tries fault points one by one. It is the same on every worker. */
export interface FaultPlan<S = Scenario> {
  readonly points: readonly FaultPoint<S>[];
  /** Sentences to be shown beside the verdict, about what has no points. */
  readonly remarks: readonly string[];
  /** By name: 1 for a workload whose points are in the plan, 0 for one that only later runs have. */
  readonly workloads?: Readonly<Record<string, number>>;
  /** The scenario of a run, with its seed. Null: the run is drawn from `random`. */
  runAt(run: number): FaultPoint<S> | { readonly scenario: S } | null;
  readonly random: Arbitrary<S>;
}

/** A system, its faults and operations, and its properties. The harness knows nothing else about the system. */
export interface Suite<
  T extends MachineTypes = MachineTypes,
  Spec = unknown,
  Op extends Operation = Operation,
  S extends Scenario<Spec, Op> = Scenario<Spec, Op>,
> {
  readonly name: string;
  /** The suite whose known findings apply to this one, too. A built-in suite names itself, so a renamed copy keeps them. */
  readonly basedOn?: string;
  /** A description in one sentence. */
  readonly summary: string;
  /** The schema of a whole scenario. */
  readonly schema: Schema.ConstraintDecoder<unknown> & { readonly Type: S };
  readonly profiles: Readonly<Record<string, Profile>>;
  readonly properties: readonly Property<T>[];
  /** The implementation of each service that has several, by host. Results record it. */
  readonly engines?: Readonly<Record<ProcessId, string>>;
  /** The SHA-256 of each Go program's module, by its main package. Results and failure files record it. */
  readonly binaries?: Readonly<Record<string, string>>;
  /** The rules that the machines note. A report names those that were never taken. */
  readonly rules: readonly string[];
  /**
   * Generates scenarios.
   *
   * @param given the user's own objects that each run begins with; see {@link ManifestReader}
   */
  arbitrary(profile: Profile, given?: readonly unknown[]): Arbitrary<S>;
  /**
   * For a suite that enumerates faults: decides the runs of a campaign, in place of `arbitrary`. Called for each run.
   *
   * @param run the plan may leave out what only later runs need. Left out: the profile's number of runs
   */
  planFaults?(seed: number, profile: Profile, given?: readonly unknown[], run?: number): FaultPlan<S>;
  /** Left out: the suite takes no manifests. */
  readonly manifests?: ManifestReader;
  /** A contradiction in a scenario that fits the schema, such as an unknown process: its path and what was expected. */
  contradiction(scenario: S): { readonly path: readonly (string | number)[]; readonly message: string } | null;
  /** The processes of a scenario. */
  system(scenario: S): System<T>;
  /**
   * Performs an operation of the workload.
   *
   * @param index its place in the workload
   * @param self the process that reached the point in `on`, or null
   */
  perform(world: World<T>, operation: Op, index: number, self: ProcessId | null): void;
  /** Called at the start of each run, before the monitors of the properties are made. */
  clients?(world: World<T>, scenario: S): RunClients<T>;
  /**
   * Whether its clients are async functions. Then `arbitrary` and each run must be called outside a promise job, such as
   * in a callback of `setImmediate`: only there can a synchronous run settle promises.
   */
  readonly hasAsyncClients?: boolean;
  /** Sentences to be shown beside the verdict, about what a run, or all generated runs, cannot cover. */
  remarks?(scenario: S): readonly string[];
  /** Left out: {@link DEFAULT_SETTLE}. */
  readonly settle?: Settle;
  /** Called at each poll after the heal. A suite can make requests here, to see whether the system answers. */
  probe(world: World<T>, poll: number): void;
  /** The liveness exemption: why the system need not converge after the heal, such as a lost quorum; or null. */
  excuse(world: World<T>): string | null;
  /**
   * For guided search: the state of all processes without what grows or differs by chance, such as the roles and the
   * order of the terms. A run that reaches a new one is worth mutating. Called often, so it must be quick.
   */
  abstractState?(processes: readonly ProcessView<T>[]): string;
  /** Describes a run in the terms of its field, for `replay`. Left out: messages and requests are shown as data. */
  narrator?(): Narrator<T>;
  /** Finds and hides the secret values of scenarios. Without it, the system's `concealed` is applied to them. */
  readonly secrets?: Secrets;
  /**
   * The modules that add a tab to the HTML page of a run, as absolute paths or paths from seatrial's own folder. Each
   * module exports a `PageExtension` as its default.
   */
  readonly pageTabs?: readonly string[];
  /** The sandbox in which the suite's programs run, if it has any. Coverage, mutation testing and queues use it. */
  readonly sandbox?: Sandbox;
  /** Simpler scenarios, such as those with fewer hosts or with settings at their defaults. */
  simplify(scenario: S): Iterable<S>;
  /** Simpler versions of an operation, the largest changes first. */
  simplifyOperation?(operation: Op): Iterable<Op>;
}

/** A suite with this type of scenario, usually that of its schema. */
export type SuiteOf<T extends MachineTypes, S extends Scenario> = Suite<T, S["system"], S["workload"][number], S>;

// biome-ignore lint/suspicious/noExplicitAny: the harness passes scenarios to the suite without looking inside
export type AnySuite = Suite<any, any, any, any>;
