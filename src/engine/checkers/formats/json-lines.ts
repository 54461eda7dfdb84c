import { truncate } from "../../narration/text.ts";
import { eventsOfRecord, recordFields } from "./call-records.ts";
import type { Edn } from "./edn.ts";
import { ANY_LENGTH } from "./event-length.ts";
import {
  decodeEvent,
  type EventStream,
  historyError,
  IndexOrderCheck,
  isEventType,
  TRUNCATED_LINE,
  type WarningSink,
} from "./events.ts";
import { type JsonObject, jsonObjects, LONG_NUMBER } from "./json-objects.ts";
import { mixedFormatError } from "./lines.ts";
import { unterminatedLine } from "./text.ts";
import { TimestampReader } from "./timestamps.ts";

const EXAMPLE = '{"process":"c1","type":"invoke","f":"read"}';
const TIMES = ["time", "timestamp", "ts"];

/**
 * Reads a history in JSON: objects, usually one per line, or an array of them.
 *
 * - `process`: the caller, a string or an integer. A process makes one call after the other. The objects of the
 *   process `nemesis` are ignored.
 * - `type`: `invoke` for a call. For its answer, `ok`, `fail` if the call certainly had no effect, or `info` if its
 *   outcome is unknown.
 * - `f`: the operation, such as `read` or `put`. The answer has the same.
 * - `key`: for objects with keys. The answer has the same, or none.
 * - `value`: any value. A write, put or append has the new value, which its answer may repeat; a cas has `[from, to]`;
 *   the `ok` of a read or get has what was read, `null` for nothing.
 * - `error`: why the call failed, or its outcome is unknown.
 * - `index`: optional; must increase from line to line.
 * - `time`: optional. If there is no `index`, it decides the order.
 *
 * Other fields are ignored. An object may also be a whole call, see {@link eventsOfRecord}.
 */
export function* readJsonLines(text: string, warn: WarningSink, lengthMax = ANY_LENGTH): EventStream {
  const indexes = new IndexOrderCheck();
  const clock = new TimestampReader();
  const cutLine = unterminatedLine(text);
  let records = 0;
  for (const object of jsonObjects(text, lengthMax)) {
    const { line, fields } = object;
    if (fields === null) {
      if (line === cutLine && object.problem === null) warn(line, TRUNCATED_LINE);
      else yield historyError(line, null, notAnObject(object));
      continue;
    }
    if (object.repeated !== null) {
      yield historyError(line, null, `expected each field once, not ${JSON.stringify(object.repeated)} again`);
      continue;
    }
    if (fields["process"] === "nemesis") continue;
    const isEvent = isEventType(fields["type"]) && !("start" in fields && "end" in fields);
    const record = isEvent ? null : recordFields(fields);
    if (record === null) yield* readObject(fields, line, indexes, clock);
    else yield* eventsOfRecord(record, { line, call: records++, clock, ednOf });
  }
}

function notAnObject({ text, problem }: JsonObject): string {
  const because = problem === "" ? "" : ` (${(problem ?? "it has no end").replaceAll(LONG_NUMBER, "")})`;
  return (
    mixedFormatError(text, "json-lines") ??
    `expected a JSON object such as ${EXAMPLE}, not ${JSON.stringify(truncate(text.trim()))}${because}`
  );
}

function readObject(
  object: Readonly<Record<string, unknown>>,
  line: number,
  indexes: IndexOrderCheck,
  clock: TimestampReader,
): EventStream {
  const read = (name: string) => (object[name] === undefined ? null : ednOf(object[name], line));
  const fields = {
    index: read("index"),
    time: read(TIMES.find((known) => known in object) ?? "time"),
    process: read("process"),
    type: read("type"),
    f: read("f"),
    key: read("key"),
    value: read("value"),
    error: read("error"),
  };
  return decodeEvent(fields, line, "json", indexes, clock);
}

/** A value of JSON as a value of EDN. */
export function ednOf(value: unknown, line: number): Edn {
  if (value === null) return { line, kind: "nil" };
  if (typeof value === "boolean") return { line, kind: "boolean", value };
  if (typeof value === "string")
    return value.startsWith(LONG_NUMBER)
      ? { line, kind: "whole", text: String(BigInt(value.slice(1))) }
      : { line, kind: "string", value };
  if (typeof value === "number")
    return { line, kind: Number.isSafeInteger(value) ? "whole" : "fraction", text: String(value === 0 ? 0 : value) };
  if (Array.isArray(value)) return { line, kind: "vector", items: value.map((item) => ednOf(item, line)) };
  const entries = Object.entries(value as object);
  return {
    line,
    kind: "map",
    entries: entries.map(([key, item]) => [{ line, kind: "string", value: key }, ednOf(item, line)]),
  };
}
