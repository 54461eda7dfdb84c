/** States and objects for tests of properties that judge a process by its own caches and tables. */
import { orderedMapFrom } from "../../models/kernel/index.ts";
import { resourceOfKind } from "../../models/machinery/resources.ts";
import type { Flow, PortRule } from "../../models/proxy/types.ts";
import type { ClusterProperty } from "../cluster/cluster-property.ts";
import { keyOf } from "../cluster/objects.ts";
import { ClusterHarness, type Loose, ownedBy, withMeta } from "../cluster/testing.ts";
import { keyOfFlow } from "./kernel.ts";
import { PROCESSES, service, slice } from "./testing.ts";

/**
 * Builds a fake API client state for tests, whose informer caches contain the given services, EndpointSlices, nodes and
 * namespaces.
 */
export function cachesOf(objects: readonly Loose[], synced = true): Loose {
  const informers = ["services", "endpointslices", "nodes", "namespaces"].map((resource) => {
    const own = objects.filter(({ apiVersion, kind }) => resourceOfKind(apiVersion, kind).name === resource);
    const entries = own.map((object) => [keyOf(object), object] as const).sort(([one], [two]) => (one < two ? -1 : 1));
    return { spec: { resource }, synced, objects: orderedMapFrom(entries) };
  });
  return { informers };
}

/** A kernel with these rules of the service `web`, and with a route for 10.0.0.0/24 to node-1. */
export function kernelOf(rules: readonly PortRule[], ...flows: readonly Flow[]): Loose {
  return {
    hostBoots: 1,
    rules: orderedMapFrom(rules.length === 0 ? [] : [["default/web", rules]]),
    flows: orderedMapFrom(flows.map((one) => [keyOfFlow(one.tuple), one])),
    routes: { byBlock: orderedMapFrom([["10.0.0.0/24", "node-1"]]) },
  };
}

/** Returns a test harness in which the proxy of node-1 has synced once, and has the given kernel. */
export function proxyHarness(property: ClusterProperty, kernel: Loose): ClusterHarness {
  const config = {
    node: "node-1",
    address: "192.168.0.1",
    clusterCIDR: "10.0.0.0/16",
    runtimes: { "node-1": "runtime-1" },
    udpTimeoutUs: 30e6,
    udpStreamTimeoutUs: 120e6,
    tcpOpenTimeoutUs: 120e6,
    tcpTimeoutUs: 3600e6,
  };
  const harness = new ClusterHarness(property, PROCESSES, { "proxy-1": { kind: "starting" } });
  const proxy: Loose = harness.process("proxy-1");
  proxy.state = { kind: "proxy", config, kernel, syncs: 1, pending: orderedMapFrom([]), isFullDue: false };
  proxy.durable = kernel;
  return harness;
}

/** The input with which a process receives a message. */
export function receiving(message: Loose, now = 0): Loose {
  return { kind: "receive", from: "client-1", now, wall: now, message };
}

/**
 * Returns the test service `web` with the selector `app: web` and UDP port 80 to 8080, so that it matches the pods and
 * EndpointSlices that the helpers `pod` and `slice` create.
 */
export const selecting = (spec: Loose = {}) =>
  service("web", { selector: { app: "web" }, ports: [{ port: 80, protocol: "UDP", targetPort: 8080 }], ...spec });

/** Returns a test EndpointSlice with the given endpoints, and with an owner reference to the test service `web`. */
export const ownSlice = (...endpoints: readonly (readonly [address: string, state: string])[]) =>
  withMeta(slice(...endpoints), ownedBy(selecting()));
