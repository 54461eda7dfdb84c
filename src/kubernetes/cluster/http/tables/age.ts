import type { Micros } from "../../../../../models/kernel/index.ts";
import { wallOf } from "../../../../../models/machinery/time.ts";
import type { Age } from "./table.ts";

/** Returns a function that formats the age of a timestamp as of `wallUs`, which is in microseconds since 2026 began. */
export function agesAt(wallUs: Micros): Age {
  return (time) => (time === undefined || time === "" ? "<unknown>" : humanDuration(wallUs - wallOf(time)));
}

const MINUTE = 60;
const HOUR = 60 * MINUTE;
const DAY = 24 * HOUR;
const YEAR = 365 * DAY;

/** A duration with two or three significant figures (apimachinery pkg/util/duration, HumanDuration). */
export function humanDuration(us: Micros): string {
  const seconds = Math.trunc(us / 1_000_000);
  if (Number.isNaN(seconds) || seconds < -1) return "<invalid>";
  if (seconds < 0) return "0s";
  if (seconds < 2 * MINUTE) return `${seconds}s`;
  if (seconds < 10 * MINUTE) return inTwo(seconds, MINUTE, "m", 1, "s");
  if (seconds < 3 * HOUR) return `${Math.floor(seconds / MINUTE)}m`;
  if (seconds < 8 * HOUR) return inTwo(seconds, HOUR, "h", MINUTE, "m");
  if (seconds < 2 * DAY) return `${Math.floor(seconds / HOUR)}h`;
  if (seconds < 8 * DAY) return inTwo(seconds, DAY, "d", HOUR, "h");
  if (seconds < 2 * YEAR) return `${Math.floor(seconds / DAY)}d`;
  if (seconds < 8 * YEAR) return inTwo(seconds, YEAR, "y", DAY, "d");
  return `${Math.floor(seconds / YEAR)}y`;
}

function inTwo(seconds: number, large: number, largeName: string, small: number, smallName: string): string {
  const rest = Math.floor((seconds % large) / small);
  return `${Math.floor(seconds / large)}${largeName}${rest === 0 ? "" : `${rest}${smallName}`}`;
}
