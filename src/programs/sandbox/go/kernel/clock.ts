import type { ClockReading, Micros } from "../../../../../models/kernel/index.ts";
import { CALENDAR_START_MS } from "../../calendar.ts";

/** Go's monotonic clock at the start of a process. It must not be 0. */
const START_NS = 1e9;
/** The longest single wait for a timer. A timer that is due later is checked again after this time. */
const WAIT_MAX_US = 86_400e6;

/**
 * The clocks as a Go program reads them. Virtual time does not advance during a step, but each reading is one
 * nanosecond later than the previous one. Package initializers see the same times at every start, so that all starts
 * can share one snapshot.
 */
export class Clock {
  /** The simulator's clock reading at the current step. */
  now: Micros;
  wall: Micros;
  readonly #bootUs: Micros;
  #lastNs = 0;
  #isLive = false;

  constructor({ now, wall }: ClockReading) {
    this.now = this.#bootUs = now;
    this.wall = wall;
  }

  /** Whether the clock follows the simulator's time. False while package initializers run. */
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

  /** Returns the simulator time at which Go's monotonic clock reaches `monotonicNs`, but at most one day from now. */
  dueUs(monotonicNs: bigint): Micros {
    return Math.min(this.#bootUs + Math.ceil((Number(monotonicNs) - START_NS) / 1000), this.now + WAIT_MAX_US);
  }

  #stepNs(): number {
    return START_NS + Math.floor((this.now - this.#bootUs) * 1000);
  }
}
