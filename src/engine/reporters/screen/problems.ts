/** The lines that say why a campaign is undecided: unmet obligations, undecided runs and errors. */
import { describeRun } from "../../harness/campaign/search-rows.ts";
import type { CampaignResult, SuiteResult } from "../../harness/results/result.ts";
import { kindOfError, OUT_OF_MEMORY_REMEDY } from "../../harness/run/condition-error.ts";
import { countErrors, type Problem, problemsOf } from "../../harness/verdict/verdict.ts";
import { isVerification } from "../../harness/verdict/verification.ts";
import { pluralize } from "../../narration/numbers.ts";
import { withPropertyNames } from "../../narration/property-names.ts";
import { printable, truncate } from "../../narration/text.ts";
import { sampleOf } from "../clients.ts";
import { groupUndecided } from "../format.ts";
import { type Layout, type NextStep, stepLine } from "./layout.ts";

type Errors = CampaignResult["faults"];

const PROBLEMS_MAX = 8;
/** The maximum number of problems whose undecided runs are listed. */
const EXPLAINED_MAX = 3;
/** The maximum number of reasons for undecided runs, and of errors, that are listed individually. */
const EXAMPLES_MAX = 3;
/** The maximum size of a stack or of a program's output, in a report that is not verbose. */
const OUTPUT_MAX = { lines: 20, length: 400 };

/**
 * Returns the sections about everything but violations that keeps a campaign from passing.
 *
 * @param next the report's next step, whose command these sections do not repeat
 */
export function problemSections(result: CampaignResult, layout: Layout, next: NextStep | null): string[] {
  const commandLines = (command: string | null | undefined) => {
    const shown = layout.pasteable(command);
    return shown === null || next?.command.startsWith(shown)
      ? []
      : [stepLine({ label: "Replay", command: shown }, "    ")];
  };
  // The section about errors counts them itself.
  const problems = problemsOf(result).filter(({ kind }) => kind !== "errors");
  let explained = 0;
  const lines = layout.list(problems, PROBLEMS_MAX, "reason", (problem, i) => {
    const { suite, message, remedy } = problem;
    const prefix = suite !== null && (result.plannedSuites ?? result.suites).length > 1 ? `${suite}: ` : "";
    const runs = undecidedRunsOf(problem, result);
    const isExplained = runs.length > 0 && (layout.verbose || explained++ < EXPLAINED_MAX);
    const isLastOfRemedy = problems[i + 1]?.remedy !== remedy;
    return [
      layout.item(layout.paint.doubtful("?"), prefix + withPropertyNames(result.suites, message)),
      ...(isExplained ? undecidedLines(runs, result, layout, commandLines) : []),
      ...(remedy !== undefined && isLastOfRemedy ? [layout.paragraph(remedy, "    ")] : []),
    ];
  });
  return [
    ...result.suites.map((suite) => sampleLines(suite, layout).join("\n")),
    ...errorSections(result, layout, commandLines),
    lines.join("\n"),
  ];
}

type CommandLines = (command: string | null | undefined) => string[];

function undecidedRunsOf({ kind, suite }: Problem, { suites }: CampaignResult): SuiteResult["unknown"] {
  if (kind !== "undecided-runs" && kind !== "dropped-files") return [];
  const { unknown } = suites.find((one) => one.suite === suite)!;
  return unknown.filter(({ isDropped = false }) => isDropped === (kind === "dropped-files"));
}

function undecidedLines(
  runs: SuiteResult["unknown"],
  result: CampaignResult,
  layout: Layout,
  commandLines: CommandLines,
) {
  return layout.list(groupUndecided(runs, layout.verbose), EXAMPLES_MAX, "reason", ({ where, reason, replay }) => [
    layout.paragraph(`In ${where}: ${withPropertyNames(result.suites, reason)}.`, "    "),
    ...commandLines(replay),
  ]);
}

function sampleLines(suite: SuiteResult, layout: Layout): string[] {
  const sample = sampleOf(suite);
  if (sample === null) return [];
  return [layout.paint.doubtful(layout.paragraph(`${sample.heading}:`)), ...outputLines(sample.lines, layout)];
}

function outputLines(lines: readonly string[], layout: Layout): string[] {
  const lengthMax = layout.verbose ? Number.POSITIVE_INFINITY : OUTPUT_MAX.length;
  return layout.list(lines, OUTPUT_MAX.lines, "line", (line) => [`    ${truncate(printable(line), lengthMax)}`]);
}

function errorSections({ faults, suites }: CampaignResult, layout: Layout, commandLines: CommandLines): string[] {
  const count = (errors: Errors) => countErrors(suites[0] ?? {}, errors.length);
  const section = (errors: Errors, most: number, heading: string) => {
    if (errors.length === 0) return "";
    const lines = errors.slice(0, most).flatMap(({ suite, run, attempt, seed, message, replay }, i) => {
      const seedText = layout.verbose && run !== null ? `, scenario seed ${seed}` : "";
      const where = isVerification({ suites }) ? "" : `, ${describeRun({ run, attempt }, layout.verbose)}${seedText}`;
      // Several errors mostly have the same stack.
      const text = `${suite}${where}: ${message}`.split("\n").slice(0, i === 0 || layout.verbose ? undefined : 2);
      return [...outputLines(text, layout), ...commandLines(replay)];
    });
    return [layout.item(layout.paint.doubtful("?"), heading), ...lines].join("\n");
  };
  const byKind = Object.groupBy(faults, kindOfError);
  const { contract = [], condition = [], loop = [], exit = [], memory = [], internal = [] } = byKind;
  const ofInternal = `${pluralize(internal.length, "internal error")} in a model, a property or seatrial`;
  return [
    section(contract, 1, `A breach of the machine contract ended ${count(contract)}:`),
    section(condition, 1, `A mistake in a condition or a client ended ${count(condition)}:`),
    section(loop, 1, `An endless loop ended ${count(loop)}, and the campaign:`),
    section(exit, 1, `A call that exits the process ended ${count(exit)}, and the campaign:`),
    section(memory, 1, `A lack of memory ended ${count(memory)}. ${OUT_OF_MEMORY_REMEDY}:`),
    section(internal, EXAMPLES_MAX, `${ofInternal}, not in the simulated system:`),
  ];
}
