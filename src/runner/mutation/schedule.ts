import type { BaselineRun } from "./reach.ts";

/**
 * The number of runs that may crash or time out before the others of their kind, short or long, are abandoned. Until
 * then, another run may still kill the mutant.
 */
const FAILED_RUNS_MAX = 3;
/** The share of a mutant's time after which the long runs begin, because some properties apply only to those. */
const SHORT_SHARE = 0.5;

/**
 * Yields the runs of a mutant while it has time: short attempts, then long runs, and then the remaining short attempts.
 * It yields at least one of each kind.
 *
 * @param spent returns the share of the mutant's time that has been used
 * @param hasFailed tells whether a yielded run has crashed or timed out
 */
export function* schedule(
  runs: readonly BaselineRun[],
  spent: () => number,
  hasFailed: (run: BaselineRun) => boolean,
): Generator<BaselineRun> {
  const queueOf = (isShort: boolean) => ({
    runs: runs.filter(({ attempts }) => (attempts !== undefined) === isShort),
    tried: 0,
    failures: 0,
  });
  function* take(queue: ReturnType<typeof queueOf>, share: number) {
    for (const run of queue.runs.slice(queue.tried)) {
      if (queue.failures >= FAILED_RUNS_MAX || (queue.tried > 0 && spent() >= share)) return;
      queue.tried++;
      yield run;
      if (hasFailed(run)) queue.failures++;
    }
  }
  const short = queueOf(true);
  yield* take(short, SHORT_SHARE);
  yield* take(queueOf(false), 1);
  yield* take(short, 1);
}
