import { referenceLines } from "../checkers/decide.ts";
import { describeOther, describeOthers, groupFailures } from "../harness/results/failure-groups.ts";
import type { CampaignResult, SuiteResult, ViolationRow } from "../harness/results/result.ts";
import { sentencesOf } from "../harness/results/violation-rows.ts";
import { kindOfError } from "../harness/run/condition-error.ts";
import { caveatsOf, footnotesOf } from "../harness/verdict/caveats.ts";
import { describeBase } from "../harness/verdict/preexisting.ts";
import { describeVerdict, runCountOf } from "../harness/verdict/statement.ts";
import { problemsOf, remediesOf } from "../harness/verdict/verdict.ts";
import { isVerification, statesOf } from "../harness/verdict/verification.ts";
import { formatCount, pluralize } from "../narration/numbers.ts";
import { propertyNameIn, withPropertyNames } from "../narration/property-names.ts";
import { joinNames, printable, truncate } from "../narration/text.ts";
import { describeChange, describeStep, differenceLines, summarizeChange } from "./change.ts";
import { describeClients, sampleOf } from "./clients.ts";
import { searchTableOf } from "./figures.ts";
import {
  abridge,
  describeShrinking,
  describeViolated,
  formatSeconds,
  groupUndecided,
  markdownCell,
  SHRINKING_STOPPED,
} from "./format.ts";
import { describeBug, describeOccurrences, describeRecording, nameOfFinding } from "./known-findings.ts";
import { acceptanceOf, describePullRequest } from "./pull-request.ts";
import { summarizeProperties } from "./screen/properties.ts";
import { describeBoundsOf, describeUntested } from "./screen/scope.ts";
import { missedSituationsOf } from "./situations.ts";

const MARKS = { holds: "✅ holds", violated: "❌ violated", unknown: "❓ undecided" } as const;

/**
 * The maximum size of the Markdown summary. GitHub rejects a comment above 65,536 characters, and drops a job summary
 * above 1 MiB.
 */
const BYTES_MAX = 60_000;
const TEXT_LENGTH_MAX = 1000;
const STORY_LINES_MAX = 120;
/** The maximum number of a suite's undecided runs, and of a campaign's errors, that are listed individually. */
const EXAMPLES_MAX = 3;
/** The maximum number of reasons above the table, and of folded remarks below it. */
const REASONS_MAX = 6;
const REMARKS_MAX = 20;

export interface MarkdownOptions {
  /** A rendered section about coverage, to insert below the failures. */
  readonly coverage?: string | undefined;
  /** A rendered section about the series that ends with this campaign. */
  readonly series?: string | undefined;
  /** The path of the manual's folder. */
  readonly manual?: string | undefined;
}

/**
 * A section of the Markdown summary. If not all sections fit into the size limit, those with the lowest rank are kept.
 */
interface Section {
  readonly rank: number;
  readonly text: string;
}

const RANK = { verdict: 0, failure: 1, story: 2, detail: 3 } as const;

/** A summary for the page of a CI job, or for a comment on a pull request. */
export function renderMarkdown(result: CampaignResult, { coverage, series, manual }: MarkdownOptions = {}): string {
  const sections: Section[] = [];
  const add = (rank: number, lines: readonly string[]) => {
    if (lines.length > 0) sections.push({ rank, text: lines.join("\n") });
  };
  add(RANK.verdict, [`## seatrial: ${MARKS[result.verdict]} ${text(describeVerdict(result))}`]);
  const reasons = result.reasons.map((reason) => `❓ ${text(withPropertyNames(result.suites, reason))}`);
  const notes = [...abridge(reasons, REASONS_MAX, "reason"), ...remediesOf(result).slice(0, REASONS_MAX).map(text)];
  const caveats =
    result.verdict === "violated" ? [] : [...caveatsOf(result, true), ...describeUntested(result)].map(text);
  const reference = referenceLines(manual, result.verdict, problemsOf(result)).map(text);
  for (const note of [...notes, ...reference, ...caveats]) add(RANK.failure, [`> ${note}`]);
  for (const sentence of describePullRequest(result)) add(RANK.failure, [text(sentence)]);
  const acceptance = acceptanceOf(result);
  add(RANK.failure, acceptance === null ? [] : [text(acceptance.advice), "", ...codeBlock(acceptance.comments)]);
  add(RANK.failure, suiteTable(result));
  add(RANK.failure, series === undefined ? [] : [series]);
  for (const suite of result.suites)
    add(
      RANK.failure,
      describeScope(suite).map((line) => `- ${text(line)}`),
    );
  for (const suite of result.suites) add(RANK.failure, clientsPart(suite));
  const [first] = result.suites.flatMap(({ violations }) => violations);
  for (const suite of result.suites)
    for (const group of groupFailures(suite.violations)) {
      add(RANK.failure, violationPart(group.first, suite));
      add(RANK.story, storyPart(group.first, group.first === first));
      add(RANK.failure, group.others.length === 0 ? [] : [text(describeOthers(group))]);
      for (const row of group.others) {
        add(RANK.failure, otherPart(row, suite));
        add(RANK.story, storyPart(row, false).map(inListItem));
      }
    }
  const recording = describeRecording(result);
  add(RANK.failure, recording === null ? [] : [text(recording)]);
  for (const suite of result.suites)
    for (const violation of suite.preexisting ?? []) {
      add(RANK.story, violationPart(violation, suite, true));
      add(RANK.detail, storyPart(violation, false));
    }
  for (const suite of result.suites) {
    add(RANK.story, changePart(suite));
    add(RANK.story, differingStepPart(suite));
  }
  for (const suite of result.suites) add(RANK.failure, undecidedPart(suite));
  for (const fault of result.faults.slice(0, EXAMPLES_MAX)) add(RANK.failure, errorPart(fault, result));
  add(RANK.detail, coverage === undefined ? [] : [coverage.trim()]);
  add(RANK.detail, searchesPart(result));
  for (const suite of result.suites) add(RANK.detail, unreachedPart(suite));
  add(RANK.detail, findingsPart(result));
  add(RANK.detail, remarksPart(result));
  add(RANK.verdict, [describeSettings(result)]);
  return `${fitSections(sections).join("\n\n")}\n`;
}

function fitSections(sections: readonly Section[]): readonly string[] {
  const kept = new Set<Section>();
  let bytes = 0;
  for (const section of [...sections].sort((a, b) => a.rank - b.rank)) {
    const size = new TextEncoder().encode(section.text).length + 2;
    if (bytes + size > BYTES_MAX) continue;
    bytes += size;
    kept.add(section);
  }
  const texts = sections.filter((section) => kept.has(section)).map((section) => section.text);
  const omitted = sections.length - kept.size;
  const notice = `**${pluralize(omitted, "section")} did not fit here.** The log and the campaign report have everything.`;
  return omitted === 0 ? texts : [...texts, notice];
}

/** The bounds of a verification limit its verdict, so they are not folded. */
function describeScope(suite: SuiteResult): readonly string[] {
  return abridge(describeBoundsOf(suite), REASONS_MAX, "search", "searches").map((line) => `${suite.suite}: ${line}`);
}

function remarksPart(result: CampaignResult): string[] {
  const remarks = [...caveatsOf(result), ...footnotesOf(result)];
  if (remarks.length === 0) return [];
  const items = abridge(remarks, REMARKS_MAX, "remark").map((remark) => `- ${text(remark)}`);
  return detailsBlock(pluralize(remarks.length, "remark"), items);
}

function describeSettings(result: CampaignResult): string {
  const { profile, seed, schedule, manifests, shard, workers, wallSeconds, suites, hash, seatrial, node } = result;
  return [
    isVerification(result) ? "Exhaustive search within bounds" : `Profile ${text(profile)}, seed ${seed}`,
    ...(schedule === undefined ? [] : [`schedule ${text(schedule)}`]),
    ...(manifests === undefined ? [] : [`manifests ${code(manifests)}`]),
    ...(result.base === undefined ? [] : [`base ${text(describeBase(result.base))}`]),
    ...(shard.of > 1 ? [`shard ${shard.index + 1} of ${shard.of}`] : []),
    `${pluralize(workers, "worker")}, ${formatSeconds(wallSeconds)}`,
    ...(!isVerification(result) && suites.some(({ runs }) => runs > 0)
      ? [`hash ${code(result.hashOfAllSearches ?? hash)}`]
      : []),
    `seatrial ${text(seatrial)}, Node.js ${text(node)}`,
  ].join("; ");
}

function suiteTable({ suites }: CampaignResult): string[] {
  if (suites.length === 0) return [];
  const isOfSearches = isVerification({ suites });
  const rows = suites.map((suite) => {
    const size = formatCount(isOfSearches ? statesOf([suite]) : runCountOf([suite]));
    return `| ${[text(suite.suite), MARKS[suite.verdict], size, text(summarizeProperties(suite))].join(" | ")} |`;
  });
  return [`| suite | verdict | ${isOfSearches ? "states" : "runs"} | properties |`, "|---|---|--:|---|", ...rows];
}

function searchesPart({ suites }: CampaignResult): string[] {
  const [head, ...rows] = searchTableOf(suites) ?? [];
  if (head === undefined) return [];
  const lineOf = (cells: readonly string[]) => `| ${cells.map((cell) => text(cell)).join(" | ")} |`;
  return detailsBlock("Searches", [lineOf(head), `|---|${"--:|".repeat(head.length - 1)}`, ...rows.map(lineOf)]);
}

function clientsPart(suite: SuiteResult): string[] {
  const sentences = describeClients(suite);
  if (sentences.length === 0) return [];
  const sample = sampleOf(suite);
  const shown = sample === null ? [] : ["", `${sample.heading}:`, "", ...codeBlock(sample.lines)];
  return [`**${text(suite.suite)}:** ${text(sentences.join(" "))}`, ...shown];
}

function changePart({ suite, change }: SuiteResult): string[] {
  if (change === undefined) return [];
  const items = summarizeChange(change, false).map((line) => `- ${text(line)}`);
  return [`**${text(suite)}:** ${text(describeChange(change))}`, ...(items.length === 0 ? [] : ["", ...items])];
}

function differingStepPart({ change }: SuiteResult): string[] {
  const step = change?.smallest;
  if (step === undefined) return [];
  const replay = step.replay === null ? [] : ["", ...codeBlock([step.replay])];
  return [text(describeStep(step)), "", ...codeBlock(differenceLines(step, false)), ...replay];
}

function violationPart(violation: ViolationRow, suite: SuiteResult, isPreexisting = false): string[] {
  const { property, explanation, checkedAt } = violation;
  return [
    `### ${isPreexisting ? "⚠️ Pre-existing:" : "❌"} ${code(propertyNameIn(suite, property))}${checkedAt === undefined ? "" : ` (${code(checkedAt)})`}`,
    "",
    `Violated ${text(describeViolated(violation, suite))}: ${text(explanation)}`,
    ...detailsOf(violation, isPreexisting),
  ];
}

/** Describes a further violation of a group as an item of a list. It has all that a violation with a heading has. */
function otherPart(row: ViolationRow, suite: SuiteResult): string[] {
  const place = row.checkedAt === undefined ? "" : ` (${code(row.checkedAt)})`;
  const lines = ["", `Violated ${text(describeViolated(row, suite))}${place}.`, ...detailsOf(row, false)];
  return [`- ${text(describeOther(row, propertyNameIn(suite, row.property)))}`, ...lines.map(inListItem)];
}

function inListItem(line: string): string {
  return line === "" ? "" : `  ${line}`;
}

function detailsOf(violation: ViolationRow, isPreexisting: boolean): string[] {
  const { replay, scenarioFile } = violation;
  return [
    ...abridge(sentencesOf(violation), REASONS_MAX, "note").flatMap((note) => ["", text(note)]),
    ...(violation.comparison === undefined
      ? []
      : ["", `${isPreexisting ? "" : "Counted as new. "}${text(violation.comparison)}`]),
    ...(violation.shrinkExecutions > 0 ? ["", `${describeShrinking(violation)}.`] : []),
    ...(violation.shrinkStoppedBy === undefined ? [] : [SHRINKING_STOPPED[violation.shrinkStoppedBy]]),
    ...(scenarioFile === null ? [] : ["", `Counterexample: ${code(scenarioFile)}`]),
    ...(replay === null ? [] : ["", ...codeBlock([replay])]),
  ];
}

function storyPart({ story = [] }: ViolationRow, isOpen: boolean): string[] {
  if (story.length === 0) return [];
  const earlier = story.length - STORY_LINES_MAX;
  const lines = story.slice(-STORY_LINES_MAX).map((line) => truncate(line, TEXT_LENGTH_MAX));
  const notice = earlier > 0 ? [`(the replay shows ${pluralize(earlier, "earlier line")})`] : [];
  const block = codeBlock([...notice, ...lines]);
  return isOpen ? block : detailsBlock("What led to it", block);
}

function undecidedPart({ suite, unknown }: SuiteResult): string[] {
  return groupUndecided(unknown)
    .slice(0, EXAMPLES_MAX)
    .flatMap(({ where, count, reason, replay }) => [
      "",
      `**${text(suite)}: ${where} ${count === 1 ? "is" : "are"} undecided:** ${text(reason)}`,
      ...(replay === undefined ? [] : ["", ...codeBlock([replay])]),
    ])
    .slice(1);
}

const ERROR_TITLES = {
  contract: "Breach of the machine contract",
  loop: "Endless loop",
  exit: "Exit of the process",
  condition: "Error in a condition or a client",
  memory: "Lack of memory",
  internal: "Internal error",
};

function errorPart(error: CampaignResult["faults"][number], result: CampaignResult): string[] {
  const { suite, run, seed, message, replay } = error;
  const where = run === null ? "a saved scenario" : `run ${run} (scenario seed ${seed})`;
  return [
    `**${ERROR_TITLES[kindOfError(error)]}** in ${text(suite)}${isVerification(result) ? "" : `, ${where}`}:`,
    ...codeBlock(truncate(message, 4 * TEXT_LENGTH_MAX).split("\n")),
    ...(replay === null ? [] : codeBlock([replay])),
  ];
}

function unreachedPart(result: SuiteResult): string[] {
  const { suite, runs } = result;
  const missed = missedSituationsOf(result);
  if (missed.length === 0 || runs === 0) return [];
  return detailsBlock(`${suite}: never reached: ${pluralize(missed.length, "situation")}`, [
    joinNames(
      missed.map((id) => code(propertyNameIn(result, id))),
      REMARKS_MAX,
    ),
  ]);
}

function findingsPart({ suites }: CampaignResult): string[] {
  const findings = suites.flatMap(({ knownFindings }) => knownFindings);
  if (findings.length === 0) return [];
  return detailsBlock(
    `${pluralize(findings.length, "known finding")}: recorded bugs, not counted as violations`,
    findings.map(
      (finding) =>
        `- **Known finding ${text(nameOfFinding(finding))}**, ${describeOccurrences(finding)}: ${text(describeBug(finding))}`,
    ),
  );
}

function detailsBlock(summary: string, lines: readonly string[]): string[] {
  const html = printable(summary).replace(/[&<>]/g, (character) => `&#${character.charCodeAt(0)};`);
  return [`<details><summary>${html}</summary>`, "", ...lines, "", "</details>"];
}

function codeBlock(lines: readonly string[]): string[] {
  return ["```", ...lines.map((line) => printable(line).replaceAll("```", "'''")), "```"];
}

function code(words: string): string {
  return `\`${truncate(printable(words), TEXT_LENGTH_MAX).replaceAll("`", "'")}\``;
}

function text(words: string): string {
  return markdownCell(truncate(words, TEXT_LENGTH_MAX));
}
