/** The fault `pause` for a single goroutine, whose thread the operating system may leave unscheduled for any time. */
import type { System } from "../../../../engine/simulator/system.ts";
import type { ProgramTypes } from "../../node/machine.ts";
import { runsGo } from "../../node/program-config.ts";
import { culpritsOf, type GoFrame, shortNameOf } from "../output/stack.ts";

/** A message of a process to itself. `pause` identifies the fault, and `goroutinePaused` serves only the run's story. */
export type PauseMessage =
  | { readonly kind: "pauseGoroutine"; readonly pause: number; readonly nth: number }
  | { readonly kind: "resumeGoroutine"; readonly pause: number }
  | { readonly kind: "goroutinePaused"; readonly text: string };

export const goroutinePause: NonNullable<System<ProgramTypes>["goroutinePause"]> = ({ config }, nth, pause) => {
  const begin: PauseMessage = { kind: "pauseGoroutine", pause, nth };
  const end: PauseMessage = { kind: "resumeGoroutine", pause };
  return runsGo(config) ? { begin, end } : null;
};

export class GoroutinePauses {
  /** For each fault that has no goroutine yet: the number of operations to wait for. */
  readonly #armed = new Map<number, { left: number }>();
  /** The address of each paused goroutine, by its fault. */
  readonly #paused = new Map<number, number>();
  readonly #events: number[];
  readonly #tell: (message: PauseMessage) => void;

  /** @param events receives the address of a goroutine that may continue */
  constructor(events: number[], tell: (message: PauseMessage) => void) {
    this.#events = events;
    this.#tell = tell;
  }

  get isArmed(): boolean {
    return this.#armed.size > 0;
  }

  receive(message: Extract<PauseMessage, { readonly pause: number }>): void {
    const { pause } = message;
    if (message.kind === "pauseGoroutine") this.#armed.set(pause, { left: message.nth });
    else if (!this.#armed.delete(pause)) this.#events.push(this.#paused.get(pause)!);
  }

  /**
   * Returns whether a goroutine pauses before its lock or channel operation. The standard library's own goroutines do not
   * count, because they would attract most pauses.
   */
  reach(goroutine: number, frames: () => readonly GoFrame[]): boolean {
    const [frame] = this.isArmed ? culpritsOf(frames()) : [];
    if (frame === undefined) return false;
    const place = `${shortNameOf(frame)} (${frame.file}:${frame.line})`;
    for (const [pause, armed] of this.#armed) {
      if (--armed.left > 0) continue;
      this.#armed.delete(pause);
      this.#paused.set(pause, goroutine);
      this.#tell({ kind: "goroutinePaused", text: place });
      return true;
    }
    return false;
  }
}
