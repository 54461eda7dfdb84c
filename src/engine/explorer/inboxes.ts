/** The messages in flight to each process. */
import { type MemoryMeter, Pool } from "./pool.ts";
import type { Batch, Message } from "./processes.ts";

/**
 * How the network treats messages between two processes. A message to the sender itself is always `reliable`.
 *
 * - `reliable`: they arrive once, in order. Only the reset of a TCP connection can lose the messages before it.
 * - `lossy`: they arrive in order. Delivering one loses those before it.
 * - `unordered`: they arrive in any order, or never. Each duplicate counts against a bound.
 * - `persistent`: they stay in the network for ever, and may arrive any number of times. That covers all losses and
 *   duplicates with the fewest states.
 */
export type NetworkKind = "reliable" | "lossy" | "unordered" | "persistent";

export interface Inbox {
  readonly id: number;
  readonly process: number;
  /** The messages, sorted by sender, and then by the order of sending or by id. */
  readonly messages: readonly Message[];
  /** The number of messages from other processes. */
  readonly losable: number;
  /** For each of those, the id of the inbox without it. */
  losses: readonly number[] | null;
  /** The inboxes that follow from adding a batch, by its id. */
  added: Map<number, Inbox> | null;
  deliveries: Deliveries | null;
}

/** The messages that can arrive next, each with the id of the inbox that is left. */
export interface Deliveries {
  readonly messages: readonly Message[];
  readonly left: readonly number[];
}

const ENTRY_BYTES = 40;

export class Inboxes {
  readonly pools: readonly Pool<Inbox>[];
  readonly kind: NetworkKind;
  readonly #meter: MemoryMeter;

  constructor(kind: NetworkKind, processes: number, meter: MemoryMeter) {
    this.kind = kind;
    this.#meter = meter;
    this.pools = Array.from({ length: processes }, () => new Pool(meter));
    // The empty inbox has the id 0.
    for (let process = 0; process < processes; process++) this.of(process, []);
  }

  /** Returns the inbox with these messages, which are in the order of sending. */
  of(process: number, sent: readonly Message[]): Inbox {
    const isOrdered = ({ from }: Message) => from === process || this.kind === "reliable" || this.kind === "lossy";
    let messages = sent.toSorted((a, b) => a.from - b.from || (isOrdered(a) ? 0 : a.id - b.id));
    if (this.kind === "persistent") messages = messages.filter((one, i) => isOrdered(one) || one !== messages[i - 1]);
    const key = messages.map(({ id }) => id).join();
    const losable = messages.filter(({ from }) => from !== process).length;
    return this.pools[process]!.get(key, (id) => ({
      id,
      process,
      messages,
      losable,
      losses: null,
      added: null,
      deliveries: null,
    }));
  }

  /** Returns the id of an inbox after a batch has been sent to it. */
  add(id: number, batch: Batch): number {
    const inbox = this.pools[batch.to]!.items[id]!;
    inbox.added ??= new Map();
    let larger = inbox.added.get(batch.id);
    if (larger === undefined) {
      larger = this.of(batch.to, [...inbox.messages, ...batch.messages]);
      inbox.added.set(batch.id, larger);
      this.#meter.bytes += ENTRY_BYTES * (inbox.added.size === 1 ? 5 : 1);
    }
    return larger.id;
  }

  lossesOf(process: number, id: number): readonly number[] {
    const inbox = this.pools[process]!.items[id]!;
    const { messages } = inbox;
    inbox.losses ??= messages.flatMap(({ from }, i) =>
      from === process ? [] : this.of(process, messages.toSpliced(i, 1)).id,
    );
    return inbox.losses;
  }

  deliveriesOf(inbox: Inbox): Deliveries {
    inbox.deliveries ??= this.#computeDeliveries(inbox);
    return inbox.deliveries;
  }

  #computeDeliveries({ id, process, messages: all }: Inbox): Deliveries {
    const messages: Message[] = [];
    const left: number[] = [];
    for (const [i, message] of all.entries()) {
      const kind = message.from === process ? "reliable" : message.isReset ? "lossy" : this.kind;
      const isFirstOnLink = all[i - 1]?.from !== message.from;
      // Of equal messages the first is enough, because it leaves the most behind.
      if (messages.includes(message) || (kind === "reliable" && !isFirstOnLink)) continue;
      const stays = (other: Message, j: number) =>
        j > i || (j < i && (kind !== "lossy" || other.from !== message.from));
      messages.push(message);
      left.push(kind === "persistent" ? id : this.of(process, all.filter(stays)).id);
    }
    this.#meter.bytes += ENTRY_BYTES * (4 + messages.length);
    return { messages, left };
  }
}
