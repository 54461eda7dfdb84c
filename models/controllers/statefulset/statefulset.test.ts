import { describe, expect, test } from "vitest";
import type { ApiResponse } from "../../machinery/api.ts";
import type { PersistentVolumeClaim, Pod, StatefulSet } from "../../machinery/kinds/index.ts";
import { controllerReference, isDeleting, keyOf, withMeta } from "../../machinery/meta.ts";
import { failure, notFound, objectResponse, statusResponse } from "../../machinery/status.ts";
import { timeOf } from "../../machinery/time.ts";
import { ControllerHarness } from "../testing/harness.ts";
import { inPhase, onNode, statefulSet, template } from "../testing/objects.ts";
import { changeSpec, converge, imagesOf, kubelets, podsOf, revisionsOf } from "../testing/surroundings.ts";
import { type StatefulSetConfig, statefulset } from "./index.ts";

const KEY = "default/db";

type SetHarness = ReturnType<typeof createHarness>;

function createHarness(spec: Partial<StatefulSet["spec"]> = {}, config: Partial<StatefulSetConfig> = {}) {
  const harness = new ControllerHarness(statefulset, config);
  harness.api.put(statefulSet("db", spec));
  return harness;
}

const withClaims: Partial<StatefulSet["spec"]> = {
  volumeClaimTemplates: [{ metadata: { name: "data" }, spec: { accessModes: ["ReadWriteOnce"] } }],
};

const names = (harness: SetHarness): string[] => podsOf(harness).map(({ metadata }) => metadata.name);
const current = (harness: SetHarness): StatefulSet => harness.api.get<StatefulSet>("statefulsets", KEY)!;
const pod = (harness: SetHarness, name: string): Pod => harness.api.get<Pod>("pods", `default/${name}`)!;
const change = (harness: SetHarness, spec: Partial<StatefulSet["spec"]>): void =>
  changeSpec<StatefulSet>(harness, "statefulsets", KEY, spec);
const settle = (harness: SetHarness, rounds = 20): void => converge(harness, () => kubelets(harness), rounds);

/** A pod runs, ready or not. */
function run(harness: SetHarness, name: string, isReady = true): void {
  harness.api.edit<Pod>("pods", `default/${name}`, (one) =>
    inPhase(onNode(one, "node-1"), "Running", timeOf(harness.wall), isReady),
  );
}

describe("ordered pods", () => {
  test("are created one after the other, each when all before it are running and ready", () => {
    const harness = createHarness({ replicas: 3 });
    harness.settle();
    expect(names(harness)).toEqual(["db-0"]);
    run(harness, "db-0", false);
    harness.settle();
    expect(names(harness)).toEqual(["db-0"]);
    run(harness, "db-0");
    harness.settle();
    expect(names(harness)).toEqual(["db-0", "db-1"]);
    settle(harness);
    expect(current(harness).status).toMatchObject({
      replicas: 3,
      readyReplicas: 3,
      availableReplicas: 3,
      currentReplicas: 3,
    });
    harness.requests.length = 0;
    harness.run(KEY);
    expect(harness.requests).toEqual([]);
  });

  test("have an identity: name, labels, host name, revision, owner", () => {
    const harness = createHarness({ replicas: 1, ordinals: { start: 3 } });
    harness.settle();
    expect(pod(harness, "db-3")).toMatchObject({
      metadata: {
        labels: {
          app: "db",
          "statefulset.kubernetes.io/pod-name": "db-3",
          "apps.kubernetes.io/pod-index": "3",
          "controller-revision-hash": current(harness).status!.updateRevision,
        },
        ownerReferences: [{ kind: "StatefulSet", name: "db", controller: true }],
      },
      spec: { hostname: "db-3", subdomain: "db" },
    });
    expect(pod(harness, "db-3").metadata.generateName).toBe("db-");
  });

  test("have no subdomain if the set has no service, whatever the template says", () => {
    const { metadata, spec } = template("db");
    const { serviceName: _serviceName, ...rest } = statefulSet("db", { replicas: 1 }).spec;
    const harness = new ControllerHarness(statefulset, {});
    harness.api.put({
      ...statefulSet("db"),
      spec: { ...rest, template: { metadata, spec: { ...spec, subdomain: "other" } } },
    } as StatefulSet);
    harness.settle();
    expect(pod(harness, "db-0").spec.subdomain).toBeUndefined();
  });

  test("are deleted from the highest ordinal, one at a time, while all others are healthy", () => {
    const harness = createHarness({ replicas: 3 });
    settle(harness);
    change(harness, { replicas: 1 });
    harness.settle();
    expect(
      podsOf(harness)
        .filter(isDeleting)
        .map(({ metadata }) => metadata.name),
    ).toEqual(["db-2"]);
    harness.api.remove("pods", "default/db-2");
    run(harness, "db-0", false);
    harness.settle();
    expect(podsOf(harness).filter(isDeleting)).toEqual([]);
    run(harness, "db-0");
    harness.settle();
    expect(
      podsOf(harness)
        .filter(isDeleting)
        .map(({ metadata }) => metadata.name),
    ).toEqual(["db-1"]);
    settle(harness);
    expect(names(harness)).toEqual(["db-0"]);
  });

  test("are deleted when they have finished, and created again when they are gone", () => {
    const harness = createHarness({ replicas: 2, ...withClaims });
    settle(harness);
    const before = pod(harness, "db-0").metadata.uid;
    harness.api.edit<Pod>("pods", "default/db-0", (one) => inPhase(one, "Failed", timeOf(harness.wall)));
    harness.settle();
    expect(pod(harness, "db-0").metadata.uid).not.toBe(before);
    expect(harness.notes).toContain("controllers/statefulset/terminal-pod-deleted");
  });

  test("wait while one of them is being deleted", () => {
    const harness = createHarness({ replicas: 2 });
    harness.settle();
    run(harness, "db-0");
    harness.api.edit("pods", "default/db-0", (one) => withMeta(one, { deletionTimestamp: timeOf(harness.wall) }));
    harness.settle();
    expect(names(harness)).toEqual(["db-0"]);
    expect(harness.notes).toContain("controllers/statefulset/waits-for-termination");
  });

  test("wait until the previous one has been ready for minReadySeconds", () => {
    const harness = createHarness({ replicas: 2, minReadySeconds: 10 });
    harness.settle();
    run(harness, "db-0");
    harness.settle();
    expect(names(harness)).toEqual(["db-0"]);
    harness.advance(11_000_000);
    harness.settle();
    expect(names(harness)).toEqual(["db-0", "db-1"]);
  });
});

describe("parallel pods", () => {
  test("are created and deleted together", () => {
    const harness = createHarness({ replicas: 4, podManagementPolicy: "Parallel" });
    harness.settle();
    expect(names(harness)).toEqual(["db-0", "db-1", "db-2", "db-3"]);
    settle(harness);
    change(harness, { replicas: 1 });
    harness.settle();
    expect(podsOf(harness).filter(isDeleting)).toHaveLength(3);
  });
});

describe("updates", () => {
  test("go from the highest ordinal down, with one pod unavailable at a time", () => {
    const harness = createHarness({ replicas: 3 });
    settle(harness);
    const order: string[] = [];
    change(harness, { template: template("db", "image:2") });
    for (let round = 0; round < 12; round++) {
      harness.settle();
      const leaving = podsOf(harness)
        .filter(isDeleting)
        .map(({ metadata }) => metadata.name);
      expect(leaving.length).toBeLessThanOrEqual(1);
      order.push(...leaving);
      kubelets(harness);
    }
    expect(order).toEqual(["db-2", "db-1", "db-0"]);
    expect(imagesOf(harness)).toEqual(["image:2", "image:2", "image:2"]);
    const { status } = current(harness);
    expect(status!.currentRevision).toBe(status!.updateRevision);
    expect(status).toMatchObject({ currentReplicas: 3, updatedReplicas: 3 });
  });

  test("stop at the partition, below which missing pods get the old revision", () => {
    const harness = createHarness({
      replicas: 3,
      updateStrategy: { type: "RollingUpdate", rollingUpdate: { partition: 2 } },
    });
    settle(harness);
    change(harness, { template: template("db", "image:2") });
    settle(harness);
    expect(imagesOf(harness)).toEqual(["image:1", "image:1", "image:2"]);
    harness.api.remove("pods", "default/db-0");
    settle(harness);
    expect(imagesOf(harness)).toEqual(["image:1", "image:1", "image:2"]);
    expect(current(harness).status!.currentRevision).not.toBe(current(harness).status!.updateRevision);
  });

  test("give the new revision to a pod that is deleted meanwhile", () => {
    const harness = createHarness({ replicas: 3 });
    settle(harness);
    change(harness, { template: template("db", "image:2") });
    harness.settle();
    harness.api.remove("pods", "default/db-0");
    harness.settle();
    expect(pod(harness, "db-0").spec.containers[0]!.image).toBe("image:2");
  });

  test("of a Parallel set without rollingUpdate delete the outdated pod that the same sync has created", () => {
    const updateStrategy = { type: "RollingUpdate" } as const;
    const harness = createHarness({ replicas: 1, podManagementPolicy: "Parallel", updateStrategy });
    settle(harness);
    harness.api.remove("pods", "default/db-0");
    change(harness, { template: template("db", "image:2") });
    harness.deliver();
    harness.requests.length = 0;
    harness.run(KEY);
    const ofPods = harness.requests.filter(({ resource }) => resource === "pods");
    expect(ofPods.map(({ verb }) => verb)).toEqual(["create", "delete"]);
  });

  test("wait until pods are deleted, if the strategy is OnDelete", () => {
    const harness = createHarness({ replicas: 2, updateStrategy: { type: "OnDelete" } });
    settle(harness);
    change(harness, { template: template("db", "image:2") });
    settle(harness);
    expect(imagesOf(harness)).toEqual(["image:1", "image:1"]);
    harness.api.remove("pods", "default/db-1");
    settle(harness);
    expect(imagesOf(harness)).toEqual(["image:1", "image:2"]);
  });

  test.each([
    [true, ["db-2", "db-3"]],
    [false, ["db-3"]],
  ] as const)(
    "as many at once as maxUnavailable allows, if the feature gate is on: %s",
    (allowsMaxUnavailable, going) => {
      const spec = {
        replicas: 4,
        updateStrategy: { type: "RollingUpdate", rollingUpdate: { partition: 0, maxUnavailable: 2 } },
      } as const;
      const harness = createHarness(spec, { allowsMaxUnavailable });
      settle(harness);
      change(harness, { template: template("db", "image:2") });
      harness.settle();
      expect(
        podsOf(harness)
          .filter(isDeleting)
          .map(({ metadata }) => metadata.name),
      ).toEqual(going);
      settle(harness);
      expect(new Set(imagesOf(harness))).toEqual(new Set(["image:2"]));
    },
  );

  test("wait for a broken revision for ever, or replace it with the setting (kubernetes#67250)", () => {
    for (const replacesBrokenPods of [false, true]) {
      const harness = createHarness({ replicas: 2 }, { replacesBrokenPods });
      settle(harness);
      change(harness, { template: template("db", "broken") });
      harness.settle();
      harness.api.remove("pods", "default/db-1");
      harness.settle();
      run(harness, "db-1", false);
      harness.settle();
      change(harness, { template: template("db", "image:1") });
      harness.settle();
      kubelets(harness);
      settle(harness);
      expect(imagesOf(harness)).toEqual(replacesBrokenPods ? ["image:1", "image:1"] : ["image:1", "broken"]);
    }
  });
});

describe("revisions", () => {
  test("an earlier template gets its old revision under a new number", () => {
    const harness = createHarness({ replicas: 1 });
    settle(harness);
    change(harness, { template: template("db", "image:2") });
    settle(harness);
    change(harness, { template: template("db", "image:1") });
    settle(harness);
    expect(revisionsOf(harness)).toHaveLength(2);
    expect(
      revisionsOf(harness)
        .map(({ revision }) => revision)
        .sort(),
    ).toEqual([2, 3]);
  });

  test("a terminating orphan is adopted, and one that appears meanwhile is used without an adoption", () => {
    const harness = createHarness({ replicas: 0 });
    harness.settle();
    const orphan = withMeta(revisionsOf(harness)[0]!, { ownerReferences: [] });
    change(harness, { template: template("db", "image:2") });
    harness.deliver();
    harness.show(withMeta(orphan, { deletionTimestamp: timeOf(harness.wall) }));
    expect(harness.sync(KEY)).toMatchObject({ verb: "get" });
    expect(harness.answer(objectResponse(current(harness)))).toMatchObject({ verb: "patch" });
    harness.show({ ...withMeta(orphan, { name: "late", uid: "late" }), revision: 7 } as typeof orphan);
    expect(harness.answer(objectResponse(orphan))).toMatchObject({ verb: "create", object: { revision: 8 } });
  });

  test("only as many unused revisions stay as the limit allows", () => {
    const harness = createHarness({ replicas: 1, revisionHistoryLimit: 1 });
    for (const number of [1, 2, 3, 4]) {
      change(harness, { template: template("db", `image:${number}`) });
      settle(harness);
    }
    expect(
      revisionsOf(harness)
        .map(({ revision }) => revision)
        .sort(),
    ).toEqual([3, 4]);
  });

  test("a taken name with other content counts as a collision", () => {
    const harness = createHarness({ replicas: 1 });
    harness.settle();
    const [made] = revisionsOf(harness);
    const other = createHarness({ replicas: 1 });
    other.api.put({ ...made!, data: { other: true }, metadata: { name: made!.metadata.name, namespace: "default" } });
    settle(other);
    expect(current(other).status!.collisionCount).toBe(1);
    expect(other.notes).toContain("controllers/statefulset/revision-collision");
  });

  test("a matching orphan is adopted", () => {
    const harness = createHarness({ replicas: 1 });
    settle(harness);
    const [revision] = revisionsOf(harness);
    harness.api.edit("controllerrevisions", keyOf(revision!), (one) => withMeta(one, { ownerReferences: [] }));
    settle(harness);
    harness.run(KEY);
    expect(revisionsOf(harness)).toHaveLength(1);
    expect(revisionsOf(harness)[0]!.metadata.ownerReferences).toMatchObject([{ name: "db" }]);
  });

  test("are read after the pods have been claimed", () => {
    const harness = createHarness({ replicas: 1, revisionHistoryLimit: 0 });
    settle(harness);
    const old = { ...withMeta(revisionsOf(harness)[0]!, { name: "db-old", uid: "old" }), revision: 0, data: {} };
    const foreign = withMeta(pod(harness, "db-0"), { name: "db-5", uid: "foreign", labels: {} });
    harness.show(old, foreign);
    expect(harness.sync(KEY)).toMatchObject({ verb: "patch", name: "db-5" });
    harness.hide(old);
    expect(harness.answer(objectResponse(foreign))).toEqual({ kind: "done" });
  });
});

describe("claims", () => {
  const claims = (harness: SetHarness): readonly PersistentVolumeClaim[] => harness.api.list("persistentvolumeclaims");

  test("are created before their pod, and stay when it is deleted", () => {
    const harness = createHarness({ replicas: 2, ...withClaims });
    harness.deliver();
    harness.run(KEY);
    const made = harness.requests.filter(({ verb }) => verb === "create").map(({ resource }) => resource);
    expect(made).toEqual(["controllerrevisions", "persistentvolumeclaims", "pods"]);
    settle(harness);
    expect(claims(harness).map(({ metadata }) => metadata.name)).toEqual(["data-db-0", "data-db-1"]);
    expect(pod(harness, "db-1").spec.volumes).toEqual([
      { name: "data", persistentVolumeClaim: { claimName: "data-db-1", readOnly: false } },
    ]);
    change(harness, { replicas: 0 });
    settle(harness);
    expect(claims(harness)).toHaveLength(2);
  });

  test("belong to their pod or to the set, whichever they are deleted with", () => {
    const persistentVolumeClaimRetentionPolicy = { whenScaled: "Delete", whenDeleted: "Delete" } as const;
    const harness = createHarness({ replicas: 2, ...withClaims, persistentVolumeClaimRetentionPolicy });
    settle(harness);
    const owners = (name: string) =>
      harness.api.get("persistentvolumeclaims", `default/${name}`)!.metadata.ownerReferences?.map(({ kind }) => kind);
    expect([owners("data-db-0"), owners("data-db-1")]).toEqual([["StatefulSet"], ["StatefulSet"]]);
    change(harness, { replicas: 1 });
    harness.settle();
    expect([owners("data-db-0"), owners("data-db-1")]).toEqual([["StatefulSet"], ["Pod"]]);
    // Scaled up again before the claim is gone: the new pod waits for that.
    harness.api.remove("pods", "default/db-1");
    change(harness, { replicas: 2 });
    harness.settle();
    expect(names(harness)).toEqual(["db-0"]);
    harness.api.remove("persistentvolumeclaims", "default/data-db-1");
    harness.advance(2_000_000);
    settle(harness);
    expect(names(harness)).toEqual(["db-0", "db-1"]);
  });
});

test("a claim belongs to its set before its pod is ready", () => {
  const persistentVolumeClaimRetentionPolicy = { whenScaled: "Retain", whenDeleted: "Delete" } as const;
  const harness = createHarness({ replicas: 2, ...withClaims, persistentVolumeClaimRetentionPolicy });
  harness.settle();
  expect(names(harness)).toEqual(["db-0"]);
  harness.api.edit<Pod>("pods", "default/db-0", (one) => ({ ...one, status: { phase: "Pending" } }) as Pod);
  harness.settle();
  expect(harness.api.get("persistentvolumeclaims", "default/data-db-0")?.metadata.ownerReferences).toEqual([
    expect.objectContaining({ kind: "StatefulSet", name: "db", controller: true, blockOwnerDeletion: true }),
  ]);
});

describe("trouble", () => {
  test("a pod of that name that somebody else has created is adopted if it matches, or blocks the set", () => {
    const harness = createHarness({ replicas: 1 });
    const foreign: Pod = {
      apiVersion: "v1",
      kind: "Pod",
      metadata: { name: "db-0", namespace: "default" },
      spec: { containers: [] },
    };
    harness.api.put(foreign);
    harness.deliver();
    expect(harness.run(KEY)).toMatchObject({ kind: "retry" });
    harness.api.edit("pods", "default/db-0", (one) => withMeta(one, { labels: { app: "db" } }));
    harness.settle();
    expect(pod(harness, "db-0").metadata.ownerReferences).toMatchObject([{ name: "db" }]);
    expect(pod(harness, "db-0").metadata.labels).toMatchObject({ app: "db" });
  });

  test("a deletion names the UID of the pod", () => {
    const harness = createHarness({ replicas: 2 });
    settle(harness);
    change(harness, { replicas: 1 });
    harness.deliver();
    harness.api.edit("pods", "default/db-1", (one) => withMeta(one, { uid: "another" }));
    expect(harness.run(KEY)).toMatchObject({ kind: "retry" });
    expect(isDeleting(pod(harness, "db-1"))).toBe(false);
  });

  test("after an error, the status is written and the sync is tried again", () => {
    const harness = createHarness({ replicas: 1 });
    harness.api.intercept = ({ verb, resource }) =>
      verb === "create" && resource === "pods" ? statusResponse(failure("InternalError", 500, "no")) : undefined;
    harness.deliver();
    expect(harness.run(KEY)).toMatchObject({ kind: "retry", error: "no" });
    expect(current(harness).status).toMatchObject({ replicas: 0, observedGeneration: 1 });
  });

  test("a StatefulSet that is being deleted only writes its status", () => {
    const harness = createHarness({ replicas: 2 });
    harness.api.edit("statefulsets", KEY, (one) =>
      withMeta(one, { deletionTimestamp: timeOf(harness.wall), finalizers: ["foregroundDeletion"] }),
    );
    harness.settle();
    expect(names(harness)).toEqual([]);
  });

  test("pods of a set with a similar name are ignored", () => {
    const harness = createHarness({ replicas: 1 });
    const other: Pod = {
      apiVersion: "v1",
      kind: "Pod",
      metadata: {
        name: "db-a-0",
        namespace: "default",
        labels: { app: "db" },
        ownerReferences: [{ ...controllerReference(current(harness)), uid: "another" }],
      },
      spec: { containers: [] },
    };
    harness.api.put(other);
    settle(harness);
    expect(names(harness)).toEqual(["db-0", "db-a-0"]);
  });
});

test("a parallel set restores the labels of a pod that is not ready", () => {
  const harness = createHarness({ replicas: 1, podManagementPolicy: "Parallel" });
  harness.settle();
  run(harness, "db-0", false);
  const { labels } = pod(harness, "db-0").metadata;
  const { "statefulset.kubernetes.io/pod-name": _, ...others } = labels!;
  harness.api.edit<Pod>("pods", "default/db-0", (one) => withMeta(one, { labels: others }));
  harness.settle();
  expect(pod(harness, "db-0").metadata.labels).toEqual(labels);
});

test("a sync that deletes a revision still plans the next availability check", () => {
  const harness = createHarness({ replicas: 1, revisionHistoryLimit: 1 });
  settle(harness);
  change(harness, { template: template("db", "image:2") });
  settle(harness);
  change(harness, { revisionHistoryLimit: 0, minReadySeconds: 3600 });
  harness.deliver();
  expect(harness.run(KEY)).toMatchObject({ kind: "after" });
  expect(revisionsOf(harness)).toHaveLength(1);
});

/** A set whose first revision no pod has any more. */
function updatedOnce() {
  const harness = createHarness({ replicas: 1 });
  settle(harness);
  change(harness, { template: template("db", "image:2") });
  settle(harness);
  return harness;
}

test("a negative history limit keeps every revision", () => {
  const harness = updatedOnce();
  change(harness, { revisionHistoryLimit: -1 });
  settle(harness);
  expect(revisionsOf(harness)).toHaveLength(2);
});

test("a sync fails if a revision that it deletes is gone", () => {
  const harness = updatedOnce();
  const { currentRevision } = current(harness).status!;
  change(harness, { revisionHistoryLimit: 0 });
  harness.deliver();
  const old = revisionsOf(harness).find(({ metadata }) => metadata.name !== currentRevision)!;
  harness.api.remove("controllerrevisions", `default/${old.metadata.name}`);
  expect(harness.run(KEY)).toMatchObject({ kind: "retry" });
});

test("a pod that becomes available during a sync is counted at once", () => {
  const harness = updatedOnce();
  change(harness, { minReadySeconds: 3600 });
  harness.deliver();
  const request = harness.sync(KEY);
  expect(request).toMatchObject({ verb: "update", subresource: "status" });
  harness.advance(3_601_000_000);
  expect(harness.answer(objectResponse(current(harness)))).toEqual({ kind: "after", us: 0 });
});

describe("after a failed request", () => {
  /** Runs a sync in which the requests that match get this response. Returns all requests in short. */
  function failing(harness: SetHarness, matching: string, response: ApiResponse | null = null): readonly string[] {
    const sent: string[] = [];
    harness.deliver();
    for (let next = harness.sync(KEY); "verb" in next;) {
      sent.push(`${next.verb} ${next.resource}`);
      next = harness.answer(sent.at(-1) === matching ? response : harness.api.call(next));
    }
    return sent;
  }

  function withOrphanedRevisions(): SetHarness {
    const harness = createHarness({ replicas: 0 });
    harness.settle();
    change(harness, { template: template("db", "image:2") });
    harness.settle();
    for (const one of revisionsOf(harness))
      harness.api.edit("controllerrevisions", keyOf(one), (revision) => withMeta(revision, { ownerReferences: [] }));
    return harness;
  }

  test("a pod that was not deleted for an update still counts as current", () => {
    const harness = createHarness({ replicas: 2 });
    settle(harness);
    change(harness, { template: template("db", "image:2") });
    failing(harness, "delete pods");
    expect(current(harness).status).toMatchObject({ observedGeneration: 2, currentReplicas: 2 });
  });

  test("a surplus pod that is already gone does not end the sync", () => {
    const harness = createHarness({ replicas: 2, podManagementPolicy: "Parallel" });
    settle(harness);
    change(harness, { replicas: 0 });
    const sent = failing(harness, "delete pods", statusResponse(notFound("pods", "db-1")));
    expect(sent).toEqual(["delete pods", "delete pods", "update statefulsets"]);
  });

  test("the other claims of the same pod are still created", () => {
    const volumeClaimTemplates = ["data", "logs"].map((name) => ({ metadata: { name }, spec: {} }));
    const harness = createHarness({ replicas: 2, podManagementPolicy: "Parallel", volumeClaimTemplates });
    const claim = "create persistentvolumeclaims";
    expect(failing(harness, claim)).toEqual(["create controllerrevisions", claim, claim, "update statefulsets"]);
  });

  test("the claim of a pod that was not created still gets its owner", () => {
    const persistentVolumeClaimRetentionPolicy = { whenDeleted: "Delete", whenScaled: "Retain" } as const;
    const harness = createHarness({ replicas: 1, ...withClaims, persistentVolumeClaimRetentionPolicy });
    failing(harness, "create pods");
    expect(failing(harness, "create pods")).toEqual(["create pods", "update persistentvolumeclaims"]);
  });

  test("no further revision is adopted", () => {
    const patch = "patch controllerrevisions";
    expect(failing(withOrphanedRevisions(), patch)).toEqual(["get statefulsets", patch]);
  });

  test("a set that is being deleted does nothing else while it finds an orphaned revision", () => {
    const harness = withOrphanedRevisions();
    const deleting = { deletionTimestamp: timeOf(harness.wall), finalizers: ["example.com/hold"] };
    harness.api.edit("statefulsets", KEY, (set) => withMeta(set, deleting));
    expect(failing(harness, "")).toEqual(["get statefulsets"]);
  });
});
