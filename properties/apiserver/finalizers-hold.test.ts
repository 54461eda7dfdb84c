import { expect, test } from "vitest";
import { ClusterHarness, type Loose, objectOf, podOf } from "../cluster/testing.ts";
import { finalizersHold } from "./finalizers-hold.ts";

const going = podOf("a", { deleting: true, metadata: { finalizers: ["x"] } });
const harness = () => new ClusterHarness(finalizersHold).put(going);
const named = { resource: "pods", namespace: "default", name: "a", subresource: "" };
const patch = (type: string, metadata: Loose) => ({ verb: "patch", ...named, type, patch: { metadata } });

test("holds when the finalizers were removed before the deletion, or with it", () => {
  expect(
    harness()
      .put(podOf("a", { deleting: true }))
      .remove(going).violated,
  ).toBeNull();
  for (const request of [
    patch("merge", { finalizers: [] }),
    patch("merge", { finalizers: null }),
    patch("strategic", { "$deleteFromPrimitiveList/finalizers": ["x"] }),
    { ...patch("json", {}), patch: [{ op: "remove", path: "/metadata/finalizers/0" }] },
    { verb: "update", ...named, object: podOf("a", { deleting: true, metadata: { resourceVersion: "2" } }) },
  ]) {
    const run = harness();
    run.call("kubectl", request);
    expect(run.remove(going).violated).toBeNull();
  }
});

test("violated when an object goes with a finalizer that nobody removed", () => {
  expect(harness().remove(going).violated).toBe("pods default/a is gone, but nobody removed its finalizer x");
  const run = harness();
  run.call("kubectl", patch("merge", { labels: { a: "b" } }));
  expect(run.remove(going).violated).toMatch(/finalizer x/);
  const namespace = objectOf("Namespace", "n", { spec: { finalizers: ["kubernetes"] } });
  expect(harness().put(namespace).remove(namespace).violated).toMatch(/namespaces n is gone/);
});

test("a late patch removes the finalizers of the version that it meets, and a finished one removes none", () => {
  const late = new ClusterHarness(finalizersHold).put(podOf("a", { uid: "earlier" }));
  const id = late.call("kubectl", patch("merge", { finalizers: null }));
  late.answer(id, { kind: "status", status: { code: 504 } } as never);
  expect(late.put(going).remove(going).violated).toBeNull();
  const finished = harness();
  finished.done(finished.call("kubectl", patch("merge", { finalizers: null })), going);
  expect(finished.remove(going).violated).toMatch(/finalizer x/);
});
