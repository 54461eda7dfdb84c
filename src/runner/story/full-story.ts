/** Formats the full story of a violation, with all its rules, functions and values. */
import type { Subject } from "../../engine/narration/narrator.ts";
import type { Overview } from "../../engine/narration/overview.ts";
import { actorsOf, ColumnFormatter, rowsOf, timeText } from "../../engine/narration/render.ts";
import { printable, relaxJson, truncate } from "../../engine/narration/text.ts";
import { formatTable, wrapText } from "../../engine/reporters/format.ts";
import type { ComponentText } from "./components.ts";
import type { Explanation } from "./explainer.ts";
import type { StoryLine } from "./story.ts";

/** All parts of a story, as data. */
export interface ToldStory extends Partial<Omit<Explanation, "story">> {
  /** The events that led to the violation; empty if there is none. */
  readonly story: readonly StoryLine[];
  /** The objects of the scenario that the violation is about. */
  readonly subjects?: readonly Subject[];
  readonly overviews?: readonly Overview[];
  /** Whether the schedule is a script, whose events are only fractions of a millisecond apart. */
  readonly isScripted?: boolean;
}

const STALL_LEGEND = "(From the moment marked >, the run does not recover, even without further faults and requests.)";

/** @param width the length at which lines are broken; 0 for no limit */
export function fullStoryLines(replay: ToldStory, width: number): string[] {
  return [
    ...subjectLines(replay, width),
    ...overviewLines(replay),
    ...(replay.story.length === 0 ? [] : ["  What led to it:"]),
    ...eventLines(replay, width),
    ...outlineLines(replay, width),
    ...conclusionLines(replay, width),
  ];
}

/** Formats a time of the run. The events of a script are only fractions of a millisecond apart. */
export function timeTextIn({ isScripted }: ToldStory): (atUs: number) => string {
  return (atUs) => (isScripted === true ? `${(atUs / 1000).toFixed(1)} ms` : timeText(atUs).trimStart());
}

/** Explains the mark of a stall, and lists the last states. */
export function endingLines({ isStall, finalState = [] }: ToldStory, width: number): string[] {
  const states = finalState.flatMap((text) => hangingRows(relaxJson(printable(text)), width - 4));
  return [
    ...(isStall ? hangingRows(STALL_LEGEND, width - 2).map((row) => `  ${row}`) : []),
    ...(states.length === 0 ? [] : ["", "  At the end:", ...states.map((row) => `    ${row}`)]),
  ];
}

/** Breaks a text into rows, of which all but the first are indented. */
export function hangingRows(text: string, width: number): string[] {
  return rowsOf(text, width > 0 ? Math.max(20, width - 2) : text.length).map((row, i) => (i === 0 ? row : `  ${row}`));
}

/** The end of a story. Its path is never cut, so that an editor can open it. */
export function conclusionLines({ conclusion }: ToldStory, width: number): string[] {
  if (conclusion === undefined) return [];
  const text = `${truncate(conclusion.text, 160)} ${conclusion.frame.file}:${conclusion.frame.line}`;
  return ["", ...wrap(text, width, "  ")];
}

/** Lists the functions of the decisions. With several decisions, it leaves out the related work of all but the first. */
export function outlineLines({ outlines = [] }: ToldStory, width: number): string[] {
  const lines = outlines.flatMap(({ heading, facts }, i) => [
    ...wrap(heading, width, "  "),
    ...(i === 0 ? facts : facts.slice(0, 1)).flatMap((fact) => wrap(fact, width, "    ")),
  ]);
  return lines.length === 0 ? [] : ["", ...lines];
}

function subjectLines({ subjects = [] }: ToldStory, width: number): string[] {
  const linesOf = ({ name, fields }: Subject) => {
    const [first, ...rest] = wrap(fields === "" ? name : `${name}: ${fields}`, width, "      ");
    return [first!.slice(2), ...rest];
  };
  const groups = Map.groupBy(subjects, ({ heading = "Objects in the scenario" }) => heading);
  return [...groups].flatMap(([heading, group]) => [`  ${heading}:`, ...group.flatMap(linesOf), ""]);
}

/** @param rowsMax the number of the last rows of each table that are shown */
export function overviewLines(replay: ToldStory, rowsMax = Number.POSITIVE_INFINITY): string[] {
  const timeOf = timeTextIn(replay);
  return (replay.overviews ?? []).flatMap(({ heading, columns, rows: all }) => {
    const rows = all.slice(-rowsMax);
    const times = rows.map(({ atUs }) => timeOf(atUs));
    const longest = Math.max(...times.map(({ length }) => length));
    const body = rows.map(({ event, cells }, i) => [times[i]!.padStart(longest), event, ...cells]);
    const table = formatTable([["", "", ...columns], ...body].map((row) => row.map(printable)));
    const part = rows.length < all.length ? ` (the last ${rows.length} of ${all.length} rows)` : "";
    return [`${printable(heading)}${part}:`, ...table.split("\n")].map((line) => `  ${line}`).concat("");
  });
}

function eventLines(replay: ToldStory, width: number): string[] {
  const { story, waiting = [], decisive = [], rules = [] } = replay;
  const timeOf = timeTextIn(replay);
  const actors = Math.max(...story.map((line) => Math.min(30, actorsOf(line).length)));
  const columns = new ColumnFormatter(width, actors);
  const times = story.map((line) => timeOf(line.atUs));
  const longest = 2 + Math.max(...times.map(({ length }) => length));
  const lines = story.flatMap(({ place, continues, isDecisive, ...line }, i) => {
    const what = place === undefined ? line.what : `${line.what}  [${place}]`;
    const [time, shown] = continues === true ? ["", { who: "", weight: line.weight, about: [] }] : [times[i]!, line];
    const mark = isDecisive === true ? ">" : " ";
    return columns.line(mark + time.padStart(longest - 1), { ...shown, what }, 1, true).split("\n");
  });
  return [
    ...lines,
    ...endingLines(replay, width),
    ...componentLines("What should happen next:", waiting, width),
    ...componentLines(
      `The decisive step${story.some((line) => line.isDecisive) ? " (marked with >)" : ""}:`,
      decisive,
      width,
    ),
    ...componentLines("Rules before the violation:", rules, width),
  ];
}

function componentLines(title: string, components: readonly ComponentText[], width: number): string[] {
  const lines = components.flatMap(({ heading, facts, calls = [] }) => [
    ...wrap(heading, width, "    "),
    ...facts.flatMap((fact) => wrap(fact, width, "      ")),
    ...(calls.length === 0 ? [] : ["      Functions that ran in that step, with their results:"]),
    ...calls.flatMap((text) => wrap(text, width, "        ")),
  ]);
  return lines.length === 0 ? [] : ["", `  ${title}`, ...lines];
}

function wrap(text: string, width: number, indent: string): string[] {
  return wrapText(printable(text), width || Number.POSITIVE_INFINITY, indent).split("\n");
}
