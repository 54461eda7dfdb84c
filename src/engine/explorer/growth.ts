/** Finds the part of the state that keeps a search from ending. */
import { recoveredOf } from "./disks.ts";
import type { Local, Message } from "./processes.ts";

/** A process at one point of a path, with the messages in flight to it. */
export interface Stage {
  readonly local: Local;
  readonly messages: readonly Message[];
}

type Note = (part: string, size: number) => void;

/**
 * Names the part of a process that grows most often along a path, such as "the field state.round of a", and says how
 * often. Returns null if none keeps growing.
 */
export function growingField(
  id: string,
  stages: readonly Stage[],
): { readonly field: string; readonly times: number } | null {
  const records = new Map<string, { size: number; times: number; last: number }>();
  for (const [position, { local, messages }] of stages.entries()) {
    const note: Note = (part, size) => {
      const record = records.getOrInsert(part, { size, times: 0, last: 0 });
      if (size > record.size) Object.assign(record, { size, times: record.times + 1, last: position });
    };
    const ofProcess: Note = (path, size) => note(`the field ${path} of ${id}`, size);
    measure(local.state?.value, "state", ofProcess, 0);
    measure(recoveredOf(local).value, "durable", ofProcess, 0);
    for (const { message } of messages)
      measure(message, "message", (path, size) => note(`the field ${path} sent to ${id}`, size), 0);
    for (const { name, maxUs } of local.timers) note(`the duration of the timer ${name} of ${id}`, maxUs);
    note(`the number of timers of ${id}`, local.timers.length);
    note(`the number of unsynced records of ${id}`, local.unsynced.length);
    note(`the number of equal messages in flight to ${id}`, messages.length - new Set(messages).size);
  }
  const growing = [...records].filter(([, { times, last }]) => times > 1 && last >= stages.length / 2);
  const [field, record] = growing.sort(([, a], [, b]) => b.times - a.times)[0] ?? [];
  return record === undefined ? null : { field: field!, times: record.times };
}

function measure(value: unknown, path: string, note: Note, depth: number): void {
  if (typeof value === "number") note(path, Math.abs(value));
  else if (typeof value === "string") note(path, value.length);
  if (typeof value !== "object" || value === null || depth > 4) return;
  const isList = Array.isArray(value) || value instanceof Set;
  const entries = value instanceof Map || isList ? [...value.entries()] : Object.entries(value);
  note(path, entries.length);
  for (const [key, part] of entries) measure(part, isList ? `${path}[]` : `${path}.${String(key)}`, note, depth + 1);
}
