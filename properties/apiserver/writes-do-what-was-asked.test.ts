import { expect, test } from "vitest";
import { bindRequest, deleteRequest, patchRequest, updateRequest } from "../../models/machinery/client/requests.ts";
import { ClusterHarness, type Loose, podOf, withMeta } from "../cluster/testing.ts";
import { at } from "./testing.ts";
import { writesDoWhatWasAsked } from "./writes-do-what-was-asked.ts";

const pod = podOf("a", { metadata: { finalizers: ["x"] } });

function isExplained(request: Loose, after: Loose): boolean {
  const run = new ClusterHarness(writesDoWhatWasAsked).put(pod);
  run.call("kubectl", request);
  return run.put(after).violated === null;
}

const patch = (body: Loose, options: Loose = {}) => patchRequest("pods", "default", "a", body, options);
const labelled = withMeta(pod, { labels: { app: "web", tier: "a" } });

test("a patch sets what it states, and keeps the rest", () => {
  const label = patch({ metadata: { labels: { tier: "a" } } });
  expect(isExplained(label, labelled)).toBe(true);
  expect(isExplained({ ...label, dryRun: true }, labelled)).toBe(false);
  expect(isExplained(label, withMeta(pod, { labels: { tier: "a" } }))).toBe(false);
  expect(isExplained(label, { ...labelled, spec: { ...pod.spec, containers: [] } })).toBe(false);
});

test("only a strategic patch merges lists", () => {
  const finalizers = { metadata: { finalizers: ["y"] } };
  const both = withMeta(pod, { finalizers: ["x", "y"] });
  expect(isExplained(patch(finalizers, { type: "strategic" }), both)).toBe(true);
  expect(isExplained(patch(finalizers), both)).toBe(false);
  const added = { type: "Other", status: "True" };
  const condition = patch({ status: { conditions: [added] } }, { type: "strategic", subresource: "status" });
  const having = (conditions: readonly Loose[]) => ({ ...pod, status: { ...pod.status, conditions } });
  expect(isExplained(condition, having([...pod.status.conditions, added]))).toBe(true);
  expect(isExplained(condition, having([added]))).toBe(false);
});

test("a strategic patch may only reorder the owners", () => {
  const owned = (...uids: string[]) => withMeta(pod, { ownerReferences: uids.map((uid) => ({ uid })) });
  const violated = (metadata: Loose, after: Loose) => {
    const run = new ClusterHarness(writesDoWhatWasAsked).put(owned("x", "y"));
    run.call("kubectl", patch({ metadata }, { type: "strategic" }));
    return run.put(after).violated;
  };
  const order = { "$setElementOrder/ownerReferences": [{ uid: "y" }, { uid: "x" }] };
  expect(violated(order, owned("y", "x"))).toBeNull();
  expect(violated(order, owned("y"))).not.toBeNull();
  expect(violated({}, owned("y", "x"))).not.toBeNull();
});

test("an update replaces the version that it names", () => {
  expect(isExplained(updateRequest(at(labelled, 2)), labelled)).toBe(true);
  expect(isExplained(updateRequest(at(labelled, 1)), labelled)).toBe(false);
  expect(isExplained(updateRequest(at(pod, 2)), labelled)).toBe(false);
});

test("a deletion and a binding change nothing else", () => {
  const deleted = (object: Loose) => withMeta(object, { deletionTimestamp: "2026-01-01T00:00:30Z" });
  expect(isExplained(deleteRequest("pods", "default", "a"), deleted(pod))).toBe(true);
  expect(isExplained(deleteRequest("pods", "default", "a"), deleted(labelled))).toBe(false);
  const on = (nodeName: string) => ({ ...pod, spec: { ...pod.spec, nodeName } });
  expect(isExplained(bindRequest(pod, "node-1"), on("node-1"))).toBe(true);
  expect(isExplained(bindRequest(pod, "node-1"), on("node-2"))).toBe(false);
});

test("only a quantity may be stored in another notation", () => {
  const stores = (stated: string, message: string) =>
    isExplained(patch({ status: { message: stated } }, { subresource: "status" }), {
      ...pod,
      status: { ...pod.status, message },
    });
  expect(stores("0.5", "500m")).toBe(true);
  expect(stores("2026-01-01T00:00:30Z", "2026-01-01T00:00:10Z")).toBe(false);
});

test("a patch may leave a repeated finalizer as it is", () => {
  const twice = (object: Loose) => withMeta(object, { finalizers: ["x", "x"] });
  const run = new ClusterHarness(writesDoWhatWasAsked).put(twice(pod));
  run.call("kubectl", patch({ metadata: { labels: { tier: "a" } } }, { type: "strategic" }));
  expect(run.put(twice(labelled)).violated).toBeNull();
});

test("a patch that is null explains nothing", () => {
  expect(isExplained(patch(null), labelled)).toBe(false);
});

test("the subresource finalize replaces the metadata, and keeps the status", () => {
  const annotated = withMeta(pod, { annotations: { note: "a" } });
  const finalize = { ...updateRequest(annotated), subresource: "finalize" };
  expect(isExplained(finalize, annotated)).toBe(true);
  expect(isExplained(finalize, withMeta(pod, { annotations: { note: "b" } }))).toBe(false);
  expect(isExplained(finalize, { ...annotated, status: { phase: "Failed" } })).toBe(false);
});
