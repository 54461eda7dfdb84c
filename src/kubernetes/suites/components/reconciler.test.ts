import { describe, expect, test } from "vitest";
import type { ClusterTypes } from "../../../../models/cluster/types.ts";
import { DONE } from "../../../../models/controllers/controller.ts";
import { CONTROLLERS } from "../../../../models/controllers/controllers.ts";
import { controllerManager } from "../../../../models/controllers/manager.ts";
import type { Machine } from "../../../../models/kernel/index.ts";
import { fc } from "../../../engine/harness/fast-check.ts";
import { runScenario } from "../../../engine/harness/run.ts";
import { type ClusterScenario, scenarioWith } from "../../cluster/scenario/scenario.ts";
import { controlPlaneSuite } from "../control-plane/suite.ts";
import type { ClusterSuite } from "../shared/suite-base.ts";
import { ENDPOINT_SLICE, SLICE, zonedNode } from "./endpoints.ts";
import { NODE_LIFECYCLE, POD_GC, TAINT_EVICTION } from "./nodes.ts";
import { GARBAGE_COLLECTOR } from "./owners.ts";
import { deleting, reconcilerScenarios } from "./reconciler.ts";
import { ATTACH_DETACH, VOLUME_BINDER } from "./volumes.ts";

const base = scenarioWith({ system: { nodes: 0 } });

/** Returns the suite with a controller whose syncs do nothing. */
function withIdle(name: string): ClusterSuite {
  const controller = CONTROLLERS.find((one) => one.name === name)!;
  const machine = controllerManager([{ ...controller, sync: () => DONE }]) as unknown as Machine<ClusterTypes>;
  const system: ClusterSuite["system"] = (scenario) => {
    const { processes, ...rest } = controlPlaneSuite.system(scenario);
    return {
      ...rest,
      processes: processes.map((one) => (one.config.kind === "controllerManager" ? { ...one, machine } : one)),
    };
  };
  return { ...controlPlaneSuite, system };
}

describe.each([
  ["endpointslice", ENDPOINT_SLICE],
  ["garbage-collector", GARBAGE_COLLECTOR],
  ["node-lifecycle", NODE_LIFECYCLE],
  ["taint-eviction", TAINT_EVICTION],
  ["pod-garbage-collector", POD_GC],
  ["persistentvolume-binder", VOLUME_BINDER],
  ["persistentvolume-attach-detach", ATTACH_DETACH],
] as const)("%s", (name, reconciler) => {
  test("a run holds, and is long enough to notice work that is left undone", () => {
    const scenarios = fc.sample(reconcilerScenarios(name, reconciler, base), { seed: 1, numRuns: 12, unbiased: true });
    const idle = withIdle(name);
    const noticed = scenarios.find((one) => runScenario(idle, one).verdict.kind === "violated");
    expect(runScenario(idle, noticed!).verdict).toMatchObject({
      violation: { explanation: expect.stringMatching(/ has not | plans no write /) },
    });
    expect(runScenario(controlPlaneSuite, noticed!).verdict).toEqual({ kind: "holds" });
  });
});

test("an operation can select an object that the controller has created, and the controller sees the change", () => {
  const spec = { selector: { app: "web" }, ports: [{ port: 80 }] };
  const objects = [zonedNode(1, null), { apiVersion: "v1", kind: "Service", metadata: { name: "web" }, spec }];
  const parts = { system: { objects }, workload: deleting(SLICE)(300), phases: { chaosMs: 3000 } };
  const scenario = { ...scenarioWith(parts), component: "endpointslice" } as ClusterScenario;
  expect(controlPlaneSuite.contradiction(scenario)).toBeNull();
  const rows = Object.entries(runScenario(controlPlaneSuite, scenario).coverage);
  expect(rows.find(([row]) => row.endsWith("endpointslice/created"))?.[1][0]).toBe(2);
});
