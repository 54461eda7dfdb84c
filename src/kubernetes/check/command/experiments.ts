import { availableParallelism } from "node:os";
import { setImmediate } from "node:timers/promises";
import { pathToFileURL } from "node:url";
import { moduleOf, PROJECT_ROOT } from "../../../runner/files/project.ts";
import { WorkerPool } from "../../../runner/workers/pool.ts";
import type { ModelledState } from "../experiment.ts";
import { type ExperimentsTask, type NumberedResult, runUnclaimedExperiments } from "../experiment-tasks.ts";
import type { Incident } from "../incidents.ts";
import { type Check, type IncidentResult, planExperiments } from "../index.ts";

/**
 * The minimum number of experiments (runs of one incident on one target) per thread. Fewer are not worth a thread,
 * which needs some seconds to start and to bring up its simulated cluster.
 */
const EXPERIMENTS_PER_THREAD = 12;

/**
 * Runs each incident against each of its targets, and returns the results in that order. Each thread has its own
 * cluster, and takes the next experiment when it has finished one.
 *
 * @param workers the maximum number of threads, including this one. Defaults to one per core
 * @param tell is called before each incident that this thread runs
 */
export async function runExperiments(
  steady: ModelledState,
  given: Omit<ExperimentsTask, "incidents" | "taken"> & { readonly incidents: readonly Incident[] },
  workers = availableParallelism(),
  tell: Check["tell"],
): Promise<readonly IncidentResult[]> {
  const { manifests, measured = manifests, incidents, isFilmed } = given;
  const experiments = planExperiments(steady, measured, incidents, isFilmed);
  const otherThreads = Math.min(workers, Math.floor(experiments.length / EXPERIMENTS_PER_THREAD)) - 1;
  const results = new Map<number, IncidentResult>();
  const taken = new SharedArrayBuffer(Int32Array.BYTES_PER_ELEMENT);
  const pool = otherThreads > 0 ? new WorkerPool({ workers: otherThreads, suites: [] }) : null;
  try {
    const task = { ...given, incidents: incidents.map(({ name }) => name), taken };
    // If a worker fails, the experiments that it has taken are repeated in this thread below.
    const others = Array.from({ length: Math.max(0, otherThreads) }, () => runShare(pool!, task).catch(() => []));
    for (const [i, result] of runUnclaimedExperiments(experiments, taken, tell)) {
      results.set(i, result);
      // Yield to the event loop, because the pool can hand out its tasks only between this thread's experiments.
      await setImmediate();
    }
    for (const share of await Promise.all(others)) for (const [i, result] of share) results.set(i, result);
  } finally {
    await pool?.close();
  }
  return experiments.map((experiment, i) => results.get(i) ?? experiment.tryOut());
}

/** Lets a worker run experiments until none is left, and returns the results of those that it took. */
export async function runShare(pool: WorkerPool, argument: ExperimentsTask): Promise<readonly NumberedResult[]> {
  const module = moduleOf(`${pathToFileURL(PROJECT_ROOT).href}/src/kubernetes/check/experiment-tasks.ts`);
  return (await pool.run("call", { module, name: "performExperimentsTask", argument })) as readonly NumberedResult[];
}
