import { type EventStream, type HistoryError, type HistoryEvent, isHistoryError } from "./events.ts";

/**
 * Whether the values of a history are `[key value]` pairs, as in `jepsen.independent`. The invocations of reads reveal
 * this: they have `[7 nil]` instead of `nil`.
 */
export function hasIndependentKeys(events: EventStream): boolean {
  let isCasOfPairs = false;
  for (const event of events) {
    if (isHistoryError(event) || event.type !== "invoke") continue;
    if (event.call !== null || event.key !== null || event.value?.kind !== "vector") return false;
    const [key, value, more] = event.value.items;
    if (key === undefined || value === undefined || more !== undefined) return false;
    if (event.f === "txn") return key.kind !== "vector";
    if (event.f !== "cas" && value.kind === "nil") return true;
    if (event.f === "cas") isCasOfPairs ||= value.kind === "vector" && value.items.length === 2;
  }
  return isCasOfPairs;
}

/** Splits the `[key value]` pair of each event into the separate `key` and `value` fields that other histories have. */
export function* withKeys(events: EventStream): EventStream {
  for (const event of events) yield isHistoryError(event) ? event : withKey(event);
}

function withKey(event: HistoryEvent): HistoryEvent | HistoryError {
  const { value } = event;
  const [key, held, more] = value?.kind === "vector" ? value.items : [];
  if (key !== undefined && held !== undefined && more === undefined) return { ...event, key, value: held };
  // An `info` or `fail` event has an error reason in place of its value.
  if (event.type === "info" || event.type === "fail") return { ...event, value: null };
  return { line: event.line, field: "value", message: "expected [key value], as the other values are" };
}
