import { existsSync } from "node:fs";
import { availableParallelism } from "node:os";
import { join } from "node:path";
import { performance } from "node:perf_hooks";
import process from "node:process";
import { displayPath } from "../../cluster/manifests/files.ts";
import { type BatchCollector, type CampaignPlan, scenarioOf } from "../../harness/campaign.ts";
import type { BugResult, BugsResult } from "../../harness/result.ts";
import type { ShrinkBudget } from "../../harness/shrink.ts";
import type { AnySuite } from "../../harness/suite.ts";
import { NODE_VERSION, VERSION } from "../../loader/project.ts";
import { validateScenario } from "../../loader/scenarios.ts";
import { loadSuites } from "../../loader/suites.ts";
import { UsageError } from "../../loader/usage-error.ts";
import { assertWritable } from "../../loader/writing.ts";
import { formatSeconds, formatTable, pluralize } from "../../reporters/format.ts";
import { unlessAborted } from "../../runner/abort.ts";
import { type RecordedRuns, readRecordedRuns, renderRecordedRuns } from "../../runner/bug-search/recorded-runs.ts";
import { bugNamed, type CataloguedBug, loadCatalogue, patchedBug } from "../../runner/bugs/catalogue.ts";
import { loadFindings, propertiesBroken } from "../../runner/bugs/known-findings.ts";
import { LocalBatchRunner } from "../../runner/campaign/batch-runner.ts";
import { type CampaignOutcome, RUNS_UNBOUNDED, runCampaign } from "../../runner/campaign/batches.ts";
import { failureOf, fileReplayCommand, OutputFiles } from "../../runner/failure-files.ts";
import { Progress } from "../../runner/progress.ts";
import type { PatchedBug } from "../../runner/tasks/judge.ts";
import { WorkerPool } from "../../runner/workers/pool.ts";
import { EXIT, type ExitStatus } from "../exit.ts";
import { catchInterrupts, INTERRUPTED } from "../interrupt.ts";
import { colorsFor } from "../paint.ts";
import { profileOf } from "./run.ts";

/** The options of `bugs`, as commander gives them. */
export interface BugsCommandOptions {
  readonly suites?: readonly string[];
  readonly seconds: number;
  readonly runs?: number;
  readonly seed: number;
  readonly profile: string;
  readonly shrink: boolean;
  readonly record?: string;
  readonly recorded?: string;
  readonly workers?: number;
  readonly reports: string;
  readonly json?: string;
}

/** A bug that is ready to be looked for. */
interface Hunt {
  readonly entry: CataloguedBug;
  readonly suite: AnySuite;
  readonly plan: CampaignPlan;
  readonly bug: PatchedBug;
}

/** Everything that all hunts share. */
interface HuntSetting {
  readonly options: BugsCommandOptions;
  readonly output: OutputFiles;
  readonly progress: Progress;
  readonly signal: AbortSignal;
  /** The runs to try before a search. */
  readonly recorded: RecordedRuns;
}

/** What a hunt came to. */
interface HuntResult {
  readonly row: BugResult;
  /** The number of the run that found the bug; null if none did. */
  readonly run: number | null;
  /** Whether that was the recorded run, so that there was no search. */
  readonly byRecordedRun: boolean;
}

/** Looks for seeded bugs, and prints a table of those found. */
export async function bugsCommand(ids: readonly string[], options: BugsCommandOptions): Promise<ExitStatus> {
  const { record } = options;
  assertWritable({ "--json": options.json, "--record": record });
  const recorded: RecordedRuns =
    options.recorded === undefined ? new Map() : readRecordedRuns(options.recorded, options);
  const toRecord = new Map(record !== undefined && existsSync(record) ? readRecordedRuns(record, options) : []);
  const catalogue = loadCatalogue();
  const picked = ids.length === 0 ? catalogue : [...new Set(ids.map((id) => bugNamed(catalogue, id)))];
  if (picked.length === 0) throw new UsageError("there are no seeded bugs in scenarios/bugs");
  const suites = await loadSuites(options.suites ?? [], [...new Set(picked.map(({ bug }) => bug.suite))]);
  // An edit that does not apply is an error, which the user should see before the first hunt begins.
  const hunts = picked.map((entry) => huntFor(entry, suites, options));
  const output = new OutputFiles();
  output.prepare(join(options.reports, "bugs"));
  const progress = new Progress(options.seconds);
  const interrupts = catchInterrupts(() => progress.say(INTERRUPTED));
  const setting: HuntSetting = { options, output, progress, signal: interrupts.signal, recorded };
  let results: readonly HuntResult[];
  try {
    results = await huntAll(hunts, setting);
  } finally {
    progress.clear();
    interrupts.release();
  }
  const rows = results.map(({ row }) => row);
  const result: BugsResult = {
    format: 1,
    seatrial: VERSION,
    node: NODE_VERSION,
    seed: options.seed,
    secondsMax: options.seconds,
    bugs: results.map(({ row, byRecordedRun }) => (byRecordedRun ? { ...row, recorded: true } : row)),
    unbroken: ids.length === 0 && !interrupts.signal.aborted ? unbroken(hunts, rows) : [],
  };
  if (options.json !== undefined) output.write(options.json, `${JSON.stringify(result, null, 2)}\n`);
  for (const { row, run } of results) if (run !== null) toRecord.set(row.id, run);
  if (record !== undefined) output.write(record, renderRecordedRuns(toRecord, options));
  process.stdout.write(render(result));
  if (options.recorded !== undefined) process.stdout.write(renderRecorded(results, record !== undefined));
  if (interrupts.signal.aborted)
    process.stdout.write(`Interrupted: ${rows.length} of ${hunts.length} bugs were tried.\n`);
  if (interrupts.signal.aborted) return EXIT.interrupted;
  if (!rows.every(({ found }) => found) || result.unbroken.length > 0) return EXIT.violated;
  return output.complete && rows.every(({ replays }) => replays === true) ? EXIT.holds : EXIT.fault;
}

function huntFor(entry: CataloguedBug, suites: readonly AnySuite[], options: BugsCommandOptions): Hunt {
  const { bug, document } = entry;
  const suite =
    suites.find(({ name }) => name === bug.suite) ??
    document.reject([{ path: ["suite"], message: `expected one of ${suites.map(({ name }) => name).join(", ")}` }]);
  if (bug.profile !== undefined && !Object.hasOwn(suite.profiles, bug.profile))
    document.reject([{ path: ["profile"], message: `expected one of ${Object.keys(suite.profiles).join(", ")}` }]);
  const plan: CampaignPlan = {
    suite: suite.name,
    profile: profileOf(suite, bug.profile ?? options.profile),
    seed: options.seed,
    runs: options.runs ?? RUNS_UNBOUNDED,
    shard: { index: 0, of: 1 },
    ...(bug.focus === undefined ? {} : { focus: bug.focus }),
  };
  const checked = validateScenario(suite, scenarioOf(suite, plan, 0));
  if (checked.kind === "flawed" && bug.focus !== undefined) document.reject(checked.flaws, ["focus"]);
  for (const [i, id] of (bug.properties ?? []).entries())
    if (!suite.properties.some((property) => property.id === id))
      document.reject([{ path: ["properties", i], message: `expected a property of suite ${suite.name}, not ${id}` }]);
  return { entry, suite, plan, bug: patchedBug(entry) };
}

/** Enough to see what a bug needs. With hundreds of bugs, shrinking one may only take a few seconds. */
const SHRINK_BUDGET: ShrinkBudget = { executionsMax: 300, eventsMax: 100_000 };

/** Node.js never unloads a module. To free the memory of edited models, each pool ends after this many bugs. */
const BUGS_PER_POOL = 100;

/** Looks for several bugs at a time, each with one worker, or with more if there are fewer bugs than workers. */
async function huntAll(hunts: readonly Hunt[], setting: HuntSetting): Promise<readonly HuntResult[]> {
  const { options, progress, signal } = setting;
  const workers = options.workers ?? availableParallelism();
  const lanes = Math.min(workers, hunts.length);
  const results = new Map<Hunt, HuntResult>();
  const waiting = [...hunts];
  const work = async (lane: number) => {
    const share = Math.floor(workers / lanes) + (lane < workers % lanes ? 1 : 0);
    while (waiting.length > 0 && !signal.aborted) {
      const pool = new WorkerPool({ workers: share, suites: options.suites ?? [] });
      try {
        for (let tried = 0; tried < BUGS_PER_POOL && waiting.length > 0 && !signal.aborted; tried++) {
          const target = waiting.shift()!;
          const result = await hunt(target, pool, setting);
          // An interrupted hunt does not show that the bug cannot be found.
          if (signal.aborted && !result.row.found) return;
          results.set(target, result);
          progress.say(lineOf(result));
        }
      } finally {
        await pool.close();
      }
    }
  };
  await Promise.all(Array.from({ length: lanes }, (_, lane) => work(lane)));
  return hunts.flatMap((target) => results.get(target) ?? []);
}

async function hunt(target: Hunt, pool: WorkerPool, setting: HuntSetting): Promise<HuntResult> {
  const { options, progress, signal } = setting;
  const { plan, entry, bug } = target;
  progress.begin(`${entry.bug.id}: starting`);
  await pool.load(plan.suite, bug);
  progress.begin(entry.bug.id);
  const started = performance.now();
  const making = { bail: true, selfCheck: false, bug, runSecondsMax: Math.max(60, options.seconds) };
  const search = (runs: CampaignPlan) =>
    runCampaign(new LocalBatchRunner(pool, runs, making), runs, {
      ...making,
      secondsMax: options.seconds,
      signal,
      onBatch: (_, tally) => progress.update(stateOf(tally, options.runs ?? null)),
    });
  const recordedRun = setting.recorded.get(entry.bug.id);
  const tried = recordedRun === undefined ? null : await search(withOneRun(plan, recordedRun));
  const byRecordedRun = tried !== null && tried.tally.violations.length > 0;
  const outcome = byRecordedRun ? tried : await search(plan);
  const row = await rowOf(target, setting, pool, outcome, (performance.now() - started) / 1000);
  return { row, run: outcome.tally.violations[0]?.run ?? null, byRecordedRun };
}

/** The shard of a plan that has only this run. */
function withOneRun(plan: CampaignPlan, run: number): CampaignPlan {
  return { ...plan, runs: run + 1, shard: { index: run, of: run + 1 } };
}

async function rowOf(
  { entry: { bug }, plan, bug: patched }: Hunt,
  { options, output, progress, signal }: HuntSetting,
  pool: WorkerPool,
  { tally }: CampaignOutcome,
  seconds: number,
): Promise<BugResult> {
  const [found] = tally.violations;
  const runs = tally.sums.runs + tally.faults.length;
  const row = { id: bug.id, title: bug.title, suite: bug.suite, runs, seconds };
  const [fault] = tally.faults;
  if (fault !== undefined)
    progress.say(
      `! ${bug.id}: ${pluralize(tally.faults.length, "run")} ended with an internal error, first run ${fault.run}: ${fault.message}`,
    );
  if (found === undefined)
    return {
      ...row,
      found: false,
      property: null,
      faults: null,
      operations: null,
      shrinkExecutions: null,
      failureFile: null,
      replays: null,
    };
  progress.begin(`${bug.id}: shrinking`);
  const finish = pool.run("finish", {
    suite: plan.suite,
    bug: patched,
    scenario: found.scenario,
    shrink: options.shrink,
    budget: SHRINK_BUDGET,
  });
  const finished = await unlessAborted(finish, signal);
  const { scenario, hash } = options.shrink ? (finished ?? found) : found;
  const file = join(options.reports, "bugs", `${bug.id}.json`);
  const origin = { seed: plan.seed, profile: plan.profile.name, run: found.run };
  const failure = failureOf(
    { suite: bug.suite, bug: bug.id, origin, ...found },
    finished,
    fileReplayCommand(file, options.suites ?? []),
  );
  const saved = output.writeFailure(file, failure);
  // Without shrinking, `finish` has already repeated the run that was found.
  const again = options.shrink
    ? await unlessAborted(pool.run("scenario", { suite: plan.suite, bug: patched, scenario, selfCheck: false }), signal)
    : finished;
  return {
    ...row,
    found: true,
    property: found.violation.property,
    faults: scenario.faults.length,
    operations: scenario.workload.length,
    shrinkExecutions: finished?.shrinking?.executions ?? null,
    failureFile: saved ? displayPath(file) : null,
    replays: again === null ? null : again.hash === hash,
  };
}

/** The properties that neither a bug nor a known finding has violated, so that nothing shows that they can fail. */
function unbroken(hunts: readonly Hunt[], rows: readonly BugResult[]): readonly string[] {
  const suites = [...new Set(hunts.map(({ suite }) => suite))];
  const broken = new Set([...rows.map(({ property }) => property), ...propertiesBroken(loadFindings(suites))]);
  const properties = suites.flatMap((suite) => suite.properties);
  return properties.filter(({ id, kind }) => kind !== "sometimes" && !broken.has(id)).map(({ id }) => id);
}

function stateOf({ sums, violations, faults }: BatchCollector, total: number | null) {
  return {
    done: sums.runs + faults.length,
    total,
    events: sums.events,
    virtualSeconds: sums.virtualUs / 1e6,
    violations: violations.length,
    faults: faults.length,
  };
}

function lineOf({ row: { id, found, property, runs, seconds }, run, byRecordedRun }: HuntResult): string {
  return found
    ? `${id}: found by ${property} in ${byRecordedRun ? "its recorded run" : "run"} ${run}, after ${formatSeconds(seconds)}`
    : `${id}: NOT FOUND in ${pluralize(runs, "run")}, ${formatSeconds(seconds)}`;
}

/** Says which rows of the table do not measure a search, and which bugs needed one. */
function renderRecorded(results: readonly HuntResult[], isRecording: boolean): string {
  const count = results.filter(({ byRecordedRun }) => byRecordedRun).length;
  const searched = results.filter(({ row, byRecordedRun }) => row.found && !byRecordedRun).map(({ row }) => row.id);
  const hint = isRecording ? "" : " --record adds their runs to the file.";
  return [
    `Found by the recorded run: ${count} of ${results.length}. Their runs and seconds do not measure a search.\n`,
    searched.length > 0 ? `Found only by a search: ${searched.join(", ")}.${hint}\n` : "",
  ].join("");
}

function render({ bugs: rows, seed, unbroken }: BugsResult): string {
  const head = ["bug", "found", "by property", "runs", "seconds", "faults", "operations", "replays", "title"];
  const paint = colorsFor(process.stdout);
  const cells = rows.map((row) => [
    row.id,
    row.found ? "yes" : "NO",
    row.property ?? "-",
    String(row.runs),
    row.seconds.toFixed(1),
    String(row.faults ?? "-"),
    String(row.operations ?? "-"),
    row.replays === null ? "-" : row.replays ? "yes" : "NO",
    row.title,
  ]);
  const found = rows.filter((row) => row.found).length;
  const isShrunk = rows.some(({ shrinkExecutions }) => shrinkExecutions !== null);
  const counts = isShrunk ? " Faults and operations are counted after shrinking." : "";
  const closing = `${found} of ${rows.length} bugs found, seed ${seed}.${counts}`;
  const missing = rows.filter((row) => !row.found).map(({ id }) => id);
  return [
    formatTable([head, ...cells]),
    "",
    found === rows.length ? paint.good(closing) : paint.bad(closing),
    ...(missing.length > 0
      ? [`Not found: ${missing.join(", ")}. Try longer: npx seatrial bugs ${missing.join(" ")} --seconds 600`]
      : []),
    ...(unbroken.length > 0 ? [paint.bad(`Properties that found no bug: ${unbroken.join(", ")}.`)] : []),
    ...rows
      .slice(0, 1)
      .flatMap(({ failureFile }) =>
        failureFile === null ? [] : [`See what the first one does: npx seatrial replay ${failureFile}`],
      ),
    "",
  ].join("\n");
}
