/**
 * Limits a search to the executions that deviate only a few times from orderly delivery (Emmi, Qadeer and Rakamarić
 * 2011, "Delay-Bounded Scheduling"). Such a search reaches far longer executions with the same number of states.
 *
 * In an orderly execution, messages arrive in the order in which they were sent. Timers, requests, crashes and restarts
 * happen in any order, but only when no message is ready. Each of these is one deviation:
 *
 * - holding back the next message, which then arrives at any time at which no message is ready, or never
 * - duplicating a message, whose copy is held back
 * - isolating a process, so that its messages are lost, and also ending that isolation
 * - a crash within a step or while a message is ready
 * - a timer that overtakes an earlier one, and a step of the clock without a timer
 *
 * Any other event that overtakes a ready message or a due timer counts twice. Such events are the most numerous, and
 * mostly do the same as a message that is held back.
 */
import { type MemoryMeter, Pool } from "./pool.ts";
import type { Message, Stimulus } from "./processes.ts";
import { inboxColumn, isSilent, type StateSpace } from "./state-space.ts";
import { IMPOSSIBLE, type Track, type Transition } from "./tracks.ts";
import { BOUND_NAMES } from "./types.ts";

interface Order {
  readonly id: number;
  readonly used: number;
  /** The messages that wait for their turn, the oldest first. */
  readonly ready: readonly Message[];
  /** The first of them that its link can deliver. */
  readonly first: Message | undefined;
  readonly held: readonly Message[];
  readonly isolated: readonly number[];
}

const BOUND = BOUND_NAMES.indexOf("deviations");

export class Deviations implements Track {
  readonly column: number;
  readonly seesAllDeliveries = true;
  readonly #max: number;
  readonly #orders: Pool<Order>;
  #moves: readonly Stimulus[] | undefined;

  constructor(column: number, max: number, meter: MemoryMeter) {
    this.column = column;
    this.#max = max;
    this.#orders = new Pool(meter);
    this.#idOf({ used: 0, ready: [], first: undefined, held: [], isolated: [] });
  }

  movesIn({ count, rules }: StateSpace): readonly Stimulus[] {
    const length = rules.allowed.loss === undefined || count === 1 ? 0 : count;
    this.#moves ??= [
      { id: -1, process: 0, kind: "hold" },
      ...Array.from({ length }, (_, process) => ({ id: -1, process, kind: "isolate" }) as const),
    ];
    return this.#moves;
  }

  admits(space: StateSpace, row: Int32Array, stimulus: Stimulus): boolean {
    const order = this.#orders.items[row[this.column]!]!;
    const { first, isolated, used } = order;
    const { kind, process } = stimulus;
    if (kind === "isolate") {
      // Only a message makes an isolation visible, so it need not begin before one.
      const isInvolved = first?.process === process || first?.from === process;
      if (isolated.includes(process) ? first !== undefined : !isInvolved) return false;
    }
    if (kind === "hold" && first === undefined) return false;
    return this.#isWithin(space, used + costOf(space, row, order, stimulus));
  }

  after({ space, row, next, stimulus, outcome, leavesCopy, isInitial }: Transition): number {
    const order = this.#orders.items[row[this.column]!]!;
    const { kind, process } = stimulus;
    let { used, ready, held, isolated } = order;
    if (!isInitial) used += costOf(space, row, order, stimulus);
    if (outcome.crash !== null && kind !== "stop") used++;
    if (leavesCopy) used++;
    if (!this.#isWithin(space, used)) return IMPOSSIBLE;
    if (kind === "message") {
      if (ready.includes(stimulus)) ready = without(ready, stimulus);
      else held = without(held, stimulus);
      if (leavesCopy) held = [...held, stimulus];
    }
    if (kind === "hold") {
      ready = without(ready, order.first!);
      held = [...held, order.first!];
    }
    if (kind === "isolate")
      isolated = isolated.includes(process) ? without(isolated, process) : [...isolated, process].sort((a, b) => a - b);
    for (const { messages } of outcome.batches) ready = [...ready, ...messages];
    const { inboxes } = space.rules;
    const isInFlight = (one: Message) => space.inboxOf(next, one.process).messages.includes(one);
    const isCutOff = ({ from, process: to }: Message) =>
      from !== to && (isolated.includes(from) || isolated.includes(to));
    const isMissed = (one: Message) =>
      !isInitial && inboxes.kind !== "reliable" && space.localOf(next, one.process).state === null;
    // With one more deviation, a message to a process that is down can still arrive after the restart.
    for (const one of ready)
      if (isCutOff(one) || (isMissed(one) && !this.#isWithin(space, used + 1))) lose(space, next, one);
    ready = ready.filter((one) => !isCutOff(one) && !isMissed(one) && isInFlight(one));
    held = held.filter(isInFlight).sort((a, b) => a.process - b.process || a.id - b.id);
    const first = ready.find((one) => space.deliveriesOf(next, one.process).messages.includes(one));
    return this.#idOf({ used, ready, first, held, isolated });
  }

  #isWithin(space: StateSpace, used: number): boolean {
    if (used > this.#max) space.isCut[BOUND] = true;
    return used <= this.#max;
  }

  #idOf({ used, ready, first, held, isolated }: Omit<Order, "id">): number {
    let key = `${used} ${isolated} ${ready.indexOf(first!)}`;
    for (const { process, id } of ready) key += ` ${process}:${id}`;
    for (const { process, id } of held) key += ` ${process}-${id}`;
    return this.#orders.get(key, (id) => ({ id, used, ready, first, held, isolated })).id;
  }
}

/** Returns the number of deviations that a stimulus counts as. */
function costOf({ rules }: StateSpace, row: Int32Array, { first, held }: Order, stimulus: Stimulus): number {
  if (stimulus === first) return 0;
  if (first !== undefined) return isSilent(stimulus) || stimulus.kind === "stop" ? 1 : 2;
  if (stimulus.kind === "timer") return rules.timeline?.isNext(row, stimulus) === false ? 1 : 0;
  if (rules.timeline?.hasDueTimer(row)) return 2;
  if (stimulus.kind === "message") return held.includes(stimulus) ? 0 : 1;
  return stimulus.kind === "wait" || stimulus.kind === "isolate" ? 1 : 0;
}

/** Takes a message out of the network, so that states which differ only in their lost messages are equal. */
function lose(space: StateSpace, row: Int32Array, message: Message): void {
  const { process } = message;
  const { messages } = space.inboxOf(row, process);
  const at = messages.lastIndexOf(message);
  if (at >= 0) row[inboxColumn(process)] = space.rules.inboxes.of(process, messages.toSpliced(at, 1)).id;
}

/** Returns a list without the first occurrence of an item. */
function without<Item>(items: readonly Item[], item: Item): readonly Item[] {
  const at = items.indexOf(item);
  return at < 0 ? items : items.toSpliced(at, 1);
}
