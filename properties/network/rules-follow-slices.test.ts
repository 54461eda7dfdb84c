import { describe, expect, test } from "vitest";
import { ClusterHarness, type Loose, objectOf } from "../cluster/testing.ts";
import { rulesFollowSlices } from "./rules-follow-slices.ts";
import { PROCESSES, rule, service, slice, synced } from "./testing.ts";

describe("the rules of a proxy", () => {
  const harness = () =>
    new ClusterHarness(rulesFollowSlices, PROCESSES).put(service("web", { ports: [{ port: 80, protocol: "UDP" }] }));
  const serving = ["10.0.0.1:8080", "10.0.0.2:8080"];

  test("lead to ready endpoints, or else to terminating ones, and go with their service", () => {
    const run = harness().put(slice(["10.0.0.1", "ready"], ["10.0.0.2", "leaving"]));
    expect(synced(run, [rule(["10.0.0.1"], { serving })]).pending).toBeNull();
    expect(synced(run.put(slice(["10.0.0.2", "leaving"])), [rule(["10.0.0.2"])]).pending).toBeNull();
    expect(run.remove(service("web")).after(2).pending).toMatch(/rules for default\/web, which it should not serve/);
  });

  test("lead to the nearest endpoints if all have hints", () => {
    const zone = { "topology.kubernetes.io/zone": "a" };
    const hinted = (...hints: readonly (Loose | undefined)[]) => {
      const both = slice(["10.0.0.1", "ready"], ["10.0.0.2", "ready"]);
      const endpoints = both.endpoints.map((one: Loose, i: number) => ({ ...one, hints: hints[i] }));
      return harness()
        .put(objectOf("Node", "node-1", { metadata: { labels: zone } }))
        .put({ ...both, endpoints });
    };
    const zones = (name: string) => ({ forZones: [{ name }] });
    const node = (name: string, inZone: string) => ({ ...zones(inZone), forNodes: [{ name }] });
    const first = [rule(["10.0.0.1"], { serving })];
    const all = [rule(["10.0.0.1", "10.0.0.2"])];
    expect(synced(hinted(zones("a"), zones("b")), first).pending).toBeNull();
    expect(synced(hinted(zones("a"), zones("b")), all).pending).toMatch(
      'cluster: expected ["10.0.0.1:8080"], got ["10.0.0.1:8080","10.0.0.2:8080"]',
    );
    expect(synced(hinted(node("node-1", "a"), node("node-2", "a")), first).pending).toBeNull();
    expect(synced(hinted(zones("a"), undefined), all).pending, "one is for nobody").toBeNull();
    expect(synced(hinted(zones("b"), zones("b")), all).pending, "none is for here").toBeNull();
  });

  describe("with two ready endpoints that have one address", () => {
    const differing = (fields: Loose, internalTrafficPolicy = "Cluster") => {
      const both = slice(["10.0.0.1", "ready", "old"], ["10.0.0.1", "ready", "new"]);
      return harness()
        .put(service("web", { ports: [{ port: 80, protocol: "UDP" }], internalTrafficPolicy }))
        .put({ ...both, endpoints: [{ ...both.endpoints[0], ...fields }, both.endpoints[1]] })
        .after(2);
    };

    test("may take the address to be on the node of either", () => {
      const remote = [rule(["10.0.0.1"], { internalLocal: true, local: [] })];
      expect(synced(differing({}, "Local"), remote).pending).toMatch('local: expected ["10.0.0.1:8080"], got []');
      const run = synced(differing({ nodeName: "node-2" }, "Local"), remote);
      expect(run.pending).toBeNull();
      expect(run.exemptions).toEqual([{ object: "Service default/web", reason: "two endpoints have one address" }]);
    });

    test("must not drop the address", () => {
      const empty = [rule(["10.0.0.1"], { cluster: [] })];
      expect(synced(differing({ nodeName: "node-2" }), empty).pending).toMatch(
        'cluster: expected ["10.0.0.1:8080"], got []',
      );
      const hints = { forZones: [{ name: "a" }] };
      expect(synced(differing({ hints }), [rule([])]).pending).toMatch('serving: expected ["10.0.0.1:8080"], got []');
    });
  });

  test("may lag behind a slice for the time between two syncs", () => {
    const run = synced(harness().put(slice(["10.0.0.1", "ready"])), [rule(["10.0.0.1"])]).after(5);
    expect(run.put(slice(["10.0.0.2", "ready"])).after(1).pending).toBeNull();
    expect(run.put(slice(["10.0.0.3", "ready"])).after(0.2).pending).toMatch(
      'serving: expected ["10.0.0.3:8080"], got ["10.0.0.1:8080"]',
    );
  });

  test("are pending while they differ", () => {
    const run = harness().put(slice(["10.0.0.1", "ready"]));
    expect(synced(run, []).pending).toBe("proxy-1: has rules for 0 of 1 ports of default/web");
    expect(synced(run, [rule(["10.0.0.2"])]).pending).toMatch(
      'serving: expected ["10.0.0.1:8080"], got ["10.0.0.2:8080"]',
    );
  });
});
