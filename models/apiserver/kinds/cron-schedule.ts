import { parseCron } from "../../machinery/cron.ts";

/**
 * Returns an error message if the schedule of a CronJob is not valid, or null. A time zone prefix is ignored here,
 * because it gets a separate error.
 */
export function scheduleError(schedule: string): string | null {
  const parsed = parseCron(schedule.replace(/^(CRON_)?TZ=\S+\s*/, ""));
  return typeof parsed === "string" ? parsed : null;
}
