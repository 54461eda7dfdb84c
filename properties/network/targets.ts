import type { Endpoint, Node, Service, ServicePort } from "../../models/machinery/kinds/index.ts";
import type { TrafficPlan, Tuple } from "../../models/network/types.ts";
import type { ClusterLedger } from "../cluster/ledger.ts";
import { numberOf } from "./ranges.ts";

/**
 * Returns the key of the service to which a simulated client is configured to send requests, whether by its name, its
 * address or its node port. Returns null if there is no such service.
 */
export function serviceOfPlan(ledger: ClusterLedger, { target, port, protocol }: TrafficPlan): string | null {
  const services = ledger.all<Service>("services");
  if (target.kind === "service") {
    const key = `${target.namespace}/${target.name}`;
    return services.has(key) ? key : null;
  }
  if (target.kind === "lookup") return null;
  const address = target.kind === "node" ? null : target.address;
  for (const [key, { object }] of services)
    if (portFor(object, { protocol, destination: address ?? "", destinationPort: port }) !== null) return key;
  return null;
}

/** The port of a service that receives packets for a destination. An empty destination means the address of a node. */
export function portFor(
  service: Service,
  { protocol, destination, destinationPort }: Pick<Tuple, "protocol" | "destination" | "destinationPort">,
  isNode = destination === "",
): ServicePort | null {
  const { clusterIP = "", externalIPs = [], ports = [] } = service.spec;
  const isOwn =
    [clusterIP, ...externalIPs, ...ingressOf(service).map(({ ip = "" }) => ip)].includes(destination) && !isNode;
  const found = ports.find(
    ({ protocol: own = "TCP", port, nodePort = 0 }) =>
      own === protocol && ((isOwn && port === destinationPort) || (isNode && nodePort === destinationPort)),
  );
  return found ?? null;
}

/** The addresses of a service's load balancer. */
export function ingressOf({ status }: Service): readonly { readonly ip?: string; readonly ipMode?: string }[] {
  return (status?.loadBalancer as { readonly ingress?: readonly object[] } | undefined)?.ingress ?? [];
}

/** Whether an endpoint is ready. One without that condition counts as ready. */
export function isReadyEndpoint({ conditions }: Endpoint): boolean {
  return conditions?.ready !== false;
}

/** Returns a node's pod CIDRs. */
export function blocksOf({ spec }: Node): readonly string[] {
  return spec?.podCIDRs ?? (spec?.podCIDR === undefined || spec.podCIDR === "" ? [] : [spec.podCIDR]);
}

/**
 * Whether the nodes' routes lead to an endpoint, because its address is in its node's pod CIDR. This is false for pods
 * that kept their address when their Node was created again with another CIDR, and for pods on the host's network.
 */
export function isRouted(ledger: ClusterLedger, { nodeName = "", addresses }: Endpoint): boolean {
  const block = ledger.get<Node>("nodes", nodeName)?.object.spec?.podCIDR ?? "";
  return block !== "" && isWithin(block, addresses[0] ?? "");
}

/** Whether an address is in a block like 10.244.0.0/16. */
export function isWithin(block: string, address: string): boolean {
  const [base = "", bits = ""] = block.split("/");
  const size = 2 ** (32 - Number(bits));
  return Math.floor(numberOf(address) / size) === Math.floor(numberOf(base) / size);
}

/**
 * Whether a service may refuse a simulated client because of `loadBalancerSourceRanges`: the service has such ranges,
 * and the client is configured to call an IP address.
 */
export function isGuarded(ledger: ClusterLedger, service: string, { target }: TrafficPlan): boolean {
  const spec = ledger.get<Service>("services", service)?.object.spec;
  return target.kind === "address" && (spec?.loadBalancerSourceRanges ?? []).length > 0;
}

/**
 * Whether the traffic policy that applies to a simulated client's requests is Local, so that a node without endpoints
 * may drop them. The address that the client calls decides between the service's internal and external policy.
 */
export function isLocalOnly(ledger: ClusterLedger, service: string, { target }: TrafficPlan): boolean {
  const spec = ledger.get<Service>("services", service)?.object.spec;
  const isExternal = target.kind === "node" || (target.kind === "address" && spec?.clusterIP !== target.address);
  return (isExternal ? spec?.externalTrafficPolicy : spec?.internalTrafficPolicy) === "Local";
}
