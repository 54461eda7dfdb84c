/** The fault `pause` for single goroutines, whose threads the operating system may leave unscheduled for any time. */
import { type PausedPlaces, PLACE_NUMBERS } from "../../../../engine/simulator/fault-fields.ts";
import { hashText } from "../../../../engine/simulator/hash.ts";
import { randomBits } from "../../../../engine/simulator/random.ts";
import type { System } from "../../../../engine/simulator/system.ts";
import type { ProgramTypes } from "../../node/machine.ts";
import { runsGo } from "../../node/program-config.ts";
import { culpritsOf, type GoFrame, shortNameOf } from "../output/stack.ts";

/** A message of a process to itself. `pause` identifies the fault, and `goroutinePaused` serves only the run's story. */
export type PauseMessage =
  | { readonly kind: "pauseGoroutine"; readonly pause: number; readonly nth: number }
  | { readonly kind: "pausePlaces"; readonly pause: number; readonly places: PausedPlaces }
  | { readonly kind: "resumeGoroutine"; readonly pause: number }
  | { readonly kind: "goroutinePaused"; readonly text: string };

export const goroutinePause: NonNullable<System<ProgramTypes>["goroutinePause"]> = ({ config }, which, pause) => {
  const begin: PauseMessage =
    typeof which === "number"
      ? { kind: "pauseGoroutine", pause, nth: which }
      : { kind: "pausePlaces", pause, places: which };
  const end: PauseMessage = { kind: "resumeGoroutine", pause };
  return runsGo(config) ? { begin, end } : null;
};

/**
 * Most digits of a place's number come from the depth of the stack, because reading the frames at every lock would be
 * too slow. The frames only choose among this many numbers.
 */
const PLACES_PER_DEPTH = 16;
/** How often one fault pauses goroutines at one place. Code that runs rarely thus gets as many pauses as a busy loop. */
const PAUSES_PER_PLACE = 8;

/** The services that pauses need from the kernel. */
interface PauseHost {
  /** Lets the goroutine at this address continue. */
  resume(goroutine: number): void;
  tell(message: PauseMessage): void;
  after(us: number, run: () => void): void;
  frames(): readonly GoFrame[];
}

export class GoroutinePauses {
  /** For each fault that has no goroutine yet: the number of operations to wait for. */
  readonly #armed = new Map<number, { left: number }>();
  /** The faults that pause goroutines at some places, with the number of pauses so far at each place. */
  #ranges: readonly (PausedPlaces & { readonly pause: number; readonly counts: Map<string, number> })[] = [];
  readonly #paused = new Set<{ readonly pause: number; readonly goroutine: number }>();
  readonly #host: PauseHost;

  constructor(host: PauseHost) {
    this.#host = host;
  }

  get isArmed(): boolean {
    return this.#armed.size + this.#ranges.length > 0;
  }

  receive(message: Extract<PauseMessage, { readonly pause: number }>): void {
    const { pause } = message;
    if (message.kind === "pauseGoroutine") this.#armed.set(pause, { left: message.nth });
    else if (message.kind === "pausePlaces")
      this.#ranges = [...this.#ranges, { ...message.places, pause, counts: new Map() }];
    else {
      this.#armed.delete(pause);
      this.#ranges = this.#ranges.filter((range) => range.pause !== pause);
      for (const paused of this.#paused)
        if (paused.pause === pause && this.#paused.delete(paused)) this.#host.resume(paused.goroutine);
    }
  }

  /**
   * Returns whether a goroutine pauses before its lock or channel operation. The standard library's own goroutines do not
   * count, because they would attract most pauses.
   *
   * @param depth the size of the goroutine's stack, in bytes
   */
  reach(goroutine: number, depth: number): boolean {
    const lowest = ((randomBits(0, depth, 0) >>> 0) * PLACES_PER_DEPTH) % PLACE_NUMBERS;
    const mayPause =
      this.#armed.size > 0 ||
      this.#ranges.some(({ first, last }) => first < lowest + PLACES_PER_DEPTH && lowest <= last);
    const [frame, caller] = mayPause ? culpritsOf(this.#host.frames()) : [];
    if (frame === undefined) return false;
    const text = `${shortNameOf(frame)} (${frame.file}:${frame.line})`;
    for (const [pause, armed] of this.#armed) {
      if (--armed.left > 0) continue;
      this.#armed.delete(pause);
      this.#paused.add({ pause, goroutine });
      this.#host.tell({ kind: "goroutinePaused", text });
      return true;
    }
    const place = lowest + ((hashText(`${frame.function} ${caller?.function}`) >>> 0) % PLACES_PER_DEPTH);
    const line = `${place} ${text}`;
    for (const { first, last, at = "", eachMs, pause, counts } of this.#ranges) {
      const count = counts.get(line) ?? 0;
      if (place < first || place > last || !text.includes(at) || count === PAUSES_PER_PLACE) continue;
      counts.set(line, count + 1);
      const paused = { pause, goroutine };
      this.#paused.add(paused);
      this.#host.after(eachMs * 1000, () => this.#paused.delete(paused) && this.#host.resume(goroutine));
      this.#host.tell({ kind: "goroutinePaused", text });
      return true;
    }
    return false;
  }
}
