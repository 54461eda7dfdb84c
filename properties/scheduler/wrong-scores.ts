/** Finds the plugin behind a wrong score. This only words a violation, and never decides one. */
import { cycleOf } from "../../models/scheduler/framework/cycle.ts";
import { type PluginScores, scored } from "../../models/scheduler/framework/scoring.ts";
import { nodeNamed } from "../../models/scheduler/framework/snapshot.ts";
import { SchedulerTurn } from "../../models/scheduler/turn.ts";
import { describeMismatch, findMismatch } from "../../src/engine/checkers/mismatch.ts";
import type { Decided } from "./decisions.ts";

/**
 * Describes the first wrong score of a decision, or returns null. If the plugin is not known, it lists the expected
 * score of each one.
 *
 * @param expected the weighted scores of each plugin, in the order of the decision's nodes
 */
export function describeWrongScore(
  decided: Decided,
  expected: Readonly<Record<string, readonly number[]>>,
): string | null {
  const { scores } = decided.decision;
  const totalOf = (i: number) => Object.values(expected).reduce((sum, own) => sum + own[i]!, 0);
  const at = scores.findIndex(({ total }, i) => total !== totalOf(i));
  if (at < 0) return null;
  const { node, total } = scores[at]!;
  const plugins = pluginScoresOf(decided);
  if (plugins !== null)
    for (const [name, own] of Object.entries(expected)) {
      const actual = plugins.find(({ plugin }) => plugin === name);
      const wrong = findMismatch(name, own[at], actual ? actual.weight * actual.normalised[at]! : 0);
      if (wrong !== null) return `${node} has the wrong weighted score of ${wrong}`;
    }
  const lead = plugins === null ? "the plugins should give" : "each plugin is right, and their weighted scores are";
  const terms = Object.entries(expected).map(([name, own]) => `${name} ${own[at]}`);
  return `${node} has the wrong ${describeMismatch("total score", totalOf(at), total)} (${lead} ${terms.join(", ")})`;
}

/**
 * A decision has only the totals, so this runs the model's plugins again. Returns null unless they give the same totals,
 * which need not be so for the real scheduler.
 */
function pluginScoresOf({ decision, state, nowUs, wall }: Decided): readonly PluginScores[] | null {
  const turn = new SchedulerTurn({ now: nowUs, wall }, state);
  const profile = turn.profileFor(decision.schedulerName);
  if (profile === null) return null;
  const cycle = cycleOf(profile, turn.listers(), decision.snapshot, decision.pod);
  const { plugins, totals } = scored(
    profile,
    cycle,
    decision.scores.map(({ node }) => nodeNamed(cycle.snapshot, node)!),
  );
  return decision.scores.every(({ total }, i) => total === totals[i]) ? plugins : null;
}
