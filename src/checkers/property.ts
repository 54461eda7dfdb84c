import type { MachineTypes, Micros } from "../../models/kernel/index.ts";
import type { Observer, ProcessView } from "../simulator/system.ts";

/**
 * Something that must hold in a run.
 *
 * - `always`: must hold at every step. Its monitor calls {@link MonitorContext.violate}.
 * - `eventually`: must come to hold after the faults have ended, and stay so. Its monitor says what is
 *   {@link Monitor.pending}.
 * - `sometimes`: a situation that some run of a campaign must reach. Otherwise the campaign has not tested what it was
 *   meant to test. Its monitor calls {@link MonitorContext.reach}.
 */
export interface Property<T extends MachineTypes> {
  /** Its path below `properties/`: `raft/election-safety`. */
  readonly id: string;
  readonly kind: "always" | "eventually" | "sometimes";
  /** What must hold, in one sentence. The tables of `properties/README.md` show it. */
  readonly summary?: string;
  /** The section of a paper or document that demands it, with a quotation. */
  readonly source: string;
  /** For `sometimes`: a campaign of default size that never reaches it is undecided. Otherwise reports only name the gap. */
  readonly required?: boolean;
  /** Makes a monitor for one run. Its cost per event must not grow with the length of the run. */
  monitor(context: MonitorContext<T>): Monitor<T>;
}

/** What a monitor can see, and how it reports. */
export interface MonitorContext<T extends MachineTypes> {
  readonly processes: readonly ProcessView<T>[];
  /** Virtual time. */
  readonly now: () => Micros;
  /** Reports a violation, explained in one sentence, and ends the run. Only the first call counts. */
  violate(explanation: string, evidence?: Evidence): void;
  /** Reports that a `sometimes` property was reached. */
  reach(): void;
  /**
   * Reports that the property cannot be decided in this run. The run goes on, because something may still be violated.
   * If not, its verdict is `unknown`. Only the first call counts.
   */
  undecided(reason: string): void;
}

/** Plain data that shows a violation, small enough to read. */
export type Evidence = Readonly<Record<string, unknown>>;

/** Watches one run for one property. */
export interface Monitor<T extends MachineTypes> extends Observer<T> {
  /**
   * For `eventually`: what does not hold yet, and why; null: all holds. Called again and again after the faults have
   * ended.
   */
  pending?(): string | null;
  /** Called once, when the run has settled. */
  atEnd?(): void;
}
