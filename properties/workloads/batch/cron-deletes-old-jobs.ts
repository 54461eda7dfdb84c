import type { CronJob, Job } from "../../../models/machinery/kinds/index.ts";
import type { ClusterProperty } from "../../cluster/cluster-property.ts";
import { leadersOf } from "../../controllers/leaders.ts";
import type { Sync } from "../../controllers/sync.ts";
import { beyondHistory, cronJobOf, jobsOf, latestRun } from "./cron-facts.ts";

export const cronDeletesOldJobs: ClusterProperty = {
  id: "workloads/batch/cron-deletes-old-jobs",
  kind: "always",
  components: ["cronjob"],
  summary: "A CronJob deletes only its oldest Jobs beyond the history limits, and active ones that a due run replaces.",
  source:
    'kubernetes API, CronJobSpec: successfulJobsHistoryLimit, failedJobsHistoryLimit; Replace: "cancels currently running job and replaces it with a new one"',
  monitor(context) {
    const leaders = leadersOf(context);
    leaders.listen("cronjob", {
      requested(sync, { request }) {
        const cron = cronJobOf(sync);
        if (request.verb !== "delete" || cron === null) return;
        const deletes = `CronJob ${sync.key}: ${sync.leader.id} deletes Job ${request.name}`;
        const isOld = ({ metadata }: Job) => metadata.name === request.name;
        if (!beyondHistory(cron, jobsOf(cron, sync.view)).some(isOld) && !replaces(sync, cron, request.name))
          context.violate(`${deletes}, which is neither beyond a history limit nor to be replaced`);
      },
    });
    return leaders.with();
  },
};

function replaces({ sent }: Sync, cron: CronJob, name: string): boolean {
  if (cron.spec.concurrencyPolicy !== "Replace" || !cron.status?.active?.some((job) => job.name === name)) return false;
  return sent.some(({ wall }) => latestRun(cron, wall) !== null);
}
