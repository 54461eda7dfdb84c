/** The section of each violation: its property, its story, and the command that replays it. */
import { describeOther, describeOthers, groupFailures } from "../../harness/results/failure-groups.ts";
import type { CampaignResult, SuiteResult, ViolationRow } from "../../harness/results/result.ts";
import { sentencesOf } from "../../harness/results/violation-rows.ts";
import { describeViolatedBounds } from "../../harness/verdict/verification.ts";
import { pluralize } from "../../narration/numbers.ts";
import { propertyNameIn, withoutName, withPropertyNames } from "../../narration/property-names.ts";
import { citedSourceOf } from "../../narration/sources.ts";
import { joinNames, printable, truncate } from "../../narration/text.ts";
import { sumBy } from "../../simulator/collections.ts";
import { describeShrinking, describeViolated, formatSeconds, SHRINKING_STOPPED } from "../format.ts";
import { describeRecording } from "../known-findings.ts";
import { type Layout, type NextStep, stepLine } from "./layout.ts";
import { NAME_LENGTH_MAX } from "./properties.ts";

/** The limits of a report that is not verbose. The result file has everything. */
const VIOLATIONS_MAX = 20;
const STORIES_MAX = 3;
const SENTENCES_MAX = 4;
const SENTENCE_LENGTH_MAX = 400;
/** The paragraphs and the further violations of a failure that comes too late for a story. */
const LATE_MAX = { paragraphs: 2, length: 180, others: 2 };
const OTHER_LENGTH_MAX = 320;
const STORY_LINES_MAX = 120;
const STORY_WIDTH_MAX = 120;

interface Found {
  readonly violation: ViolationRow;
  /** The further violations by the same component. */
  readonly others: readonly ViolationRow[];
  readonly suite: SuiteResult;
  readonly isPreexisting: boolean;
}

/** Returns the violations of all suites, the new ones first. A verbose report shows each of them in full. */
function violationsOf({ suites }: CampaignResult, { verbose }: Layout): readonly Found[] {
  const foundIn = (suite: SuiteResult, rows: readonly ViolationRow[], isPreexisting: boolean) =>
    (verbose ? rows.map((first) => ({ first, others: [] })) : groupFailures(rows)).map(
      ({ first, others }): Found => ({ violation: first, others, suite, isPreexisting }),
    );
  return [
    ...suites.flatMap((suite) => foundIn(suite, suite.violations, false)),
    ...suites.flatMap((suite) => foundIn(suite, suite.preexisting ?? [], true)),
  ];
}

/** Returns the step that replays the first new violation, or null if there is none or it has no command. */
export function replayStep(result: CampaignResult, layout: Layout): NextStep | null {
  const fresh = violationsOf(result, layout).filter(({ isPreexisting }) => !isPreexisting);
  const command = fresh[0] && replayOf(fresh[0].violation, layout);
  return command
    ? { label: fresh.length === 1 && fresh[0]!.others.length === 0 ? "Replay" : "Replay the first", command }
    : null;
}

function replayOf(violation: ViolationRow, { options }: Layout): string | null {
  return options.replayOfFile?.(violation) ?? violation.replay;
}

/**
 * Returns one section for each violation.
 *
 * @param hasNextStep whether the report ends with {@link replayStep}, which a single violation then does not repeat
 */
export function violationSections(result: CampaignResult, layout: Layout, hasNextStep: boolean): string[] {
  const all = violationsOf(result, layout);
  const isOnly = hasNextStep && all.filter(({ isPreexisting }) => !isPreexisting).length === 1;
  const sectionOf = (found: Found, i: number) => {
    const hasStory = layout.verbose || (i < STORIES_MAX && !found.isPreexisting);
    const texts = explanationsOf(found, layout);
    const abridged = texts.slice(0, LATE_MAX.paragraphs).map((text) => truncate(text, LATE_MAX.length));
    const lines = [
      heading(found, result.suites.length > 1, layout),
      ...(layout.verbose || i < STORIES_MAX ? texts : abridged).map((text) => layout.paragraph(text, "    ")),
      ...(hasStory ? storyLines(found.violation, layout) : []),
      ...fileLines(found.violation, layout, !isOnly || i > 0),
      ...otherLines(found, i < STORIES_MAX ? VIOLATIONS_MAX : LATE_MAX.others, layout),
    ];
    return [lines.join("\n")];
  };
  return layout.list(all, VIOLATIONS_MAX, "violation", sectionOf, ({ others }) => 1 + others.length);
}

/** Lists the further violations of a group. The first with a new property or line of code also gets its command. */
function otherLines({ violation: first, others, suite }: Found, most: number, layout: Layout): string[] {
  if (others.length === 0) return [];
  const keyOf = ({ property, decidedAt }: ViolationRow) => `${property} ${decidedAt}`;
  const isNew = (row: ViolationRow) => [first, ...others].find((one) => keyOf(one) === keyOf(row)) === row;
  const shown = others.toSorted((a, b) => Number(isNew(b)) - Number(isNew(a))).slice(0, most);
  const lines = shown.flatMap((row) => {
    const text = truncate(describeOther(row, propertyNameIn(suite, row.property)), OTHER_LENGTH_MAX);
    const command = isNew(row) ? replayOf(row, layout) : null;
    return [
      `    - ${layout.paragraph(text, "      ").trimStart()}`,
      ...(command === null ? [] : [stepLine({ label: "Replay", command }, "      ")]),
    ];
  });
  const omitted = describeOmitted({
    "more violation": others.length - shown.length,
    "replay command": shown.filter((row) => !isNew(row) && replayOf(row, layout) !== null).length,
    note: sumBy(shown, (row) => sentencesOf(row).length + Number(row.comparison !== undefined)),
  });
  const paragraph = (text: string) => layout.paragraph(text, "    ");
  return ["", paragraph(describeOthers({ first, others })), ...lines, ...omitted.map(paragraph)];
}

/** Returns the sentence that counts what a list leaves out, if it leaves out anything. The keys are nouns. */
function describeOmitted(counts: Readonly<Record<string, number>>): readonly string[] {
  const parts = Object.entries(counts).flatMap(([noun, count]) => (count === 0 ? [] : pluralize(count, noun)));
  return parts.length === 0 ? [] : [`… and ${joinNames(parts)}, which --verbose lists`];
}

/** Returns the section that says how a job can go on despite violations that the user has not caused. */
export function recordingSection(result: CampaignResult, layout: Layout): string {
  const advice = describeRecording(result);
  return advice === null ? "" : layout.paragraph(advice);
}

function heading({ violation, suite, isPreexisting }: Found, namesSuite: boolean, { paint, verbose }: Layout): string {
  const { property, checkedAt, run } = violation;
  const name = propertyNameIn(suite, property);
  const title = `${namesSuite && name !== property ? `${suite.suite}: ` : ""}${truncate(name, NAME_LENGTH_MAX)}`;
  const inRun = run === null ? "in a saved scenario" : `in run ${run}`;
  const where = verbose ? describeViolated(violation, suite) : (describeViolatedBounds(suite, run) ?? inRun);
  const mark = isPreexisting ? paint.doubtful("! pre-existing:") : paint.bad("✗");
  const place = checkedAt === undefined ? "" : ` (${checkedAt})`;
  return `  ${mark} ${printable(title)}${paint.faint(printable(`${place}, violated ${where}`))}`;
}

function explanationsOf({ violation, suite, isPreexisting }: Found, layout: Layout): string[] {
  const { property, explanation, comparison, shrinkExecutions, shrinkSeconds, shrinkStoppedBy } = violation;
  const sentences = sentencesOf(violation).map((text) => withPropertyNames([suite], text));
  const brief = layout.verbose ? explanation : withoutName(explanation, propertyNameIn(suite, property));
  const texts = [
    ...(brief === "" ? [] : [brief]),
    ...(layout.verbose
      ? sentences
      : sentences.slice(0, SENTENCES_MAX).map((text) => truncate(text, SENTENCE_LENGTH_MAX))),
    ...(comparison === undefined ? [] : [`${isPreexisting ? "" : "Counted as new. "}${comparison}`]),
  ];
  if (layout.verbose) {
    const source = citedSourceOf(suite.properties.find(({ id }) => id === property));
    if (propertyNameIn(suite, property) !== property) texts.push(`Id: ${property}`);
    if (source !== undefined && !violation.isAbridged) texts.push(`Source: ${source}`);
    const cost = `${formatSeconds(shrinkSeconds)} (${pluralize(shrinkExecutions, "execution")})`;
    if (shrinkExecutions > 0) texts.push(`${describeShrinking(violation)}, in ${cost}.`);
  }
  if (shrinkStoppedBy !== undefined) texts.push(SHRINKING_STOPPED[shrinkStoppedBy]);
  return texts;
}

function storyLines({ story = [] }: ViolationRow, { verbose }: Layout): string[] {
  if (story.length === 0) return [];
  const lines = story.map((line) => (line === "" ? "" : `  ${printable(line)}`));
  const shown = verbose ? lines : lines.slice(-STORY_LINES_MAX).map((line) => truncate(line, STORY_WIDTH_MAX));
  return ["", ...shown];
}

/** Never wrap these paths and commands, so that the user can copy them. */
function fileLines(violation: ViolationRow, layout: Layout, hasReplay: boolean): string[] {
  const { scenarioFile, page, replay } = violation;
  const command = replayOf(violation, layout);
  const isPortable = command === replay;
  return [
    ...(scenarioFile !== null && isPortable ? [`    Saved as: ${printable(scenarioFile)}`] : []),
    ...(page === undefined ? [] : [`    Open in a browser: ${printable(page)}`]),
    ...(layout.verbose && !isPortable && replay !== null ? [`    Replay without the file: ${printable(replay)}`] : []),
    ...(hasReplay && command !== null ? [stepLine({ label: "Replay", command }, "    ")] : []),
  ];
}
