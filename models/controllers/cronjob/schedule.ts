/** The times of a cron schedule, in UTC (github.com/robfig/cron/v3, spec.go). */
import type { Micros } from "../../kernel/index.ts";
import { parseCron, type Schedule } from "../../machinery/cron.ts";
import { calendarOf } from "../../machinery/time.ts";

export type { Schedule };

/** Parses a schedule, or returns null (cron.ParseStandard). */
export function parseSchedule(text: string): Schedule | null {
  const parsed = parseCron(text);
  return typeof parsed === "string" ? null : parsed;
}

const MINUTE_US = 60_000_000;
const HOUR_US = 60 * MINUTE_US;
const DAY_US = 24 * HOUR_US;

/** The next scheduled time after `wall`; null if there is none within five years (SpecSchedule.Next). */
export function nextAfter(schedule: Schedule, wall: Micros): Micros | null {
  if (schedule.everyUs > 0) return Math.floor(wall / 1_000_000) * 1_000_000 + schedule.everyUs;
  // A field that is only a comma allows nothing; the search would visit every minute of five years.
  if (schedule.minutes.length === 0) return null;
  let at = (Math.floor(wall / MINUTE_US) + 1) * MINUTE_US;
  const end = at + 5 * 366 * DAY_US;
  while (at < end) {
    const { month, day, weekday, hour, minute } = calendarOf(at);
    if (!schedule.months.includes(month) || !dayMatches(schedule, day, weekday))
      at = (Math.floor(at / DAY_US) + 1) * DAY_US;
    else if (!schedule.hours.includes(hour)) at = (Math.floor(at / HOUR_US) + 1) * HOUR_US;
    else if (!schedule.minutes.includes(minute)) at += MINUTE_US;
    else return at;
  }
  return null;
}

/**
 * Whether a day matches the schedule. If both the day of the month and the day of the week are restricted, matching
 * either is enough (dayMatches).
 */
function dayMatches({ days, weekdays, anyDay, anyWeekday }: Schedule, day: number, weekday: number): boolean {
  const isDay = days.includes(day);
  const isWeekday = weekdays.includes(weekday);
  return anyDay || anyWeekday ? isDay && isWeekday : isDay || isWeekday;
}
