/** The columns of the contract: what holds for every violation. Each clause begins with the bug in the working tree. */
import { split } from "shlex";
import { expect, onTestFinished } from "vitest";
import type { Edit } from "../../src/engine/harness/edits/bugs.ts";
import type { CampaignResult } from "../../src/engine/harness/results/result.ts";
import { TestRedis } from "../../src/runner/queue/testing.ts";
import type { Finished } from "../cli.ts";
import type { Campaign } from "./project.ts";
import { type Row, SHRINK_TIME, type Size, type Violation } from "./row.ts";

export interface Clause {
  readonly name: string;
  readonly needsRedis?: true;
  /** The option of this clause with a value, and the reason why `verify` does not support it. */
  readonly refusedByVerify?: readonly [option: string, value: string, reason: string];
  check(row: Row): void | Promise<void>;
}

const outputOf = ({ stdout, stderr }: Finished) => stdout + stderr;
const nameOf = ({ property }: Violation) => property.split("/").at(-1)!;

function expectStatus(finished: Finished, status: number): void {
  expect(finished.status, outputOf(finished)).toBe(status);
}

/** The part of a result that does not depend on where and how it was made. */
function factsOf({ verdict, hash, violations }: CampaignResult) {
  const facts = violations.map(({ property, run, attempt, traceHash, occurrences }) => ({
    property,
    run,
    attempt,
    traceHash,
    occurrences,
  }));
  return { verdict, hash, violations: facts };
}

function expectSameResult(row: Row, result: CampaignResult): void {
  row.violationOf(row.unshrunk);
  expect(factsOf(result)).toEqual(factsOf(row.unshrunk.result));
}

/** Returns the arguments of the command that a campaign has printed for a violation, which may end with `--shrink`. */
function printedReplay({ stdout }: Campaign, { replay }: Violation): readonly string[] {
  expect(stdout).toContain(replay);
  expect(replay).not.toContain("reports/");
  return split(replay!.replace(/^.*? replay /, ""));
}

/** Returns the arguments with which a user replays a run who knows only its seed and its number. */
function replayOfSeed(row: Row, { suite, run }: Violation): readonly string[] {
  const module = row.subject.folders === undefined ? [] : ["--suites", row.subject.target];
  return [...module, "--suite", suite, "--seed", `${row.size.seed}`, "--run", `${run}`];
}

function expectReplay(row: Row, args: readonly string[], text: string): void {
  const replayed = row.project.seatrial(["replay", ...args, "--verbose", "--workers", "1"]);
  expectStatus(replayed, 1);
  expect(replayed.stdout, args.join(" ")).toContain(text);
}

function checkReplays(row: Row, isShrunk: boolean): void {
  const campaign = isShrunk ? row.shrunk : row.unshrunk;
  const violation = row.violationOf(campaign);
  expect(violation.shrinkExecutions > 0).toBe(isShrunk);
  const printed = printedReplay(campaign, violation).filter((word) => word !== "--shrink");
  const sameRun = `; hash ${violation.traceHash}`;
  expectReplay(row, printed, sameRun);
  expectReplay(row, [violation.scenarioFile!], sameRun);
  // `verify` has no seed, and a directed run also depends on the base.
  if (row.isExhaustive || row.isDirected) return;
  const seed = replayOfSeed(row, violation);
  const attempt = [...seed, "--attempt", `${row.search}/${violation.attempt?.index ?? 0}`];
  if (isShrunk) expectReplay(row, [...attempt, "--shrink", ...SHRINK_TIME], nameOf(violation));
  else expectReplay(row, attempt, sameRun);
  // An ordinary screen names no attempt. The run number alone leads to the violations of all its searches.
  if (!isShrunk) expectReplay(row, seed, nameOf(violation));
}

function checkRegression(row: Row): void {
  const { project, subject } = row;
  const violation = row.violationOf(row.shrunk);
  const saved = project.seatrial(["replay", violation.scenarioFile!, "--save", ...SHRINK_TIME, "--workers", "1"]);
  expect(saved.stdout).toMatch(/Saved: scenarios\/.*\.yaml/);
  const guard = () => project.campaign(["run", subject.target, "--runs", "0", "--no-shrink", "--workers", "1"]);
  const red = guard();
  expectStatus(red, 1);
  expect(red.result.violations).toMatchObject([{ property: violation.property, run: null }]);
  project.fix();
  expectStatus(guard(), 0);
}

function checkNew(row: Row): void {
  const base = ["--base", row.project.correct];
  let campaign = row.campaign(...base);
  // The smallest campaign may afford too few variations of a rare violation, and then asks for more runs.
  if (campaign.status === 3 && campaign.stdout.replace(/\s+/g, " ").includes("Give more --runs"))
    campaign = row.campaign(...base, "--runs", `${row.bug.runs}`);
  expect(row.violationOf(campaign).comparison).toMatch(/holds at the base|not at the base/);
  expect(campaign.result.preexisting).toEqual([]);
}

/** After a change of timing, two runs may give a comparison too little evidence, which leaves it undecided. */
function withRunsToCompare({ seed, runs }: Size): Size {
  return { seed, runs: Math.max(runs, 20) };
}

/** Commits the bug, makes a harmless edit, and expects that no violation is blamed on it. */
function checkPreexisting(row: Row, harmless: readonly Edit[], changesRuns: boolean): void {
  const before = row.unshrunk;
  const base = row.project.commitAndEdit(harmless);
  // A directed search follows the difference from the base, so only its failure file leads to the same violation.
  const failure = row.violationOf(before).scenarioFile!;
  const command = row.isDirected
    ? ["run", row.subject.target, "--scenario", failure, "--workers", "1"]
    : row.command(changesRuns ? withRunsToCompare(row.findSize()) : row.size);
  const { result, stdout } = row.project.campaign([...command, "--no-shrink", "--base", base]);
  expect(result.violations, stdout).toEqual([]);
  expect(result.preexisting, stdout).not.toEqual([]);
  const hashes = result.preexisting!.map(({ traceHash }) => traceHash);
  expect(hashes.includes(row.violationOf(before).traceHash), "the run is the same").toBe(!changesRuns);
}

function checkShards(row: Row): void {
  const files = ["1/2", "2/2"].map((part) => row.campaign("--shard", part).resultFile);
  const merged = row.project.seatrial(["report", ...files, "--format", "json"]);
  expectStatus(merged, 1);
  expectSameResult(row, JSON.parse(merged.stdout));
}

async function checkQueue(row: Row): Promise<void> {
  const redis = await TestRedis.start();
  const stopWorker = row.project.startWorker(redis.url);
  onTestFinished(async () => {
    await stopWorker();
    await redis.remove();
  });
  expectSameResult(row, row.campaign("--queue", redis.url).result);
}

function checkCoverage(row: Row): void {
  // `verify` measures coverage unless it is told not to.
  const other = row.campaign(row.isExhaustive ? "--no-coverage" : "--coverage");
  expectSameResult(row, other.result);
  const { code } = (row.isExhaustive ? row.unshrunk : other).result.suites[0]!;
  expect(code!.map(({ path }) => path)).toContainEqual(expect.stringContaining(row.bug.edits[0]!.file));
}

/** Returns the source of a test with the row's campaign. A test cannot choose a search, so it makes all of them. */
function testSourceOf(row: Row): string {
  const { target, folders } = row.subject;
  const size = JSON.stringify(row.size);
  if (folders === undefined)
    return `import { campaign } from "../src/vitest.ts";\ncampaign("${target}", { ...${size}, corpus: false, workers: 1 });`;
  const imports = row.isExhaustive
    ? `import { simulate as define } from "seatrial";\nimport { verify } from "seatrial/vitest";
       const simulate = (...args) => verify(define(...args), { bounds: ${JSON.stringify(row.bug.bounds)} });`
    : `import { simulate as define } from "seatrial/vitest";\nconst simulate = (...args) => define(...args, ${size});`;
  return `${imports}\n${row.project.read(target).replace(/\bsimulate\b,?(?=.* from "seatrial")/, "")}`;
}

function checkVitest(row: Row): void {
  const { project, subject, size } = row;
  const all = ["run", subject.target, "--seed", `${size.seed}`, "--runs", `${size.runs}`, "--bail", "--no-corpus"];
  const expected =
    row.isExhaustive || row.isDirected ? row.unshrunk : project.campaign([...all, "--no-shrink", "--workers", "1"]);
  expectStatus(expected, 1);
  const file = subject.folders === undefined ? "test/subject.test.ts" : "subject.test.ts";
  project.checkOut([]);
  project.write(file, testSourceOf(row));
  const base = project.commitAndEdit(row.bug.edits);
  const tested = project.vitest(file, row.isDirected ? { SEATRIAL_BASE: base } : {});
  if (row.isDirected && subject.folders !== undefined) {
    expect(outputOf(tested)).toContain("a test directs no runs at the change");
    return;
  }
  expectStatus(tested, 1);
  const first = expected.result.violations[0]!;
  expect(outputOf(tested)).toContain("Verdict: VIOLATED");
  expect(outputOf(tested)).toContain(nameOf(first));
  expect(outputOf(tested)).toMatch(row.isExhaustive ? first.explanation : new RegExp(`\\brun ${first.run}\\b`));
}

const BASE = ["--base", "HEAD", "would hide every new one"] as const;
const SHARD = ["--shard", "1/2", "depend on the results of earlier ones"] as const;

export const CLAUSES: readonly Clause[] = [
  { name: "replays before shrinking", check: (row) => checkReplays(row, false) },
  { name: "replays after shrinking", check: (row) => checkReplays(row, true) },
  { name: "has a regression that is red with the bug and green with the fix", check: checkRegression },
  { name: "is new if the base lacks the bug", refusedByVerify: BASE, check: checkNew },
  {
    name: "is pre-existing after a comment",
    refusedByVerify: BASE,
    check: (row) => checkPreexisting(row, [row.comment], false),
  },
  {
    name: "is pre-existing after a change of timing",
    refusedByVerify: BASE,
    check: (row) => checkPreexisting(row, row.subject.timing, true),
  },
  {
    name: "is the same with two workers",
    check: (row) => expectSameResult(row, row.campaign("--workers", "2").result),
  },
  { name: "is the same in shards", refusedByVerify: SHARD, check: checkShards },
  { name: "is the same on a queue", needsRedis: true, check: checkQueue },
  { name: "is the same with coverage", check: checkCoverage },
  { name: "is the same in vitest", check: checkVitest },
];

/** Checks one cell of the table. */
export async function checkClause({ refusedByVerify, check }: Clause, row: Row): Promise<void> {
  row.project.checkOut(row.bug.edits);
  if (!row.isExhaustive || refusedByVerify === undefined) return check(row);
  const [option, value, reason] = refusedByVerify;
  const refused = row.project.seatrial([...row.command(), option, value]);
  expectStatus(refused, 2);
  expect(refused.stderr).toMatch(new RegExp(`no ${option}, because .*${reason}`));
}
