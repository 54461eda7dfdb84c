import { describe, expect, test } from "vitest";
import type { KubeObject, OwnerReference } from "../../machinery/kinds/index.ts";
import { ControllerHarness } from "../testing/harness.ts";
import { deletionStartsWith } from "./builder.ts";
import { garbageCollector } from "./index.ts";

function object(
  kind: string,
  name: string,
  owners: readonly KubeObject[] = [],
  more: Partial<OwnerReference> = {},
): KubeObject {
  const apiVersion = kind === "ReplicaSet" || kind === "Deployment" ? "apps/v1" : "v1";
  const namespace = kind === "Node" ? {} : { namespace: "default" };
  const ownerReferences = owners.map((owner) => ({ ...referenceTo(owner), ...more }));
  return { apiVersion, kind, metadata: { name, ...namespace, ...(owners.length === 0 ? {} : { ownerReferences }) } };
}

function referenceTo({ apiVersion, kind, metadata }: KubeObject): OwnerReference {
  return { apiVersion, kind, name: metadata.name, uid: metadata.uid!, blockOwnerDeletion: true };
}

const harness = () => new ControllerHarness(garbageCollector);
const names = (d: ReturnType<typeof harness>, resource: string) =>
  d.api.list(resource).map(({ metadata }) => metadata.name);
const remove = (
  d: ReturnType<typeof harness>,
  resource: string,
  name: string,
  propagationPolicy: "Orphan" | "Background" | "Foreground",
) => d.api.call({ verb: "delete", resource, namespace: "default", name, options: { propagationPolicy } });

describe("garbage collector", () => {
  test("dependents are deleted with their owner, level by level", () => {
    const d = harness();
    const deployment = d.api.put(object("Deployment", "web"));
    const set = d.api.put(object("ReplicaSet", "web-1", [deployment]));
    d.api.put(object("Pod", "web-1-a", [set]));
    d.settle();
    expect(names(d, "pods")).toEqual(["web-1-a"]);
    remove(d, "deployments", "web", "Background");
    d.settle();
    expect(names(d, "replicasets")).toEqual([]);
    expect(names(d, "pods")).toEqual([]);
  });

  test("objects that lost their owner before the start are deleted", () => {
    const d = harness();
    const set = d.api.put(object("ReplicaSet", "web"));
    d.api.put(object("Pod", "web-a", [set]));
    d.api.remove("replicasets", "default/web");
    d.settle();
    expect(names(d, "pods")).toEqual([]);
    expect(d.notes).toContain("controllers/garbage-collector/virtual-owner");
  });

  test("an owner with the same name and another UID is a different object", () => {
    const d = harness();
    const old = d.api.put(object("ReplicaSet", "web"));
    d.api.put(object("Pod", "web-a", [old]));
    d.api.remove("replicasets", "default/web");
    d.api.put(object("ReplicaSet", "web"));
    d.settle();
    expect(names(d, "pods")).toEqual([]);
    expect(names(d, "replicasets")).toEqual(["web"]);
  });

  test("an owner that no informer has shown yet is looked up, and keeps its dependents", () => {
    const d = harness();
    const set = d.api.put(object("ReplicaSet", "web"));
    const pod = d.api.put(object("Pod", "web-a", [set]));
    d.deliver("pods");
    const uid = set.metadata.uid!;
    expect(d.queue).toContain(`delete:${uid}`);
    expect(d.run(`delete:${uid}`)).toMatchObject({ kind: "retry", error: "not observed yet" });
    d.deliver();
    expect(d.run(`delete:${uid}`)).toEqual({ kind: "done" });
    expect(d.run(`delete:${pod.metadata.uid}`)).toEqual({ kind: "done" });
    expect(names(d, "pods")).toEqual(["web-a"]);
  });

  test("a cluster-scoped owner that no informer has shown is collected without its dependent's namespace", () => {
    const d = harness();
    const node = d.api.put(object("Node", "owner", [d.api.put(object("Node", "gone"))]));
    d.api.remove("nodes", "gone");
    d.api.put(object("Pod", "web-a", [node]));
    d.deliver("pods");
    d.run(`delete:${node.metadata.uid}`);
    expect(names(d, "nodes")).toEqual([]);
  });

  test("a missing owner is noticed even if a cluster-scoped object has named it first", () => {
    const d = harness();
    const set = d.api.put(object("ReplicaSet", "web"));
    d.api.remove("replicasets", "default/web");
    d.api.put(object("Node", "invalid", [set]));
    d.settle();
    d.api.put(object("Pod", "web-a", [set]));
    d.settle();
    expect(names(d, "pods")).toEqual([]);
  });

  test("an owner that is not found under a wrong name stays, if an informer shows it meanwhile", () => {
    const d = harness();
    const set = d.api.put(object("ReplicaSet", "web"));
    d.api.put(object("Pod", "a", [set], { name: "misnamed" }));
    d.api.put(object("Pod", "b", [set]));
    d.deliver("pods");
    const request = d.sync(`delete:${set.metadata.uid}`);
    d.deliver();
    d.answer("verb" in request ? d.api.call(request) : null);
    d.settle();
    expect(names(d, "pods")).toEqual(["b"]);
  });

  test("one existing owner keeps the object, and references to missing ones are removed", () => {
    const d = harness();
    const one = d.api.put(object("ReplicaSet", "one"));
    const two = d.api.put(object("ReplicaSet", "two"));
    d.api.put(object("Pod", "a", [one, two]));
    d.settle();
    remove(d, "replicasets", "one", "Background");
    d.settle();
    expect(d.api.get("pods", "default/a")?.metadata.ownerReferences?.map(({ name }) => name)).toEqual(["two"]);
  });

  test("a foreground deletion removes blocking dependents first, and the finalizer last", () => {
    const d = harness();
    const set = d.api.put(object("ReplicaSet", "web"));
    const pod = object("Pod", "a", [set]);
    d.api.put({ ...pod, metadata: { ...pod.metadata, finalizers: ["example.com/slow"] } });
    d.settle();
    remove(d, "replicasets", "web", "Foreground");
    d.settle();
    expect(names(d, "replicasets")).toEqual(["web"]);
    expect(d.api.get("pods", "default/a")?.metadata.deletionTimestamp).toBeDefined();
    d.api.remove("pods", "default/a");
    d.settle();
    expect(names(d, "replicasets")).toEqual([]);
  });

  test("a foreground deletion may be requested while the object is being deleted", () => {
    const base = object("ReplicaSet", "web");
    const deleting = {
      ...base,
      metadata: { ...base.metadata, deletionTimestamp: "2026-01-01T00:00:00Z", finalizers: ["other"] },
    };
    const foreground = { ...deleting, metadata: { ...deleting.metadata, finalizers: ["other", "foregroundDeletion"] } };
    expect(deletionStartsWith(deleting, foreground, "foregroundDeletion")).toBe(true);
    expect(deletionStartsWith(foreground, foreground, "foregroundDeletion")).toBe(false);
    expect(deletionStartsWith(base, foreground, "foregroundDeletion")).toBe(true);
    expect(deletionStartsWith(null, foreground, "foregroundDeletion")).toBe(true);
    expect(deletionStartsWith(base, deleting, "foregroundDeletion")).toBe(false);
  });

  test("an orphaning deletion keeps all dependents, even those that no informer has shown", () => {
    const d = harness();
    const set = d.api.put(object("ReplicaSet", "web"));
    d.api.put(object("Pod", "a", [set]));
    d.settle();
    d.api.put(object("Pod", "late", [set]));
    remove(d, "replicasets", "web", "Orphan");
    d.deliver("replicasets");
    expect(d.run(`orphan:${set.metadata.uid}`)).toEqual({ kind: "done" });
    d.settle();
    expect(names(d, "replicasets")).toEqual([]);
    expect(d.api.list("pods").map(({ metadata }) => [metadata.name, metadata.ownerReferences ?? []])).toEqual([
      ["a", []],
      ["late", []],
    ]);
  });

  test("a reference with the wrong kind does not make the owner absent for others", () => {
    const d = harness();
    const set = d.api.put(object("ReplicaSet", "web"));
    d.api.put(object("Pod", "bad", [set], { kind: "ConfigMap", apiVersion: "v1" }));
    d.api.put(object("Pod", "good", [set]));
    d.settle();
    expect(names(d, "pods")).toEqual(["good"]);
  });

  test("a cluster-scoped object that names a namespaced owner stays, even if that owner is gone", () => {
    const d = harness();
    d.api.put(object("Node", "a", [d.api.put(object("ReplicaSet", "web"))]));
    d.api.remove("replicasets", "default/web");
    d.settle();
    expect(names(d, "nodes")).toEqual(["a"]);
  });

  test("after a conflict, an object with the same owners is deleted by UID, and one with new owners is checked again", () => {
    const d = harness();
    const set = d.api.put(object("ReplicaSet", "web"));
    const pod = d.api.put(object("Pod", "a", [set]));
    d.settle();
    d.api.remove("replicasets", "default/web");
    d.deliver();
    const key = `delete:${pod.metadata.uid}`;
    d.sync(key);
    const asked = d.answer(
      d.api.call({
        verb: "get",
        resource: "pods",
        namespace: "default",
        name: "a",
        subresource: "",
        resourceVersion: "",
      }),
    );
    expect(asked).toMatchObject({ verb: "delete", options: { preconditions: { uid: pod.metadata.uid } } });
    d.api.edit("pods", "default/a", (one) => ({ ...one, status: { phase: "Running" } }) as KubeObject);
    const again = d.answer(d.api.call(asked as never));
    expect(again).toMatchObject({ verb: "get" });
    const byUid = d.answer(d.api.call(again as never));
    expect(byUid).toMatchObject({ verb: "delete", options: { preconditions: { uid: pod.metadata.uid } } });
    expect((byUid as { options: { preconditions: object } }).options.preconditions).not.toHaveProperty(
      "resourceVersion",
    );
  });

  test("changes that do not concern owners are ignored", () => {
    const d = harness();
    const set = d.api.put(object("ReplicaSet", "web"));
    d.api.put(object("Pod", "a", [set]));
    d.settle();
    const before = d.requests.length;
    d.api.edit("pods", "default/a", (one) => ({ ...one, status: { phase: "Running" } }) as KubeObject);
    d.settle();
    expect(d.requests.length).toBe(before);
  });
});
