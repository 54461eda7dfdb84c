// Copies the exports of a program after each step. Most steps change little, so a copy reuses the one before it.
import type { Members } from "./host.ts";

const DEPTH_MAX = 8;

/** The private fields of Node's timers, sockets and servers. Several of them lead to much of its library. */
const INTERNALS = new Set(
  `_idlePrev _idleNext _idleStart _onTimeout _timerArgs _events _eventsCount _maxListeners _readableState _writableState
  _handle _server server parser _parent _hadError _closeAfterHandlingError _sockname _pendingData _pendingEncoding
  _usingWorkers _workers _unref _listeningId _connectionKey`.split(/\s+/),
);

/** Each realm evaluates this module for itself. */
let omitsInternals = false;

/** Makes all later copies leave out the internals of Node's objects. The fields that a program adds to them stay. */
export function omitInternals(): void {
  omitsInternals = true;
}

function keysOf(fields: Members): readonly string[] {
  const keys = Object.keys(fields);
  const isOfNode =
    omitsInternals && ("_idleNext" in fields || "_pendingEncoding" in fields || "_usingWorkers" in fields);
  return isOfNode ? keys.filter((key) => !INTERNALS.has(key)) : keys;
}

/**
 * Converts a value to plain data. Maps and sets become lists. Functions and circular references are omitted.
 *
 * @param previous an earlier result, which is returned if it is still right
 */
export function plain(value: unknown, previous?: unknown, above: object[] = []): unknown {
  if (typeof value === "function" || typeof value === "symbol") return undefined;
  if (typeof value === "bigint") return String(value);
  if (typeof value !== "object" || value === null) return value;
  if (above.length > DEPTH_MAX || above.includes(value)) return undefined;
  above.push(value);
  const copy = copyObject(value, previous, above);
  above.pop();
  return copy;
}

function copyObject(value: object, previous: unknown, above: object[]): unknown {
  if (Array.isArray(value)) return copyItems(value, previous, above);
  if (value instanceof Map || value instanceof Set) return copyItems([...value], previous, above);
  if ("toJSON" in value && typeof value.toJSON === "function") {
    const json = JSON.stringify(value.toJSON());
    return json === JSON.stringify(previous) ? previous : json && JSON.parse(json);
  }
  return copyFields(value as Members, previous, above);
}

function copyItems(items: readonly unknown[], previous: unknown, above: object[]): unknown {
  const before: readonly unknown[] = Array.isArray(previous) ? previous : [];
  let copy: unknown[] | null = before.length === items.length ? null : [];
  for (let i = 0; i < items.length; i++) {
    const item = plain(items[i], before[i], above) ?? null;
    if (!Object.is(item, before[i])) copy ??= before.slice(0, i);
    copy?.push(item);
  }
  return copy ?? before;
}

function copyFields(fields: Members, previous: unknown, above: object[]): unknown {
  const before = (typeof previous === "object" && previous && !Array.isArray(previous) ? previous : {}) as Members;
  const keys = keysOf(fields);
  const keysBefore = Object.keys(before);
  let copy: [string, unknown][] | null = keys.length === keysBefore.length ? null : [];
  for (let i = 0; i < keys.length; i++) {
    const key = keys[i]!;
    const old = key === keysBefore[i] ? before[key] : undefined;
    const field = plain(fields[key], old, above);
    if (key !== keysBefore[i] || !Object.is(field, old)) copy ??= Object.entries(before).slice(0, i);
    copy?.push([key, field]);
  }
  return copy === null ? before : Object.fromEntries(copy);
}
