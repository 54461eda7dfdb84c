import type { AttemptOutcome, Job, Strategy } from "./strategy.ts";
import { generatedScenario } from "./timed-runs.ts";

/** Other campaigns do not load the explorer. */
const load = () => import("./exhaustive-search.ts");

/** The search of `verify` for a user's machine. Each run number stands for one set of bounds. */
export const exhaustive: Strategy = {
  name: "exhaustive",
  noun: "exploration",
  lacks: ["virtualUs", "faults"],
  isAsync: true,
  load,
  roleIn: (_suite, { verification }) =>
    verification !== undefined && verification.worlds === undefined ? "main" : null,
  attempts: (job) => [{ make: () => exploreBounds(job) }],
};

async function exploreBounds(job: Job): Promise<AttemptOutcome> {
  const { suite, plan, run, goesOn, resume } = job;
  const { runSearch } = await load();
  const { search, result, scenario } = await resume(() =>
    runSearch(suite, plan.verification!, run, generatedScenario({ ...job, run: 0 }), goesOn),
  );
  return { result, scenario: () => scenario, details: { searches: [{ run, search }] } };
}
