import { expect, test } from "vitest";
import { raftSuite } from "../../../raft/suites/raft/suite.ts";
import { TraceRecorder } from "../../simulator/trace.ts";
import { scenarioOf } from "../campaign.ts";
import { sampleArbitrary } from "../fast-check.ts";
import { runScenario } from "../run.ts";
import type { Scenario } from "../scenario.ts";
import { validate } from "../schema.ts";
import { variantsOf } from "./mutate.ts";

const plan = { seed: 3, profile: raftSuite.profiles.quick! };
const pairs = Array.from({ length: 30 }, (_, run) => {
  const parent = { ...scenarioOf(raftSuite, plan, run), schedule: { kind: "timed" } as const };
  const momentMs = parent.phases.chaosMs / 3;
  return { parent, momentMs, variant: sampleArbitrary(variantsOf(parent, momentMs, 40), 1, run) };
});

test("a variant is a valid scenario with the same operations, and mostly a new one", () => {
  const untimed = ({ workload }: Scenario) => workload.map(({ atMs: _, ...rest }) => JSON.stringify(rest)).sort();
  for (const { parent, variant } of pairs) {
    expect(validate(raftSuite.schema, variant).kind).toBe("fits");
    expect(untimed(variant)).toEqual(untimed(parent));
  }
  expect(
    pairs.filter(({ parent, variant }) => JSON.stringify(parent.faults) !== JSON.stringify(variant.faults)).length,
  ).toBeGreaterThan(15);
});

test("a variant repeats its parent's run up to the moment", () => {
  const before = (scenario: Scenario, momentMs: number) => {
    const trace = new TraceRecorder();
    runScenario(raftSuite, scenario, { trace, eventsMax: 1500 });
    return trace.lines.filter(({ atUs }) => atUs < momentMs * 1000);
  };
  for (const { parent, momentMs, variant } of pairs.slice(0, 4)) {
    expect(before(parent, momentMs).length).toBeGreaterThan(10);
    expect(before(variant, momentMs)).toEqual(before(parent, momentMs));
  }
});
