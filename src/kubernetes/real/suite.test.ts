import { mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { afterAll, expect, test } from "vitest";
import { longTest } from "../../../test/long-cases.ts";
import type { AnySuite } from "../../engine/harness/suite/suite.ts";
import { loadFindings } from "../../runner/bugs/known-findings.ts";
import { schedulerSuite } from "../suites/scheduler/suite.ts";
import type { RealBuild } from "./build/index.ts";
import { realControlPlane } from "./controllers/suite.ts";
import { realSchedulerSuite } from "./scheduler/suite.ts";

const build = { program: { hash: "" }, origin: "a test", fixes: [], missingFixes: [] } as unknown as RealBuild;
const scheduler = realSchedulerSuite(build);
const folder = mkdtempSync(join(tmpdir(), "seatrial-findings-"));

afterAll(() => rmSync(folder, { recursive: true, force: true }));

longTest("a user's finding may name a property that only the model has, but no misspelt one", () => {
  const loadWith = (property: string) => () => {
    const file = join(folder, "mine.json");
    const edits = [{ file: "models/scheduler/preempting.ts", find: "if (failed) activatePod", replace: "activatePod" }];
    const about = { id: "mine", title: "Mine", reference: "unreported", affects: "all" };
    writeFileSync(file, JSON.stringify({ ...about, suites: ["scheduler"], properties: [property], edits }));
    loadFindings([scheduler], [file]);
  };
  expect(loadWith("scheduler/waits-end")).not.toThrow();
  expect(loadWith("real/components-do-not-crash")).not.toThrow();
  expect(loadWith("scheduler/nominations-ends")).toThrow(
    /expected a property of scheduler, not scheduler\/nominations-ends/,
  );
});

longTest("only suites with real components have the findings that no model has", () => {
  const has = (suite: AnySuite, finding: string) =>
    loadFindings([suite]).some(({ id, suites }) => id === finding && suites.includes(suite.name));
  expect(has(scheduler, "host-port-of-two-pods")).toBe(true);
  expect(has(realControlPlane(build, { compares: false }), "deployment-is-given-up")).toBe(true);
  const properties = schedulerSuite.properties.map((one) => ({ ...one, id: `real/${one.id}` }));
  expect(
    has({ ...schedulerSuite, properties: [...schedulerSuite.properties, ...properties] }, "host-port-of-two-pods"),
  ).toBe(false);
});

test("the verdict counts the properties that cannot judge the real code", () => {
  expect(scheduler.leftOut).toEqual(["13 properties of the model"]);
  expect(realControlPlane(build, { compares: false }).leftOut).toEqual([]);
});
