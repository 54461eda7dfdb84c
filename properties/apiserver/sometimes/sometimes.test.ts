import { expect, test } from "vitest";
import { ClusterHarness, type Loose, objectOf, podOf, withMeta } from "../../cluster/testing.ts";
import { apiServerSituations } from "./index.ts";

type Way = (harness: ClusterHarness) => unknown;

const ends = (run: ClusterHarness, code: number) =>
  run.send("api-1", "kubelet-1", { kind: "apiWatchEnd", watchId: "w", sequence: 0, status: { code } } as Loose);
const lists = (run: ClusterHarness, version: string) =>
  run.send("api-1", "kubelet-1", {
    kind: "apiAnswer",
    id: "l",
    response: { kind: "list", items: [podOf("a")], resourceVersion: version, continue: "", remainingItemCount: 0 },
  });
const fails = (run: ClusterHarness, request: Loose, reason: string, code = 409) => {
  const id = run.call("kubectl", { resource: "pods", namespace: "default", name: "a", ...request });
  return run.answer(id, {
    kind: "status",
    status: { kind: "Status", apiVersion: "v1", status: "Failure", message: "", reason, code } as Loose,
  });
};
const create = {
  verb: "create",
  resource: "pods",
  namespace: "default",
  name: "",
  subresource: "",
  object: podOf("a"),
};

/** By situation: what almost leads there, and what does. */
const WAYS: Readonly<Record<string, readonly [not: Way, reached: Way]>> = {
  "watch-too-old": [(run) => ends(run, 504), (run) => ends(run, 410)],
  "stale-list-served": [
    (run) => lists(run.put(podOf("a")), "2"),
    (run) => lists(run.put(podOf("a")).put(podOf("b")), "2"),
  ],
  "conflict-answered": [
    (run) => fails(run, { verb: "update", object: podOf("a") }, "AlreadyExists"),
    (run) => fails(run, { verb: "update", object: podOf("a") }, "Conflict"),
  ],
  "uid-precondition-failed": [
    (run) => fails(run, { verb: "delete", options: {} }, "Conflict"),
    (run) => fails(run, { verb: "delete", options: { preconditions: { uid: "x" } } }, "Conflict"),
  ],
  "write-done-and-answer-lost": [
    (run) => [run.call("kubectl", create), run.call("kubectl", create)],
    (run) => [run.call("kubectl", create), run.put(podOf("a")), run.call("kubectl", create)],
  ],
  "finalizer-held-deletion": [
    (run) => run.put(podOf("a")).put(podOf("a", { deleting: true })),
    (run) => run.put(podOf("a")).put(podOf("a", { deleting: true, metadata: { finalizers: ["x"] } })),
  ],
  "name-came-back": [
    (run) => run.put(podOf("a")).put(withMeta(podOf("a"), { labels: {} })),
    (run) =>
      run
        .put(podOf("a"))
        .remove(podOf("a"))
        .put(podOf("a", { uid: "x" })),
  ],
  "watches-soon-back": [(run) => watchesAgain(run, 0.9, 0.2), (run) => watchesAgain(run, 0.5, 0.4)],
  "store-failover-during-a-rollout": [(run) => failsOver(run, 2), (run) => failsOver(run, 1)],
};

/** The store gets a second leader while `updatedReplicas` of a Deployment's two pods are updated. */
function failsOver(run: ClusterHarness, updatedReplicas: number): void {
  run.put(objectOf("Deployment", "web", { status: { replicas: 2, updatedReplicas } }));
  for (const id of ["m1", "m2"]) run.step(id, { raft: { role: "leader", application: run.content } });
}

/** A kubelet's two watches are open again, each after so many seconds. */
function watchesAgain(run: ClusterHarness, ...seconds: readonly [number, number]): void {
  const informers = ["pods", "nodes"].map((resource) => {
    return { spec: { resource }, phase: "watching", server: "api-1", watchId: resource };
  });
  run.step("kubelet-1", { api: { informers } }).restart("api-1");
  for (const [at, { watchId }] of informers.entries())
    run.after(seconds[at]!).send("api-2", "kubelet-1", { kind: "apiPong", watchId, sequence: 0 });
}

for (const property of apiServerSituations)
  test(`${property.id} is reached, and not before`, () => {
    const [not, reached] = WAYS[property.id.replace("apiserver/sometimes/", "")]!;
    const almost = new ClusterHarness(property);
    not(almost);
    expect(almost.reached).toBe(false);
    const harness = new ClusterHarness(property);
    reached(harness);
    expect(harness.reached).toBe(true);
  });
