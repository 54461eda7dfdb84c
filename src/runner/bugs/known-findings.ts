import { join, resolve } from "node:path";
import { FINDING_FORMAT } from "../../engine/formats/first-versions.ts";
import { isFailure } from "../../engine/formats/scenario.ts";
import type { Patch } from "../../engine/harness/edits/bugs.ts";
import { type Finding, FindingSchema, ONLY_REAL } from "../../engine/harness/edits/known-findings.ts";
import { type RealComponents, unfitPropertiesOf } from "../../engine/harness/edits/variant.ts";
import type { KnownFindingRow } from "../../engine/harness/results/result.ts";
import type { Scenario } from "../../engine/harness/suite/scenario.ts";
import type { AnySuite } from "../../engine/harness/suite/suite.ts";
import { didYouMean } from "../../engine/narration/nearest.ts";
import { displayPath } from "../../os/files.ts";
import { pathExists, readSource } from "../../os/own-files.ts";
import { readDocument, type SourceDocument } from "../files/document.ts";
import { libraryRoots, PROJECT_ROOT } from "../files/project.ts";
import { UsageError } from "../files/usage-error.ts";
import { isBuiltInOrCopy } from "../loader/built-in.ts";
import { filesAt, filesIn } from "../scenarios/corpus.ts";
import { fileReplayCommand } from "../scenarios/failure-files.ts";
import { patchOf } from "./catalogue.ts";
import { type Recorded, recordedFailureIn } from "./recorded-failures.ts";

/**
 * A known finding, which is a known bug of the real software that the models reproduce, reduced to what workers need to
 * test whether it explains a violation. That includes its fix as a patch.
 */
export interface PatchedFinding extends Pick<Finding, "id" | "properties"> {
  /** The suites whose runs it may explain. */
  readonly suites: readonly string[];
  /** The upstream fix, as edits to the models. */
  readonly patch: Patch;
  /** The reason why the fix does not apply to the present models, if it does not. The patch is then empty. */
  readonly stale?: string;
  /** For a failure file, whose patch is empty: the violations that it explains. */
  readonly recorded?: Recorded;
}

export interface KnownFinding extends PatchedFinding {
  readonly finding: Finding;
  readonly file: string;
}

const YAML_OR_JSON = /\.(ya?ml|json)$/;

/**
 * The known findings of some suites, in the order of their ids: those in scenarios/findings, and the user's own. A
 * finding of the user replaces one of seatrial with the same id.
 *
 * @param paths files with one finding or a list of them, failure files, or directories of such files
 * @throws UsageError that names file, line and field when a file is invalid, or an edit in `paths` does not apply
 */
export function loadFindings(suites: readonly AnySuite[], paths: readonly string[] = []): readonly KnownFinding[] {
  const byId = new Map<string, KnownFinding>();
  const own = filesAt(paths).flatMap((file) => findingsIn(file, suites, true));
  for (const [i, entry] of own.entries()) {
    const before = own.slice(0, i).find(({ finding }) => finding.id === entry.finding.id);
    if (before !== undefined)
      throw new UsageError(`${entry.file}: the finding ${entry.finding.id} is in ${before.file}, too`);
    byId.set(entry.finding.id, entry);
  }
  for (const root of libraryRoots()) {
    const isOurs = root === PROJECT_ROOT;
    const concerned = isOurs ? suites.filter(isBuiltInOrCopy) : suites;
    if (isOurs && concerned.length === 0) continue;
    for (const file of filesIn(join(root, "scenarios", "findings"), YAML_OR_JSON))
      for (const entry of isOurs && !mentionsAny(file, concerned) ? [] : findingsIn(file, concerned, false))
        if (!byId.has(entry.finding.id)) byId.set(entry.finding.id, entry);
  }
  return [...byId.values()].sort((a, b) => a.id.localeCompare(b.id, "en", { numeric: true }));
}

/**
 * Returns whether the file of one of seatrial's own known findings may apply to any of these suites. It looks only at
 * the file's `suites:` line, because parsing all findings would slow down each start.
 */
function mentionsAny(file: string, suites: readonly AnySuite[]): boolean {
  const named = /^suites: \[(.*)\]$/m.exec(readSource(file))?.[1];
  return (
    named === undefined || suites.some(({ name, basedOn = name }) => named.includes(name) || named.includes(basedOn))
  );
}

/**
 * Reads the findings in one file.
 *
 * @param isNamed whether the user named the file explicitly, and so expects it to apply to this run
 */
function findingsIn(file: string, suites: readonly AnySuite[], isNamed: boolean): readonly KnownFinding[] {
  const stored = readDocument(displayPath(file));
  if (isFailure(stored.value)) return recordedFailureIn(stored, suites, isNamed);
  const document = stored.migrated(FINDING_FORMAT);
  const paths = Array.isArray(document.value) ? document.value.map((_, i) => [i]) : [[]];
  return paths.flatMap((under) => findingIn(document, under, suites, isNamed));
}

function findingIn(document: SourceDocument, under: readonly number[], suites: readonly AnySuite[], isNamed: boolean) {
  const finding = document.decode(FindingSchema, under);
  const loaded = suites.filter(({ name }) => finding.suites.includes(name));
  const names = suites.map(({ name }) => name);
  const missing = finding.suites.findIndex((name) => !names.includes(name));
  // A file in scenarios/findings may refer to a suite that this run does not load. In a file that the user named, that
  // is an error.
  if (missing >= 0 && isNamed) {
    const name = finding.suites[missing]!;
    const message = `expected one of ${names.join(", ")}, not ${name}${didYouMean(name, names)}`;
    document.reject([{ path: ["suites", missing], message }], under);
  }
  const derived = suites.filter(
    (suite) => !loaded.includes(suite) && finding.suites.includes(suite.basedOn ?? suite.name),
  );
  if (loaded.length + derived.length === 0) return [];
  // A finding also applies to the models, so it may name the properties that cannot judge real components.
  const ids = loaded.flatMap((suite) => [...suite.properties.map(({ id }) => id), ...(unfitPropertiesOf(suite) ?? [])]);
  const unknown = finding.properties.findIndex((id) => !ids.includes(id));
  const real = loaded.filter((suite) => unfitPropertiesOf(suite) !== undefined);
  const isOnlyReal = finding.edits === ONLY_REAL;
  if (isOnlyReal && !isFindingOfSeatrial(document.file))
    document.reject([{ path: ["edits"], message: "expected a list of edits" }], under);
  if (unknown >= 0 && missing < 0 && !isOnlyReal) {
    const id = finding.properties[unknown]!;
    const message = `expected a property of ${finding.suites.join(" or ")}, not ${id}${didYouMean(id, ids)}`;
    document.reject([{ path: ["properties", unknown], message }], under);
  }
  const { id, properties } = finding;
  return [
    {
      id,
      suites: (isOnlyReal ? real : [...loaded, ...derived]).map(({ name }) => name),
      properties,
      ...fixOf(finding, document, under, isNamed),
      finding,
      file: document.file,
    },
  ];
}

/** A fix that does not apply matters only to a run that needs it, unless the user has named its file. */
function fixOf(
  { id, edits }: Finding,
  document: SourceDocument,
  under: readonly number[],
  isNamed: boolean,
): Pick<PatchedFinding, "patch" | "stale"> {
  const name = `finding ${id}`;
  try {
    return {
      patch: { ...patchOf(name, edits === ONLY_REAL ? [] : edits, libraryRoots(), document, under), finding: id },
    };
  } catch (error) {
    if (isNamed || !(error instanceof UsageError)) throw error;
    return { patch: { name, edits: [], finding: id }, stale: error.message };
  }
}

/** Returns one of seatrial's own findings with its fix, whichever suites it names. */
export function findingNamed(id: string): Pick<PatchedFinding, "patch"> & Pick<Finding, "id" | "title"> {
  const document = readDocument(join(PROJECT_ROOT, "scenarios", "findings", `${id}.yaml`)).migrated(FINDING_FORMAT);
  const finding = document.decode(FindingSchema, []);
  return { id, title: finding.title, patch: fixOf(finding, document, [], false).patch };
}

/** Whether the file of a finding belongs to seatrial's own list. A failure file in a checkout does not. */
export function isFindingOfSeatrial(file: string): boolean {
  return resolve(file).startsWith(join(PROJECT_ROOT, "scenarios")) && !file.endsWith(".json");
}

/** The findings without the parts that workers do not need. */
export function findingsForWorkers(findings: readonly KnownFinding[]): readonly PatchedFinding[] {
  return findings.map(({ finding: _finding, file: _file, ...needed }) => needed);
}

/** How often the runs of a suite have shown a finding. `example` is the failure file of one such run. */
export type FindingCounts = Pick<
  KnownFindingRow,
  "properties" | "runs" | "componentRuns" | "counterexamples" | "files" | "example" | "record"
>;

/** Creates the row of the campaign result for a known finding that occurred in some runs. */
export function findingRow(
  { finding }: KnownFinding,
  seen: FindingCounts,
  modules: readonly string[],
  real?: RealComponents,
): KnownFindingRow {
  const { id, title, reference, affects, evidence } = finding;
  const scenario = scenarioOf(finding);
  const shown = scenario ?? seen.example;
  const replay = shown === null ? null : fileReplayCommand(shown, modules, real);
  return { id, title, reference, affects, ...(evidence && { evidence }), ...seen, scenario, replay };
}

/** The properties that the scenarios of known findings violate, without any seeded bug. */
export function propertiesBroken(findings: readonly KnownFinding[]): readonly string[] {
  return findings.flatMap(({ finding }) => {
    const scenario = finding.edits === ONLY_REAL ? null : scenarioOf(finding);
    const value = scenario === null ? null : (readDocument(scenario).value as Partial<Scenario> | null);
    return value?.expect?.property ?? [];
  });
}

/** The scenario file that a finding names, or null if there is none. */
function scenarioOf({ scenario }: Finding): string | null {
  const files = scenario === undefined ? [] : libraryRoots().map((root) => join(root, scenario));
  const file = files.find(pathExists);
  return file === undefined ? null : displayPath(file);
}
