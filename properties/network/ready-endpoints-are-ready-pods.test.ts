import { describe, expect, test } from "vitest";
import { ClusterHarness, podOf } from "../cluster/testing.ts";
import { readyEndpointsAreReadyPods } from "./ready-endpoints-are-ready-pods.ts";
import { pod, service, slice } from "./testing.ts";

describe("a ready endpoint", () => {
  const harness = () => new ClusterHarness(readyEndpointsAreReadyPods).put(service("web")).put(pod("10.0.0.1"));

  test("holds if its pod is or was ready with that address", () => {
    expect(harness().put(slice(["10.0.0.1", "ready"])).violated).toBeNull();
    expect(
      harness()
        .put(pod("10.0.0.1", { ready: false }))
        .put(slice(["10.0.0.1", "ready"])).violated,
      "the cache may be behind",
    ).toBeNull();
    expect(harness().put(slice(["10.0.0.2", "leaving"])).violated, "not said to be ready").toBeNull();
  });

  test("holds if an earlier version of the service published all addresses", () => {
    const changed = harness()
      .put(service("web", { publishNotReadyAddresses: true }))
      .put(service("web"));
    expect(changed.put(pod("10.0.0.2", { ready: false })).put(slice(["10.0.0.2", "ready"])).violated).toBeNull();
  });

  test("violated by an unknown pod, another UID, a pod that was never ready, or another address", () => {
    expect(harness().put(slice(["10.0.0.2", "ready"])).violated).toMatch(/there was no such pod/);
    expect(harness().put(slice(["10.0.0.1", "ready", "other"])).violated).toMatch(/there was no such pod/);
    const unready = harness().put(pod("10.0.0.2", { ready: false }));
    expect(unready.put(slice(["10.0.0.2", "ready"])).violated).toMatch(/never ready/);
    const moved = harness().put(podOf("10.0.0.3", { node: "node-1", status: { podIP: "10.0.0.4" } }));
    expect(moved.put(slice(["10.0.0.3", "ready"])).violated).toMatch(/never ready with that address/);
    const deleted = harness().put(pod("10.0.0.5", { deleting: true }));
    expect(deleted.put(slice(["10.0.0.5", "ready"])).violated).toMatch(/never ready/);
  });
});
