// A stream: entries in the order of their ids, and groups of consumers.
import { Unsupported } from "./gaps.ts";
import { ErrorReply } from "./reply.ts";

export type StreamId = readonly [ms: number, sequence: number];
/** Counts entries that have been deleted, too. */
interface Block {
  size: number;
  last: StreamId;
}
export interface StreamEntry {
  readonly id: StreamId;
  readonly fields: readonly string[];
  /** Redis keeps entries in blocks of up to 100. Trimming with `~` removes only whole blocks. */
  readonly block?: Block;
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

const BLOCK_ENTRIES = 100;
export const ZERO_ID = "ERR The ID specified in XADD must be greater than 0-0";
const BAD_ID = "ERR Invalid stream ID specified as stream command argument";

/** @param sequence the second part, if the text has none */
export function parseStreamId(text: string, sequence: number): StreamId {
  if (text === "-") return [0, 0];
  if (text === "+") return [LAST_SEQUENCE, LAST_SEQUENCE];
  const [, ms, own] = /^(\d+)(?:-(\d+))?$/.exec(text) ?? [];
  if (ms === undefined) throw new ErrorReply(BAD_ID);
  const partOf = (digits: string) => {
    if (BigInt(digits) >= 2n ** 64n) throw new ErrorReply(BAD_ID);
    if (BigInt(digits) === 2n ** 64n - 1n) return LAST_SEQUENCE;
    if (!Number.isSafeInteger(Number(digits))) throw new Unsupported("a stream ID above 2^53");
    return Number(digits);
  };
  return [partOf(ms), own === undefined ? sequence : partOf(own)];
}

export class Stream {
  items: StreamEntry[] = [];
  last: StreamId = [0, 0];
  added = 0;
  readonly groups = new Map<string, ConsumerGroup>();

  /** @param id `*`, or with `*` for its second part, or whole */
  add(id: string, fields: readonly string[], now: number): StreamId {
    const next = this.#next(id, now);
    if (compareIds(next, [0, 0]) === 0) throw new ErrorReply(ZERO_ID);
    if (compareIds(next, this.last) <= 0)
      throw new ErrorReply("ERR The ID specified in XADD is equal or smaller than the target stream top item");
    const open = this.items.at(-1)?.block;
    const block = open !== undefined && open.size < BLOCK_ENTRIES ? open : { size: 0, last: next };
    Object.assign(block, { size: block.size + 1, last: next });
    this.items.push({ id: next, fields, block });
    this.last = next;
    this.added++;
    return next;
  }

  #next(id: string, now: number): StreamId {
    const [lastMs, lastSequence] = this.last;
    if (id === "*") return now > lastMs ? [now, 0] : [lastMs, lastSequence + 1];
    const [, ms] = /^(\d+)-\*$/.exec(id) ?? [];
    const given = parseStreamId(ms ?? (/^[-+]$/.test(id) ? "" : id), 0);
    return ms !== undefined && given[0] === lastMs ? [lastMs, lastSequence + 1] : given;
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
