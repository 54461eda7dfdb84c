/** Makes the attempts of all searches for some run numbers of a campaign. */
import type { BatchResult, CampaignPlan } from "../harness/campaign/campaign.ts";
import type { AnySuite } from "../harness/suite/suite.ts";
import { Pipeline, type PipelineOptions } from "./pipeline.ts";
import { type ChosenSearch, searchesOf } from "./strategies.ts";

export type RunBatchOptions = Omit<PipelineOptions, "attributor" | "resume">;

/** Executes some runs of a campaign at once. It applies no known findings, and omits the asynchronous searches. */
export function runBatch(
  suite: AnySuite,
  plan: CampaignPlan,
  runs: readonly number[],
  options: RunBatchOptions = {},
  searches: readonly ChosenSearch[] = searchesOf(suite, plan),
): BatchResult {
  const omitted = "a synchronous call cannot make this search";
  const own = searches.map(({ strategy, row }) => ({ strategy, row: strategy.isAsync ? { omitted, ...row } : row }));
  const step = new Pipeline(suite, plan, own, options).make(runs).next();
  if (step.done !== true) throw new Error("a search has returned a promise, but does not set isAsync");
  return step.value;
}

/** Executes some runs of a campaign with these searches, and finds the origin of each violation. */
export async function runAttributedBatch(
  suite: AnySuite,
  plan: CampaignPlan,
  runs: readonly number[],
  options: PipelineOptions & Required<Pick<PipelineOptions, "attributor" | "resume">>,
  searches: readonly ChosenSearch[],
): Promise<BatchResult> {
  const { resume } = options;
  for (const { strategy } of searches) await strategy.load?.();
  const steps = new Pipeline(suite, plan, searches, options).make(runs);
  let step = await resume(() => steps.next());
  while (step.done !== true)
    step = await step.value.then(
      (value) => resume(() => steps.next(value)),
      (error) => resume(() => steps.throw(error)),
    );
  return step.value;
}
