import { describe, expect, test } from "vitest";
import { contractBreach, mapEntries, mapGet } from "../kernel/index.ts";
import type { ApiResponse } from "../machinery/api.ts";
import { findCondition } from "../machinery/conditions.ts";
import type { PersistentVolume, PersistentVolumeClaim, Pod, StorageClass } from "../machinery/kinds/index.ts";
import { withMeta } from "../machinery/meta.ts";
import { failure, statusResponse } from "../machinery/status.ts";
import { scheduler } from "./scheduler.ts";
import { nodeOf, podOf, SchedulerHarness } from "./testing/harness.ts";
import type { SchedulerConfig } from "./types.ts";

const S = 1_000_000;

/** Starts with one node that is full: two pods of low priority use its CPU. */
function fullOf(over: Partial<SchedulerConfig> = {}): SchedulerHarness {
  const harness = new SchedulerHarness(over);
  harness.put(nodeOf("node-1"));
  harness.put(podOf("low-1", { priority: 1 }, "500m"));
  harness.put(podOf("low-2", { priority: 2 }, "500m"));
  harness.deliver();
  harness.requests.length = 0;
  return harness;
}

function nominatedTo(harness: SchedulerHarness, name: string): string {
  return harness.pod(name).status?.nominatedNodeName ?? "";
}

function unavailable(): ApiResponse {
  return statusResponse(failure("ServiceUnavailable", 503, "no"));
}

describe("a preemptor", () => {
  test("is nominated to the node of its victims, and bound there when they are gone", () => {
    const harness = fullOf();
    harness.put(podOf("high", { priority: 100 }, "800m"));
    harness.deliver();
    expect(harness.requests).toEqual([
      "patch pods/status low-2",
      "patch pods/status high",
      "delete pods low-2",
      "patch pods/status low-1",
      "delete pods low-1",
    ]);
    expect(findCondition(harness.pod("low-1").status?.conditions, "DisruptionTarget")).toMatchObject({
      status: "True",
      reason: "PreemptionByScheduler",
      message: "default-scheduler: preempting to accommodate a higher priority pod",
    });
    expect(nominatedTo(harness, "high")).toBe("node-1");
    expect(harness.placement()["high"]).toBe("");
    harness.remove("pods", "a/low-1");
    harness.pass(2 * S);
    expect(harness.placement()["high"]).toBe("");
    harness.remove("pods", "a/low-2");
    harness.pass(5 * S);
    expect(harness.placement()).toEqual({ high: "node-1" });
    expect([harness.state.queue.nominator.byPod.size, harness.state.preemptions.size]).toEqual([0, 0]);
  });

  test("has as few victims as possible, and spares a pod whose budget forbids its disruption", () => {
    const harness = fullOf();
    harness.put({
      apiVersion: "policy/v1",
      kind: "PodDisruptionBudget",
      metadata: { name: "pdb", namespace: "a" },
      spec: { selector: { matchLabels: { app: "x" } }, minAvailable: 1 },
      status: { disruptionsAllowed: 0 },
    } as never);
    harness.put({ ...harness.pod("low-1"), metadata: { ...harness.pod("low-1").metadata, labels: { app: "x" } } });
    harness.deliver();
    harness.put(podOf("high", { priority: 100 }, "400m"));
    harness.deliver();
    expect(harness.state.lastDecision).toMatchObject({ nominated: "node-1", node: "" });
    expect(harness.state.lastDecision!.victims.map(({ pod }) => pod.metadata.name)).toEqual(["low-2"]);
  });

  test("waits if its policy is Never", () => {
    const harness = fullOf();
    harness.put(podOf("high", { priority: 100, preemptionPolicy: "Never" }, "800m"));
    harness.deliver();
    expect(harness.requests).toEqual(["patch pods/status high"]);
    const message = findCondition(harness.pod("high").status?.conditions, "PodScheduled")?.message;
    expect(message).toContain("preemption: not eligible due to preemptionPolicy=Never.");
  });

  test("keeps its room from pods of lower priority, such as the replacement of its victim", () => {
    const harness = fullOf();
    harness.put(podOf("high", { priority: 100 }, "800m"));
    harness.deliver();
    harness.remove("pods", "a/low-1");
    harness.remove("pods", "a/low-2");
    harness.put(podOf("low-3", { priority: 3 }, "500m"));
    harness.pass(10 * S);
    expect(harness.placement()).toEqual({ high: "node-1", "low-3": "" });
  });

  test("stays nominated while its status does not show the nomination yet", () => {
    const harness = fullOf();
    harness.put(podOf("high", { priority: 100 }, "800m"));
    // The API refuses to write its status.
    harness.intercept = (request) => (request.verb === "patch" && request.name === "high" ? unavailable() : undefined);
    harness.deliver();
    const nominations = () => mapEntries(harness.state.queue.nominator.byPod).map(([, { node }]) => node);
    expect([nominatedTo(harness, "high"), nominations()]).toEqual(["", ["node-1"]]);
    harness.put(withMeta(harness.pod("high"), { annotations: { seen: "yes" } }));
    harness.deliver();
    expect(harness.notes).toContain("scheduler/nomination-held-though-not-seen");
    expect(nominations()).toEqual(["node-1"]);
  });

  test("is not tried before all of its victims are being deleted", () => {
    const harness = fullOf();
    harness.put(podOf("high", { priority: 100 }, "800m"));
    harness.intercept = (request) => (request.verb === "delete" ? null : undefined);
    harness.deliver();
    harness.remove("pods", "a/low-1");
    harness.pass(20 * S);
    expect(mapGet(harness.state.queue.pods, "a/high")).toMatchObject({
      place: "unschedulable",
      gatingPlugin: "DefaultPreemption",
    });
    expect(harness.placement()["high"]).toBe("");
    harness.intercept = null;
    harness.pass(40 * S);
    harness.remove("pods", "a/low-2");
    harness.pass(20 * S);
    expect(harness.placement()).toEqual({ high: "node-1" });
  });

  test("may start another preemption before the last answer about the first one", () => {
    const harness = fullOf();
    let isFirst = true;
    harness.intercept = (request) => {
      if (request.verb !== "delete" || request.name !== "low-1" || !isFirst) return undefined;
      isFirst = false;
      return null;
    };
    harness.put(podOf("high", { priority: 100 }, "800m"));
    harness.deliver();
    harness.remove("pods", "a/low-2");
    harness.remove("pods", "a/low-1");
    harness.put(podOf("squatter", { priority: 5, nodeName: "node-1" }, "900m"));
    harness.pass(5 * S);
    expect(harness.requests).toContain("delete pods squatter");
    // The call about low-1 times out only now.
    harness.pass(60 * S);
    expect(harness.notes).not.toContain("scheduler/preemption-failed");
    harness.remove("pods", "a/squatter");
    harness.pass(10 * S);
    expect(harness.placement()).toEqual({ high: "node-1" });
  });

  test("is tried again at once if a victim cannot be deleted", () => {
    const harness = fullOf();
    let refused = 0;
    harness.intercept = (request) => (request.verb === "delete" && refused++ === 0 ? unavailable() : undefined);
    harness.put(podOf("high", { priority: 100 }, "800m"));
    harness.deliver();
    expect(harness.notes).toContain("scheduler/preemption-failed");
    expect(harness.notes).toContain("scheduler/queue/activated");
    harness.remove("pods", "a/low-1");
    harness.remove("pods", "a/low-2");
    harness.pass(20 * S);
    expect(harness.placement()).toEqual({ high: "node-1" });
  });

  test("is not nominated if it is deleted during its attempt", () => {
    const harness = fullOf({ attemptMinUs: 1000, attemptMaxUs: 1000 });
    harness.pass(10_000);
    harness.put(podOf("high", { priority: 100 }, "800m"));
    harness.deliver();
    expect(harness.state.attempt).not.toBeNull();
    harness.remove("pods", "a/high");
    harness.pass(1000);
    expect(harness.notes).toContain("scheduler/nomination-of-a-pod-that-has-gone");
    expect(harness.state.queue.nominator.byPod.size).toBe(0);
  });

  test("frees its room if its deletion comes together with an update", () => {
    const harness = new SchedulerHarness();
    harness.put(nodeOf("node-1"));
    harness.put(podOf("low", { priority: 1 }, "500m"));
    harness.deliver();
    harness.put(podOf("high", { priority: 100 }, "800m"));
    harness.pass(S);
    harness.put(podOf("small", { priority: 0 }, "400m"));
    harness.pass(S);
    expect([nominatedTo(harness, "high"), harness.placement()["small"]]).toEqual(["node-1", ""]);
    harness.put(withMeta(harness.pod("high"), { annotations: { changed: "yes" } }));
    harness.remove("pods", "a/high");
    harness.joinEvents();
    harness.pass(15 * S);
    expect(harness.placement()["small"]).toBe("node-1");
  });

  test("clears nominations of lower priority to its node", () => {
    const harness = fullOf();
    harness.put(podOf("mid", { priority: 50 }, "800m"));
    harness.deliver();
    expect(nominatedTo(harness, "mid")).toBe("node-1");
    harness.put(podOf("high", { priority: 100 }, "900m"));
    // The victims of the first preemptor are still there, and make room for the second one.
    harness.put(withMeta(podOf("low-3", { priority: 1, nodeName: "node-1" }, "100m"), { name: "low-3" }));
    harness.deliver();
    harness.pass(5 * S);
    for (const name of ["low-1", "low-2", "low-3"])
      if (harness.pod(name) !== undefined) harness.remove("pods", `a/${name}`);
    harness.pass(30 * S);
    expect(harness.placement()).toEqual({ high: "node-1", mid: "" });
    expect(nominatedTo(harness, "mid")).toBe("");
  });

  test("looks for another node if its nominated node is deleted", () => {
    const harness = fullOf();
    harness.put(podOf("high", { priority: 100 }, "800m"));
    harness.deliver();
    harness.remove("nodes", "node-1");
    harness.put(nodeOf("node-2"));
    harness.pass(10 * S);
    expect(harness.placement()["high"]).toBe("node-2");
    expect(harness.state.queue.nominator.byPod.size).toBe(0);
  });
});

describe("during an attempt", () => {
  test("a new node lets the pod be tried again", () => {
    const harness = new SchedulerHarness({ attemptMinUs: 1000, attemptMaxUs: 1000 });
    harness.put(nodeOf("node-1", "100m"));
    harness.put(podOf("p", {}, "500m"));
    harness.deliver();
    // The snapshot of this attempt does not have the node.
    harness.put(nodeOf("node-2"));
    harness.pass(1000);
    expect(harness.state.lastDecision!.message).toContain("0/1 nodes are available");
    expect(mapGet(harness.state.queue.pods, "a/p")?.place).toBe("backoff");
    harness.pass(2 * S);
    expect(harness.placement()).toEqual({ p: "node-2" });
  });

  test("a late binding keeps the pod from being assumed again", () => {
    const slow = new SchedulerHarness({ attemptMinUs: 1000, attemptMaxUs: 1000 });
    slow.put(nodeOf("node-1"));
    slow.put(nodeOf("node-2"));
    slow.put(podOf("p"));
    slow.deliver();
    // A binding whose answer was lost has happened.
    slow.put({ ...slow.pod("p"), spec: { ...slow.pod("p").spec, nodeName: "node-2" } });
    slow.pass(10 * S);
    expect(slow.notes).toContain("scheduler/assume-failed");
    expect(slow.placement()).toEqual({ p: "node-2" });
    expect([slow.state.queue.pods.size, slow.state.queue.inFlight.size]).toEqual([0, 0]);
  });
});

test("other pods are tried again when an assumed pod gives up its room", () => {
  const harness = new SchedulerHarness();
  harness.put(nodeOf("node-1"));
  harness.put(nodeOf("node-2", "1", { unschedulable: true }));
  harness.deliver();
  let isHeld = true;
  harness.intercept = (request) => (request.verb === "create" && isHeld ? null : undefined);
  harness.put(podOf("first", {}, "900m"));
  harness.deliver();
  harness.put(podOf("second", {}, "800m"));
  harness.deliver();
  expect(mapGet(harness.state.queue.pods, "a/second")?.place).toBe("unschedulable");
  isHeld = false;
  // The first binding times out after 30 s, and its pod is behind the second one then.
  harness.pass(31 * S);
  expect(harness.notes).toContain("scheduler/queue/moved-by-event");
  expect(harness.placement()).toEqual({ first: "", second: "node-1" });
});

describe("the volumes of a pod", () => {
  const late: StorageClass = {
    apiVersion: "storage.k8s.io/v1",
    kind: "StorageClass",
    metadata: { name: "late" },
    provisioner: "kubernetes.io/no-provisioner",
    volumeBindingMode: "WaitForFirstConsumer",
  };
  const volume = (name: string): PersistentVolume => ({
    apiVersion: "v1",
    kind: "PersistentVolume",
    metadata: { name },
    spec: { storageClassName: "late", capacity: { storage: "1Gi" }, accessModes: ["ReadWriteOnce"] },
    status: { phase: "Available" },
  });
  const claim = (name: string): PersistentVolumeClaim => ({
    apiVersion: "v1",
    kind: "PersistentVolumeClaim",
    metadata: { name, namespace: "a" },
    spec: { storageClassName: "late", accessModes: ["ReadWriteOnce"], resources: { requests: { storage: "1Gi" } } },
  });
  const user = (name: string): Pod =>
    podOf(name, { volumes: [{ name: "v", persistentVolumeClaim: { claimName: `data-${name}` } }] });

  function createHarness(...volumes: readonly string[]): SchedulerHarness {
    const harness = new SchedulerHarness();
    harness.put(nodeOf("node-1"));
    harness.put(late);
    for (const name of volumes) harness.put(volume(name));
    for (const name of ["p", "q"]) harness.put(claim(`data-${name}`));
    harness.deliver();
    return harness;
  }

  test("are not given to another pod once they are assumed", () => {
    const harness = createHarness("pv-1", "pv-2");
    harness.put(user("p"));
    harness.put(user("q"));
    harness.deaf = true;
    harness.deliver();
    expect(harness.requests).toEqual(["update persistentvolumes pv-1", "update persistentvolumes pv-2"]);
    expect(mapEntries(harness.state.storage.volumes).map(([name]) => name)).toEqual(["pv-1", "pv-2"]);
    harness.hear();
    expect(harness.state.storage.volumes.size).toBe(0);
  });

  test("are free again if they cannot be written", () => {
    const harness = createHarness("pv-1");
    harness.intercept = (request) =>
      request.verb === "update" && request.resource === "persistentvolumes" ? unavailable() : undefined;
    harness.put(user("p"));
    harness.deliver();
    expect(harness.notes).toContain("scheduler/volumes-write-failed");
    expect([harness.state.storage.volumes.size, harness.state.cache.pods.size]).toEqual([0, 0]);
    harness.intercept = null;
    harness.pass(2 * S);
    const bound = harness.objects.get("persistentvolumes:pv-1") as PersistentVolume;
    expect(bound.spec.claimRef).toMatchObject({ name: "data-p", namespace: "a" });
  });

  test("are free again if they were written, and the binding fails before the informer shows that", () => {
    const harness = createHarness("pv-1", "pv-2");
    harness.intercept = (request) => (request.verb === "update" && request.name === "pv-2" ? unavailable() : undefined);
    const volumes = ["data-p", "data-q"].map((name) => ({ name, persistentVolumeClaim: { claimName: name } }));
    harness.put(podOf("p", { volumes }));
    harness.deaf = true;
    harness.deliver();
    expect(harness.requests).toContain("update persistentvolumes pv-1");
    expect(harness.notes).toContain("scheduler/volumes-write-failed");
    expect(harness.state.storage.volumes.size).toBe(0);
  });

  test("stay assumed after a failed binding if another pod has assumed a later version", () => {
    const harness = createHarness();
    harness.put({ ...late, provisioner: "disks.example" });
    harness.intercept = (request) => (request.resource === "persistentvolumeclaims" ? null : undefined);
    harness.put(user("p"));
    harness.pass(5 * S);
    const later = harness.put(claim("data-p"));
    harness.put({ ...user("q"), spec: user("p").spec });
    for (let i = 0; i < 100 && !harness.notes.includes("scheduler/volumes-write-failed"); i++) harness.pass(S);
    expect(harness.notes).toContain("scheduler/volumes-write-failed");
    const versions = mapEntries(harness.state.storage.claims).map(([, { metadata }]) => metadata.resourceVersion);
    expect(versions).toEqual([later.metadata.resourceVersion]);
  });

  test("make the pod start over if one is deleted while it waits", () => {
    const harness = createHarness("pv-1");
    harness.put(user("p"));
    harness.deliver();
    expect(harness.state.waiting.size).toBe(1);
    harness.remove("persistentvolumes", "pv-1");
    harness.deliver();
    expect(harness.notes).toContain("scheduler/volumes-changed-while-waiting");
    expect(harness.state.waiting.size).toBe(0);
    const message = findCondition(harness.pod("p").status?.conditions, "PodScheduled")?.message;
    expect(message).toBe(
      'running PreBind plugin "VolumeBinding": binding volumes: failed to check binding: could not find v1.PersistentVolume "pv-1"',
    );
  });
});

test("preemption keeps the contract of machines", () => {
  const harness = fullOf();
  harness.put(podOf("mid", { priority: 50, schedulingGates: [{ name: "g" }] }, "800m"));
  harness.put(podOf("high", { priority: 100 }, "800m"));
  harness.deliver();
  harness.put({ ...podOf("mid", { priority: 50 }, "800m"), metadata: harness.pod("mid").metadata });
  harness.remove("pods", "a/low-1");
  harness.pass(20 * S);
  harness.remove("pods", "a/low-2");
  harness.pass(20 * S);
  expect(harness.notes).toContain("scheduler/queue/gate-lifted");
  const clock = { now: S, wall: S };
  expect(
    contractBreach(scheduler, { durable: null, config: harness.config, clock, inputs: harness.inputs }),
  ).toBeNull();
});
