import { expect, test } from "vitest";
import { orderedMapFrom } from "../../models/kernel/index.ts";
import { ClusterHarness, type Loose } from "../cluster/testing.ts";
import { statusesSayWhy } from "./statuses-say-why.ts";
import { decided, nodeOf, pendingPod, schedulerState } from "./testing.ts";

const conditions = [
  { type: "PodScheduled", status: "False", reason: "Unschedulable", message: "0/2 nodes are available" },
];

function after(status: Loose, patched: Loose, decision: Loose = {}, kept = decision.nominated): string | null {
  const pod = pendingPod("a", { cpu: "9", status });
  const state = decided(schedulerState([nodeOf("n1")], [pod]), pod, decision);
  const patch = { metadata: { uid: "Pod-a" }, status: patched };
  const request = { verb: "patch", resource: "pods", subresource: "status", patch };
  const api = { ...state.api, calls: orderedMapFrom([["1", { deadline: 0, request }]]) };
  const queue = { nominator: { byPod: orderedMapFrom([["Pod-a", { node: kept }]]) } };
  return new ClusterHarness(statusesSayWhy).step("scheduler-1", { ...state, api, queue }).violated;
}

test("the condition is written, unless the pod has it", () => {
  expect(after({}, { conditions })).toBeNull();
  expect(after({ conditions }, {})).toBeNull();
  expect(after({}, {})).toContain("its condition PodScheduled does not say Unschedulable");
});

test("a nomination is written, and cleared when preemption cannot help", () => {
  expect(after({ conditions }, { nominatedNodeName: "n1" }, { nominated: "n1" })).toBeNull();
  expect(after({ conditions }, { nominatedNodeName: "n1" }, { nominated: "n1" }, "")).toContain("is not kept");
  expect(after({ conditions }, {}, { nominated: "n1" })).toContain('nominatedNodeName: expected "n1", got ""');
  expect(after({ conditions, nominatedNodeName: "n1" }, { nominatedNodeName: null })).toBeNull();
  expect(after({ conditions, nominatedNodeName: "n1" }, {})).toContain('nominatedNodeName: expected "", got "n1"');
});
