import { expect, test } from "vitest";
import { attachmentOf } from "../../../models/machinery/attachments.ts";
import { ClusterHarness, type Loose, objectOf, ownedBy, podOf } from "../../cluster/testing.ts";
import { ManagerStory } from "../testing.ts";
import { rareSituations, workloadSituations } from "./index.ts";

type Way = (harness: ClusterHarness) => unknown;

const node = (status: string, spec: Loose = {}) =>
  objectOf("Node", "node-1", { spec, status: { conditions: [{ type: "Ready", status }] } });
const tainted = node("Unknown", { taints: [{ key: "node.kubernetes.io/unreachable", effect: "NoExecute" }] });
const on = (more: Loose = {}) => podOf("a", { node: "node-1", ...more });
const evicts = (harness: ClusterHarness, code: number) => {
  const request = {
    verb: "create",
    resource: "pods",
    namespace: "default",
    name: "a",
    subresource: "eviction",
    object: objectOf("Eviction", "a", {}, "policy/v1"),
  };
  const status = {
    kind: "Status",
    apiVersion: "v1",
    status: code < 400 ? "Success" : "Failure",
    message: "",
    reason: "",
    code,
  } as const;
  return harness.answer(harness.call("kubectl", request), { kind: "status", status });
};
const availableSet = (minReadySeconds: number, availableReplicas: number) =>
  objectOf("ReplicaSet", "s", { spec: { minReadySeconds }, status: { availableReplicas } });
const template = (image: string) => ({ spec: { containers: [{ name: "main", image }] } });
const web = (image: string) => objectOf("Deployment", "web", { spec: { template: template(image) } });
const set = (name: string, image: string, replicas: number) =>
  objectOf("ReplicaSet", name, { metadata: ownedBy(web("x")), spec: { replicas, template: template(image) } });
const statefulSet = objectOf("StatefulSet", "db");
const ownedClaim = objectOf("PersistentVolumeClaim", "data", { metadata: ownedBy(statefulSet) });
const goingClaim = objectOf("PersistentVolumeClaim", "data", {
  metadata: { deletionTimestamp: "2026-01-01T00:00:00Z", finalizers: ["kubernetes.io/pvc-protection"] },
});
const dataVolume = { name: "data", persistentVolumeClaim: { claimName: "data" } };
const daemonSet = objectOf("DaemonSet", "log");
const going = (finalizer: string) =>
  objectOf("ReplicaSet", "s", { metadata: { deletionTimestamp: "2026-01-01T00:00:00Z", finalizers: [finalizer] } });
const owner = objectOf("ReplicaSet", "s");
const job = (status: Loose) => objectOf("Job", "sum", { spec: {}, status });
const lease = (holderIdentity: string) =>
  objectOf("Lease", "kcm", { metadata: { namespace: "kube-system" }, spec: { holderIdentity } });

const autoscaler = (currentReplicas: number, desiredReplicas: number, reason = "SucceededRescale") => {
  const status = { currentReplicas, desiredReplicas, conditions: [{ type: "AbleToScale", status: "True", reason }] };
  return objectOf("HorizontalPodAutoscaler", "web", { status }, "autoscaling/v2");
};
const attachment = attachmentOf("disk", "node-1", "csi.example.com");
const refusedSet = (message: string) =>
  objectOf("ReplicaSet", "s", { status: { conditions: [{ type: "ReplicaFailure", status: "True", message }] } });

/** By situation: what almost leads there, and what does. */
const WAYS: Readonly<Record<string, readonly [not: Way, reached: Way]>> = {
  "node-unknown": [
    (run) => run.put(node("Unknown")).put(tainted).put(node("False")),
    (run) => run.put(node("True")).put(node("Unknown")),
  ],
  "disk-of-a-lost-node-released": [
    (run) => run.put(node("True")).put(attachment).remove(attachment),
    (run) => run.put(node("Unknown")).put(attachment).remove(attachment),
  ],
  "autoscaled-up": [(run) => run.put(autoscaler(3, 4, "FailedUpdateScale")), (run) => run.put(autoscaler(3, 4))],
  "autoscaled-down": [(run) => run.put(autoscaler(3, 0, "SucceededGetScale")), (run) => run.put(autoscaler(3, 2))],
  "quota-refused-a-pod": [
    (run) => run.put(refusedSet("is forbidden: must specify cpu")),
    (run) => run.put(refusedSet("is forbidden: exceeded quota: team")),
  ],
  "pods-evicted-by-taint": [
    (run) =>
      run
        .put(node("True"))
        .put(on())
        .put(on({ deleting: true })),
    (run) =>
      run
        .put(tainted)
        .put(on())
        .put(on({ deleting: true })),
  ],
  "claims-go-with-their-set": [
    (run) => run.put(statefulSet).put(ownedClaim).remove(ownedClaim),
    (run) => run.put(statefulSet).put(ownedClaim).remove(statefulSet).remove(ownedClaim),
  ],
  "claim-waits-for-its-pods": [
    (run) => run.put(goingClaim),
    (run) => run.put(on({ phase: "Succeeded", spec: { volumes: [dataVolume] } })).put(goingClaim),
  ],
  "statefulset-pod-stuck": [
    (run) => run.put(tainted).put(on({ deleting: true })),
    (run) => run.put(tainted).put(on({ deleting: true, owner: statefulSet })),
  ],
  "available-after-min-ready-seconds": [
    (run) => run.put(availableSet(5, 1)).put(availableSet(0, 2)),
    (run) => run.put(availableSet(5, 0)).put(availableSet(5, 1)),
  ],
  "rolled-over": [
    (run) =>
      run
        .put(set("a", "1", 1))
        .put(set("b", "2", 0))
        .put(set("c", "3", 0)),
    (run) =>
      run
        .put(set("a", "1", 1))
        .put(set("b", "2", 1))
        .put(set("c", "3", 0)),
  ],
  "rolled-back": [
    (run) =>
      run
        .put(web("1"))
        .put(set("a", "1", 1))
        .put(web("2")),
    (run) =>
      run
        .put(web("1"))
        .put(set("a", "1", 1))
        .put(web("2"))
        .put(web("1")),
  ],
  "eviction-refused": [(run) => evicts(run, 201), (run) => evicts(run, 429)],
  "node-drained": [
    (run) => run.put(node("True")).put(on()).remove(on()),
    (run) =>
      run
        .put(node("True", { unschedulable: true }))
        .put(on())
        .remove(on()),
  ],
  "leader-changed-with-requests-in-flight": [
    (run) => run.put(lease("controller-manager-1_x")).put(lease("controller-manager-2_x")),
    (run) => {
      run.put(lease("controller-manager-1_x"));
      run.call("controller-manager-1", {
        verb: "create",
        resource: "pods",
        namespace: "default",
        name: "",
        subresource: "",
        object: podOf("a"),
      });
      run.put(lease("controller-manager-2_x"));
    },
  ],
  "dependents-collected": [
    (run) => run.put(owner).put(podOf("a", { owner })).remove(podOf("a")),
    (run) => run.put(owner).put(podOf("a", { owner })).remove(owner).remove(podOf("a")),
  ],
  "foreground-deletion": [(run) => run.put(going("orphan")), (run) => run.put(going("foregroundDeletion"))],
  "owner-orphaned": [
    (run) => run.put(owner).put(podOf("a", { owner })).put(podOf("a")),
    (run) => run.put(going("orphan")).put(podOf("a", { owner })).put(podOf("a")),
  ],
  "job-pod-counted-in-two-phases": [
    (run) => run.put(job({})).put(job({ succeeded: 1 })),
    (run) => run.put(job({ uncountedTerminatedPods: { succeeded: ["u"] } })).put(job({ succeeded: 1 })),
  ],
  "job-failed": [
    (run) => run.put(job({})).put(job({ conditions: [{ type: "Complete", status: "True" }] })),
    (run) => run.put(job({})).put(job({ conditions: [{ type: "Failed", status: "True" }] })),
  ],
  "namespace-deleted": [
    (run) => run.put(objectOf("Namespace", "n")),
    (run) => run.put(objectOf("Namespace", "n")).remove(objectOf("Namespace", "n")),
  ],
  "daemon-pod-on-tainted-node": [
    (run) => run.put(on()).put(tainted),
    (run) => run.put(on({ owner: daemonSet })).put(tainted),
  ],
  "pod-adopted": [
    (run) => run.put(podOf("a", { owner })).put(podOf("a", { owner, phase: "Failed" })),
    (run) => run.put(podOf("a")).put(podOf("a", { owner })),
  ],
  "claim-grew": [(run) => run.put(claimOf("1Gi")), (run) => run.put(claimOf("1Gi")).put(claimOf("2Gi"))],
  "delete-hit-another-uid": [(run) => deletes(run, "Pod-a"), (run) => deletes(run, "other")],
};

function claimOf(storage: string): Loose {
  return objectOf("PersistentVolumeClaim", "data", { spec: { resources: { requests: { storage } } } });
}

function deletes(run: ClusterHarness, uid: string): void {
  const story = new ManagerStory(run).sees("pods", podOf("a"));
  const request = {
    verb: "delete",
    resource: "pods",
    namespace: "default",
    name: "a",
    options: {},
    object: podOf("a", { uid }),
  };
  story.sends(request).told();
}

for (const property of [...workloadSituations, ...rareSituations])
  test(`${property.id} is reached, and not before`, () => {
    const [not, reached] = WAYS[property.id.replace("workloads/sometimes/", "")]!;
    const almost = new ClusterHarness(property);
    not(almost);
    expect(almost.reached).toBe(false);
    const harness = new ClusterHarness(property);
    reached(harness);
    expect(harness.reached).toBe(true);
  });
