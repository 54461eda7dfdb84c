import type { Job } from "../../models/machinery/kinds/index.ts";
import { SCHEDULED_AT_ANNOTATION } from "../../models/machinery/well-known.ts";
import type { ClusterProperty } from "../cluster/cluster-property.ts";
import { clusterLedgerOf } from "../cluster/ledger.ts";
import { controllerOf, keyOf } from "../cluster/objects.ts";
import { leadersOf } from "../controllers/leaders.ts";
import { MINUTE_US, scheduledTimeOf } from "./batch/cron-facts.ts";

/** The simulated start time of every run, in minutes since the Unix epoch. */
const FIRST_UNIX_MINUTE = 29_453_760;

/**
 * Checks that a CronJob creates only one Job for each scheduled time, regardless of which manager leads and which
 * responses were lost. A Job that is gone may be created again, because nothing is left from which a new leader could
 * know of it.
 */
export const cronRunsOnce: ClusterProperty = {
  id: "workloads/cron-runs-once",
  kind: "always",
  components: "cluster",
  summary: "A CronJob creates only one Job for each time of its schedule, and names it after that time.",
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
    const leaders = leadersOf(context);
    leaders.listen("cronjob", {
      requested({ leader, key }, { request }) {
        if (request.verb !== "create") return;
        const { name } = request.object.metadata;
        const minute = FIRST_UNIX_MINUTE + Math.floor(scheduledTimeOf(request.object as Job) / MINUTE_US);
        if (name !== `${key.slice(key.indexOf("/") + 1)}-${minute}`)
          context.violate(
            `CronJob ${key}: ${leader.id} names a Job ${name}, and not after the minute ${minute} of its run`,
          );
      },
    });
    return leaders.with();
  },
};
