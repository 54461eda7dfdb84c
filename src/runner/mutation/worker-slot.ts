import { timeLimit } from "../tasks/abort.ts";
import type { SuiteTasks } from "../tasks/tasks.ts";
import { type PoolOptions, WorkerDeath, WorkerPool } from "../workers/pool.ts";

/** A worker was stopped because its task exceeded the time limit. */
export class WorkerTimeout extends WorkerDeath {}

/**
 * The number of mutants after which a worker is replaced. That frees the memory of the edited models, because Node.js
 * never unloads a module.
 */
const MUTANTS_PER_WORKER = 15;

/** Holds one worker thread, which starts when it is first needed and can be replaced. */
export class WorkerSlot {
  readonly #options: Omit<PoolOptions, "workers">;
  readonly #signal: AbortSignal;
  #pool: WorkerPool | null = null;
  #mutants = 0;

  /** @param signal stops every task */
  constructor(options: Omit<PoolOptions, "workers">, signal: AbortSignal) {
    this.#options = options;
    this.#signal = signal;
  }

  /**
   * Runs a task on the worker, starting the worker if necessary.
   *
   * @throws WorkerDeath when the task takes longer than `secondsMax`, kills its worker, or is interrupted
   */
  async run<K extends keyof SuiteTasks>(
    kind: K,
    input: SuiteTasks[K]["input"],
    secondsMax = Number.POSITIVE_INFINITY,
  ): Promise<SuiteTasks[K]["output"]> {
    this.#pool ??= new WorkerPool({ ...this.#options, workers: 1 });
    const limit = timeLimit(secondsMax);
    const signal = AbortSignal.any([this.#signal, limit]);
    try {
      return (await this.#pool.run<keyof SuiteTasks>(kind, input, signal)) as SuiteTasks[K]["output"];
    } catch (error) {
      const isLate = error instanceof WorkerDeath && limit.aborted;
      throw isLate ? new WorkerTimeout(`it took longer than ${secondsMax} s`) : error;
    }
  }

  /** The number of mutants that the present worker has finished. */
  get mutants(): number {
    return this.#mutants;
  }

  /**
   * Counts a mutant that the worker has loaded, and ends the worker when it reaches its limit. Call it after each such
   * mutant.
   */
  async countMutant(): Promise<void> {
    if (++this.#mutants >= MUTANTS_PER_WORKER) await this.close();
  }

  /** Ends the worker. The next task starts another one. */
  async close(): Promise<void> {
    const pool = this.#pool;
    this.#pool = null;
    this.#mutants = 0;
    await pool?.close();
  }
}
