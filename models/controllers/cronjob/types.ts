import type { CronJob, Job } from "../../machinery/kinds/index.ts";
import type { ControllerTurn, NO_SETTINGS, Outcome } from "../controller.ts";

/** The request that a CronJob sync is waiting for, with the data needed to continue. */
export type CronJobTask =
  /** Deletes Jobs beyond the history limits. */
  | { readonly step: "history"; readonly cronJob: CronJob; readonly left: readonly Job[] }
  /** Writes the status. */
  | { readonly step: "status"; readonly cronJob: CronJob }
  | { readonly step: "activeRead"; readonly cronJob: CronJob; readonly left: readonly ActiveJob[] }
  /** Deletes active Jobs to replace them by the next one. */
  | { readonly step: "replace"; readonly cronJob: CronJob; readonly left: readonly Job[]; readonly at: number }
  | { readonly step: "create"; readonly cronJob: CronJob; readonly at: number }
  /** Reads the existing Job after a create failed because the name was taken. */
  | { readonly step: "existing"; readonly cronJob: CronJob; readonly at: number; readonly name: string }
  | { readonly step: "scheduled"; readonly cronJob: CronJob };

export type ActiveJob = NonNullable<NonNullable<CronJob["status"]>["active"]>[number];

export type CronJobTurn = ControllerTurn<null, typeof NO_SETTINGS>;
export type CronJobOutcome = Outcome<CronJobTask>;
