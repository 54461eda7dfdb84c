import { OBLIGATIONS, type Obligation } from "../../src/engine/checkers/obligations.ts";

const INTRODUCTION = `# What a pass needs

<!-- Generated from src/engine/checkers/obligations.ts. UPDATE=1 npm test rewrites this file. -->

An *obligation* is something that must happen for a pass to mean anything. \`run\`, \`report\`, \`verify\`, \`replay\`, \`check\`, \`check-history\` and tests all use this table for their [verdict](../guides/running.md#verdicts). The effect of an unmet obligation depends on the size of the test, because a small test may miss something by chance.`;

const SECTIONS = {
  part: "## Needed by every test\n\nEven a shard is undecided without these.",
  whole:
    "## Needed by a whole campaign\n\nA shard, a replay and a campaign without generated runs pass without these. `report` checks them when it merges shards.",
  large:
    "## Needed by a campaign of default size\n\nThat size is the profile's number of runs, or that of `quick` if it is lower. A smaller campaign, or one that `--search` limits, passes and says what it lacks. A simulation in vitest needs these at any size, and `assertScenario` from 100 scenarios on.",
  extent: "## Named by a pass\n\nA test passes without these, and its verdict line says what it lacks.",
};

export function renderObligationReference(): string {
  const rows = Object.entries<Obligation>(OBLIGATIONS);
  const withCode = (text: string) => text.replace(/--[a-z-]+/g, "`$&`");
  const sections = Object.entries(SECTIONS).map(([section, heading]) => {
    const own = rows.filter(([, { unmet, sizeMin = "whole" }]) => section === (unmet === "extent" ? unmet : sizeMin));
    const lines = own.map(([id, { text, remedy }]) => `| ${id} | ${withCode(text)} | ${withCode(remedy)} |`);
    return [heading, "", "| id | obligation | remedy |", "|---|---|---|", ...lines].join("\n");
  });
  return `${[INTRODUCTION, ...sections].join("\n\n")}\n`;
}
