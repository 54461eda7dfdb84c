/** `'%s has %d'.format([a, b])` (cel-go ext/formatting.go). */
import { type Overload, overload } from "../language/functions.ts";
import { Issue } from "../language/syntax.ts";
import { DURATION, TIMESTAMP } from "../language/types.ts";
import {
  bytesOf,
  Duration,
  EvaluationError,
  fail,
  isList,
  type List,
  MapValue,
  numberOf,
  Timestamp,
  typeNameOf,
  type Value,
} from "../language/values.ts";
import { parseDouble, textOf } from "./conversions.ts";
import { PARSING } from "./costs.ts";
import { quote } from "./strings.ts";

interface Clause {
  readonly types: readonly string[];
  readonly refusal: string;
  format(value: Value, precision: number): string;
}

const WHOLE = ["int", "uint"];
const digits = (radix: number) => (value: Value) => (numberOf(value) ?? Number(value)).toString(radix);

function hex(value: Value): string {
  if (typeof value !== "string" && !(value instanceof Uint8Array)) return digits(16)(value);
  return [...bytesOf(value)].map((byte) => byte.toString(16).padStart(2, "0")).join("");
}

/**
 * Returns the formatter for a floating-point clause of CEL's `format` function. It handles NaN and infinity as cel-go
 * prints them in American English, and passes finite numbers to `text`.
 */
function decimal(text: (value: number, precision: number) => string): Clause["format"] {
  return (given, precision) => {
    if (typeof given === "string" && !["NaN", "Infinity", "-Infinity"].includes(given))
      return fail("error during formatting: clause can only be used on doubles, was given string");
    const value = typeof given === "string" ? parseDouble(given) : (given as number);
    if (Number.isFinite(value)) return text(value, Math.min(precision, 100));
    return Number.isNaN(value) ? "NaN" : value > 0 ? "∞" : "-∞";
  };
}

function fixed(value: number, precision: number): string {
  return value.toFixed(precision).replace(/\d+/, (whole) => whole.replace(/\B(?=(?:\d{3})+$)/g, ","));
}

/**
 * Formats a number in scientific notation. There are always six decimals, because cel-go passes the precision as the
 * width.
 */
function scientific(value: number, width: number): string {
  const [mantissa, exponent] = value.toExponential(6).split("e") as [string, string];
  const raised = exponent
    .slice(1)
    .padStart(2, "0")
    .replace(/\d/g, (digit) => "⁰¹²³⁴⁵⁶⁷⁸⁹"[Number(digit)]!);
  return `${mantissa}×10${exponent.startsWith("-") ? "⁻" : ""}${raised}`.padStart(width);
}

function plain(value: Value): string {
  if (isList(value)) return `[${value.map(nested).join(", ")}]`;
  if (!(value instanceof MapValue)) return textOf(value);
  const entries = value.keys().map((key) => [nested(key), nested(value.get(key) ?? null)] as const);
  const sorted = entries.sort(([one], [other]) => (one < other ? -1 : 1));
  return `{${sorted.map((entry) => entry.join(":")).join(", ")}}`;
}

/** Formats an element of a list or map, which is written as a CEL literal. */
function nested(value: Value): string {
  if (typeof value === "string") return quote(value);
  if (typeof value === "number") return Number.isFinite(value) ? value.toFixed(6) : quote(textOf(value));
  if (value instanceof Uint8Array) return `b${quote(textOf(value))}`;
  if (value instanceof Timestamp) return `timestamp(${quote(textOf(value))})`;
  if (value instanceof Duration) return `duration(${quote(textOf(value))})`;
  return PRINTABLE.includes(typeNameOf(value)) ? plain(value) : fail(`no formatting function for ${typeNameOf(value)}`);
}

const PRINTABLE = [
  ..."list map int uint double bool string bytes type null_type".split(" "),
  DURATION.name,
  TIMESTAMP.name,
];
const HEX: Clause = {
  types: [...WHOLE, "string", "bytes"],
  refusal: "only integers, byte buffers, and strings can be formatted as hex",
  format: hex,
};

const CLAUSES: Readonly<Record<string, Clause>> = {
  s: {
    types: PRINTABLE,
    refusal:
      "string clause can only be used on strings, bools, bytes, ints, doubles, maps, lists, types, durations, and timestamps",
    format: plain,
  },
  d: { types: WHOLE, refusal: "decimal clause can only be used on integers", format: digits(10) },
  f: { types: ["double", "string"], refusal: "fixed-point clause can only be used on doubles", format: decimal(fixed) },
  e: {
    types: ["double", "string"],
    refusal: "scientific clause can only be used on doubles",
    format: decimal(scientific),
  },
  b: { types: [...WHOLE, "bool"], refusal: "only integers and bools can be formatted as binary", format: digits(2) },
  o: { types: WHOLE, refusal: "octal clause can only be used on integers", format: digits(8) },
  x: HEX,
  X: { ...HEX, format: (value) => hex(value).toUpperCase() },
};

/**
 * Replaces each formatting clause in `text`, such as `%s`, with the result of `format`. `types` holds the type of each
 * argument.
 */
function interpolate(
  text: string,
  types: readonly string[],
  format: (clause: Clause, position: number, precision: number) => string,
): string {
  let position = 0;
  return text.replace(/%%|%(?:\.(\d*))?(.?)/gs, (whole, precision: string | undefined, letter: string) => {
    if (whole === "%%") return "%";
    const type = types[position] ?? fail(`index ${position} out of range`);
    if (letter === "") fail("unexpected end of string");
    const clause = precision === "" ? undefined : CLAUSES[letter];
    if (clause === undefined)
      return fail(`could not parse formatting clause: unrecognized formatting clause "${letter}"`);
    if (type !== "dyn" && !clause.types.includes(type))
      fail(`error during formatting: ${clause.refusal}, was given ${type}`);
    return format(clause, position++, Number(precision ?? 6));
  });
}

const checkClauses: Overload["check"] = ({ args: [text, list], at }, typeOf) => {
  if (text?.kind !== "literal" || list?.kind !== "list") return null;
  const types = list.elements.map(({ value }) => typeOf(value).name);
  let used = 0;
  try {
    interpolate(text.value as string, types, () => String(used++));
  } catch (error) {
    if (!(error instanceof EvaluationError)) throw error;
    return new Issue(error.message.includes("was given") ? list.elements[used]!.value.at : at, error.message);
  }
  const counts = `expected ${used}, got ${types.length}`;
  return used < types.length ? new Issue(at, `too many arguments supplied to string.format (${counts})`) : null;
};

export function interpolation(): Overload[] {
  const format = (text: string, args: List) =>
    interpolate(text, args.map(typeNameOf), (clause, position, precision) => clause.format(args[position]!, precision));
  return [overload("string.format(list(dyn)): string", format, PARSING, checkClauses)];
}
