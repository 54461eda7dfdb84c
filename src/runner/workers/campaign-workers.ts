import { availableParallelism } from "node:os";
import { lastingCacheDirectory } from "../../os/cache-directory.ts";
import { type PoolOptions, WorkerPool } from "./pool.ts";

/** The options of a command that decide how its workers start. */
interface StartOptions {
  readonly workers?: number;
  readonly runs?: number;
  readonly shard?: { readonly of: number };
  readonly scenario?: readonly string[];
  readonly coverage?: boolean;
}

/** The workers of one campaign. If possible, they load their code while the main thread loads the suites. */
export class CampaignWorkers {
  #pool: WorkerPool | undefined;

  /**
   * Starts the workers before the campaign is planned, unless their coverage settings depend on the plan. If their number
   * does, only one of them starts.
   *
   * @param builtIn the names of the built-in suites that the campaign runs
   */
  startEarly(modules: readonly string[], builtIn: readonly string[], options: StartOptions): void {
    const { workers = availableParallelism(), runs = Number.POSITIVE_INFINITY, shard, scenario, coverage } = options;
    const mayNeedFewer = scenario !== undefined || runs / (shard?.of ?? 1) < workers;
    if (coverage === true) return;
    // A temporary cache must come from this thread, because a worker would never remove one of its own.
    if (lastingCacheDirectory("node") === null) return;
    this.#pool = new WorkerPool({ workers, workersAtFirst: mayNeedFewer ? 1 : workers, suites: modules });
    this.#pool.preload(builtIn);
  }

  /** Returns the pool for the planned campaign. */
  open(options: PoolOptions): WorkerPool {
    this.#pool?.narrow(options.workers);
    this.#pool?.setFindings(options.findings ?? []);
    this.#pool ??= new WorkerPool(options);
    return this.#pool;
  }

  /** Calls `work`, and then stops the workers that it has started. */
  static async use<T>(work: (workers: CampaignWorkers) => Promise<T>): Promise<T> {
    const workers = new CampaignWorkers();
    try {
      return await work(workers);
    } finally {
      await workers.#pool?.close();
    }
  }
}
