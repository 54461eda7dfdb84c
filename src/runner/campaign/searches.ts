import { setMaxListeners } from "node:events";
import { performance } from "node:perf_hooks";
import { BatchCollector } from "../../engine/harness/campaign.ts";
import { isFinal, nextSearch, type SearchPlan, searchCount } from "../../engine/harness/search-plan.ts";
import { secondsSince } from "../progress.ts";
import type { BatchRunner } from "../workers/batch-runner.ts";
import type { CampaignOptions, CampaignOutcome, StopReason } from "./batches.ts";

/**
 * Makes the exhaustive searches of a plan, as many at once as the runner has places. A violation, an error or an
 * interrupt stops all running searches at once, because a search may never end.
 */
export async function runSearches(
  runner: BatchRunner,
  plan: SearchPlan,
  { signal, secondsMax, onBatch }: Pick<CampaignOptions, "signal" | "secondsMax" | "onBatch">,
): Promise<CampaignOutcome> {
  const started = performance.now();
  const isWidening = plan.given.length === 0;
  const tally = new BatchCollector({ causesOnly: true });
  const running = new Map<number, Promise<void>>();
  const ended = new AbortController();
  const stop = AbortSignal.any([signal, ended.signal]);
  setMaxListeners(0, stop);
  let stoppedBy: StopReason | null = null;
  let next = 0;

  async function make(run: number): Promise<void> {
    const batch = await runner.make([run], stop);
    running.delete(run);
    if (batch === null) return;
    tally.add(batch);
    onBatch?.(batch, tally);
    const isLast = isWidening && batch.searches?.some(({ search }) => isFinal(search));
    if (isLast || batch.violations.length + batch.faults.length > 0) ended.abort();
  }

  function startSearches(): void {
    while (!stop.aborted && running.size < runner.places) {
      // A search that the user has asked for starts even if the time is up, because a small one still completes.
      if (isWidening && secondsSince(started) > secondsMax) {
        stoppedBy = "time";
        return;
      }
      const run = nextSearch(
        plan,
        next,
        tally.searches.map(({ search }) => search),
        [...running.keys()],
      );
      if (run === null || run >= searchCount(plan)) return;
      next = run + 1;
      running.set(run, make(run));
    }
  }

  try {
    for (startSearches(); running.size > 0; startSearches()) await Promise.race(running.values());
  } finally {
    ended.abort();
  }
  if (signal.aborted) return { tally, stoppedBy: "interrupt" };
  return { tally, stoppedBy: tally.violationCount > 0 ? "bail" : stoppedBy };
}
