/** `run --base` in a copy of this checkout, with old bugs of the built-in models that only a side search finds. */
import { spawnSync } from "node:child_process";
import { readFileSync, rmSync } from "node:fs";
import process from "node:process";
import { afterAll, expect, test } from "vitest";
import { inProcess } from "../../../test/cli.ts";
import { copyCheckout } from "../../../test/package.ts";
import { Repository } from "../../../test/repository.ts";
import type { CampaignResult } from "../../engine/harness/results/result.ts";

const checkout = new Repository();
afterAll(() => checkout.remove());

function edit(file: string, find: string | RegExp, replacement: string): void {
  const before = readFileSync(checkout.at(file), "utf8");
  const after = before.replace(find, replacement);
  expect(after, file).not.toBe(before);
  checkout.write({ [file]: after });
}

function seatrial(...args: readonly string[]) {
  const env = { ...process.env, XDG_CACHE_HOME: checkout.at("reports") };
  return spawnSync(process.execPath, ["src/cli/seatrial.mjs", ...args], { cwd: checkout.top, env, encoding: "utf8" });
}

function runWithBase(...args: readonly string[]) {
  const { status, stdout, stderr } = seatrial("run", ...args, "--base", "HEAD", "--no-shrink", "--workers", "1");
  expect(status, stdout + stderr).toBe(0);
  return JSON.parse(readFileSync(checkout.at("reports/last-run.json"), "utf8")) as CampaignResult;
}

copyCheckout(checkout.top);
edit("models/raft/read.ts", "!committedInCurrentTerm(state)", "state.commitIndex === 0");
rmSync(checkout.at("scenarios/findings/job-replaced-during-a-relist.yaml"));
// Like 0.4.0, this base also checks the times of the operations that a script performs.
edit("src/engine/harness/suite/script-errors.ts", "&& isPerformed(i)", "&& false");
checkout.commit();

test("a comment is not blamed for an old bug that the search by rounds finds", () => {
  edit("models/raft/read.ts", /$/, "// A comment.\n");
  const result = runWithBase("raft", "--seed", "41", "--runs", "151", "--search", "rounds");
  expect(result.violations).toEqual([]);
  expect(result.preexisting![0]).toMatchObject({ run: 150, attempt: { search: "rounds" } });
});

test("a script in which 0.4.0 has numbered the operations by their times still opens", async () => {
  const reads = [0, 1].map((atMs) => ({ kind: "read", atMs, to: "m1" }));
  const events = reads.map((_, index) => ({ kind: "operation", index }));
  const schedule = { kind: "script", allows: [], events };
  const scenario = { suite: "raft", system: { voters: 3 }, schedule, workload: reads, phases: { chaosMs: 0 } };
  checkout.write({ "reports/script.json": JSON.stringify(scenario) });
  const { status, stderr } = await inProcess(["replay", "reports/script.json"], checkout.top);
  expect(status, stderr).toBe(0);
});

test("another order of two informers is not blamed for an old failure of a component run", () => {
  edit("models/controllers/job/index.ts", /(informers: \[)(.*?), (.*)\]/, "$1$3, $2]");
  const result = runWithBase("control-plane", "--scenario", "test/package/testdata/component-failure.json");
  expect(result.violations).toEqual([]);
  expect(result.preexisting).toHaveLength(1);
});
