import { expect, test } from "vitest";
import { admissionFollowsTheNode } from "./admission-follows-the-node.ts";
import { KubeletHarness } from "./kubelet/testing.ts";

const refused = (reason: string) => ({ phase: "terminating", cause: "rejected", verdict: { reason } });
const harness = () => new KubeletHarness(admissionFollowsTheNode, null);

test("a pod is refused exactly if it does not tolerate a NoExecute taint", () => {
  const tainted = (effect: string) => harness().node({ spec: { taints: [{ key: "a", effect }] } });
  expect(tainted("NoExecute").pod({}, refused("TaintToleration")).violated).toBeNull();
  expect(tainted("NoExecute").pod({}).violated).toBe(
    "kubelet-1 admits pod default/web instead of refusing it as TaintToleration",
  );
  expect(tainted("NoSchedule").pod({}, refused("TaintToleration")).violated).toMatch(/without cause/);
});

test("under memory pressure, only pods of class BestEffort are refused", () => {
  const admitted = (qosClass: string) =>
    harness()
      .step({ node: { memoryPressure: true } })
      .pod({ status: { qosClass } }).violated;
  expect(admitted("Burstable")).toBeNull();
  expect(admitted("BestEffort")).toMatch(/as Evicted/);
});

test("a pod is refused exactly if its required node affinity does not match", () => {
  const admitted = (name: string) => {
    const nodeSelectorTerms = [{ matchFields: [{ key: "metadata.name", operator: "In", values: [name] }] }];
    const nodeAffinity = { requiredDuringSchedulingIgnoredDuringExecution: { nodeSelectorTerms } };
    return harness().pod({ spec: { affinity: { nodeAffinity } } }).violated;
  };
  expect(admitted("node-1")).toBeNull();
  expect(admitted("node-2")).toMatch(/instead of refusing it as NodeAffinity/);
});
