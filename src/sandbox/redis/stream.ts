// A stream: entries in the order of their ids, and groups of consumers.
import { ErrorReply } from "./reply.ts";

export type StreamId = readonly [ms: number, sequence: number];
export interface StreamEntry {
  readonly id: StreamId;
  readonly fields: readonly string[];
}
/** An entry that a consumer has got and not yet confirmed. */
export interface PendingEntry {
  readonly id: StreamId;
  consumer: string;
  deliveredAt: number;
  deliveries: number;
}
export interface ConsumerGroup {
  last: StreamId;
  read: number;
  /** By the text of the id, in the order of the ids. */
  readonly pending: Map<string, PendingEntry>;
  /** When each was seen last. */
  readonly consumers: Map<string, number>;
}

export const compareIds = ([a, b]: StreamId, [c, d]: StreamId): number => a - c || b - d;
export const textOfId = ([ms, sequence]: StreamId): string => `${ms}-${sequence}`;
export const LAST_SEQUENCE = Number.MAX_SAFE_INTEGER;

const BAD_ID = "ERR Invalid stream ID specified as stream command argument";

/** @param sequence the second part, if the text has none */
export function parseStreamId(text: string, sequence: number): StreamId {
  if (text === "-") return [0, 0];
  if (text === "+") return [LAST_SEQUENCE, LAST_SEQUENCE];
  const [, ms, own] = /^(\d+)(?:-(\d+))?$/.exec(text) ?? [];
  if (ms === undefined) throw new ErrorReply(BAD_ID);
  return [Number(ms), own === undefined ? sequence : Number(own)];
}

export class Stream {
  items: StreamEntry[] = [];
  last: StreamId = [0, 0];
  added = 0;
  readonly groups = new Map<string, ConsumerGroup>();

  /** @param id `*`, or with `*` for its second part, or whole */
  add(id: string, fields: readonly string[], now: number): StreamId {
    const next = this.#next(id, now);
    if (compareIds(next, [0, 0]) === 0) throw new ErrorReply("ERR The ID specified in XADD must be greater than 0-0");
    if (compareIds(next, this.last) <= 0)
      throw new ErrorReply("ERR The ID specified in XADD is equal or smaller than the target stream top item");
    this.items.push({ id: next, fields });
    this.last = next;
    this.added++;
    return next;
  }

  #next(id: string, now: number): StreamId {
    const [lastMs, lastSequence] = this.last;
    if (id === "*") return now > lastMs ? [now, 0] : [lastMs, lastSequence + 1];
    const [, ms] = /^(\d+)-\*$/.exec(id) ?? [];
    if (ms === undefined) return parseStreamId(/^[-+]$/.test(id) ? "" : id, 0);
    return Number(ms) === lastMs ? [lastMs, lastSequence + 1] : [Number(ms), 0];
  }

  between(from: StreamId, to: StreamId): readonly StreamEntry[] {
    return this.items.filter(({ id }) => compareIds(id, from) >= 0 && compareIds(id, to) <= 0);
  }

  after(after: StreamId): readonly StreamEntry[] {
    return this.items.filter(({ id }) => compareIds(id, after) > 0);
  }

  /** Removes all entries but the wanted ones. */
  keep(isWanted: (item: StreamEntry, index: number) => boolean): number {
    const before = this.items.length;
    this.items = this.items.filter(isWanted);
    return before - this.items.length;
  }
}
