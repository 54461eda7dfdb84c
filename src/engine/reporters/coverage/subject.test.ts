import { describe, expect, test } from "vitest";
import { sampleCampaign, sampleFile, sampleSuite, sampleTable } from "../../../../test/sample-coverage.ts";
import { NO_COLORS } from "../colors.ts";
import { renderCoverage } from "../coverage.ts";
import { codeGapsOf, renderGap } from "./code-gaps.ts";
import { needsCodeCoverage, parseThresholds, unmetThresholds } from "./gate.ts";
import { renderCoverageMarkdown } from "./markdown.ts";
import { renderCoverageSummary } from "./summary.ts";

const SOURCE = `export function bind(pod, kind) {
  if (pod.isGone) {
    // A comment.
    forget(pod);
    return null;
  }
  if (pod.isBound) return pod;
  switch (kind) {
    case "first":
    case "retry":
      return pod.node ?? "";
    default:
      return unreachable(kind);
  }
}

function forget(pod) {
  pod.isKnown = false;
}
`;

const BINDING = sampleFile("models/scheduler/binding.ts", [], {
  lines: Object.entries({ 2: 9, 4: 0, 5: 0, 7: 9, 8: 9, 11: 9, 13: 0, 18: 0 }).map(([line, hits]) => [+line, hits]),
  branches: [
    [2, [0, 9]],
    [7, [0, 9]],
    [8, [0, 9, 0]],
    [11, [9, 0]],
  ],
  functions: [
    [1, "bind", 9],
    [17, "forget", 0],
  ],
});
const sourceOf = () => SOURCE;

const RULES = { "scheduler/bound": [1, 0, 0], "scheduler/bind-unknown": [], "proxy/synced": [], "proxy/late": [] };
const SCHEDULER = sampleSuite({
  suite: "scheduler",
  subject: { name: "scheduler", paths: ["models/scheduler/"], rules: ["scheduler/"] },
  coverage: sampleTable(RULES, { rules: Object.keys(RULES) }),
  code: [sampleFile("models/proxy/sync.ts", [1, ...Array(11).fill(0)]), BINDING],
});
const RESULT = sampleCampaign([SCHEDULER]);

test("the summaries lead with the subject, and have the other code below", () => {
  expect(renderCoverageSummary(RESULT, { paint: NO_COLORS, width: 100, sourceOf })).toMatchInlineSnapshot(`
    "Coverage          rules        lines    branches
      scheduler   1/2  50 %    4/8  50 %   4/9  44 %
      all code    1/4  25 %   5/20  25 %   4/9  44 %
      rules: the decisions that a model can take, such as granting a vote
      all code: the code under test and the other models, as --min-coverage lines=… counts them

    Rules never taken: scheduler/bind-unknown

    Largest gaps                        lines    branches   not executed
      models/scheduler/binding.ts   4/8  50 %   4/9  44 %   4-5, 13-18

    Code that no run executed
      models/scheduler/binding.ts:4-5: not executed in bind
             2  if (pod.isGone) {
        >    4    forget(pod);
      models/scheduler/binding.ts:7: the condition was never true in bind
        >    7  if (pod.isBound) return pod;
      models/scheduler/binding.ts:9: the case never occurred in bind
        >    9  case "first":
      and 2 more; see the report

    Other code, by its lines: proxy 8 %
    "
  `);
  expect(renderCoverageMarkdown(RESULT, { sourceOf })).toMatch(
    /\| scheduler \| 50 % \(1\/2\) \| 50 % \(4\/8\).*all code.*\n {4}models\/scheduler\/binding.ts:4-5.*Other code/s,
  );
});

describe("the gaps", () => {
  test("have their function and their condition, and leave out what no scenario can reach", () => {
    expect(codeGapsOf(RESULT, sourceOf).flatMap((gap) => renderGap(gap, 2, 100))).toMatchInlineSnapshot(`
      [
        "models/scheduler/binding.ts:4-5: not executed in bind",
        "       1  export function bind(pod, kind) {",
        "       2    if (pod.isGone) {",
        "  >    4      forget(pod);",
        "  >    5      return null;",
        "models/scheduler/binding.ts:7: the condition was never true in bind",
        "  >    7  if (pod.isBound) return pod;",
        "models/scheduler/binding.ts:9: the case never occurred in bind",
        "  >    9  case "first":",
        "models/scheduler/binding.ts:17-18: no run called forget",
        "  >   17  function forget(pod) {",
        "  >   18    pod.isKnown = false;",
        "models/scheduler/binding.ts:11: a branch was never taken in bind",
        "  >   11  return pod.node ?? "";",
      ]
    `);
  });

  test("leave out a function that was called while modules loaded, but not the functions that it made", () => {
    const source = `export function plugin(args) {
  const hard = (pod) => pod.constraints;
  return {
    filter: (pod) => {
      if (hard(pod) === null) return null;
      return args;
    },
    score: (pod) => pod.weight,
  };
}
`;
    const file = sampleFile("models/scheduler/plugin.ts", [], {
      lines: Object.entries({ 2: 0, 3: 0, 5: 9, 6: 9, 8: 0 }).map(([line, hits]) => [+line, hits]),
      branches: [[5, [0, 9]]],
      functions: [
        [1, "plugin", 0],
        [2, "hard", 9],
        [4, "filter", 9],
        [8, "score", 0],
      ],
    });
    const gaps = codeGapsOf(sampleCampaign([{ ...SCHEDULER, code: [file] }]), () => source);
    expect(gaps.map(({ first, description }) => [first, description])).toEqual([
      [5, "the condition was never true in filter"],
      [8, "no run called score"],
    ]);
  });

  test("of a user's own code are quoted too, without the parts that do not apply", () => {
    const file = {
      ...BINDING,
      origin: "project" as const,
      lines: [[7, 9] as const],
      branches: BINDING.branches.slice(1, 2),
      functions: [],
    };
    const result = sampleCampaign([sampleSuite({ coverage: sampleTable({}), code: [file] })]);
    const text = renderCoverage(result, sourceOf);
    expect(text).toMatch(/^Your code: .*binding.ts:7: the condition was never true\n +> +7 +if \(pod.isBound\)/s);
    expect(text).not.toMatch(/lines that never ran|by active fault|named scenario/);
  });

  test("are indented with spaces if the source has tabs", () => {
    const gap = { ...codeGapsOf(RESULT, sourceOf)[0]!, first: 2, last: 2, source: ["\tif (a)", "\t\tb();"] };
    expect(renderGap(gap, 2, 100).slice(1)).toEqual(["       1  if (a)", "  >    2    b();"]);
  });

  test("keep their places if the source has changed", () => {
    const gaps = codeGapsOf(RESULT, () => null).flatMap((gap) => renderGap(gap, 2, 100));
    expect(gaps).toContain("models/scheduler/binding.ts:4-5: not executed");
  });
});

describe("a threshold", () => {
  const failuresOf = (text: string, result = RESULT) => unmetThresholds(result, parseThresholds(text));

  test("counts the subject only if it says so", () => {
    expect(failuresOf("subject-lines=50,subject-rules=50")).toEqual([]);
    expect(failuresOf("lines=50,subject-lines=51")).toEqual([
      "Coverage of lines in scheduler is 50.0 % (4 of 8), below the threshold of 51 %.",
      "Coverage of lines is 25.0 % (5 of 20), below the threshold of 50 %.",
    ]);
    expect(needsCodeCoverage(parseThresholds("subject-lines=0"))).toBe(true);
    expect(needsCodeCoverage(parseThresholds("subject-rules=1"))).toBe(false);
  });

  test("on the subject is not met by the runs of another suite", () => {
    const subject = { name: "proxy", paths: ["models/proxy/"] };
    const code = [
      sampleFile("models/proxy/sync.ts", Array(12).fill(1)),
      { ...BINDING, lines: BINDING.lines.map(([line]) => [line, 1] as const) },
    ];
    const both = sampleCampaign([SCHEDULER, sampleSuite({ suite: "network", subject, code })]);
    expect(failuresOf("lines=100,subject-lines=60", both)).toEqual([expect.stringContaining("lines in scheduler")]);
  });

  const { subject: _, ...unnamed } = SCHEDULER;

  test.each([
    ["real components", { ...unnamed, tested: "real" }],
    ["the models in an earlier release", { ...unnamed, tested: "models" }],
    ["a release that does not say what it has tested", unnamed],
  ] as const)("on the subject cannot be checked for %s", (_name, suite) => {
    const unchecked = expect.stringContaining("cannot be checked");
    expect(failuresOf("subject-lines=1,subject-rules=1", sampleCampaign([suite]))).toEqual([unchecked, unchecked]);
  });

  test("on the subject counts a user's files, but not the rules of the models that the user has copied", () => {
    const own = { ...unnamed, code: [sampleFile("mine.ts", [1])] };
    const failuresFor = (tested: "user" | "models") =>
      failuresOf("subject-lines=100,subject-rules=1", sampleCampaign([{ ...own, tested }]));
    expect(failuresFor("user")).toEqual([]);
    expect(failuresFor("models")).toEqual([expect.stringContaining("rules in scheduler cannot be checked")]);
  });

  test("on the subject fails if none of its code was measured", () => {
    const result = sampleCampaign([{ ...SCHEDULER, code: SCHEDULER.code!.slice(0, 1) }]);
    expect(failuresOf("subject-lines=1", result)).toEqual([expect.stringContaining("cannot be checked")]);
  });
});
