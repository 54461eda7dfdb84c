import { expect, test } from "vitest";
import { ClusterHarness } from "../cluster/testing.ts";
import { localTrafficStays } from "./local-traffic-stays.ts";
import { EMPTY_KERNEL, flow, PROCESSES, rule, service, slice, syncedOn } from "./testing.ts";

/** `web` has an endpoint on node-1. A proxy on this node gets a flow from there, and sends it on. */
function comes(
  spec: object,
  { node = "node-2", source = "10.0.1.1", to = "10.0.0.1", destination = "10.96.0.9" } = {},
) {
  const harness = new ClusterHarness(localTrafficStays, PROCESSES, EMPTY_KERNEL)
    .put(service("web", spec))
    .put(slice(["10.0.0.1", "ready"]));
  syncedOn(node, harness, [rule(["10.0.0.1"])]);
  const one = flow(to, destination);
  syncedOn(node, harness, [rule(["10.0.0.1"])], { ...one, tuple: { ...one.tuple, source } });
  return harness.violated;
}

const UDP = { ports: [{ port: 80, protocol: "UDP" }] };
const outside = { source: "203.0.113.7", destination: "198.51.100.1" };
const external = { ...UDP, externalIPs: ["198.51.100.1"] };

test("holds on the endpoint's own node, for clients that may use all nodes, and for packets to no service", () => {
  expect(comes(UDP)).toBeNull();
  expect(comes({ ...UDP, internalTrafficPolicy: "Local" }, { node: "node-1" })).toBeNull();
  expect(comes({ ...UDP, internalTrafficPolicy: "Local" }, { destination: "10.96.0.77" })).toBeNull();
  expect(comes({ ...external, internalTrafficPolicy: "Local" }, outside)).toBeNull();
  expect(comes({ ...external, externalTrafficPolicy: "Local" }, { ...outside, source: "10.0.1.1" })).toBeNull();
});

test("violated by a flow to another node under policy Local", () => {
  expect(comes({ ...UDP, internalTrafficPolicy: "Local" })).toBe(
    "proxy-1 sends 10.0.1.1 to 10.0.0.1 on node-1, but default/web has the policy Local",
  );
  expect(comes({ ...external, externalTrafficPolicy: "Local" }, outside)).toMatch(/sends 203.0.113.7 to 10.0.0.1/);
});
