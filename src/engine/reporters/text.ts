import { describeRun, lacksMainSearch } from "../harness/campaign/search-rows.ts";
import type { CampaignResult, SuiteResult } from "../harness/results/result.ts";
import { sideSearchesOf } from "../harness/results/search-results.ts";
import { sentencesOf } from "../harness/results/violation-rows.ts";
import { isConditionError, isContractError } from "../harness/run/condition-error.ts";
import { caveatsOf, footnotesOf } from "../harness/verdict/caveats.ts";
import { verdictSuffix } from "../harness/verdict/extent.ts";
import { preexistingSuffix } from "../harness/verdict/preexisting.ts";
import { countErrors, countRuns, decideVerdict, remediesOf } from "../harness/verdict/verdict.ts";
import { isVerification, statesOf } from "../harness/verdict/verification.ts";
import { formatCount, pluralize } from "../narration/numbers.ts";
import { citedSourceOf } from "../narration/sources.ts";
import { joinNames, printable, truncate } from "../narration/text.ts";
import { compareText, sumBy } from "../simulator/collections.ts";
import { describeChange, describeStep, differenceLines, summarizeChange } from "./change.ts";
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
import { situationsOf } from "./situations.ts";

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
  /** Show the events that led to each violation. A verbose report always does. */
  readonly stories?: boolean | undefined;
  /** The width of the terminal, in columns. */
  readonly width?: number | undefined;
  /** A rendered section about coverage, to insert above the verdict. */
  readonly coverage?: string | undefined;
  /** The path of the campaign page, if it was written. */
  readonly page?: string | undefined;
  /** The options with which `report` finds this result again, each after a space. Absent if it is not saved. */
  readonly detailsOptions?: string | undefined;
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
/** The lines that a report has for figures and remarks, unless it is verbose. A pass then takes at most twelve in all. */
const OPTIONAL_LINES_MAX = 6;
const FOUND_LINES = 2;

interface Layout {
  readonly stories: boolean;
  /** Returns those of the paragraphs for which the report still has room. Earlier calls take precedence. */
  optional(paragraphs: readonly string[]): string[];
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
  const { verbose = false, stories = verbose, command = "npx seatrial" } = options;
  let room = verbose ? Number.POSITIVE_INFINITY : OPTIONAL_LINES_MAX;
  const fits = (text: string) => {
    const lines = text.split("\n").length;
    if (lines > room) return false;
    room -= lines;
    return true;
  };
  const paragraph = (text: string, indentation = "  ") => wrapText(printable(text), width, indentation);
  const layout: Layout = { paint, verbose, stories, command, paragraph, optional: (texts) => texts.filter(fits) };
  // Each suite has its own room for remarks, and two lines stay free for known findings and fixed failures.
  room += OPTIONAL_LINES_MAX * Math.max(0, result.suites.length - 1) - FOUND_LINES;
  const remarks = layout.optional(remarkLines(result, layout));
  room += FOUND_LINES;
  const omitted = caveatsOf(result).length + footnotesOf(result).length - remarks.length;
  const parts =
    verbose || result.suites.length <= 1
      ? result.suites.map((suite) => suitePart(suite, result, layout))
      : overview(result, layout);
  if (options.coverage !== undefined) parts.push(options.coverage.trimEnd());
  const body = [...parts, ...errorParts(result, layout)].filter((part) => part !== "").join("\n\n");
  const end = [...remarks, ...adviceLines(result, layout, options, omitted), ...verdictLines(result, layout)];
  return `${body}${body === "" ? "" : body.includes("\n\n") ? "\n\n" : "\n"}${end.join("\n")}\n`;
}

function remarkLines(result: CampaignResult, { verbose, paragraph, paint }: Layout): string[] {
  if (!verbose) return result.verdict === "violated" ? [] : caveatsOf(result, true).map((text) => paragraph(text));
  return [
    ...caveatsOf(result).map((text) => paragraph(text)),
    ...footnotesOf(result).map((text) => paint.faint(paragraph(`Note: ${text}`))),
  ];
}

const VERDICTS = { holds: "HOLDS", violated: "VIOLATED", unknown: "UNDECIDED" } as const;

function paintVerdict(verdict: SuiteResult["verdict"], paint: Colors, length = 0): string {
  const painter = { holds: paint.good, violated: paint.bad, unknown: paint.doubtful }[verdict];
  return painter(VERDICTS[verdict]) + " ".repeat(Math.max(0, length - VERDICTS[verdict].length));
}

// ---- Several suites

function overview(result: CampaignResult, layout: Layout): string[] {
  const { suites } = result;
  const findings = suites.flatMap(({ knownFindings }) => knownFindings);
  const fixed = suites.flatMap(({ mended }) => mended);
  const notes = [
    ...suites.flatMap((suite) => clientLines(suite, layout, `${suite.suite}: `)),
    ...findingLines(findings, layout, 0),
    ...fixedFailureLines(fixed, layout),
  ];
  return [
    suiteTable(suites, layout.paint),
    invariantLines(result, layout.paint),
    notes.join("\n"),
    suites.flatMap((suite) => changeLines(suite, layout, `${suite.suite}: `)).join("\n"),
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
  lines.push(verbose ? paragraph(describeWork(suite, true)) : `  ${printable(describeWork(suite, false))}`);
  const inFull = [...fixedFailureLines(suite.mended, layout), ...findingLines(suite.knownFindings, layout)].join("\n");
  const found = inFull === "" ? [] : layout.optional([inFull]);
  if (found.length === 0) {
    const fixed =
      suite.mended.length === 0 ? [] : [paragraph(`Earlier failures that now hold: ${suite.mended.length}.`)];
    found.push(...layout.optional([...fixed, ...findingLines(suite.knownFindings, layout, 0)]));
  }
  if (!verification) lines.push(...layout.optional(figureLines(suite, layout)));
  lines.push(...found, ...changeLines(suite, layout, ""));
  for (const part of violationParts(suite, layout)) lines.push("", part);
  lines.push(...sampleLines(suite, layout, ""), ...undecidedLines(suite, layout, ""));
  return lines.join("\n");
}

/** Returns paragraphs about what the runs have checked and injected, the most important one first. */
function figureLines(suite: SuiteResult, layout: Layout): string[] {
  const { paint, paragraph, verbose } = layout;
  const lines = clientLines(suite, layout, "");
  if (!verbose && suite.verdict === "violated") return lines;
  lines.push(paragraph(describeChecks(suite)));
  const faults = byCount(suite.faults).map(([kind, count]) => `${kind} ${formatCount(count)}`);
  // A search does not count its faults. It only records the few kinds that it might have lacked.
  if (faults.length > 0 && suite.verification === undefined) lines.push(paragraph(`Faults: ${faults.join(", ")}.`));
  if (!verbose) return lines;
  if (suite.excused > 0) lines.push(paragraph(describeExemptions(suite)));
  const missed = situationsOf(suite).flatMap(([id, runs]) => (runs === 0 ? id : []));
  // Report missed situations only if there were generated runs. A corpus file targets one situation, and need not reach
  // the others.
  if (missed.length > 0 && suite.runs > 0)
    lines.push(paint.doubtful(paragraph(`Situations that no run reached: ${joinNames(missed, missed.length)}.`)));
  return lines;
}

function clientLines(suite: SuiteResult, { paragraph }: Layout, prefix: string): string[] {
  const sentences = describeClients(suite);
  return sentences.length === 0 ? [] : [paragraph(prefix + sentences.join(" "))];
}

function changeLines({ change }: SuiteResult, { paint, paragraph, verbose }: Layout, prefix: string): string[] {
  if (change === undefined) return [];
  const lines = [paragraph(prefix + describeChange(change))];
  lines.push(...summarizeChange(change, verbose).map((line) => paragraph(line, "    ")));
  const { smallest } = change;
  if (smallest === undefined) return lines;
  lines.push(paragraph(describeStep(smallest), "    "));
  lines.push(...differenceLines(smallest, verbose).map((line) => `      ${printable(line)}`));
  return smallest.replay === null ? lines : [...lines, paint.faint(`      See it: ${printable(smallest.replay)}`)];
}

function sampleLines(suite: SuiteResult, { paint, paragraph }: Layout, prefix: string): string[] {
  const sample = sampleOf(suite);
  if (sample === null) return [];
  return [
    paint.doubtful(paragraph(`${prefix}${sample.heading}:`)),
    ...sample.lines.map((line) => `    ${printable(line)}`),
  ];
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
  const made = [countRuns(suite, suite.runs), ...describeSideSearches([suite])];
  return `${joinNames(made)} in ${formatSeconds(suite.wallSeconds)}, with ${pluralize(statesOf([suite]), "state")} in all.`;
}

function describeWork(suite: SuiteResult, hasSpeed: boolean): string {
  if (suite.verification !== undefined) return describeSearches(suite);
  const { runs, corpus, wallSeconds, virtualSeconds, events, eventsPerSecond } = suite;
  const made = [
    ...(runs > 0 || corpus === 0
      ? [pluralize(runs, lacksMainSearch(suite.searches) ? "run number" : "generated run")]
      : []),
    ...describeSideSearches([suite]),
    ...(corpus > 0 ? [pluralize(corpus, "corpus file")] : []),
  ];
  if (!hasSpeed) return `${joinNames(made)} in ${formatSeconds(wallSeconds)}.`;
  const speed = `${pluralize(events, "event")}, ${shortNumber(eventsPerSecond)} a second`;
  return `${joinNames(made)} in ${formatSeconds(wallSeconds)}: ${formatSeconds(virtualSeconds)} of virtual time (${speed}).`;
}

function describeChecks(suite: SuiteResult): string {
  const { properties } = suite;
  const number = (kind: string) => properties.filter((property) => property.kind === kind).length;
  const sometimes = situationsOf(suite).map(([, runs]) => runs);
  const reachedCount = sometimes.filter((runs) => runs > 0).length;
  const liveness = pluralize(number("eventually"), "liveness property", "liveness properties");
  const reached =
    sometimes.length === 0 ? "" : `, and reached ${reachedCount} of ${pluralize(sometimes.length, "situation")}`;
  return `Checked ${pluralize(number("always"), "safety invariant")} and ${liveness}${reached}.`;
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
    return [paragraph(`Reproduced ${pluralize(number, "known finding")} (not counted as a violation).`)];
  }
  return findings.map((finding) =>
    [
      paragraph(`Known finding ${describeFinding(finding)}.`),
      ...(finding.replay === null ? [] : [paint.faint(`    See it: ${printable(finding.replay)}`)]),
    ].join("\n"),
  );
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
  const source = citedSourceOf(suite.properties.find(({ id }) => id === property));
  if (source !== undefined && !violation.isAbridged) lines.push(paint.faint(paragraph(`Source: ${source}`, "    ")));
  if (violation.shrinkExecutions > 0) {
    const cost = `${formatSeconds(violation.shrinkSeconds)} (${pluralize(violation.shrinkExecutions, "execution")})`;
    lines.push(paragraph(`${describeShrinking(violation)}, in ${cost}.`, "    "));
    if (violation.shrinkStoppedBy !== undefined)
      lines.push(paragraph(SHRINKING_STOPPED[violation.shrinkStoppedBy], "    "));
  }
  if (layout.stories) lines.push(...story.map((line) => `  ${printable(line)}`));
  // Never wrap these paths and commands, so that the user can copy them.
  if (violation.scenarioFile !== null) lines.push(`    Counterexample: ${printable(violation.scenarioFile)}`);
  if (violation.replay !== null) lines.push(`    Replay: ${printable(violation.replay)}`);
  if (violation.page !== undefined) lines.push(`    Open in a browser: ${printable(violation.page)}`);
  return lines.join("\n");
}

// ---- The whole campaign

function errorParts({ faults, suites }: CampaignResult, { paint }: Layout): string[] {
  const count = (errors: CampaignResult["faults"]) => countErrors(suites[0] ?? {}, errors.length);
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

/** Returns the last lines of a report: the reasons why the campaign does not pass, and its verdict. */
function verdictLines(result: CampaignResult, { paint, paragraph }: Layout): string[] {
  const { verdict, stoppedBy, hash, hashOfAllSearches = hash, reasons = [] } = result;
  const made = isVerification(result) ? "searches" : "runs";
  // Without generated runs, the hash would always be the same.
  const hashed = hasGeneratedRuns(result) ? `  ${paint.faint(`hash of all runs ${printable(hashOfAllSearches)}`)}` : "";
  return [
    ...(stoppedBy === "interrupt" ? [`Interrupted: this result covers the ${made} made until then.`] : []),
    ...reasons.map((reason) => paint.doubtful(paragraph(`? ${reason}`))),
    ...remediesOf(result).map((remedy) => paragraph(remedy, "    ")),
    `Verdict: ${paintVerdict(verdict, paint)}${printable(verdictSuffix(result))}${hashed}`,
  ];
}

function hasGeneratedRuns(result: CampaignResult): boolean {
  return !isVerification(result) && result.suites.some(({ runs }) => runs > 0);
}

/**
 * Says where the details are, and what to do next.
 *
 * @param omitted the number of remarks that only a verbose report has
 */
function adviceLines(
  result: CampaignResult,
  { command, paint, paragraph, stories }: Layout,
  { page, detailsOptions }: TextOptions,
  omitted: number,
): string[] {
  const { stoppedBy, suites, violations, faults, profile } = result;
  const isOfSearches = isVerification(result);
  const generated = hasGeneratedRuns(result);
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
    else next.push(`More runs: ${more}`);
  }
  const more = `Details${omitted === 0 ? "" : ` and ${pluralize(omitted, "remark")}`}`;
  const how = detailsOptions === undefined ? "--verbose" : `${command} report${printable(detailsOptions)} --verbose`;
  const details = [
    ...(page === undefined ? [] : [`Campaign page: ${printable(page)}`]),
    ...(stories ? [] : [paint.faint(`${more}: ${how}`)]),
  ];
  return [
    ...next.map((line) => paint.faint(paragraph(line, ""))),
    ...(details.length === 0 ? [] : [details.join("  ")]),
  ];
}

function byCount(counts: Readonly<Record<string, number>>): readonly (readonly [name: string, count: number])[] {
  return Object.entries(counts).sort((a, b) => b[1] - a[1] || compareText(a[0], b[0]));
}
