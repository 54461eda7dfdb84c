import { mkdtempSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { basename, join, resolve } from "node:path";
import { runInNewContext } from "node:vm";
import { expect, onTestFinished, test } from "vitest";
import type { FileCoverage } from "../../engine/harness/results/code-coverage.ts";
import { COUNTERS_GLOBAL } from "../../instrumentation/counters.ts";
import { renderCoverageFiles } from "./formats.ts";
import { fillLayout } from "./hits.ts";
import { instrumentForCoverage, layoutOf } from "./instrument.ts";
import { hashSource, locateSource, measuredSourceOf } from "./sources.ts";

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

const render = async (name: string, ...files: readonly FileCoverage[]) => (await renderCoverageFiles(files)).get(name)!;

test("without its source, a file has a statement for each line, and the hits of all suites", async () => {
  expect((await render("lcov.info", FILE, FILE)).replaceAll("\n", " ")).toBe(
    "TN: SF:src/a&b.ts FN:1,f FN:4,f_1 FNF:2 FNH:1 FNDA:6,f FNDA:0,f_1 DA:2,6 DA:5,0 LF:2 LH:1 " +
      "BRDA:3,0,0,6 BRDA:3,0,1,0 BRDA:5,1,0,0 BRDA:5,1,1,0 BRF:4 BRH:1 end_of_record ",
  );
});

test("Cobertura names each file from a source above all of them", async () => {
  const xml = await render("cobertura.xml", FILE, { ...FILE, path: "../lib/l.go" });
  expect(xml).toContain(`<source>${resolve("..")}</source>`);
  expect(xml).toContain(`filename="${basename(resolve("."))}/src/a&amp;b.ts"`);
  expect(xml).toContain('filename="lib/l.go"');
});

/** Runs a script, and returns its record. */
function measured(source: string): FileCoverage {
  const directory = mkdtempSync(join(tmpdir(), "seatrial-test-"));
  onTestFinished(() => rmSync(directory, { recursive: true }));
  const path = join(directory, "a.js");
  writeFileSync(path, source);
  const file = { origin: "project", path, file: path } as const;
  const counts = new Float64Array(100);
  runInNewContext(instrumentForCoverage(file, source), { [COUNTERS_GLOBAL]: () => counts });
  return fillLayout(layoutOf(file, source), counts);
}

test("a condition that never ends takes no branch", async () => {
  const lcov = await render("lcov.info", measured("(async () => {\n  if (await new Promise(() => {})) return;\n})();"));
  expect(lcov.match(/^BRDA.*/gm)).toEqual(["BRDA:2,0,0,0", "BRDA:2,0,1,0"]);
});

test("the lines that a record lacks are left out, and the other branches keep their numbers", async () => {
  const { lines, branches, ...others } = measured("let a = 1;\na = a ? 2 : 3;\na = a ? 4 : 5;\n");
  const lcov = await render("lcov.info", { ...others, lines: lines.toSpliced(1, 1), branches: branches.slice(1) });
  expect(lcov.match(/^(BR)?DA.*/gm)).toEqual(["DA:1,1", "DA:3,1", "BRDA:3,1,0,1", "BRDA:3,1,1,0"]);
});

test("only the source that was measured is read", () => {
  const model = { ...FILE, origin: "seatrial", path: "models/raft/step.ts" } as const;
  const source = readFileSync(locateSource(model), "utf8");
  expect(measuredSourceOf({ ...model, sourceHash: hashSource(source) })).toBe(source);
  expect([measuredSourceOf(model), measuredSourceOf(FILE)]).toEqual([null, null]);
});
