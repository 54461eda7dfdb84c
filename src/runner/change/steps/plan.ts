/** Plans the comparison of a suite's steps with those of the base revision, and builds its part of the result. */
import { createHash } from "node:crypto";
import { realpathSync } from "node:fs";
import { basename, dirname } from "node:path";
import process from "node:process";
import type { CampaignPlan } from "../../../engine/harness/campaign/campaign.ts";
import {
  type ChangePlan,
  type ChangeTally,
  type DifferingRun,
  ELSEWHERE,
} from "../../../engine/harness/campaign/change-effect.ts";
import { quote } from "../../../engine/harness/campaign/comparison.ts";
import type { ChangeResult } from "../../../engine/harness/results/change.ts";
import type { AnySuite } from "../../../engine/harness/suite/suite.ts";
import { sortedByKey } from "../../../engine/simulator/collections.ts";
import { isOwnCode } from "../../files/project.ts";
import type { ReplayCommands } from "../../replay/command.ts";
import { originIn, projectPath } from "../../scenarios/failure-files.ts";
import { timeLimit, unlessAborted } from "../../tasks/abort.ts";
import type { Survey } from "../../tasks/change.ts";
import type { TaskRunner } from "../../tasks/tasks.ts";
import type { Progress } from "../../workers/progress.ts";
import type { Base } from "../revision/base.ts";
import { findChangedFiles } from "../revision/changes.ts";
import { type ComparedFile, compareFiles } from "../units/changed-units.ts";
import type { CodeUnit } from "../units/code-units.ts";
import { baseSources, instrumentedSources, removedImportsOf, urlOf } from "./editions.ts";

/** The parts of a campaign that the comparison uses. */
interface Context {
  readonly pool: TaskRunner;
  /** `threads` is set if the runs are made on a queue. */
  readonly work: { readonly threads?: unknown };
  readonly modules: readonly string[];
  readonly runSecondsMax: number;
  readonly progress: Progress;
  readonly signal: AbortSignal;
}

/** The change of a campaign's suite. */
export interface PlannedChange extends Pick<ChangeResult, "values" | "addedFiles" | "removedFiles"> {
  /** Absent if there is nothing to compare. The campaign then has the attempts that it has without a base. */
  readonly plan?: ChangePlan;
  /** The changed functions that the suite loads, with their numbers. */
  readonly functions: readonly (ChangeResult["values"][number] & { readonly number: number })[];
  readonly obstacles: readonly string[];
}

const NO_CHANGE = { functions: [], values: [], addedFiles: [], removedFiles: [], obstacles: [] };

/**
 * The variations of differing runs, as a share of all generated runs. So a run gets many variations if few runs differ.
 * If all differ, a variation is hardly better than a new run.
 */
const VARIATION_SHARE = 0.3;
/** The variations of a differing run in a suite whose runs are too slow for a survey. */
const SLOW_VARIATIONS = 0.25;

/** Finds out what has changed. An error only becomes the reason why no step is compared. */
export async function planChange(base: Base, context: Context, suite: AnySuite, plan: CampaignPlan) {
  context.progress.begin(`${suite.name}: finding the change since ${base.label.name}`);
  const planning = findChange(base, context, suite, plan).catch(({ message }: Error) =>
    // The message must be the same on every machine.
    incomparable(quote(message.replaceAll(/^Error: | \(at .*|\?edits=\d+/g, "").replaceAll(`${process.cwd()}/`, ""))),
  );
  return (await unlessAborted(planning, context.signal)) ?? incomparable("the campaign was interrupted");
}

function incomparable(reason: string): PlannedChange {
  return { ...NO_CHANGE, obstacles: [reason] };
}

async function findChange(
  base: Base,
  { pool, modules, runSecondsMax, work }: Context,
  suite: AnySuite,
  plan: CampaignPlan,
): Promise<PlannedChange> {
  const { tested, harness, unknown } = await findChangedFiles(base, modules);
  const isAdded = (file: string) => tested.some((one) => one.file === file && one.before === null);
  const isNew = (module: string) => isAdded(realpathSync(module)) && base.earlierPathOf(module) === null;
  if (modules.length > 0 && modules.every(isNew))
    return incomparable(`the base does not have ${projectPath(modules[0]!)}`);
  const files = compareFiles(tested);
  const broken = files.find(({ present }) => present.error);
  if (broken !== undefined)
    return incomparable(`${projectPath(broken.file)} cannot be parsed: ${broken.present.error}`);
  const earlier = baseSources(files);
  const ofHarness = harness.flatMap(({ file, before }) => (before === null ? [] : [[urlOf(file), before]]));
  const ofBase = { ...earlier, ...Object.fromEntries([...ofHarness, ...forwardersOf(modules, base, earlier)]) };
  const sources = { instrumented: instrumentedSources(files, suite.componentRuns !== undefined), base: ofBase };
  const id = createHash("sha256").update(JSON.stringify(sources)).digest("hex");
  const draft = {
    id,
    ...sources,
    comparesAll: files.some(({ values }) => values.length > 0),
    folders: [],
    variations: 0,
  };
  const survey = await pool.run("surveyChange", { suite: suite.name, plan, change: draft }, timeLimit(runSecondsMax));
  if (survey.kind === "incomparable") return incomparable(survey.reason);

  const isUsed = ({ file }: ComparedFile) => survey.used.includes(urlOf(file));
  // The workers of a queue get only the packages that the present code loads.
  const [removed] = work.threads === undefined ? [] : files.filter(isUsed).flatMap(removedImportsOf);
  if (removed !== undefined)
    return incomparable(`the workers of a queue may lack ${quote(removed)}, which only the base imports`);
  // Node loads a CommonJS module only once, so it has no second version.
  const isFixed = ({ file }: ComparedFile) =>
    urlOf(file) in sources.instrumented && !survey.instrumented.includes(urlOf(file));
  const fixed = files.filter((one) => isFixed(one) && !isOwnCode(one.file));
  const listed = files.filter((one) => isUsed(one) && !isFixed(one));
  const numbered = files.flatMap((one) => one.functions);
  const placeOf = ({ file }: ComparedFile, { name, line }: CodeUnit) => ({ name, file: projectPath(file), line });
  const functions = listed.flatMap((one) =>
    one.functions.map((unit) => ({ ...placeOf(one, unit), number: numbered.indexOf(unit) })),
  );
  const values = listed.flatMap((one) => one.values.map((unit) => placeOf(one, unit)));
  const comparesAll = values.length > 0 || survey.isCalledAtLoad;
  const folders = [...functions, ...values].map(({ file }) => basename(dirname(file)));
  // A plan may be sent to a queue, and a removed file that no module imports may have a secret.
  const usedOf = (all: ChangePlan["base"]) =>
    Object.fromEntries(Object.entries(all).filter(([url]) => survey.used.includes(url)));
  const used = { instrumented: usedOf(draft.instrumented), base: usedOf(draft.base) };
  return {
    ...(folders.length > 0 && { plan: { ...draft, ...used, comparesAll, folders, variations: variationsOf(survey) } }),
    functions,
    values,
    addedFiles: files.filter((one) => one.before === null && isUsed(one)).map(({ file }) => projectPath(file)),
    removedFiles: files.filter((one) => one.after === null && isUsed(one)).map(({ file }) => projectPath(file)),
    obstacles: [
      ...fixed.map(({ file }) => `${projectPath(file)} has changed, but is not loaded as an ES module`),
      ...unknown.map((file) => `the base's version of ${projectPath(file)} is not in Git`),
    ],
  };
}

/** Returns a source for each renamed module, which leads the base's edition to the module at its earlier path. */
function forwardersOf(modules: readonly string[], base: Base, sources: ChangePlan["base"]): readonly string[][] {
  return modules.flatMap((module) => {
    const earlier = base.earlierPathOf(module);
    if (earlier === null || !(urlOf(earlier) in sources)) return [];
    return [[urlOf(realpathSync(module)), `export * from ${JSON.stringify(urlOf(earlier))};`]];
  });
}

function variationsOf({ runs, differingRuns }: Extract<Survey, { kind: "comparable" }>): number {
  return runs === 0 ? SLOW_VARIATIONS : (VARIATION_SHARE * runs) / Math.max(differingRuns, 0.5);
}

interface SuiteRun extends Context {
  readonly suite: AnySuite;
  readonly plan: CampaignPlan;
  readonly commands: ReplayCommands;
}

/** @param shrink whether to look for a simpler scenario with a differing step */
export async function changeResultOf(
  run: SuiteRun,
  change: PlannedChange,
  tally: ChangeTally | undefined,
  shrink: boolean,
): Promise<ChangeResult> {
  const smallest = tally?.smallest && (await describeSmallest(run, tally.smallest, shrink));
  return {
    runs: tally?.runs ?? 0,
    reachingRuns: tally?.reachingRuns ?? 0,
    differingRuns: tally?.differingRuns ?? 0,
    differingElsewhere: tally?.differed[ELSEWHERE] ?? 0,
    functions: change.functions.map(({ number, ...place }) => ({
      ...place,
      reached: tally?.reached[number] ?? 0,
      compared: tally?.compared[number] ?? 0,
      differed: tally?.differed[number] ?? 0,
      outside: tally?.outside[number] ?? 0,
    })),
    values: change.values,
    addedFiles: change.addedFiles,
    removedFiles: change.removedFiles,
    obstacles: sortedByKey({ ...Object.fromEntries(change.obstacles.map((text) => [text, 0])), ...tally?.obstacles }),
    ...(smallest && { smallest }),
  };
}

async function describeSmallest(
  { pool, suite, plan, commands, signal, progress, runSecondsMax }: SuiteRun,
  differing: DifferingRun,
  shrink: boolean,
): Promise<ChangeResult["smallest"]> {
  if (signal.aborted) return undefined;
  progress.begin(`${suite.name}: describing the smallest step that differs from the base`);
  const task = { suite: suite.name, change: plan.change!, scenario: differing.scenario, shrink };
  const step = await unlessAborted(pool.run("describeStep", task, timeLimit(runSecondsMax)), signal).catch(
    ({ message }: Error) => progress.say(`! a differing step could not be described: ${message}`),
  );
  if (!step) return undefined;
  const origin = step.isShrunk ? null : originIn(plan, differing);
  const command = origin === null ? commands.forScenario(step, false) : commands.forRun(origin, step);
  const { action, atMs, differences } = step;
  return { action, atMs, differences, replay: command && `${command} --trace`, rank: differing.rank };
}
