import type { Micros } from "../../kernel/index.ts";
import type { ControllerTurn } from "../controller.ts";

/**
 * The settings of the disruption controller. Durations are in microseconds. Values in brackets are those of kubernetes
 * pkg/controller/disruption.
 */
export interface DisruptionConfig {
  /**
   * The time after which a granted eviction is assumed not to have happened if its pod is still not being deleted
   * [DeletionTimeout, 2 min].
   */
  readonly deletionTimeoutUs: Micros;
  /** The time after which a pod's DisruptionTarget condition is reset if the pod is still not being deleted [2 min]. */
  readonly staleTargetUs: Micros;
}

export const DISRUPTION_DEFAULTS: DisruptionConfig = Object.freeze({
  deletionTimeoutUs: 120_000_000,
  staleTargetUs: 120_000_000,
});

export type DisruptionTask =
  /**
   * Writes a budget's status, or resets a pod's stale condition. `againUs` is the delay until the next check, or 0 for
   * none.
   */
  | { readonly step: "status" | "staleTarget"; readonly againUs: Micros }
  /** Writes a status that allows no disruption. `why` is the reason why the pods could not be counted. */
  | { readonly step: "failSafe"; readonly why: string };

export type DisruptionTurn = ControllerTurn<null, DisruptionConfig>;
