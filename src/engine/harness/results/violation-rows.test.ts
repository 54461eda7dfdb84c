import { expect, test } from "vitest";
import type { ViolationRow } from "./result.ts";
import { joinRows, sentencesOf, withOtherRuns } from "./violation-rows.ts";

const row = (run: number, explanation: string) => ({ run, explanation, occurrences: 1 }) as ViolationRow;

test("joined rows keep each explanation that differs by more than names and numbers, once", () => {
  const joined = joinRows([
    row(1, "n1 has no phase"),
    row(2, "n2 has no phase"),
    row(3, "n1 is behind"),
    row(4, "n3 is behind"),
  ]);
  expect(joined).toEqual({
    ...row(1, "n1 has no phase"),
    occurrences: 4,
    otherRuns: [{ run: 3, explanation: "n1 is behind" }],
  });
  expect(
    sentencesOf(
      withOtherRuns(joined, [
        { run: 3, explanation: "n1 is behind" },
        { run: 1, explanation: "n1 has no phase; n1 is lost" },
      ]),
    ),
  ).toEqual(["Also in run 3: n1 is behind", "Before shrinking: n1 has no phase; n1 is lost"]);
});

test("a joined row with another explanation keeps the name of its failure file", () => {
  const rows = [row(1, "n1 has no phase"), { ...row(2, "n1 is behind"), scenarioFile: "b.json" }];
  expect(sentencesOf(joinRows([...rows, { ...row(3, "n2 is behind"), scenarioFile: "c.json" }]))).toEqual([
    "Also in run 2 (b.json): n1 is behind",
  ]);
});

test("a joined row with another place keeps that place and its failure file", () => {
  const at = (run: number, place: string) => ({
    ...row(run, "it fails"),
    place,
    scenarioFile: `${run}.json`,
    notes: [place],
    injectedFaults: `fault ${run}`,
  });
  expect(sentencesOf(joinRows([at(1, "a.go:1"), at(2, "b.go:2"), at(3, "a.go:1")]))).toEqual([
    "Injected: fault 1",
    "a.go:1",
    "Also in run 2 (2.json), with a fault at b.go:2 (injected: fault 2)",
  ]);
});

test("a row that was joined before, as in a shard, brings its other runs along", () => {
  const shard = joinRows([row(2, "n2 has no phase"), { ...row(3, "n1 is behind"), scenarioFile: "c.json" }]);
  expect(sentencesOf(joinRows([row(1, "n1 has no phase"), shard]))).toEqual(["Also in run 3 (c.json): n1 is behind"]);
});

test("joined rows add up the runs of causes that have no row", () => {
  const rows = [1, 2].map((run) => ({ ...row(run, "it fails"), ofOtherCauses: 3 }));
  expect(sentencesOf(joinRows(rows))).toEqual(["The count includes 6 runs with further explanations."]);
});
