import type { ChildProcess } from "node:child_process";
import { mkdirSync, readdirSync, rmSync, symlinkSync, writeFileSync } from "node:fs";
import { dirname, join } from "node:path";
import process from "node:process";
import { Redis } from "ioredis";
import { afterAll, afterEach, beforeAll, beforeEach, describe, expect, onTestFinished, test } from "vitest";
import type { CampaignResult, SuiteResult } from "../../harness/result.ts";
import { suitesIn } from "../suites.ts";
import { inProcess, Reports, seatrial } from "../testing.ts";
import { Channel } from "./channel.ts";
import { connect, PREFIX, shownAddress } from "./connection.ts";
import { Helper } from "./helper.ts";
import { misfit, needsOf } from "./needs.ts";
import { packed, unpacked } from "./own-code.ts";
import { unpack } from "./parcel.ts";
import { HAS_REDIS, TestRedis } from "./testing.ts";

const COMMON = ["run", "counter", "--suites", "suites.ts", "--seed", "3", "--workers", "1", "--no-corpus"];

if (!HAS_REDIS) console.log("There is no redis-server on this machine: the tests of queues are skipped.");

let reports: Reports;

beforeEach(() => {
  reports = new Reports();
});

afterEach(() => reports.remove());

/** What does not depend on the speed of machines. */
function resultOf(): SuiteResult {
  const suite = reports.json<CampaignResult>("last-run.json").suites[0]!;
  const violations = suite.violations.map((row) => ({ ...row, shrinkSeconds: 0 }));
  return { ...suite, violations, wallSeconds: 0, eventsPerSecond: 0 };
}

describe.skipIf(!HAS_REDIS)("a queue", () => {
  let redis: TestRedis;

  beforeAll(async () => {
    redis = await TestRedis.start();
  });

  afterAll(() => redis.remove());

  test("gives the result of one machine, although workers are killed, Redis restarts, and the command starts twice", async () => {
    const args = [...COMMON, "--profile", "limited", "--runs", "300", "--reports", reports.path];
    await inProcess(args);
    const local = resultOf();
    expect(local.violations).not.toEqual([]);

    const client = new Redis(redis.url).on("error", () => {});
    const doomed: ChildProcess[] = [];
    const deaths = [1, 2].map(() =>
      seatrial(["worker", redis.url, "--workers", "1"], (child) => {
        if (!doomed.includes(child)) doomed.push(child);
      }),
    );
    const queued = [...args, "--queue", redis.url];
    const interrupted = inProcess(queued);
    // A worker is in the middle of a batch.
    await until(async () => {
      const [campaign] = await client.zrange(`${PREFIX}:campaigns`, 0, -1);
      return campaign !== undefined && (await client.llen(`${PREFIX}:${campaign}:active`)) > 0;
    });
    for (const child of doomed) child.kill("SIGKILL");
    await Promise.all(deaths);
    // Their locks would expire after half a minute.
    for (const lock of await client.keys(`${PREFIX}:*:lock`)) await client.del(lock);
    await redis.restart();
    process.emit("SIGINT");
    expect((await interrupted).status).toBe(130);

    const over = new AbortController();
    const connection = await connect(redis.url, () => {});
    const setting = { signal: over.signal, say: () => {} };
    const helping = Promise.all([1, 2].map(() => Helper.work(connection, 1, setting)));
    expect((await inProcess(queued)).status).toBe(1);
    over.abort();
    await helping;
    expect(resultOf()).toEqual(local);
    // Only shrunk violations are kept.
    expect((await client.keys("*")).filter((key) => !key.startsWith(`${PREFIX}:finished:`))).toEqual([]);
    client.disconnect();
    connection.redis.disconnect();
  }, 120_000);

  test("an interrupt ends the command and its worker while Redis is away, and the runs so far are reported", async () => {
    const doomed = await TestRedis.start();
    const said = new Map<ChildProcess, string>();
    const start = (...args: string[]) => seatrial(args, (child, text) => said.set(child, text));
    const worker = start("worker", doomed.url, "--workers", "1");
    const command = start(...COMMON, "--time", "40s", "--reports", reports.path, "--queue", doomed.url);
    onTestFinished(() => {
      for (const child of said.keys()) child.kill("SIGKILL");
    });
    const client = new Redis(doomed.url);
    await until(async () => {
      const [campaign] = await client.zrange(`${PREFIX}:campaigns`, 0, -1);
      return (await client.zcard(`${PREFIX}:${campaign}:completed`)) > 1;
    });
    client.disconnect();
    await doomed.remove();
    await until(async () => [...said.values()].every((text) => text.includes("does not answer")));
    for (const child of said.keys()) child.kill("SIGTERM");
    expect([(await command).status, (await worker).status]).toEqual([130, 0]);
    expect(resultOf().runs).toBeGreaterThan(0);
  });

  test("refuses workers of another version", async () => {
    const connection = await connect(redis.url, () => {});
    const channel = await Channel.open(connection.redis);
    const refusals: string[] = [];
    channel.listen((message) => {
      if (message.kind === "refusal") refusals.push(message.why);
    });
    const needs = { ...needsOf(false), seatrial: "9.0.0" };
    const call = setInterval(() => channel.say({ kind: "call", campaign: "newer", needs }), 100);
    const { status, stderr } = await inProcess(["worker", redis.url, "--workers", "1"]);
    clearInterval(call);
    channel.close();
    connection.redis.disconnect();
    const why = "the campaign needs seatrial 9.0.0, and this is 0.1.0: install the same version";
    expect(stderr).toContain(`This worker cannot help: ${why}`);
    expect(refusals).toEqual([why]);
    expect(status).toBe(2);
  });
});

async function until(condition: () => Promise<boolean>): Promise<void> {
  while (!(await condition())) await new Promise((resolve) => setTimeout(resolve, 20));
}

test("own simulations travel with the packages that they import", async () => {
  const project = reports.at("project");
  const write = (file: string, text: string) => {
    mkdirSync(dirname(join(project, file)), { recursive: true });
    writeFileSync(join(project, file), text);
  };
  write("package.json", '{"type": "module"}');
  write("simulation.js", 'import { limit } from "./lib/limit.js";\nexport const SUITES = [{ name: "own", limit }];\n');
  write("lib/limit.js", 'import { three } from "linked";\nexport const limit = three;\n');
  write("store/linked/package.json", '{"name": "linked", "main": "a.js", "dependencies": {"deeper": "1"}}');
  write("store/linked/a.js", 'exports.three = require("deeper") + 1;\n');
  write("node_modules/deeper/package.json", '{"name": "deeper"}');
  write("node_modules/deeper/index.js", "module.exports = 2;\n");
  write("node_modules/unused/package.json", '{"name": "unused"}');
  write("reports/last-run.json", "{}");
  symlinkSync("../store/linked", join(project, "node_modules/linked"));
  const own = { modules: [join(project, "simulation.js")], findings: [], results: [join(project, "reports")] };
  const { own: code, parcel } = await packed(own);
  const folder = unpack(parcel!.hash, parcel!.bytes);
  const { suites } = unpacked(code, folder);
  expect(await suitesIn(suites[0]!)).toEqual([{ name: "own", limit: 3 }]);
  expect(readdirSync(folder)).not.toContain("reports");
  expect(readdirSync(join(folder, "node_modules")).sort()).toEqual(["deeper", "linked", "seatrial"]);
  // The same files have the same name, so that a command that starts again finds its campaign.
  expect((await packed(own)).parcel!.hash).toBe(parcel!.hash);
  rmSync(folder, { recursive: true });
});

test("a worker needs the same sources, and for programs the same Node", () => {
  expect(misfit(needsOf(true))).toBeNull();
  expect(misfit({ ...needsOf(false), sources: "abc" })).toContain("install seatrial from the same commit");
  expect(misfit({ ...needsOf(true), node: "1.0.0" })).toContain("it needs Node 1.0.0, and this is");
});

test("messages never show a password", async () => {
  expect(shownAddress("redis://me:secret@queue:6379/2?password=secret")).toBe("redis://***@queue:6379/2");
  for (const address of ["http://:secret@queue", "me:secret@queue:6379", "secret"]) {
    const { status, stderr, stdout } = await inProcess(["worker", address]);
    expect(stderr).toBe("expected the address of a Redis, such as redis://queue:6379\n");
    expect(stdout).toBe("");
    expect(status).toBe(2);
  }
});
