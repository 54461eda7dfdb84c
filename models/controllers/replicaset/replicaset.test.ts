import { describe, expect, test } from "vitest";
import type { Pod, ReplicaSet } from "../../machinery/kinds/index.ts";
import { controllerReference, keyOf, revisionOf, withMeta } from "../../machinery/meta.ts";
import { failure, forbidden, objectResponse, statusResponse } from "../../machinery/status.ts";
import { timeOf } from "../../machinery/time.ts";
import { ControllerHarness } from "../testing/harness.ts";
import { inPhase, onNode, replicaSet, template } from "../testing/objects.ts";
import { podsToDelete } from "./deletion-order.ts";
import { replicaset } from "./index.ts";

const KEY = "default/web";

function createHarness(spec: Partial<ReplicaSet["spec"]> = {}) {
  const harness = new ControllerHarness(replicaset);
  harness.api.put(replicaSet("web", spec));
  return harness;
}

/** All pods run, and are ready. */
function runAll(harness: ReturnType<typeof createHarness>): void {
  for (const pod of harness.api.list<Pod>("pods"))
    harness.api.edit<Pod>("pods", keyOf(pod), (one) => inPhase(onNode(one, "node-1"), "Running", timeOf(harness.wall)));
}

const verbs = (harness: ReturnType<typeof createHarness>): string[] =>
  harness.requests.map(({ verb, resource }) => `${verb} ${resource}`);

describe("too few pods", () => {
  test("are created in one sync, with the set as owner", () => {
    const harness = createHarness({ replicas: 3 });
    harness.settle();
    const pods = harness.api.list<Pod>("pods");
    expect(pods).toHaveLength(3);
    const set = harness.api.get<ReplicaSet>("replicasets", KEY)!;
    expect(pods[0]!.metadata).toMatchObject({
      generateName: "web-",
      labels: { app: "web" },
      ownerReferences: [{ kind: "ReplicaSet", name: "web", uid: set.metadata.uid, controller: true }],
    });
    expect(set.status).toMatchObject({ replicas: 3, fullyLabeledReplicas: 3, observedGeneration: 1 });
  });

  test("are created once, even if the cache lags and the key is enqueued again", () => {
    const harness = createHarness({ replicas: 3 });
    harness.deliver();
    harness.run(KEY);
    for (let again = 0; again < 5; again++) {
      harness.deliver("replicasets");
      harness.run(KEY);
      harness.advance(50_000_000);
    }
    expect(harness.api.list("pods")).toHaveLength(3);
    expect(harness.notes).toContain("controllers/replicaset/cache-stale");
  });

  test("are not exceeded by a create that succeeds without an answer", () => {
    const harness = createHarness({ replicas: 3 });
    let creates = 0;
    harness.api.intercept = (request) => {
      if (request.verb !== "create" || ++creates !== 2) return undefined;
      harness.api.intercept = null;
      harness.api.call(request);
      return null;
    };
    harness.deliver();
    harness.run(KEY);
    // The cache has the second pod, which was not expected any more, and not yet the third.
    const [one, two] = harness.api.list<Pod>("pods").toSorted((a, b) => revisionOf(a) - revisionOf(b));
    harness.show(one!, two!);
    expect(harness.run(KEY)).toMatchObject({ kind: "retry" });
    harness.settle();
    expect(harness.api.list("pods")).toHaveLength(3);
  });

  test("are created again when expectations expire after five minutes", () => {
    const harness = createHarness({ replicas: 2 });
    harness.settle();
    harness.api.edit<ReplicaSet>("replicasets", KEY, (set) => ({ ...set, spec: { ...set.spec, replicas: 1 } }));
    harness.deliver("replicasets");
    harness.run(KEY);
    harness.deliver("replicasets");
    harness.run(KEY);
    expect(harness.notes).toContain("controllers/replicaset/expectations-unmet");
    // Its cache shows both pods for five minutes: it deletes one of them again.
    const deletions = () => harness.requests.filter(({ verb }) => verb === "delete").length;
    expect(deletions()).toBe(1);
    harness.advance(300_000_001);
    harness.run(KEY);
    expect(harness.notes).toContain("controllers/replicaset/expectations-expired");
    expect(deletions()).toBe(2);
    harness.settle();
    expect(harness.api.list("pods")).toHaveLength(1);
  });

  test("start slowly: a refusal costs one request, and later batches begin small again", () => {
    const harness = createHarness({ replicas: 10 });
    let refused = 0;
    harness.api.intercept = (request) => {
      if (request.verb !== "create") return undefined;
      refused++;
      return statusResponse(forbidden("pods", "", "exceeded quota"));
    };
    harness.deliver();
    expect(harness.run(KEY)).toMatchObject({ kind: "retry" });
    expect(refused).toBe(1);
    expect(harness.api.get<ReplicaSet>("replicasets", KEY)!.status!.conditions).toMatchObject([
      { type: "ReplicaFailure", status: "True", reason: "FailedCreate" },
    ]);
    let creates = 0;
    // The second batch, of two, is sent to its end; the third does not begin.
    harness.api.intercept = (request) =>
      request.verb === "create" && ++creates === 2 ? statusResponse(failure("InternalError", 500, "no")) : undefined;
    harness.deliver();
    harness.run(KEY);
    expect(creates).toBe(3);
    harness.api.intercept = null;
    harness.settle();
    expect(harness.api.list("pods")).toHaveLength(10);
    expect(harness.api.get<ReplicaSet>("replicasets", KEY)!.status!.conditions).toBeUndefined();
  });

  test("are at most 500 in one sync", () => {
    const harness = createHarness({ replicas: 501 });
    harness.deliver();
    harness.run(KEY);
    expect(harness.api.list("pods")).toHaveLength(500);
    expect(harness.notes).toContain("controllers/replicaset/burst");
  });

  test("are not tried again in a namespace that is being deleted", () => {
    const harness = createHarness({ replicas: 2 });
    harness.api.intercept = (request) =>
      request.verb === "create"
        ? statusResponse(forbidden("pods", "", "because it is being terminated", [{ reason: "NamespaceTerminating" }]))
        : undefined;
    harness.deliver();
    expect(harness.run(KEY)).toEqual({ kind: "done" });
  });

  test("stay missing while the set is being deleted", () => {
    const harness = createHarness({ replicas: 3 });
    harness.api.edit("replicasets", KEY, (set) =>
      withMeta(set, { deletionTimestamp: timeOf(harness.wall), finalizers: ["foregroundDeletion"] }),
    );
    harness.settle();
    expect(harness.api.list("pods")).toHaveLength(0);
    expect(harness.notes).toContain("controllers/replicaset/being-deleted");
  });

  test("include finished pods and those that are being deleted", () => {
    const harness = createHarness({ replicas: 2 });
    harness.settle();
    runAll(harness);
    const [first, second] = harness.api.list<Pod>("pods");
    harness.api.edit<Pod>("pods", keyOf(first!), (pod) => inPhase(pod, "Failed", timeOf(harness.wall)));
    harness.api.edit<Pod>("pods", keyOf(second!), (pod) => withMeta(pod, { deletionTimestamp: timeOf(harness.wall) }));
    harness.settle();
    expect(harness.api.list("pods")).toHaveLength(4);
    expect(harness.api.get<ReplicaSet>("replicasets", KEY)!.status).toMatchObject({
      replicas: 2,
      terminatingReplicas: 1,
    });
  });
});

describe("too many pods", () => {
  test("are deleted by name, once while the cache lags", () => {
    const harness = createHarness({ replicas: 5 });
    harness.settle();
    runAll(harness);
    harness.settle();
    harness.api.edit<ReplicaSet>("replicasets", KEY, (set) => ({ ...set, spec: { ...set.spec, replicas: 2 } }));
    harness.deliver("replicasets");
    harness.requests.length = 0;
    harness.run(KEY);
    harness.run(KEY);
    expect(verbs(harness).filter((verb) => verb === "delete pods")).toHaveLength(3);
    expect(harness.requests[0]).toMatchObject({ verb: "delete", options: {} });
    expect(
      harness.api.list<Pod>("pods").filter(({ metadata }) => metadata.deletionTimestamp === undefined),
    ).toHaveLength(2);
  });

  test("may be gone already, which is no error", () => {
    const harness = createHarness({ replicas: 2 });
    harness.settle();
    harness.api.edit<ReplicaSet>("replicasets", KEY, (set) => ({ ...set, spec: { ...set.spec, replicas: 1 } }));
    harness.deliver("replicasets");
    for (const pod of harness.api.list("pods")) harness.api.remove("pods", keyOf(pod));
    expect(harness.run(KEY)).toEqual({ kind: "done" });
    harness.settle();
    expect(harness.api.list("pods")).toHaveLength(1);
  });
});

describe("the pods that are deleted first", () => {
  const wall = 1_000_000_000_000;
  const bare = (name: string, parts: Partial<Pod["metadata"]> = {}): Pod => ({
    apiVersion: "v1",
    kind: "Pod",
    metadata: { name, namespace: "default", creationTimestamp: timeOf(wall - 100_000_000), ...parts },
    spec: { containers: [] },
  });
  const running = (name: string, readySecondsAgo: number, parts: Partial<Pod["metadata"]> = {}): Pod =>
    inPhase(onNode(bare(name, parts), `node-${name}`), "Running", timeOf(wall - readySecondsAgo * 1_000_000));
  const cost = (value: string) => ({ annotations: { "controller.kubernetes.io/pod-deletion-cost": value } });
  const order = (...pods: Pod[]): string[] =>
    podsToDelete([...pods, running("~", 1e5, cost("1000"))], pods, pods.length, wall).map(
      ({ metadata }) => metadata.name,
    );

  test("are unassigned, then pending, unknown, not ready, ready", () => {
    const pods = [
      running("ready", 64),
      inPhase(running("notready", 64), "Running", timeOf(wall), false),
      inPhase(onNode(bare("unknown"), "n"), "Unknown", timeOf(wall)),
      inPhase(onNode(bare("pending"), "n"), "Pending", timeOf(wall)),
      bare("unassigned"),
    ];
    expect(order(...pods)).toEqual(["unassigned", "pending", "unknown", "notready", "ready"]);
  });

  test("have a lower deletion cost, where an invalid one counts as 0", () => {
    expect(order(running("a", 64, cost("5")), running("b", 64, cost("x")), running("c", 64, cost("-1")))).toEqual([
      "c",
      "b",
      "a",
    ]);
  });

  test("share their node with more pods of the owner", () => {
    const pods = [running("a", 64), onNode(running("b", 64), "shared"), onNode(running("c", 64), "shared")];
    expect(order(...pods)).toEqual(["b", "c", "a"]);
  });

  test("have been ready for less time, in powers of two, and then by name", () => {
    expect(order(running("a", 1000), running("b", 10), running("c", 9))).toEqual(["b", "c", "a"]);
  });

  test("have more restarts, and then are newer", () => {
    const restarted = (pod: Pod, restartCount: number): Pod => ({
      ...pod,
      status: { ...pod.status, containerStatuses: [{ name: "main", ready: true, restartCount }] },
    });
    expect(order(restarted(running("a", 64), 1), restarted(running("b", 64), 3))).toEqual(["b", "a"]);
    const aged = (name: string, seconds: number) =>
      running(name, 64, { creationTimestamp: timeOf(wall - seconds * 1_000_000) });
    expect(order(aged("old", 100_000), aged("new", 100))).toEqual(["new", "old"]);
  });
});

describe("adoption", () => {
  const orphan = (name: string, app = "web"): Pod => ({
    apiVersion: "v1",
    kind: "Pod",
    metadata: { name, namespace: "default", labels: { app } },
    spec: template(app).spec,
  });

  test("matching orphans are adopted after a live read of the set, and count", () => {
    const harness = createHarness({ replicas: 2 });
    harness.api.put(orphan("one"));
    harness.api.put(orphan("other", "db"));
    harness.settle();
    expect(verbs(harness).slice(0, 3)).toEqual(["get replicasets", "patch pods", "create pods"]);
    expect(harness.api.get<Pod>("pods", "default/one")!.metadata.ownerReferences).toMatchObject([{ name: "web" }]);
    expect(harness.api.list("pods")).toHaveLength(3);
  });

  test("an adopted pod counts as the cache had it", () => {
    const harness = createHarness({ replicas: 1 });
    harness.api.put(orphan("one"));
    harness.deliver();
    harness.api.edit("pods", "default/one", (pod) => withMeta(pod, { labels: { app: "db" } }));
    harness.run(KEY);
    expect(harness.api.get<ReplicaSet>("replicasets", KEY)!.status).toMatchObject({ fullyLabeledReplicas: 1 });
  });

  test("a set that is being deleted, or was replaced, adopts nothing", () => {
    const harness = createHarness({ replicas: 0 });
    harness.api.put(orphan("one"));
    harness.deliver();
    harness.api.edit("replicasets", KEY, (set) => withMeta(set, { uid: "another" }));
    expect(harness.run(KEY)).toMatchObject({ kind: "retry" });
    expect(harness.api.get<Pod>("pods", "default/one")!.metadata.ownerReferences).toBeUndefined();
  });

  test("a pod whose labels do not match any more is released and replaced", () => {
    const harness = createHarness({ replicas: 1 });
    harness.settle();
    const [pod] = harness.api.list<Pod>("pods");
    harness.api.edit("pods", keyOf(pod!), (one) => withMeta(one, { labels: { app: "quarantine" } }));
    harness.settle();
    expect(harness.api.get<Pod>("pods", keyOf(pod!))!.metadata.ownerReferences ?? []).toEqual([]);
    expect(harness.api.list("pods")).toHaveLength(2);
  });

  test("a pod of a deleted set with the same name is ignored", () => {
    const harness = createHarness({ replicas: 1 });
    const set = harness.api.get("replicasets", KEY)!;
    const reference = { ...controllerReference(set), uid: "another" };
    harness.api.put(withMeta(orphan("one"), { ownerReferences: [reference] }));
    harness.settle();
    expect(harness.api.list("pods")).toHaveLength(2);
  });
});

describe("status", () => {
  test("counts ready and available pods, and is not written if nothing changes", () => {
    const harness = createHarness({ replicas: 2, minReadySeconds: 10 });
    harness.settle();
    runAll(harness);
    harness.settle();
    const status = () => harness.api.get<ReplicaSet>("replicasets", KEY)!.status!;
    expect(status()).toMatchObject({ replicas: 2, readyReplicas: 2 });
    expect(status().availableReplicas).toBeUndefined();
    harness.advance(11_000_000);
    harness.settle();
    expect(status()).toMatchObject({ availableReplicas: 2 });
    harness.requests.length = 0;
    harness.run(KEY);
    expect(harness.requests).toEqual([]);
  });

  test("is updated by a new leader when the next pod becomes available, even if others are not ready", () => {
    const harness = createHarness({ replicas: 3, minReadySeconds: 60 });
    harness.settle();
    const [one, two] = harness.api.list<Pod>("pods");
    for (const pod of [one!, two!]) {
      harness.api.edit<Pod>("pods", keyOf(pod), (old) =>
        inPhase(onNode(old, "node-1"), "Running", timeOf(harness.wall)),
      );
      harness.advance(10_000_000);
    }
    harness.settle();
    // Another process leads: it has seen no pod become ready.
    const next = new ControllerHarness(replicaset, {}, harness.now);
    for (const object of [...harness.api.list("replicasets"), ...harness.api.list("pods")]) next.api.put(object);
    next.settle();
    const available = () => next.api.get<ReplicaSet>("replicasets", KEY)!.status!.availableReplicas ?? 0;
    const seen: number[] = [];
    for (const seconds of [39, 2, 8, 2]) {
      next.advance(seconds * 1_000_000);
      next.settle();
      seen.push(available());
    }
    expect(seen).toEqual([0, 1, 1, 2]);
  });

  test("is written again after a conflict and a live read, even to a new set with the same name", () => {
    const harness = createHarness({ replicas: 0 });
    harness.deliver();
    harness.api.edit("replicasets", KEY, (set) => withMeta(set, { annotations: { a: "b" } }));
    expect(harness.run(KEY)).toEqual({ kind: "done" });
    expect(verbs(harness)).toEqual(["update replicasets", "get replicasets", "update replicasets"]);

    const other = createHarness({ replicas: 0 });
    other.deliver();
    other.api.edit("replicasets", KEY, (set) => withMeta(set, { uid: "another" }));
    expect(other.run(KEY)).toEqual({ kind: "done" });
    expect(verbs(other)).toEqual(["update replicasets", "get replicasets", "update replicasets"]);
  });
});

test("a set without a controller does not count the pods that share a node", () => {
  const harness = createHarness({ replicas: 3 });
  harness.settle();
  runAll(harness);
  const [alone] = harness.api.list<Pod>("pods");
  harness.api.edit<Pod>("pods", keyOf(alone!), (pod) => onNode(pod, "node-2"));
  harness.api.edit<ReplicaSet>("replicasets", KEY, (set) => ({ ...set, spec: { ...set.spec, replicas: 2 } }));
  harness.settle();
  expect(harness.requests.filter(({ verb }) => verb === "delete")).toMatchObject([{ name: alone!.metadata.name }]);
});

test("a terminating pod counts only while the selector matches it", () => {
  const harness = createHarness({ replicas: 2 });
  harness.settle();
  const deletionTimestamp = timeOf(harness.wall);
  for (const [i, pod] of harness.api.list<Pod>("pods").entries())
    harness.api.edit<Pod>("pods", keyOf(pod), (one) =>
      withMeta(one, { deletionTimestamp, ...(i === 0 && { labels: {} }) }),
    );
  harness.settle();
  expect(harness.api.get<ReplicaSet>("replicasets", KEY)!.status?.terminatingReplicas).toBe(1);
});

test("a status without terminatingReplicas gets that field", () => {
  const harness = createHarness({ replicas: 0 });
  harness.api.edit<ReplicaSet>("replicasets", KEY, (set) => ({
    ...set,
    status: { replicas: 0, observedGeneration: 1 },
  }));
  harness.settle();
  expect(harness.api.get<ReplicaSet>("replicasets", KEY)!.status!.terminatingReplicas).toBe(0);
});

test("a successor does not wait for a status that its predecessor's sync has written to it", () => {
  const harness = createHarness({ replicas: 0 });
  harness.deliver();
  const [first] = harness.cached<ReplicaSet>("replicasets");
  const successor = withMeta(first!, { uid: "successor", resourceVersion: "8" });
  harness.sync(KEY);
  harness.answer(null);
  harness.answer(objectResponse(successor));
  harness.answer(objectResponse(withMeta(successor, { resourceVersion: "9" })));
  harness.hide(first!);
  harness.show(successor);
  expect(harness.sync(KEY)).toMatchObject({ verb: "update" });
});
