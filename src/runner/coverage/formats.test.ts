import { mkdtempSync, readFileSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { expect, onTestFinished, test } from "vitest";
import type { FileCoverage } from "../../engine/harness/results/code-coverage.ts";
import { renderCobertura, renderLcov, writeCoverageFiles } from "./formats.ts";
import { hashSource, locateSource, readSource } from "./sources.ts";

const FILE: FileCoverage = {
  origin: "project",
  path: "src/a&b.ts",
  sourceHash: "0",
  lines: [
    [2, 3],
    [5, 0],
  ],
  branches: [
    [3, [3, 0]],
    [5, [0, 0]],
  ],
  functions: [
    [1, "f", 3],
    [4, "f", 0],
  ],
};

test("lcov has unique names, and branches on executable lines", () => {
  expect(renderLcov([FILE]).replaceAll("\n", " ")).toBe(
    "TN: SF:src/a&b.ts FN:1,f FN:4,f~2 FNDA:3,f FNDA:0,f~2 FNF:2 FNH:1 " +
      "BRDA:2,0,0,3 BRDA:2,0,1,0 BRDA:5,1,0,- BRDA:5,1,1,- BRF:4 BRH:1 DA:2,3 DA:5,0 LF:2 LH:1 end_of_record ",
  );
});

test("Cobertura has the same totals", () => {
  const xml = renderCobertura([FILE], "/project", 0);
  expect(xml).toContain('lines-covered="1" lines-valid="2" branches-covered="1" branches-valid="4"');
  expect(xml).toContain('filename="src/a&amp;b.ts" line-rate="0.5" branch-rate="0.25"');
  expect(xml).toContain('<line number="2" hits="3" branch="true" condition-coverage="50% (1/2)"/>');
});

test("lcov has no line that ran without any of its branches, but counts them in its total", () => {
  const text = renderLcov([{ ...FILE, branches: [[2, [0, 0]], ...FILE.branches.slice(1)] }]);
  expect(text.match(/^BR.*/gm)).toEqual(["BRDA:5,1,0,-", "BRDA:5,1,1,-", "BRF:4", "BRH:0"]);
});

test("Cobertura names a file outside the root from a source above it", () => {
  const xml = renderCobertura([FILE, { ...FILE, path: "../lib/l.go" }], "/project/app", 0);
  expect(xml).toContain("<sources><source>/project</source></sources>");
  expect(xml).toContain('filename="app/src/a&amp;b.ts"');
  expect(xml).toContain('filename="lib/l.go"');
});

test("code that never ran has no covered branches, even if it has none", () => {
  expect(renderCobertura([{ ...FILE, lines: [[2, 0]], branches: [] }], "/", 0)).toContain(
    '<coverage line-rate="0" branch-rate="0"',
  );
});

test("a file of several suites is written once", () => {
  const directory = mkdtempSync(join(tmpdir(), "seatrial-test-"));
  onTestFinished(() => rmSync(directory, { recursive: true }));
  const paths = writeCoverageFiles([FILE, FILE], join(directory, "new"));
  expect(paths).toEqual(["lcov.info", "cobertura.xml"].map((name) => join(directory, "new", name)));
  expect(readFileSync(paths[0]!, "utf8").match(/^DA:.*/gm)).toEqual(["DA:2,6", "DA:5,0"]);
});

test("only the source that was measured is read", () => {
  const model = { ...FILE, origin: "seatrial", path: "models/raft/step.ts" } as const;
  const source = readFileSync(locateSource(model), "utf8");
  expect(readSource({ ...model, sourceHash: hashSource(source) })).toBe(source);
  expect([readSource(model), readSource(FILE)]).toEqual([null, null]);
});
