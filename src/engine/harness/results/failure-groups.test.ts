import { expect, test } from "vitest";
import { renderMarkdown } from "../../reporters/markdown.ts";
import { SAMPLE, SAMPLE_SUITE } from "../../reporters/sample.ts";
import { NO_COLORS, renderText } from "../../reporters/text.ts";
import { groupFailures } from "./failure-groups.ts";
import type { ViolationRow } from "./result.ts";

function row(property: string, more: Partial<ViolationRow> = {}): ViolationRow {
  return {
    ...SAMPLE_SUITE.violations[0]!,
    property,
    explanation: `wrong ${property}`,
    replay: `replay ${property}`,
    ...more,
  };
}

const creates = row("creates", { decidedBy: "job", decidedAt: "create (manage.ts:1)" });
const ends = row("ends", { decidedBy: "job", decidedAt: "track (track.ts:2)" });
const binds = row("binds", { decidedBy: "scheduler", decidedAt: "scheduled (attempt.ts:3)" });

const groupsOf = (...rows: ViolationRow[]) => groupFailures(rows).map(({ first, others }) => [first, ...others]);

test("only the violations by one component form a group", () => {
  const [raft, store] = [row("raft"), row("store")];
  expect(groupsOf(creates, binds, raft, ends, store)).toEqual([[creates, ends], [binds], [raft], [store]]);
});

test("a row without a story joins its property's group only if there is no other", () => {
  const abridged = row("creates", { isAbridged: true });
  expect(groupsOf(abridged, creates)).toEqual([[creates, abridged]]);
  const other = { ...binds, property: "creates" };
  expect(groupsOf(creates, other, abridged)).toEqual([[creates], [other], [abridged]]);
});

test("a report has one heading for a group, and still shows what may be a second bug", () => {
  const result = { ...SAMPLE, suites: [{ ...SAMPLE_SUITE, violations: [creates, ends] }] };
  const [screen, summary] = [renderText(result), renderMarkdown(result)];
  expect(screen.match(/^ {2}✗ \w+/gm)).toEqual(["  ✗ creates"]);
  expect(summary.match(/^### ❌.*/gm)).toEqual(["### ❌ `creates`"]);
  for (const report of [screen, summary])
    expect(report).toMatch(/- ends, from track .*track.ts:2.*: wrong ends\n.*replay ends/s);
  expect(renderText(result, NO_COLORS, { verbose: true }).match(/^ {2}✗ \w+/gm)).toEqual(["  ✗ creates", "  ✗ ends"]);
});

const resultOf = (...violations: ViolationRow[]) => ({ ...SAMPLE, suites: [{ ...SAMPLE_SUITE, violations }] });

const detailed: ViolationRow = {
  ...creates,
  scenarioFile: "second.json",
  replay: "replay second",
  comparison: "The base holds.",
  otherRuns: [{ run: 5, explanation: "another explanation", scenarioFile: "third.json" }],
  story: ["the second story"],
};

test("Markdown has every line of a violation, also if that is in a group", () => {
  expect(renderMarkdown(resultOf(creates, detailed)).split(/\n */)).toEqual(
    expect.arrayContaining([
      "Also in run 5 (third.json): another explanation",
      "Counted as new. The base holds.",
      "Counterexample: `second.json`",
      "replay second",
      "the second story",
    ]),
  );
});

test("the screen counts what it leaves out of a group, and --verbose has it", () => {
  const result = resultOf(creates, detailed);
  expect(renderText(result)).toContain("… and 1 replay command and 2 notes, which --verbose lists");
  expect(renderText(result, NO_COLORS, { verbose: true })).toMatch(/third.json.*Counted as new.*replay second/s);
});

test("the screen counts every violation of a late group", () => {
  const alone = (count: number) => Array.from({ length: count }, (_, i) => row(`alone${i}`));
  const group = ["a", "b", "c", "d", "e"].map((name) => row(name, { decidedBy: "job" }));
  expect(renderText(resultOf(...alone(3), ...group))).toContain("    … and 2 more violations, which --verbose lists");
  expect(renderText(resultOf(...alone(21), ...group))).toContain("… and 6 more violations, which --verbose lists");
});
