import { describe, expect, test } from "vitest";
import { orderedMapFrom } from "../../models/kernel/index.ts";
import { ClusterHarness } from "../cluster/testing.ts";
import { rulesHaveRealEndpoints } from "./rules-have-real-endpoints.ts";
import { flow, PROCESSES, rule, service, slice, synced } from "./testing.ts";

describe("rules and flows after a sync", () => {
  const harness = () =>
    new ClusterHarness(rulesHaveRealEndpoints, PROCESSES)
      .put(service("web"))
      .put(slice(["10.0.0.1", "ready"], ["10.0.0.2", "leaving"], ["10.0.0.3", "dead"]));

  test("hold if they lead to endpoints", () => {
    expect(synced(harness(), [rule(["10.0.0.1", "10.0.0.2"])], flow("10.0.0.2")).violated).toBeNull();
    expect(
      synced(harness(), [rule(["10.0.0.1"])], flow(null, "10.0.0.77")).violated,
      "a packet of nobody's",
    ).toBeNull();
  });

  test("violated by a rule to an unknown address, or to one of another pod", () => {
    expect(synced(harness(), [rule(["10.0.0.3"])]).violated).toMatch(/not a usable endpoint/);
    const other = rule(["10.0.0.1"], { cluster: [{ ip: "10.0.0.1", port: 1, node: "node-1", pod: "old" }] });
    expect(synced(harness(), [other]).violated).toMatch(/of pod old, but the address belongs to pod Pod-10.0.0.1/);
  });

  test("violated by a rule without endpoints while one serves, even a terminating one", () => {
    const leaving = () => new ClusterHarness(rulesHaveRealEndpoints, PROCESSES).put(service("web"));
    expect(synced(leaving().put(slice(["10.0.0.3", "dead"])), [rule([])]).violated).toBeNull();
    const run = () => leaving().put(slice(["10.0.0.2", "leaving"]));
    expect(synced(run(), [rule([])]).violated).toBe("proxy-1 refuses clients of default/web:, but 10.0.0.2 serves");
    const local = { externalLocal: true, nodePort: 30080 };
    expect(synced(run(), [rule(["10.0.0.2"], local)]).violated).toMatch(/from outside or on its node, but 10.0.0.2/);
    expect(synced(run(), [rule(["10.0.0.2"], { ...local, nodePort: 0 })]).violated).toBeNull();
  });

  test("if several pods have the same address, the ready ones count", () => {
    const both = new ClusterHarness(rulesHaveRealEndpoints, PROCESSES)
      .put(service("web"))
      .put(slice(["10.0.0.1", "ready", "new"], ["10.0.0.1", "leaving", "old"], ["10.0.0.1", "ready", "other"]));
    const to = (pod: string) => rule(["10.0.0.1"], { cluster: [{ ip: "10.0.0.1", port: 1, node: "node-1", pod }] });
    expect(synced(both, [to("new")]).violated).toBeNull();
    expect(synced(both, [to("other")]).violated).toBeNull();
    expect(synced(both, [to("old")]).violated).toMatch(/of pod old, but the address belongs to pod new,other/);
  });

  test("violated by a flow of datagrams to an endpoint that does not serve, or is gone", () => {
    expect(synced(harness(), [rule(["10.0.0.1"])], flow("10.0.0.3")).violated).toMatch(/which no longer serves/);
    expect(synced(harness().put(slice()), [rule([])], flow("10.0.0.1")).violated).toMatch(/which no longer serves/);
    const served = synced(harness(), [rule(["10.0.0.1"])]);
    expect(synced(served, [], flow("10.0.0.1")).violated).toMatch(/which belongs to no service/);
  });

  test("if services share an external address, a flow may lead to an endpoint of either", () => {
    const shared = { externalIPs: ["198.51.100.1"] };
    const rules = [
      rule(["10.0.0.1"], shared),
      rule([], { ...shared, service: "default/www", clusterIP: "10.96.0.10" }),
    ];
    const through = (address: string) => {
      const run = harness().put(service("www"));
      const kernel = {
        rules: orderedMapFrom(rules.map((one) => [one.service, [one]])),
        flows: orderedMapFrom([["flow", flow(address, "198.51.100.1")]]),
      };
      const syncedVersions = { services: run.revision, slices: run.revision };
      return run.step("proxy-1", { syncs: 1, syncedVersions, config: { address: "192.168.0.1" }, kernel }).violated;
    };
    expect(through("10.0.0.1")).toBeNull();
    expect(through("10.0.0.3")).toMatch(/which no longer serves/);
  });

  test("a flow may stay if its rule was gone before the sync", () => {
    expect(synced(synced(harness(), []), [], flow("10.0.0.1")).violated).toBeNull();
  });

  test("changes after the proxy's version do not count", () => {
    const run = harness();
    const at = run.revision;
    run.put(slice());
    run.step("proxy-1", {
      syncs: 1,
      syncedVersions: { services: at, slices: at },
      config: { address: "192.168.0.1" },
      kernel: { rules: orderedMapFrom([["default/web", [rule(["10.0.0.1"])]]]), flows: orderedMapFrom([]) },
    });
    expect(run.violated).toBeNull();
  });
});
