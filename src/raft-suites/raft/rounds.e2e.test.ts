import { afterAll, expect, test } from "vitest";
import { scenarioOf } from "../../engine/harness/campaign/campaign.ts";
import { screenedRunsOf } from "../../engine/searches/rounds.ts";
import { searchesOf } from "../../engine/searches/strategies.ts";
import { bugNamed, loadCatalogue, patchedBug } from "../../runner/bugs/catalogue.ts";
import { WorkerPool } from "../../runner/workers/pool.ts";
import { raftRounds } from "./rounds.ts";
import type { RaftScenario } from "./scenario.ts";
import { raftSuite } from "./suite.ts";

const profile = raftSuite.profiles.quick!;
const plan = { suite: "raft", profile, seed: 1, runs: profile.runs, shard: { index: 0, of: 1 } };
const pool = new WorkerPool({ workers: 1, suites: [] });
afterAll(() => pool.close());

test("a default campaign searches by rounds, and a short one only if it is asked to", () => {
  const hasRounds = (more: object) =>
    searchesOf(raftSuite, { ...plan, ...more }).some(({ row }) => row.name === "rounds");
  expect([{}, { runs: 3000 }, { runs: 3000, searches: ["rounds"] }].map(hasRounds)).toEqual([true, false, true]);
});

test("the simulator repeats the paths of the search, and they hold", () => {
  const base = raftRounds.baseOf(scenarioOf(raftSuite, plan, 0) as RaftScenario);
  const runs = [...screenedRunsOf(raftSuite, base, 12_000, profile.operationsMax)];
  expect(runs.length).toBeGreaterThan(1);
  for (const { result, hasDiverged } of runs) expect([result.verdict.kind, hasDiverged]).toEqual(["holds", false]);
});

test("the first two searches find the membership bug of 2015", async () => {
  const { violations } = await pool.run("batch", {
    suite: "raft",
    bug: patchedBug(bugNamed(loadCatalogue(), "R03")),
    plan: { ...plan, searches: ["rounds"] },
    runs: [150, 301],
    stopAtViolation: true,
    selfCheck: false,
    progress: new SharedArrayBuffer(12),
  });
  expect(violations).toMatchObject([
    { attempt: { search: "rounds" }, violation: { property: "raft/one-change-pending" } },
  ]);
});
