import { describe, expect, test } from "vitest";
import type { CreateRequest } from "../../machinery/api.ts";
import type { DaemonSet, Node, Pod, Taint } from "../../machinery/kinds/index.ts";
import { isDeleting, keyOf, withMeta } from "../../machinery/meta.ts";
import { failure, forbidden, statusResponse } from "../../machinery/status.ts";
import { timeOf } from "../../machinery/time.ts";
import { Drill } from "../testing/drill.ts";
import { daemonSet, inPhase, node, template } from "../testing/objects.ts";
import { changeSpec, converge, imagesOf, kubelets, podsOf, revisionsOf } from "../testing/surroundings.ts";
import { daemonset } from "./index.ts";
import { fitnessOf, targetNodeOf } from "./nodes.ts";

const KEY = "default/agent";

type SetDrill = ReturnType<typeof drillOf>;

function drillOf(count: number, spec: Partial<DaemonSet["spec"]> = {}) {
  const drill = new Drill(daemonset);
  for (let at = 1; at <= count; at++) drill.api.put(node(`node-${at}`));
  drill.api.put(daemonSet("agent", spec));
  return drill;
}

const targets = (drill: SetDrill): string[] => podsOf(drill).map(targetNodeOf).sort();
const current = (drill: SetDrill): DaemonSet => drill.api.get<DaemonSet>("daemonsets", KEY)!;
const change = (drill: SetDrill, spec: Partial<DaemonSet["spec"]>): void =>
  changeSpec<DaemonSet>(drill, "daemonsets", KEY, spec);
const run = (drill: SetDrill, isReady: (pod: Pod) => boolean = () => true): void =>
  kubelets(drill, { nodeOf: targetNodeOf, isReady });
const settle = (drill: SetDrill, rounds = 15): void => converge(drill, () => run(drill), rounds);

const taint = (key: string, effect: Taint["effect"]): Taint => ({ key, effect });
const tainted = (...taints: readonly Taint[]): Node => node("node-1", { spec: { taints } });

describe("which nodes", () => {
  const { template: plain } = daemonSet("agent").spec;
  const withSpec = (spec: Partial<typeof plain.spec>): DaemonSet =>
    daemonSet("agent", { template: { ...plain, spec: { ...plain.spec, ...spec } } });

  test("fit if their taints are tolerated; existing pods leave only because of NoExecute taints", () => {
    const set = daemonSet("agent");
    expect(fitnessOf(node("a"), set)).toEqual({ shouldRun: true, shouldContinue: true });
    expect(fitnessOf(tainted(taint("mine", "NoSchedule")), set)).toEqual({ shouldRun: false, shouldContinue: true });
    expect(fitnessOf(tainted(taint("mine", "NoExecute")), set)).toEqual({ shouldRun: false, shouldContinue: false });
    expect(fitnessOf(tainted(taint("mine", "PreferNoSchedule")), set).shouldRun).toBe(true);
    expect(
      fitnessOf(tainted(taint("mine", "NoExecute")), withSpec({ tolerations: [{ operator: "Exists" }] })).shouldRun,
    ).toBe(true);
  });

  test("fit even if they are not ready, unreachable, cordoned or under pressure", () => {
    const set = daemonSet("agent");
    const ofNode = (name: string, effect: Taint["effect"]) => taint(`node.kubernetes.io/${name}`, effect);
    for (const name of ["not-ready", "unreachable"])
      expect(fitnessOf(tainted(ofNode(name, "NoExecute")), set).shouldRun).toBe(true);
    for (const name of ["disk-pressure", "memory-pressure", "pid-pressure", "unschedulable"])
      expect(fitnessOf(tainted(ofNode(name, "NoSchedule")), set).shouldRun).toBe(true);
    const network = tainted(ofNode("network-unavailable", "NoSchedule"));
    expect(fitnessOf(network, set).shouldRun).toBe(false);
    expect(fitnessOf(network, withSpec({ hostNetwork: true })).shouldRun).toBe(true);
    // `not-ready` is there with NoSchedule as well, and that is not tolerated.
    expect(fitnessOf(tainted(ofNode("not-ready", "NoSchedule")), set).shouldRun).toBe(false);
  });

  test("fit only if selector and affinity match", () => {
    const labelled = (labels: Record<string, string>): Node => withMeta(node("a"), { labels });
    const bySelector = withSpec({ nodeSelector: { disk: "ssd" } });
    expect(fitnessOf(labelled({ disk: "ssd" }), bySelector).shouldRun).toBe(true);
    expect(fitnessOf(labelled({ disk: "hdd" }), bySelector)).toEqual({ shouldRun: false, shouldContinue: false });
    const byAffinity = withSpec({
      affinity: {
        nodeAffinity: {
          requiredDuringSchedulingIgnoredDuringExecution: {
            nodeSelectorTerms: [
              { matchExpressions: [{ key: "cores", operator: "Gt", values: ["4"] }] },
              { matchFields: [{ key: "metadata.name", operator: "In", values: ["b"] }] },
            ],
          },
        },
      },
    });
    expect(fitnessOf(labelled({ cores: "8" }), byAffinity).shouldRun).toBe(true);
    expect(fitnessOf(labelled({ cores: "4" }), byAffinity).shouldRun).toBe(false);
    expect(fitnessOf(node("b"), byAffinity).shouldRun).toBe(true);
  });
});

describe("one pod on each node", () => {
  test("is limited to it by affinity, and has the tolerations of daemon pods and the hash of the revision", () => {
    const drill = drillOf(3);
    drill.settle();
    expect(targets(drill)).toEqual(["node-1", "node-2", "node-3"]);
    const [pod] = podsOf(drill);
    expect(pod!.spec.nodeName).toBeUndefined();
    expect(pod!.spec.tolerations).toHaveLength(6);
    expect(pod!.metadata.labels).toMatchObject({
      app: "agent",
      "controller-revision-hash": revisionsOf(drill)[0]!.metadata.labels!["controller-revision-hash"],
    });
    expect(current(drill).status).toMatchObject({
      desiredNumberScheduled: 3,
      currentNumberScheduled: 3,
      numberReady: 0,
      numberUnavailable: 3,
    });
    settle(drill);
    expect(current(drill).status).toMatchObject({
      numberReady: 3,
      numberAvailable: 3,
      updatedNumberScheduled: 3,
      observedGeneration: 1,
    });
    expect(current(drill).status!.numberUnavailable).toBeUndefined();
    drill.requests.length = 0;
    drill.run(KEY);
    expect(drill.requests).toEqual([]);
  });

  test("pods that are not bound yet count, and none is created twice while the cache lags", () => {
    const drill = drillOf(3);
    drill.deliver();
    drill.run(KEY);
    for (let again = 0; again < 3; again++) {
      drill.deliver("daemonsets", "controllerrevisions");
      drill.run(KEY);
    }
    expect(podsOf(drill)).toHaveLength(3);
    expect(drill.notes).toContain("controllers/daemonset/expectations-unmet");
    // And once they are seen, though the scheduler is slow.
    drill.settle();
    drill.advance(400_000_000);
    drill.deliver();
    drill.run(KEY);
    expect(podsOf(drill)).toHaveLength(3);
  });

  test("a new node gets a pod, and a node that does not fit any more loses it", () => {
    const drill = drillOf(1);
    settle(drill);
    drill.api.put(node("node-2"));
    settle(drill);
    expect(targets(drill)).toEqual(["node-1", "node-2"]);
    drill.api.edit<Node>("nodes", "node-1", (one) => ({ ...one, spec: { taints: [taint("mine", "NoExecute")] } }));
    drill.settle();
    expect(podsOf(drill).filter(isDeleting).map(targetNodeOf)).toEqual(["node-1"]);
    settle(drill);
    expect(targets(drill)).toEqual(["node-2"]);
  });

  test("a heartbeat of a node enqueues no DaemonSet", () => {
    const drill = drillOf(1);
    settle(drill);
    drill.api.edit<Node>("nodes", "node-1", (one) => ({ ...one, status: { capacity: { cpu: "4" } } }));
    drill.deliver();
    expect(drill.queue).toEqual([]);
  });

  test("the older one of two pods on a node stays", () => {
    const drill = drillOf(1);
    settle(drill);
    const [pod] = podsOf(drill);
    const younger = timeOf(drill.wall + 60_000_000);
    drill.api.put({ ...pod!, metadata: { ...pod!.metadata, name: "twin", uid: "twin", creationTimestamp: younger } });
    drill.settle();
    expect(
      podsOf(drill)
        .filter(isDeleting)
        .map(({ metadata }) => metadata.name),
    ).toEqual(["twin"]);
  });

  test("a pod that is being deleted is not deleted again, and keeps its place until it is gone", () => {
    const drill = drillOf(1);
    settle(drill);
    drill.api.edit("pods", keyOf(podsOf(drill)[0]!), (pod) => withMeta(pod, { deletionTimestamp: timeOf(drill.wall) }));
    drill.requests.length = 0;
    drill.settle();
    expect(drill.requests.filter(({ resource }) => resource === "pods")).toEqual([]);
    expect(podsOf(drill)).toHaveLength(1);
    drill.api.remove("pods", keyOf(podsOf(drill)[0]!));
    drill.settle();
    expect(podsOf(drill)).toHaveLength(1);
  });

  test("a failed pod that is being deleted is not deleted again", () => {
    const drill = drillOf(1);
    settle(drill);
    drill.api.edit<Pod>("pods", keyOf(podsOf(drill)[0]!), (pod) => ({
      ...inPhase(pod, "Failed", timeOf(drill.wall)),
      metadata: { ...pod.metadata, deletionTimestamp: timeOf(drill.wall), finalizers: ["example.com/hold"] },
    }));
    drill.requests.length = 0;
    drill.settle();
    expect(drill.requests.filter(({ verb }) => verb === "delete")).toEqual([]);
  });

  test("a pod whose deletion shows while the sync writes its revision is not deleted again", () => {
    const drill = drillOf(1);
    settle(drill);
    const { metadata, spec } = current(drill).spec.template;
    change(drill, { template: { metadata: metadata!, spec: { ...spec, nodeSelector: { disk: "ssd" } } } });
    drill.deliver();
    const creation = drill.sync(KEY) as CreateRequest;
    expect(creation.resource).toBe("controllerrevisions");
    drill.show(withMeta(podsOf(drill)[0]!, { deletionTimestamp: timeOf(drill.wall), resourceVersion: "999" }));
    expect(drill.answer({ kind: "object", object: creation.object, warnings: [] })).toMatchObject({
      subresource: "status",
    });
  });

  test("an unbound pod of a deleted node is deleted", () => {
    const drill = drillOf(2);
    drill.settle();
    drill.api.remove("nodes", "node-2");
    drill.deliver();
    drill.run(KEY);
    expect(targets(drill)).toEqual(["node-1"]);
  });

  test("a failed pod is replaced at once, later ones after a time that doubles", () => {
    const drill = drillOf(1);
    settle(drill);
    const fail = (): void =>
      podsOf(drill).forEach(
        (pod) => void drill.api.edit<Pod>("pods", keyOf(pod), (one) => inPhase(one, "Failed", timeOf(drill.wall))),
      );
    fail();
    drill.settle();
    expect(podsOf(drill)[0]!.status?.phase).toBeUndefined();
    run(drill);
    fail();
    drill.settle();
    expect(podsOf(drill)[0]!.status?.phase).toBe("Failed");
    drill.advance(1_000_000);
    drill.settle();
    expect(podsOf(drill)[0]!.status?.phase).toBeUndefined();
    run(drill);
    fail();
    drill.settle();
    drill.advance(1_000_000);
    drill.settle();
    expect(podsOf(drill)[0]!.status?.phase).toBe("Failed");
    drill.advance(1_000_000);
    drill.settle();
    expect(podsOf(drill)[0]!.status?.phase).toBeUndefined();
  });

  test("creations start slowly, with at most 250 in a sync", () => {
    const refusing = drillOf(10);
    refusing.api.intercept = ({ verb, resource }) =>
      verb === "create" && resource === "pods" ? statusResponse(forbidden("pods", "", "quota")) : undefined;
    refusing.deliver();
    expect(refusing.run(KEY)).toMatchObject({ kind: "retry" });
    expect(refusing.requests.filter(({ verb, resource }) => verb === "create" && resource === "pods")).toHaveLength(1);
    refusing.api.intercept = null;
    refusing.settle();
    expect(podsOf(refusing)).toHaveLength(10);

    const many = drillOf(260);
    many.deliver();
    many.run(KEY);
    expect(podsOf(many)).toHaveLength(250);
  });
});

describe("updates", () => {
  test("make one pod unavailable at a time", () => {
    const drill = drillOf(3);
    settle(drill);
    change(drill, { template: template("agent", "image:2") });
    for (let round = 0; round < 10; round++) {
      drill.settle();
      const available = podsOf(drill).filter((pod) => !isDeleting(pod) && pod.status?.phase === "Running").length;
      expect(available).toBeGreaterThanOrEqual(2);
      run(drill);
    }
    expect(imagesOf(drill)).toEqual(["image:2", "image:2", "image:2"]);
    expect(current(drill).status).toMatchObject({
      updatedNumberScheduled: 3,
      numberAvailable: 3,
      observedGeneration: 2,
    });
  });

  test("replace unavailable old pods first, and wait for an unavailable new one", () => {
    const drill = drillOf(3);
    settle(drill);
    drill.api.edit<Pod>("pods", keyOf(podsOf(drill)[0]!), (pod) => inPhase(pod, "Running", timeOf(drill.wall), false));
    change(drill, { template: template("agent", "image:2") });
    drill.settle();
    expect(podsOf(drill).filter(isDeleting)).toHaveLength(1);
    run(drill);
    drill.settle();
    run(drill, (pod) => pod.spec.containers[0]!.image === "image:1");
    for (let round = 0; round < 5; round++) drill.settle();
    expect(imagesOf(drill).filter((image) => image === "image:1")).toHaveLength(2);
  });

  test("with a surge, delete the old pod when the new one is available", () => {
    const drill = drillOf(2, {
      updateStrategy: { type: "RollingUpdate", rollingUpdate: { maxSurge: 1, maxUnavailable: 0 } },
    });
    settle(drill);
    change(drill, { template: template("agent", "image:2") });
    drill.settle();
    expect(imagesOf(drill).sort()).toEqual(["image:1", "image:1", "image:2"]);
    settle(drill);
    expect(imagesOf(drill)).toEqual(["image:2", "image:2"]);
  });

  test("with a surge, create no pod on a node that should have none, and delete an available one there last", () => {
    const drill = drillOf(2, {
      updateStrategy: { type: "RollingUpdate", rollingUpdate: { maxSurge: 1, maxUnavailable: 0 } },
    });
    settle(drill);
    const broken = podsOf(drill)[0]!;
    drill.api.edit<Pod>("pods", keyOf(broken), (pod) => inPhase(pod, "Running", timeOf(drill.wall), false));
    // What runs there may stay, but no other may come.
    const taints = [{ key: "mine", effect: "NoSchedule" as const }];
    for (const node of drill.api.list<Node>("nodes"))
      drill.api.edit<Node>("nodes", keyOf(node), (one) => ({ ...one, spec: { taints } }));
    change(drill, { template: template("agent", "image:2") });
    drill.deliver();
    drill.run("default/agent");
    expect(imagesOf(drill)).toEqual(["image:1", "image:1"]);
    // The broken one goes; the other goes as well, for no node wants one.
    expect(podsOf(drill).filter(isDeleting)).toHaveLength(2);
  });

  test("wait until pods are deleted, if the strategy is OnDelete", () => {
    const drill = drillOf(2, { updateStrategy: { type: "OnDelete" } });
    settle(drill);
    change(drill, { template: template("agent", "image:2") });
    settle(drill);
    expect(imagesOf(drill)).toEqual(["image:1", "image:1"]);
    drill.api.remove("pods", keyOf(podsOf(drill)[0]!));
    settle(drill);
    expect(imagesOf(drill).sort()).toEqual(["image:1", "image:2"]);
  });
});

describe("revisions", () => {
  test("an earlier template gets its old revision under a new number, and revisions beyond the limit are deleted", () => {
    const drill = drillOf(1, { revisionHistoryLimit: 1 });
    for (const image of ["image:1", "image:2", "image:1", "image:3"]) {
      change(drill, { template: template("agent", image) });
      settle(drill);
    }
    expect(
      revisionsOf(drill)
        .map(({ revision }) => revision)
        .sort(),
    ).toEqual([3, 4]);
  });

  test("a taken name with other content counts as a collision, and leads to another name", () => {
    const drill = drillOf(1);
    drill.settle();
    const [made] = revisionsOf(drill);
    const other = drillOf(1);
    other.api.put({ ...made!, data: { other: true }, metadata: { name: made!.metadata.name, namespace: "default" } });
    settle(other);
    expect(current(other).status!.collisionCount).toBe(1);
    expect(podsOf(other)).toHaveLength(1);
  });

  test("the later one of two equal revisions stays, and pods get its label", () => {
    const drill = drillOf(1);
    settle(drill);
    const [made] = revisionsOf(drill);
    drill.api.put({
      ...made!,
      revision: 7,
      metadata: {
        ...made!.metadata,
        name: "agent-twin",
        uid: "twin",
        labels: { ...made!.metadata.labels, "controller-revision-hash": "twin" },
      },
    });
    drill.deliver();
    drill.run(KEY);
    settle(drill);
    expect(revisionsOf(drill).map(({ metadata }) => metadata.name)).toEqual(["agent-twin"]);
    expect(podsOf(drill)[0]!.metadata.labels).toMatchObject({ "controller-revision-hash": "twin" });
  });
});

describe("trouble", () => {
  test("a DaemonSet that is being deleted changes nothing", () => {
    const drill = drillOf(1);
    drill.api.edit("daemonsets", KEY, (one) =>
      withMeta(one, { deletionTimestamp: timeOf(drill.wall), finalizers: ["foregroundDeletion"] }),
    );
    drill.settle();
    expect(drill.requests).toEqual([]);
  });

  test("after a conflict, the status is written on the live object", () => {
    const drill = drillOf(0);
    drill.settle();
    change(drill, { minReadySeconds: 5 });
    drill.deliver();
    drill.api.edit("daemonsets", KEY, (one) => withMeta(one, { annotations: { a: "b" } }));
    expect(drill.run(KEY)).toMatchObject({ kind: "done" });
    expect(current(drill).status!.observedGeneration).toBe(2);
  });

  test("a failed deletion is not expected any more, and is tried again", () => {
    const drill = drillOf(1);
    settle(drill);
    drill.api.edit<Node>("nodes", "node-1", (one) => ({ ...one, spec: { taints: [taint("mine", "NoExecute")] } }));
    drill.api.intercept = ({ verb }) =>
      verb === "delete" ? statusResponse(failure("InternalError", 500, "no")) : undefined;
    drill.deliver();
    expect(drill.run(KEY)).toMatchObject({ kind: "retry", error: "no" });
    drill.api.intercept = null;
    settle(drill);
    expect(podsOf(drill)).toEqual([]);
  });
});

test("a pod that is being deleted is replaced as soon as it has ended", () => {
  const drill = drillOf(1);
  settle(drill);
  const [key, now] = [keyOf(podsOf(drill)[0]!), timeOf(drill.wall)];
  drill.api.edit<Pod>("pods", key, (pod) => withMeta(pod, { deletionTimestamp: now }));
  drill.settle();
  expect(drill.api.list("pods")).toHaveLength(1);
  drill.api.edit<Pod>("pods", key, (pod) => inPhase(pod, "Succeeded", now));
  drill.settle();
  expect(drill.api.list("pods")).toHaveLength(2);
});
