import { parseCron } from "../../machinery/cron.ts";

/** Why the schedule of a CronJob is not valid, or null. A time zone in front of it has an error of its own. */
export function scheduleError(schedule: string): string | null {
  const parsed = parseCron(schedule.replace(/^(CRON_)?TZ=\S+\s*/, ""));
  return typeof parsed === "string" ? parsed : null;
}
