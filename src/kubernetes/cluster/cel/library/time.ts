/** Timestamps and durations: their texts and their parts (cel-go common/types/timestamp.go, duration.go). */
import { daysInMonth, formatCheck } from "../../../../../models/machinery/formats.ts";
import { type Calendar, calendarOf, timeOf, UNIX_EPOCH_US, wallOf } from "../../../../../models/machinery/time.ts";
import { type Overload, overload } from "../language/functions.ts";
import { Duration, fail, SECOND_NS, Timestamp } from "../language/values.ts";

/** The time of a text in the form of RFC 3339, or null. */
export function parseTimestamp(text: string): Timestamp | null {
  const [, whole, fraction = "", zone] = /^(\d{4}-\d\d-\d\dT[\d:]{8})(?:[.,](\d+))?(Z|[+-]\d\d:\d\d)$/.exec(text) ?? [];
  if (whole === undefined || !formatCheck("datetime")!(whole + zone)) return null;
  const seconds = unixSecondsOf(whole + zone);
  const ns = BigInt(seconds) * SECOND_NS + BigInt(fraction.padEnd(9, "0").slice(0, 9));
  return new Timestamp(ns, unixSecondsOf(`${whole}Z`) - seconds);
}

function unixSecondsOf(time: string): number {
  return (wallOf(time) - UNIX_EPOCH_US) / 1e6;
}

/** The seconds since 1970, rounded down. */
export function secondsOf({ ns }: Timestamp): number {
  return Number(ns / SECOND_NS) - (ns % SECOND_NS < 0n ? 1 : 0);
}

function fractionNs(time: Timestamp): bigint {
  return time.ns - BigInt(secondsOf(time)) * SECOND_NS;
}

function fractionText(ns: bigint): string {
  return `.${String(ns).padStart(9, "0")}`.replace(/\.?0*$/, "");
}

export function formatTimestamp(time: Timestamp): string {
  const { offsetSeconds } = time;
  const local = timeOf((secondsOf(time) + offsetSeconds) * 1e6 + UNIX_EPOCH_US).slice(0, -1);
  const offset = timeOf(Math.abs(offsetSeconds) * 1e6).slice(11, 16);
  const zone = offsetSeconds === 0 ? "Z" : `${offsetSeconds < 0 ? "-" : "+"}${offset}`;
  return local + fractionText(fractionNs(time)) + zone;
}

export function durationOf(seconds: number): Duration {
  const whole = Math.trunc(seconds);
  return new Duration(BigInt(whole) * SECOND_NS + BigInt(Math.round((seconds - whole) * 1e9)));
}

export function formatDuration({ ns }: Duration): string {
  const size = ns < 0n ? -ns : ns;
  return `${ns < 0n ? "-" : ""}${size / SECOND_NS}${fractionText(size % SECOND_NS)}s`;
}

/** The offset from UTC at a time. `zone` is a name such as `Europe/Paris`, or an offset such as `-02:30`. */
function offsetSecondsOf(zone: string, seconds: number): number {
  const written = zone.includes(":") ? zone : namedOffset(zone, seconds);
  const [, sign, hours, minutes, rest = "0"] = /^([+-]?)(\d{1,6}):(\d{1,6})(?::(\d\d))?$/.exec(written) ?? [];
  if (hours === undefined) return fail(`unknown time zone ${zone}`);
  return (sign === "-" ? -1 : 1) * (Number(hours) * 3600 + Number(minutes) * 60 + Number(rest));
}

function namedOffset(timeZone: string, seconds: number): string {
  if (timeZone === "" || timeZone === "UTC" || timeZone === "Local") return "00:00";
  try {
    const text = new Intl.DateTimeFormat("en", { timeZone, timeZoneName: "longOffset" }).format(seconds * 1000);
    return text.split("GMT")[1] || "00:00";
  } catch {
    return fail(`unknown time zone ${timeZone}`);
  }
}

function dayOfYear({ year, month, day }: Calendar): number {
  let days = day - 1;
  for (let earlier = 1; earlier < month; earlier++) days += daysInMonth(year, earlier);
  return days;
}

const PARTS: Readonly<Record<string, (calendar: Calendar, time: Timestamp) => number>> = {
  getFullYear: ({ year }) => year,
  getMonth: ({ month }) => month - 1,
  getDayOfYear: dayOfYear,
  getDayOfMonth: ({ day }) => day - 1,
  getDate: ({ day }) => day,
  getDayOfWeek: ({ weekday }) => weekday,
  getHours: ({ hour }) => hour,
  getMinutes: ({ minute }) => minute,
  getSeconds: ({ second }) => second,
  getMilliseconds: (_, time) => Number(fractionNs(time) / 1_000_000n),
};

const UNITS_NS: Readonly<Record<string, bigint>> = {
  getHours: 3600n * SECOND_NS,
  getMinutes: 60n * SECOND_NS,
  getSeconds: SECOND_NS,
  getMilliseconds: 1_000_000n,
};

export function times(): Overload[] {
  const ofTimestamps = Object.entries(PARTS).flatMap(([name, part]) => {
    const run = (time: Timestamp, zone = "UTC") => {
      const seconds = secondsOf(time);
      return BigInt(part(calendarOf((seconds + offsetSecondsOf(zone, seconds)) * 1e6 + UNIX_EPOCH_US), time));
    };
    return [overload(`timestamp.${name}(): int`, run), overload(`timestamp.${name}(string): int`, run)];
  });
  const ofDurations = Object.entries(UNITS_NS).map(([name, unit]) =>
    overload(`duration.${name}(): int`, ({ ns }: Duration) => ns / unit),
  );
  return [...ofTimestamps, ...ofDurations];
}
