import type { ClockReading, Micros } from "../../../../../models/kernel/index.ts";
import { CALENDAR_START_MS } from "../../calendar.ts";

/** Go's monotonic clock at the start of a process. It must not be 0. */
const START_NS = 1e9;
/** A timer that is further away is looked at again then. */
const WAIT_MAX_US = 86_400e6;

/**
 * The clocks as Go reads them. Virtual time stands still during a step, but each reading is a nanosecond later than the
 * one before. Package initializers see the same times at every start, so that one snapshot serves all.
 */
export class Clock {
  /** The simulator's reading at this step. */
  now: Micros;
  wall: Micros;
  readonly #bootUs: Micros;
  #lastNs = 0;
  #isLive = false;

  constructor({ now, wall }: ClockReading) {
    this.now = this.#bootUs = now;
    this.wall = wall;
  }

  /** False during package initializers. */
  get isLive(): boolean {
    return this.#isLive;
  }

  goLive(): void {
    this.#isLive = true;
  }

  monotonicNs(): bigint {
    this.#lastNs = Math.max(this.#lastNs + 1, this.#stepNs());
    return BigInt(this.#lastNs);
  }

  wallNs(): bigint {
    const wallUs = this.#isLive ? Math.max(0, Math.floor(this.wall)) : CALENDAR_START_MS * 1000;
    return BigInt(wallUs) * 1000n + this.monotonicNs() - BigInt(this.#stepNs());
  }

  /** The simulator's time at which Go's monotonic clock has a value. */
  dueUs(monotonicNs: bigint): Micros {
    return Math.min(this.#bootUs + Math.ceil((Number(monotonicNs) - START_NS) / 1000), this.now + WAIT_MAX_US);
  }

  #stepNs(): number {
    return START_NS + Math.floor((this.now - this.#bootUs) * 1000);
  }
}
