import { weighted } from "../../../engine/generators/arbitrary.ts";
import { type Arbitrary, fc } from "../../../engine/harness/suite/fast-check.ts";
import type { TrafficPlanSpec } from "../../cluster/scenario/network.ts";
import type { ManifestSpec } from "../../cluster/scenario/schema.ts";
import type { Topology } from "../../cluster/system/process-ids.ts";
import { listOf } from "../shared/draws.ts";

/** The parameters of a generated service. */
export interface ServicePlan {
  readonly name: string;
  /** The service selects pods whose label `app` has this value. */
  readonly app: string;
  /** The Service's position among the Services of a run, which determines its addresses and ports. */
  readonly index: number;
  readonly type: "ClusterIP" | "NodePort" | "LoadBalancer" | "headless";
  readonly protocols: readonly ("TCP" | "UDP")[];
  /** The timeout of its ClientIP session affinity; 0 for no affinity. */
  readonly affinitySeconds: number;
  readonly internalLocal: boolean;
  readonly externalLocal: boolean;
  readonly publishNotReady: boolean;
  /** The Service's `trafficDistribution`. */
  readonly distribution: null | "PreferSameZone" | "PreferSameNode";
  /** Whether the Service has an external IP. */
  readonly external: boolean;
  /** The clients that the Service's load balancer accepts: all, only the external client, or none. */
  readonly sources: "all" | "outside" | "nobody";
  /** Whether the manifest specifies addresses and node ports explicitly. Otherwise the API server allocates them. */
  readonly chosen: boolean;
}

/** A workload whose pods are behind services. */
export interface Backend {
  readonly resource: string;
  readonly name: string;
  readonly replicas: number;
}

/**
 * The facts about a run that the generators of network episodes need: its hosts and processes, the length of its fault
 * phase, its Services, and the workloads behind them.
 */
export interface NetworkEpisodeContext {
  readonly cast: Topology;
  readonly chaosMs: number;
  readonly services: readonly ServicePlan[];
  readonly backends: readonly Backend[];
  /** Addresses that pods are likely to get. */
  readonly podAddresses?: readonly string[];
}

/** How often clients send requests to a service. */
export interface TrafficShape {
  readonly everyMs: number;
  readonly perFlow: number;
}

export const PORT_BY_PROTOCOL = { TCP: 80, UDP: 53 } as const;
const FIRST_NODE_PORT = 30_100;

export function servicePlansFor(apps: readonly string[]): Arbitrary<readonly ServicePlan[]> {
  const one = fc.record({
    app: fc.constantFrom(...apps),
    type: weighted<ServicePlan["type"]>([2, "ClusterIP"], [2, "NodePort"], [4, "LoadBalancer"], [1, "headless"]),
    protocols: fc.constantFrom<ServicePlan["protocols"][]>(["TCP"], ["UDP"], ["TCP", "UDP"]),
    affinitySeconds: weighted([5, 0], [3, 1], [1, 5], [3, 10_800]),
    internalLocal: weighted([4, false], [1, true]),
    externalLocal: fc.boolean(),
    publishNotReady: weighted([7, false], [1, true]),
    distribution: weighted<ServicePlan["distribution"]>([2, null], [1, "PreferSameZone"], [1, "PreferSameNode"]),
    external: weighted([2, false], [1, true]),
    sources: weighted<ServicePlan["sources"]>([4, "all"], [1, "outside"], [1, "nobody"]),
    chosen: weighted([4, true], [1, false]),
  });
  return listOf(one, 2, 3).map((list) => list.map((made, index) => ({ ...made, index, name: `s${index + 1}` })));
}

export const trafficShape: Arbitrary<TrafficShape> = fc.record({
  everyMs: fc.constantFrom(500, 1200, 2000),
  perFlow: weighted([3, 1], [1, 3], [3, 1000]),
});

/** Returns the manifest of a generated Service. A headless Service gets none of the fields that need a cluster IP. */
export function serviceManifest(plan: ServicePlan): ManifestSpec {
  const { name, app, index, type, protocols, affinitySeconds, externalLocal, external, chosen } = plan;
  const isAccessible = type === "NodePort" || type === "LoadBalancer";
  const isHeadless = type === "headless";
  const spec = {
    selector: { app },
    type: isHeadless ? "ClusterIP" : type,
    ...(isHeadless ? { clusterIP: "None" } : chosen ? { clusterIP: `10.96.0.${100 + index}` } : {}),
    ports: protocols.map((protocol) => ({
      name: protocol.toLowerCase(),
      protocol,
      port: PORT_BY_PROTOCOL[protocol],
      ...(isAccessible && chosen ? { nodePort: FIRST_NODE_PORT + index } : {}),
    })),
    ...(affinitySeconds === 0 || isHeadless
      ? {}
      : { sessionAffinity: "ClientIP", sessionAffinityConfig: { clientIP: { timeoutSeconds: affinitySeconds } } }),
    ...(plan.internalLocal && !isHeadless ? { internalTrafficPolicy: "Local" } : {}),
    ...(externalLocal && (isAccessible || (external && !isHeadless)) ? { externalTrafficPolicy: "Local" } : {}),
    ...(plan.publishNotReady ? { publishNotReadyAddresses: true } : {}),
    ...(plan.distribution === null || isHeadless ? {} : { trafficDistribution: plan.distribution }),
    ...(type === "LoadBalancer" && plan.sources !== "all"
      ? { loadBalancerSourceRanges: [plan.sources === "outside" ? " 203.0.113.0/24" : "192.0.2.0/24"] }
      : {}),
    ...(external && !isHeadless ? { externalIPs: [externalIP(plan)] } : {}),
  };
  return { apiVersion: "v1", kind: "Service", metadata: { name, namespace: "default" }, spec };
}

function externalIP({ index }: ServicePlan): string {
  return `198.51.100.${index + 1}`;
}

/** The address that the load balancer controller gives the service. */
function balancedIP({ index }: ServicePlan): string {
  return `198.18.0.${100 + index}`;
}

/**
 * Returns, for each protocol of a Service, the plan by which the clients on nodes repeatedly send requests to the
 * Service's DNS name.
 */
export function nodeTrafficPlans(
  { name, protocols }: ServicePlan,
  { everyMs, perFlow }: TrafficShape,
): TrafficPlanSpec[] {
  return protocols.map((protocol) => ({
    name: `${name} ${protocol}`,
    target: { kind: "service", namespace: "default", name },
    protocol,
    port: PORT_BY_PROTOCOL[protocol],
    startsAfterMs: 3000,
    everyMs,
    times: 0,
    requestsPerFlow: perFlowOf(protocol, perFlow),
  }));
}

/** Requests to each port of the user's own services, by their DNS names. */
export function userServiceTrafficPlans(objects: readonly ManifestSpec[]): TrafficPlanSpec[] {
  return objects.flatMap(({ kind, metadata, spec }) => {
    if (kind !== "Service") return [];
    const { name, namespace = "default" } = metadata as { readonly name: string; readonly namespace?: string };
    const { ports = [] } = spec as {
      readonly ports?: readonly { readonly port: number; readonly protocol?: string }[];
    };
    return ports.map(
      ({ port, protocol }): TrafficPlanSpec => ({
        name: `${namespace}/${name} ${port} ${protocol ?? "TCP"}`,
        target: { kind: "service", namespace, name },
        protocol: protocol === "UDP" ? "UDP" : "TCP",
        port,
        startsAfterMs: 3000,
        everyMs: 1000,
        times: 0,
        requestsPerFlow: protocol === "UDP" ? 1000 : 3,
      }),
    );
  });
}

/**
 * Returns the number of requests to send on one flow. For TCP it is limited, because a connection stays with its pod
 * even if the Service changes.
 */
function perFlowOf(protocol: "TCP" | "UDP", perFlow: number): number {
  return protocol === "TCP" ? Math.min(perFlow, 5) : perFlow;
}

/**
 * Returns the plans by which a client repeatedly sends requests to each port of a Service at its external addresses:
 * the load balancer, node ports, and the external IP.
 */
export function externalTrafficPlans(plan: ServicePlan, { everyMs, perFlow }: TrafficShape): TrafficPlanSpec[] {
  const { name, type, protocols, index, external, chosen } = plan;
  return protocols.flatMap((protocol) => {
    const to = (label: string, target: TrafficPlanSpec["target"], port: number): TrafficPlanSpec => ({
      name: `${name} ${label} ${protocol}`,
      target,
      port,
      protocol,
      startsAfterMs: 4000,
      everyMs,
      times: 0,
      requestsPerFlow: perFlowOf(protocol, perFlow),
    });
    const toAddress = (label: string, address: string) =>
      to(label, { kind: "address", address }, PORT_BY_PROTOCOL[protocol]);
    const plans: TrafficPlanSpec[] = [];
    if (type === "LoadBalancer" && chosen) plans.push(toAddress("balanced", balancedIP(plan)));
    if ((type === "NodePort" || type === "LoadBalancer") && chosen)
      plans.push(to("node port", { kind: "node" }, FIRST_NODE_PORT + index));
    if (external && type !== "headless") plans.push(toAddress("external", externalIP(plan)));
    return plans;
  });
}
