import { describe, expect, test } from "vitest";
import { RESOURCES } from "../../../models/machinery/resources.ts";
import { type Loose, objectOf, podOf, withMeta } from "../../cluster/testing.ts";
import { collectionFollowsPolicy } from "./collection-follows-policy.ts";
import { deletionsLeaveNoOrphans } from "./deletions-leave-no-orphans.ts";
import { garbageGoesAtOnce } from "./garbage-goes-at-once.ts";
import { namespacesEmptyInOrder } from "./namespaces-empty-in-order.ts";
import { namespacesHaveTheirContents } from "./namespaces-have-their-contents.ts";
import { operatorStepsAreJustified } from "./operator-steps-are-justified.ts";
import { deleting, TermStory } from "./testing.ts";

const owner = objectOf("ConfigMap", "owner");
const reference = { apiVersion: "v1", kind: "ConfigMap", name: "owner", uid: owner.metadata.uid };
const dependent = (blockOwnerDeletion: boolean) =>
  objectOf("ConfigMap", "dependent", { metadata: { ownerReferences: [{ ...reference, blockOwnerDeletion }] } });

describe("collection-follows-policy", () => {
  const story = (...objects: readonly Loose[]) =>
    new TermStory(collectionFollowsPolicy, "garbage-collector").put(...objects);

  test("an object is collected in the version that was read, when its owner is gone", () => {
    const item = dependent(false);
    const collects = (run: TermStory, propagationPolicy: string) => {
      const { uid, resourceVersion } = run.cached(item).metadata;
      const options = { preconditions: { uid, resourceVersion }, propagationPolicy };
      return run.asks("get", item).asks("delete", item, { options }).violated;
    };
    expect(collects(story(item), "Background")).toBeNull();
    expect(collects(story(item), "Orphan")).toMatch(/with the policy Orphan, not Background/);
    expect(collects(story(item, owner), "Background")).toMatch(/without knowing that its owner owner is gone/);
  });

  test("an object in a cycle stops blocking its owner before it is collected", () => {
    const collects = (blocks: boolean) => {
      const item = dependent(blocks);
      const back = { ...reference, name: "dependent", uid: item.metadata.uid };
      const waiting = deleting(withMeta(owner, { ownerReferences: [back] }), "foregroundDeletion");
      const run = story(item, waiting);
      const { uid, resourceVersion } = run.cached(item).metadata;
      const options = { preconditions: { uid, resourceVersion }, propagationPolicy: "Foreground" };
      return run.asks("get", item).asks("get", owner).asks("delete", item, { options }).violated;
    };
    expect(collects(false)).toBeNull();
    expect(collects(true)).toMatch(/while it still blocks its owner owner/);
  });

  test("it may still block through a later reference, or through a second one with the same UID", () => {
    const blocking = { ...reference, blockOwnerDeletion: true };
    const unblocked = { ...reference, blockOwnerDeletion: false };
    const collects = (read: readonly Loose[], patched: readonly Loose[]) => {
      const item = withMeta(dependent(true), { ownerReferences: read });
      const back = { ...reference, name: "dependent", uid: item.metadata.uid };
      const run = story(item, deleting(withMeta(owner, { ownerReferences: [back] }), "foregroundDeletion"));
      const { uid, resourceVersion } = run.cached(item).metadata;
      const object = withMeta(item, { ownerReferences: patched });
      run.asks("get", item).asks("get", owner);
      run.asks("patch", item, { patch: { metadata: { uid } } }, { kind: "object", object });
      const options = { preconditions: { uid, resourceVersion }, propagationPolicy: "Foreground" };
      return run.asks("delete", item, { options }).violated;
    };
    expect(collects([blocking], [unblocked, { ...blocking, name: "other", uid: "other" }])).toBeNull();
    expect(collects([{ ...blocking, name: "misnamed" }, blocking], [unblocked, blocking])).toBeNull();
    expect(collects([blocking], [blocking])).toMatch(/while it still blocks its owner owner/);
  });

  test("a foreground deletion waits for a dependent whose second reference blocks it", () => {
    const item = withMeta(dependent(true), {
      ownerReferences: [reference, { ...reference, blockOwnerDeletion: true }],
    });
    const run = story(item, deleting(owner, "foregroundDeletion"));
    const patch = { metadata: { resourceVersion: run.cached(owner).metadata.resourceVersion, finalizers: [] } };
    expect(run.asks("get", owner).asks("patch", owner, { patch }).violated).toMatch(/which still has the dependent/);
  });

  test("an orphan may be patched twice", () => {
    const item = dependent(true);
    const patch = { metadata: { uid: item.metadata.uid, ownerReferences: [{ $patch: "delete", uid: reference.uid }] } };
    const orphans = (of: Loose) =>
      story(item, of).asks("patch", item, { patch }).asks("patch", item, { patch }).violated;
    expect(orphans(deleting(owner, "orphan"))).toBeNull();
    expect(orphans(owner)).toMatch(/is not being deleted/);
  });

  test("a foreground deletion ends after the dependents that block it", () => {
    const ends = (blocks: boolean) => {
      const run = story(dependent(blocks), deleting(owner, "foregroundDeletion"));
      const { uid, resourceVersion } = run.cached(owner).metadata;
      const patch = { metadata: { uid, resourceVersion, finalizers: [] } };
      return run.asks("get", owner).asks("patch", owner, { patch }).violated;
    };
    expect(ends(false)).toBeNull();
    expect(ends(true)).toMatch(/which still has the dependent ConfigMap default\/dependent/);
  });

  test("it need not wait for an object of another namespace, whose reference is invalid", () => {
    const run = story(withMeta(dependent(true), { namespace: "other" }), deleting(owner, "foregroundDeletion"));
    const { uid, resourceVersion } = run.cached(owner).metadata;
    const patch = { metadata: { uid, resourceVersion, finalizers: [] } };
    expect(run.asks("get", owner).asks("patch", owner, { patch }).violated).toBeNull();
  });

  test("it may also end if the collector sees a cycle close during its sync", () => {
    const item = deleting(dependent(true), "foregroundDeletion");
    const waiting = deleting(owner, "foregroundDeletion");
    const ends = (blockOwnerDeletion: boolean) => {
      const back = { ...reference, name: "dependent", uid: item.metadata.uid, blockOwnerDeletion };
      const run = story(item, waiting).asks("get", owner);
      run.put(withMeta(waiting, { ownerReferences: [back] }));
      const { uid, resourceVersion } = run.cached(owner).metadata;
      const patch = { metadata: { uid, resourceVersion, finalizers: [] } };
      return run.asks("get", owner).asks("patch", owner, { patch }).violated;
    };
    expect(ends(true)).toBeNull();
    expect(ends(false)).toMatch(/which still has the dependent/);
  });
});

describe("deletions-leave-no-orphans", () => {
  const deletes = (controller: string, kind: string, options: Loose, verb = "delete") =>
    new TermStory(deletionsLeaveNoOrphans, controller).asks(verb, objectOf(kind, "old"), { options }).violated;

  test("the policy that a request names decides", () => {
    expect(deletes("cronjob", "Job", { propagationPolicy: "Background" })).toBeNull();
    expect(deletes("ttl-after-finished", "Job", { propagationPolicy: "Foreground" })).toBeNull();
    expect(deletes("deployment", "ReplicaSet", { propagationPolicy: "Orphan" })).toBe(
      "orphans dependents: its deployment controller deletes replicasets default/old with the policy Orphan",
    );
  });

  test("without a policy, the default of the resource decides", () => {
    expect(deletes("deployment", "ReplicaSet", {})).toBeNull();
    expect(deletes("cronjob", "Job", {})).toMatch("with no propagation policy, and the default for jobs is Orphan");
  });

  test("the deletion of a collection is judged alike", () => {
    const empties = (options: Loose) => deletes("namespace", "ReplicationController", options, "deletecollection");
    expect(empties({ propagationPolicy: "Background" })).toBeNull();
    expect(empties({})).toMatch("deletes a collection of replicationcontrollers with no propagation policy");
  });

  test("the garbage collector may pass on the policy Orphan", () => {
    expect(deletes("garbage-collector", "Job", { propagationPolicy: "Orphan" })).toBeNull();
  });
});

test("garbage-goes-at-once is violated when the collector rests before its work is done", () => {
  const rests = (...objects: readonly Loose[]) =>
    new TermStory(garbageGoesAtOnce, "garbage-collector").put(...objects).after(3).violated;
  expect(rests(owner, dependent(true))).toBeNull();
  expect(rests(deleting(dependent(true), "example.com/hold"), deleting(owner, "foregroundDeletion"))).toBeNull();
  expect(rests(dependent(true))).toMatch(/^has not collected ConfigMap default\/dependent/);
  expect(rests(deleting(owner, "foregroundDeletion"))).toMatch(/^has not ended the foreground deletion/);
});

test("garbage-goes-at-once lets a dependent stay that one list shows together with its waiting owner", () => {
  const blocker = deleting(withMeta(dependent(true), { name: "blocker", uid: "blocker" }), "example.com/hold");
  const waiting = deleting(owner, "foregroundDeletion");
  const story = () => new TermStory(garbageGoesAtOnce, "garbage-collector").put(blocker);
  expect(story().putTogether(waiting, dependent(false)).after(3).violated).toBeNull();
  expect(story().put(dependent(false), waiting).after(3).violated).toMatch(/^has not collected/);
});

describe("namespaces-empty-in-order", () => {
  const namespace = deleting(
    objectOf("Namespace", "team", { spec: { finalizers: ["kubernetes"] }, status: { phase: "Terminating" } }),
  );
  const story = (seconds: number) => new TermStory(namespacesEmptyInOrder, "namespace").put(namespace).after(seconds);
  const empties = (run: TermStory, resource: string) =>
    run.asks("deletecollection", owner, { resource, namespace: "team" }).violated;

  test("pods go after the grace period, and other objects after them", () => {
    expect(empties(story(5).asks("get", namespace).lists("pods", "team", []), "secrets")).toBeNull();
    expect(empties(story(4).asks("get", namespace), "pods")).toMatch(/4000 ms after its deletion/);
    expect(
      empties(
        story(5)
          .asks("get", namespace)
          .lists("pods", "team", [podOf("web")]),
        "secrets",
      ),
    ).toMatch(/before its pods/);
  });

  test("its conditions say whether a request has failed", () => {
    const conditions = [
      { type: "NamespaceDeletionContentFailure", status: "True", reason: "ContentDeletionFailed" },
      { type: "NamespaceContentRemaining", status: "False", reason: "ContentRemoved" },
      { type: "NamespaceFinalizersRemaining", status: "False", reason: "ContentHasNoFinalizers" },
      { type: "NamespaceDeletionDiscoveryFailure", status: "False", reason: "ResourcesDiscovered" },
      { type: "NamespaceDeletionGroupVersionParsingFailure", status: "False", reason: "ParsedGroupVersions" },
    ];
    const reports = (run: TermStory) =>
      run.asks("update", { ...namespace, status: { conditions } }, { subresource: "status" }).violated;
    const failure = { kind: "status", status: { status: "Failure", reason: "InternalError" } };
    const read = () => story(5).asks("get", namespace);
    expect(reports(read().asks("list", owner, { resource: "pods", namespace: "team" }, failure))).toBeNull();
    expect(reports(read().lists("pods", "team", []))).toMatch(/ContentFailure of namespace team as True/);
  });

  test("it must report objects that remain", () => {
    const held = withMeta(deleting(owner, "example.com/hold"), { namespace: "team" });
    expect(story(0).put(held).after(15).violated).toMatch(/^has not reported what remains in namespace team/);
  });

  test("it is finalized in time, after every resource was found empty", () => {
    const finalizes = (skipped: string) => {
      const run = story(5).asks("get", namespace);
      for (const { name, namespaced } of RESOURCES) if (namespaced && name !== skipped) run.lists(name, "team", []);
      return run.asks("update", { ...namespace, spec: {} }, { subresource: "finalize" }).violated;
    };
    expect(finalizes("")).toBeNull();
    expect(finalizes("jobs")).toMatch(/without having seen that it has no jobs/);
    expect(story(15).violated).toMatch(/^has not finalized the empty namespace team/);
  });
});

test("namespaces-have-their-contents is violated when the root certificate stays changed", () => {
  const rests = (text: string) =>
    new TermStory(namespacesHaveTheirContents, "root-ca-certificate-publisher", { authority: "right" })
      .put(objectOf("Namespace", "default"), objectOf("ConfigMap", "kube-root-ca.crt", { data: { "ca.crt": text } }))
      .after(3).violated;
  expect(rests("right")).toBeNull();
  expect(rests("wrong")).toMatch(/^has not restored configmaps default\/kube-root-ca.crt/);
});

test("namespaces-have-their-contents accepts what admission has made of the publisher's write, but no later change", () => {
  const certificate = (text: string) => objectOf("ConfigMap", "kube-root-ca.crt", { data: { "ca.crt": text } });
  const mutated = () =>
    new TermStory(namespacesHaveTheirContents, "root-ca-certificate-publisher", { authority: "right" })
      .put(objectOf("Namespace", "default"), certificate("mutated"))
      .asks("update", certificate("right"))
      .after(3);
  expect(mutated().violated).toBeNull();
  expect(mutated().put(certificate("wrong")).after(3).violated).toMatch(/^has not restored/);
});

test("operator-steps-are-justified is violated when an instance restarts while another is not ready", () => {
  const spec = { replicas: 2, image: "web:2", storage: "1Gi" };
  const database = objectOf(
    "Database",
    "db",
    { metadata: { finalizers: ["example.com/claims"] }, spec },
    "example.com/v1",
  );
  const claim = (name: string) =>
    objectOf("PersistentVolumeClaim", name, { spec: { resources: { requests: { storage: "1Gi" } } } });
  const first = podOf("db-0", { owner: database });
  const restarts = (ready: boolean) =>
    new TermStory(operatorStepsAreJustified, "database-operator")
      .put(database, claim("data-db-0"), claim("data-db-1"), first, podOf("db-1", { owner: database, ready }))
      .asks("delete", first, { options: { preconditions: { uid: first.metadata.uid } } }).violated;
  expect(restarts(true)).toBeNull();
  expect(restarts(false)).toBe("deletes pod default/db-0 while instance db-1 is not ready");
});

test("operator-steps-are-justified lets an operator delete a claim after it has read that its database is gone", () => {
  const database = objectOf("Database", "db", {}, "example.com/v1");
  const labels = { "example.com/database": "db" };
  const claim = objectOf("PersistentVolumeClaim", "data-db-0", { metadata: { labels } });
  const story = (cached = claim) => new TermStory(operatorStepsAreJustified, "database-operator").put(cached);
  const deletes = (run: TermStory) =>
    run.asks("delete", claim, { options: { preconditions: { uid: claim.metadata.uid } } }).violated;
  expect(deletes(story().asks("get", database))).toBeNull();
  expect(deletes(story())).toMatch("no finalizer holds its database");
  const unrelated = withMeta(claim, { labels: {} });
  expect(deletes(story(unrelated).asks("get", database))).toMatch("no finalizer holds its database");
  const exists = { kind: "object", object: database };
  expect(deletes(story().asks("get", database, {}, exists))).toMatch("no finalizer holds its database");
});
