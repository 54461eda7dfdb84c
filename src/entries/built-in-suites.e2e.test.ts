import { expect, test } from "vitest";
import { type CampaignPlan, type FoundViolation, runNumbersOf } from "../engine/harness/campaign/campaign.ts";
import type { AnySuite } from "../engine/harness/suite/suite.ts";
import { runBatch } from "../engine/searches/batch.ts";
import { findingsForWorkers, loadFindings } from "../runner/bugs/known-findings.ts";
import { WorkerPool } from "../runner/workers/pool.ts";
import { SUITES } from "./built-in-suites.ts";

/** A run of a cluster takes over a hundred times as long as one of Raft. */
const RUNS: Readonly<Record<string, number>> = { raft: 20, store: 10, "control-plane": 1, scheduler: 1, network: 1 };

/** The violations that no known finding explains. */
async function unexplained(suite: AnySuite, violations: readonly FoundViolation[]): Promise<readonly string[]> {
  if (violations.length === 0) return [];
  const pool = new WorkerPool({ workers: 1, suites: [], findings: findingsForWorkers(loadFindings([suite])) });
  try {
    const left: string[] = [];
    for (const { run, scenario, violation } of violations)
      if ((await pool.run("explain", { suite: suite.name, scenario, violation })) === null)
        left.push(`run ${run}: ${violation.property}: ${violation.explanation}`);
    return left;
  } finally {
    await pool.close();
  }
}

test.each(SUITES.map((suite) => [suite.name, suite] as const))(
  "a short campaign of %s injects faults, reaches situations, and holds",
  async (name, suite) => {
    const runs = RUNS[name]!;
    const plan: CampaignPlan = {
      suite: name,
      profile: suite.profiles["smoke"]!,
      seed: 1,
      runs,
      shard: { index: 0, of: 1 },
    };
    const { sums, violations, unknown, faults } = runBatch(suite, plan, runNumbersOf(plan));
    expect({ runs: sums.runs, unknown, faults }).toEqual({ runs, unknown: [], faults: [] });
    expect(await unexplained(suite, violations)).toEqual([]);
    expect(Object.keys(sums.struck).length).toBeGreaterThan(1);
    expect(Object.keys(sums.reached).length).toBeGreaterThan(1);
    expect(sums.excused).toBeLessThan(runs);
  },
);
