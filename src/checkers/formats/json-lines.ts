import { eventsOfRecord, recordFields } from "./call-records.ts";
import { TimestampReader } from "./clock.ts";
import type { Edn } from "./edn.ts";
import {
  type EventStream,
  eventTypeHint,
  formatValue,
  type HistoryError,
  type HistoryEvent,
  historyError,
  IndexOrderCheck,
  isEventType,
  isTransaction,
  processNameOf,
  TRUNCATED_LINE,
  truncateTo,
  type WarningSink,
} from "./events.ts";
import { type JsonObject, jsonObjects, LONG_NUMBER } from "./json-objects.ts";
import { mixedFormatError } from "./lines.ts";
import { unterminatedLine } from "./text.ts";

const EXAMPLE = '{"process":"c1","type":"invoke","f":"read"}';
const TIMES = ["time", "timestamp", "ts"];

/**
 * Reads a history in JSON: objects, usually one per line, or an array of them.
 *
 * - `process`: the caller, a string or a whole number. A process makes one call after the other. The objects of the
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
export function* readJsonLines(text: string, warn: WarningSink): EventStream {
  const indexes = new IndexOrderCheck();
  const clock = new TimestampReader();
  const cutLine = unterminatedLine(text);
  let records = 0;
  for (const object of jsonObjects(text)) {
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
    `expected a JSON object such as ${EXAMPLE}, not ${JSON.stringify(truncateTo(text.trim()))}${because}`
  );
}

function readObject(
  object: Readonly<Record<string, unknown>>,
  line: number,
  indexes: IndexOrderCheck,
  clock: TimestampReader,
): readonly (HistoryEvent | HistoryError)[] {
  const flaws: HistoryError[] = [];
  const index = fieldOf(object, "index", line);
  const disorder = indexes.breach(index, line);
  if (disorder !== null) flaws.push(historyError(line, "index", disorder));
  const process = fieldOf(object, "process", line);
  const name = processNameOf(process);
  if (name === null)
    flaws.push(
      historyError(line, "process", `expected a string or a whole number, not ${formatValue(process, "json")}`),
    );
  const { type } = object;
  const value = fieldOf(object, "value", line);
  const f = object["f"] ?? (isTransaction(value) ? "txn" : null);
  if (!isEventType(type))
    flaws.push(
      historyError(line, "type", `${eventTypeHint("json")}, not ${formatValue(fieldOf(object, "type", line), "json")}`),
    );
  if (typeof f !== "string") {
    const found = formatValue(fieldOf(object, "f", line), "json");
    flaws.push(historyError(line, "f", `expected the name of an operation, such as "read", not ${found}`));
  }
  const { error } = object;
  const hasReason = error !== undefined && error !== null;
  if (hasReason && (type === "invoke" || type === "ok"))
    flaws.push(historyError(line, "error", "expected only where type is fail or info"));
  if (flaws.length > 0 || name === null || typeof f !== "string" || !isEventType(type)) return flaws;
  const key = fieldOf(object, "key", line);
  const time = index === null ? clock.at(object[TIMES.find((known) => known in object) ?? "time"]) : null;
  return [{ line, process: name, type, f, key, value, hasReason, time, call: null }];
}

/** A field of an object; null: it is left out. */
function fieldOf(object: Readonly<Record<string, unknown>>, name: string, line: number): Edn | null {
  const value = object[name];
  return value === undefined ? null : ednOf(value, line);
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
  return {
    line,
    kind: "map",
    entries: Object.entries(value as object).map(([key, item]) => [
      { line, kind: "string", value: key },
      ednOf(item, line),
    ]),
  };
}
