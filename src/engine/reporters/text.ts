import { isConditionError, isContractError } from "../harness/condition-error.ts";
import { preexistingSuffix } from "../harness/preexisting.ts";
import type { CampaignResult, SuiteResult } from "../harness/result.ts";
import { sideSearchesOf } from "../harness/search-results.ts";
import { describeRun } from "../harness/search-rows.ts";
import { caveatsOf, countRuns, decideVerdict, footnotesOf } from "../harness/verdict.ts";
import { isVerification, statesOf } from "../harness/verification.ts";
import { sentencesOf } from "../harness/violation-rows.ts";
import { formatCount, pluralize } from "../narration/numbers.ts";
import { joinNames, printable, truncate } from "../narration/text.ts";
import { compareText, sumBy } from "../simulator/collections.ts";
import { describeClients, sampleOf } from "./clients.ts";
import {
  describeShrinking,
  describeSideSearches,
  describeViolated,
  formatSeconds,
  groupUndecided,
  SHRINKING_STOPPED,
  shortNumber,
  wrapText,
} from "./format.ts";
import { invariantsOf } from "./invariants.ts";
import { describeFinding } from "./known-findings.ts";

/** Functions that highlight parts of a text, for example with colours. */
export interface Colors {
  readonly good: (text: string) => string;
  readonly bad: (text: string) => string;
  readonly doubtful: (text: string) => string;
  readonly faint: (text: string) => string;
}

const same = (text: string) => text;

export const NO_COLORS: Colors = { good: same, bad: same, doubtful: same, faint: same };

export interface TextOptions {
  /** Show every suite in detail, with all its known findings and gaps. */
  readonly verbose?: boolean | undefined;
  /** The width of the terminal, in columns. */
  readonly width?: number | undefined;
  /** A rendered section about coverage, to insert above the verdict. */
  readonly coverage?: string | undefined;
  /** The path of the campaign page, if it was written. */
  readonly page?: string | undefined;
  /** The words that start seatrial ["npx seatrial"]. */
  readonly command?: string | undefined;
}

const WIDTH_MAX = 100;
const EXPLANATION_LENGTH_MAX = 2000;
/** The maximum number of reasons for undecided runs, and of errors, that are listed individually. */
const EXAMPLES_MAX = 5;
/**
 * The maximum number of known findings to list. If there are more, a report that is not verbose shows only their count.
 */
const FINDINGS_MAX = 2;

interface Layout {
  readonly paint: Colors;
  readonly verbose: boolean;
  readonly command: string;
  /** Escapes text and breaks it into indented lines. */
  paragraph(text: string, indentation?: string): string;
}

/** The result of a campaign for a terminal: what ran, what was found, and what was not covered. */
export function renderText(given: CampaignResult, paint: Colors = NO_COLORS, options: TextOptions = {}): string {
  const result = decideVerdict(given);
  const width = Math.min(options.width || WIDTH_MAX, WIDTH_MAX);
  const layout: Layout = {
    paint,
    verbose: options.verbose ?? false,
    command: options.command ?? "npx seatrial",
    paragraph: (text, indentation = "  ") => wrapText(printable(text), width, indentation),
  };
  const parts =
    layout.verbose || result.suites.length <= 1
      ? result.suites.map((suite) => suitePart(suite, result, layout))
      : overview(result, layout);
  if (options.coverage !== undefined) parts.push(options.coverage.trimEnd());
  parts.push(...errorParts(result, layout), verdictPart(result, layout, options.page));
  return `${parts.filter((part) => part !== "").join("\n\n")}\n`;
}

const VERDICTS = { holds: "HOLDS", violated: "VIOLATED", unknown: "UNDECIDED" } as const;

function paintVerdict(verdict: SuiteResult["verdict"], paint: Colors, length = 0): string {
  const painter = { holds: paint.good, violated: paint.bad, unknown: paint.doubtful }[verdict];
  return painter(VERDICTS[verdict]) + " ".repeat(Math.max(0, length - VERDICTS[verdict].length));
}

// ---- Several suites

function overview(result: CampaignResult, layout: Layout): string[] {
  const { suites } = result;
  const exemptRuns = sumBy(suites, ({ excused }) => excused);
  const exempt = `Liveness was not checked in ${pluralize(exemptRuns, "run")} whose faults rule out recovery.`;
  const findings = suites.flatMap(({ knownFindings }) => knownFindings);
  const fixed = suites.flatMap(({ mended }) => mended);
  const notes = [
    ...suites.flatMap((suite) => clientLines(suite, layout, `${suite.suite}: `)),
    ...findingLines(findings, layout, 0),
    ...(exemptRuns === 0 ? [] : [layout.paragraph(exempt)]),
    ...fixedFailureLines(fixed, layout),
  ];
  return [
    suiteTable(suites, layout.paint),
    invariantLines(result, layout.paint),
    notes.join("\n"),
    ...suites.flatMap((suite) => violationParts(suite, layout)),
    suites
      .flatMap((suite) => [
        ...sampleLines(suite, layout, `${suite.suite}: `),
        ...undecidedLines(suite, layout, `${suite.suite}, `),
      ])
      .join("\n"),
  ];
}

function suiteTable(suites: readonly SuiteResult[], paint: Colors): string {
  const situations = suites.map(situationsOf);
  const isOfSearches = isVerification({ suites });
  const side = sideSearchesOf(suites);
  const attemptsOf = (suite: SuiteResult, search: string) =>
    sideSearchesOf([suite]).find(({ name }) => name === search)?.attempts ?? 0;
  const rows = suites.map(({ runs, corpus, properties, virtualSeconds, wallSeconds }, i) => [
    formatCount(runs + corpus),
    ...side.map(({ name }) => formatCount(attemptsOf(suites[i]!, name))),
    String(properties.filter(({ kind }) => kind !== "sometimes").length),
    `${situations[i]!.filter(([, times]) => times > 0).length} of ${situations[i]!.length}`,
    isOfSearches ? formatCount(statesOf([suites[i]!])) : formatSeconds(virtualSeconds),
    formatSeconds(wallSeconds),
  ]);
  const heads = [
    isOfSearches ? "searches" : "runs",
    ...side.map(({ noun }) => printable(`${noun}s`)),
    "properties",
    "situations",
    isOfSearches ? "states" : "simulated",
    "took",
  ];
  const widths = heads.map((head, column) => Math.max(head.length, ...rows.map((row) => row[column]!.length)));
  const figures = (row: readonly string[]) => row.map((cell, column) => cell.padStart(widths[column]!)).join("  ");
  const names = suites.map(({ suite }) => printable(suite));
  const nameWidth = Math.max("suite".length, ...names.map(({ length }) => length));
  const verdictWidth = Math.max("verdict".length, ...suites.map(({ verdict }) => VERDICTS[verdict].length));
  return [
    paint.faint(`  ${"suite".padEnd(nameWidth)}  ${"verdict".padEnd(verdictWidth)}  ${figures(heads)}`),
    ...suites.map(
      ({ verdict }, i) =>
        `  ${names[i]!.padEnd(nameWidth)}  ${paintVerdict(verdict, paint, verdictWidth)}  ${figures(rows[i]!)}`,
    ),
  ].join("\n");
}

function invariantLines(result: CampaignResult, paint: Colors): string {
  const rows = invariantsOf(result);
  const width = Math.max(...rows.map(({ name }) => name.length));
  const marks = { holds: paint.good("✓"), violated: paint.bad("✗"), unknown: paint.doubtful("?") };
  return rows
    .map(({ name, verdict, runs, knownFindings, preexisting = 0 }) => {
      const exceptions = [
        ...(knownFindings === 0 ? [] : [pluralize(knownFindings, "known finding")]),
        ...(preexisting === 0 ? [] : [pluralize(preexisting, "pre-existing violation")]),
      ];
      const except = exceptions.length === 0 ? "" : `, except for ${joinNames(exceptions)}`;
      const said = { holds: `in ${pluralize(runs, "run")}${except}`, violated: "violated", unknown: "undecided" }[
        verdict
      ];
      return `  ${marks[verdict]} ${name.padEnd(width)}  ${paint.faint(said)}`;
    })
    .join("\n");
}

// ---- One suite

function suitePart(suite: SuiteResult, { profile, seed, schedule }: CampaignResult, layout: Layout): string {
  const { paint, paragraph, verbose } = layout;
  const setting = printable(
    `profile ${profile}, seed ${seed}${schedule === undefined ? "" : `, schedule ${schedule}`}`,
  );
  const { verification } = suite;
  const lines = [
    `${printable(suite.suite)}: ${paintVerdict(suite.verdict, paint)}${preexistingSuffix([suite], suite.verdict)}${verification ? "" : `  ${paint.faint(setting)}`}`,
  ];
  lines.push(paragraph(verification ? describeSearches(suite) : describeRuns(suite)));
  const faults = byCount(suite.faults).map(([kind, count]) => `${kind} ${formatCount(count)}`);
  if (faults.length > 0 && !verification) lines.push(paragraph(`Faults: ${faults.join(", ")}.`));
  if (!verification) lines.push(...clientLines(suite, layout, ""), paragraph(describeChecks(suite)));
  if (suite.excused > 0) lines.push(paragraph(describeExemptions(suite)));
  const missed = situationsOf(suite).flatMap(([id, runs]) => (runs === 0 ? id : []));
  // Report missed situations only if there were generated runs. A corpus file targets one situation, and need not reach
  // the others.
  if (missed.length > 0 && suite.runs > 0 && !verification)
    lines.push(
      paint.doubtful(paragraph(`Situations that no run reached: ${joinNames(missed, verbose ? missed.length : 6)}.`)),
    );
  lines.push(...fixedFailureLines(suite.mended, layout), ...findingLines(suite.knownFindings, layout));
  for (const part of violationParts(suite, layout)) lines.push("", part);
  lines.push(...sampleLines(suite, layout, ""), ...undecidedLines(suite, layout, ""));
  return lines.join("\n");
}

function clientLines(suite: SuiteResult, { paragraph }: Layout, prefix: string): string[] {
  const sentences = describeClients(suite);
  return sentences.length === 0 ? [] : [paragraph(prefix + sentences.join(" "))];
}

function sampleLines(suite: SuiteResult, { paint, paragraph }: Layout, prefix: string): string[] {
  const sample = sampleOf(suite);
  if (sample === null) return [];
  return [
    paint.doubtful(paragraph(`${prefix}${sample.heading}:`)),
    ...sample.lines.map((line) => `    ${printable(line)}`),
  ];
}

/**
 * Returns each `sometimes` property with the number of runs that reached it. Filters out the required properties of
 * other kinds, which `reached` also counts.
 */
function situationsOf({ properties, reached }: SuiteResult): readonly (readonly [id: string, runs: number])[] {
  const others = new Set(properties.filter(({ kind }) => kind !== "sometimes").map(({ id }) => id));
  return Object.entries(reached).filter(([id]) => !others.has(id));
}

function fixedFailureLines(files: readonly string[], { paragraph }: Layout): string[] {
  if (files.length === 0) return [];
  return [
    paragraph(`Earlier failures that now hold: ${files.join(", ")}. Delete these files once the bugs are fixed.`),
  ];
}

function undecidedLines({ unknown }: SuiteResult, { paint, paragraph }: Layout, prefix: string): string[] {
  const groups = groupUndecided(unknown);
  const lines = groups
    .slice(0, EXAMPLES_MAX)
    .flatMap(({ where, reason, replay }) => [
      paint.doubtful(paragraph(`Undecided: ${prefix}${where}: ${reason}.`)),
      ...(replay === undefined ? [] : [`    Replay: ${printable(replay)}`]),
    ]);
  const more = sumBy(groups.slice(EXAMPLES_MAX), ({ count }) => count);
  return more > 0 ? [...lines, paragraph(`... and ${pluralize(more, "more undecided run")}.`)] : lines;
}

function describeSearches(suite: SuiteResult): string {
  return `${countRuns(suite, suite.runs)} in ${formatSeconds(suite.wallSeconds)}, with ${pluralize(statesOf([suite]), "state")} in all.`;
}

function describeRuns(suite: SuiteResult): string {
  const { runs, corpus, wallSeconds, virtualSeconds, events, eventsPerSecond } = suite;
  const made = [
    ...(runs > 0 || corpus === 0 ? [pluralize(runs, "generated run")] : []),
    ...describeSideSearches([suite]),
    ...(corpus > 0 ? [pluralize(corpus, "corpus file")] : []),
  ];
  const speed = `${pluralize(events, "event")}, ${shortNumber(eventsPerSecond)} a second`;
  return `${joinNames(made)} in ${formatSeconds(wallSeconds)}: ${formatSeconds(virtualSeconds)} of virtual time (${speed}).`;
}

function describeChecks(suite: SuiteResult): string {
  const { properties } = suite;
  const number = (kind: string) => properties.filter((property) => property.kind === kind).length;
  const sometimes = situationsOf(suite).map(([, runs]) => runs);
  const reachedCount = sometimes.filter((runs) => runs > 0).length;
  return [
    `Checked ${pluralize(number("always"), "safety invariant")} at every step`,
    `and ${pluralize(number("eventually"), "liveness property", "liveness properties")} after the faults had stopped.`,
    ...(sometimes.length === 0
      ? []
      : [`Reached ${reachedCount} of ${pluralize(sometimes.length, "situation")} that runs should reach.`]),
  ].join(" ");
}

function describeExemptions({ excused, excuses }: SuiteResult): string {
  // Strip the last part of each reason. It held names that differ from run to run, which have been replaced by "…".
  const reasons = byCount(excuses).map(
    ([text, runs]) => `${text.replace(/: [^:]*…[^:]*$/, "")} (${pluralize(runs, "run")})`,
  );
  const why = reasons.length === 0 ? "." : `: ${reasons.join("; ")}.`;
  return `Liveness was not checked in ${pluralize(excused, "run")}, because the faults keep the system from recovering${why}`;
}

function findingLines(
  findings: SuiteResult["knownFindings"],
  { paint, paragraph, verbose }: Layout,
  most = FINDINGS_MAX,
): string[] {
  if (findings.length > most && !verbose) {
    const number = new Set(findings.map(({ id }) => id)).size;
    return [
      paragraph(`Reproduced ${pluralize(number, "known bug")} of the real software (not counted as a violation).`),
    ];
  }
  return findings.flatMap((finding) => [
    paragraph(`Known finding ${describeFinding(finding)}.`),
    ...(finding.replay === null ? [] : [paint.faint(`    See it: ${printable(finding.replay)}`)]),
  ]);
}

function violationParts(suite: SuiteResult, layout: Layout): string[] {
  return [
    ...suite.violations.map((violation) => violationPart(violation, suite, layout, false)),
    ...(suite.preexisting ?? []).map((violation) => violationPart(violation, suite, layout, true)),
  ];
}

function violationPart(
  violation: SuiteResult["violations"][number],
  suite: SuiteResult,
  layout: Layout,
  isPreexisting: boolean,
): string {
  const { paint, paragraph } = layout;
  const { property, explanation, story = [] } = violation;
  const when = printable(describeViolated(violation, suite));
  const lines = [
    `  ${isPreexisting ? paint.doubtful("! pre-existing:") : paint.bad("✗")} ${printable(property)}  ${paint.faint(`violated ${when}`)}`,
    ...[explanation, ...sentencesOf(violation)].map((text) =>
      paragraph(truncate(text, EXPLANATION_LENGTH_MAX), "    "),
    ),
  ];
  if (violation.comparison !== undefined)
    lines.push(paragraph(`${isPreexisting ? "" : "Counted as new. "}${violation.comparison}`, "    "));
  const source = suite.properties.find(({ id }) => id === property)?.source;
  if (source !== undefined) lines.push(paint.faint(paragraph(`Source: ${source}`, "    ")));
  if (violation.shrinkExecutions > 0) {
    const cost = `${formatSeconds(violation.shrinkSeconds)} (${pluralize(violation.shrinkExecutions, "execution")})`;
    lines.push(paragraph(`${describeShrinking(violation)}, in ${cost}.`, "    "));
    if (violation.shrinkStoppedBy !== undefined)
      lines.push(paragraph(SHRINKING_STOPPED[violation.shrinkStoppedBy], "    "));
  }
  if (layout.verbose) lines.push(...story.map((line) => `  ${printable(line)}`));
  // Never wrap these paths and commands, so that the user can copy them.
  if (violation.scenarioFile !== null) lines.push(`    Counterexample: ${printable(violation.scenarioFile)}`);
  if (violation.replay !== null) lines.push(`    Replay: ${printable(violation.replay)}`);
  if (violation.page !== undefined) lines.push(`    Open in a browser: ${printable(violation.page)}`);
  return lines.join("\n");
}

// ---- The whole campaign

function errorParts({ faults, suites }: CampaignResult, { paint }: Layout): string[] {
  const count = (errors: CampaignResult["faults"]) => countRuns(suites[0] ?? {}, errors.length);
  const ofMachines = faults.filter(isContractError);
  const ofConditions = faults.filter((fault) => isConditionError(fault) && !isContractError(fault));
  const internal = faults.filter((fault) => !isConditionError(fault));
  const part = (heading: string, errors: CampaignResult["faults"], most: number) => {
    if (errors.length === 0) return "";
    const lines = errors.slice(0, most).flatMap(({ suite, run, attempt, seed, message, replay }) => {
      const what = run === null ? "corpus file" : `${describeRun({ run, attempt })}, scenario seed ${seed}`;
      const text = `${suite}${isVerification({ suites }) ? "" : `, ${what}`}: ${message}`.split("\n");
      return [...text, ...(replay === null ? [] : [`  Replay: ${replay}`])].map((line) => `  ${printable(line)}`);
    });
    const more = errors.length > most ? [`  ... and ${formatCount(errors.length - most)} more.`] : [];
    return [paint.bad(heading), ...lines, ...more].join("\n");
  };
  return [
    part(`A breach of the machine contract ended ${count(ofMachines)}:`, ofMachines, 1),
    part(`A mistake in a condition or a client ended ${count(ofConditions)}:`, ofConditions, 1),
    part(
      `${pluralize(internal.length, "internal error")}, not a failure of the simulated system:`,
      internal,
      EXAMPLES_MAX,
    ),
  ];
}

/** The overall verdict with its reasons and limits, and what to do next. */
function verdictPart(
  result: CampaignResult,
  { command, paint, paragraph, verbose }: Layout,
  page: string | undefined,
): string {
  const { verdict, stoppedBy, suites, violations, faults, hash, profile, reasons = [] } = result;
  const isOfSearches = isVerification(result);
  const generated = !isOfSearches && suites.some(({ runs }) => runs > 0);
  // Show the hash only if there were generated runs. It covers only those, and would otherwise always be the same.
  const hashed = generated ? `  ${paint.faint(`hash of all runs ${printable(result.hashOfAllSearches ?? hash)}`)}` : "";
  const lines = [
    ...(stoppedBy === "interrupt"
      ? [`Interrupted: this result covers the ${isOfSearches ? "searches" : "runs"} made until then.`]
      : []),
    `Verdict: ${paintVerdict(verdict, paint)}${preexistingSuffix(suites, verdict)}${hashed}`,
    ...reasons.map((reason) => paint.doubtful(paragraph(`? ${reason}`))),
    ...caveatsOf(result).map((caveat) => paragraph(caveat)),
  ];
  if (page !== undefined) lines.push(`Campaign page: ${printable(page)}`);
  const next: string[] = [];
  if (violations.length > 0)
    next.push("Run a replay command to see the cause. With --save, it keeps a regression test.");
  if (faults.some((fault) => !isConditionError(fault)))
    next.push(
      `An internal error is a bug in a model, a property or seatrial.${isOfSearches ? "" : " Replay it with --tail 40."}`,
    );
  if (violations.length + faults.length === 0 && stoppedBy !== "interrupt") {
    // After `npm start`, suggest a full command, because the user has no command line to add options to.
    const more = profile === "start" ? `${command} run` : "--runs, --profile ci or --time 10m";
    // Small worlds have their own bounds.
    const bounds = suites.some(({ verification }) => verification?.worlds !== undefined) ? "" : "--bounds, ";
    if (isOfSearches)
      next.push(`Other limits: ${bounds}--time, --memory. Random tests beyond the bounds: ${command} run`);
    else if (!generated && suites.some(({ corpus }) => corpus > 0))
      next.push(`See what happens in a file: ${command} replay FILE --trace`);
    else next.push(`More runs: ${more}.${verbose ? "" : ` Details: ${command} report --verbose`}`);
  }
  const footnotes = footnotesOf(result).map((footnote) => `Note: ${footnote}`);
  return [...lines, ...[...next, ...footnotes].map((line) => paint.faint(paragraph(line, "")))].join("\n");
}

function byCount(counts: Readonly<Record<string, number>>): readonly (readonly [name: string, count: number])[] {
  return Object.entries(counts).sort((a, b) => b[1] - a[1] || compareText(a[0], b[0]));
}
