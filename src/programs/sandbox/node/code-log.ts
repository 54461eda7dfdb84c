import type { Frame } from "../../../engine/narration/frames.ts";
import type { Program } from "./modules/program.ts";
import { captureCallSites, ownFrameOf } from "./stack-frames.ts";

/** The maximum number of outputs of one step whose stack is read. */
const OUTPUTS_MAX = 6;

/** The place of each function and loop of a program, by its tick. Null for those of installed packages. */
const placesOfTicks = new WeakMap<Program, Map<number, Frame | null>>();

/** Records which of a program's own functions run, and which of its lines send, write or print something. */
export class CodeLog {
  readonly #program: Program;
  readonly #places: Map<number, Frame | null>;
  readonly #frames = new Set<Frame>();
  #outputs = 0;

  constructor(program: Program) {
    this.#program = program;
    this.#places = placesOfTicks.getOrInsertComputed(program, () => new Map());
  }

  /** @param tick the number of a function or loop that begins, or null for an output */
  add(tick: number | null): void {
    if (tick === null) {
      if (this.#outputs++ >= OUTPUTS_MAX) return;
      const own = captureCallSites().flatMap((site) => (site.isAsync() ? [] : (ownFrameOf(this.#program, site) ?? [])));
      for (const frame of own.slice(0, 2).reverse()) this.#frames.add(frame);
      return;
    }
    let place = this.#places.get(tick);
    if (place === undefined) {
      const site = captureCallSites().find((one) => this.#program.isLoaded(one.getFileName() ?? ""));
      place = site === undefined ? null : ownFrameOf(this.#program, site);
      this.#places.set(tick, place);
    }
    if (place !== null) this.#frames.add(place);
  }

  /** Returns the frames since the last call. */
  take(): readonly Frame[] {
    const frames = [...this.#frames];
    this.#frames.clear();
    this.#outputs = 0;
    return frames;
  }
}
