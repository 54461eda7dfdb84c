import { type BatchResult, type CampaignPlan, joinBatches, type ObservedRun } from "../../engine/harness/campaign.ts";
import type { Parent } from "../../engine/harness/guided/mutate.ts";
import { ScenarioPool } from "../../engine/harness/guided/pool.ts";
import type { Scenario } from "../../engine/harness/scenario.ts";
import type { BatchRunner } from "./batch-runner.ts";

/**
 * The number of runs in one round of guided search, which learns from finished runs one round at a time to choose the
 * scenarios to mutate. Changing it changes the runs of every guided campaign.
 */
const ROUND_RUNS = 32;

/**
 * Runs guided search for one campaign: chooses the earlier scenario (parent) that a run mutates. Runs are grouped into
 * rounds, and the parents in a round depend only on the rounds before the previous one. So the runs do not depend on
 * the number of workers, and up to two rounds can be in progress at once.
 */
export class Guide {
  readonly #plan: CampaignPlan;
  readonly #pool: ScenarioPool;
  readonly #kept: readonly Scenario[];
  /**
   * The earlier scenario (parent) that each run of guided search mutates, by run number. An entry is kept while its run
   * has not ended, or if a report may ask for its scenario.
   */
  readonly #parents = new Map<number, Parent>();
  /**
   * The results of finished runs, held until their whole round has finished. Null for a run that ended with an error.
   */
  readonly #ended = new Map<number, ObservedRun | null>();
  /**
   * The number of runs for which guided search has already decided which earlier scenario, if any, they mutate. Later
   * runs have to wait.
   */
  #planned = 0;
  /** The number of the last run that counts. With `bail`, later runs are discarded. */
  #lastRun = Number.POSITIVE_INFINITY;
  readonly #waiting: (() => void)[] = [];

  /** @param kept scenarios from an earlier campaign. Every second run repeats one of them, until none are left */
  constructor(plan: CampaignPlan, kept: readonly Scenario[] = []) {
    this.#plan = plan;
    this.#pool = new ScenarioPool(plan.seed);
    this.#kept = kept;
    this.#planRound();
    this.#planRound();
  }

  /**
   * Ends guided search: adds the last runs to the pool of scenarios that did something new. Returns the scenarios to
   * keep for the next campaign, including those from an earlier campaign that this one did not get to.
   */
  finish(): readonly Scenario[] {
    const learned = this.#planned - 2 * ROUND_RUNS;
    const rest = [...this.#ended].sort(([one], [other]) => one - other);
    for (const [, observed] of rest) if (observed !== null) this.#pool.add(observed.scenario, observed.behaviours);
    this.#ended.clear();
    return [...this.#pool.scenarios, ...this.#kept.slice(Math.floor((learned + rest.length) / 2))];
  }

  /**
   * Returns the campaign plan together with the earlier scenarios (parents) that these runs mutate, so that a worker
   * can generate their scenarios.
   */
  planOf(runs: readonly number[]): CampaignPlan {
    const parents = runs.flatMap((run) => (this.#parents.has(run) ? [[run, this.#parents.get(run)!] as const] : []));
    return { ...this.#plan, parents: new Map(parents) };
  }

  /**
   * Returns a batch runner for the guided campaign, which delegates to the runners that `runnerOf` creates for each
   * plan.
   */
  runner(runnerOf: (plan: CampaignPlan) => BatchRunner, bail: boolean): BatchRunner {
    const make = async (runs: readonly number[], giveUp: AbortSignal) => {
      const parts: BatchResult[] = [];
      for (let left = runs; left.length > 0; ) {
        await this.#parentsOf(left[0]!, giveUp);
        if (giveUp.aborted) return null;
        if (left[0]! > this.#lastRun) break;
        const ready = left.filter((run) => run < this.#planned);
        left = left.slice(ready.length);
        const batch = await runnerOf(this.planOf(ready)).make(ready, giveUp);
        if (batch === null) return null;
        if (bail) for (const { run } of batch.violations) this.#lastRun = Math.min(this.#lastRun, run);
        this.#learn(batch);
        parts.push({ ...batch, observed: [] });
      }
      return joinBatches(parts);
    };
    return { places: runnerOf(this.#plan).places, batchRuns: null, batchRunsMax: ROUND_RUNS / 2, make };
  }

  async #parentsOf(run: number, giveUp: AbortSignal): Promise<void> {
    while (run >= this.#planned && run <= this.#lastRun && !giveUp.aborted)
      await new Promise<void>((resolve) => {
        const wake = () => {
          giveUp.removeEventListener("abort", wake);
          resolve();
        };
        giveUp.addEventListener("abort", wake);
        this.#waiting.push(wake);
      });
  }

  #learn({ observed = [], faults, unknown }: BatchResult): void {
    const reported = new Set([...faults, ...unknown].map(({ run }) => run));
    for (const { run } of faults) this.#ended.set(run, null);
    for (const one of observed) {
      this.#ended.set(one.run, one);
      if (!reported.has(one.run)) this.#parents.delete(one.run);
    }
    for (let round = this.#oldestRound(); round.every((run) => this.#ended.has(run)); round = this.#oldestRound()) {
      for (const run of round) {
        const ended = this.#ended.get(run)!;
        if (ended !== null) this.#pool.add(ended.scenario, ended.behaviours);
        this.#ended.delete(run);
      }
      this.#planRound();
    }
    for (const wake of this.#waiting.splice(0)) wake();
  }

  #oldestRound(): readonly number[] {
    return Array.from({ length: ROUND_RUNS }, (_, i) => this.#planned - 2 * ROUND_RUNS + i);
  }

  #planRound(): void {
    for (const end = this.#planned + ROUND_RUNS; this.#planned < end; this.#planned++) {
      const run = this.#planned;
      const kept = run % 2 === 1 ? this.#kept[(run - 1) / 2] : undefined;
      const parent = kept === undefined ? this.#pool.parentOf(run) : { scenario: kept, atMs: null };
      if (parent !== null) this.#parents.set(run, parent);
    }
  }
}
