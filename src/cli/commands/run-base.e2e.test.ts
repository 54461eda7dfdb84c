/** `run --base`, `SEATRIAL_BASE` and `bisect`, in a project whose simulation is in a subfolder of its repository. */
import type { ChildProcess } from "node:child_process";
import { existsSync, readFileSync } from "node:fs";
import process from "node:process";
import { afterEach, beforeEach, expect, test, vi } from "vitest";
import { seatrial as inChildProcess, inProcess } from "../../../test/cli.ts";
import { Repository } from "../../../test/repository.ts";
import type { CampaignResult } from "../../engine/harness/results/result.ts";
import { suitesIn } from "../../runner/loader/suites.ts";
import { assertHolds, runTest } from "../../runner/test-runners/test-run.ts";

/**
 * A process that breaks when it is asked for one of the `bad` numbers. Each version
 * has the same explanation, so that only the runs tell its bugs apart.
 */
function simulation(bad: string, { delayUs = 1000, property = "never broken" } = {}) {
  return {
    "app/simulation.mjs": `
      import { always, fc, simulate, Turn } from "seatrial";
      const machine = {
        boot: (_disk, _config, clock) => new Turn(clock, { isBroken: false }).end(),
        step(state, input) {
          const turn = new Turn(input, { ...state });
          if (input.kind !== "request") return turn.end();
          const { n } = input.body;
          if (${bad}) turn.state.isBroken = true;
          turn.setTimer("idle", ${delayUs});
          turn.reply(input.id, { kind: "done" });
          return turn.end();
        },
        disk: { empty: 0, write: (disk) => disk, pieces: (record) => [record] },
      };
      simulate("numbers", {
        machine,
        processes: { a: {} },
        faults: [],
        request: fc.noBias(fc.record({ kind: fc.constant("ask"), n: fc.integer({ min: 0, max: 999 }) })),
        properties: [always(${JSON.stringify(property)}, ([a]) => !a.state.isBroken)],
      });`,
  };
}

/** With seed 1, runs 1, 6 and 9 have the old bug. Only the walks that follow run 9 have the other one. */
const OLD_BUG = "[35, 17, 119].includes(n)";
const BOTH_BUGS = `${OLD_BUG} || n === 989`;

let repository: Repository;

beforeEach(() => {
  repository = new Repository();
  vi.stubEnv("XDG_CACHE_HOME", repository.at("reports"));
});

afterEach(() => {
  vi.unstubAllEnvs();
  repository.remove();
});

const seatrial = (...args: readonly string[]) => inProcess(args, repository.at("app"));
const run = (...args: readonly string[]) =>
  seatrial("run", "simulation.mjs", "--seed", "1", "--workers", "1", "--no-shrink", "--base", "HEAD", ...args);
const read = (path: string) => readFileSync(repository.at(`app/${path}`), "utf8");
const lastRun = () => JSON.parse(read("reports/last-run.json")) as CampaignResult;

/** Commits a base, and leaves a harmless change of its simulation in the working tree. */
function commitBase(files: Readonly<Record<string, string>> = {}): void {
  repository.commit(files);
  repository.write({ "app/simulation.mjs": `${read("simulation.mjs")}\n// changed` });
}

test("a job on GitHub blames a push for the bug of its first commit, and annotates the property", async () => {
  const before = repository.commit(simulation("false"));
  repository.commit(simulation(OLD_BUG));
  const head = repository.commit({ "notes.txt": "text" });
  repository.write({ "reports/event.json": JSON.stringify({ before, repository: { default_branch: "main" } }) });
  const event = { EVENT_NAME: "push", EVENT_PATH: repository.at("reports/event.json"), REF: "refs/heads/main" };
  for (const [name, value] of Object.entries({ ...event, ACTIONS: "true", SHA: head }))
    vi.stubEnv(`GITHUB_${name}`, value);
  const { status, stderr } = await run("--base", "HEAD^", "--runs", "2", "--junit", "reports/out.xml");
  expect([status, lastRun().base?.commit]).toEqual([1, before]);
  expect(stderr).toMatch(/^::error file=app\/simulation.mjs,line=21,title=numbers%3A never broken::.*%0AReplay: /m);
  expect(read("reports/out.xml")).toContain('file="simulation.mjs" line="21"');
});

test("an old bug is undecided after an update of a loaded package that npm cannot undo", async () => {
  const lock = (version: string) => ({ "yarn.lock": `queue@1:\n  version "${version}"\n` });
  repository.commit({
    "app/simulation.mjs": `import "queue";${simulation(OLD_BUG)["app/simulation.mjs"]}`,
    "node_modules/queue/package.json": '{ "name": "queue", "version": "1.1.0" }',
    "node_modules/queue/index.js": "",
    ...lock("1.0.0"),
  });
  repository.write(lock("1.1.0"));
  expect(await run("--runs", "2")).toMatchObject({ status: 3 });
  expect(JSON.stringify(lastRun())).toContain("fails too, but with today's queue");
});

test("the commit under test does not excuse its own bug", async () => {
  repository.commit(simulation(OLD_BUG));
  expect(await run("--runs", "2")).toMatchObject({ status: 1 });
  expect(lastRun().violations[0]!.comparison).toContain("there is no change to compare");
});

test("a branch is not blamed for a later fix on its target, a moved test, or its version number", async () => {
  const release = (version: string) => ({
    "package.json": JSON.stringify({ version }),
    "package-lock.json": JSON.stringify({ version, packages: { "": { version } } }),
    "node_modules/left-pad/index.js": "",
  });
  const fork = repository.commit({ ...simulation(OLD_BUG), ...release("1.0.0") });
  repository.git("checkout", "--quiet", "-b", "target");
  repository.commit(simulation("false"));
  repository.git("checkout", "--quiet", fork);
  repository.git("rm", "--quiet", "app/simulation.mjs");
  const moved = simulation(OLD_BUG, { delayUs: 2000 })["app/simulation.mjs"];
  repository.commit({ "app/test/numbers.mjs": moved, ...release("1.1.0") });
  const options = ["--seed", "1", "--runs", "2", "--workers", "1", "--no-shrink", "--base", "target"];
  const { status, stdout } = await seatrial("run", "test/numbers.mjs", ...options);
  expect(status, stdout).toBe(0);
  expect(stdout).toContain("behaves differently");
  expect(lastRun()).toMatchObject({ base: { commit: fork }, preexisting: [{ run: 1 }] });
});

test("a campaign that holds never exports its base", async () => {
  repository.commit(simulation("false"));
  expect(await run("--runs", "3")).toMatchObject({ status: 0 });
  expect(existsSync(repository.at("reports/seatrial/bases"))).toBe(false);
});

test("after a change of timing, shards and all reports name an old bug as pre-existing", async () => {
  const commit = repository.commit(simulation(OLD_BUG));
  repository.write(simulation(OLD_BUG, { delayUs: 2000 }));
  for (const part of [1, 2])
    expect(await run("--runs", "9", "--shard", `${part}/2`, "--json", `${part}.json`)).toMatchObject({ status: 0 });
  const report = async (format: string) => (await seatrial("report", "1.json", "2.json", "--format", format)).stdout;
  const merged = JSON.parse(await report("json")) as CampaignResult;
  expect(merged).toMatchObject({ verdict: "holds", base: { commit }, violations: [] });
  expect(merged.preexisting).toMatchObject([{ property: "numbers/never-broken", occurrences: 2 }]);
  expect(read(merged.preexisting![0]!.scenarioFile!)).toContain("numbers/never-broken");
  expect(await report("text")).toContain(
    "Verdict: HOLDS in 9 runs of your code (only part of the full test), without faults, except for 1 pre-existing violation",
  );
  expect(await report("markdown")).toContain("### ⚠️ Pre-existing: `never broken`");
  expect(await report("junit")).toContain('<skipped type="pre-existing"');
  expect(await report("html")).toContain(">1 pre-existing violation</a>");
  const second = read("2.json");
  repository.write({ "app/2.json": second.replace(merged.sources!["simulation.mjs"]!, "other") });
  expect(await seatrial("report", "1.json", "2.json")).toMatchObject({
    status: 2,
    stderr: expect.stringContaining("2.json: comes from other code than 1.json: they differ in simulation.mjs"),
  });
  repository.write({ "app/2.json": second.replace(commit, "0".repeat(40)) });
  expect((await seatrial("report", "1.json", "2.json")).stderr).toContain(`expected --base ${commit}`);
});

test("with --bail, an old bug does not hide a new one with the same explanation, even in the same group of walks", async () => {
  repository.commit(simulation(OLD_BUG));
  repository.write(simulation(BOTH_BUGS));
  const { status, stdout } = await run("--runs", "10", "--bail");
  expect(status).toBe(1);
  expect(stdout).toContain("Counted as new. The scenario holds at the base.");
  const { violations, preexisting } = lastRun();
  expect(preexisting).toMatchObject([{ run: 1, occurrences: 3 }]);
  expect(violations).toMatchObject([{ run: 9 }]);
  expect(JSON.parse(read(violations[0]!.scenarioFile!)).scenario.schedule.kind).toBe("script");
});

test.each([[[]], [["--bail"]]])("comparisons with %j do not depend on the number of workers", async (options) => {
  // The runs with low numbers take longer, so that batches end out of order.
  const slow = "(Array.from({ length: 200 * (1000 - n) }).length, n % 50 === 0)";
  repository.commit(simulation(slow));
  repository.write(simulation(`${slow} || n % 50 === 1`, { delayUs: 2000 }));
  const resultWith = async (workers: string) => {
    await run("--runs", "30", "--search", "timed-runs", "--no-corpus", "--workers", workers, ...options);
    const { violations, preexisting = [], suites } = lastRun();
    const found = [...violations, ...preexisting].map(({ run, comparison, occurrences }) => [
      run,
      comparison,
      occurrences,
    ]);
    return { found, unknown: suites[0]!.unknown };
  };
  const alone = await resultWith("1");
  expect(alone.found).not.toEqual([]);
  expect(await resultWith("4")).toEqual(alone);
});

test("an interrupted comparison blames no old bug on the change", async () => {
  commitBase(simulation(OLD_BUG));
  const args = ["run", "simulation.mjs", "--seed", "1", "--runs", "2", "--workers", "1", "--base", "HEAD"];
  const interrupt = (child: ChildProcess, text: string) =>
    text.includes("comparing violations") && !child.killed && child.kill("SIGINT");
  expect(await inChildProcess(args, interrupt, repository.at("app"))).toMatchObject({ status: 130 });
  expect(lastRun()).toMatchObject({ verdict: "unknown", violations: [] });
});

test("a reworded violation is recognized by its code, even after a change of timing", async () => {
  const worded = (words: string, options = {}) => ({
    "app/simulation.mjs": simulation(OLD_BUG, options)["app/simulation.mjs"].replace(
      /properties: .*/,
      `properties: [{ id: "sound", kind: "always", source: "a test", monitor: ({ violate }) => ({
        onStep: ({ state }) => state.isBroken && violate("${words}", {}, "broken") }) }],`,
    ),
  });
  repository.commit(worded("it is broken"));
  repository.write(worded("the process has failed", { delayUs: 2000 }));
  expect(await run("--runs", "2")).toMatchObject({ status: 0 });
  expect(lastRun().preexisting).toMatchObject([{ run: 1, code: "broken" }]);
});

test("a campaign is undecided if most runs cannot go on past a pre-existing violation", async () => {
  commitBase(simulation("n.x.y"));
  const { status, stdout } = await run("--runs", "10", "--schedule", "timed");
  expect(status).toBe(3);
  expect(stdout).toContain("runs ended at a pre-existing violation, which may hide a new one");
});

test.each([
  ["The base does not have this property", simulation("true", { property: "other" })],
  ["it does not have simulation.mjs", { "app/other.mjs": "" }],
  [
    "Cannot find module 'dist/built.mjs'",
    { "app/simulation.mjs": 'import "./dist/built.mjs";', "app/dist/built.mjs": "" },
  ],
])("a violation is new in doubt: %s", async (reason, base) => {
  repository.commit(base);
  repository.write(simulation("true"));
  expect(await run("--runs", "1")).toMatchObject({ status: 1 });
  expect(lastRun().violations[0]!.comparison).toContain(reason);
});

test("a failing regression test is new until the base has it", async () => {
  const scenario =
    "{ suite: numbers, phases: { chaosMs: 10 }, workload: [{ kind: request, atMs: 1, to: a, n: 0, generated: { value: { kind: ask, n: 17 } } }] }";
  repository.commit(simulation(OLD_BUG));
  repository.write({ "app/scenarios/numbers/regression.yaml": scenario });
  expect((await run("--runs", "0")).stdout).toContain("Counted as new. The base does not have this scenario file.");
  commitBase();
  expect(await run("--runs", "0")).toMatchObject({ status: 0 });
});

test("a test passes despite a pre-existing violation, and prints it", async () => {
  commitBase(simulation(OLD_BUG));
  const start = process.cwd();
  process.chdir(repository.at("app"));
  const printed = vi.spyOn(process.stderr, "write").mockReturnValue(true);
  try {
    const [suite] = await suitesIn("simulation.mjs");
    const settings = { runs: 9, seed: 1, module: "simulation.mjs", reports: "reports", base: "HEAD" };
    assertHolds(suite!, await runTest(suite!, settings));
    expect(printed.mock.calls.join("\n")).toMatch(/pre-existing: numbers\/never-broken.*Replay: npx seatrial replay/);
  } finally {
    printed.mockRestore();
    process.chdir(start);
  }
});

test("bisect is bad only for the file's property, and stops Git at a mistake", async () => {
  commitBase(simulation("true"));
  await run("--runs", "1");
  const file = lastRun().preexisting![0]!.scenarioFile!;
  // Workers load the file anew, but this process keeps its first version. So each version gets a folder of its own.
  const statusWith = async (folder: string, files: Record<string, string>) => {
    repository.write({ [`${folder}/simulation.mjs`]: files["app/simulation.mjs"]! });
    return (await inProcess(["bisect", `../app/${file}`, "--variations", "3"], repository.at(folder))).status;
  };
  expect(await statusWith("bad", simulation("true", { delayUs: 5 }))).toBe(1);
  expect(await statusWith("good", simulation("false"))).toBe(0);
  expect(await statusWith("throws", simulation("n.x.y"))).toBe(125);
  expect(await statusWith("renamed", simulation("true", { property: "other" }))).toBe(125);
  expect(await statusWith("broken", { "app/simulation.mjs": "{" })).toBe(125);
  expect(await seatrial("bisect", "missing.json")).toMatchObject({ status: 128 });
  expect(await seatrial("bisect", file, "--typo")).toMatchObject({ status: 128 });
});
