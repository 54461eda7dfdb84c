/**
 * An independent computation of the expected proxy rule for a port of a service, written from the documentation of
 * Services.
 */
import type { Endpoint, EndpointSlice, Service, ServicePort } from "../../models/machinery/kinds/index.ts";
import { SERVICE_PROXY_NAME_LABEL } from "../../models/machinery/well-known.ts";
import { same } from "../cluster/objects.ts";
import { ingressOf, isReadyEndpoint } from "./targets.ts";

/** Whether kube-proxy serves a service: it has a cluster IP, and no other proxy is named. */
export function isProxied({ metadata, spec: { type, clusterIP = "" } }: Service): boolean {
  const hasAddress = type !== "ExternalName" && clusterIP !== "" && clusterIP !== "None";
  return hasAddress && metadata.labels?.[SERVICE_PROXY_NAME_LABEL] === undefined;
}

/**
 * Returns the expected fields of kube-proxy's rule for one service port that do not depend on endpoints: addresses,
 * ports, allowed sources, session affinity and traffic policies.
 */
export function wantedFrontend(service: Service, { name = "", protocol = "TCP", port, nodePort = 0 }: ServicePort) {
  const { type = "ClusterIP", clusterIP, externalIPs = [], loadBalancerSourceRanges = [], ...spec } = service.spec;
  const balanced = ingressOf(service).filter(({ ip, ipMode }) => type === "LoadBalancer" && ip && ipMode !== "Proxy");
  const seconds = spec.sessionAffinityConfig?.clientIP?.timeoutSeconds ?? 3 * 3600;
  return {
    portName: name,
    protocol,
    clusterIP,
    port,
    nodePort,
    externalIPs,
    loadBalancerIPs: balanced.map(({ ip }) => ip),
    sourceRanges: loadBalancerSourceRanges.map((range) => range.trim()),
    affinityUs: spec.sessionAffinity === "ClientIP" ? seconds * 1_000_000 : 0,
    internalLocal: spec.internalTrafficPolicy === "Local",
    externalLocal: spec.externalTrafficPolicy === "Local" && (type !== "ClusterIP" || externalIPs.length > 0),
  };
}

/** An endpoint from an EndpointSlice, together with the `ip:port` at which it serves one port of its service. */
type Backend = Endpoint & { readonly target: string };

const isServing = ({ conditions }: Endpoint) => conditions?.serving !== false;
const isTerminating = ({ conditions }: Endpoint) => conditions?.terminating === true;
const rankOf = (one: Endpoint) => `${+isReadyEndpoint(one)}${+isServing(one)}${+!isTerminating(one)}`;

/**
 * Returns the expected endpoints of a port as `ip:port`: those for the traffic policy Cluster, those for Local, and all
 * that are serving. Of two equally usable endpoints with one address, the proxy may use either. So `cluster` is null if
 * their hints differ, and `local` if their nodes do.
 */
export function wantedEndpoints(slices: readonly EndpointSlice[], port: ServicePort, node: string, zone: string) {
  const listed = slices.flatMap((slice) => backendsIn(slice, port));
  const twins = (one: Backend) => listed.filter(({ target }) => target === one.target);
  const all = listed.filter((one) => twins(one).every((other) => rankOf(other) <= rankOf(one)));
  const isAmbiguous = (field: "hints" | "nodeName") =>
    all.some((one) => all.some((other) => other.target === one.target && !same(one[field], other[field])));
  const cluster = usableOf(all, (ready) => nearest(ready, node, zone));
  const local = usableOf(all.filter(({ nodeName }) => nodeName === node));
  const targets = (some: readonly Backend[]) => [...new Set(some.map(({ target }) => target))].sort();
  return {
    hasAny: cluster.length > 0,
    cluster: isAmbiguous("hints") ? null : targets(cluster),
    local: isAmbiguous("nodeName") ? null : targets(local),
    serving: targets(all.filter(isServing)),
  };
}

function backendsIn({ addressType, ports, endpoints }: EndpointSlice, wanted: ServicePort): readonly Backend[] {
  const isWanted = (name = "", protocol = "TCP") =>
    addressType === "IPv4" && name === (wanted.name ?? "") && protocol === (wanted.protocol ?? "TCP");
  return (ports ?? [])
    .filter(({ name, protocol, port }) => port && isWanted(name, protocol))
    .flatMap(({ port }) => (endpoints ?? []).map((one) => ({ ...one, target: `${one.addresses[0]}:${port}` })));
}

/**
 * Returns the endpoints to which kube-proxy may send traffic: the ready ones, narrowed by the topology filter `near`,
 * or, if none is ready, those that still serve while they terminate.
 */
function usableOf<E extends Endpoint>(endpoints: readonly E[], near = (ready: readonly E[]) => ready): readonly E[] {
  const ready = endpoints.filter(isReadyEndpoint);
  return ready.length > 0 ? near(ready) : endpoints.filter((one) => isServing(one) && isTerminating(one));
}

/**
 * Returns the endpoints with topology hints for this node, or else for its zone. Hints are ignored if any endpoint has
 * none, or if none is for this node or zone.
 */
function nearest<E extends Endpoint>(ready: readonly E[], node: string, zone: string): readonly E[] {
  for (const [hint, here] of [
    ["forNodes", node],
    ["forZones", zone],
  ] as const) {
    const isFor = ({ hints }: Endpoint) => hints?.[hint]?.some(({ name }) => name === here) ?? false;
    const all = ready.every(({ hints }) => (hints?.[hint]?.length ?? 0) > 0);
    if (here !== "" && all && ready.some(isFor)) return ready.filter(isFor);
  }
  return ready;
}
