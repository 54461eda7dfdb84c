import { isObject } from "../../../../models/kernel/index.ts";
import type { Edn } from "./edn.ts";
import {
  formatValue,
  type HistoryError,
  type HistoryEvent,
  historyError,
  isEventType,
  processNameOf,
} from "./events.ts";
import type { TimestampReader } from "./timestamps.ts";

/** The accepted names for each field of a call record, in lower case and without underscores. */
const NAMES = {
  process: ["process", "client", "clientid", "thread", "worker", "session"],
  f: ["f", "op", "operation", "method", "command"],
  key: ["key"],
  value: ["value", "arg", "args"],
  output: ["output", "result", "response"],
  start: ["start", "call", "invoke", "invoked", "begin", "started", "starttime", "startedat", "startns", "startms"],
  end: ["end", "return", "returned", "finish", "finished", "ended", "endtime", "endedat", "endns", "endms"],
  type: ["type", "status", "outcome"],
  ok: ["ok", "success"],
  error: ["error"],
} as const;

type Field = keyof typeof NAMES;

const FIELD_OF = new Map<string, Field>(
  Object.entries(NAMES).flatMap(([field, names]) => names.map((name) => [name, field as Field] as const)),
);

/** Maps the fields of a record to their canonical names. Returns null if the record has no start time. */
export function recordFields(fields: Readonly<Record<string, unknown>>): ReadonlyMap<Field, unknown> | null {
  const found = new Map<Field, unknown>();
  for (const [name, value] of Object.entries(fields)) {
    const field = FIELD_OF.get(name.toLowerCase().replace(/[_\s-]/g, ""));
    if (field !== undefined && !found.has(field)) found.set(field, value);
  }
  if (!found.has("start")) return null;
  // Porcupine's operations have an input and an output of arbitrary shape.
  const input = fields["Input"] ?? fields["input"];
  if (isObject(input)) {
    const request = Object.entries(input).map(([name, value]) => [name.toLowerCase(), value] as const);
    const of = (...names: readonly string[]) => request.find(([name]) => names.includes(name))?.[1];
    const parts = { f: of("op", "operation", "type", "f"), key: of("key"), value: of("value") ?? input };
    for (const [field, value] of Object.entries(parts))
      if (value !== undefined && !found.has(field as Field)) found.set(field as Field, value);
  }
  const output = found.get("output");
  if (isObject(output) && !found.has("error")) found.set("error", output["Error"] ?? output["error"] ?? null);
  return found;
}

/**
 * Converts a record that describes a whole call (caller, operation, times and response) into its invocation and
 * completion events. If the record has no end time or has an error, the outcome of the call is unknown.
 *
 * @param call A number that is unique to this record.
 */
export function eventsOfRecord(
  fields: ReadonlyMap<Field, unknown>,
  { line, call, clock, ednOf }: RecordContext,
): readonly (HistoryEvent | HistoryError)[] {
  const read = (field: Field): Edn | null => (fields.has(field) ? ednOf(fields.get(field), line) : null);
  const isThere = (field: Field) => fields.has(field) && fields.get(field) !== null && fields.get(field) !== "";
  const process = processNameOf(read("process"));
  const f = read("f");
  const start = clock.at(fields.get("start"));
  const end = isThere("end") ? clock.at(fields.get("end")) : Number.POSITIVE_INFINITY;
  const reject = (field: HistoryError["field"], expected: string, found: Field) => [
    historyError(line, field, `expected ${expected}, not ${formatValue(read(found), "json")}`),
  ];
  if (process === null) return reject("process", "the name or number of a client", "process");
  if (f?.kind !== "string") return reject("f", 'an operation such as "read"', "f");
  if (start === null) return reject("time", "the time of the start", "start");
  if (end === null) return reject("time", "the time of the end", "end");
  if (end < start) return [historyError(line, "time", "expected an end after the start, not before it")];
  const type = String(fields.get("type") ?? "").toLowerCase();
  const failed = fields.get("ok") === false || fields.get("ok") === "false";
  const outcome = isEventType(type) && type !== "invoke" ? type : isThere("error") ? "info" : failed ? "fail" : "ok";
  const event = { line, process, f: f.value.toLowerCase(), key: read("key"), hasReason: isThere("error"), call };
  const invocation = { ...event, type: "invoke" as const, value: read("value"), time: start };
  if (end === Number.POSITIVE_INFINITY) return [invocation];
  const value = isThere("output") ? read("output") : read("value");
  return [invocation, { ...event, type: outcome, value, time: end }];
}

export interface RecordContext {
  readonly line: number;
  readonly call: number;
  readonly clock: TimestampReader;
  readonly ednOf: (value: unknown, line: number) => Edn;
}
