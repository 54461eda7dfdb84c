import { join } from "node:path";
import { afterAll, expect, test } from "vitest";
import { FIXTURES, inProcess, Reports } from "../../../test/cli.ts";
import type { CampaignResult } from "../../engine/harness/results/result.ts";

const reports = new Reports();
afterAll(() => reports.remove());

async function run(name: string, ...options: string[]) {
  const module = join(FIXTURES, "obligations/rare.mjs");
  const settings = ["--suites", module, "--seed", "1", "--runs", "1", "--json", reports.at("result.json")];
  const { status, stdout } = await inProcess(["run", name, ...settings, ...options], reports.path);
  const [suite] = reports.json<CampaignResult>("result.json").suites;
  return { status, screen: stdout.replace(/\s+/g, " "), ...suite! };
}

test("a small campaign goes on until it reaches a rare situation, with the same runs for any workers", async () => {
  const one = await run("rare", "--workers", "1");
  expect(one).toMatchObject({ status: 0, plannedRuns: one.runs, continued: { afterRuns: 1 } });
  expect(one.runs).toBeLessThan(one.defaultRuns!);
  expect(one.screen).toContain('Made more runs than planned, because none of 1 run reached "a high number".');
  expect(await run("rare", "--workers", "2", "--runs", "2")).toMatchObject({ runs: one.runs, hash: one.hash });
});

test("a protocol that does nothing is undecided at the default size", async () => {
  const { status, screen } = await run("idle", "--workers", "1");
  expect([status, screen]).toEqual([3, expect.stringContaining('none of 60 runs reached "a high number"')]);
});

test("a built-in suite goes on to four times its default size", async () => {
  const module = join(FIXTURES, "obligations/short-raft.mjs");
  const options = ["--seed", "1", "--no-corpus", "--workers", "1", "--json", reports.at("result.json")];
  await inProcess(["run", module, ...options], reports.path);
  const [suite] = reports.json<CampaignResult>("result.json").suites;
  expect(suite).toMatchObject({ defaultRuns: 2, plannedRuns: 8, continued: { afterRuns: 2 } });
});

test.each([
  ["has its evidence", "common", [], 0],
  ["is a shard", "idle", ["--runs", "2", "--shard", "1/2"], 0],
  ["is limited to a side search", "idle", ["--runs", "10", "--search", "walks"], 0],
  ["lists a fault that cannot be injected", "impossible", [], 3],
])("a campaign makes no further runs if it %s", async (_, name, options, status) => {
  const result = await run(name, "--workers", "1", ...options);
  expect([result.status, result.continued]).toEqual([status, undefined]);
});
