import { describe, expect, test } from "vitest";
import { describeWithData } from "../../../test/data.ts";
import type { Deployment, IntOrString, Pod, ReplicaSet } from "../../machinery/kinds/index.ts";
import { controllerReference, keyOf, withMeta } from "../../machinery/meta.ts";
import { failure, forbidden, statusResponse } from "../../machinery/status.ts";
import { timeOf } from "../../machinery/time.ts";
import { ControllerHarness } from "../testing/harness.ts";
import { deployment as deploymentOf, inPhase, replicaSet, template } from "../testing/objects.ts";
import { changeSpec, converge } from "../testing/surroundings.ts";
import { deployment } from "./index.ts";
import { newReplicas, resolveFenceposts } from "./replicas.ts";
import { reconcileOld } from "./rolling.ts";

const KEY = "default/web";
const SECOND = 1_000_000;

type DeploymentHarness = ReturnType<typeof createHarness>;

function createHarness(spec: Partial<Deployment["spec"]> = {}) {
  const harness = new ControllerHarness(deployment);
  harness.api.put(deploymentOf("web", spec));
  return harness;
}

const change = (harness: DeploymentHarness, spec: Partial<Deployment["spec"]>): void =>
  changeSpec<Deployment>(harness, "deployments", KEY, spec);
const sets = (harness: DeploymentHarness): readonly ReplicaSet[] => harness.api.list<ReplicaSet>("replicasets");
const setOf = (harness: DeploymentHarness, image: string): ReplicaSet =>
  sets(harness).find(({ spec }) => spec.template.spec.containers[0]!.image === image)!;
const size = (harness: DeploymentHarness, image: string): number => setOf(harness, image).spec.replicas!;
const current = (harness: DeploymentHarness): Deployment => harness.api.get<Deployment>("deployments", KEY)!;
const condition = (harness: DeploymentHarness, type: string) =>
  current(harness).status!.conditions!.find((one) => one.type === type);

/** What the controller of sets would report: so many of each are there and available. */
function report(harness: DeploymentHarness, image: string, replicas: number, available = replicas): void {
  harness.api.edit<ReplicaSet>("replicasets", keyOf(setOf(harness, image)), (set) => ({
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
function reportAll(harness: DeploymentHarness): void {
  for (const { spec } of sets(harness)) report(harness, spec.template.spec.containers[0]!.image!, spec.replicas!);
}

const rollOut = (harness: DeploymentHarness): void => converge(harness, () => reportAll(harness), 30);

describe("a first rollout", () => {
  test("creates a ReplicaSet named by hash, with revision 1 and the wanted size", () => {
    const harness = createHarness({ replicas: 4 });
    harness.settle();
    expect(sets(harness)).toHaveLength(1);
    const [set] = sets(harness);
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
    expect(condition(harness, "Available")).toMatchObject({ status: "False", reason: "MinimumReplicasUnavailable" });
  });

  test("is complete when all replicas are available", () => {
    const harness = createHarness({ replicas: 2 });
    harness.settle();
    report(harness, "image:1", 2, 1);
    harness.settle();
    expect(condition(harness, "Progressing")).toMatchObject({ status: "True", reason: "ReplicaSetUpdated" });
    report(harness, "image:1", 2);
    harness.settle();
    expect(condition(harness, "Progressing")).toMatchObject({ status: "True", reason: "NewReplicaSetAvailable" });
    expect(condition(harness, "Available")).toMatchObject({ status: "True" });
    expect(current(harness).status).toMatchObject({
      replicas: 2,
      updatedReplicas: 2,
      availableReplicas: 2,
      observedGeneration: 1,
    });
    harness.requests.length = 0;
    harness.run(KEY);
    expect(harness.requests).toEqual([]);
  });

  test("reports once that its deadline has passed", () => {
    const harness = createHarness({ replicas: 2, progressDeadlineSeconds: 60 });
    harness.settle();
    report(harness, "image:1", 2, 0);
    harness.settle();
    expect(harness.delayed.get(KEY)).toBeLessThanOrEqual(harness.now + 62 * SECOND);
    harness.advance(62 * SECOND);
    harness.settle();
    expect(condition(harness, "Progressing")).toMatchObject({ status: "False", reason: "ProgressDeadlineExceeded" });
    expect(harness.delayed.size).toBe(0);
    report(harness, "image:1", 2);
    harness.settle();
    expect(condition(harness, "Progressing")).toMatchObject({ status: "True", reason: "NewReplicaSetAvailable" });
  });

  test("reports that the ReplicaSet cannot be created, and tries again", () => {
    const harness = createHarness();
    let refusals = 2;
    harness.api.intercept = ({ verb }) =>
      verb === "create" && refusals-- > 0 ? statusResponse(forbidden("replicasets", "", "quota")) : undefined;
    harness.deliver();
    expect(harness.run(KEY)).toMatchObject({ kind: "retry" });
    expect(condition(harness, "Progressing")).toMatchObject({ status: "False", reason: "ReplicaSetCreateError" });
    harness.settle();
    expect(sets(harness)).toHaveLength(1);
  });

  test("does not try again in a namespace that is being deleted", () => {
    const harness = createHarness();
    harness.api.intercept = ({ verb }) =>
      verb === "create"
        ? statusResponse(forbidden("replicasets", "", "ending", [{ reason: "NamespaceTerminating" }]))
        : undefined;
    harness.deliver();
    expect(harness.run(KEY)).toEqual({ kind: "done" });
  });
});

describe("a rolling update", () => {
  test("respects surge and availability at every step, and finishes", () => {
    const harness = createHarness({
      replicas: 10,
      strategy: { type: "RollingUpdate", rollingUpdate: { maxSurge: 3, maxUnavailable: 2 } },
    });
    rollOut(harness);
    change(harness, { template: template("web", "image:2") });
    for (let round = 0; round < 40; round++) {
      harness.settle();
      const total = sets(harness).reduce((sum, { spec }) => sum + spec.replicas!, 0);
      expect(total).toBeLessThanOrEqual(13);
      // One pod at a time becomes available, so that available pods lag behind.
      let available = 0;
      for (const set of sets(harness)) {
        const ready = Math.min(set.spec.replicas!, (set.status?.availableReplicas ?? 0) + 1);
        available += ready;
        report(harness, set.spec.template.spec.containers[0]!.image!, set.spec.replicas!, ready);
      }
      expect(available).toBeGreaterThanOrEqual(8);
    }
    expect([size(harness, "image:1"), size(harness, "image:2")]).toEqual([0, 10]);
    expect(condition(harness, "Progressing")).toMatchObject({ reason: "NewReplicaSetAvailable" });
    expect(setOf(harness, "image:2").metadata.annotations).toMatchObject({ "deployment.kubernetes.io/revision": "2" });
    expect(current(harness).metadata.annotations).toMatchObject({ "deployment.kubernetes.io/revision": "2" });
  });

  test("scales up or down once in each sync", () => {
    const harness = createHarness({
      replicas: 4,
      strategy: { type: "RollingUpdate", rollingUpdate: { maxSurge: 1, maxUnavailable: 1 } },
    });
    rollOut(harness);
    change(harness, { template: template("web", "image:2") });
    harness.settle();
    // 4 old + 1 new, and then one old less: 3 available are enough.
    expect([size(harness, "image:1"), size(harness, "image:2")]).toEqual([3, 2]);
  });

  test("keeps old replicas while new ones are not available", () => {
    const harness = createHarness({
      replicas: 4,
      strategy: { type: "RollingUpdate", rollingUpdate: { maxSurge: 1, maxUnavailable: 0 } },
    });
    rollOut(harness);
    change(harness, { template: template("web", "image:2") });
    harness.settle();
    report(harness, "image:2", 1, 0);
    harness.settle();
    expect([size(harness, "image:1"), size(harness, "image:2")]).toEqual([4, 1]);
    report(harness, "image:2", 1);
    harness.settle();
    expect([size(harness, "image:1"), size(harness, "image:2")]).toEqual([3, 2]);
  });

  test("removes unavailable old replicas first", () => {
    const harness = createHarness({
      replicas: 4,
      strategy: { type: "RollingUpdate", rollingUpdate: { maxSurge: 0, maxUnavailable: 2 } },
    });
    rollOut(harness);
    change(harness, { template: template("web", "image:2") });
    report(harness, "image:1", 4, 2);
    harness.settle();
    expect([size(harness, "image:1"), size(harness, "image:2")]).toEqual([2, 2]);
    expect(harness.notes).toContain("controllers/deployment/unhealthy-scaled-down");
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
    const harness = createHarness({
      replicas: 4,
      strategy: { type: "RollingUpdate", rollingUpdate: { maxSurge: 0, maxUnavailable: 2 } },
    });
    rollOut(harness);
    change(harness, { template: template("web", "image:2") });
    const before = harness.endings.length;
    harness.api.intercept = (request) =>
      request.verb === "update" && request.resource === "replicasets" ? null : undefined;
    harness.settle();
    expect(size(harness, "image:1")).toBe(4);
    expect(harness.notes).toContain("controllers/deployment/scale-down-failed");
    // The sync that makes the new set has a conflict at its second write, and is tried again.
    expect(harness.endings.slice(before).map(({ ending }) => ending.kind)).toEqual(["retry", "done", "after"]);
  });

  test("continues from the existing sets when the template changes again", () => {
    const harness = createHarness({
      replicas: 4,
      strategy: { type: "RollingUpdate", rollingUpdate: { maxSurge: 1, maxUnavailable: 1 } },
    });
    rollOut(harness);
    change(harness, { template: template("web", "image:2") });
    harness.settle();
    change(harness, { template: template("web", "image:3") });
    rollOut(harness);
    expect(["image:1", "image:2", "image:3"].map((image) => size(harness, image))).toEqual([0, 0, 4]);
  });
});

describe("a return to an earlier template", () => {
  test("uses its old set with the next revision, and remembers the previous one", () => {
    const harness = createHarness({ replicas: 2 });
    rollOut(harness);
    change(harness, { template: template("web", "image:2") });
    rollOut(harness);
    change(harness, { template: template("web", "image:1") });
    rollOut(harness);
    expect(sets(harness)).toHaveLength(2);
    expect([size(harness, "image:1"), size(harness, "image:2")]).toEqual([2, 0]);
    expect(setOf(harness, "image:1").metadata.annotations).toMatchObject({
      "deployment.kubernetes.io/revision": "3",
      "deployment.kubernetes.io/revision-history": "1",
    });
  });

  test("keeps only as many old sets as the history limit allows", () => {
    const harness = createHarness({ replicas: 1, revisionHistoryLimit: 2 });
    rollOut(harness);
    for (const number of [2, 3, 4, 5]) {
      change(harness, { template: template("web", `image:${number}`) });
      rollOut(harness);
    }
    expect(
      sets(harness)
        .map(({ spec }) => spec.template.spec.containers[0]!.image)
        .sort(),
    ).toEqual(["image:3", "image:4", "image:5"]);
  });
});

describe("scaling", () => {
  test("of a settled deployment scales its set", () => {
    const harness = createHarness({ replicas: 2 });
    rollOut(harness);
    change(harness, { replicas: 5 });
    harness.settle();
    expect(size(harness, "image:1")).toBe(5);
    expect(sets(harness)[0]!.metadata.annotations).toMatchObject({ "deployment.kubernetes.io/desired-replicas": "5" });
  });

  test("is distributed in proportion during a rollout, the rest to the largest set", () => {
    const harness = createHarness({
      replicas: 10,
      strategy: { type: "RollingUpdate", rollingUpdate: { maxSurge: 3, maxUnavailable: 2 } },
    });
    rollOut(harness);
    change(harness, { template: template("web", "image:2") });
    harness.settle();
    expect([size(harness, "image:1"), size(harness, "image:2")]).toEqual([8, 5]);
    change(harness, { replicas: 15 });
    // The example of the documentation: 5 more; with the surge 18 in all.
    harness.deliver();
    harness.run(KEY);
    expect([size(harness, "image:1"), size(harness, "image:2")]).toEqual([11, 7]);
  });

  test("to nothing", () => {
    const harness = createHarness({ replicas: 3 });
    rollOut(harness);
    change(harness, { replicas: 0 });
    rollOut(harness);
    expect(size(harness, "image:1")).toBe(0);
    expect(condition(harness, "Available")).toMatchObject({ status: "True" });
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
    const harness = createHarness({ replicas: 2, strategy: { type: "Recreate" } });
    rollOut(harness);
    const old = setOf(harness, "image:1");
    for (const name of ["a", "b"]) harness.api.put(inPhase(podOf(old, name), "Running", timeOf(harness.wall)));
    harness.settle();
    change(harness, { template: template("web", "image:2") });
    harness.settle();
    expect(sets(harness)).toHaveLength(1);
    expect(size(harness, "image:1")).toBe(0);
    report(harness, "image:1", 0);
    harness.api.remove("pods", "default/a");
    harness.api.edit("pods", "default/b", (pod) => withMeta(pod, { deletionTimestamp: timeOf(harness.wall) }));
    harness.settle();
    expect(sets(harness)).toHaveLength(1);
    harness.api.remove("pods", "default/b");
    harness.settle();
    expect(size(harness, "image:2")).toBe(2);
  });

  test("reads the old pods before it records that it was resumed", () => {
    const harness = createHarness({ replicas: 0, strategy: { type: "Recreate" } });
    rollOut(harness);
    const pod = harness.api.put(podOf(setOf(harness, "image:1"), "a"));
    change(harness, { paused: true, template: template("web", "image:2") });
    harness.settle();
    change(harness, { paused: false });
    harness.deliver();
    const resumption = harness.sync(KEY);
    harness.hide(pod);
    expect(harness.answer(harness.api.call(resumption as never))).not.toMatchObject({ verb: "create" });
  });
});

describe("paused", () => {
  test("scales, but does not roll out until it is resumed", () => {
    const harness = createHarness({ replicas: 2 });
    rollOut(harness);
    change(harness, { paused: true, template: template("web", "image:2") });
    harness.settle();
    change(harness, { replicas: 3 });
    harness.settle();
    expect(sets(harness)).toHaveLength(1);
    expect(size(harness, "image:1")).toBe(3);
    change(harness, { paused: false });
    rollOut(harness);
    expect(size(harness, "image:2")).toBe(3);
  });

  test("is recorded, so that the pause does not count for the deadline", () => {
    const harness = createHarness({ replicas: 2 });
    harness.settle();
    change(harness, { paused: true });
    harness.settle();
    expect(condition(harness, "Progressing")).toMatchObject({ status: "Unknown", reason: "DeploymentPaused" });
    change(harness, { paused: false });
    harness.deliver();
    harness.run(KEY);
    expect(condition(harness, "Progressing")).toMatchObject({ reason: "DeploymentResumed" });
  });
});

describe("sets of the same name, orphans, and deletion", () => {
  test("a collision of hashes leads to another name", () => {
    const harness = createHarness({ replicas: 1 });
    harness.settle();
    const [mine] = sets(harness);
    const other = createHarness({ replicas: 1 });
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
    const harness = createHarness({ replicas: 1 });
    harness.deliver();
    harness.run(KEY);
    harness.deliver("deployments");
    expect(harness.run(KEY)).toMatchObject({ kind: "retry" });
    expect(sets(harness)).toHaveLength(1);
    expect(current(harness).status?.collisionCount).toBeUndefined();
  });

  test("a matching orphan is adopted, and used if it has the template", () => {
    const harness = createHarness({ replicas: 2 });
    const orphan = replicaSet("orphan", {
      replicas: 2,
      selector: { matchLabels: { app: "web" } },
      template: template("web", "image:1"),
    });
    harness.api.put({ ...orphan, metadata: { ...orphan.metadata, labels: { app: "web" } } });
    harness.settle();
    expect(sets(harness)).toHaveLength(1);
    expect(sets(harness)[0]!.metadata.ownerReferences).toMatchObject([{ kind: "Deployment", name: "web" }]);
  });

  test("the revision after that of an adopted set is exact, even above 2^53", () => {
    const harness = createHarness();
    const annotation = "deployment.kubernetes.io/revision";
    const orphan = replicaSet("orphan", {
      selector: { matchLabels: { app: "web" } },
      template: template("web", "old"),
    });
    harness.api.put(withMeta(orphan, { labels: { app: "web" }, annotations: { [annotation]: "3546343826724305832" } }));
    harness.settle();
    for (const { metadata } of [current(harness), setOf(harness, "image:1")])
      expect(metadata.annotations?.[annotation]).toBe("3546343826724305833");
  });

  test("a Deployment that is being deleted only writes its status", () => {
    const harness = createHarness({ replicas: 2 });
    harness.api.edit("deployments", KEY, (one) =>
      withMeta(one, { deletionTimestamp: timeOf(harness.wall), finalizers: ["foregroundDeletion"] }),
    );
    harness.settle();
    expect(sets(harness)).toHaveLength(0);
    expect(current(harness).status).toMatchObject({ observedGeneration: 1 });
  });

  test("after a conflict, the sync starts from the current objects", () => {
    const harness = createHarness({ replicas: 1 });
    harness.deliver();
    harness.api.edit("deployments", KEY, (one) => withMeta(one, { annotations: { a: "b" } }));
    expect(harness.run(KEY)).toMatchObject({ kind: "retry" });
    harness.settle();
    expect(setOf(harness, "image:1").metadata.annotations).toMatchObject({ a: "b" });
  });

  test("a missing answer counts as an error", () => {
    const harness = createHarness({ replicas: 1 });
    harness.deliver();
    harness.sync(KEY);
    expect(harness.answer(null)).toMatchObject({ verb: "update" });
    expect(harness.answer(statusResponse(failure("InternalError", 500, "no")))).toMatchObject({ kind: "retry" });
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

describe("with two old sets", () => {
  /** Returns a paused Deployment with the third template, whose old sets have one replica each and these statuses. */
  function paused(...statuses: readonly object[]): DeploymentHarness {
    const rollingUpdate = { maxSurge: 0, maxUnavailable: 1 };
    const harness = createHarness({ replicas: 2, paused: true, strategy: { type: "RollingUpdate", rollingUpdate } });
    const ownerReferences = [controllerReference(current(harness))];
    for (const [at, status] of statuses.entries()) {
      const set = replicaSet(`old-${at}`, { replicas: 1, template: template("web", `old:${at}`) });
      harness.api.put({ ...withMeta(set, { ownerReferences, labels: { app: "web" } }), status } as ReplicaSet);
    }
    harness.settle();
    return harness;
  }

  test("terminating pods are summed only if each synced set reports them", () => {
    const total = (other: object) => current(paused({ terminatingReplicas: 1 }, other)).status!.terminatingReplicas;
    expect(total({ observedGeneration: 1, terminatingReplicas: 2 })).toBe(3);
    expect(total({})).toBe(1);
    expect(total({ observedGeneration: 1 })).toBeUndefined();
  });

  test("a sum of 0 is written when it becomes known", () => {
    const harness = paused({ observedGeneration: 1 });
    expect(current(harness).status).not.toHaveProperty("terminatingReplicas");
    harness.api.edit<ReplicaSet>("replicasets", "default/old-0", (set) => ({
      ...set,
      status: { ...set.status!, terminatingReplicas: 0 },
    }));
    harness.settle();
    expect(current(harness).status!.terminatingReplicas).toBe(0);
  });

  test("scaling that adds no replica annotates the newest old set first", () => {
    const written = paused({}, {}).requests.flatMap((one) =>
      one.verb === "update" && one.resource === "replicasets" ? [one.object.metadata.name] : [],
    );
    expect(written).toEqual(["old-1", "old-0"]);
  });
});

test("a Deployment that is being deleted updates its new set only once in a sync", () => {
  const harness = createHarness();
  harness.settle();
  const { spec, ...rest } = withMeta(current(harness), { deletionTimestamp: timeOf(harness.wall) });
  harness.show({ ...rest, spec: { ...spec, minReadySeconds: 5 } } as Deployment);
  harness.requests.length = 0;
  harness.run(KEY);
  expect(harness.requests.filter(({ resource }) => resource === "replicasets")).toHaveLength(1);
});
