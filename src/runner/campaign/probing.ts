import { countOf, joinCounts } from "../../engine/checkers/obligations.ts";
import { type CampaignPlan, RUNS_UNBOUNDED } from "../../engine/harness/campaign/campaign.ts";
import type { AnySuite } from "../../engine/harness/suite/suite.ts";
import { timeLimit, unlessAborted } from "../abort.ts";
import { planProbe, withCounts } from "../probes/plan.ts";
import type { RunContext, SuiteOutcome } from "./suite-run.ts";

/** Probes the conditions of a suite that may still pass, and adds the counts to its outcome. */
export async function withProbedConditions(
  { pool, progress, signal, runSecondsMax }: RunContext,
  { suite, plan }: { readonly suite: AnySuite; readonly plan: CampaignPlan },
  outcome: SuiteOutcome,
): Promise<SuiteOutcome> {
  const { result, faults } = outcome;
  const runs = plan.runs === RUNS_UNBOUNDED ? result.runs : plan.runs;
  // All shards would measure the same.
  const probe = planProbe(suite, result.obligations, runs, plan.shard.index === 0 && runs > 0);
  if (probe === null) return outcome;
  if (result.violations.length + faults.length > 0 || signal.aborted) {
    // The suite cannot pass, and its report must not blame a condition that nobody has tried.
    const others = Object.entries(result.obligations ?? {}).filter(([key]) => !key.startsWith("property/empty-result"));
    return probe.empty.length === 0
      ? outcome
      : { ...outcome, result: { ...result, obligations: Object.fromEntries(others) } };
  }
  progress.begin(`${suite.name}: trying whether the properties can fail`);
  const task = pool
    .run("probe", { suite: suite.name, probe }, timeLimit(Math.max(runSecondsMax, 60)))
    .catch(({ message }: Error) =>
      joinCounts([
        ...probe.measured.map((id) => countOf("property/can-fail", id)),
        countOf("property/undoubted", `the conditions could not be tried on damaged states: ${message.split("\n")[0]}`),
      ]),
    );
  return { ...outcome, result: withCounts(result, (await unlessAborted(task, signal)) ?? undefined) };
}
