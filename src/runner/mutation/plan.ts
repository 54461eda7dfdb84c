/** Decides which files are mutated, and which of their mutants are tried. */

import { readFileSync, realpathSync } from "node:fs";
import { isAbsolute, join, sep } from "node:path";
import type { Bounds } from "../../engine/explorer/types.ts";
import type { MutatedFile } from "../../engine/harness/results/mutation.ts";
import type { AnySuite } from "../../engine/harness/suite/suite.ts";
import { joinNames } from "../../engine/narration/text.ts";
import { compareText } from "../../engine/simulator/collections.ts";
import { canonicalPath, displayPath } from "../../os/files.ts";
import { isSourceFile, pathExists, readSource } from "../../os/own-files.ts";
import { planCampaign, type RunOptions } from "../commands/run.ts";
import { planVerification, SEARCH_BYTES_MAX } from "../commands/verify.ts";
import { findModule, listImports, listModelsOf, listProgramFiles } from "../coverage/files.ts";
import { FileSelection } from "../coverage/selection.ts";
import { readCoverageSettings } from "../coverage/settings.ts";
import type { SourceFile } from "../coverage/sources.ts";
import { PROJECT_ROOT } from "../files/project.ts";
import { UsageError } from "../files/usage-error.ts";
import { outsidePromiseJobs } from "../scenarios/outside-promises.ts";
import { type EarlierReport, readEarlierReport } from "./earlier-report.ts";
import { inMachines } from "./machine-code.ts";
import { idPrefixOf, mutantsOf, type PlannedMutant, sampleOf } from "./mutants.ts";
import { definesProperties } from "./mutators.ts";
import { planRetrials } from "./retrial.ts";

/** The options of `mutate`. Durations are in seconds. */
export interface MutateOptions
  extends Pick<
    RunOptions,
    "suites" | "runs" | "profile" | "workers" | "findings" | "reports" | "shrink" | "runTimeout"
  > {
  readonly files?: readonly string[];
  /** The bounds of the exhaustive searches that take the place of the campaign. */
  readonly bounds?: readonly Partial<Bounds>[];
  readonly sample?: number;
  readonly mutant?: readonly string[];
  readonly seconds: number;
  readonly seed: number;
  readonly minScore?: number;
  /** An earlier report, whose killed mutants are tried again. */
  readonly baseline?: string;
  readonly list?: boolean;
  readonly verbose?: boolean;
  readonly save?: boolean;
  readonly json?: string;
}

export type MutationPlan = Awaited<ReturnType<typeof planMutation>>;

/** A file that the suites import, and that may therefore be mutated. */
interface Candidate extends SourceFile {
  readonly suites: string[];
  /** The reason why the file cannot be mutated, or null. */
  readonly obstacle: string | null;
  /** The part that is mutated unless the user names the file. */
  readonly byDefault: "all" | "machines" | "nothing";
}

/**
 * Plans the `mutate` command: the campaign, the files to mutate, and their mutants.
 *
 * @param given names of suites, and files that define suites
 * @throws UsageError if an option is invalid, or there is nothing to mutate
 */
export async function planMutation(given: readonly string[], options: MutateOptions) {
  const earlier = options.baseline === undefined ? undefined : readEarlierReport(options.baseline);
  const campaign = await planCampaign(given, options.seed, { ...options, corpus: false });
  const suites = campaign.plans.map(({ suite }) => suite);
  const candidates = await candidatesOf(suites, campaign.modules);
  const ids = options.mutant;
  const chosen = chooseFiles(candidates, options, earlier).map((file) => chooseMutants(file, ids));
  const all = chosen.flatMap(({ mutants }) => mutants);
  const skipped = chosen.flatMap(({ omission }) => (omission === null ? [] : `Not mutated: ${omission}`));
  const unknown = ids?.find((id) => !all.some((mutant) => mutant.id === id));
  if (unknown !== undefined)
    throw new UsageError(`--mutant ${unknown}: no such mutant. An id changes with its code; --list shows today's`);
  if (all.length === 0)
    throw new UsageError("there is nothing to mutate: no function of a machine was found", ...skipped);
  const isSample = options.sample !== undefined && options.sample < all.length;
  const mutants = isSample
    ? sampleOf(all, options.sample, options.seed)
    : all.filter(({ id }) => ids?.includes(id) ?? true);
  const suitesOf = ({ file }: PlannedMutant): readonly string[] => candidates.get(file.file)!.suites;
  const plans = campaign.plans
    .filter(({ suite }) => mutants.some((mutant) => suitesOf(mutant).includes(suite.name)))
    .map((plan) => (options.bounds === undefined ? plan : planVerification(plan, options.bounds, SEARCH_BYTES_MAX)));
  return {
    ...campaign,
    plans,
    mutants,
    suitesOf,
    skipped,
    population: isSample ? all.length : null,
    retrials: earlier && planRetrials(earlier, mutants, options.runs ?? Number.POSITIVE_INFINITY),
    earlierCampaign: earlier?.campaign,
    untestedFiles: earlier === undefined ? [] : untestedFilesOf(earlier, candidates),
  };
}

/**
 * Returns the files that still have a killed mutant of an earlier report, but that no suite imports. The suites may test
 * a copy of them, such as an outdated build.
 */
function untestedFilesOf({ kills }: EarlierReport, candidates: ReadonlyMap<string, Candidate>): readonly string[] {
  const killed = new Set(kills.map(({ mutant }) => mutant.id));
  return [...new Set(kills.map(({ mutant }) => mutant.file))]
    .filter(({ file }) => isSourceFile(file) && !candidates.has(canonicalPath(file)))
    .filter((file) => readMutants(file).some(({ id }) => killed.has(id)))
    .map(({ path }) => path);
}

/** Returns the files that an earlier report has mutated as a whole, which `--files` need not name again. */
function mutatedBefore({ mutants, kills }: EarlierReport, all: readonly Candidate[]): readonly Candidate[] {
  const hasOnlyKillsInMachines = (file: MutatedFile) => {
    const killed = kills.flatMap(({ mutant }) => (mutant.file === file ? mutant : []));
    return definesProperties(file.source) && inMachines(killed).length === killed.length;
  };
  const files = [...new Set(mutants.map(({ file }) => file))].filter((file) => !hasOnlyKillsInMachines(file));
  const isRenamed = (file: MutatedFile) => !all.some(({ path }) => path === file.path);
  // A file with both a machine and its properties may now be any file that defines properties.
  const isAnywhere = files.some((file) => isRenamed(file) && definesProperties(file.source));
  return all.filter(
    ({ origin, path }) => files.some((file) => file.path === path) || (isAnywhere && origin === "project"),
  );
}

function readMutants({ origin, path, file }: SourceFile): readonly PlannedMutant[] {
  try {
    return mutantsOf({ origin, path, file }, readSource(file));
  } catch (error) {
    throw error instanceof SyntaxError ? new UsageError(error.message) : error;
  }
}

/** The files that some suites import, by absolute path. */
async function candidatesOf(suites: readonly AnySuite[], modules: readonly string[]) {
  const candidates = new Map<string, Candidate>();
  for (const suite of suites) {
    const module = await findModule(suite, modules);
    const files =
      module === null
        ? (await listModelsOf(suite)).map((file) => ({ ...file, obstacle: null, byDefault: "all" as const }))
        : await projectFilesOf(suite, module);
    for (const file of files) candidates.getOrInsert(file.file, { ...file, suites: [] }).suites.push(suite.name);
  }
  return candidates;
}

async function projectFilesOf(suite: AnySuite, module: string): Promise<readonly Omit<Candidate, "suites">[]> {
  const selection = new FileSelection(readCoverageSettings());
  const programs = await outsidePromiseJobs(suite, () => listProgramFiles(suite));
  if (programs.length > 0) {
    const own = programs.filter((file) => selection.select(file)?.origin === "project");
    const names = joinNames((own.length > 0 ? own : programs).map(displayPath), 3);
    throw new UsageError(
      `${module}: suite ${suite.name} runs a program in the sandbox (${names}). Only machines can be mutated, not programs`,
    );
  }
  const imports = await listImports([module]).catch((error: Error) => {
    throw new UsageError(`${module}: its imports cannot be followed: ${error.message}`);
  });
  return imports.flatMap((path) => {
    const file = selection.select(path);
    if (file === null) return [];
    const source = readFileSync(path, "utf8");
    const isSuite = path === realpathSync(module) || definesProperties(source);
    const byDefault = file.origin === "seatrial" ? "nothing" : isSuite ? "machines" : "all";
    return { ...file, obstacle: obstacleOf(file, source), byDefault };
  });
}

function obstacleOf({ path }: SourceFile, source: string): string | null {
  if (path.startsWith("../") || isAbsolute(path)) return "is outside the current directory";
  const isModule = !/\.c[jt]s$/.test(path) && /^\s*(?:import[\s{*"']|export\b)/m.test(source);
  return isModule ? null : "is not an ES module";
}

/** A file that the options select, and the part of it that they select. */
interface ChosenFile extends Candidate {
  readonly part: Candidate["byDefault"];
}

/**
 * Returns the mutants of a file, and a message if some of the user's code is left out.
 *
 * @param ids the mutants that the user has named
 */
function chooseMutants(
  file: ChosenFile,
  ids: readonly string[] | undefined,
): { readonly mutants: readonly PlannedMutant[]; readonly omission: string | null } {
  const { path, origin, obstacle, part } = file;
  if (obstacle !== null) return { mutants: [], omission: origin === "project" ? `${path} ${obstacle}.` : null };
  const isWanted = part !== "nothing" && (ids?.some((id) => id.startsWith(`${idPrefixOf(path)}-`)) ?? true);
  const all = isWanted ? readMutants(file) : [];
  if (part !== "machines") return { mutants: all, omission: null };
  const mutants = inMachines(all);
  if (mutants.length === 0)
    return { mutants, omission: `${path} defines a suite or properties. To mutate it, name it in --files.` };
  const omission = `the code of ${path} outside its machines. To mutate it, name the file in --files.`;
  return { mutants, omission: mutants.length < all.length ? omission : null };
}

function chooseFiles(
  candidates: ReadonlyMap<string, Candidate>,
  { files: paths, mutant }: MutateOptions,
  earlier: EarlierReport | undefined,
): readonly ChosenFile[] {
  const all = [...candidates.values()].sort((a, b) => compareText(a.path, b.path));
  const named = new Set(earlier === undefined ? [] : mutatedBefore(earlier, all));
  const wanted = new Set(paths === undefined ? all : []);
  for (const path of paths ?? []) {
    // In a project that has installed seatrial, `models/raft` is in the package.
    const found = [path, join(PROJECT_ROOT, path)].find(pathExists);
    if (found === undefined) throw new UsageError(`--files ${path}: no such file or directory`);
    const real = canonicalPath(found);
    const matching = all.filter(({ file }) => file === real || file.startsWith(real + sep));
    if (matching.length === 0)
      throw new UsageError(`--files ${path}: the suites import no code from there, or coverage excludes it`);
    for (const candidate of matching) wanted.add(candidate);
    const exact = candidates.get(real);
    if (exact?.obstacle) throw new UsageError(`--files ${path}: cannot be mutated, because it ${exact.obstacle}`);
    if (exact !== undefined) named.add(exact);
  }
  return all
    .filter((file) => wanted.has(file))
    .map((file) => ({ ...file, part: named.has(file) || mutant !== undefined ? "all" : file.byDefault }));
}
