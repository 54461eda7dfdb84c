import { expect, test } from "vitest";
import { ClusterHarness, type Loose, objectOf, ownedBy, podOf, withMeta } from "../cluster/testing.ts";
import { endpointsFollowPods } from "./endpoints-follow-pods.ts";

const service = objectOf("Service", "web", { spec: { selector: { app: "web" } } });
const pod = (name: string, podIP: string, more: Loose = {}) =>
  podOf(name, { node: "node-1", ...more, status: { podIP } });
const slice = (name: string, ...endpoints: readonly (readonly [string, boolean])[]) =>
  objectOf("EndpointSlice", name, {
    metadata: { labels: { "kubernetes.io/service-name": "web" } },
    endpoints: endpoints.map(([address, ready]) => ({
      addresses: [address],
      conditions: { ready },
      targetRef: { name: address === "10.0.0.2" ? "b" : "a" },
    })),
  });
const harness = () => new ClusterHarness(endpointsFollowPods).put(service).put(pod("a", "10.0.0.1"));

test("nothing is pending when the slices match the pods", () => {
  expect(harness().put(slice("s", ["10.0.0.1", true])).pending).toBeNull();
  const run = harness()
    .put(pod("b", "10.0.0.2", { deleting: true }))
    .put(pod("c", ""))
    .put(podOf("d", { phase: "Failed", status: { podIP: "10.0.0.4" } }));
  expect(run.put(slice("s", ["10.0.0.1", true])).put(slice("t", ["10.0.0.2", false])).pending).toBeNull();
});

test("pending while slices and pods differ", () => {
  expect(harness().pending).toBe("service default/web has no endpoint for pod a at 10.0.0.1");
  expect(harness().put(slice("s", ["10.0.0.1", false])).pending).toBe(
    "service default/web lists pod a as not ready, but it is",
  );
  expect(harness().put(slice("s", ["10.0.0.1", true], ["10.0.0.9", true])).pending).toMatch(
    /which is not one of its pods/,
  );
  expect(
    harness()
      .put(slice("s", ["10.0.0.1", true]))
      .put(slice("t", ["10.0.0.1", true])).pending,
  ).toMatch(/twice/);
  expect(
    harness()
      .put(slice("s", ["10.0.0.1", true]))
      .remove(service).pending,
  ).toBe("service default/web is gone, but still has endpoints");
});

test("a slice that has been orphaned outlives its service", () => {
  const orphan = slice("s", ["10.0.0.1", true]);
  const owned = () => harness().put(withMeta(orphan, ownedBy(service)));
  expect(owned().remove(service).pending).toMatch(/still has endpoints/);
  expect(owned().put(orphan).remove(service).pending).toBeNull();
});
