/** Computes the rules of a service on a node from the service and its slices (kubernetes pkg/proxy/serviceport.go). */
import type { EndpointSlice, Json, Service, ServicePort } from "../machinery/kinds/index.ts";
import type { Protocol } from "../network/types.ts";
import { categorize, endpointsOf, type NodeTopology, targetKey } from "./endpoints.ts";
import type { PortRule } from "./types.ts";

/** The default timeout of ClientIP session affinity (core/v1 DefaultClientIPServiceAffinitySeconds). */
const AFFINITY_SECONDS = 10_800;

/**
 * Whether a service gets no rules because it has no cluster IP, as with headless and ExternalName services
 * (ShouldSkipService).
 */
export function isSkipped({ spec }: Service): boolean {
  return spec.type === "ExternalName" || (spec.clusterIP ?? "") === "" || spec.clusterIP === "None";
}

/** Returns one rule for each port of a service, in the order of its spec. */
export function rulesOf(service: Service, slices: readonly EndpointSlice[], here: NodeTopology): readonly PortRule[] {
  if (isSkipped(service)) return [];
  return (service.spec.ports ?? []).map((port) => ruleOf(service, port, slices, here));
}

function ruleOf(
  { metadata, spec, status }: Service,
  port: ServicePort,
  slices: readonly EndpointSlice[],
  here: NodeTopology,
): PortRule {
  const { protocol = "TCP", name: portName = "", nodePort = 0 } = port;
  const isAccessible = spec.type === "NodePort" || spec.type === "LoadBalancer";
  const externalIPs = spec.externalIPs ?? [];
  const loadBalancerIPs = spec.type === "LoadBalancer" ? ingressIPs(status?.loadBalancer) : [];
  const internalLocal = spec.internalTrafficPolicy === "Local";
  const externalLocal = (isAccessible || externalIPs.length > 0) && spec.externalTrafficPolicy === "Local";
  // ExternallyAccessible.
  const isExternal = nodePort !== 0 || loadBalancerIPs.length > 0 || externalIPs.length > 0;
  const endpoints = endpointsOf(slices, portName, protocol as Protocol, here);
  const uses = {
    // UsesClusterEndpoints, UsesLocalEndpoints. Pods that use an external address get the endpoints of all nodes.
    cluster: !internalLocal || isExternal,
    local: internalLocal || (externalLocal && isExternal),
  };
  const { cluster, local, hasAny } = categorize(endpoints, uses, here);
  return {
    service: `${metadata.namespace ?? ""}/${metadata.name}`,
    portName,
    protocol: protocol as Protocol,
    clusterIP: spec.clusterIP ?? "",
    port: port.port,
    nodePort: isAccessible ? nodePort : 0,
    externalIPs,
    loadBalancerIPs,
    // Validation allows spaces around a range.
    sourceRanges: (spec.loadBalancerSourceRanges ?? []).map((range) => range.trim()),
    affinityUs: affinityOf(spec),
    internalLocal,
    externalLocal,
    cluster,
    local,
    hasAny,
    serving: endpoints.filter(({ serving }) => serving).map(({ target }) => targetKey(target)),
  };
}

function affinityOf({ sessionAffinity, sessionAffinityConfig }: Service["spec"]): number {
  if (sessionAffinity !== "ClientIP") return 0;
  return (sessionAffinityConfig?.clientIP?.timeoutSeconds ?? AFFINITY_SECONDS) * 1_000_000;
}

/**
 * Returns the load balancer IPs of mode VIP, which are the only ones that reach the nodes (GetLoadBalancerIPs). Traffic
 * to IPs of mode Proxy ends at the load balancer.
 */
function ingressIPs(loadBalancer: Json | undefined): readonly string[] {
  const { ingress } = (loadBalancer ?? {}) as { ingress?: readonly { ip?: string; ipMode?: string }[] };
  return (ingress ?? []).flatMap(({ ip = "", ipMode = "VIP" }) => (ip === "" || ipMode !== "VIP" ? [] : [ip]));
}

/**
 * Returns the keys under which the node's kernel looks up the rule of a service port (`Kernel.frontends`): one for each
 * address and port that it serves, such as `TCP 10.96.0.1:80`, and one for its node port.
 */
export function frontendsOf(rule: PortRule): readonly string[] {
  const { protocol, port, clusterIP, externalIPs, loadBalancerIPs, nodePort } = rule;
  const addresses = [clusterIP, ...externalIPs, ...loadBalancerIPs];
  const frontends = addresses.map((address) => frontendKey(protocol, address, port));
  return nodePort === 0 ? frontends : [...frontends, nodePortKey(protocol, nodePort)];
}

export function frontendKey(protocol: Protocol, address: string, port: number): string {
  return `${protocol} ${address}:${port}`;
}

export function nodePortKey(protocol: Protocol, port: number): string {
  return `${protocol} *:${port}`;
}
