/**
 * The possible deadlines of all timers, as difference bound matrices (Dill 1989; for timers, the state classes of
 * Berthomieu and Diaz 1991). A zone stands for infinitely many moments that allow the same orders of events.
 */
import { type MemoryMeter, Pool } from "./pool.ts";

/** A deadline: that of a timer, or that of the messages that a process must receive soon. */
export interface Deadline {
  readonly process: number;
  /** The name of the timer, or null for the messages. */
  readonly name: string | null;
  readonly minUs: number;
  readonly maxUs: number;
}

export interface Zone {
  readonly id: number;
  readonly deadlines: readonly Deadline[];
  /**
   * The upper bounds of `x[i] - x[j]`, row by row. `x[0]` is the present, and the others are the deadlines. A bound is
   * twice its value, plus one unless it is strict.
   */
  readonly bounds: Float64Array;
  readonly successors: Map<string, Zone | null>;
}

/** The effect of an event on time. */
export interface TimedEvent {
  /** `timer`: it happens at the deadline `fired`; `later`: some time passes; `now`: none does; `any`: either. */
  readonly when: "timer" | "later" | "now" | "any";
  /** The position of the timer that fires among the zone's deadlines. */
  readonly fired: number;
  /** The deadlines that the event must not pass: `all`, `none`, or for a timer those of its process. */
  readonly punctual: number | "all" | "none";
  /** The deadlines afterwards: the position of one that stays, or one that starts. */
  readonly after: readonly (number | Deadline)[];
}

const BELOW_ZERO = 0;
const UP_TO_ZERO = 1;
const NO_BOUND = Number.POSITIVE_INFINITY;

export class Zones {
  readonly pool: Pool<Zone>;
  readonly #meter: MemoryMeter;

  constructor(meter: MemoryMeter) {
    this.pool = new Pool(meter);
    this.#meter = meter;
    this.#zoneOf([], new Matrix(1));
  }

  /** Returns the zone in which all these deadlines have just been started. */
  starting(deadlines: readonly Deadline[]): Zone {
    return this.after(this.pool.items[0]!, { when: "now", fired: -1, punctual: "none", after: deadlines })!;
  }

  /** Returns the zone after an event, or null if the deadlines do not allow the event. */
  after(zone: Zone, event: TimedEvent): Zone | null {
    const { when, fired, punctual, after } = event;
    const key = `${when} ${fired} ${punctual} ${after.map((one) => (typeof one === "number" ? one : textOf(one)))}`;
    return zone.successors.getOrInsertComputed(key, () => {
      this.#meter.bytes += 60 + key.length;
      return this.#compute(zone, event);
    });
  }

  #compute({ deadlines, bounds }: Zone, { when, fired, punctual, after }: TimedEvent): Zone | null {
    const old = new Matrix(deadlines.length + 1, bounds.slice());
    if (when !== "now") old.letTimePass(when === "later");
    let isPossible = when !== "timer" || old.constrain(fired + 1, 0, UP_TO_ZERO);
    for (const [i, { process }] of deadlines.entries()) {
      if (punctual !== "all" && punctual !== process) continue;
      // A paused process takes a timer late, but still before its later deadlines.
      const moment = punctual === "all" ? 0 : fired + 1;
      isPossible &&= old.constrain(moment, i + 1, UP_TO_ZERO);
    }
    if (!isPossible) return null;
    // A deadline that starts is the present, shifted by its duration.
    const sources = [0, ...after.map((one) => (typeof one === "number" ? one + 1 : 0))];
    const shifts = [null, ...after.map((one) => (typeof one === "number" ? null : one))];
    const next = new Matrix(sources.length);
    for (const [i, from] of sources.entries())
      for (const [j, to] of sources.entries())
        if (i !== j)
          next.set(i, j, old.get(from, to) + 2 * Math.ceil((shifts[i]?.maxUs ?? 0) - (shifts[j]?.minUs ?? 0)));
    const kept = after.map((one) => (typeof one === "number" ? deadlines[one]! : one));
    // Without this, the bounds of an overdue timer would grow for ever.
    if (punctual !== "all") next.forgetBeyond(2 * Math.ceil(Math.max(0, ...kept.map(({ maxUs }) => maxUs))) + 1);
    return this.#zoneOf(kept, next);
  }

  #zoneOf(deadlines: readonly Deadline[], { bounds }: Matrix): Zone {
    const key = `${deadlines.map(textOf)} ${bounds.join()}`;
    return this.pool.get(key, (id) => ({ id, deadlines, bounds, successors: new Map() }));
  }
}

function textOf({ process, name, minUs, maxUs }: Deadline): string {
  return `${process}:${minUs}-${maxUs}${name === null ? "" : `:${name.length}"${name}`}`;
}

/** A difference bound matrix. Each bound is as tight as the others imply, except after {@link forgetBeyond}. */
class Matrix {
  readonly bounds: Float64Array;
  readonly #size: number;

  constructor(size: number, bounds: Float64Array = new Float64Array(size * size).fill(UP_TO_ZERO)) {
    this.#size = size;
    this.bounds = bounds;
  }

  get(i: number, j: number): number {
    return this.bounds[i * this.#size + j]!;
  }

  set(i: number, j: number, bound: number): void {
    this.bounds[i * this.#size + j] = bound;
  }

  letTimePass(isStrict: boolean): void {
    for (let i = 1; i < this.#size; i++) {
      this.set(0, i, NO_BOUND);
      if (isStrict) this.set(i, 0, sum(this.get(i, 0), BELOW_ZERO));
    }
  }

  /** Adds a bound of `x[i] - x[j]`. Returns false if no values are left. */
  constrain(i: number, j: number, bound: number): boolean {
    if (sum(this.get(j, i), bound) < UP_TO_ZERO) return false;
    if (bound >= this.get(i, j)) return true;
    for (let from = 0; from < this.#size; from++) this.#tighten(from, sum(this.get(from, i), bound), j);
    return true;
  }

  /** Loosens all bounds whose value is greater than `limit`, or less than its negative. */
  forgetBeyond(limit: number): void {
    for (const [at, bound] of this.bounds.entries())
      this.bounds[at] = bound > limit ? NO_BOUND : Math.max(bound, 1 - limit);
    for (let via = 0; via < this.#size; via++)
      for (let from = 0; from < this.#size; from++) this.#tighten(from, this.get(from, via), via);
  }

  /** Tightens the bounds of a row, given a bound of `x[from] - x[via]`. */
  #tighten(from: number, bound: number, via: number): void {
    for (let to = 0; to < this.#size; to++)
      this.set(from, to, Math.min(this.get(from, to), sum(bound, this.get(via, to))));
  }
}

function sum(one: number, other: number): number {
  return one + other - (one % 2 !== 0 || other % 2 !== 0 ? 1 : 0);
}
