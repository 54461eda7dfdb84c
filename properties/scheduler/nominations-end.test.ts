import { expect, test } from "vitest";
import { ClusterHarness, type Loose, objectOf, ownedBy, withMeta } from "../cluster/testing.ts";
import { nominationsEnd } from "./nominations-end.ts";
import { pendingPod } from "./testing.ts";

test("pending while a waiting pod is nominated", () => {
  const run = new ClusterHarness(nominationsEnd).put(pendingPod("a"));
  expect(run.pending).toBeNull();
  run.put(pendingPod("a", { status: { nominatedNodeName: "n1" } }));
  expect(run.pending).toBe("pod default/a is nominated to n1, but neither bound nor released");
  expect(run.put(pendingPod("a", { node: "n1", status: { nominatedNodeName: "n1" } })).pending).toBeNull();
});

/** A run in which a pod has just been removed from n1. */
function afterPreemption(): ClusterHarness {
  const victim = pendingPod("victim", { node: "n1", priority: -1 });
  return new ClusterHarness(nominationsEnd).put(victim).remove(victim);
}

test("not pending if anti-affinity keeps the pod out of its zone", () => {
  const term = (topologyKey: string) => ({ topologyKey, labelSelector: { matchLabels: { app: "web" } } });
  const apart = (topologyKey: string) => ({
    affinity: { podAntiAffinity: { requiredDuringSchedulingIgnoredDuringExecution: [term(topologyKey)] } },
  });
  const status = { nominatedNodeName: "n1" };
  const pending = (...pods: readonly object[]) =>
    pods.reduce<ClusterHarness>((run, pod) => run.put(pod), afterPreemption()).pending;
  const ZONE = "topology.kubernetes.io/zone";
  expect(pending(pendingPod("a", { status, spec: apart(ZONE) }))).toBeNull();
  expect(pending(pendingPod("a", { status }), pendingPod("b", { node: "n2", spec: apart(ZONE) }))).toBeNull();
  expect(pending(pendingPod("a", { status, spec: apart("kubernetes.io/hostname") }))).toContain("is nominated to n1");
  const contested = () => afterPreemption().put(pendingPod("a", { status, spec: apart(ZONE) }));
  expect(contested().after(61).pending).toContain("is nominated to n1");
  expect(contested().exemptions).toEqual([
    { object: "Pod default/a", reason: "the victims of a preemption may keep returning" },
  ]);
});

const nominated = (spec: Loose, nominatedNodeName = "n1") =>
  pendingPod("a", { priority: 9, spec, status: { nominatedNodeName } });

test("not pending if a replaced victim can take the pod's claim, or its place in a spread", () => {
  const volumes = [{ name: "data", persistentVolumeClaim: { claimName: "data" } }];
  const bare = withMeta(pendingPod("b", { node: "n1", spec: { volumes } }), { labels: { app: "web" } });
  const replaced = withMeta(bare, ownedBy(objectOf("ReplicaSet", "web")));
  const pending = (victim: Loose, spec: Loose, mode = "ReadWriteOnce") =>
    afterPreemption()
      .put(objectOf("PersistentVolumeClaim", "data", { spec: { accessModes: [mode] } }))
      .put(victim)
      .put(nominated(spec)).pending;
  const spread = (whenUnsatisfiable: string) => ({
    topologySpreadConstraints: [{ whenUnsatisfiable, labelSelector: { matchLabels: { app: "web" } } }],
  });
  expect(pending(replaced, { volumes }, "ReadWriteOncePod")).toContain("is nominated");
  expect(pending(replaced, { volumes })).toContain("is nominated");
  expect(pending(replaced, spread("DoNotSchedule"))).toBeNull();
  expect(pending(replaced, spread("ScheduleAnyway"))).toContain("is nominated");
  expect(pending(bare, spread("DoNotSchedule"))).toContain("is nominated");
});

test.each([
  ["n1", true],
  ["n2", false],
])("a victim whose template names the node %s keeps returning: %s", (nodeName, isExempt) => {
  const set = objectOf("DaemonSet", "agent", { spec: { template: { spec: { nodeName } } } });
  const victim = withMeta(pendingPod("b", { node: "n1" }), ownedBy(set));
  const run = afterPreemption().put(set).put(victim).put(nominated({}));
  expect(run.pending, "another pod was the victim").toContain("is nominated");
  expect(run.remove(victim).pending === null).toBe(isExempt);
  expect(run.after(61).pending).toContain("is nominated");
});

test("not pending if a victim terminates on a node without a kubelet", () => {
  const runOn = (node: string) =>
    new ClusterHarness(nominationsEnd)
      .put(withMeta(pendingPod("b", { node }), { deletionTimestamp: "2026-01-01T00:00:00Z" }))
      .put(nominated({}, node));
  expect(runOn("node-1").pending).toContain("is nominated");
  expect(runOn("bare").pending).toBeNull();
  expect(runOn("bare").put(pendingPod("b", { node: "bare" })).pending, "nobody deletes it").toContain("is nominated");
  expect(runOn("bare").exemptions).toEqual([
    { object: "Pod default/a", reason: "no kubelet completes the deletion of a victim" },
  ]);
});
