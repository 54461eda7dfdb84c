/** Inputs for kube-proxy: a Service with slices, a few changes of them, and a client on the node and one outside. */
import * as keys from "../../../../models/machinery/well-known.ts";
import { weighted } from "../../../engine/generators/arbitrary.ts";
import { type Arbitrary, fc } from "../../../engine/harness/suite/fast-check.ts";
import type { TrafficPlanSpec } from "../../cluster/scenario/network.ts";
import type { ManifestSpec } from "../../cluster/scenario/schema.ts";
import { changes } from "../components/changes.ts";
import { type Component, ofKind, oneOf, withProbability } from "../components/component.ts";
import { SERVICE, SLICE, zone, zonedNode } from "../components/endpoints.ts";
import { listOf } from "../shared/draws.ts";
import { nodeRef } from "../shared/episode.ts";
import { type Action, deleting, patching, reporting } from "../shared/features/lifecycle/actions.ts";
import { overlay } from "../shared/overlay.ts";
import { manifest } from "../shared/workloads.ts";
import { conditions, foreignSliceManifest, PORTS, placeOf, slicePorts } from "./manual-slices.ts";

const CLUSTER_IP = "10.96.0.10";
const EXTERNAL_IP = "198.51.100.1";
const BALANCER_IP = "198.51.100.2";

const nodePortOf = (port: number) => 30_000 + port;
const NODE_PORTS = PORTS.map((port) => ({ ...port, nodePort: nodePortOf(port.port) }));

const policy = fc.constantFrom("Cluster", "Local");
const ingress = (ipMode: string) => ({ loadBalancer: { ingress: [{ ip: BALANCER_IP, ipMode }] } });

const service: Arbitrary<ManifestSpec> = fc
  .record({
    type: weighted([2, "ClusterIP"], [2, "NodePort"], [4, "LoadBalancer"]),
    policies: fc.tuple(policy, policy),
    hasExternalIP: fc.boolean(),
    balancer: fc.tuple(
      weighted<object>([5, ingress("VIP")], [1, ingress("Proxy")], [1, {}]),
      weighted<object>(
        [4, {}],
        [1, { loadBalancerSourceRanges: [" 203.0.113.0/24"] }],
        [1, { loadBalancerSourceRanges: ["192.0.2.0/24", "10.0.0.0/8"] }],
      ),
      weighted([3, true], [1, false]),
    ),
    affinity: withProbability(
      0.4,
      oneOf(
        { sessionAffinity: "ClientIP" },
        { sessionAffinity: "ClientIP", sessionAffinityConfig: { clientIP: { timeoutSeconds: 1 } } },
      ),
    ),
    labels: withProbability(0.04, oneOf({ [keys.SERVICE_PROXY_NAME_LABEL]: "other" })),
    isHeadless: weighted([7, false], [1, true]),
  })
  .map(({ type, policies, hasExternalIP, balancer: [status, ranges, allocates], affinity, labels, isHeadless }) => {
    const isBalanced = type === "LoadBalancer";
    const spec = {
      type,
      clusterIP: type === "ClusterIP" && isHeadless ? "None" : CLUSTER_IP,
      ports: type === "NodePort" || (isBalanced && allocates) ? NODE_PORTS : PORTS,
      internalTrafficPolicy: policies[0],
      ...((type !== "ClusterIP" || hasExternalIP) && { externalTrafficPolicy: policies[1] }),
      ...(hasExternalIP && { externalIPs: [EXTERNAL_IP] }),
      ...(isBalanced && { ...ranges, allocateLoadBalancerNodePorts: allocates }),
      ...(isBalanced && policies[1] === "Local" && { healthCheckNodePort: 30_999 }),
      ...affinity,
    };
    return manifest("v1", "Service", "", "web", { metadata: { labels }, spec, ...(isBalanced && { status }) });
  });

/** A second Service, with the same external address. Slices may move to it. */
const OTHER = manifest("v1", "Service", "", "other", {
  spec: { clusterIP: "10.96.0.11", externalIPs: [EXTERNAL_IP], ports: PORTS },
});

const ADDRESSES = ["10.244.1.1", "10.244.1.2", "10.244.2.1", "10.244.2.2", "10.244.2.3"];
const places = fc.tuple(...ADDRESSES.map((address, i) => placeOf(address, i, [`node-${address.split(".")[2]}`])));

/** Generates endpoints as indexes of addresses, with their conditions. An address may be listed twice. */
const listed = listOf(fc.tuple(fc.nat(ADDRESSES.length - 1), conditions), 0, 6);

const OF_OTHER_FAMILY = { addressType: "IPv6", endpoints: [{ addresses: ["fd00::1"], nodeName: "node-1" }] };

const slice = fc.tuple(
  slicePorts,
  listed,
  weighted<object>([14, {}], [1, { metadata: { labels: { [keys.SERVICE_NAME_LABEL]: "other" } } }]),
  weighted<object>([11, {}], [1, OF_OTHER_FAMILY]),
);

/** Generates four requests to one of the Service's addresses. The first may come before the proxy has any rules. */
const plan: Arbitrary<TrafficPlanSpec> = fc
  .tuple(
    fc.constantFrom(CLUSTER_IP, EXTERNAL_IP, BALANCER_IP, null),
    weighted([2, "UDP" as const], [1, "TCP" as const]),
    fc.constantFrom(1, 4),
    fc.constantFrom(1, 100, 100),
  )
  .map(([address, protocol, requestsPerFlow, startsAfterMs]) => {
    const { port } = PORTS.find((one) => one.protocol === protocol)!;
    const target = address === null ? ({ kind: "node" } as const) : ({ kind: "address", address } as const);
    const times = { startsAfterMs, everyMs: 600, times: 4, requestsPerFlow };
    return { name: "web", target, protocol, port: address === null ? nodePortOf(port) : port, ...times };
  });

const otherChange: Arbitrary<Action> = fc.oneof(
  policy.map((internalTrafficPolicy) => patching(SERVICE, { spec: { internalTrafficPolicy } })),
  zone.map((name) => patching(nodeRef("node-1"), { metadata: { labels: { [keys.ZONE_LABEL]: name } } })),
  fc.constantFrom(
    deleting(SLICE),
    patching(SLICE, { ports: PORTS.map((port) => ({ ...port, port: 8000 + port.port })) }),
    deleting(SERVICE),
    deleting(nodeRef("node-2")),
    reporting(SERVICE, { loadBalancer: null }),
    patching(SERVICE, { spec: { sessionAffinity: "None", sessionAffinityConfig: null } }),
    patching(SERVICE, { spec: { externalIPs: [EXTERNAL_IP] } }),
    ...["other", null].map((name) =>
      patching(SERVICE, { metadata: { labels: { [keys.SERVICE_PROXY_NAME_LABEL]: name } } }),
    ),
    ...["other", "web"].map((name) => patching(SLICE, { metadata: { labels: { [keys.SERVICE_NAME_LABEL]: name } } })),
  ),
);

/** The proxy of `node-1`. Requests come before and after the changes have been synced. */
export const KUBE_PROXY: Component = {
  subject: ofKind("Service"),
  durationMs: 2500,
  inputs: fc
    .record({
      objects: fc.tuple(service, zone, zone, places, listOf(slice, 1, 2)),
      later: fc.option(listed, { freq: 2 }),
      workload: changes(otherChange, 2),
      others: weighted([4, []], [1, [OTHER]]),
      plans: fc.tuple(plan, plan),
    })
    .map(({ objects: [web, first, second, places, slices], later, workload, others, plans }) => {
      const endpointsOf = (some: readonly (readonly [number, object])[]) =>
        some.map(([index, conditions]) => ({ ...places[index], conditions }));
      const found = slices.map(([ports, some, part, family], i) =>
        overlay(foreignSliceManifest(`web-${i + 1}`, "web", { ports, endpoints: endpointsOf(some), ...family }), part),
      );
      const isRewritten = later !== null && found[0]!["addressType"] === "IPv4";
      const rewrite = isRewritten ? patching({ ...SLICE, name: "web-1" }, { endpoints: endpointsOf(later) })(300) : [];
      return {
        objects: [web, ...others, zonedNode(1, first), zonedNode(2, second), ...found],
        workload: [...rewrite, ...workload],
        traffic: { onNodes: [plans[0]], outside: [plans[1]], timeoutMs: 500 },
      };
    }),
};
