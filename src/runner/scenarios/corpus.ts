import { basename, dirname, join, resolve } from "node:path";
import process from "node:process";
import { isSearchCorpus } from "../../engine/formats/scenario.ts";
import { hasProperty } from "../../engine/harness/campaign/dead-regressions.ts";
import { decodeVariant, realOf } from "../../engine/harness/edits/variant.ts";
import { applicableProperties } from "../../engine/harness/run/applicable-properties.ts";
import { obstacleOf, type RunResult, type Violation } from "../../engine/harness/run/run.ts";
import type { Scenario } from "../../engine/harness/suite/scenario.ts";
import type { AnySuite } from "../../engine/harness/suite/suite.ts";
import { joinNames, printable } from "../../engine/narration/text.ts";
import { displayPath } from "../../os/files.ts";
import { isFolder, namesIn, pathExists, readSource } from "../../os/own-files.ts";
import { readScenarioDocument } from "../files/document.ts";
import { libraryRoots } from "../files/project.ts";
import { UsageError } from "../files/usage-error.ts";
import { warn } from "../files/writing.ts";
import { isBuiltInOrCopy } from "../loader/built-in.ts";
import { homeOf, ownerOf, type SuiteHome } from "./failure-owner.ts";
import { REPLAYED_TITLE } from "./saved-regressions.ts";
import { type LoadedFailure, type LoadedScenario, loadFailure, loadScenarioOrFailure } from "./scenarios.ts";
import { searchCorpusIn } from "./search-corpus.ts";

/** A scenario or failure file that is run before the generated scenarios. */
export type CorpusEntry = LoadedScenario | LoadedFailure;

export const SCENARIO_FILE = /\.(ya?ml|json)$/;

/** The files in `scenarios/SUITE` of the current directory and of seatrial itself. */
export function namedScenarioFiles(suite: AnySuite): readonly string[] {
  // A user's suite may have the name of a built-in suite, whose scenarios do not fit it.
  const roots = isBuiltInOrCopy(suite) ? libraryRoots() : [process.cwd()];
  const files = roots.flatMap((root) => filesIn(join(root, "scenarios", suite.name), SCENARIO_FILE));
  // A scenario of the models may expect properties that a suite with real components does not have.
  return realOf(suite) === undefined ? files : files.filter(namesRealComponents);
}

/** Whether the name or the text of a file suggests a regression test. This is much faster than parsing the file. */
export function mayBeRegression(file: string): boolean {
  if (basename(file).startsWith("regression-")) return true;
  const text = /\.ya?ml$/.test(file) ? readSource(file) : "";
  return text.includes("regressionOf") || text.includes(REPLAYED_TITLE);
}

function namesRealComponents(file: string): boolean {
  const scenario = readScenarioDocument(displayPath(file)).value as Partial<Scenario> | null;
  return decodeVariant([scenario?.module]).real.length > 0;
}

/** Whether a file is one of the named scenarios of a suite, which every checkout of the project has. */
export function isNamedScenario({ file, suite, kind }: CorpusEntry): boolean {
  return (
    kind === "scenario" && libraryRoots().some((root) => join(root, "scenarios", suite.name) === dirname(resolve(file)))
  );
}

/** For a failure file or a regression test whose run holds, returns the property that it once violated. Otherwise null. */
export function formerPropertyOf(entry: CorpusEntry, { verdict }: RunResult): string | null {
  if (verdict.kind !== "holds") return null;
  if (entry.kind === "failure") return entry.failure.property;
  const { expect } = entry.scenario;
  return expect?.verdict === "holds" ? (expect.regressionOf ?? null) : null;
}

/** Whether a run holds, but may do so only because the inputs that its scenario has recorded have changed. */
export function mustCheckInputs({ inputs, expect }: Scenario, { verdict }: RunResult): boolean {
  return verdict.kind === "holds" && inputs !== undefined && expect?.verdict !== "violated";
}

/** Returns the entry for a variation of a file's scenario. */
export function variationOf({ file, suite, kind }: CorpusEntry, scenario: Scenario, number: number): LoadedScenario {
  const name = `${file}, variation ${number}`;
  return { kind: "scenario", file: name, suite, scenario, lacksOwnFile: true, variesTest: kind === "scenario" };
}

export function lacksOwnFile(entry: CorpusEntry): boolean {
  return entry.kind === "scenario" && entry.lacksOwnFile === true;
}

/**
 * Loads the failures that earlier runs of a suite have saved, sorted by name, and returns a message for each file that
 * cannot be used. Skips failures of seeded bugs, of other suites, and of other modules with a suite of this name.
 */
export function savedFailures(
  suites: readonly AnySuite[],
  suite: AnySuite,
  reports: string,
  home: SuiteHome = homeOf(suite, undefined, []),
): { readonly entries: readonly LoadedFailure[]; readonly unreadable: readonly string[] } {
  const entries: LoadedFailure[] = [];
  const unreadable: string[] = [];
  const ofOthers: string[] = [];
  for (const file of filesIn(join(reports, "failures"), /\.json$/)) {
    const owner = ownerOf(file, home);
    if (owner === "otherModule") ofOthers.push(displayPath(file));
    if (owner === "otherModule" || owner === "otherSuite") continue;
    try {
      const entry = loadFailure(suites, displayPath(file));
      if (entry.suite === suite && entry.failure.bug === null) entries.push({ ...entry, isLeftOver: true });
    } catch (error) {
      if (!(error instanceof UsageError)) throw error;
      warn(`${error.message}\nseatrial: this earlier failure is skipped: ${displayPath(file)}`);
      const [cause = ""] = error.message.split("\n");
      const advice =
        owner === "own"
          ? "If the simulation has changed since, delete the file, or restore the simulation"
          : "It may belong to another module with a suite of this name, so move it to another folder of reports";
      unreadable.push(
        `${cause.includes(displayPath(file)) ? "" : `${displayPath(file)}: `}${cause.replace(/\.$/, "")}. ${advice}`,
      );
    }
  }
  if (ofOthers.length > 0)
    warn(
      printable(
        `Skipping the failures of another module that also has a suite ${suite.name}: ${joinNames(ofOthers, 3)}`,
      ),
    );
  return { entries, unreadable };
}

/** The scenarios, failures and search corpora at paths that the user names: files, or directories of files. */
export function corpusAtPaths(suites: readonly AnySuite[], paths: readonly string[]): readonly CorpusEntry[] {
  return filesAt(paths).flatMap<CorpusEntry>((file) => {
    const document = readScenarioDocument(file);
    if (isSearchCorpus(document.value)) return searchCorpusIn(suites, document);
    return loadScenarioOrFailure(suites, file, warn, document);
  });
}

/** The files at paths that the user names: files, or directories of YAML and JSON files. */
export function filesAt(paths: readonly string[]): readonly string[] {
  return paths.flatMap((path) => {
    if (!pathExists(path)) throw new UsageError(`${path}: cannot be read: there is no such file or directory`);
    if (!isFolder(path)) return [path];
    const files = filesIn(path, SCENARIO_FILE);
    if (files.length > 0) return files;
    const below = namesIn(path).find((name) => isFolder(join(path, name)));
    const hint =
      below === undefined ? "" : `; subdirectories are not searched, so name one, such as ${join(path, below)}`;
    throw new UsageError(`${path}: expected a directory with .yaml or .json files in it${hint}`);
  });
}

/** The files of a directory whose names match, sorted by name. */
export function filesIn(directory: string, name: RegExp): readonly string[] {
  if (!isFolder(directory)) return [];
  return namesIn(directory)
    .filter((file) => name.test(file))
    .map((file) => join(directory, file));
}

export function scenarioOfEntry(entry: CorpusEntry): Scenario {
  return entry.kind === "failure" ? entry.failure.scenario : entry.scenario;
}

/** Whether the scenario of a file runs this component alone. */
export function isOfComponent(entry: CorpusEntry, component: string): boolean {
  return entry.suite.componentRuns?.componentOf?.(scenarioOfEntry(entry)) === component;
}

/** Returns the name of a scenario or failure file in the corpus, which is its file name without the extension. */
export function entryName({ file }: Pick<CorpusEntry, "file">): string {
  return basename(file).replace(/\.(ya?ml|json)$/, "");
}

/** A way in which the run of a corpus file differs from what the file expects. */
export interface Mismatch {
  readonly property: string;
  readonly explanation: string;
  /** In a campaign with a base revision: why the mismatch counts as new or as pre-existing. */
  readonly comparison?: string;
}

/**
 * Returns the violation of a corpus file's run that should be checked against the known findings. Returns null if there
 * is no violation, or if the file expects one without naming a finding.
 */
export function violationToExplain(entry: CorpusEntry, { verdict }: RunResult): Violation | null {
  const expect = entry.kind === "scenario" ? entry.scenario.expect : undefined;
  const isExpected = expect?.verdict === "violated" && expect.finding === undefined;
  return verdict.kind === "violated" && !isExpected ? verdict.violation : null;
}

/** Returns those of some properties of the suite that do not apply to the run of a named scenario. */
function uncheckedAmong(ids: readonly string[], entry: CorpusEntry): readonly string[] {
  if (entry.kind !== "scenario" || ids.length === 0) return [];
  const checked = applicableProperties(entry.suite, entry.scenario).map(({ id }) => id);
  return entry.suite.properties.map(({ id }) => id).filter((id) => ids.includes(id) && !checked.includes(id));
}

/**
 * Returns how the run of a corpus file differs from what the file expects, or null if it does not.
 *
 * @param findings the known findings that explain the run's violation; null if none does, undefined if that was not
 *   checked
 */
export function mismatchOf(
  entry: CorpusEntry,
  result: RunResult,
  findings?: readonly string[] | null,
): Mismatch | null {
  const { verdict, reached } = result;
  const expect = entry.kind === "scenario" ? entry.scenario.expect : undefined;
  const wanted = expect?.verdict ?? "holds";
  const name = entryName(entry);
  const mismatch = (explanation: string) => ({ property: `scenario/${name}`, explanation });
  if (verdict.kind === "unknown") return null;
  const guarded = expect?.regressionOf;
  if (guarded !== undefined && !hasProperty(entry.suite, guarded))
    return mismatch(`it is a regression test of ${guarded}, and the suite no longer has that property`);
  if (verdict.kind === "violated") {
    const { property, explanation } = verdict.violation;
    if (wanted === "holds") return findings ? null : { property, explanation: `${name}: ${explanation}` };
    if (expect?.property !== undefined && expect.property !== property)
      return mismatch(`expected it to violate ${expect.property}; it violates ${property}: ${explanation}`);
    const instead = findings?.join(" and ") ?? "no known finding";
    if (expect?.finding !== undefined && findings !== undefined && !findings?.includes(expect.finding))
      return mismatch(`expected the known finding ${expect.finding} to explain its violation; ${instead} does`);
  } else if (wanted === "violated")
    return mismatch(`expected it to violate ${expect?.property ?? "a property"}; it holds`);
  const unchecked = uncheckedAmong([...(expect?.reached ?? []), ...(expect?.notReached ?? [])], entry);
  if (unchecked.length > 0)
    return mismatch(`it has an expectation about ${unchecked.join(", ")}, which this component run does not check`);
  const missing = expect?.reached.filter((id) => !reached.includes(id)) ?? [];
  if (missing.length > 0) return mismatch(`expected it to reach ${missing.join(", ")}; it does not`);
  const unwanted = expect?.notReached.filter((id) => reached.includes(id)) ?? [];
  if (unwanted.length > 0) return mismatch(`expected it not to reach ${unwanted.join(", ")}; it does`);
  const exemption = obstacleOf(result);
  if (expect?.excused === true && exemption === null && result.exemptObjects === undefined)
    return mismatch("expected its faults to keep the system from recovering; it recovers");
  if (expect?.excused === false && exemption !== null)
    return mismatch(`expected the system to recover; its faults prevent that: ${exemption}`);
  return null;
}
