/** The work that the variations of all comparisons of a suite may take. It counts events, and so no machine's speed. */
import {
  type BatchResult,
  type CampaignPlan,
  RUNS_UNBOUNDED,
  runCount,
} from "../../../engine/harness/campaign/campaign.ts";

/** The share of the campaign's events that variations may add. */
const SHARE = 0.4;
/** Even a tiny campaign can afford this many events, or else this many runs. */
const LEAST = { events: 30_000, runs: 24 };
/** Starting a run and passing it between processes takes about as long as this many events. */
const EVENTS_PER_START = 100;

export class ComparisonBudget {
  readonly #plannedRuns: number;
  readonly #shards: number;
  /** The events of each run that has ended, by its position in the shard. */
  readonly #eventsOfRuns: number[] = [];
  readonly #made = { runs: 0, events: 0 };
  readonly #spent = { runs: 0, events: 0 };

  constructor(plan: CampaignPlan) {
    this.#plannedRuns = plan.runs === RUNS_UNBOUNDED ? 0 : runCount(plan);
    this.#shards = plan.shard.of;
  }

  /** Records runs of the campaign, which may end in any order. A run that was cut short may be recorded again. */
  record(runs: BatchResult["hashes"]): void {
    for (const { run, events } of runs) {
      const position = Math.floor(run / this.#shards);
      if (position < this.#made.runs) this.#made.events += events - (this.#eventsOfRuns[position] ?? 0);
      this.#eventsOfRuns[position] = events;
    }
  }

  /**
   * Estimates the events of all planned runs from the runs up to this one, which must have ended. Later runs do not
   * count, because it depends on the workers which of them have ended.
   */
  earnUpTo(run: number): void {
    const made = this.#made;
    const count = Math.min(Math.floor(run / this.#shards) + 1, this.#eventsOfRuns.length);
    for (; made.runs < count; made.runs++) made.events += (this.#eventsOfRuns[made.runs] ?? 0) + EVENTS_PER_START;
  }

  /** Counts the run of a variation. */
  spend(events: number): void {
    this.#spent.runs++;
    this.#spent.events += events + EVENTS_PER_START;
  }

  /** Whether less than this part of the budget is spent. */
  isBelow(part: number): boolean {
    const planned = this.#made.events * Math.max(1, this.#plannedRuns / Math.max(this.#made.runs, 1));
    const { runs, events } = this.#spent;
    return runs < part * LEAST.runs || events < part * Math.max(LEAST.events, SHARE * planned);
  }
}
