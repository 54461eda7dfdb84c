import type { Micros } from "../../../models/kernel/index.ts";
import type { CronJob, Job } from "../../../models/machinery/kinds/index.ts";
import { timeOf } from "../../../models/machinery/time.ts";
import { findMismatch } from "../../../src/engine/checkers/mismatch.ts";
import type { ClusterProperty } from "../../cluster/cluster-property.ts";
import { controllerOf } from "../../cluster/objects.ts";
import { leadersOf } from "../../controllers/leaders.ts";
import type { Sync } from "../../controllers/sync.ts";
import { cronJobOf, intervalOf, isOver, isTooLate, latestRun, scheduledTimeOf } from "./cron-facts.ts";

/**
 * Checks that a CronJob starts a Job only for its latest due time, and as its deadline and concurrency policy allow.
 * Concurrency is checked against the active Jobs in the status, which is all that the real controller guarantees.
 */
export const cronStartsDueJobs: ClusterProperty = {
  id: "workloads/batch/cron-starts-due-jobs",
  kind: "always",
  components: ["cronjob"],
  summary:
    "A CronJob starts a Job only for its latest due time, within the deadline, and as its concurrency policy allows.",
  source:
    "kubernetes API, CronJobSpec: schedule, startingDeadlineSeconds, concurrencyPolicy, suspend, jobTemplate; pkg/controller/cronjob/cronjob_controllerv2.go, syncCronJob",
  monitor(context) {
    const leaders = leadersOf(context);
    leaders.listen("cronjob", {
      requested(sync, { request }) {
        const cron = cronJobOf(sync);
        if (request.verb !== "create" || cron === null) return;
        const violation = violationOf(sync, cron, request.object as Job);
        if (violation !== null) context.violate(`CronJob ${sync.key}: ${sync.leader.id} starts a Job ${violation}`);
      },
    });
    return leaders.with();
  },
};

function violationOf(sync: Sync, cron: CronJob, job: Job): string | null {
  const { suspend, concurrencyPolicy = "Allow", jobTemplate } = cron.spec;
  if (suspend === true) return "although it is suspended";
  const at = scheduledTimeOf(job);
  if (!sync.sent.some(({ wall }) => isDue(cron, at, wall)))
    return `for ${timeOf(at)}, which is not the run that is due`;
  const running = cron.status?.active?.find((entry) => !isOver(sync, entry));
  if (concurrencyPolicy !== "Allow" && running !== undefined)
    return `beside ${running.name}, although its policy is ${concurrencyPolicy}`;
  const { labels = {}, annotations = {} } = jobTemplate.metadata ?? {};
  const { metadata } = job;
  const wrong =
    findMismatch("spec", jobTemplate.spec, job.spec) ??
    findMismatch("labels", { ...metadata.labels, ...labels }, metadata.labels ?? {}) ??
    findMismatch("annotations", { ...metadata.annotations, ...annotations }, metadata.annotations ?? {});
  if (wrong !== null) return `that differs from its template in ${wrong}`;
  return controllerOf(job)?.uid === cron.metadata.uid ? null : "that it does not control";
}

function isDue(cron: CronJob, at: Micros, wall: Micros): boolean {
  const latest = latestRun(cron, wall);
  if (latest === null || isTooLate(cron, at, wall)) return false;
  // After a missed deadline, the intervals of `@every` count from another time.
  const mayShift = cron.spec.startingDeadlineSeconds !== undefined;
  return at === latest || (mayShift && at <= wall && wall - at < intervalOf(cron));
}
