import { writeFileSync } from "node:fs";
import { afterAll, expect, test } from "vitest";
import { Reports, seatrial } from "../../../test/cli.ts";
import type { Failure } from "../../engine/harness/failure.ts";
import type { CampaignResult } from "../../engine/harness/result.ts";

const reports = new Reports();
afterAll(() => reports.remove());

async function run(...options: readonly string[]) {
  const finished = await seatrial(["run", "--seed", "1", "--no-corpus", "--reports", reports.path, ...options]);
  return { ...finished, result: () => reports.json<CampaignResult>("last-run.json") };
}

const COUNTER = ["counter", "--suites", "suites.ts", "--runs", "200"];

test("guided search makes other runs than plain search, and the same ones on any number of workers", async () => {
  const hashes: string[] = [];
  for (const options of [
    ["--workers", "1"],
    ["--guided", "--workers", "1"],
    ["--guided", "--workers", "3"],
  ])
    hashes.push((await run(...COUNTER, ...options)).result().hash);
  expect(hashes[1]).not.toBe(hashes[0]);
  expect(hashes[2]).toBe(hashes[1]);
});

test("a search corpus is kept, and a violation of one of its scenarios has a replay line without it", async () => {
  const corpus = ["--search-corpus", reports.at("search"), "--workers", "1"];
  expect((await run(...COUNTER, ...corpus)).status).toBe(0);
  const { scenarios } = reports.json<{ scenarios: { system: object }[] }>("search", "counter.json");
  expect(scenarios.length).toBeGreaterThan(1);
  const workload = [100, 200].map((atMs) => ({ kind: "add", atMs }));
  const failing = { ...scenarios[0], system: { ...scenarios[0]!.system, limit: 1 }, workload, faults: [] };
  writeFileSync(reports.at("search", "counter.json"), JSON.stringify({ format: 1, scenarios: [{ old: 1 }, failing] }));
  const { status, stderr, result } = await run(...COUNTER, ...corpus, "--bail");
  expect(status).toBe(1);
  expect(stderr).toContain("1 scenario dropped");
  const [{ replay, scenarioFile, run: number }] = result().violations as [CampaignResult["violations"][number]];
  expect(number).toBe(1);
  expect(reports.json<Failure>("failures", scenarioFile!.split(/[/\\]/).at(-1)!).origin).toBeNull();
  const replayed = await seatrial(replay!.replace(" --shrink", "").split(" ").slice(2));
  expect(replayed.stdout).toContain("counter/within-limit");
  expect(replayed.status).toBe(1);
});

test("guided search refuses shards", async () => {
  const { status, stderr } = await run(...COUNTER, "--guided", "--shard", "1/2");
  expect([status, stderr]).toEqual([2, expect.stringContaining("guided search runs on one machine")]);
});
