/** Finds the first event in which two runs of a scenario differ. */
import { clearAllCaches } from "../../simulator/lru-cache.ts";
import { firstDifference, renderLine, type TraceLine, TraceRecorder } from "../../simulator/trace.ts";
import type { Scenario } from "../suite/scenario.ts";
import type { AnySuite } from "../suite/suite.ts";
import { runScenario } from "./run.ts";

/** The maximum number of times to repeat a nondeterministic run in order to find where it differs. */
const DIFFERENCE_TRIES = 8;

/** A message with the first difference between two runs of the same scenario. */
export function describeDifference(suite: AnySuite, scenario: Scenario): string {
  const opening = "not deterministic: the same scenario, run twice, gave two hashes";
  const first = linesOf(suite, scenario);
  for (let i = 0; i < DIFFERENCE_TRIES; i++) {
    const found = firstDifference(first, linesOf(suite, scenario));
    if (found === null) continue;
    const { left, right } = found;
    return [
      `${opening}. The first difference is event ${(left ?? right)!.event}:`,
      `  once:  ${left === undefined ? "(the run had ended)" : renderLine(left).trim()}`,
      `  again: ${right === undefined ? "(the run had ended)" : renderLine(right).trim()}`,
    ].join("\n");
  }
  return `${opening}. ${DIFFERENCE_TRIES} more runs were the same: the difference is rare, or depends on the runs before`;
}

function linesOf(suite: AnySuite, scenario: Scenario): readonly TraceLine[] {
  clearAllCaches();
  const trace = new TraceRecorder();
  try {
    runScenario(suite, scenario, { trace });
  } catch {
    // Ignore the error, because the lines before it can still be compared.
  }
  return trace.lines;
}
