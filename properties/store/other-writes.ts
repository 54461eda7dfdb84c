import type { ClientRequest } from "../../models/client/types.ts";
import type { Key, KeyRange, StoreRequest, TxnOp } from "../../models/store/types.ts";

/** Returns the key ranges that a client request may write. */
function writesOf(body: ClientRequest): readonly KeyRange[] {
  switch (body.kind) {
    case "call":
      return writesOfCall(body.request);
    case "increment":
      return [one(body.key)];
    case "transfer":
      return [one(body.from), one(body.to)];
    case "setAdd":
      return [one(`${body.set}/${body.element}`)];
    case "enqueue":
    case "dequeue":
      return [under(body.queue)];
    case "lock":
      return [under(body.name)];
    case "leaseHold":
      return body.keys.map(one);
    case "setRead":
    case "watch":
    case "compactTo":
      return [];
  }
}

function writesOfCall(request: StoreRequest): readonly KeyRange[] {
  switch (request.kind) {
    case "put":
      return [one(request.key)];
    case "deleteRange":
      return [request];
    case "txn":
      return [...request.success, ...request.failure].flatMap((op: TxnOp) => writesOfCall(op));
    default:
      return [];
  }
}

function one(key: Key): KeyRange {
  return { key, rangeEnd: "" };
}

/**
 * Returns the range of all keys that begin with `name/`. It ends at `name0`, because "0" is the character after "/".
 */
export function under(name: Key): KeyRange {
  return { key: `${name}/`, rangeEnd: `${name}0` };
}

function overlap(left: KeyRange, right: KeyRange): boolean {
  return left.key < endOf(right) && right.key < endOf(left);
}

/** The first key after a range, or a key above all others if the range has no end. */
function endOf({ key, rangeEnd }: KeyRange): Key {
  if (rangeEnd === "") return `${key}\0`;
  return rangeEnd === "\0" ? "\uffff\uffff" : rangeEnd;
}

/**
 * Records the keys that clients write in requests of other kinds than those that a property checks. If such a write
 * touches the property's keys, the property cannot decide.
 */
export class OtherWrites {
  readonly #kinds: readonly ClientRequest["kind"][];
  readonly #ranges: KeyRange[] = [];

  /** @param kinds the kinds of client request that the property checks */
  constructor(...kinds: ClientRequest["kind"][]) {
    this.#kinds = kinds;
  }

  /** Records the keys that a client request may write, unless it is of a kind that the property checks. */
  take(body: ClientRequest): void {
    if (this.#kinds.includes(body.kind)) return;
    for (const range of writesOf(body))
      if (!this.#ranges.some(({ key, rangeEnd }) => key === range.key && rangeEnd === range.rangeEnd))
        this.#ranges.push(range);
  }

  /** Whether one of the recorded writes may touch these keys. */
  touch(range: KeyRange): boolean {
    return this.#ranges.some((other) => overlap(other, range));
  }
}
