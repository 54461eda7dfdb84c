import type { ClockReading, Micros } from "../../../models/kernel/index.ts";
import { randomUniform, type StreamKey } from "./random.ts";
import type { ClockProfile } from "./system.ts";

/** How many times as slow a held calendar is. It still moves, or the renewal of a lease would change nothing. */
const HELD_SLOWDOWN = 10_000;

/** The clocks of a host: a monotonic one that drifts against true (virtual) time, and a wall clock at an offset. */
export class HostClock {
  /** Local microseconds for each true microsecond. */
  rate: number;
  /** How far the calendar clock is ahead of the monotonic one. */
  offsetUs: Micros;
  readonly #nominalRate: number;
  readonly #overrides: number[] = [];
  #base = 0;
  #since = 0;
  /** Since when the calendar is held, by the monotonic clock; -1: it is not. */
  #heldAt = -1;

  constructor(rate: number, offsetUs: Micros) {
    this.rate = rate;
    this.#nominalRate = rate;
    this.offsetUs = offsetUs;
  }

  /** The monotonic clock at a true time. */
  monotonic(trueUs: Micros): Micros {
    return this.rate === 1
      ? this.#base + (trueUs - this.#since)
      : this.#base + Math.floor((trueUs - this.#since) * this.rate);
  }

  /** Both clocks at a true time. */
  read(trueUs: Micros): ClockReading {
    const now = this.monotonic(trueUs);
    return { now, wall: this.wallAt(now) };
  }

  /** The calendar clock at a time of the monotonic one. */
  wallAt(now: Micros): Micros {
    return this.#heldAt < 0 ? now + this.offsetUs : now + this.offsetUs - this.#lostUs(now);
  }

  /** Makes the calendar clock all but stand still while the monotonic one goes on, or lets it go on from where it is. */
  holdCalendar(isHeld: boolean, trueUs: Micros): void {
    const now = this.monotonic(trueUs);
    if (this.#heldAt >= 0) this.offsetUs -= this.#lostUs(now);
    this.#heldAt = isHeld ? now : -1;
  }

  /** How long a duration on this clock takes in true time. Timers that are already set keep their true deadline. */
  toTrue(localUs: Micros): Micros {
    return this.rate === 1 ? localUs : Math.ceil(localUs / this.rate);
  }

  /** Changes the rate until {@link restoreRate} is called with the same rate. Of several changes, the latest counts. */
  overrideRate(rate: number, trueUs: Micros): void {
    this.#overrides.push(rate);
    this.#setRate(rate, trueUs);
  }

  /** Ends one {@link overrideRate}. */
  restoreRate(rate: number, trueUs: Micros): void {
    this.#overrides.splice(this.#overrides.lastIndexOf(rate), 1);
    this.#setRate(this.#overrides.at(-1) ?? this.#nominalRate, trueUs);
  }

  /** Copies the state of another clock. */
  takeOver(other: HostClock): void {
    this.rate = other.rate;
    this.offsetUs = other.offsetUs;
    this.#overrides.splice(0, this.#overrides.length, ...other.#overrides);
    this.#base = other.#base;
    this.#since = other.#since;
    this.#heldAt = other.#heldAt;
  }

  #lostUs(now: Micros): Micros {
    const heldUs = now - this.#heldAt;
    return heldUs - Math.floor(heldUs / HELD_SLOWDOWN);
  }

  #setRate(rate: number, trueUs: Micros): void {
    this.#base = this.monotonic(trueUs);
    this.#since = trueUs;
    this.rate = rate;
  }
}

export function drawClock(profile: ClockProfile, key: StreamKey, index: number, startUs: Micros = 0): HostClock {
  const drift = (randomUniform(key, index, 0) * 2 - 1) * profile.driftMax;
  const skew = Math.round((randomUniform(key, index, 1) * 2 - 1) * profile.skewMaxUs);
  return new HostClock(profile.driftMax === 0 ? 1 : 1 + drift, startUs + skew);
}
