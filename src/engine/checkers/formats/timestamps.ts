import { LONG_NUMBER } from "./json-objects.ts";

const FORMS = {
  number: "a number",
  zoned: "a date such as 2026-05-02T10:11:12.101Z",
  local: "a date without a zone, such as 2026-05-02T10:11:12.101",
};

/**
 * Parses timestamps: numbers in any unit, or dates such as `2026-05-02T10:11:12.101Z`. Returns them relative to the
 * first timestamp of the file, so that nanoseconds since 1970 keep their precision.
 */
export class TimestampReader {
  #first: number | bigint | null = null;
  /** The form of the first timestamp. Timestamps of different forms cannot be compared. */
  #form: keyof typeof FORMS | null = null;

  /** Describes the values that {@link at} accepts next. */
  get accepted(): string {
    return this.#form === null ? `${FORMS.number} or ${FORMS.zoned}` : `${FORMS[this.#form]}, like the first time`;
  }

  /** Parses a timestamp, relative to the first one. Returns null if the value is not a timestamp of the same form. */
  at(value: unknown): number | null {
    const number = numberOf(value);
    const date = number === null && typeof value === "string" ? DATE.exec(value) : null;
    const time = date === null ? number : nanosecondsOf(date);
    if (time === null || (typeof time === "number" && !Number.isFinite(time))) return null;
    const form = date === null ? "number" : date[8] === undefined ? "local" : "zoned";
    this.#form ??= form;
    if (form !== this.#form) return null;
    this.#first ??= time;
    const first = this.#first;
    if (typeof time === "number" && typeof first === "number") return time - first;
    return typeof time === "bigint" && typeof first === "bigint" ? Number(time - first) : Number(time) - Number(first);
  }
}

/**
 * Matches a date such as `2026-05-02T10:11:12.101Z`. Also accepts a space for the `T`, a decimal comma, and an offset
 * such as `+02:00`.
 */
const DATE = /^(\d{4})-(\d\d)-(\d\d)[T ](\d\d):(\d\d):(\d\d)(?:[.,](\d{1,9})\d*)?\s*(Z|([+-])(\d\d)(?::?(\d\d))?)?$/;

/** Matches a number, also in the scientific notation of spreadsheets, such as `1.0605E+03`. */
const NUMBER = /^(-?\d+)(?:\.(\d+))?(?:[eE]([+-]?\d{1,2}))?$/;

function numberOf(value: unknown): number | bigint | null {
  if (typeof value === "number" || typeof value === "bigint") return value;
  if (typeof value !== "string") return null;
  if (value.startsWith(LONG_NUMBER)) return BigInt(value.slice(1));
  const [, whole, decimals = "", exponent = "0"] = NUMBER.exec(value) ?? [];
  if (whole === undefined) return null;
  if (Number.isSafeInteger(Math.trunc(Number(value)))) return Number(value);
  const digits = BigInt(whole + decimals);
  const shift = BigInt(Number(exponent) - decimals.length);
  return shift < 0n ? digits / 10n ** -shift : digits * 10n ** shift;
}

/** Converts a match of {@link DATE} to nanoseconds. Returns null if a part is out of range. */
function nanosecondsOf(match: RegExpExecArray): bigint | null {
  const [year, month, day, hour, minute, second] = match.slice(1, 7).map(Number) as number[];
  if (month! < 1 || month! > 12 || day! < 1 || day! > 31 || hour! > 24 || minute! > 59 || second! > 60) return null;
  const offset = (match[9] === "-" ? -1 : 1) * (Number(match[10] ?? 0) * 60 + Number(match[11] ?? 0));
  const minutes = (daysUntil(year!, month!, day!) * 24 + hour!) * 60 + minute! - offset;
  return BigInt(minutes * 60 + second!) * 1_000_000_000n + BigInt((match[7] ?? "").padEnd(9, "0"));
}

/**
 * Counts the days from a fixed origin to a date in the Gregorian calendar. The calculation starts each year in March,
 * so that leap days come last.
 */
function daysUntil(year: number, month: number, day: number): number {
  const years = month < 3 ? year - 1 : year;
  const leapDays = Math.floor(years / 4) - Math.floor(years / 100) + Math.floor(years / 400);
  return years * 365 + leapDays + Math.floor((((month + 9) % 12) * 153 + 2) / 5) + day;
}
