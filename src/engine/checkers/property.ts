import type { MachineTypes, Micros } from "../../../models/kernel/index.ts";
import type { Observer, ProcessView } from "../simulator/system.ts";
import { countsBySubject, countsOf, joinCounts, type ObligationCounts } from "./obligations.ts";
import type { Remark } from "./remarks.ts";

/**
 * A property that is checked in every run.
 *
 * - `always`: an invariant. It must hold at every step; its monitor calls {@link MonitorContext.violate}.
 * - `eventually`: a liveness property. It must hold after the heal, and keep holding; see {@link Monitor.pending}.
 * - `sometimes`: a situation that some run must reach, or the campaign has not tested what it was meant to test. Its
 *   monitor calls {@link MonitorContext.reach}.
 */
export interface Property<T extends MachineTypes> {
  /** The id of the property, which is its path below `properties/`, such as `raft/election-safety`. */
  readonly id: string;
  /** The name that reports show in place of the id. A simulation sets it to the words that its user has written. */
  readonly name?: string;
  /** Set if seatrial adds the property to every simulation of its kind. Reports list it after the user's own. */
  readonly isImplicit?: boolean;
  /** @internal An error whose stack has the line at which a user has created the property. It is never thrown. */
  readonly creation?: Error;
  readonly kind: "always" | "eventually" | "sometimes";
  /** The property in one sentence. The tables of `properties/README.md` show it. */
  readonly summary?: string;
  /** The section of a paper or document that requires the property, with a quotation. */
  readonly source: string;
  /**
   * If true, a campaign is undecided unless some run calls {@link MonitorContext.reach}. Otherwise,
   * reports merely list a `sometimes` property that no run reached. A required `always` or `eventually` property calls
   * `reach` once it has had something to check.
   */
  readonly required?: boolean;
  /**
   * @internal Set if only a run can show whether the property applies to the system. A result lists the property only if
   * its monitor has declared the obligation `property/exercised` in some run.
   */
  readonly isConditional?: boolean;
  /**
   * Says what the monitor depends on, so that `verify` can judge the property exactly. `state`: each answer depends
   * only on the present processes and the clients' history. `history`: on the history alone. The monitor may only have
   * `pending`, or `atEnd` for `history`, or one function without parameters as both `onStep` and `onBoot`.
   *
   * `memory`: the monitor keeps all that it remembers in {@link Monitor.memory}. It may have `onBoot`, `onStep`,
   * `onSend`, `onCrash` and `pending`. It must not read the states of processes that are down.
   */
  readonly dependsOn?: "state" | "history" | "memory";
  /**
   * With `dependsOn: "memory"`: returns all that the monitor reads of a running process, as plain data. `verify` is then
   * faster, because it shows the monitor only one of the steps that look alike.
   */
  reads?(process: ProcessView<MachineTypes>): unknown;
  /**
   * With `dependsOn: "memory"`: promises that `onStep` reads no inputs or effects, and does not count steps that change no
   * state. `verify` then needs fewer states.
   */
  readonly ignoresInputs?: boolean;
  /**
   * With `dependsOn: "memory"`: lets the search by rounds show the monitor several steps of a process as one, which is
   * faster. The simulator still shows it every step before a violation is reported.
   */
  readonly maySkipSteps?: boolean;
  /** For `verify`: the monitor uses `onSync` only to ignore a step whose first effect is a sync that never ends. */
  readonly awaitsSyncs?: boolean;
  /** For `verify`: an `eventually` property may become pending again and again, but must not stay so for ever. */
  readonly recurs?: boolean;
  /**
   * Says that the monitor's `atEnd` checks an invariant that needs no convergence. It then also runs without a heal, or
   * after a liveness violation, and its own violation takes precedence. `dependsOn: "history"` implies this.
   */
  readonly needsNoConvergence?: boolean;
  /**
   * The remark that the monitor makes when it cannot check something, whatever the user does. Reports put this remark
   * below the results.
   */
  readonly blindSpot?: string;
  /** Set by `always` and the other functions that take a condition. A test passes only if that condition can fail. */
  readonly hasCondition?: boolean;
  /** @internal Set if the user has written the monitor, which must be able to fail too. */
  readonly hasOwnMonitor?: boolean;
  /**
   * Shows that the property can fail, if the trial on damaged states finds no such state itself. The function gets a copy
   * of the condition's arguments, and changes it as a bug would. For a monitor, it is called before each hook, with the
   * processes and then the hook's arguments.
   */
  // biome-ignore lint/suspicious/noExplicitAny: the arguments depend on the form of the property, and are writable here
  damage?(...seen: any[]): void;
  /** @internal The user's functions. A saved regression recognises a renamed property by them. */
  readonly conditions?: readonly object[];
  /** Creates a monitor for one run. The monitor's cost per event must not grow with the length of the run. */
  monitor(context: MonitorContext<T>): Monitor<T>;
}

/** A monitor's view of the run, and the methods through which it reports results. */
export interface MonitorContext<T extends MachineTypes> {
  readonly processes: readonly ProcessView<T>[];
  /** The id of the property in its suite. */
  readonly propertyId?: string;
  /** Whether the monitor judges the states of a search of `verify`, and not a run. */
  readonly isExhaustive?: boolean;
  /** In such a search: registers a function that is called whenever a call of a client has ended. */
  readonly watchCalls?: (onEnd: (call: never) => void) => void;
  /** Returns the current virtual time. */
  readonly now: () => Micros;
  /**
   * Reports a violation, explained in one sentence, and ends the run. Only the first call counts.
   *
   * @param code a stable name for this way of violating the property, such as `two-leaders`. It identifies the
   *   violation in grouping, shrinking and comparisons, whatever the explanation says
   */
  violate(explanation: string, evidence?: Evidence, code?: string): void;
  /** Reports that a `sometimes` property was reached, or that a `required` one has had something to check. */
  reach(): void;
  /**
   * Reports that the property cannot be decided in this run. The run continues, and its verdict is `unknown` unless
   * something is violated. Only the first call counts.
   */
  undecided(reason: string): void;
  /** @internal Ends a timed run at once. Its verdict is `unknown`, unless something is violated. */
  readonly abandon?: (reason: string) => void;
}

/**
 * Plain data that demonstrates a violation. Keep it small enough to read. A campaign groups the violations of a property
 * by their codes or explanations, unless they have a text in `cause`, such as the line of a panic.
 */
export type Evidence = Readonly<Record<string, unknown>>;

/** An object that is fully or partly exempt from a liveness property, because something blocks its progress. */
export interface Exemption {
  /** The name of the exempt object, such as `Deployment default/web`. */
  readonly object: string;
  /**
   * The cause of the exemption. It must not contain names or numbers, because results group and count exempt objects by
   * this text.
   */
  readonly reason: string;
  /** Whether the cause lies in the object itself, such as an image that does not exist, and not in the system. */
  readonly isInherent?: boolean;
}

/**
 * The reason that {@link Monitor.pending} gives for a condition with an empty result. A run goes on waiting, because
 * `lease?.isValid` may yet become true. If it ends so, it is undecided, because an assertion that passes returns nothing too.
 */
export const EMPTY_RESULT =
  "its condition returns nothing. Return false wherever it waits, and add return true where it holds";

/** Watches one run for one property. */
export interface Monitor<T extends MachineTypes> extends Observer<T> {
  /** With `dependsOn: "memory"`: plain data that the hooks may change. `verify` replaces it between their calls. */
  memory?: unknown;
  /**
   * For `eventually` properties: returns the reason why the property does not hold yet, or null if it holds. Polled
   * after the faults are healed.
   */
  pending?(): string | null;
  /**
   * Beside `pending`: describes work that the system has accepted, and must finish without a further request. Returns
   * null if there is none. A run with `phases.quiet` polls this hook first, and sends no probe until it returns null.
   */
  pendingBeforeProbes?(): string | null;
  /** @internal Like `pending`, but null unless the property reads the answers to probes. For `phases.lateProbes`. */
  pendingWithAnswers?(): string | null;
  /**
   * For `eventually` properties: returns the objects that `pending` currently skips, fully or partly. Called once,
   * after the last poll.
   */
  exemptions?(): readonly Exemption[];
  /**
   * For `eventually` properties, called after a violation. To attribute a violation to a known bug, the run is repeated
   * with that bug's fix. Returns the objects that must really recover in that run: if the fix only made them exempt, it
   * would hide the violation. Defaults to all objects.
   */
  mustRecover?(): readonly string[];
  /**
   * Whether the monitor needs the run to continue. Polled after the system has converged, until the time limit for
   * convergence is reached.
   */
  isWaiting?(): boolean;
  /**
   * Returns sentences to show beside the verdict. Results count the runs in which each sentence occurs. Called once, at
   * the end of the run. The ordinary screen has the beginning of the most frequent sentence, and `--verbose` has more.
   * Only seatrial's own monitors return a `Remark`, which has a kind and a subject.
   */
  remarks?(): readonly (Remark | string)[];
  /**
   * Says why the run has far more events than usual, or returns null. Progress lines and remarks show the reason, and
   * such a run is left undecided soon after the time limit of its campaign.
   */
  slowness?(): string | null;
  /** Returns the obligations of the property, and how often this run has met each. Called once, at the end of the run. */
  obligations?(): ObligationCounts | undefined;
  /** Maps each sign that the property may check nothing to 0 if this run shows it, or to 1 if this run refutes it. */
  doubts?(): Readonly<Record<string, number>> | undefined;
  /** Called once at the end of a run, after the system has converged. */
  atEnd?(): void;
}

/** Whether a property belongs in the report of the runs that have these counts. See {@link Property.isConditional}. */
export function hasApplied(
  { id, isConditional }: Pick<Property<MachineTypes>, "id" | "isConditional">,
  counts: ObligationCounts | undefined,
): boolean {
  return isConditional !== true || id in countsBySubject(counts, "property/exercised");
}

/** Returns the counts of a monitor at the end of its run. Each doubt is an obligation to refute it. */
export function obligationsOf<T extends MachineTypes>(monitor: Monitor<T>): ObligationCounts | undefined {
  const doubts = monitor.doubts?.();
  const own = monitor.obligations?.();
  return doubts === undefined ? own : joinCounts([own, countsOf("property/undoubted", doubts)]);
}

/** The functions with which users create properties. */
export const PROPERTY_FUNCTIONS = [
  "always",
  "eventually",
  "sometimes",
  "everyStep",
  "remembering",
  "inFlight",
  "leadsTo",
  "atMostOnce",
  "linearizable",
  "noLostWrites",
  "replicasConverge",
];

/**
 * @internal The key under which a process has the history of its run's clients. A WeakMap would keep each finished run
 * alive until the next full collection.
 */
export const LEDGER = Symbol("ledger");
