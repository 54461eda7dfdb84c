// A stream: entries in the order of their ids, and groups of consumers.
import { Unsupported } from "./gaps.ts";
import { ErrorReply } from "./reply.ts";

export type StreamId = readonly [ms: number, sequence: number];
/** A block of stream entries. Its `size` includes entries that have since been deleted. */
interface Block {
  size: number;
  last: StreamId;
}
export interface StreamEntry {
  readonly id: StreamId;
  readonly fields: readonly string[];
  /**
   * The block that holds this entry. Redis stores entries in blocks of up to 100, and trimming with `~` removes only
   * whole blocks.
   */
  readonly block: Block;
}
/** A stream entry that a consumer has received and not yet acknowledged. */
export interface PendingEntry {
  readonly id: StreamId;
  consumer: string;
  deliveredAt: number;
  deliveries: number;
}
export interface ConsumerGroup {
  last: StreamId;
  read: number;
  /** The group's unacknowledged entries, keyed by the text of their ID, in ID order. */
  readonly pending: Map<string, PendingEntry>;
  /** The time at which each consumer was last seen, by consumer name. */
  readonly consumers: Map<string, number>;
}

export const compareIds = ([a, b]: StreamId, [c, d]: StreamId): number => a - c || b - d;
export const textOfId = ([ms, sequence]: StreamId): string => `${ms}-${sequence}`;
export const LAST_SEQUENCE = Number.MAX_SAFE_INTEGER;

const BLOCK_ENTRIES = 100;
export const ZERO_ID = "ERR The ID specified in XADD must be greater than 0-0";
const BAD_ID = "ERR Invalid stream ID specified as stream command argument";

/**
 * Parses a stream ID, such as `5-1`, `5`, `-` or `+`.
 *
 * @param sequence the sequence number to use if the text has none
 */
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

  /**
   * Appends an entry to the stream, and returns its ID.
   *
   * @param id `*` to generate the ID, `ms-*` to generate only its sequence number, or a complete ID
   */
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

  find(wanted: StreamId): StreamEntry | undefined {
    return this.items.find(({ id }) => compareIds(id, wanted) === 0);
  }

  between(from: StreamId, to: StreamId): readonly StreamEntry[] {
    return this.items.filter(({ id }) => compareIds(id, from) >= 0 && compareIds(id, to) <= 0);
  }

  after(after: StreamId): readonly StreamEntry[] {
    return this.items.filter(({ id }) => compareIds(id, after) > 0);
  }

  /** Removes all entries that `isWanted` rejects, and returns the number removed. */
  keep(isWanted: (item: StreamEntry, index: number) => boolean): number {
    const before = this.items.length;
    this.items = this.items.filter(isWanted);
    return before - this.items.length;
  }
}
