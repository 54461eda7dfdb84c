import type { Micros } from "../../../models/kernel/index.ts";
import type { CronJob, Job } from "../../../models/machinery/kinds/index.ts";
import { timeOf } from "../../../models/machinery/time.ts";
import type { ClusterProperty } from "../../cluster/cluster-property.ts";
import { clusterLedgerOf } from "../../cluster/ledger.ts";
import { controllerOf, isDeleting, keyOf, uidOf } from "../../cluster/objects.ts";
import { leadersOf } from "../../controllers/leaders.ts";
import {
  beyondHistory,
  isTooLate,
  jobsOf,
  lastSuccessOf,
  latestRun,
  MINUTE_US,
  scheduledTimeOf,
} from "./cron-facts.ts";
import { mayHaveMissedEvents, type Poll, wasRefused, watchExpectedActions } from "./expected-actions.ts";
import { finalConditionOf } from "./job-facts.ts";

/**
 * Checks that, within seconds, a CronJob starts the run that is due, records finished Jobs, and trims its history. Jobs
 * are named after the minute of their run, so a run is not due while a Job of the same minute exists.
 */
export const cronsActInTime: ClusterProperty = {
  id: "workloads/batch/crons-act-in-time",
  kind: "always",
  components: ["cronjob"],
  summary: "Within seconds, a CronJob starts the run that is due, notes finished Jobs, and trims its history.",
  source:
    'kubernetes concepts, CronJob: "A CronJob creates a Job object approximately once per execution time of its schedule"; pkg/controller/cronjob/utils.go, nextScheduleTimeDuration',
  monitor(context) {
    // The deletion of a Job without a controller wakes no CronJob, even one that lists it as active.
    const deletedOrphans = new Set<string>();
    clusterLedgerOf(context).on<Job>("jobs", ({ before, after }) => {
      if (after === null && before !== null && !controllerOf(before)) deletedOrphans.add(uidOf(before));
    });
    watchExpectedActions(context, "cronjob", ["cronjobs", "jobs"], function* (poll) {
      for (const cron of poll.view.all<CronJob>("cronjobs")) {
        const jobs = jobsOf(cron, poll.view);
        const omission = isDeleting(cron)
          ? null
          : (overdueCleanup(cron, jobs, poll, deletedOrphans) ?? overdueRun(cron, jobs, poll));
        if (omission !== null) yield [keyOf(cron), `leaves CronJob ${keyOf(cron)} ${omission}`];
      }
    });
    return leadersOf(context).with();
  },
};

function overdueCleanup(
  cron: CronJob,
  jobs: readonly Job[],
  poll: Poll,
  deletedOrphans: ReadonlySet<string>,
): string | null {
  const [old] = beyondHistory(cron, jobs);
  if (old !== undefined) return `with Job ${old.metadata.name} beyond its history limit`;
  const ended = cron.status?.active?.find(({ uid = "" }) => {
    const job = poll.view.all<Job>("jobs").find(({ metadata }) => metadata.uid === uid);
    if (job === undefined) return !deletedOrphans.has(uid) && !mayHaveMissedEvents(poll.lastSync(keyOf(cron)));
    return jobs.includes(job) && finalConditionOf(job) !== undefined;
  });
  if (ended !== undefined) return `with the active Job ${ended.name}, which has ended`;
  return lastSuccessOf(cron, jobs) === lastSuccessOf(cron, []) ? null : "without the time of its last success";
}

/**
 * Describes a run that a CronJob should already have started, or returns null. After a jump of the clock, a run is
 * overdue only if one would also be due without the jump, because timers do not notice the jump.
 */
function overdueRun(cron: CronJob, jobs: readonly Job[], { wall, timerWall, lastSync }: Poll): string | null {
  const at = dueRun(cron, jobs, wall);
  if (at === null || dueRun(cron, jobs, timerWall) === null) return null;
  const active = cron.status?.active ?? [];
  if (cron.spec.concurrencyPolicy === "Forbid" && active.length > 0) return null;
  const isUnseen = active.some(({ uid }) => !jobs.some(({ metadata }) => metadata.uid === uid));
  return isUnseen || wasRefused(lastSync(keyOf(cron))) ? null : `without its run of ${timeOf(at)}`;
}

/**
 * Returns the latest scheduled time for which a CronJob should start a Job. Returns null if there is none, if its
 * starting deadline has passed, or if the Job's name is taken.
 */
function dueRun(cron: CronJob, jobs: readonly Job[], wall: Micros): Micros | null {
  const at = latestRun(cron, wall);
  if (at === null || isTooLate(cron, at, wall)) return null;
  return jobs.some((job) => Math.floor(scheduledTimeOf(job) / MINUTE_US) === Math.floor(at / MINUTE_US)) ? null : at;
}
