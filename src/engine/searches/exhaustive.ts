import type { AttemptOutcome, Job, Strategy } from "./strategy.ts";
import { generatedScenario } from "./timed-runs.ts";

/** The search of `verify` for a user's machine. Each run number stands for one set of bounds. */
export const exhaustive: Strategy = {
  name: "exhaustive",
  noun: "exploration",
  isAsync: true,
  roleIn: (_suite, { verification }) =>
    verification !== undefined && verification.worlds === undefined ? "main" : null,
  attempts: (job) => [{ make: () => exploreBounds(job) }],
};

async function exploreBounds(job: Job): Promise<AttemptOutcome> {
  const { suite, plan, run, goesOn, resume } = job;
  // Other campaigns do not load the explorer.
  const { runSearch } = await import("./exhaustive-search.ts");
  const { search, result, scenario } = await resume(() =>
    runSearch(suite, plan.verification!, run, generatedScenario({ ...job, run: 0 }), goesOn),
  );
  return { result, scenario: () => scenario, details: { searches: [{ run, search }] } };
}
