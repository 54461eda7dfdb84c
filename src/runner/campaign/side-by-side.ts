/**
 * Runs the suites of a very short campaign at the same time. One after the other, every worker would warm up the code
 * of every suite for a few runs, and would then wait for the slowest of them.
 */
import type { SuiteTasks, TaskRunner, Tasks } from "../tasks/tasks.ts";

/**
 * Does some work for each suite, for as many at once as there are workers. Returns the results in the order of the
 * suites. No work begins after an interrupt or an error.
 */
export async function runSideBySide<Plan, Result>(
  plans: readonly Plan[],
  pool: TaskRunner,
  signal: AbortSignal,
  work: (plan: Plan, share: TaskRunner) => Promise<Result>,
): Promise<Result[]> {
  const results: Result[] = [];
  let next = 0;
  let lanes = Math.min(pool.workers, plans.length);
  async function runLane(): Promise<void> {
    const share = new PoolShare(pool, () => Math.ceil(pool.workers / Math.max(1, lanes)));
    try {
      while (next < plans.length && !signal.aborted) {
        const index = next++;
        results[index] = await work(plans[index]!, share);
      }
    } finally {
      next = plans.length;
      lanes--;
    }
  }
  await Promise.all(Array.from({ length: lanes }, runLane));
  return results;
}

/** Limits the tasks that a suite runs at once. Its next task then gets the worker that its last one has just left. */
class PoolShare implements TaskRunner {
  readonly #pool: TaskRunner;
  readonly #limit: () => number;
  readonly #waiting: (() => void)[] = [];
  #running = 0;

  constructor(pool: TaskRunner, limit: () => number) {
    this.#pool = pool;
    this.#limit = limit;
  }

  get workers(): number {
    return this.#limit();
  }

  load(suite: string): Promise<void> {
    return this.#pool.load(suite);
  }

  async run<K extends keyof SuiteTasks>(
    kind: K,
    input: Tasks[K]["input"],
    signal?: AbortSignal,
  ): Promise<Tasks[K]["output"]> {
    await new Promise<void>((resolve) => {
      this.#waiting.push(resolve);
      this.#admit();
    });
    try {
      return await this.#pool.run(kind, input, signal);
    } finally {
      this.#running--;
      this.#admit();
    }
  }

  #admit(): void {
    while (this.#waiting.length > 0 && this.#running < this.workers) {
      this.#running++;
      this.#waiting.shift()!();
    }
  }
}
