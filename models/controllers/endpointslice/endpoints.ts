/** Computes the endpoints of a service (staging/src/k8s.io/endpointslice/utils.go, util/controller_utils.go). */
import { canonicalJson } from "../../kernel/equality.ts";
import type {
  Container,
  Endpoint,
  EndpointSlice,
  Node,
  Pod,
  Service,
  ServicePort,
} from "../../machinery/kinds/index.ts";
import { isDeleting } from "../../machinery/meta.ts";
import { isPodReady, isPodTerminal } from "../../machinery/pods.ts";
import { ZONE_LABEL } from "../../machinery/well-known.ts";

export type EndpointPorts = NonNullable<EndpointSlice["ports"]>;

/**
 * Whether a pod should appear in a Service's endpoints. Pods without an IP address do not, and neither do terminal
 * pods, whose address may belong to another pod by now (ShouldPodBeInEndpoints).
 */
export function hasEndpoint(pod: Pod): boolean {
  if (isPodTerminal(pod)) return false;
  return addressOf(pod) !== "";
}

function addressOf(pod: Pod): string {
  return pod.status?.podIP ?? pod.status?.podIPs?.[0]?.ip ?? "";
}

/**
 * Builds the EndpointSlice endpoint for a pod. A terminating pod is never ready, unless the Service sets
 * publishNotReadyAddresses (podToEndpoint).
 */
export function endpointOf(pod: Pod, node: Node | null, service: Service): Endpoint {
  const serving = isPodReady(pod);
  const terminating = isDeleting(pod);
  const ready = service.spec.publishNotReadyAddresses === true || (serving && !terminating);
  const { name, namespace = "", uid = "" } = pod.metadata;
  const zone = node?.metadata.labels?.[ZONE_LABEL];
  const { nodeName, hostname } = pod.spec;
  return {
    addresses: [addressOf(pod)],
    conditions: { ready, serving, terminating },
    targetRef: { kind: "Pod", namespace, name, uid },
    ...(nodeName === undefined ? {} : { nodeName }),
    ...(zone === undefined ? {} : { zone }),
    ...(hostname !== undefined && hasHostname(pod, service) ? { hostname } : {}),
    ...(ready ? hintsOf(service, nodeName, zone) : {}),
  };
}

/**
 * Returns the topology hints of a ready endpoint, which route clients on the same node or in the same zone to it,
 * according to the Service's trafficDistribution (trafficdist.go, ReconcileHintsForSlices).
 */
function hintsOf({ spec }: Service, node: string | undefined, zone: string | undefined): Pick<Endpoint, "hints"> {
  const forZones = zone === undefined ? {} : { forZones: [{ name: zone }] };
  const forNodes = node === undefined ? {} : { forNodes: [{ name: node }] };
  switch (spec.trafficDistribution) {
    case "PreferClose":
    case "PreferSameZone":
      return zone === undefined ? {} : { hints: forZones };
    case "PreferSameNode":
      return node === undefined ? {} : { hints: { ...forNodes, ...forZones } };
    default:
      return {};
  }
}

function hasHostname({ spec, metadata }: Pod, service: Service): boolean {
  if (spec.hostname === undefined || spec.hostname === "") return false;
  return spec.subdomain === service.metadata.name && metadata.namespace === service.metadata.namespace;
}

/**
 * Returns a key that identifies an endpoint by its addresses, hostname and target pod, and so stays the same when its
 * other fields change (hashEndpoint).
 */
export function endpointKey({ addresses, hostname, targetRef }: Endpoint): string {
  return `${addresses.toSorted().join(",")}|${hostname ?? ""}|${targetRef?.namespace ?? ""}|${targetRef?.name ?? ""}`;
}

/**
 * Resolves a Service's ports for one pod. A named target port may have a different number in each pod, and is omitted
 * if the pod does not have it (getEndpointPorts).
 */
export function portsOf(service: Service, pod: Pod): EndpointPorts {
  const ports: EndpointPorts[number][] = [];
  for (const servicePort of service.spec.ports ?? []) {
    const port = findPort(pod, servicePort);
    if (port === null) continue;
    const { name = "", protocol = "TCP", appProtocol } = servicePort;
    ports.push({ name, protocol, port, ...(appProtocol === undefined ? {} : { appProtocol }) });
  }
  return ports;
}

function findPort(pod: Pod, { targetPort, port, protocol = "TCP" }: ServicePort): number | null {
  if (targetPort === undefined) return port;
  if (typeof targetPort === "number") return targetPort === 0 ? port : targetPort;
  const sidecars = (pod.spec.initContainers ?? []).filter(({ restartPolicy }) => restartPolicy === "Always");
  return namedPort(pod.spec.containers, targetPort, protocol) ?? namedPort(sidecars, targetPort, protocol);
}

function namedPort(containers: readonly Container[], name: string, protocol: string): number | null {
  for (const { ports } of containers)
    for (const port of ports ?? [])
      if (port.name === name && (port.protocol ?? "TCP") === protocol) return port.containerPort;
  return null;
}

/** Returns a key that is equal for lists with the same ports, in any order (NewPortMapKey). */
export function portsKey(ports: EndpointPorts | undefined): string {
  return (ports ?? []).map(canonicalJson).sort().join(";");
}
