/** The addresses and ports that a service needs (kubernetes pkg/api/service/util.go, pkg/registry/core/service). */
import { fnv32a } from "../../machinery/hash.ts";
import type { Service, ServicePort, ServiceSpec } from "../../machinery/kinds/index.ts";

export const NONE_IP = "None";

/**
 * Whether a service needs a cluster IP. True for every type except ExternalName, even for a headless service
 * (needsClusterIP).
 */
export function needsClusterIP({ type = "ClusterIP" }: ServiceSpec): boolean {
  return type !== "ExternalName";
}

export function needsNodePort({ type }: ServiceSpec): boolean {
  return type === "NodePort" || type === "LoadBalancer";
}

/**
 * Whether node ports are allocated automatically for a service. That is the case for NodePort, and for LoadBalancer
 * unless `allocateLoadBalancerNodePorts` is false (shouldAllocateNodePorts).
 */
export function allocatesNodePorts(spec: ServiceSpec): boolean {
  if (spec.type === "NodePort") return true;
  return spec.type === "LoadBalancer" && spec.allocateLoadBalancerNodePorts !== false;
}

/**
 * Whether a service needs a health check node port. A LoadBalancer with `externalTrafficPolicy: Local` does, because
 * the load balancer asks each node whether it has endpoints of the service (NeedsHealthCheck).
 */
export function needsHealthCheck({ type, externalTrafficPolicy }: ServiceSpec): boolean {
  return type === "LoadBalancer" && externalTrafficPolicy === "Local";
}

/**
 * Whether a service can be reached from outside the cluster: by a node port, a load balancer or external IPs
 * (ExternallyAccessible).
 */
export function isExternallyAccessible({ type, externalIPs = [] }: Partial<ServiceSpec>): boolean {
  return type === "NodePort" || type === "LoadBalancer" || (type === "ClusterIP" && externalIPs.length > 0);
}

/** Returns the cluster IP that a service holds, or "" if it has none (IsServiceIPSet). */
export function heldIP(service: Service): string {
  const { clusterIP = "" } = service.spec;
  return clusterIP === NONE_IP || !needsClusterIP(service.spec) ? "" : clusterIP;
}

/**
 * Returns the node ports that a service holds, including its health check port (kubernetes#54885). A number that
 * several protocols share is listed once; a number that one protocol uses twice is listed twice
 * (collectServiceNodePorts).
 */
export function heldPorts({ spec }: Service): readonly number[] {
  const ports: number[] = [];
  const seen: string[] = [];
  const add = (port: number, protocol: string): void => {
    const known = seen.some((one) => one.startsWith(`${port}/`));
    if (!known || seen.includes(`${port}/${protocol}`)) ports.push(port);
    seen.push(`${port}/${protocol}`);
  };
  for (const { nodePort = 0, protocol = "TCP" } of spec.ports ?? []) if (nodePort !== 0) add(nodePort, protocol);
  const health = spec.healthCheckNodePort ?? 0;
  if (health !== 0) add(health, "TCP");
  return ports;
}

/**
 * Returns a seed string that differs for each service and purpose. The seed determines where the search for a free
 * address or port begins.
 */
export function saltOf({ metadata }: Service, what: string): string {
  return `${metadata.namespace ?? ""}/${metadata.name}/${metadata.uid ?? ""}/${what}/${fnv32a(what)}`;
}

/** Copies the allocated address and ports from the old service if an update omits them (patchAllocatedValues). */
export function withAllocated(service: Service, old: Service): Service {
  let { spec } = service;
  if (needsClusterIP(old.spec) && needsClusterIP(spec)) {
    const { clusterIP = "", clusterIPs = [], ipFamilies, ipFamilyPolicy } = old.spec;
    if ((spec.clusterIP ?? "") === "" && clusterIP !== "")
      spec = { ...spec, clusterIP, clusterIPs: clusterIPs.length === 0 ? [clusterIP] : clusterIPs };
    if (spec.ipFamilies === undefined && ipFamilies !== undefined) spec = { ...spec, ipFamilies };
    if (spec.ipFamilyPolicy === undefined && ipFamilyPolicy !== undefined) spec = { ...spec, ipFamilyPolicy };
  }
  if (needsNodePort(old.spec) && needsNodePort(spec)) spec = withNodePorts(spec, old.spec);
  const { healthCheckNodePort: health = 0 } = old.spec;
  if (needsHealthCheck(old.spec) && needsHealthCheck(spec) && (spec.healthCheckNodePort ?? 0) === 0 && health !== 0)
    spec = { ...spec, healthCheckNodePort: health };
  return spec === service.spec ? service : { ...service, spec };
}

/**
 * Gives each port without a node port the node port of the old port with the same name, unless another port in the
 * update requests that node port.
 */
function withNodePorts(spec: ServiceSpec, old: ServiceSpec): ServiceSpec {
  const { ports = [] } = spec;
  let changed = false;
  const kept = ports.map((port): ServicePort => {
    if ((port.nodePort ?? 0) !== 0) return port;
    const nodePort = old.ports?.find(({ name = "" }) => name === (port.name ?? ""))?.nodePort ?? 0;
    if (nodePort === 0 || ports.some((other) => other.nodePort === nodePort)) return port;
    changed = true;
    return { ...port, nodePort };
  });
  return changed ? { ...spec, ports: kept } : spec;
}

/**
 * Removes the fields that only the old type of the service could have, unless the update changes them. Also clears
 * `status.loadBalancer` unless the new type is LoadBalancer, although the load balancer itself is deleted later
 * (dropTypeDependentFields).
 */
export function withoutTypeDependent(service: Service, old: Service): Service {
  const spec: { -readonly [K in keyof ServiceSpec]: ServiceSpec[K] } = { ...service.spec };
  const before = old.spec;
  if (needsClusterIP(before) && !needsClusterIP(spec) && same(before.clusterIP, spec.clusterIP)) {
    delete spec.clusterIP;
    delete spec.clusterIPs;
    delete spec.ipFamilies;
    delete spec.ipFamilyPolicy;
  }
  if (needsNodePort(before) && !needsNodePort(spec) && sameNodePorts(before, spec) && spec.ports !== undefined)
    spec.ports = spec.ports.map(({ nodePort: _, ...port }) => port);
  if (needsHealthCheck(before) && !needsHealthCheck(spec) && same(before.healthCheckNodePort, spec.healthCheckNodePort))
    delete spec.healthCheckNodePort;
  if (before.type === "LoadBalancer" && spec.type !== "LoadBalancer") {
    if (before.allocateLoadBalancerNodePorts === spec.allocateLoadBalancerNodePorts)
      delete spec.allocateLoadBalancerNodePorts;
    if (before.loadBalancerClass === spec.loadBalancerClass) delete spec.loadBalancerClass;
  }
  if (
    isExternallyAccessible(before) &&
    !isExternallyAccessible(spec) &&
    before.externalTrafficPolicy === spec.externalTrafficPolicy
  )
    delete spec.externalTrafficPolicy;
  if (spec.type === "LoadBalancer" || service.status?.loadBalancer === undefined) return { ...service, spec };
  return { ...service, spec, status: { ...service.status, loadBalancer: {} } };
}

function same(one: string | number | undefined, other: string | number | undefined): boolean {
  return (one || "") === (other || "");
}

/** Whether the update has no node ports that are new (sameNodePorts). */
function sameNodePorts(before: ServiceSpec, after: ServiceSpec): boolean {
  const old = (before.ports ?? []).map(({ nodePort = 0 }) => nodePort);
  return (after.ports ?? []).every(({ nodePort = 0 }) => nodePort === 0 || old.includes(nodePort));
}
