import process from "node:process";
import { afterAll, beforeAll, expect, test } from "vitest";
import { FIXTURES, has, seedWith } from "../../../test/cli.ts";
import type { BatchCollector, CampaignPlan } from "../../engine/harness/campaign/campaign.ts";
import { type FileCoverage, mergeCodeCoverage } from "../../engine/harness/results/code-coverage.ts";
import type { AnySuite } from "../../engine/harness/suite/suite.ts";
import { findingsForWorkers, loadFindings } from "../bugs/known-findings.ts";
import { localBackend } from "../campaign/batches.ts";
import { collectCoverage, listUnmeasured } from "../campaign/coverage.ts";
import { loadSuites, suiteNamed } from "../loader/suites.ts";
import { type PoolOptions, WorkerPool } from "../workers/pool.ts";
import { measuredSourceOf } from "./sources.ts";

const MODULES = ["suites.ts"];
const before = process.cwd();
const pools: WorkerPool[] = [];
let counter: AnySuite;
let raft: AnySuite;
let one: WorkerPool;

function openPool(options: Partial<PoolOptions>): WorkerPool {
  pools.push(new WorkerPool({ workers: 1, suites: MODULES, coverage: true, ...options }));
  return pools.at(-1)!;
}

beforeAll(async () => {
  process.chdir(FIXTURES);
  const suites = await loadSuites(MODULES, ["counter", "raft"]);
  counter = suiteNamed(suites, "counter");
  raft = suiteNamed(suites, "raft");
  one = openPool({});
});

afterAll(async () => {
  process.chdir(before);
  await Promise.all(pools.map((pool) => pool.close()));
});

type Wishes = Partial<Pick<CampaignPlan, "seed" | "runs" | "shard">> & { profile?: string; bail?: boolean };

async function measure(
  pool: WorkerPool,
  suite: AnySuite,
  { profile = "quick", bail = false, ...wishes }: Wishes = {},
  modules = MODULES,
): Promise<{ readonly tally: BatchCollector; readonly code: readonly FileCoverage[] }> {
  const plan = {
    suite: suite.name,
    profile: suite.profiles[profile]!,
    seed: 3,
    runs: 8,
    shard: { index: 0, of: 1 },
    ...wishes,
  };
  const limits = { runSecondsMax: 300, secondsMax: Number.POSITIVE_INFINITY, signal: new AbortController().signal };
  const { tally } = await localBackend(pool).campaign(plan, { bail, selfCheck: false, ...limits });
  return { tally, code: await collectCoverage(pool, suite, modules) };
}

/** The hits of the first line of a file that has a text. */
function hitsOf(code: readonly FileCoverage[], path: string, text: string): number | undefined {
  const file = code.find((found) => found.path === path)!;
  const line = measuredSourceOf(file)!
    .split("\n")
    .findIndex((found) => found.includes(text));
  return new Map(file.lines).get(line + 1);
}

test("workers and shards change no hit, and coverage changes no hash", async () => {
  const two = openPool({ workers: 2 });
  const plain = openPool({ coverage: false });
  for (const suite of [raft, counter]) {
    const whole = await measure(one, suite);
    expect((await measure(plain, suite)).tally.hash()).toBe(whole.tally.hash());
    const parts = [];
    for (const index of [0, 1]) parts.push((await measure(two, suite, { shard: { index, of: 2 } })).code);
    expect(mergeCodeCoverage(parts)).toEqual(whole.code);
  }
  const stopped = { profile: "limited", runs: 40, bail: true };
  const first = await measure(one, counter, stopped);
  expect(first.tally.sums.runs).toBeLessThan(40);
  expect((await measure(two, counter, stopped)).code).toEqual(first.code);
});

test("a machine makes the same walks with coverage as without", async () => {
  const suites = ["mutation/simulation.ts"];
  const tickets = suiteNamed(await loadSuites(suites, ["tickets"]), "tickets");
  const sumsWith = async (coverage: boolean) =>
    (await measure(openPool({ suites, coverage }), tickets, { runs: 10 }, suites)).tally.sums;
  const counted = await sumsWith(true);
  const plain = await sumsWith(false);
  expect(counted.bySearch!.find(({ name }) => name === "walks")!.attempts).toBeGreaterThan(100);
  const factsOf = ({ bySearch, events }: typeof plain) => [events, ...bySearch!.map(({ hash }) => hash)];
  expect(factsOf(counted)).toEqual(factsOf(plain));
});

test("a built-in suite has the models that it uses, and no others", async () => {
  const { code } = await measure(one, raft);
  expect(new Set(code.map(({ path }) => path.split("/")[1]))).toEqual(new Set(["kernel", "raft"]));
  expect(code.find(({ path }) => path === "models/raft/step.ts")!.lines.some(([, hits]) => hits > 0)).toBe(true);
  expect(code.find(({ path }) => path === "models/kernel/vector.ts")!.lines.some(([, hits]) => hits > 0)).toBe(true);
  expect(code.map(({ path }) => path)).not.toContain("models/kernel/ordered-map.ts");
  expect(await listUnmeasured([raft], code, MODULES)).toEqual({ unusedCode: [] });
});

test("a user's suite has the files of the project", async () => {
  const { code, tally } = await measure(one, counter);
  expect(code.map(({ origin, path }) => `${origin} ${path}`)).toEqual(["project counter.ts", "project suites.ts"]);
  expect(hitsOf(code, "counter.ts", "const TICK")).toBe(8);
  expect(hitsOf(code, "counter.ts", "state.count + 1")).toBe(
    tally.sums.coverage["added"]!.reduce((sum, count) => sum + count),
  );
  expect(await listUnmeasured([counter], code, MODULES)).toEqual({ unusedCode: [] });
});

test("neither runs with fixes nor shrinking count", async () => {
  const { code, tally } = await measure(one, counter, { profile: "limited" });
  const attributing = openPool({ findings: findingsForWorkers(loadFindings([counter], ["findings.yaml"])) });
  const attributed = await measure(attributing, counter, { profile: "limited" });
  expect(attributed.tally.known.size).toBe(1);
  expect(attributed.code).toEqual(code);

  const task = { suite: "counter", scenario: tally.violations[0]!.scenario };
  await one.run("finish", { ...task, shrink: true });
  expect(one.takeHits()).toEqual([]);
  await one.run("scenario", { ...task, selfCheck: false });
  one.takeHits();
  expect((await measure(one, counter, { profile: "limited" })).code).toEqual(code);
});

test("the runs beside one that kills its worker count once", async () => {
  const seed = seedWith("deadly", 8, [5], has("exit"));
  const { code, tally } = await measure(one, counter, { profile: "deadly", seed });
  expect(tally.faults.map(({ run }) => run)).toEqual([5]);
  expect(hitsOf(code, "counter.ts", "const TICK")).toBe(7);
});
