import { expect, test } from "vitest";
import { ClusterHarness, objectOf } from "../cluster/testing.ts";
import { feasiblePodsAreBound } from "./feasible-pods-are-bound.ts";
import { nodeOf, pendingPod } from "./testing.ts";

const harness = () => new ClusterHarness(feasiblePodsAreBound).put(nodeOf("n1")).put(nodeOf("n2", { zone: "b" }));

test("pending while a waiting pod fits on a node, whatever its condition says", () => {
  const status = { conditions: [{ type: "PodScheduled", status: "False", message: "0/2 nodes are available" }] };
  expect(harness().put(pendingPod("a", { status })).pending).toBe(
    "pod default/a is not bound, although n1 can take it: 0/2 nodes are available",
  );
});

test("not pending if the pod fits nowhere, is gated, is being deleted, or belongs to another scheduler", () => {
  expect(harness().put(pendingPod("a", { cpu: "3" })).pending).toBeNull();
  const full = harness()
    .put(pendingPod("x", { node: "n1", cpu: "2" }))
    .put(pendingPod("y", { node: "n2", cpu: "2" }));
  expect(full.put(pendingPod("a")).pending).toBeNull();
  expect(full.put(pendingPod("x", { node: "n1", cpu: "2", phase: "Failed" })).pending).toContain("n1 can take it");
  expect(harness().put(pendingPod("a", { spec: { schedulingGates: [{ name: "g" }] } })).pending).toBeNull();
  expect(harness().put(pendingPod("a", { deleting: true })).pending).toBeNull();
  expect(harness().put(pendingPod("a", { spec: { schedulerName: "other" } })).pending).toBeNull();
});

test("room of a nominated pod does not count as free", () => {
  const kept = pendingPod("b", { cpu: "2", priority: 5, status: { nominatedNodeName: "n1" } });
  const run = harness()
    .put(pendingPod("y", { node: "n2", cpu: "2" }))
    .put(kept);
  expect(run.put(pendingPod("a", { priority: 0 })).pending).toContain("pod default/b is not bound");
  expect(run.remove(kept).pending).toContain("pod default/a is not bound, although n1");
});

test("claims limit the nodes on which a pod fits", () => {
  const volumes = [{ name: "data", persistentVolumeClaim: { claimName: "c" } }];
  const claim = objectOf("PersistentVolumeClaim", "c", {
    spec: { storageClassName: "zonal", accessModes: ["ReadWriteOnce"] },
  });
  const storageClass = objectOf(
    "StorageClass",
    "zonal",
    { provisioner: "kubernetes.io/no-provisioner", volumeBindingMode: "WaitForFirstConsumer" },
    "storage.k8s.io/v1",
  );
  const matchExpressions = [{ key: "topology.kubernetes.io/zone", operator: "In", values: ["b"] }];
  const volume = objectOf("PersistentVolume", "v", {
    spec: {
      storageClassName: "zonal",
      accessModes: ["ReadWriteOnce"],
      nodeAffinity: { required: { nodeSelectorTerms: [{ matchExpressions }] } },
    },
  });
  const run = harness()
    .put(storageClass)
    .put(pendingPod("a", { spec: { volumes } }));
  expect(run.pending).toBeNull();
  expect(run.put(claim).pending).toBeNull();
  expect(run.put(volume).pending).toContain("n2 can take it");
  const taken = { ...volume, spec: { ...volume.spec, claimRef: { namespace: "default", name: "d", uid: "other" } } };
  expect(run.put(taken).pending).toBeNull();
});

test("not pending for a nominated pod whose anti-affinity reaches beyond the node that is kept for it", () => {
  const ZONE = "topology.kubernetes.io/zone";
  const avoiding = (topologyKey: string) => {
    const terms = [{ topologyKey, labelSelector: { matchLabels: { app: "web" } } }];
    const spec = { affinity: { podAntiAffinity: { requiredDuringSchedulingIgnoredDuringExecution: terms } } };
    const preemptor = pendingPod("a", { priority: 5, spec, status: { nominatedNodeName: "n1" } });
    const victim = pendingPod("victim", { node: "n1" });
    return harness().put(victim).remove(victim).put(preemptor).put(pendingPod("low"));
  };
  expect(avoiding(ZONE).pending).toBeNull();
  expect(avoiding(ZONE).put(pendingPod("peer", { priority: 5 })).pending).toContain("pod default/peer is not bound");
  expect(avoiding(ZONE).after(61).pending).toContain("pod default/a is not bound");
  expect(avoiding(ZONE).exemptions.map(({ object }) => object)).toEqual(["Pod default/a", "Pod default/low"]);
  expect(avoiding("kubernetes.io/hostname").pending).toContain("pod default/a is not bound");
  expect(avoiding("kubernetes.io/hostname").exemptions).toEqual([]);
});
