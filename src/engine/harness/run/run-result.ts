import type { Micros } from "../../../../models/kernel/index.ts";
import type { ObligationCounts } from "../../checkers/obligations.ts";
import type { Evidence, Exemption } from "../../checkers/property.ts";
import type { ClientTally } from "../suite/client-tally.ts";

/** A property that did not hold in a run. */
export interface Violation {
  readonly property: string;
  /** The stable name of this way of violating the property, if its monitor gives one. */
  readonly code?: string;
  readonly explanation: string;
  readonly evidence: Evidence;
  /** The number of the event at which the violation was detected, and the virtual time of that event. */
  readonly event: number;
  readonly atUs: Micros;
  /** The virtual time from which the times in the scenario count, if a setup has come before them. */
  readonly originUs?: Micros;
}

/** An object that was fully or partly exempt from one liveness property, with the id of that property. */
export interface ExemptObject extends Exemption {
  readonly property: string;
}

/** The verdict of a run. `unknown`: it reached a limit, or a property could not decide. */
export type Verdict =
  | { readonly kind: "holds" }
  | { readonly kind: "violated"; readonly violation: Violation }
  | { readonly kind: "unknown"; readonly reason: string };

/** A fault or an operation of a scenario that did not happen in its run. */
export interface MissedAction {
  readonly list: "faults" | "workload";
  readonly index: number;
  /** `untriggered`: its point or its time never came. `noTarget`: no suitable process had the role that it names. */
  readonly cause: "untriggered" | "noTarget";
  /** Why an operation found no target. */
  readonly reason?: string;
}

export interface RunResult {
  readonly verdict: Verdict;
  /** The trace hash, 16 hexadecimal digits. */
  readonly hash: string;
  readonly events: number;
  readonly virtualUs: Micros;
  /** `sometimes` properties that were reached. */
  readonly reached: readonly string[];
  /** How many faults of each kind were injected. */
  readonly faultCounts: Readonly<Record<string, number>>;
  /** @deprecated Use `faultCounts`. */
  readonly struck: Readonly<Record<string, number>>;
  /**
   * The number of times that each rule of the models was taken, with one count per kind of active fault. See
   * RuleCoverage.
   */
  readonly coverage: Readonly<Record<string, readonly number[]>>;
  /** The liveness exemption: the reason why the system did not have to converge in this run. Null if it had to. */
  readonly excuse: string | null;
  /** The objects that were exempt from a liveness property at the last poll. Absent if there were none. */
  readonly exemptObjects?: readonly ExemptObject[];
  /** The faults that were not injected, and the operations whose point was not reached. Absent if there are none. */
  readonly missed?: readonly MissedAction[];
  /** Counts of the responses that the clients of a program received. */
  readonly clients?: ClientTally;
  /** Sentences to show beside the verdict, without duplicates. Absent if there are none. */
  readonly remarks?: readonly string[];
  /** The obligations of the properties, and how often this run has met each. */
  readonly obligations?: ObligationCounts | undefined;
  /** Signs that a property may check nothing, each with 1 if this run refutes it. */
  readonly doubts?: Readonly<Record<string, number>> | undefined;
  /**
   * The scheduler's choices: the lane (queue of events) that it picked at each decision. Empty if events simply ran in
   * time order.
   */
  readonly choices: readonly number[];
}
