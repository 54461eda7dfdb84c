/** Conversions between the types of CEL (cel-go common/stdlib, common/types). */
import { goFloat } from "../../../../../models/apiserver/kinds/custom/numbers.ts";
import { parseDuration } from "../../../../../models/kernel/duration.ts";
import { type Overload, overload, reading } from "../language/functions.ts";
import { Issue } from "../language/syntax.ts";
import { DURATION, TIMESTAMP } from "../language/types.ts";
import {
  bytesOf,
  checkedInt,
  Duration,
  EvaluationError,
  fail,
  Opaque,
  SECOND_NS,
  Timestamp,
  typeNameOf,
  typeValue,
  Uint,
  type Value,
} from "../language/values.ts";
import { bySizes, ofOverload } from "./costs.ts";
import { durationOf, formatDuration, formatTimestamp, parseTimestamp, secondsOf } from "./time.ts";

function unreadable(type: string): never {
  return fail(`type conversion error from 'string' to '${type}'`);
}

export function parseDouble(text: string): number {
  if (/^[+-]?inf(?:inity)?$/i.test(text)) return (text.startsWith("-") ? -1 : 1) * Number.POSITIVE_INFINITY;
  if (/^nan$/i.test(text)) return Number.NaN;
  const isNumber = /^[+-]?(?:\d+(?:\.\d*)?|\.\d+)(?:e[+-]?\d+)?$/i.test(text) && Number.isFinite(Number(text));
  return isNumber ? Number(text) : unreadable("double");
}

/** The result of `string()` for a scalar value. */
export function textOf(value: Value): string {
  if (typeof value === "number") return goFloat(value);
  if (value instanceof Uint) return String(value.value);
  if (value instanceof Duration) return formatDuration(value);
  if (value instanceof Timestamp) return formatTimestamp(value);
  if (value instanceof Opaque) return value.text;
  if (!(value instanceof Uint8Array)) return String(value);
  try {
    return new TextDecoder("utf-8", { fatal: true, ignoreBOM: true }).decode(value);
  } catch {
    return fail("invalid UTF-8 in bytes, cannot convert to string");
  }
}

function parseWhole(type: "int" | "uint", text: string): bigint {
  if (!(type === "int" ? /^[+-]?\d+$/ : /^\d+$/).test(text)) return unreadable(type);
  const value = BigInt(text);
  return value === (type === "int" ? BigInt.asIntN(64, value) : BigInt.asUintN(64, value)) ? value : unreadable(type);
}

function parseBool(text: string): boolean {
  if (["1", "t", "T", "true", "TRUE", "True"].includes(text)) return true;
  return ["0", "f", "F", "false", "FALSE", "False"].includes(text) ? false : unreadable("bool");
}

/** A conversion whose literal argument is checked before the expression runs (cel-go cel/validator.go). */
function checkedEarly<V extends Value>(name: string, from: string, convert: (value: V) => Value): Overload {
  return overload(`${name}(${from}): ${name}`, convert, undefined, ({ args: [argument] }) => {
    try {
      if (argument?.kind === "literal") convert(argument.value as V);
      return null;
    } catch (error) {
      if (!(error instanceof EvaluationError)) throw error;
      return new Issue(argument!.at, `invalid ${name} argument`);
    }
  });
}

export function conversions(): Overload[] {
  const same = (value: Value) => value;
  const encoding = ofOverload(bySizes(reading, ({ min, max }) => ({ min, max: max * 4 })));
  const decoding = ofOverload(bySizes(reading, ({ min, max }) => ({ min: Math.floor(min / 4), max })));
  return [
    ..."bool bytes double duration int string timestamp uint"
      .split(" ")
      .map((type) => overload(`${type}(${type}): ${type}`, same)),
    overload("dyn(A): dyn", same),
    overload("type(A): type(A)", (value: Value) => typeValue(typeNameOf(value))),
    overload("bool(string): bool", parseBool),
    overload("bytes(string): bytes", bytesOf, encoding),
    overload("double(int): double", (value: bigint) => Number(value)),
    overload("double(uint): double", ({ value }: Uint) => Number(value)),
    overload("double(string): double", parseDouble),
    overload("int(double): int", (value: number) =>
      Math.abs(value) < 2 ** 63 ? BigInt(Math.trunc(value)) : fail("integer overflow"),
    ),
    overload("int(uint): int", ({ value }: Uint) => checkedInt(value)),
    overload("int(string): int", (text: string) => parseWhole("int", text)),
    overload("int(duration): int", ({ ns }: Duration) => ns),
    overload("int(timestamp): int", (time: Timestamp) => BigInt(secondsOf(time))),
    overload("uint(double): uint", (value: number) =>
      value >= 0 && value < 2 ** 64 ? new Uint(BigInt(Math.trunc(value))) : fail("unsigned integer overflow"),
    ),
    overload("uint(int): uint", (value: bigint) => new Uint(value)),
    overload("uint(string): uint", (text: string) => new Uint(parseWhole("uint", text))),
    overload("string(bytes): string", textOf, decoding),
    ..."bool double duration int timestamp uint".split(" ").map((type) => overload(`string(${type}): string`, textOf)),
    checkedEarly("timestamp", "int", (seconds: bigint) => new Timestamp(seconds * SECOND_NS)),
    checkedEarly("timestamp", "string", (text: string) => parseTimestamp(text) ?? unreadable(TIMESTAMP.name)),
    checkedEarly("duration", "string", (text: string) => {
      const seconds = parseDuration(text);
      return typeof seconds === "number" ? durationOf(seconds) : unreadable(DURATION.name);
    }),
  ];
}
