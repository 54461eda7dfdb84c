import { expect, test } from "vitest";
import { type Bounds, limitOf, type Search } from "../../engine/explorer/types.ts";
import { type BatchResult, joinBatches } from "../../engine/harness/campaign/campaign.ts";
import { plannedSearch, type SearchPlan } from "../../engine/harness/campaign/search-plan.ts";
import { internalErrorResult } from "../workers/batch-runner.ts";
import { runSearches } from "./searches.ts";

const WIDENING: SearchPlan = { given: [], widened: ["timers", "crashes"], bytesMax: 1 };
const OPTIONS = { signal: new AbortController().signal, secondsMax: 10 };

/** The search of a machine in which three timers and two crashes can happen, each of which triples the states. */
function searchOf(plan: SearchPlan, run: number): BatchResult {
  const { bounds, statesMax } = plannedSearch(plan, run);
  const most = { timers: 3, crashes: 2 };
  const cutBy = (["timers", "crashes"] as const).filter((name) => limitOf(bounds[name]) < most[name]);
  const states = 1000 * 3 ** (Math.min(limitOf(bounds.timers), 3) + Math.min(limitOf(bounds.crashes), 2));
  const end = states > statesMax ? "size" : "complete";
  const rest = { transitions: 0, depth: 0, unjudged: [], remarks: [] };
  const search: Search = {
    bounds,
    end,
    states: Math.min(states, statesMax + 1),
    cutBy: bounds.deviations === undefined ? cutBy : [...cutBy, "deviations"],
    ...rest,
  };
  return { ...joinBatches([]), searches: [{ run, search }] };
}

test.each([1, 2, 8])("widening with %i places goes on until no bound cuts the search", async (places) => {
  const make = async ([run]: readonly number[]) => {
    // Let later searches overtake earlier ones.
    for (let i = 0; i < 20 - (run! % 7) * 3; i++) await Promise.resolve();
    return searchOf(WIDENING, run!);
  };
  const { tally, stoppedBy } = await runSearches({ places, batchRuns: 1, make }, WIDENING, OPTIONS);
  const all = tally.searches.map(({ search }) => search).filter(({ end }) => end === "complete");
  const complete = all.filter(({ bounds }) => bounds.deviations === undefined);
  expect(all.length).toBeGreaterThan(complete.length);
  expect(stoppedBy).toBeNull();
  expect(complete.some(({ cutBy }) => cutBy.length === 0)).toBe(true);
  expect(new Set(complete.map(({ bounds }) => `${bounds.timers} ${bounds.crashes}`)).size).toBe(complete.length);
  if (places === 1) expect(complete).toHaveLength(4 * 3);
});

test("an error stops an earlier search that would never end", async () => {
  const given: Partial<Bounds>[] = [{ timers: "unlimited" }, { timers: 1 }, { timers: 2 }];
  const started: number[] = [];
  const make = async ([run]: readonly number[], stop: AbortSignal) => {
    started.push(run!);
    if (run === 1) return internalErrorResult(run, "mistake");
    return new Promise<null>((resolve) => stop.addEventListener("abort", () => resolve(null)));
  };
  const { tally } = await runSearches({ places: 2, batchRuns: 1, make }, { ...WIDENING, given }, OPTIONS);
  expect([started, tally.faults.length]).toEqual([[0, 1], 1]);
});
