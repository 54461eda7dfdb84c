import type { MachineTypes, Micros } from "../../../models/kernel/index.ts";
import type { Observer, ProcessView } from "../simulator/system.ts";

/**
 * A property that is checked in every run.
 *
 * - `always`: a safety invariant. It must hold at every step; its monitor calls {@link MonitorContext.violate}.
 * - `eventually`: a liveness property. It must hold after the heal, and keep holding; see {@link Monitor.pending}.
 * - `sometimes`: a situation that some run must reach, or the campaign has not tested what it was meant to test. Its
 *   monitor calls {@link MonitorContext.reach}.
 */
export interface Property<T extends MachineTypes> {
  /** Its path below `properties/`: `raft/election-safety`. */
  readonly id: string;
  readonly kind: "always" | "eventually" | "sometimes";
  /** The property in one sentence. The tables of `properties/README.md` show it. */
  readonly summary?: string;
  /** The section of a paper or document that demands it, with a quotation. */
  readonly source: string;
  /**
   * Some run must call {@link MonitorContext.reach}, or a default-size campaign is undecided. Without it, reports only
   * name a `sometimes` property that was missed. The other kinds call `reach` when they have had something to check.
   */
  readonly required?: boolean;
  /** Makes a monitor for one run. Its cost per event must not grow with the length of the run. */
  monitor(context: MonitorContext<T>): Monitor<T>;
}

/** A monitor's view of the run, and its ways to report. */
export interface MonitorContext<T extends MachineTypes> {
  readonly processes: readonly ProcessView<T>[];
  /** Virtual time. */
  readonly now: () => Micros;
  /** Reports a violation, explained in one sentence, and ends the run. Only the first call counts. */
  violate(explanation: string, evidence?: Evidence): void;
  /** Reports that a `sometimes` property was reached, or that a `required` one has had something to check. */
  reach(): void;
  /**
   * Reports that the property cannot be decided in this run. The run continues, and its verdict is `unknown` unless
   * something is violated. Only the first call counts.
   */
  undecided(reason: string): void;
}

/** Plain data that shows a violation, small enough to read. */
export type Evidence = Readonly<Record<string, unknown>>;

/** An object of which a liveness property demands less, because something blocks it. */
export interface Exemption {
  /** Its name, such as `Deployment default/web`. */
  readonly object: string;
  /** The cause, without names or numbers. Results count exempt objects by it. */
  readonly reason: string;
  /** Whether the cause lies in the object itself, such as an image that does not exist, and not in the system. */
  readonly isInherent?: boolean;
}

/** Watches one run for one property. */
export interface Monitor<T extends MachineTypes> extends Observer<T> {
  /** For `eventually`: why the property does not hold yet, or null if it holds. Polled after the heal. */
  pending?(): string | null;
  /** For `eventually`: the objects that `pending` skips now, wholly or in part. Called once, after the last poll. */
  exemptions?(): readonly Exemption[];
  /**
   * For `eventually`, after a violation: the objects that a run with a fix must not make exempt, because that would
   * hide what is pending. Left out: all objects.
   */
  mustRecover?(): readonly string[];
  /** Whether it is too early to end the run. Polled once the system has converged, for as long as it has to do so. */
  isWaiting?(): boolean;
  /** Sentences to be shown beside the verdict. Results count the runs of each. Called once, at the end of the run. */
  remarks?(): readonly string[];
  /** Called once, when the run has settled. */
  atEnd?(): void;
}
