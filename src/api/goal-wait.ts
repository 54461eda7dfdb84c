import type { MachineTypes, Micros } from "../../models/kernel/index.ts";
import type { MonitorContext } from "../engine/checkers/property.ts";
import { sharedByRun } from "../engine/checkers/shared-monitor.ts";

/** A run polls only up to its first pending property. The properties share this time, so that their waits do not add up. */
const firstPollOf = sharedByRun(() => ({ atUs: Number.POSITIVE_INFINITY }));

/**
 * Decides for which goals of a `leadsTo` property a run waits, because a busy system may always have one open. It waits
 * for the goal that is open when the faults end, and for a later one that takes longer than all others since then.
 */
export class GoalWait {
  readonly #now: () => Micros;
  readonly #firstPoll: { atUs: Micros };
  #openedUs: Micros | null = null;
  #longestUs: Micros = 0;
  #isLate = false;

  constructor(context: MonitorContext<MachineTypes>) {
    this.#now = context.now;
    this.#firstPoll = firstPollOf(context);
  }

  open(): void {
    this.#openedUs = this.#now();
  }

  close(): void {
    const openedUs = this.#openedUs!;
    if (openedUs > this.#firstPoll.atUs) this.#longestUs = Math.max(this.#longestUs, this.#now() - openedUs);
    this.#openedUs = null;
    this.#isLate = false;
  }

  /** Returns whether an awaited goal is open. */
  poll(): boolean {
    this.#firstPoll.atUs = Math.min(this.#firstPoll.atUs, this.#now());
    return this.#isLate || (this.#openedUs !== null && this.#openedUs <= this.#firstPoll.atUs);
  }

  /** Called when the run could end. Returns whether it must go on for the open goal. */
  awaitIfLate(): boolean {
    this.#isLate = this.#openedUs !== null && this.#now() - this.#openedUs >= this.#longestUs;
    return this.#isLate;
  }
}
