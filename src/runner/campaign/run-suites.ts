/** The shared runner: both `seatrial run` and the tests of `seatrial/vitest` get their result and verdict here. */
import type { CampaignPlan } from "../../engine/harness/campaign/campaign.ts";
import type { CampaignResult } from "../../engine/harness/results/result.ts";
import type { AnySuite } from "../../engine/harness/suite/suite.ts";
import { totalsOf } from "../../engine/harness/verdict/shards.ts";
import { decideVerdict } from "../../engine/harness/verdict/verdict.ts";
import { unlessAborted } from "../abort.ts";
import { projectPath } from "../failure-files.ts";
import type { CorpusEntry } from "../loader/corpus.ts";
import { refuseIgnoredEdits } from "../loader/edited-sources.ts";
import { RESULT_HEADER } from "../loader/project.ts";
import { withProbedConditions } from "./probing.ts";
import { type RunContext, runSuite, type Scope, type SuiteOutcome } from "./suite-run.ts";

/** The plan for one suite: its corpus and its generated runs. */
export interface SuitePlan {
  readonly suite: AnySuite;
  readonly plan: CampaignPlan;
  readonly corpus: readonly CorpusEntry[];
  /** A message for each saved failure or scenario that cannot run. Any such file leaves the suite undecided. */
  readonly unreadable: readonly string[];
  readonly scope?: Scope;
  /** The time limit of this suite, instead of that of the context. */
  readonly secondsMax?: number;
}

/** Runs suites one after the other: their corpus on `context.pool`, and their generated runs on `context.work`. */
export async function runSuites(plans: readonly SuitePlan[], context: RunContext): Promise<CampaignResult> {
  // The workers start meanwhile.
  refuseIgnoredEdits();
  const { pool, work, signal, coverage, replay } = context;
  const outcomes: SuiteOutcome[] = [];
  for (const { suite, plan, corpus, unreadable, scope, secondsMax = context.secondsMax } of plans) {
    // `verify` stops at the first violation of each suite, but goes on with the next suite.
    if (signal.aborted || (outcomes.at(-1)?.stoppedBy === "bail" && plan.verification === undefined)) break;
    context.progress.begin(`${suite.name}: starting`);
    // Ctrl-C in a terminal also kills the compilers that loading has started, so ignore a load that fails after an
    // interrupt.
    await unlessAborted(pool.load(suite.name), signal);
    if (signal.aborted) break;
    const timed = { ...context, secondsMax };
    outcomes.push(
      plan.verification?.given.length === 0
        ? await (await import("./search-and-sample.ts")).searchAndSample(timed, suite, plan)
        : await runSuite(timed, suite, plan, corpus, unreadable, scope),
    );
  }
  // Suites may share a condition, so no probe begins before the last suite has ended.
  for (const [i, outcome] of outcomes.entries()) outcomes[i] = await withProbedConditions(context, plans[i]!, outcome);
  context.progress.clear();
  const how = {
    ...replay,
    workers: work.threads ?? pool.workers,
    interrupted: signal.aborted,
    base: context.base?.label,
  };
  const result = campaignResultOf(plans, outcomes, how);
  if (coverage === undefined || outcomes.length === 0) return result;
  const suites = plans.map(({ suite }) => suite);
  return { ...result, ...(await coverage.listUnmeasured(suites, result)) };
}

type CampaignSettings = Pick<CampaignResult, "workers" | "interrupted"> &
  RunContext["replay"] & { readonly base?: CampaignResult["base"] | undefined };

/** The result of the suites that have run, with its totals and its verdict. */
export function campaignResultOf(
  plans: readonly SuitePlan[],
  outcomes: readonly SuiteOutcome[],
  { workers, interrupted, schedule, manifests, base }: CampaignSettings,
): CampaignResult {
  const { profile, seed, shard, searches, component } = plans[0]!.plan;
  const suites = outcomes.map(({ result }) => result);
  const reasons = [interrupted && "interrupt", ...outcomes.map(({ stoppedBy }) => stoppedBy)];
  return decideVerdict({
    ...RESULT_HEADER,
    ...totalsOf(suites),
    // A placeholder until the verdict is decided.
    verdict: "unknown",
    profile: profile.name,
    seed,
    shard,
    ...(schedule !== undefined && { schedule }),
    ...(searches !== undefined && { search: searches.join(", ") }),
    ...(component !== undefined && { component }),
    ...(manifests !== undefined && { manifests: projectPath(manifests) }),
    ...(base !== undefined && { base }),
    plannedSuites: plans.map(({ suite }) => suite.name),
    workers,
    interrupted,
    stoppedBy: (["interrupt", "bail", "time"] as const).find((reason) => reasons.includes(reason)) ?? null,
    suites,
    faults: outcomes.flatMap(({ faults }) => faults),
    reasons: [],
  });
}
