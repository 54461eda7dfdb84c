import { hashTexts } from "../simulator/hash.ts";
import { addFirstRuns } from "./campaign.ts";
import { causeKeyOf } from "./cause.ts";
import { type FileCoverage, mergeCodeCoverage } from "./code-coverage.ts";
import type { CampaignResult, KnownFindingRow, SuiteResult, ViolationRow } from "./result.ts";
import { sortedByKey } from "./suite-result.ts";
import { decideVerdict } from "./verdict.ts";

type Verdict = CampaignResult["verdict"];

/** The fields of a result that follow from its suites. */
export function totalsOf(suites: readonly SuiteResult[]) {
  const sum = (part: (suite: SuiteResult) => number) => suites.reduce((total, suite) => total + part(suite), 0);
  const wallSeconds = sum((suite) => suite.wallSeconds);
  const events = sum((suite) => suite.events);
  return {
    verdict: worst(suites.map(({ verdict }) => verdict)),
    runs: sum((suite) => suite.runs),
    events,
    virtualSeconds: sum((suite) => suite.virtualSeconds),
    wallSeconds,
    eventsPerSecond: speedOf(events, wallSeconds),
    violations: suites.flatMap(({ suite, violations }) => violations.map((violation) => ({ ...violation, suite }))),
    knownFindings: suites.flatMap(({ suite, knownFindings }) => knownFindings.map((row) => ({ ...row, suite }))),
    reached: Object.assign({}, ...suites.map(({ reached }) => reached)) as CampaignResult["reached"],
    hash: suites.length === 1 ? suites[0]!.hash : hashTexts(suites.map(({ hash }) => hash)),
  };
}

/**
 * The result of a whole campaign from those of its parts (`--shard`). It is what one machine would have found, hash included.
 *
 * @param parts in any order, each with `runHashes`. A part that ended early may lack suites
 * @throws SourceMismatchError if their coverage was measured on different sources
 */
export function mergeShards(parts: readonly CampaignResult[]): CampaignResult {
  const sorted = [...parts].sort((a, b) => a.shard.index - b.shard.index);
  const first = sorted[0]!;
  const names = [...new Set(sorted.flatMap(({ suites }) => suites.map(({ suite }) => suite)))];
  const suites = names.map((name) => {
    const own = sorted.flatMap((part) => part.suites.filter(({ suite }) => suite === name));
    return suiteOf(own, own.length < sorted.length);
  });
  const { of } = first.shard;
  const missingParts = Array.from({ length: of }, (_, index) => ({ index, of })).filter(({ index }) =>
    sorted.every(({ shard }) => shard.index !== index),
  );
  return decideVerdict({
    ...first,
    ...totalsOf(suites),
    ...(missingParts.length > 0 && { missingParts }),
    ...unusedIn(sorted, suites),
    reasons: [],
    shard: { index: 0, of: 1 },
    workers: sorted.reduce((sum, { workers }) => sum + workers, 0),
    interrupted: sorted.some(({ interrupted }) => interrupted),
    stoppedBy: sorted.find(({ stoppedBy }) => stoppedBy !== null)?.stoppedBy ?? null,
    suites,
    faults: sorted.flatMap(({ faults }) => faults).sort(byRun),
  });
}

/** @param isLacking whether a part ended before this suite */
function suiteOf(parts: readonly SuiteResult[], isLacking: boolean): SuiteResult {
  const { runHashes: _, ...first } = parts[0]!;
  const sum = (part: (suite: SuiteResult) => number) => parts.reduce((total, suite) => total + part(suite), 0);
  const added = (part: (suite: SuiteResult) => Readonly<Record<string, number>>) => addedRecords(parts.map(part));
  const events = sum((suite) => suite.events);
  // The parts ran at the same time.
  const wallSeconds = Math.max(...parts.map((suite) => suite.wallSeconds));
  const violations = addedViolations(parts.flatMap((suite) => suite.violations));
  const isIncomplete = isLacking || parts.some(({ interrupted }) => interrupted === true);
  const firsts = { firstReached: {}, firstRuns: {} };
  for (const { firstReached, coverage } of parts) addFirstRuns(firsts, { firstReached, firstRuns: coverage.firstRuns });
  const code = addedCode(parts.map((suite) => suite.code));
  return {
    ...first,
    ...(isIncomplete && { interrupted: true }),
    runs: sum(({ runs }) => runs),
    corpus: sum(({ corpus }) => corpus),
    mended: parts.flatMap(({ mended }) => mended),
    events,
    virtualSeconds: sum(({ virtualSeconds }) => virtualSeconds),
    wallSeconds,
    eventsPerSecond: speedOf(events, wallSeconds),
    violations,
    knownFindings: addedFindings(parts.flatMap(({ knownFindings }) => knownFindings)),
    unknown: parts.flatMap(({ unknown }) => unknown).sort(byRun),
    reached: added(({ reached }) => reached),
    excused: sum(({ excused }) => excused),
    excuses: added(({ excuses }) => excuses),
    faults: added(({ faults }) => faults),
    firstReached: sortedByKey(firsts.firstReached),
    coverage: { ...addedCoverage(parts.map(({ coverage }) => coverage)), firstRuns: sortedByKey(firsts.firstRuns) },
    ...(code !== undefined && { code }),
    hash: hashOfRuns(parts),
  };
}

function addedCode(parts: readonly (readonly FileCoverage[] | undefined)[]): readonly FileCoverage[] | undefined {
  const measured = parts.filter((files) => files !== undefined);
  return measured.length === 0 ? undefined : mergeCodeCoverage(measured);
}

/** The files that no part has used. */
function unusedIn(
  parts: readonly CampaignResult[],
  suites: readonly SuiteResult[],
): Pick<CampaignResult, "unusedCode"> {
  const keyOf = ({ origin, path }: FileCoverage) => `${origin}:${path}`;
  const used = new Set(suites.flatMap(({ code = [] }) => code.map(keyOf)));
  const unusedCode = addedCode(parts.map((part) => part.unusedCode))?.filter((file) => !used.has(keyOf(file)));
  return unusedCode === undefined ? {} : { unusedCode };
}

function hashOfRuns(parts: readonly SuiteResult[]): string {
  const runs = parts.flatMap(({ runHashes = "" }) => runHashes.split(" ").flatMap(hashIn));
  return hashTexts(runs.sort(([one], [two]) => one - two).map(([, hash]) => hash));
}

function hashIn(text: string): readonly [run: number, hash: string][] {
  const [run, hash] = text.split(":");
  return hash === undefined ? [] : [[Number(run), hash]];
}

/** One row for each cause: that of the lowest run. */
function addedViolations(rows: readonly ViolationRow[]): readonly ViolationRow[] {
  const byCause = new Map<string, ViolationRow>();
  for (const row of [...rows].sort(byRun)) {
    const before = byCause.get(causeKeyOf(row));
    byCause.set(causeKeyOf(row), { ...(before ?? row), occurrences: (before?.occurrences ?? 0) + row.occurrences });
  }
  return [...byCause.values()];
}

function addedFindings(rows: readonly KnownFindingRow[]): readonly KnownFindingRow[] {
  const byId = new Map<string, KnownFindingRow>();
  for (const row of rows) {
    const before = byId.get(row.id);
    if (before === undefined) byId.set(row.id, row);
    else
      byId.set(row.id, {
        ...before,
        properties: [...new Set([...before.properties, ...row.properties])].sort(),
        runs: before.runs + row.runs,
        files: before.files + row.files,
        example: before.example ?? row.example,
        replay: before.replay ?? row.replay,
      });
  }
  return [...byId.values()];
}

function addedCoverage(parts: readonly SuiteResult["coverage"][]): SuiteResult["coverage"] {
  const rows: Record<string, number[]> = {};
  for (const part of parts)
    for (const [row, counts] of Object.entries(part.rows))
      rows[row] = counts.map((count, column) => count + (rows[row]?.[column] ?? 0));
  return {
    columns: parts[0]!.columns,
    rows: sortedByKey(rows),
    ...(parts[0]!.rules !== undefined && { rules: parts[0]!.rules }),
    neverTaken: parts[0]!.neverTaken.filter((rule) => rows[rule] === undefined),
  };
}

function addedRecords(records: readonly Readonly<Record<string, number>>[]): Record<string, number> {
  const sum: Record<string, number> = {};
  for (const record of records) for (const [key, count] of Object.entries(record)) sum[key] = (sum[key] ?? 0) + count;
  return sum;
}

/** Runs in their order; files of the corpus, which have no number, come first. */
function byRun(a: { readonly run: number | null }, b: { readonly run: number | null }): number {
  return (a.run ?? -1) - (b.run ?? -1);
}

function speedOf(events: number, seconds: number): number {
  return Math.round(events / Math.max(seconds, 0.001));
}

function worst(verdicts: readonly Verdict[]): Verdict {
  if (verdicts.includes("violated")) return "violated";
  return verdicts.length === 0 || verdicts.includes("unknown") ? "unknown" : "holds";
}
