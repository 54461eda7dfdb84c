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
interface StepNode {
  readonly record: StepRecord;
  readonly before: StepNode | null;
  next: StepNode[];
  /** The number of the newest process that has passed the step. */
  lastUse: number;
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
  readonly root: StepNode = { record: newStepRecord(null), before: null, next: [], lastUse: 0 };
  readonly start: Paused;
  readonly limits: CacheLimits;
  /** The number of processes that have used the cache. */
  processes = 0;
  readonly #checkpoints = new Map<StepNode, Checkpoint>();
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

  /** Adds a step. Returns null if there is no room for it. */
  add(before: StepNode, record: StepRecord, lastUse: number): StepNode | null {
    const step = { record, before, next: [], lastUse };
    before.next.push(step);
    this.#journalBytes += record.journal.bytes;
    return this.#journalBytes <= this.limits.journalBytesMax || this.#prune().has(step) ? step : null;
  }

  /** Forgets the steps that were used longest ago, until a quarter of the room is free. Returns the other steps. */
  #prune(): ReadonlySet<StepNode> {
    const all = [...this.root.next];
    for (const { next } of all) all.push(...next);
    const kept = new Set([this.root]);
    this.#journalBytes = 0;
    // No step was used later than the one before it, so this order keeps whole paths.
    for (const step of all.sort((a, b) => b.lastUse - a.lastUse)) {
      if (this.#journalBytes + step.record.journal.bytes > 0.75 * this.limits.journalBytesMax) break;
      this.#journalBytes += step.record.journal.bytes;
      kept.add(step);
    }
    for (const step of kept) step.next = step.next.filter((one) => kept.has(one));
    for (const step of this.#checkpoints.keys()) if (!kept.has(step)) this.#dropCheckpoint(step);
    return kept;
  }

  checkpointAfter(step: StepNode): Paused | undefined {
    const checkpoint = this.#checkpoints.get(step);
    if (checkpoint !== undefined) checkpoint.priority = this.#evictedPriority + checkpoint.ticks;
    return checkpoint?.paused;
  }

  keepCheckpoint(step: StepNode, paused: Paused, ticks: number): void {
    if (this.#checkpoints.has(step)) return;
    this.#checkpoints.set(step, { paused, ticks, priority: this.#evictedPriority + ticks });
    this.#countPages(paused, 1);
    for (const [other, { priority }] of [...this.#checkpoints].sort(([, a], [, b]) => a.priority - b.priority)) {
      if (this.#checkpointBytes <= this.limits.checkpointBytesMax) return;
      this.#evictedPriority = priority;
      this.#dropCheckpoint(other);
    }
  }

  #dropCheckpoint(step: StepNode): void {
    this.#countPages(this.#checkpoints.get(step)!.paused, -1);
    this.#checkpoints.delete(step);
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

type Restorable = Pick<Instance, "save" | "restore" | "repeat">;

/** The position of one process in a {@link StepCache}. */
export class StepCursor {
  readonly #cache: StepCache;
  readonly #process: number;
  readonly #instance: Restorable;
  /** The last step that the process has taken or skipped. */
  #last: StepNode;
  /** The last step whose effects the instance's memory has. */
  #executed: StepNode;
  /** The state that was last saved or restored, and the work since then. */
  #saved: Paused;
  #unsavedTicks = 0;

  /** @param instance an instance in the state of the cache's snapshot */
  constructor(cache: StepCache, instance: Restorable) {
    this.#cache = cache;
    this.#process = ++cache.processes;
    this.#instance = instance;
    this.#last = this.#executed = cache.root;
    this.#saved = cache.start;
  }

  /** Moves past the recorded step with this input, and returns its record. Returns undefined if there is none. */
  skip(input: unknown): StepRecord | undefined {
    const step = this.#last.next.find(({ record }) => isDeepStrictEqual(record.input, input));
    if (step === undefined) return undefined;
    step.lastUse = Math.max(step.lastUse, this.#process);
    this.#last = step;
    return step.record;
  }

  /** Gives the instance the effects of the skipped steps: restores the latest checkpoint, and repeats the steps after it. */
  catchUp(): void {
    const skipped: StepNode[] = [];
    for (let step = this.#last; step !== this.#executed; step = step.before!) {
      const checkpoint = this.#cache.checkpointAfter(step);
      if (checkpoint !== undefined) {
        this.#instance.restore(checkpoint);
        this.#executed = step;
        this.#saved = checkpoint;
        this.#unsavedTicks = 0;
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
    const step = this.#cache.add(this.#last, record, this.#process);
    if (step === null) return false;
    this.#last = step;
    this.#onExecuted(step);
    return true;
  }

  #onExecuted(step: StepNode): void {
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
