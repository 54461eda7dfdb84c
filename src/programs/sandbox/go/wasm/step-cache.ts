/**
 * Lets runs share the steps that a Go program takes before their inputs first differ. A process skips a recorded step:
 * only its kernel repeats the calls. At the first new input, the program continues from a copy of its memory.
 */
import { isDeepStrictEqual } from "node:util";
import type { GoFrame } from "../output/stack.ts";
import type { Instance, Paused } from "./instance.ts";
import { Journal } from "./journal.ts";

/** The calls and the cost of one step. */
export interface StepRecord {
  readonly input: unknown;
  readonly journal: Journal;
  ticks: number;
  /** The stacks that were sampled, by the number of their tick. */
  readonly samples: Map<number, readonly GoFrame[]>;
}

/** A node in the tree of all recorded steps. */
interface Step {
  readonly record: StepRecord;
  readonly before: Step | null;
  readonly next: Step[];
}

/** The program's state after a step. */
interface Checkpoint {
  readonly paused: Paused;
  /** The work since the checkpoint before it. */
  readonly ticks: number;
  /** The checkpoint with the lowest priority is evicted first. */
  priority: number;
}

export interface CacheLimits {
  /** A checkpoint must save at least this much work for each page of the program's memory. */
  readonly ticksPerPage: number;
  readonly checkpointBytesMax: number;
  readonly journalBytesMax: number;
}

/** Copying a page takes about as long as a tick. */
const LIMITS: CacheLimits = { ticksPerPage: 2, checkpointBytesMax: 512 << 20, journalBytesMax: 128 << 20 };

export function newStepRecord(input: unknown): StepRecord {
  return { input, journal: new Journal(), ticks: 0, samples: new Map() };
}

/** The recorded steps of all processes that have started from one snapshot. */
export class StepCache {
  readonly root: Step = { record: newStepRecord(null), before: null, next: [] };
  readonly start: Paused;
  readonly limits: CacheLimits;
  readonly #checkpoints = new Map<Step, Checkpoint>();
  /** The priority of the last evicted checkpoint. It rises, so unused checkpoints age (Young's GreedyDual algorithm). */
  #evictedPriority = 0;
  /** The number of checkpoints that share each page. */
  readonly #pageUses = new Map<Buffer, number>();
  #checkpointBytes = 0;
  #journalBytes = 0;

  constructor(start: Paused, limits = LIMITS) {
    this.start = start;
    this.limits = limits;
  }

  /** Adds a step. If that exceeds the limit, forgets all steps instead, and returns null. */
  add(before: Step, record: StepRecord): Step | null {
    this.#journalBytes += record.journal.bytes;
    if (this.#journalBytes > this.limits.journalBytesMax) {
      this.#journalBytes = this.root.next.length = 0;
      this.#evictDownTo(0);
      return null;
    }
    const step = { record, before, next: [] };
    before.next.push(step);
    return step;
  }

  checkpointAfter(step: Step): Paused | undefined {
    const checkpoint = this.#checkpoints.get(step);
    if (checkpoint !== undefined) checkpoint.priority = this.#evictedPriority + checkpoint.ticks;
    return checkpoint?.paused;
  }

  keepCheckpoint(step: Step, paused: Paused, ticks: number): void {
    if (this.#checkpoints.has(step)) return;
    this.#checkpoints.set(step, { paused, ticks, priority: this.#evictedPriority + ticks });
    this.#countPages(paused, 1);
    this.#evictDownTo(this.limits.checkpointBytesMax);
  }

  #evictDownTo(bytes: number): void {
    for (const [step, { paused, priority }] of [...this.#checkpoints].sort(([, a], [, b]) => a.priority - b.priority)) {
      if (this.#checkpointBytes <= bytes) return;
      this.#evictedPriority = priority;
      this.#checkpoints.delete(step);
      this.#countPages(paused, -1);
    }
  }

  #countPages({ memory }: Paused, change: 1 | -1): void {
    for (const page of memory.pages) {
      const before = this.#pageUses.get(page) ?? 0;
      const after = before + change;
      if (before === 0 || after === 0) this.#checkpointBytes += change * page.length;
      if (after === 0) this.#pageUses.delete(page);
      else this.#pageUses.set(page, after);
    }
  }
}

/** The position of one process in a {@link StepCache}. */
export class StepCursor {
  readonly #cache: StepCache;
  readonly #instance: Pick<Instance, "save" | "restore" | "repeat">;
  /** The last step that the process has taken or skipped. */
  #last: Step;
  /** The last step whose effects the instance's memory has. */
  #executed: Step;
  /** The state that was last saved or restored, and the work since then. */
  #saved: Paused;
  #unsavedTicks = 0;

  /** @param instance an instance in the state of the cache's snapshot */
  constructor(cache: StepCache, instance: Pick<Instance, "save" | "restore" | "repeat">) {
    this.#cache = cache;
    this.#instance = instance;
    this.#last = this.#executed = cache.root;
    this.#saved = cache.start;
  }

  /** Moves past the recorded step with this input, and returns its record. Returns undefined if there is none. */
  skip(input: unknown): StepRecord | undefined {
    const step = this.#last.next.find(({ record }) => isDeepStrictEqual(record.input, input));
    this.#last = step ?? this.#last;
    return step?.record;
  }

  /** Gives the instance the effects of the skipped steps: restores the latest checkpoint, and repeats the steps after it. */
  catchUp(): void {
    const skipped: Step[] = [];
    for (let step = this.#last; step !== this.#executed; step = step.before!) {
      const checkpoint = this.#cache.checkpointAfter(step);
      if (checkpoint !== undefined) {
        this.#instance.restore(checkpoint);
        [this.#executed, this.#saved, this.#unsavedTicks] = [step, checkpoint, 0];
        break;
      }
      skipped.push(step);
    }
    for (const step of skipped.reverse()) {
      this.#instance.repeat(step.record.journal);
      this.#onExecuted(step);
    }
    if (skipped.length > 0) this.saveIfWorthwhile();
  }

  /** Adds the step that the instance has just taken. Returns false if the cache has no room for it. */
  add(record: StepRecord): boolean {
    const step = this.#cache.add(this.#last, record);
    if (step === null) return false;
    this.#last = step;
    this.#onExecuted(step);
    return true;
  }

  #onExecuted(step: Step): void {
    this.#executed = step;
    this.#unsavedTicks += step.record.ticks + 1;
  }

  /** Keeps a checkpoint of the instance, if it has done enough work since the last one. */
  saveIfWorthwhile(): void {
    if (this.#unsavedTicks <= this.#cache.limits.ticksPerPage * this.#saved.memory.pages.length) return;
    this.#saved = this.#instance.save(this.#saved);
    this.#cache.keepCheckpoint(this.#executed, this.#saved, this.#unsavedTicks);
    this.#unsavedTicks = 0;
  }
}
