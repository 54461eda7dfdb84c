import { describe, expect, test } from "vitest";
import { describeWithData } from "../../../test/data.ts";
import type { Deployment, IntOrString, Pod, ReplicaSet } from "../../machinery/kinds/index.ts";
import { controllerReference, keyOf, withMeta } from "../../machinery/meta.ts";
import { failure, forbidden, statusResponse } from "../../machinery/status.ts";
import { timeOf } from "../../machinery/time.ts";
import { Drill } from "../testing/drill.ts";
import { deployment as deploymentOf, inPhase, replicaSet, template } from "../testing/objects.ts";
import { changeSpec, converge } from "../testing/surroundings.ts";
import { deployment } from "./index.ts";
import { newReplicas, resolveFenceposts } from "./replicas.ts";
import { reconcileOld } from "./rolling.ts";

const KEY = "default/web";
const SECOND = 1_000_000;

type DeploymentDrill = ReturnType<typeof drillOf>;

function drillOf(spec: Partial<Deployment["spec"]> = {}) {
  const drill = new Drill(deployment);
  drill.api.put(deploymentOf("web", spec));
  return drill;
}

const change = (drill: DeploymentDrill, spec: Partial<Deployment["spec"]>): void =>
  changeSpec<Deployment>(drill, "deployments", KEY, spec);
const sets = (drill: DeploymentDrill): readonly ReplicaSet[] => drill.api.list<ReplicaSet>("replicasets");
const setOf = (drill: DeploymentDrill, image: string): ReplicaSet =>
  sets(drill).find(({ spec }) => spec.template.spec.containers[0]!.image === image)!;
const size = (drill: DeploymentDrill, image: string): number => setOf(drill, image).spec.replicas!;
const current = (drill: DeploymentDrill): Deployment => drill.api.get<Deployment>("deployments", KEY)!;
const condition = (drill: DeploymentDrill, type: string) =>
  current(drill).status!.conditions!.find((one) => one.type === type);

/** What the controller of sets would report: so many of each are there and available. */
function report(drill: DeploymentDrill, image: string, replicas: number, available = replicas): void {
  drill.api.edit<ReplicaSet>("replicasets", keyOf(setOf(drill, image)), (set) => ({
    ...set,
    status: {
      replicas,
      readyReplicas: available,
      availableReplicas: available,
      observedGeneration: set.metadata.generation!,
    },
  }));
}

/** All sets have as many pods as they ask for, all available. */
function reportAll(drill: DeploymentDrill): void {
  for (const { spec } of sets(drill)) report(drill, spec.template.spec.containers[0]!.image!, spec.replicas!);
}

const rollOut = (drill: DeploymentDrill): void => converge(drill, () => reportAll(drill), 30);

describe("a first rollout", () => {
  test("creates a ReplicaSet named by hash, with revision 1 and the wanted size", () => {
    const drill = drillOf({ replicas: 4 });
    drill.settle();
    expect(sets(drill)).toHaveLength(1);
    const [set] = sets(drill);
    const hash = set!.metadata.labels!["pod-template-hash"]!;
    expect(set!.metadata.name).toBe(`web-${hash}`);
    expect(set!.metadata.annotations).toMatchObject({
      "deployment.kubernetes.io/revision": "1",
      "deployment.kubernetes.io/desired-replicas": "4",
      "deployment.kubernetes.io/max-replicas": "5",
    });
    expect(set!.spec).toMatchObject({
      replicas: 4,
      selector: { matchLabels: { app: "web", "pod-template-hash": hash } },
      template: { metadata: { labels: { app: "web", "pod-template-hash": hash } } },
    });
    expect(condition(drill, "Available")).toMatchObject({ status: "False", reason: "MinimumReplicasUnavailable" });
  });

  test("is complete when all replicas are available", () => {
    const drill = drillOf({ replicas: 2 });
    drill.settle();
    report(drill, "image:1", 2, 1);
    drill.settle();
    expect(condition(drill, "Progressing")).toMatchObject({ status: "True", reason: "ReplicaSetUpdated" });
    report(drill, "image:1", 2);
    drill.settle();
    expect(condition(drill, "Progressing")).toMatchObject({ status: "True", reason: "NewReplicaSetAvailable" });
    expect(condition(drill, "Available")).toMatchObject({ status: "True" });
    expect(current(drill).status).toMatchObject({
      replicas: 2,
      updatedReplicas: 2,
      availableReplicas: 2,
      observedGeneration: 1,
    });
    drill.requests.length = 0;
    drill.run(KEY);
    expect(drill.requests).toEqual([]);
  });

  test("reports once that its deadline has passed", () => {
    const drill = drillOf({ replicas: 2, progressDeadlineSeconds: 60 });
    drill.settle();
    report(drill, "image:1", 2, 0);
    drill.settle();
    expect(drill.delayed.get(KEY)).toBeLessThanOrEqual(drill.now + 62 * SECOND);
    drill.advance(62 * SECOND);
    drill.settle();
    expect(condition(drill, "Progressing")).toMatchObject({ status: "False", reason: "ProgressDeadlineExceeded" });
    expect(drill.delayed.size).toBe(0);
    report(drill, "image:1", 2);
    drill.settle();
    expect(condition(drill, "Progressing")).toMatchObject({ status: "True", reason: "NewReplicaSetAvailable" });
  });

  test("reports that the ReplicaSet cannot be created, and tries again", () => {
    const drill = drillOf();
    let refusals = 2;
    drill.api.intercept = ({ verb }) =>
      verb === "create" && refusals-- > 0 ? statusResponse(forbidden("replicasets", "", "quota")) : undefined;
    drill.deliver();
    expect(drill.run(KEY)).toMatchObject({ kind: "retry" });
    expect(condition(drill, "Progressing")).toMatchObject({ status: "False", reason: "ReplicaSetCreateError" });
    drill.settle();
    expect(sets(drill)).toHaveLength(1);
  });

  test("does not try again in a namespace that is being deleted", () => {
    const drill = drillOf();
    drill.api.intercept = ({ verb }) =>
      verb === "create"
        ? statusResponse(forbidden("replicasets", "", "ending", [{ reason: "NamespaceTerminating" }]))
        : undefined;
    drill.deliver();
    expect(drill.run(KEY)).toEqual({ kind: "done" });
  });
});

describe("a rolling update", () => {
  test("respects surge and availability at every step, and finishes", () => {
    const drill = drillOf({
      replicas: 10,
      strategy: { type: "RollingUpdate", rollingUpdate: { maxSurge: 3, maxUnavailable: 2 } },
    });
    rollOut(drill);
    change(drill, { template: template("web", "image:2") });
    for (let round = 0; round < 40; round++) {
      drill.settle();
      const total = sets(drill).reduce((sum, { spec }) => sum + spec.replicas!, 0);
      expect(total).toBeLessThanOrEqual(13);
      // One pod at a time becomes available, so that available pods lag behind.
      let available = 0;
      for (const set of sets(drill)) {
        const ready = Math.min(set.spec.replicas!, (set.status?.availableReplicas ?? 0) + 1);
        available += ready;
        report(drill, set.spec.template.spec.containers[0]!.image!, set.spec.replicas!, ready);
      }
      expect(available).toBeGreaterThanOrEqual(8);
    }
    expect([size(drill, "image:1"), size(drill, "image:2")]).toEqual([0, 10]);
    expect(condition(drill, "Progressing")).toMatchObject({ reason: "NewReplicaSetAvailable" });
    expect(setOf(drill, "image:2").metadata.annotations).toMatchObject({ "deployment.kubernetes.io/revision": "2" });
    expect(current(drill).metadata.annotations).toMatchObject({ "deployment.kubernetes.io/revision": "2" });
  });

  test("scales up or down once in each sync", () => {
    const drill = drillOf({
      replicas: 4,
      strategy: { type: "RollingUpdate", rollingUpdate: { maxSurge: 1, maxUnavailable: 1 } },
    });
    rollOut(drill);
    change(drill, { template: template("web", "image:2") });
    drill.settle();
    // 4 old + 1 new, and then one old less: 3 available are enough.
    expect([size(drill, "image:1"), size(drill, "image:2")]).toEqual([3, 2]);
  });

  test("keeps old replicas while new ones are not available", () => {
    const drill = drillOf({
      replicas: 4,
      strategy: { type: "RollingUpdate", rollingUpdate: { maxSurge: 1, maxUnavailable: 0 } },
    });
    rollOut(drill);
    change(drill, { template: template("web", "image:2") });
    drill.settle();
    report(drill, "image:2", 1, 0);
    drill.settle();
    expect([size(drill, "image:1"), size(drill, "image:2")]).toEqual([4, 1]);
    report(drill, "image:2", 1);
    drill.settle();
    expect([size(drill, "image:1"), size(drill, "image:2")]).toEqual([3, 2]);
  });

  test("removes unavailable old replicas first", () => {
    const drill = drillOf({
      replicas: 4,
      strategy: { type: "RollingUpdate", rollingUpdate: { maxSurge: 0, maxUnavailable: 2 } },
    });
    rollOut(drill);
    change(drill, { template: template("web", "image:2") });
    report(drill, "image:1", 4, 2);
    drill.settle();
    expect([size(drill, "image:1"), size(drill, "image:2")]).toEqual([2, 2]);
    expect(drill.notes).toContain("controllers/deployment/unhealthy-scaled-down");
  });

  test("scales nothing if an old set reports more available replicas than it has", () => {
    const web = deploymentOf("web", {
      replicas: 4,
      strategy: { type: "RollingUpdate", rollingUpdate: { maxSurge: 2, maxUnavailable: 2 } },
    });
    const set = (name: string, replicas: number, availableReplicas: number): ReplicaSet => ({
      ...replicaSet(name, { replicas }),
      status: { replicas, availableReplicas },
    });
    const fresh = set("c", 2, 2);
    // "when cleaning up unhealthy replicas, got invalid request to scale down": a was just scaled down from 4 to 2.
    expect(reconcileOld(web, fresh, [set("a", 2, 4), set("b", 2, 1)])).toEqual({
      unhealthy: [],
      healthy: [],
      isStale: true,
    });
    // The unhealthy replicas of a use up what may go, so nobody looks at b, and its old status counts.
    expect(reconcileOld(web, set("c", 0, 0), [set("a", 2, 0), set("b", 2, 4)])).toEqual({
      unhealthy: [{ name: "a", size: 0 }],
      healthy: [{ name: "b", size: 0 }],
      isStale: false,
    });
  });

  test("succeeds even if an old set cannot be scaled down, and does not try again", () => {
    const drill = drillOf({
      replicas: 4,
      strategy: { type: "RollingUpdate", rollingUpdate: { maxSurge: 0, maxUnavailable: 2 } },
    });
    rollOut(drill);
    change(drill, { template: template("web", "image:2") });
    const before = drill.endings.length;
    drill.api.intercept = (request) =>
      request.verb === "update" && request.resource === "replicasets" ? null : undefined;
    drill.settle();
    expect(size(drill, "image:1")).toBe(4);
    expect(drill.notes).toContain("controllers/deployment/scale-down-failed");
    // The sync that makes the new set has a conflict at its second write, and is tried again.
    expect(drill.endings.slice(before).map(({ ending }) => ending.kind)).toEqual(["retry", "done", "after"]);
  });

  test("continues from the existing sets when the template changes again", () => {
    const drill = drillOf({
      replicas: 4,
      strategy: { type: "RollingUpdate", rollingUpdate: { maxSurge: 1, maxUnavailable: 1 } },
    });
    rollOut(drill);
    change(drill, { template: template("web", "image:2") });
    drill.settle();
    change(drill, { template: template("web", "image:3") });
    rollOut(drill);
    expect(["image:1", "image:2", "image:3"].map((image) => size(drill, image))).toEqual([0, 0, 4]);
  });
});

describe("a return to an earlier template", () => {
  test("uses its old set with the next revision, and remembers the previous one", () => {
    const drill = drillOf({ replicas: 2 });
    rollOut(drill);
    change(drill, { template: template("web", "image:2") });
    rollOut(drill);
    change(drill, { template: template("web", "image:1") });
    rollOut(drill);
    expect(sets(drill)).toHaveLength(2);
    expect([size(drill, "image:1"), size(drill, "image:2")]).toEqual([2, 0]);
    expect(setOf(drill, "image:1").metadata.annotations).toMatchObject({
      "deployment.kubernetes.io/revision": "3",
      "deployment.kubernetes.io/revision-history": "1",
    });
  });

  test("keeps only as many old sets as the history limit allows", () => {
    const drill = drillOf({ replicas: 1, revisionHistoryLimit: 2 });
    rollOut(drill);
    for (const number of [2, 3, 4, 5]) {
      change(drill, { template: template("web", `image:${number}`) });
      rollOut(drill);
    }
    expect(
      sets(drill)
        .map(({ spec }) => spec.template.spec.containers[0]!.image)
        .sort(),
    ).toEqual(["image:3", "image:4", "image:5"]);
  });
});

describe("scaling", () => {
  test("of a settled deployment scales its set", () => {
    const drill = drillOf({ replicas: 2 });
    rollOut(drill);
    change(drill, { replicas: 5 });
    drill.settle();
    expect(size(drill, "image:1")).toBe(5);
    expect(sets(drill)[0]!.metadata.annotations).toMatchObject({ "deployment.kubernetes.io/desired-replicas": "5" });
  });

  test("is distributed in proportion during a rollout, the rest to the largest set", () => {
    const drill = drillOf({
      replicas: 10,
      strategy: { type: "RollingUpdate", rollingUpdate: { maxSurge: 3, maxUnavailable: 2 } },
    });
    rollOut(drill);
    change(drill, { template: template("web", "image:2") });
    drill.settle();
    expect([size(drill, "image:1"), size(drill, "image:2")]).toEqual([8, 5]);
    change(drill, { replicas: 15 });
    // The example of the documentation: 5 more; with the surge 18 in all.
    drill.deliver();
    drill.run(KEY);
    expect([size(drill, "image:1"), size(drill, "image:2")]).toEqual([11, 7]);
  });

  test("to nothing", () => {
    const drill = drillOf({ replicas: 3 });
    rollOut(drill);
    change(drill, { replicas: 0 });
    rollOut(drill);
    expect(size(drill, "image:1")).toBe(0);
    expect(condition(drill, "Available")).toMatchObject({ status: "True" });
  });
});

describe("recreate", () => {
  const podOf = (set: ReplicaSet, name: string): Pod => ({
    apiVersion: "v1",
    kind: "Pod",
    metadata: {
      name,
      namespace: "default",
      labels: set.spec.template.metadata!.labels!,
      ownerReferences: [controllerReference(set)],
    },
    spec: set.spec.template.spec,
  });

  test("creates the new set when the last old pod is gone", () => {
    const drill = drillOf({ replicas: 2, strategy: { type: "Recreate" } });
    rollOut(drill);
    const old = setOf(drill, "image:1");
    for (const name of ["a", "b"]) drill.api.put(inPhase(podOf(old, name), "Running", timeOf(drill.wall)));
    drill.settle();
    change(drill, { template: template("web", "image:2") });
    drill.settle();
    expect(sets(drill)).toHaveLength(1);
    expect(size(drill, "image:1")).toBe(0);
    report(drill, "image:1", 0);
    drill.api.remove("pods", "default/a");
    drill.api.edit("pods", "default/b", (pod) => withMeta(pod, { deletionTimestamp: timeOf(drill.wall) }));
    drill.settle();
    expect(sets(drill)).toHaveLength(1);
    drill.api.remove("pods", "default/b");
    drill.settle();
    expect(size(drill, "image:2")).toBe(2);
  });
});

describe("paused", () => {
  test("scales, but does not roll out until it is resumed", () => {
    const drill = drillOf({ replicas: 2 });
    rollOut(drill);
    change(drill, { paused: true, template: template("web", "image:2") });
    drill.settle();
    change(drill, { replicas: 3 });
    drill.settle();
    expect(sets(drill)).toHaveLength(1);
    expect(size(drill, "image:1")).toBe(3);
    change(drill, { paused: false });
    rollOut(drill);
    expect(size(drill, "image:2")).toBe(3);
  });

  test("is recorded, so that the pause does not count for the deadline", () => {
    const drill = drillOf({ replicas: 2 });
    drill.settle();
    change(drill, { paused: true });
    drill.settle();
    expect(condition(drill, "Progressing")).toMatchObject({ status: "Unknown", reason: "DeploymentPaused" });
    change(drill, { paused: false });
    drill.deliver();
    drill.run(KEY);
    expect(condition(drill, "Progressing")).toMatchObject({ reason: "DeploymentResumed" });
  });
});

describe("sets of the same name, orphans, and deletion", () => {
  test("a collision of hashes leads to another name", () => {
    const drill = drillOf({ replicas: 1 });
    drill.settle();
    const [mine] = sets(drill);
    const other = drillOf({ replicas: 1 });
    // A set of somebody else has the name that the deployment's would get.
    other.api.put({
      ...replicaSet("foreign"),
      metadata: { ...replicaSet("foreign").metadata, name: mine!.metadata.name },
    });
    other.settle();
    expect(other.notes).toContain("controllers/deployment/hash-collision");
    expect(current(other).status!.collisionCount).toBe(1);
    expect(sets(other)).toHaveLength(2);
  });

  test("a set that the cache does not show yet is not created twice", () => {
    const drill = drillOf({ replicas: 1 });
    drill.deliver();
    drill.run(KEY);
    drill.deliver("deployments");
    expect(drill.run(KEY)).toMatchObject({ kind: "retry" });
    expect(sets(drill)).toHaveLength(1);
    expect(current(drill).status?.collisionCount).toBeUndefined();
  });

  test("a matching orphan is adopted, and used if it has the template", () => {
    const drill = drillOf({ replicas: 2 });
    const orphan = replicaSet("orphan", {
      replicas: 2,
      selector: { matchLabels: { app: "web" } },
      template: template("web", "image:1"),
    });
    drill.api.put({ ...orphan, metadata: { ...orphan.metadata, labels: { app: "web" } } });
    drill.settle();
    expect(sets(drill)).toHaveLength(1);
    expect(sets(drill)[0]!.metadata.ownerReferences).toMatchObject([{ kind: "Deployment", name: "web" }]);
  });

  test("the revision after that of an adopted set is exact, even above 2^53", () => {
    const drill = drillOf();
    const annotation = "deployment.kubernetes.io/revision";
    const orphan = replicaSet("orphan", {
      selector: { matchLabels: { app: "web" } },
      template: template("web", "old"),
    });
    drill.api.put(withMeta(orphan, { labels: { app: "web" }, annotations: { [annotation]: "3546343826724305832" } }));
    drill.settle();
    for (const { metadata } of [current(drill), setOf(drill, "image:1")])
      expect(metadata.annotations?.[annotation]).toBe("3546343826724305833");
  });

  test("a Deployment that is being deleted only writes its status", () => {
    const drill = drillOf({ replicas: 2 });
    drill.api.edit("deployments", KEY, (one) =>
      withMeta(one, { deletionTimestamp: timeOf(drill.wall), finalizers: ["foregroundDeletion"] }),
    );
    drill.settle();
    expect(sets(drill)).toHaveLength(0);
    expect(current(drill).status).toMatchObject({ observedGeneration: 1 });
  });

  test("after a conflict, the sync starts from the current objects", () => {
    const drill = drillOf({ replicas: 1 });
    drill.deliver();
    drill.api.edit("deployments", KEY, (one) => withMeta(one, { annotations: { a: "b" } }));
    expect(drill.run(KEY)).toMatchObject({ kind: "retry" });
    drill.settle();
    expect(setOf(drill, "image:1").metadata.annotations).toMatchObject({ a: "b" });
  });

  test("a missing answer counts as an error", () => {
    const drill = drillOf({ replicas: 1 });
    drill.deliver();
    drill.sync(KEY);
    expect(drill.answer(null)).toMatchObject({ verb: "update" });
    expect(drill.answer(statusResponse(failure("InternalError", 500, "no")))).toMatchObject({ kind: "retry" });
  });
});

// ---- Kubernetes' own tables

describeWithData("Kubernetes' tables", "kubernetes", (data) => {
  const table = (name: string) => data.json<{ readonly cases: readonly Record<string, never>[] }>(name);
  const fenceposts = table("deployment_resolve_fenceposts.json").cases as unknown as readonly {
    readonly name: string;
    readonly maxSurge: IntOrString | null;
    readonly maxUnavailable: IntOrString | null;
    readonly desired: number;
    readonly expect: Record<string, unknown>;
  }[];
  test.each(fenceposts)("ResolveFenceposts: $name", ({ maxSurge, maxUnavailable, desired, expect: expected }) => {
    if (expected["error"] === true) return;
    const [surge, unavailable] = resolveFenceposts(maxSurge ?? 0, maxUnavailable ?? 0, desired);
    expect({ surge, unavailable }).toEqual(expected);
  });

  const sizes = table("deployment_new_rs_replicas.json").cases as unknown as readonly {
    readonly name: string;
    readonly strategy: "RollingUpdate" | "Recreate";
    readonly deploymentReplicas: number;
    readonly maxSurge: number;
    readonly maxUnavailable: number;
    readonly oldReplicaSets: readonly number[];
    readonly newReplicaSet: number;
    readonly expect: { readonly newReplicas: number };
  }[];
  test.each(sizes)("NewRSNewReplicas: $name", (row) => {
    const one = deploymentOf("web", {
      replicas: row.deploymentReplicas,
      strategy:
        row.strategy === "Recreate"
          ? { type: "Recreate" }
          : { type: "RollingUpdate", rollingUpdate: { maxSurge: row.maxSurge, maxUnavailable: row.maxUnavailable } },
    });
    const all = row.oldReplicaSets.map((replicas, at) => replicaSet(`old-${at}`, { replicas }));
    expect(newReplicas(one, row.newReplicaSet, all)).toBe(row.expect.newReplicas);
  });
});
