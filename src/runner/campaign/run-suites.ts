/** The shared runner: both `seatrial run` and the tests of `seatrial/vitest` get their result and verdict here. */

import { performance } from "node:perf_hooks";
import { countOf } from "../../engine/checkers/obligations.ts";
import type { CampaignPlan } from "../../engine/harness/campaign/campaign.ts";
import type { CampaignResult } from "../../engine/harness/results/result.ts";
import type { AnySuite } from "../../engine/harness/suite/suite.ts";
import { totalsOf } from "../../engine/harness/verdict/shards.ts";
import { decideVerdict } from "../../engine/harness/verdict/verdict.ts";
import { RESULT_HEADER } from "../files/result-header.ts";
import { refuseIgnoredEdits } from "../loader/edited-sources.ts";
import { propertiesToProbe, withCounts } from "../probes/plan.ts";
import type { CorpusEntry } from "../scenarios/corpus.ts";
import { projectPath } from "../scenarios/failure-files.ts";
import type { SuiteHome } from "../scenarios/failure-owner.ts";
import { timeLimit, unlessAborted } from "../tasks/abort.ts";
import { secondsSince } from "../workers/progress.ts";
import { localBackend } from "./batches.ts";
import { runSideBySide } from "./side-by-side.ts";
import { type RunContext, runSuite, type Scope, type SuiteOutcome } from "./suite-run.ts";

/** The plan for one suite: its corpus and its generated runs. */
export interface SuitePlan {
  readonly suite: AnySuite;
  readonly plan: CampaignPlan;
  readonly corpus: readonly CorpusEntry[];
  /** A message for each saved failure or scenario that cannot run. Any such file leaves the suite undecided. */
  readonly unreadable: readonly string[];
  readonly scope?: Scope;
  readonly home?: SuiteHome | undefined;
  /** The time limit of this suite's searches, if the command has none. */
  readonly secondsMax?: number;
}

/** Runs suites: their corpus on `context.pool`, and their generated runs on `context.work`. */
export async function runSuites(plans: readonly SuitePlan[], context: RunContext): Promise<CampaignResult> {
  // The workers start meanwhile.
  refuseIgnoredEdits();
  const { pool, work, signal, coverage, replay } = context;
  const areTogether = fitSideBySide(plans, context);
  if (areTogether) {
    context.progress.begin("loading the suites in the workers");
    for (const { suite } of plans) if (!signal.aborted) await unlessAborted(pool.load(suite.name), signal);
  }
  const started = performance.now();
  const outcomes = await (areTogether ? runTogether : runInTurn)(plans, context);
  const seconds = secondsSince(started);
  // Suites may share a condition, so no trial begins before the last suite has ended.
  for (const [i, outcome] of outcomes.entries()) {
    const planned = plans.find(({ suite }) => suite.name === outcome.result.suite)!;
    outcomes[i] = await withProbedConditions(context, planned, outcome);
  }
  context.progress.clear();
  const how = {
    ...replay,
    workers: work.threads ?? pool.workers,
    interrupted: signal.aborted,
    base: context.base?.label,
  };
  const summed = campaignResultOf(plans, outcomes, how);
  // Suites that ran side by side have shared their time.
  const result = { ...summed, wallSeconds: Math.min(summed.wallSeconds, seconds) };
  if (coverage === undefined || outcomes.length === 0) return result;
  const suites = plans.map(({ suite }) => suite);
  return { ...result, ...(await coverage.listUnmeasured(suites, result)) };
}

async function runInTurn(plans: readonly SuitePlan[], context: RunContext): Promise<SuiteOutcome[]> {
  const { pool, signal } = context;
  const outcomes: SuiteOutcome[] = [];
  for (const [i, planned] of plans.entries()) {
    const { suite, plan } = planned;
    // `verify` stops at the first violation of each suite, but goes on with the next suite.
    if (signal.aborted || (outcomes.at(-1)?.stoppedBy === "bail" && plan.verification === undefined)) break;
    context.progress.begin(`${suite.name}: loading it in the workers`);
    // Ctrl-C in a terminal also kills the compilers that loading has started, so ignore a load that fails after an
    // interrupt.
    const deadline = context.deadline.followedBy(plans.length - i - 1);
    if (!deadline.isOver) await unlessAborted(unlessAborted(pool.load(suite.name), signal), deadline.signal());
    if (signal.aborted) break;
    const run =
      plan.verification?.given.length === 0 ? (await import("./search-and-sample.ts")).searchAndSample : runSuite;
    outcomes.push(await run({ ...context, deadline }, planned));
  }
  return outcomes;
}

/** Whether the suites are very short, and no option depends on their order, or gives each of them all workers. */
function fitSideBySide(plans: readonly SuitePlan[], context: RunContext): boolean {
  const { pool, work, bail, coverage, base, deadline } = context;
  if (bail || Number.isFinite(deadline.secondsLeft) || (coverage ?? base ?? work.threads) !== undefined) return false;
  const areShort = plans.every(({ plan }) => plan.profile.name === "start" && plan.runs <= plan.profile.runs);
  return areShort && plans.length > 1 && pool.workers > 1;
}

async function runTogether(plans: readonly SuitePlan[], context: RunContext): Promise<SuiteOutcome[]> {
  const { pool, signal } = context;
  let done = 0;
  const showDone = () => context.progress.begin(`${done} of ${plans.length} suites done`);
  showDone();
  // The suites with many short runs go last, because several workers can share those evenly.
  const ordered = plans.toSorted((a, b) => a.plan.runs - b.plan.runs);
  const outcomes = await runSideBySide(ordered, pool, signal, async (planned, share) => {
    const outcome = await context.progress.withPart((progress) =>
      runSuite({ ...context, progress, pool: share, work: localBackend(share) }, planned),
    );
    done++;
    showDone();
    return outcome;
  });
  return plans.flatMap((plan) => outcomes[ordered.indexOf(plan)] ?? []);
}

/** Tries the conditions of a suite that may still pass, and adds the counts to its outcome. */
async function withProbedConditions(
  { pool, progress, signal, runSecondsMax }: RunContext,
  { suite, plan }: SuitePlan,
  outcome: SuiteOutcome,
): Promise<SuiteOutcome> {
  const { result, faults } = outcome;
  const ids = propertiesToProbe(suite);
  // All shards would find the same.
  if (ids.length === 0 || plan.shard.index > 0 || result.violations.length + faults.length > 0) return outcome;
  const without = (cause: string) => withCounts(result, countOf("property/probed", cause));
  // This suite is undecided anyway, but its merge with other shards would not be.
  if (outcome.stoppedBy === "time" && result.runs === 0)
    return plan.shard.of > 1 ? { ...outcome, result: without("the time was up") } : outcome;
  // A suite does not hold before its conditions have been tried.
  const unfinished = { ...result, interrupted: true };
  if (signal.aborted) return { ...outcome, result: unfinished };
  progress.begin(`${suite.name}: trying whether the properties can fail`);
  const task = pool.run("probe", { suite: suite.name, ids }, timeLimit(Math.max(runSecondsMax, 60))).then(
    (counts) => withCounts(result, counts),
    ({ message }: Error) => without(message.split("\n")[0]!),
  );
  return { ...outcome, result: (await unlessAborted(task, signal)) ?? unfinished };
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
