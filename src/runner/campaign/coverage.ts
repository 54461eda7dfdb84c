/** Line, branch and function coverage of `run --coverage`. */

import { realOf } from "../../engine/harness/edits/variant.ts";
import { type FileCoverage, keyOfFile, mergeCodeCoverage } from "../../engine/harness/results/code-coverage.ts";
import type { CampaignResult } from "../../engine/harness/results/result.ts";
import type { AnySuite } from "../../engine/harness/suite/suite.ts";
import { readSource } from "../../os/own-files.ts";
import { SCRIPT } from "../change/revision/changes.ts";
import { findRoles } from "../change/roles.ts";
import type { LoadedCode, Roles } from "../change/units/executed.ts";
import { findModule, listModelsOf, listProgramFiles } from "../coverage/files.ts";
import { countsByLine, fillLayout, toCoverage } from "../coverage/hits.ts";
import { analyzeSource, layoutOf } from "../coverage/instrument.ts";
import { FileSelection } from "../coverage/selection.ts";
import { type CoverageSettings, readCoverageSettings } from "../coverage/settings.ts";
import { hashSource, locateSource, measuredSourceOf, type SourceFile } from "../coverage/sources.ts";
import { traceProject } from "../loader/imports.ts";
import { outsidePromiseJobs } from "../scenarios/outside-promises.ts";
import type { WorkerPool } from "../workers/pool.ts";

export type CoverageMeter = Omit<ReturnType<typeof createCoverageMeter>, "loadedCode">;

/**
 * Creates the object that collects and resets the code coverage of each suite.
 *
 * @param takeRemote returns the coverage from workers on other machines. The corpus always runs in the local pool.
 */
export function createCoverageMeter(
  pool: WorkerPool,
  modules: readonly string[],
  takeRemote: (suite: string) => readonly FileCoverage[],
) {
  const taken: (readonly FileCoverage[])[] = [];
  const ofPrograms = new Set<string>();
  let found: Promise<Roles> | undefined;
  /** All of a program's file is code, even if the test imports it too. */
  const roles = async (): Promise<Roles> => {
    found ??= findRoles(modules);
    const { tests, withTests, isTest } = await found;
    return {
      withTests,
      tests: tests.filter((file) => !ofPrograms.has(file)),
      isTest: (file, span) => !ofPrograms.has(file) && isTest(file, span),
    };
  };
  /** If none of the user's files holds code, the files of the test stay, without the lines that are known to be test. */
  const withoutTests = async (files: readonly FileCoverage[]) => {
    const known = await roles();
    const isTest = (file: FileCoverage) => known.tests.includes(locateSource(file));
    const hasCode = ofPrograms.size > 0 || !taken.flat().every(isTest);
    return files
      .filter((file) => !(hasCode && isTest(file)) && !isExcludedByUser(file, pool.coverage!))
      .map((file) => withoutTestLines(file, known));
  };
  return {
    reset: () => void pool.takeHits(),
    async take(suite: AnySuite) {
      const coverage = await collectCoverage(pool, suite, modules, takeRemote(suite.name));
      if (modules.length === 0) return coverage;
      taken.push(coverage);
      for (const file of await listProgramFilesIfAny([suite])) ofPrograms.add(file);
      return withoutTests(coverage);
    },
    async loadedCode(): Promise<LoadedCode> {
      const coverage = mergeCodeCoverage(taken);
      const measured = coverage.map(locateSource);
      const { files } = await traceProject([
        ...modules,
        ...[...ofPrograms, ...measured].filter((file) => SCRIPT.test(file)),
      ]);
      const sources = [...new Set([...measured, ...files.filter((file) => SCRIPT.test(file))])];
      return { ...(await roles()), coverage, files: sources };
    },
    async listUnmeasured(suites: readonly AnySuite[], result: CampaignResult) {
      const measured = result.suites.flatMap(({ code = [] }) => code);
      const { unusedCode = [], ...others } = await listUnmeasured(suites, measured, modules);
      return { ...others, unusedCode: await withoutTests(unusedCode) };
    },
  };
}

/** Leaves out the lines of a file that belong only to the test, such as those of conditions and of generators of requests. */
function withoutTestLines(record: FileCoverage, { withTests, isTest }: Roles): FileCoverage {
  const file = locateSource(record);
  const source = withTests.includes(file) ? measuredSourceOf(record) : null;
  if (source === null) return record;
  const { layout, regions } = analyzeSource({ ...record, file }, source).probes;
  const ofCode = new Set(regions.filter((region) => !isTest(file, region)).map(({ counter }) => counter));
  const counters = countsByLine(layout);
  const ofCodeLines = <T extends readonly [number, ...unknown[]]>(entries: readonly T[]) =>
    entries.filter(([line]) => counters.get(line)?.some((counter) => ofCode.has(counter)));
  return {
    ...record,
    lines: ofCodeLines(record.lines),
    branches: ofCodeLines(record.branches),
    functions: ofCodeLines(record.functions),
    ...(record.statements && { statements: ofCodeLines(record.statements) }),
  };
}

/** Whether a file has counters only for a pull request, although the project has settings of its own that exclude it. */
function isExcludedByUser(file: FileCoverage, settings: CoverageSettings): boolean {
  if (!settings.countsExcluded || (settings.include ?? settings.exclude) === undefined) return false;
  return new FileSelection({ ...settings, countsExcluded: false }).excludes(locateSource(file));
}

/**
 * Returns the coverage of the pool's runs since the last call, for the files that a suite tests: the models that a
 * built-in suite imports, or the project files that a user's suite imports or has loaded. Only the corpus and the
 * batches count, not shrinking, nor runs with seeded bugs or with fixes of known findings.
 *
 * @param modules the user's modules that define suites
 * @param remote coverage that was measured elsewhere
 * @throws SourceMismatchError when a file was edited during the runs, and workers have loaded both versions
 */
export function collectCoverage(
  pool: WorkerPool,
  suite: AnySuite,
  modules: readonly string[],
  remote: readonly FileCoverage[] = [],
): Promise<readonly FileCoverage[]> {
  return coverageOfSuite(mergeCodeCoverage([toCoverage(pool.takeHits()), remote]), suite, modules);
}

/** Filters the coverage to the files that a suite tests, and adds the files that it imports but has not executed. */
export async function coverageOfSuite(
  hit: readonly FileCoverage[],
  suite: AnySuite,
  modules: readonly string[],
): Promise<readonly FileCoverage[]> {
  if (realOf(suite) !== undefined) return mergeCodeCoverage([hit.filter(({ origin }) => origin === "project")]);
  const module = await findModule(suite, modules);
  if (module === null) {
    const models = hit.filter(({ origin }) => origin === "seatrial");
    return mergeCodeCoverage([models, uncovered(await listModelsOf(suite), models)]);
  }
  const imports = (await traceProject([module])).files;
  const foreign = await listForeignFiles(suite, imports, modules);
  const own = hit.filter((file) => file.origin === "project" && !foreign.has(locateSource(file)));
  return mergeCodeCoverage([own, uncovered(selectProjectFiles(imports), own)]);
}

/**
 * Returns the files that only the campaign's other suite modules import. They have hits too, because workers load all
 * modules of a campaign.
 */
async function listForeignFiles(
  suite: AnySuite,
  imports: readonly string[],
  modules: readonly string[],
): Promise<ReadonlySet<string>> {
  if (modules.length === 1) return new Set();
  const own = new Set([...imports, ...(await listProgramFilesIfAny([suite]))]);
  return new Set((await traceProject(modules)).files.filter((file) => !own.has(file)));
}

function selectProjectFiles(
  paths: readonly string[],
  selection = new FileSelection(readCoverageSettings()),
): readonly SourceFile[] {
  return [...new Set(paths)]
    .flatMap((path) => selection.select(path) ?? [])
    .filter(({ origin }) => origin === "project");
}

/**
 * Returns the fields of a result about the user's code that a campaign has not measured. The unused files are those of
 * its programs that were never loaded and, with c8's `all`, the rest of the project.
 *
 * @param suites the suites that ran
 * @param measured the coverage of all these suites
 */
export async function listUnmeasured(
  suites: readonly AnySuite[],
  measured: readonly FileCoverage[],
  modules: readonly string[],
): Promise<Pick<CampaignResult, "unusedCode" | "excludedCode" | "ignoredThresholds">> {
  const own = new Map<AnySuite, string>();
  for (const suite of suites) {
    const module = await findModule(suite, modules);
    if (module !== null) own.set(suite, module);
  }
  if (own.size === 0) return { unusedCode: [] };
  const settings = readCoverageSettings();
  const selection = new FileSelection(settings);
  const programs = await listProgramFilesIfAny([...own.keys()]);
  const files = selectProjectFiles([...programs, ...selection.listAll()], selection);
  const imports = await traceProject([...own.values()]);
  // The module of a simulation is a test, which nobody expects to be measured.
  const excludedCode = [...new Set([...imports.files, ...programs])]
    .filter((file) => !imports.entries.includes(file) && selection.excludes(file))
    .map((file) => selection.pathOf(file))
    .sort();
  return {
    unusedCode: mergeCodeCoverage([uncovered(files, measured)]),
    ...(excludedCode.length > 0 && { excludedCode }),
    ...(settings.thresholds !== undefined && { ignoredThresholds: settings.thresholds }),
  };
}

function listProgramFilesIfAny(suites: readonly AnySuite[]): Promise<readonly string[]> {
  return outsidePromiseJobs(suites, () => suites.flatMap(programFilesOrNone));
}

function programFilesOrNone(suite: AnySuite): readonly string[] {
  // A machine has no programs. Looking for them would run its steps in this thread, where no time limit applies.
  if (suite.exploration !== undefined) return [];
  try {
    return listProgramFiles(suite);
  } catch {
    // Ignore the error, because the suite's runs have already reported it.
    return [];
  }
}

/** Returns zero-hit coverage entries for the files that have executable code but were not measured. */
function uncovered(files: readonly SourceFile[], measured: readonly FileCoverage[]): readonly FileCoverage[] {
  const known = new Set(measured.map(keyOfFile));
  return files
    .filter((file) => !known.has(keyOfFile(file)))
    .map(withoutHits)
    .filter(({ lines, branches, functions }) => lines.length + branches.length + functions.length > 0);
}

function withoutHits(file: SourceFile): FileCoverage {
  const source = readSource(file.file);
  try {
    return fillLayout(layoutOf(file, source));
  } catch (error) {
    if (!(error instanceof SyntaxError)) throw error;
    // Nothing has loaded this file, so it may be broken. Each line with text counts as not covered.
    const lines = source.split("\n").flatMap((text, i) => (text.trim() === "" ? [] : [[i + 1, 0] as const]));
    return { origin: file.origin, path: file.path, sourceHash: hashSource(source), lines, branches: [], functions: [] };
  }
}
