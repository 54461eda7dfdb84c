import type { Micros } from "../../../models/kernel/index.ts";
import type { Agenda, ScheduledItem } from "./agenda.ts";
import { randomBits, streamKey } from "./random.ts";

/**
 * A scheduling strategy that picks the next event. It receives the enabled lanes (queues of events) in ascending order,
 * and returns an index into that list.
 */
export interface Chooser {
  choose(lanes: readonly number[]): number;
}

/**
 * Thrown when a chooser picks a lane that is not enabled, for instance because the recorded choices belong to another
 * scenario.
 */
export class ChoiceError extends Error {
  override readonly name = "ChoiceError";
}

interface Entry<P> {
  readonly due: Micros;
  readonly order: number;
  readonly item: P;
}

/**
 * An event queue in which a chooser decides the order. The chooser may take the first item of any lane that is due
 * within `windowUs` of the earliest item. No item is delayed by more than that, as in a slow network, so a real system
 * with bounded delays could show every such order. An infinite window allows all orders.
 */
export class ChosenAgenda<P extends ScheduledItem> implements Agenda<P> {
  size = 0;
  now: Micros = 0;
  takenDue: Micros = 0;
  /** The lanes chosen so far. {@link replayChooser} takes this list. */
  readonly choices: number[] = [];
  readonly #chooser: Chooser;
  readonly #windowUs: Micros;
  /** The entries of each lane, the earliest first. */
  readonly #lanes = new Map<number, Entry<P>[]>();
  /**
   * The first entry of each non-empty lane, sorted with the earliest last. A choice considers only those within the
   * window.
   */
  readonly #heads: Entry<P>[] = [];
  #pushed = 0;
  #byTime = false;

  constructor(chooser: Chooser, windowUs: Micros) {
    this.#chooser = chooser;
    this.#windowUs = windowUs;
  }

  push(dueUs: Micros, item: P): void {
    let queue = this.#lanes.get(item.lane);
    if (queue === undefined) {
      queue = [];
      this.#lanes.set(item.lane, queue);
    }
    const entry = { due: dueUs, order: this.#pushed++, item };
    let at = queue.length;
    for (; at > 0 && queue[at - 1]!.due > dueUs; at--) queue[at] = queue[at - 1]!;
    queue[at] = entry;
    this.size++;
    if (at > 0) return;
    if (queue.length > 1) this.#removeHead(queue[1]!);
    this.#addHead(entry);
  }

  /**
   * Stops consulting the scheduling strategy (the chooser). From now on, events are taken in the order of time, and no
   * choice is made or recorded.
   */
  chooseByTime(): void {
    this.#byTime = true;
  }

  take(horizonUs: Micros): P | null {
    if (this.size === 0) return null;
    const first = this.#heads[this.#heads.length - 1]!;
    if (first.due > horizonUs) return null;
    const lane = this.#byTime ? first.item.lane : this.#chooseLane(Math.min(horizonUs, first.due + this.#windowUs));
    const { due, item } = this.#shift(this.#lanes.get(lane)!);
    this.takenDue = due;
    this.now = Math.max(this.now, due);
    return item;
  }

  #chooseLane(limitUs: Micros): number {
    const heads = this.#heads;
    const open: number[] = [];
    for (let i = heads.length - 1; i >= 0 && heads[i]!.due <= limitUs; i--) {
      const { lane } = heads[i]!.item;
      let at = open.length;
      for (; at > 0 && open[at - 1]! > lane; at--) open[at] = open[at - 1]!;
      open[at] = lane;
    }
    const lane = open[this.#chooser.choose(open)];
    if (lane === undefined) throw new ChoiceError("the chooser returned an index without a lane");
    this.choices.push(lane);
    return lane;
  }

  remove(item: P): void {
    const queue = this.#lanes.get(item.lane);
    const at = queue === undefined ? -1 : queue.findIndex((entry) => entry.item === item);
    if (at === 0) this.#shift(queue!);
    else if (at > 0) {
      queue!.splice(at, 1);
      this.size--;
    }
  }

  #shift(queue: Entry<P>[]): Entry<P> {
    const entry = queue.shift()!;
    this.size--;
    this.#removeHead(entry);
    if (queue.length > 0) this.#addHead(queue[0]!);
    return entry;
  }

  #addHead(entry: Entry<P>): void {
    const heads = this.#heads;
    let at = heads.length;
    for (; at > 0 && isBefore(heads[at - 1]!, entry); at--) heads[at] = heads[at - 1]!;
    heads[at] = entry;
  }

  #removeHead(entry: Entry<P>): void {
    const heads = this.#heads;
    let at = heads.length - 1;
    while (heads[at] !== entry) at--;
    for (; at + 1 < heads.length; at++) heads[at] = heads[at + 1]!;
    heads.pop();
  }

  advance(toUs: Micros): void {
    this.now = Math.max(this.now, toUs);
  }
}

function isBefore<P>(left: Entry<P>, right: Entry<P>): boolean {
  return left.due < right.due || (left.due === right.due && left.order < right.order);
}

/** Takes a random lane at each step. */
export function randomChooser(seed: string | number): Chooser {
  const key = streamKey(seed, "chooser/random");
  let step = 0;
  return { choose: (lanes) => (randomBits(key, step++, 0) >>> 0) % lanes.length };
}

/**
 * Returns a chooser for probabilistic concurrency testing (Burckhardt et al., ASPLOS 2010). Each lane has a random
 * priority, and the highest goes first. At `depth - 1` random steps, the leading lane gets a priority below all others.
 * Finds a bug of depth d in a run of k steps over n lanes with probability at least 1 / (n k^(d-1)).
 *
 * @param stepsExpected the expected number of steps in a run; the steps at which priorities change are drawn from this
 *   range
 */
export function pctChooser(seed: string | number, depth: number, stepsExpected: number): Chooser {
  const key = streamKey(seed, "chooser/pct");
  const changes = new Map<number, number>();
  for (let d = 1; d < depth; d++) changes.set((randomBits(key, d, 1) >>> 0) % Math.max(1, stepsExpected), d);
  const priorities = new Map<number, number>();
  let step = 0;
  const highest = (lanes: readonly number[]): number => {
    let best = 0;
    for (let i = 0; i < lanes.length; i++) if (priorityOf(lanes[i]!) > priorityOf(lanes[best]!)) best = i;
    return best;
  };
  const priorityOf = (lane: number): number => {
    const known = priorities.get(lane);
    if (known !== undefined) return known;
    const drawn = depth + (randomBits(key, lane, 2) >>> 0);
    priorities.set(lane, drawn);
    return drawn;
  };
  return {
    choose(lanes) {
      const change = changes.get(step++);
      if (change !== undefined) priorities.set(lanes[highest(lanes)]!, depth - change);
      return highest(lanes);
    },
  };
}

/**
 * Returns a chooser that replays the recorded lanes, and after that always takes the first enabled lane. It throws
 * {@link ChoiceError} if a recorded lane is not enabled.
 */
export function replayChooser(recorded: readonly number[]): Chooser {
  let step = 0;
  return {
    choose(lanes) {
      const wanted = recorded[step++];
      if (wanted === undefined) return 0;
      const index = lanes.indexOf(wanted);
      if (index < 0)
        throw new ChoiceError(`choice ${step}: lane ${wanted} was recorded, but only ${lanes.join(", ")} are open`);
      return index;
    },
  };
}
