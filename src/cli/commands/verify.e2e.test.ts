import type { ChildProcess } from "node:child_process";
import { readFileSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { afterAll, expect, onTestFinished, test } from "vitest";
import { FIXTURES, Reports, seatrial } from "../../../test/cli.ts";
import type { CampaignResult } from "../../engine/harness/results/result.ts";
import type { AnySuite } from "../../engine/harness/suite/suite.ts";
import { HAS_REDIS, TestRedis } from "../../runner/queue/testing.ts";
import { assertHolds, verifyInTest } from "../../runner/test-runners/test-run.ts";
import { verify } from "../../vitest.ts";

const MODULE = join(FIXTURES, "protocols/tickers.mjs");
const { toggles, grows } = (await import(MODULE)) as Record<"toggles" | "grows", AnySuite>;
const reports = new Reports();
afterAll(() => reports.remove());

async function command(args: string) {
  const common = ["--suites", MODULE, "--reports", reports.path, "--workers", "1"];
  const { status, stdout, stderr } = await seatrial(["verify", ...common, ...args.split(" ")]);
  return { status, text: (stdout + stderr).replace(/\s+/g, " ") };
}

test("each suite gets its own verdict, and a saved failure file stays as it is", async () => {
  // Each suite ends by itself. The default of 30 s would cut `toggles` short on a slow machine.
  const { status, text } = await command("toggles ends throws hangs broken --run-timeout 4s --time 25m --verbose");
  const { suites, violations } = reports.json<CampaignResult>("last-run.json");
  expect(
    suites.map(({ verdict }) => verdict),
    text,
  ).toEqual(["holds", "holds", "unknown", "unknown", "violated"]);
  expect(status).toBe(1);
  expect(text).toMatch(/toggles: verified for \S*timers=unlimited\S* \d+ states; no bound cut the search/);
  expect(readFileSync(reports.at("campaign.html"), "utf8")).not.toMatch(/profile quick|scenario seed|>Runs</);

  const file = reports.at("failures", violations[0]!.scenarioFile!.split("/").at(-1)!);
  writeFileSync(file, "edited");
  const again = await command("broken --bounds timers=5 --bounds timers=6 --no-coverage --verbose");
  expect(again.text).toMatch(/not verified for \S*timers=6\S* the search did not finish/);
  expect(readFileSync(file, "utf8")).toBe("edited");
});

test("the verdict names a module of --suites whose simulations did not run", async () => {
  const { text } = await command(`ends --suites ${join(FIXTURES, "mutation/simulation.ts")} --no-coverage`);
  expect(text).toMatch(/Verdict: HOLDS.* the simulations of \S*mutation\/simulation.ts/);
});

test.skipIf(!HAS_REDIS)("a worker of the queue makes the searches", async () => {
  const redis = await TestRedis.start();
  onTestFinished(() => redis.remove());
  await new Promise<void>((started) => {
    const ended = seatrial(["worker", redis.url, "--workers", "1"], (child) => {
      worker = child;
      started();
    });
    let worker: ChildProcess | undefined;
    onTestFinished(async () => {
      worker?.kill("SIGKILL");
      await ended;
    });
  });
  const { status, text } = await command(
    `grows --bounds timers=2 --bounds timers=3 --no-coverage --verbose --queue ${redis.url}`,
  );
  expect(status, text).toBe(3);
  expect(text).toMatch(/timers=2\S* 6 states.*timers=3\S* 10 states.*no search reached grows\/\S*negative/);

  const sampled = await command(`ends --no-coverage --time 10m --verbose --queue ${redis.url}`);
  expect(sampled.status, sampled.text).toBe(0);
  expect(sampled.text).toMatch(/without bounds, [\d,]+ generated runs?, .*found no violation/);
});

verify(toggles, { bounds: { timers: "unlimited" } });

test("a test fails if its search does not end, and names the field that grows", async () => {
  const bounds = [{ timers: "unlimited" }] as const;
  const result = await verifyInTest(grows, { bounds, seconds: 2, module: MODULE, reports: reports.path });
  expect(() => assertHolds(grows, result)).toThrow(/not verified[\s\S]*state\.ticks/);
});
