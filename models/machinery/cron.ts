/** The one parser of cron schedules, with the messages of the real one (robfig/cron v3 parser.go, ParseStandard). */

import { parseDuration } from "../kernel/duration.ts";
import type { Micros } from "../kernel/index.ts";

/**
 * A parsed cron schedule: the allowed values of each field, and whether the day of the month and the day of the week
 * are unrestricted.
 */
export interface Schedule {
  readonly minutes: readonly number[];
  readonly hours: readonly number[];
  readonly days: readonly number[];
  readonly months: readonly number[];
  readonly weekdays: readonly number[];
  readonly anyDay: boolean;
  readonly anyWeekday: boolean;
  /** The interval of `@every`, otherwise 0. */
  readonly everyUs: Micros;
}

interface Field {
  readonly min: number;
  readonly max: number;
  readonly names: readonly string[];
}

/**
 * The values that one field of a cron schedule allows. `isOpen` is true if the field is unrestricted: it has `*` or
 * `?`, without a step above 1.
 */
interface Values {
  readonly values: readonly number[];
  readonly isOpen: boolean;
}

const FIELDS: readonly Field[] = [
  { min: 0, max: 59, names: [] },
  { min: 0, max: 23, names: [] },
  { min: 1, max: 31, names: [] },
  { min: 1, max: 12, names: ["jan", "feb", "mar", "apr", "may", "jun", "jul", "aug", "sep", "oct", "nov", "dec"] },
  { min: 0, max: 6, names: ["sun", "mon", "tue", "wed", "thu", "fri", "sat"] },
];

const DESCRIPTORS: Readonly<Record<string, string>> = {
  "@yearly": "0 0 1 1 *",
  "@annually": "0 0 1 1 *",
  "@monthly": "0 0 1 * *",
  "@weekly": "0 0 * * 0",
  "@daily": "0 0 * * *",
  "@midnight": "0 0 * * *",
  "@hourly": "0 * * * *",
};

/**
 * Parses five cron fields or a descriptor such as `@daily`, without a time zone. Returns the schedule, or an error
 * message.
 */
export function parseCron(text: string): Schedule | string {
  if (text === "") return "empty spec string";
  if (text.startsWith("@")) return parseDescriptor(text);
  const parts = text.split(/\s+/).filter((part) => part !== "");
  if (parts.length !== FIELDS.length) return `expected exactly 5 fields, found ${parts.length}: [${parts.join(" ")}]`;
  const fields = parts.map((part, i) => parseField(part, FIELDS[i]!));
  const error = fields.find((field) => typeof field === "string");
  if (error !== undefined) return error;
  const [minutes, hours, days, months, weekdays] = fields as Values[];
  return {
    minutes: minutes!.values,
    hours: hours!.values,
    days: days!.values,
    months: months!.values,
    weekdays: weekdays!.values,
    anyDay: days!.isOpen,
    anyWeekday: weekdays!.isOpen,
    everyUs: 0,
  };
}

function parseDescriptor(text: string): Schedule | string {
  const fields = DESCRIPTORS[text];
  if (fields !== undefined) return parseCron(fields);
  if (!text.startsWith("@every ")) return `unrecognized descriptor: ${text}`;
  const seconds = parseDuration(text.slice("@every ".length));
  if (typeof seconds === "string") return `failed to parse duration ${text}: ${seconds}`;
  // An interval has whole seconds, and at least one (constantdelay.go, Every).
  const everyUs = Math.max(1, Math.floor(seconds)) * 1_000_000;
  return { minutes: [], hours: [], days: [], months: [], weekdays: [], anyDay: true, anyWeekday: true, everyUs };
}

/**
 * Parses one field of a cron schedule, a comma-separated list of ranges, into its allowed values or an error message.
 * Empty ranges are ignored (getField).
 */
function parseField(text: string, field: Field): Values | string {
  const values = new Set<number>();
  let isOpen = false;
  for (const expression of text.split(",").filter((one) => one !== "")) {
    const range = parseRange(expression, field);
    if (typeof range === "string") return range;
    for (const value of range.values) values.add(value);
    isOpen ||= range.isOpen;
  }
  return { values: [...values].sort((one, two) => one - two), isOpen };
}

/**
 * Parses one range of a cron field into its values or an error message. A range is `*`, `?`, `a` or `a-b`, each
 * optionally with `/step`; `a/step` goes up to the field's highest value (getRange).
 */
function parseRange(expression: string, field: Field): Values | string {
  const [range, stepText, ...moreSteps] = expression.split("/");
  const [low, high, ...moreBounds] = range!.split("-");
  const isAll = low === "*" || low === "?";
  const from = isAll ? field.min : parseValue(low!, field);
  if (typeof from === "string") return from;
  if (!isAll && moreBounds.length > 0) return `too many hyphens: ${expression}`;
  const end = isAll || stepText !== undefined ? field.max : from;
  const to = isAll || high === undefined ? end : parseValue(high, field);
  if (typeof to === "string") return to;
  if (moreSteps.length > 0) return `too many slashes: ${expression}`;
  const step = stepText === undefined ? 1 : parseNumber(stepText);
  if (typeof step === "string") return step;
  if (from < field.min) return `beginning of range (${from}) below minimum (${field.min}): ${expression}`;
  if (to > field.max) return `end of range (${to}) above maximum (${field.max}): ${expression}`;
  if (from > to) return `beginning of range (${from}) beyond end of range (${to}): ${expression}`;
  if (step === 0) return `step of range should be a positive number: ${expression}`;
  const values: number[] = [];
  for (let value = from; value <= to; value += step) values.push(value);
  return { values, isOpen: isAll && step === 1 };
}

function parseValue(text: string, { names, min }: Field): number | string {
  const at = names.indexOf(text.toLowerCase());
  return at >= 0 ? at + min : parseNumber(text);
}

function parseNumber(text: string): number | string {
  if (!/^[-+]?\d+$/.test(text))
    return `failed to parse int from ${text}: strconv.Atoi: parsing ${JSON.stringify(text)}: invalid syntax`;
  return Number(text) < 0 ? `negative number (${Number(text)}) not allowed: ${text}` : Number(text);
}
