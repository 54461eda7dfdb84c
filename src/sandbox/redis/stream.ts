// A stream: entries in the order of their ids, and groups of consumers.
import { Failure } from "./reply.ts";

export type Id = readonly [ms: number, sequence: number];
export interface Item {
  readonly id: Id;
  readonly fields: readonly string[];
}
/** An entry that a consumer has got and not yet confirmed. */
export interface Pending {
  readonly id: Id;
  consumer: string;
  deliveredAt: number;
  deliveries: number;
}
export interface Group {
  last: Id;
  read: number;
  /** By the text of the id, in the order of the ids. */
  readonly pending: Map<string, Pending>;
  /** When each was seen last. */
  readonly consumers: Map<string, number>;
}

export const compare = ([a, b]: Id, [c, d]: Id): number => a - c || b - d;
export const textOfId = ([ms, sequence]: Id): string => `${ms}-${sequence}`;
export const LAST_SEQUENCE = Number.MAX_SAFE_INTEGER;

const BAD_ID = "ERR Invalid stream ID specified as stream command argument";

/** @param sequence the second part, if the text has none */
export function idOf(text: string, sequence: number): Id {
  if (text === "-") return [0, 0];
  if (text === "+") return [LAST_SEQUENCE, LAST_SEQUENCE];
  const [, ms, own] = /^(\d+)(?:-(\d+))?$/.exec(text) ?? [];
  if (ms === undefined) throw new Failure(BAD_ID);
  return [Number(ms), own === undefined ? sequence : Number(own)];
}

export class Stream {
  items: Item[] = [];
  last: Id = [0, 0];
  added = 0;
  readonly groups = new Map<string, Group>();

  /** @param id `*`, or with `*` for its second part, or whole */
  add(id: string, fields: readonly string[], now: number): Id {
    const next = this.#next(id, now);
    if (compare(next, [0, 0]) === 0) throw new Failure("ERR The ID specified in XADD must be greater than 0-0");
    if (compare(next, this.last) <= 0)
      throw new Failure("ERR The ID specified in XADD is equal or smaller than the target stream top item");
    this.items.push({ id: next, fields });
    this.last = next;
    this.added++;
    return next;
  }

  #next(id: string, now: number): Id {
    const [lastMs, lastSequence] = this.last;
    if (id === "*") return now > lastMs ? [now, 0] : [lastMs, lastSequence + 1];
    const [, ms] = /^(\d+)-\*$/.exec(id) ?? [];
    if (ms === undefined) return idOf(/^[-+]$/.test(id) ? "" : id, 0);
    return Number(ms) === lastMs ? [lastMs, lastSequence + 1] : [Number(ms), 0];
  }

  between(from: Id, to: Id): readonly Item[] {
    return this.items.filter(({ id }) => compare(id, from) >= 0 && compare(id, to) <= 0);
  }

  after(after: Id): readonly Item[] {
    return this.items.filter(({ id }) => compare(id, after) > 0);
  }

  /** Removes all entries but the wanted ones. */
  keep(isWanted: (item: Item, index: number) => boolean): number {
    const before = this.items.length;
    this.items = this.items.filter(isWanted);
    return before - this.items.length;
  }
}
