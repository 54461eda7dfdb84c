import { expect, test } from "vitest";
import { ClusterHarness, objectOf, podOf } from "../cluster/testing.ts";
import { replicaSetsConverge } from "./replicasets-converge.ts";

const set = (replicas: number, ready: number) =>
  objectOf("ReplicaSet", "web", {
    spec: { replicas, template: { spec: { containers: [] } } },
    status: { replicas, readyReplicas: ready, observedGeneration: 1 },
  });
const pod = (name: string, more = {}) => podOf(name, { owner: set(0, 0), node: "node-1", ...more });
const harness = () => new ClusterHarness(replicaSetsConverge);

test("nothing is pending when all pods are ready and the status says so", () => {
  expect(harness().put(set(2, 2)).put(pod("a")).put(pod("b")).pending).toBeNull();
  expect(
    harness()
      .put(set(1, 1))
      .put(pod("a"))
      .put(pod("b", { phase: "Failed" })).pending,
  ).toBeNull();
});

test("nothing is pending if a postStart hook always fails", () => {
  const hooked = (postStart: object) =>
    pod("a", { ready: false, spec: { containers: [{ image: "slow:1", lifecycle: { postStart } }] } });
  const run = () => {
    const made = harness().put(set(1, 0));
    const runtime = made.process("runtime-1");
    runtime.config = { ...runtime.config, behaviours: [{ image: "slow:*", startsAfterUs: 2_000_000 }] } as never;
    return made;
  };
  expect(run().put(hooked({ httpGet: { port: 80 } })).pending).toBeNull();
  expect(run().put(hooked({ exec: { command: ["true"] } })).pending).not.toBeNull();
});

test("pending while a pod is missing, superfluous or not ready, or the status is outdated", () => {
  expect(harness().put(set(1, 1)).pending).toBe("ReplicaSet default/web has 0 of 1 pods, 0 of them ready");
  expect(
    harness()
      .put(set(1, 1))
      .put(pod("a", { phase: "Pending" })).pending,
  ).toBe("ReplicaSet default/web has 1 of 1 pods, 0 of them ready: pod default/a is Pending on node-1: not ready");
  expect(
    harness()
      .put(set(1, 1))
      .put(pod("a"))
      .put(pod("b", { deleting: true })).pending,
  ).toMatch(/pod default\/b is being deleted/);
  expect(harness().put(set(1, 0)).put(pod("a")).pending).toMatch(/says 1 replicas, 0 ready/);
});

test("a fix may make a set exempt that only lacks pods, but not one whose pod is stuck", () => {
  let mustRecover: () => readonly string[] = () => [];
  const run = new ClusterHarness({
    ...replicaSetsConverge,
    monitor(context) {
      const monitor = replicaSetsConverge.monitor(context);
      mustRecover = monitor.mustRecover!;
      return monitor;
    },
  });
  run.put(set(2, 1)).put(pod("a"));
  expect(mustRecover()).toEqual([]);
  run.put(pod("b", { phase: "Pending" }));
  expect(mustRecover()).toEqual(["ReplicaSet default/web"]);
});
