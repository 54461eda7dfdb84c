import { OTHER_REASONS } from "../../src/engine/checkers/decide.ts";
import { OBLIGATIONS, type Obligation } from "../../src/engine/checkers/obligations.ts";

const INTRODUCTION = `# What a pass needs

<!-- Generated from src/engine/checkers/obligations.ts. UPDATE=1 npm test rewrites this file. -->

An *obligation* is something that must happen for a pass to mean anything. \`run\`, \`report\`, \`verify\`, \`replay\`, \`check\`, \`check-history\` and tests all use this table for their [verdict](../guides/running.md#verdicts). The report of an undecided verdict links to its entries by their ids, or to the [other reasons](#${OTHER_REASONS}).`;

const SECTIONS = {
  part: "## Needed by every test\n\nEven a shard is undecided without these.",
  whole:
    "## Needed by a whole campaign\n\nA shard, a replay and a campaign without generated runs pass without these. The verdict then names the part that it covers, and `report` checks them when it merges shards.",
  more: "## Worth more runs\n\nA whole campaign needs these too, but a few runs may miss them by chance. A small campaign therefore adds a quarter more runs at a time. It grows to ten times its size or to 100 runs, whichever is more, but never beyond `--time` or the default number of runs. A built-in suite may grow to four times that number. If something is still missing, it is undecided. Shards and `assertScenario` cannot add runs, so plan more.",
  extent: "## Named by a pass\n\nA test passes without these, and its verdict line says what it lacks.",
};

/** The undecided verdicts that come from the outcome of an attempt or from a threshold, and so have no obligation. */
const OTHER_SECTION = `<a id="${OTHER_REASONS}"></a>

## Other reasons for an undecided verdict

| reason | remedy |
|---|---|
| The campaign was interrupted, a suite did not run, or a run ended with an error. | Correct the error, and run the campaign again. |
| A shard is missing. | Pass every shard's result to \`report\`, or judge one with \`--part\`. |
| A saved scenario did not run, or is [dead](replay.md#saved-inputs). | Replace it, or delete it. |
| A run is undecided. | Replay it to see which limit or property was the cause. |
| A violation may be [pre-existing](comparison.md#how-a-violation-is-judged) or [known](known-bugs.md#records). | Give more runs, or record the bug. |
| A [threshold](coverage.md#thresholds) is missed, or the test is weaker than its [baseline](comparison.md#baselines). | Close the gap, or record a new baseline. |
| \`mutate\` has neither killed a mutant nor seen one survive. | Try more mutants, or those of code that the runs execute. |
| \`check-history\` has reached a limit of its search, or the history does not show the order of its calls. | Raise the limit, or record the invocations with more exact times. |`;

function sectionOf({ unmet, sizeMin, mayNeedMoreRuns }: Obligation): string {
  if (unmet === "extent") return unmet;
  return mayNeedMoreRuns ? "more" : (sizeMin ?? "whole");
}

export function renderObligationReference(): string {
  const rows = Object.entries<Obligation>(OBLIGATIONS);
  const withCode = (text: string) => text.replace(/--[a-z-]+/g, "`$&`");
  const sections = Object.entries(SECTIONS).map(([section, heading]) => {
    const own = rows.filter(([, row]) => section === sectionOf(row));
    const lines = own.map(
      ([id, { text, remedy }]) => `| <a id="${id}"></a>${id} | ${withCode(text)} | ${withCode(remedy)} |`,
    );
    return [heading, "", "| id | obligation | remedy |", "|---|---|---|", ...lines].join("\n");
  });
  return `${[INTRODUCTION, ...sections, OTHER_SECTION].join("\n\n")}\n`;
}
