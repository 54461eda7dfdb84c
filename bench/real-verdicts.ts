/** Runs the same generated scenarios on the models and on Kubernetes' real components, and compares the verdicts. */
import { scenarioOf } from "../src/engine/harness/campaign/campaign.ts";
import type { RealComponents } from "../src/engine/harness/edits/variant.ts";
import { runScenario } from "../src/engine/harness/run/run.ts";
import type { Scenario } from "../src/engine/harness/suite/scenario.ts";
import { findingsForWorkers, loadFindings } from "../src/runner/bugs/known-findings.ts";
import { PatchedSuites } from "../src/runner/loader/patched-suites.ts";
import { ViolationAttributor } from "../src/runner/tasks/attribution.ts";
import { tuneV8For } from "../src/runner/workers/v8-flags.ts";
import type { Figure } from "./figures.ts";

const SUITE = process.env["SEATRIAL_BENCH_SUITE"] ?? "control-plane";

async function sideOf(real: readonly RealComponents[]) {
  const patched = new PatchedSuites([], real);
  const suite = await patched.suite(SUITE);
  const attributor = new ViolationAttributor(patched, SUITE, findingsForWorkers(loadFindings([suite])), null);
  let cpuUs = 0;
  return {
    suite,
    seconds: () => cpuUs / 1e6,
    /** Returns the verdict that a campaign would give the run, its first violation, and the cause of that. */
    async run(scenario: Scenario) {
      const before = process.cpuUsage();
      const { verdict } = runScenario(suite, scenario);
      const { user, system } = process.cpuUsage(before);
      cpuUs += user + system;
      if (verdict.kind !== "violated") return { verdict: verdict.kind, property: null, text: verdict.kind };
      const { property, explanation } = verdict.violation;
      const cause = await attributor.attribute(scenario, verdict.violation);
      if (cause.kind === "known") return { verdict: "holds", property, text: `known: ${cause.findings.join(", ")}` };
      return { verdict: property, property, text: `NEW: ${property}: ${explanation}` };
    },
  };
}

/** Prints each run that has a violation on either side. */
export async function realVerdicts(): Promise<readonly Figure[]> {
  const seed = Number(process.env["SEATRIAL_BENCH_SEED"] ?? 1);
  const runs = Number(process.env["SEATRIAL_BENCH_RUNS"] ?? 500);
  const models = await sideOf([]);
  const real = await sideOf([{ suite: SUITE }]);
  tuneV8For(real.suite);
  let same = 0;
  let alike = 0;
  for (let run = 0; run < runs; run++) {
    const scenario = scenarioOf(models.suite, { seed, profile: models.suite.profiles["quick"]! }, run);
    const one = await models.run(scenario);
    const two = await real.run(scenario);
    if (one.verdict === two.verdict) same++;
    if (one.property === two.property) alike++;
    if (one.text !== "holds" || two.text !== "holds") console.error(`run ${run}: real ${two.text}; models ${one.text}`);
  }
  const shareOf = (count: number, what: string) => ({
    value: (100 * count) / runs,
    unit: "%",
    note: `${count} of ${runs} generated runs of seed ${seed} ${what}`,
  });
  return [
    { name: "real-verdicts", ...shareOf(same, "get the same verdict; a known finding is no violation") },
    { name: "real-verdicts strict", ...shareOf(alike, "violate the same property first, or none") },
    {
      name: "real-verdicts cost",
      value: real.seconds() / models.seconds(),
      unit: "times",
      note: `${(real.seconds() / runs).toFixed(2)} CPU s a run`,
    },
  ];
}
