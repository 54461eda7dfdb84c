import type { Call, LinearizabilityVerdict, SearchBounds, SequentialModel } from "./history.ts";
import { DirectSearch } from "./linearizability/direct-search.ts";
import { buildEvidence } from "./linearizability/evidence.ts";
import { indexPartition } from "./linearizability/indexed-partition.ts";
import { MemoryBudget } from "./linearizability/memory.ts";
import { LinearizabilitySearch, SEARCH_OPTIONS } from "./linearizability/search.ts";
import { type PartitionEvents, partitionEvents } from "./linearizability/timeline.ts";

/**
 * The default limits of a search, chosen for a machine with 2 GiB of memory. With these, one partition takes about half
 * a minute at most.
 */
export const DEFAULT_BOUNDS: SearchBounds = { stepsMax: 500_000_000, memoryBytesMax: 768 * 2 ** 20 };

/**
 * How many model steps the linearizability search spends on each independent key (partition) in its first round. Each
 * further round gives the undecided keys twice as many.
 */
const STEPS_FIRST = 1 << 12;
/** The step limit of the extra search that looks for a better counterexample. */
const STEPS_EVIDENCE = 1 << 20;
const MEMORY_EVIDENCE = 64 * 2 ** 20;
/**
 * The number of model steps that the linearizability search takes between two checks of its time limit (the `expired`
 * callback).
 */
const STEPS_PER_TIME_CHECK = 1 << 16;

/**
 * Checks whether some order of the calls respects their real-time order and lets the model give every recorded response
 * (Herlihy and Wing 1990).
 *
 * A short attempt with plain backtracking linearizes most partitions. The others are searched in rounds, smallest
 * first, and each round is twice as long as the previous one. A hard partition therefore cannot hide a violation in
 * another. The verdict is `unknown` only if a limit was reached and no violation was found. The counterexample depends
 * only on the history and the limits.
 *
 * Throws an Error if the history is malformed: times are equal or out of order, or calls of one process overlap.
 */
export function checkLinearizability<State, Op>(
  model: SequentialModel<State, Op>,
  calls: readonly Call<Op>[],
  bounds: SearchBounds = DEFAULT_BOUNDS,
): LinearizabilityVerdict<Op> {
  const memory = new MemoryBudget(bounds.memoryBytesMax);
  const partitions = partitionEvents(model, calls).sort((a, b) => a.events.length - b.events.length);
  const direct = new DirectSearch(model, calls, bounds.stepsMax);
  let undecided: (PartitionEvents | LinearizabilitySearch)[] = partitions;
  let stepsLeft = bounds.stepsMax;
  let gaveUp: string | null = null;
  for (let turn = STEPS_FIRST; undecided.length > 0; turn *= 2) {
    const running: LinearizabilitySearch[] = [];
    for (const partition of undecided) {
      if (bounds.expired?.()) return { kind: "unknown", reason: "not decided within the time" };
      if (!(partition instanceof LinearizabilitySearch) && direct.linearizes(partition)) continue;
      const search =
        partition instanceof LinearizabilitySearch
          ? partition
          : new LinearizabilitySearch(model, indexPartition(model, calls, partition), memory);
      const stepsBefore = search.steps;
      let progress = search.run(Math.min(turn, STEPS_PER_TIME_CHECK, stepsLeft));
      for (;;) {
        const steps = search.steps - stepsBefore;
        if (progress !== "running" || steps >= turn) break;
        if (steps >= stepsLeft) return { kind: "unknown", reason: `not decided within ${bounds.stepsMax} steps` };
        if (bounds.expired?.()) return { kind: "unknown", reason: "not decided within the time" };
        progress = search.run(Math.min(turn - steps, STEPS_PER_TIME_CHECK, stepsLeft - steps));
      }
      stepsLeft -= search.steps - stepsBefore;
      if (progress === "notLinearizable")
        return {
          kind: "notLinearizable",
          evidence: buildEvidence(model, calls, search.problem, furthestOf(model, search), search.refuted),
        };
      if (progress === "running") running.push(search);
      else search.release();
      if (progress === "outOfMemory") gaveUp ??= `not decided within ${bounds.memoryBytesMax} bytes of memory`;
    }
    undecided = running;
  }
  return gaveUp === null ? { kind: "linearizable" } : { kind: "unknown", reason: gaveUp };
}

/**
 * Returns the sequence of calls, as chosen by a failed search, that linearizes the longest prefix of the history, for
 * the counterexample. A search that pruned dead ends by looking ahead may have missed a longer prefix, so this then
 * runs a bounded search without lookahead and takes the better result.
 */
function furthestOf<State, Op>(model: SequentialModel<State, Op>, search: LinearizabilitySearch): readonly number[] {
  const way = search.way();
  if (!search.lookedAhead) return way.choices;
  search.release();
  const options = { ...SEARCH_OPTIONS, deadEndsEasy: Number.POSITIVE_INFINITY };
  const blind = new LinearizabilitySearch(model, search.problem, new MemoryBudget(MEMORY_EVIDENCE), options);
  blind.run(STEPS_EVIDENCE);
  const other = blind.way();
  return other.frontier > way.frontier ? other.choices : way.choices;
}
