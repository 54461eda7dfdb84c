import type { CronJob, Job } from "../../../models/machinery/kinds/index.ts";
import type { ClusterProperty } from "../../cluster/cluster-property.ts";
import { controllerOf, keyOf, microsOf } from "../../cluster/objects.ts";
import { leadersOf } from "../../controllers/leaders.ts";
import { answerOf, failsWith, isAccepted, type Sync, statusWritten } from "../../controllers/sync.ts";
import { cronJobOf, isOver, jobsOf, lastSuccessOf, scheduledTimeOf } from "./cron-facts.ts";
import { finalConditionOf } from "./job-facts.ts";

export const cronStatusIsTrue: ClusterProperty = {
  id: "workloads/batch/cron-status-is-true",
  kind: "always",
  components: ["cronjob"],
  summary:
    "A CronJob's status lists the Jobs that it started until they end, and the times of its last run and success.",
  source: "kubernetes API, CronJobStatus: active, lastScheduleTime, lastSuccessfulTime",
  monitor(context) {
    const leaders = leadersOf(context);
    leaders.listen("cronjob", {
      requested(sync, exchange) {
        const cron = cronJobOf(sync);
        const written = statusWritten<CronJob>(exchange);
        const violation = cron === null || written === null ? null : violationOf(sync, cron, written);
        if (violation !== null) context.violate(`CronJob ${sync.key}: ${sync.leader.id} ${violation}`);
      },
      ended(sync) {
        const job = unlistedJob(sync);
        if (job !== null)
          context.violate(`CronJob ${sync.key}: ${sync.leader.id} does not write its run ${job} into the status`);
        const outdated = outdatedAfterFailure(sync);
        if (outdated !== null)
          context.violate(`CronJob ${sync.key}: ${sync.leader.id} fails to create a Job, and then ${outdated}`);
      },
    });
    return leaders.with();
  },
};

function violationOf(sync: Sync, cron: CronJob, { status = {} }: CronJob): string | null {
  const { active = [], lastScheduleTime, lastSuccessfulTime = "" } = status;
  const { active: before = [], lastScheduleTime: scheduledBefore } = cron.status ?? {};
  const dropped = before.find((entry) => !active.some(({ uid }) => uid === entry.uid) && !isOver(sync, entry));
  if (dropped !== undefined) return `forgets Job ${dropped.name}, which may still run`;
  if (new Set(active.map(({ uid }) => uid)).size < active.length) return "lists an active Job twice";
  const success = lastSuccessOf(cron, jobsOf(cron, sync.view));
  if (lastSuccessfulTime !== success) return `writes the last success "${lastSuccessfulTime}", but sees "${success}"`;
  const run = runOf(sync, cron);
  const added = active.find(({ uid }) => uid !== run?.uid && !before.some((entry) => entry.uid === uid));
  if (added !== undefined) return `lists Job ${added.name}, which it has not started`;
  if (run === null)
    return lastScheduleTime === scheduledBefore ? null : "changes the time of the last run without a run";
  if (!active.some(({ uid }) => uid === run.uid)) return "does not list the Job that it has started";
  return microsOf(lastScheduleTime ?? "") === run.at ? null : `writes ${lastScheduleTime} for a run of another time`;
}

/**
 * Returns the UID and scheduled time of the Job that a CronJob's sync has created, or has found to belong to this
 * CronJob when the name was already taken. Otherwise returns null.
 */
function runOf({ sent }: Sync, cron: CronJob) {
  const creation = sent.findIndex(({ request }) => request.verb === "create");
  const request = sent[creation]?.request;
  if (request?.verb !== "create") return null;
  const job = sent
    .slice(creation)
    .map(answerOf<Job>)
    .find((one) => one !== null);
  if (!job || controllerOf(job)?.uid !== cron.metadata.uid) return null;
  return { uid: job.metadata.uid, at: scheduledTimeOf(request.object as Job) };
}

/**
 * The name of a Job that a finished sync should have listed: it has created the Job, or found the name taken by a Job of
 * this CronJob. In the second case, an earlier sync may have failed before it wrote the status (kubernetes#120649).
 */
function unlistedJob(sync: Sync): string | null {
  const cron = cronJobOf(sync);
  const at = sync.sent.findIndex(({ request }) => request.verb === "create");
  if (cron === null || at < 0) return null;
  const creation = sync.sent[at]!;
  const later = sync.sent.slice(at + 1);
  if (creation.request.verb !== "create" || later.some((one) => statusWritten(one) !== null || !isAccepted(one)))
    return null;
  const cached = failsWith(creation, "AlreadyExists")
    ? creation.view.get<Job>("jobs", keyOf(creation.request.object))
    : null;
  const job = answerOf<Job>(later.at(-1) ?? creation) ?? cached;
  if (!job || controllerOf(job)?.uid !== cron.metadata.uid) return null;
  return cron.status?.active?.some(({ uid }) => uid === job.metadata.uid) ? null : job.metadata.name;
}

/**
 * Describes the outdated status that a sync has left after a failed creation, or returns null. Such a sync must still
 * record the Jobs that have finished (cronjob_controllerv2.go, sync).
 */
function outdatedAfterFailure(sync: Sync): string | null {
  const { sent } = sync;
  const hasFailed = sent.some((one) => one.request.verb === "create" && !isAccepted(one));
  const cron = hasFailed && sent.every((one) => statusWritten(one) === null) ? cronJobOf(sync) : null;
  if (cron === null) return null;
  const jobs = jobsOf(cron, sync.view);
  const { active = [], lastSuccessfulTime = "" } = cron.status ?? {};
  const finished = jobs.find((job) => finalConditionOf(job) && active.some(({ uid }) => uid === job.metadata.uid));
  if (finished !== undefined) return `leaves the finished Job ${finished.metadata.name} in the status`;
  return lastSuccessOf(cron, jobs) === lastSuccessfulTime ? null : "does not write its last success";
}
