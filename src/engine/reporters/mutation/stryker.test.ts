import { createRequire } from "node:module";
import { expect, test } from "vitest";
import { type MutantOutcome, type MutationResult, mutationVerdictOf } from "../../harness/results/mutation.ts";
import { SAMPLE_HOLDS } from "../sample.ts";
import { NO_COLORS } from "../text.ts";
import { renderMutationScreen } from "./screen.ts";
import { renderStrykerReport } from "./stryker.ts";
import { describeScore } from "./text.ts";

const require = createRequire(import.meta.url);

const RUN = { suite: "raft", run: 7 };
const OUTCOMES = {
  killed: { kind: "killed", ...RUN, property: "raft/election-safety", replay: "npx seatrial replay a.json" },
  changed: { kind: "changed", ...RUN, difference: { output: "messages", original: "a\u001b[2J", mutated: null } },
  unchanged: { kind: "unchanged" },
  unreached: { kind: "unreached" },
  crashed: { kind: "crashed", ...RUN, reason: "TypeError" },
  timedOut: { kind: "timedOut", ...RUN, reason: "it took longer than 60 s" },
} as const satisfies Record<string, MutantOutcome>;

function resultOf(outcomes: readonly MutantOutcome[], more: Partial<MutationResult> = {}): MutationResult {
  const file = { origin: "project", path: "a.ts", source: "a < b" } as const;
  const place = { start: 0, end: 5, from: { line: 1, column: 1 }, to: { line: 1, column: 6 } };
  const change = { file, ...place, mutator: "EqualityOperator", replacement: "a <= b" };
  const mutants = outcomes.map((outcome, i) => ({
    id: `a-${i}`,
    ...change,
    outcome,
    runsReaching: 9,
    runsTried: 2,
    lostSituations: [],
    seconds: 1,
  }));
  return {
    properties: ["raft/election-safety", "raft/log-matching"],
    mutants,
    planned: mutants.length,
    population: null,
    command: "npx seatrial mutate",
    scoreMin: null,
    ...more,
  };
}

test("the report fits the schema of Stryker", () => {
  const { Ajv } = require("ajv");
  const schema = require("mutation-testing-report-schema/mutation-testing-report-schema.json");
  const validate = new Ajv({ validateFormats: false }).compile(schema);
  const report = JSON.parse(renderStrykerReport(resultOf(Object.values(OUTCOMES), { scoreMin: 87.5 }), "1.0.0"));
  expect(validate(report) || validate.errors).toBe(true);
  const statuses = report.files["a.ts"].mutants.map(({ status }: { status: string }) => status);
  expect(statuses).toEqual(["Killed", "Survived", "Survived", "NoCoverage", "RuntimeError", "Timeout"]);
  report.files["a.ts"].mutants[0].status = "killed";
  expect(validate(report)).toBe(false);
});

test("the text counts crashes apart, says that time was up, and escapes what it quotes", () => {
  const mutation = resultOf(Object.values(OUTCOMES));
  const screen = { mutation, campaign: SAMPLE_HOLDS, skipped: [], written: [] };
  const text = renderMutationScreen(screen, NO_COLORS, { verbose: true });
  expect(describeScore(mutation)).toBe("Mutation score: 25 % (1/4). Of the mutants that change a run: 50 % (1/2).");
  expect(text).toContain("the properties kill 1 of 4 mutants (25 %); 2 more crashed or timed out");
  expect(renderMutationScreen(screen, NO_COLORS, {})).toContain("(time was up before all runs were tried)");
  expect(text).toContain("messages differ in run 7 of raft (time was up after 2 of 9 runs that reach it)");
  expect(text).toContain('Killed no mutant: "raft/log-matching"');
  expect(text).not.toContain("\u001b");
});

test.each([
  [["killed", "changed", "crashed"], { scoreMin: 50 }, "passed"],
  [["killed", "unreached", "timedOut"], { scoreMin: 50.1 }, "belowThreshold"],
  [["crashed", "timedOut"], { scoreMin: 100 }, "nothingTested"],
  [["unreached"], {}, "nothingTested"],
  [["killed"], { planned: 2 }, "interrupted"],
] as const)("%j with %j is %s", (kinds, more, verdict) => {
  expect(
    mutationVerdictOf(
      resultOf(
        kinds.map((kind) => OUTCOMES[kind]),
        more,
      ),
    ),
  ).toBe(verdict);
});
