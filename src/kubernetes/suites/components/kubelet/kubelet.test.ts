import { expect, test } from "vitest";
import type { ClusterTypes } from "../../../../../models/cluster/types.ts";
import { type Input, NO_EFFECTS } from "../../../../../models/kernel/index.ts";
import { longTest } from "../../../../../test/long-cases.ts";
import { runScenario } from "../../../../engine/harness/run/run.ts";
import { fc, sampleSync } from "../../../../engine/harness/suite/fast-check.ts";
import { type ClusterScenario, scenarioWith } from "../../../cluster/scenario/scenario.ts";
import { controlPlaneSuite as suite } from "../../control-plane/suite.ts";
import { objectRef } from "../../shared/episode.ts";
import { applying, barePod, deleting } from "../../shared/features/lifecycle/actions.ts";
import type { ClusterSuite } from "../../shared/suite-base.ts";
import { KUBELET_COMPONENT } from "./index.ts";

const pod = (name: string, nodeName = "node-1") => barePod({ name }, { nodeName });

function scenarioOf(parts: object): ClusterScenario {
  const usual = { system: { objects: [pod("first")] }, phases: { chaosMs: KUBELET_COMPONENT.durationMs } };
  return { ...scenarioWith({ ...usual, ...parts }), component: "kubelet" } as ClusterScenario;
}

/** Returns the verdict of a run in which one process never gets certain inputs. */
function verdictWithout(id: string, isLost: (input: Input<ClusterTypes>) => boolean, scenario: ClusterScenario) {
  const system: ClusterSuite["system"] = (given) => {
    const { processes, ...rest } = suite.system(given);
    const changed = processes.map((one) => {
      const step: typeof one.machine.step = (state, input) =>
        isLost(input) ? { state, effects: NO_EFFECTS } : one.machine.step(state, input);
      return one.id === id ? { ...one, machine: { ...one.machine, step } } : one;
    });
    return { ...rest, processes: changed };
  };
  expect(runScenario(suite, scenario).verdict).toEqual({ kind: "holds" });
  return runScenario({ ...suite, system }, { ...scenario, phases: { ...scenario.phases, settleMs: 20_000 } }).verdict;
}

longTest("generated runs are valid, and reach a restart long after the start, and a rejection", () => {
  let missing = ["probe/kept-over-restart", "worker/rejected"];
  for (const { objects, system, ...parts } of sampleSync(fc.noBias(KUBELET_COMPONENT.inputs), {
    seed: 1,
    numRuns: 100,
  })) {
    if (missing.length === 0) break;
    const scenario = scenarioOf({ ...parts, system: { ...system, objects } });
    expect(suite.contradiction(scenario)).toBeNull();
    const rows = Object.entries(runScenario(suite, scenario).coverage).filter(([, counts]) => counts.some(Boolean));
    missing = missing.filter((rule) => !rows.some(([row]) => row.endsWith(rule)));
  }
  expect(missing).toEqual([]);
});

longTest("a kubelet that ignores a new pod is noticed", () => {
  const isEvent = (input: Input<ClusterTypes>) => input.kind === "receive" && input.message.kind === "apiWatchEvents";
  const verdict = verdictWithout("kubelet-1", isEvent, scenarioOf({ workload: applying(pod("second"))(1000) }));
  expect(verdict).toMatchObject({ violation: { property: "node/statuses-reach-the-api" } });
});

test("a pod that its kubelet does not delete is noticed", () => {
  const isDeletion = (input: Input<ClusterTypes>) =>
    input.kind === "receive" &&
    input.from === "kubelet-1" &&
    input.message.kind === "apiCall" &&
    input.message.request.verb === "delete";
  const scenario = scenarioOf({ workload: deleting(objectRef("pods", "default", "first"))(1000) });
  expect(verdictWithout("api-1", isDeletion, scenario)).toMatchObject({
    violation: { property: "workloads/deleted-objects-go" },
  });
});

test("the kubelet gets no pod of another node", () => {
  const { coverage } = runScenario(suite, scenarioOf({ workload: applying(pod("other", "node-2"))(1000) }));
  expect(coverage["kubelet/worker/started"]?.[0]).toBe(1);
});

test("only the processes of the node can have faults", () => {
  const errorFor = (target: string) =>
    suite.contradiction(scenarioOf({ faults: [{ kind: "kill", target, downMs: 1 }] }));
  expect(errorFor("runtime-1")).toBeNull();
  expect(errorFor("api-1")).toMatchObject({ path: ["faults", 0] });
});
