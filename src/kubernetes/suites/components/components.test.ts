import { describe, expect, test } from "vitest";
import { componentScenariosAfter } from "../../../engine/harness/component-runs.ts";
import { runScenario } from "../../../engine/harness/run.ts";
import { validate } from "../../../engine/harness/schema.ts";
import type { AnySuite } from "../../../engine/harness/suite.ts";
import { controlPlaneSuite } from "../control-plane/suite.ts";
import { schedulerSuite } from "../scheduler/suite.ts";

const planOf = (suite: AnySuite, more = {}) => ({ seed: 1, profile: suite.profiles["quick"]!, ...more });

describe.each([controlPlaneSuite, schedulerSuite] as AnySuite[])("$name", (suite) => {
  const scenarios = componentScenariosAfter(suite, planOf(suite), 0).slice(0, 60);

  test("component runs have valid scenarios, which name properties of the suite", () => {
    const ids = suite.properties.map(({ id }) => id);
    for (const scenario of scenarios) {
      expect(validate(suite.schema, JSON.parse(JSON.stringify(scenario)))).toEqual({ kind: "fits", value: scenario });
      expect(suite.contradiction(scenario)).toBeNull();
      expect(ids).toEqual(expect.arrayContaining([...suite.propertiesOf!(scenario)!]));
    }
  });

  test("every component decides something before its run ends", () => {
    const rules = new Set();
    for (const scenario of scenarios)
      for (const [row, [count]] of Object.entries(runScenario(suite, scenario).coverage))
        if (count! > 0) rules.add(row);
    const expected: Record<string, string[]> = {
      scheduler: ["scheduler/assumed", "scheduler/nominated"],
      "control-plane": [
        "replicaset/deleted",
        "deployment/proportional-scaling",
        "statefulset/claim-created",
        "daemonset/pod-created",
        "autoscaler/scaled-down",
        "resource-quota/status-written",
      ],
    };
    for (const part of expected[suite.name]!) expect([...rules].join(" ")).toContain(part);
  });

  test("the seed and the run number determine them", () => {
    expect(componentScenariosAfter(suite, planOf(suite), 0).slice(0, 60)).toEqual(scenarios);
    expect(componentScenariosAfter(suite, planOf(suite), 1)[0]).not.toEqual(scenarios[0]);
  });

  test("a campaign that prescribes its objects, or a copy with another generator, has none", () => {
    expect(componentScenariosAfter(suite, planOf(suite, { given: [] }), 0)).toEqual([]);
    const copy: AnySuite = { ...suite, arbitrary: (profile) => suite.arbitrary(profile) };
    expect(componentScenariosAfter(copy, planOf(suite), 0)).toEqual([]);
  });

  test("a scenario that leaves the component no decision is refused", () => {
    const { system, phases } = scenarios[0]!;
    const pathWith = (part: object) => suite.contradiction({ ...scenarios[0]!, ...part })?.path;
    expect(pathWith({ phases: { ...phases, chaosMs: 0 } })).toEqual(["phases", "chaosMs"]);
    expect(pathWith({ system: { ...(system as object), objects: [] } })).toEqual(["system", "objects"]);
  });

  test("a fault or an operation is refused, because it would have no effect", () => {
    const faults = [{ kind: "crash", atMs: 0, target: "master-1", downMs: 1 } as const];
    expect(suite.contradiction({ ...scenarios[0]!, faults })).toMatchObject({ path: ["faults"] });
  });
});
