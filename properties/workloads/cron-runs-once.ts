import type { Job } from "../../models/machinery/kinds/index.ts";
import { SCHEDULED_AT_ANNOTATION } from "../../models/machinery/well-known.ts";
import type { ClusterProperty } from "../cluster/cluster-property.ts";
import { clusterLedgerOf } from "../cluster/ledger.ts";
import { controllerOf, keyOf } from "../cluster/objects.ts";

/**
 * It does not matter who leads, or which answer was lost. A Job that is gone may be created again, because nothing is
 * left from which a new leader could know of it.
 */
export const cronRunsOnce: ClusterProperty = {
  id: "workloads/cron-runs-once",
  kind: "always",
  summary: "A CronJob creates only one Job for each time of its schedule.",
  source:
    "kubernetes pkg/controller/cronjob/cronjob_controllerv2.go, getJobName: the name follows from the scheduled time, so that AlreadyExists tells of an earlier try",
  monitor(context) {
    const ledger = clusterLedgerOf(context);
    ledger.on<Job>("jobs", ({ before, after }) => {
      const owner = before !== null || after === null ? undefined : controllerOf(after);
      const at = after?.metadata.annotations?.[SCHEDULED_AT_ANNOTATION];
      if (owner?.kind !== "CronJob" || at === undefined) return;
      for (const { object, key } of ledger.controlledBy<Job>(owner.uid, "jobs")) {
        if (object === after || object.metadata.annotations?.[SCHEDULED_AT_ANNOTATION] !== at) continue;
        context.violate(`CronJob ${owner.name} has two Jobs for ${at}: ${keyOf(after!)} and ${key}`);
        return;
      }
    });
    return ledger.with();
  },
};
