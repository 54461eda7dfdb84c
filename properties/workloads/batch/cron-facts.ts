/**
 * Derives facts from a CronJob and its Jobs, following the documentation of batch/v1 CronJobSpec and the concept page
 * "CronJob".
 */
import type { Micros } from "../../../models/kernel/index.ts";
import { parseCron, type Schedule } from "../../../models/machinery/cron.ts";
import type { CronJob, Job } from "../../../models/machinery/kinds/index.ts";
import { calendarOf } from "../../../models/machinery/time.ts";
import { SCHEDULED_AT_ANNOTATION } from "../../../models/machinery/well-known.ts";
import { controllerOf, isDeleting, microsOf, uidOf } from "../../cluster/objects.ts";
import type { View } from "../../cluster/view.ts";
import { answerOf, failsWith, isAccepted, type Sync } from "../../controllers/sync.ts";
import { finalConditionOf } from "./job-facts.ts";

export const MINUTE_US: Micros = 60_000_000;

export type ActiveJob = NonNullable<NonNullable<CronJob["status"]>["active"]>[number];

/** The CronJob as a sync has read it. */
export function cronJobOf({ key, view }: Sync): CronJob | null {
  return view.get<CronJob>("cronjobs", key) ?? null;
}

export function jobsOf(cron: CronJob, view: View): readonly Job[] {
  return view.all<Job>("jobs").filter((job) => controllerOf(job)?.uid === uidOf(cron));
}

/** The time of the schedule for which a Job was created. */
export function scheduledTimeOf({ metadata }: Job): Micros {
  return microsOf(metadata.annotations?.[SCHEDULED_AT_ANNOTATION] ?? "");
}

/** The interval of `@every`; 0 for any other schedule. */
export function intervalOf({ spec }: CronJob): Micros {
  const schedule = parseCron(spec.schedule);
  return typeof schedule === "string" ? 0 : schedule.everyUs;
}

/**
 * Returns the latest scheduled time that has passed without a run, or null if there is none or the CronJob may not
 * start a run.
 */
export function latestRun(cron: CronJob, wall: Micros): Micros | null {
  const schedule = parseCron(cron.spec.schedule);
  if (typeof schedule === "string" || cron.spec.suspend === true || isDeleting(cron)) return null;
  const last = microsOf(cron.status?.lastScheduleTime ?? cron.metadata.creationTimestamp ?? "");
  const { everyUs } = schedule;
  if (everyUs > 0) return wall - last < everyUs ? null : wall - ((wall - last) % everyUs);
  for (let at = Math.floor(wall / MINUTE_US) * MINUTE_US; at > last; at -= MINUTE_US)
    if (isScheduled(schedule, at)) return at;
  return null;
}

function isScheduled(schedule: Schedule, at: Micros): boolean {
  const { minute, hour, day, month, weekday } = calendarOf(at);
  const days = [schedule.days.includes(day), schedule.weekdays.includes(weekday)];
  const isDay = schedule.anyDay || schedule.anyWeekday ? !days.includes(false) : days.includes(true);
  return isDay && schedule.minutes.includes(minute) && schedule.hours.includes(hour) && schedule.months.includes(month);
}

export function isTooLate({ spec }: CronJob, at: Micros, wall: Micros): boolean {
  return wall - at > (spec.startingDeadlineSeconds ?? Infinity) * 1_000_000;
}

/**
 * Returns the finished Jobs of a CronJob that exceed its history limits for successful and failed Jobs, and so must be
 * deleted. The Jobs that started first are chosen.
 */
export function beyondHistory(cron: CronJob, jobs: readonly Job[]): readonly Job[] {
  const { successfulJobsHistoryLimit = 3, failedJobsHistoryLimit = 1 } = cron.spec;
  const startOf = ({ status }: Job) => (status?.startTime === undefined ? Infinity : microsOf(status.startTime));
  const newestFirst = jobs
    .filter((job) => !isDeleting(job))
    .sort((one, two) => startOf(one) - startOf(two) || 0)
    .reverse();
  const withEnd = (type: string) => newestFirst.filter((job) => finalConditionOf(job)?.type === type);
  return [...withEnd("Complete").slice(successfulJobsHistoryLimit), ...withEnd("Failed").slice(failedJobsHistoryLimit)];
}

/**
 * Returns when the last of these Jobs succeeded, or the `lastSuccessfulTime` in the status if that is later. Empty if
 * there has been no success.
 */
export function lastSuccessOf(cron: CronJob, jobs: readonly Job[]): string {
  const times = jobs.map(({ status }) => status?.completionTime ?? "");
  return [cron.status?.lastSuccessfulTime ?? "", ...times].sort().at(-1)!;
}

/**
 * Whether a CronJob's sync has learned, from its cache or an API response, that a Job in the status's `active` list has
 * finished or is gone.
 */
export function isOver({ sent }: Sync, { name, uid }: ActiveJob): boolean {
  const hasFinished = (job: Job) => job.metadata.uid === uid && finalConditionOf(job) !== undefined;
  return sent.some((exchange) => {
    const { request, view } = exchange;
    if (view.all<Job>("jobs").some(hasFinished)) return true;
    if ((request.verb !== "get" && request.verb !== "delete") || request.name !== name) return false;
    if (failsWith(exchange, "NotFound") || (request.verb === "delete" && isAccepted(exchange))) return true;
    const live = answerOf<Job>(exchange);
    return live !== null && (live.metadata.uid !== uid || hasFinished(live));
  });
}
