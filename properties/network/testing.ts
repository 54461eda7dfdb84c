import { mapSet, orderedMapFrom } from "../../models/kernel/index.ts";
import { SERVICE_NAME_LABEL, SLICE_MANAGED_BY_LABEL } from "../../models/machinery/well-known.ts";
import { flowKey } from "../../models/proxy/index.ts";
import type { Flow, PortRule } from "../../models/proxy/types.ts";
import { type ClusterHarness, type Loose, objectOf, podOf } from "../cluster/testing.ts";

/** A node, with a block of pod addresses or without one. */
export const node = (name: string, podCIDR?: string) =>
  objectOf("Node", name, { spec: podCIDR === undefined ? {} : { podCIDR } });

/** A service with the address 10.96.0.9 by default. */
export const service = (name: string, spec: Loose = {}) =>
  objectOf("Service", name, {
    spec: { type: "ClusterIP", clusterIP: "10.96.0.9", ports: [{ port: 80, protocol: "TCP" }], ...spec },
  });

/** A slice of the service `web`. Its endpoints are `ready`, `leaving` (serving while they terminate) or `dead`. */
export const slice = (...endpoints: readonly (readonly [address: string, state: string, uid?: string])[]) =>
  objectOf("EndpointSlice", "web-x", {
    metadata: {
      labels: {
        [SERVICE_NAME_LABEL]: "web",
        [SLICE_MANAGED_BY_LABEL]: "endpointslice-controller.k8s.io",
      },
    },
    addressType: "IPv4",
    endpoints: endpoints.map(([address, state, uid = `Pod-${address}`]) => ({
      addresses: [address],
      conditions: { ready: state === "ready", serving: state !== "dead", terminating: state !== "ready" },
      nodeName: "node-1",
      targetRef: { kind: "Pod", namespace: "default", name: address, uid },
    })),
    ports: [{ name: "", port: 8080, protocol: "UDP" }],
  });

/** A pod that is named after its address. */
export const pod = (address: string, more: Loose = {}) =>
  podOf(address, { node: "node-1", ...more, status: { podIP: address, ...more.status } });

/** A rule of the service `web` with these addresses as endpoints. */
export const rule = (cluster: readonly string[], more: Partial<PortRule> = {}): PortRule => ({
  service: "default/web",
  portName: "",
  protocol: "UDP",
  clusterIP: "10.96.0.9",
  port: 80,
  nodePort: 0,
  externalIPs: [],
  loadBalancerIPs: [],
  sourceRanges: [],
  affinityUs: 0,
  internalLocal: false,
  externalLocal: false,
  cluster: cluster.map((ip) => ({ ip, port: 8080, node: "node-1", pod: `Pod-${ip}` })),
  local: [],
  hasAny: true,
  serving: cluster.map((ip) => `${ip}:8080`),
  ...more,
});

/** Returns a UDP flow to the service that leads to the endpoint `to`, or to no endpoint if that is null. */
export const flow = (to: string | null, destination = "10.96.0.9"): Flow => ({
  tuple: { protocol: "UDP", source: "10.0.1.1", sourcePort: 7, destination, destinationPort: 80 },
  target: to === null ? null : { ip: to, port: 8080, node: "node-1", pod: "" },
  replied: true,
  at: 0,
});

export const PROCESSES = ["m1", "m2", "api-1", "controller-manager-1", "proxy-1", "client-1"];

/** The initial state for a test in which the proxy's kernel has no rules and no flows. */
export const EMPTY_KERNEL = {
  "proxy-1": { kernel: { rules: orderedMapFrom<readonly PortRule[]>([]), flows: orderedMapFrom<Flow>([]) } },
};

/** Lets the proxy of node-1 sync at the latest version, with these rules and flows. */
export function synced(harness: ClusterHarness, rules: readonly PortRule[], ...flows: readonly Flow[]): ClusterHarness {
  return syncedOn("node-1", harness, rules, ...flows);
}

export function syncedOn(
  node: string,
  harness: ClusterHarness,
  rules: readonly PortRule[],
  ...flows: readonly Flow[]
): ClusterHarness {
  const before = (harness.process("proxy-1").state as Loose).syncs ?? 0;
  return harness.step("proxy-1", {
    syncs: before + 1,
    syncedVersions: { services: harness.revision, slices: harness.revision },
    config: { id: "proxy-1", node, address: "192.168.0.1", clusterCIDR: "10.0.0.0/16", minSyncUs: 1_000_000 },
    kernel: {
      rules: orderedMapFrom(rules.length === 0 ? [] : [["default/web", rules]]),
      flows: flows.reduce((map, one) => mapSet(map, flowKey(one.tuple), one), orderedMapFrom<Flow>([])),
    },
  });
}
