/** Selects the endpoints of a service's port on a node (kubernetes pkg/proxy/topology.go, endpointslicecache.go). */
import type { Endpoint, EndpointSlice } from "../machinery/kinds/index.ts";
import type { Protocol } from "../network/types.ts";
import type { Target } from "./types.ts";

/** The location of a node: its name and its zone. */
export interface NodeTopology {
  readonly node: string;
  /** The node's `topology.kubernetes.io/zone` label, or empty if it has none. */
  readonly zone: string;
}

/** An endpoint of a slice, with defaults filled in (BaseEndpointInfo). */
export interface EndpointInfo {
  readonly target: Target;
  readonly isLocal: boolean;
  readonly ready: boolean;
  readonly serving: boolean;
  readonly terminating: boolean;
  readonly zoneHints: readonly string[];
  readonly nodeHints: readonly string[];
}

/**
 * All endpoints of a port in the slices of its service, sorted by address (endpointInfoByServicePort). An address can
 * be in two slices, because a new pod may get it before the slice of the old pod has changed. The more usable endpoint
 * then counts (kubernetes#135593).
 */
export function endpointsOf(
  slices: readonly EndpointSlice[],
  portName: string,
  protocol: Protocol,
  here: NodeTopology,
): readonly EndpointInfo[] {
  const byAddress = new Map<string, EndpointInfo>();
  for (const slice of slices) {
    if (slice.addressType !== "IPv4") continue;
    for (const port of slice.ports ?? []) {
      if ((port.name ?? "") !== portName || (port.protocol ?? "TCP") !== protocol || !port.port) continue;
      for (const endpoint of slice.endpoints ?? []) {
        const info = infoOf(endpoint, port.port, here);
        if (info === null) continue;
        const key = targetKey(info.target);
        const known = byAddress.get(key);
        if (known === undefined || usability(info) > usability(known)) byAddress.set(key, info);
      }
    }
  }
  const keys = [...byAddress.keys()].sort();
  return keys.map((key) => byAddress.get(key)!);
}

export function targetKey({ ip, port }: Target): string {
  return `${ip}:${port}`;
}

/** Ranks an endpoint by how usable it is: being ready matters most, then serving, then not terminating. */
function usability({ ready, serving, terminating }: EndpointInfo): number {
  return (ready ? 4 : 0) + (serving ? 2 : 0) + (terminating ? 0 : 1);
}

/**
 * Converts an endpoint of a slice, or returns null if it has no address. Missing `ready` and `serving` conditions count
 * as true (newEndpointSliceInfo).
 */
function infoOf(endpoint: Endpoint, port: number, here: NodeTopology): EndpointInfo | null {
  const ip = endpoint.addresses[0];
  if (ip === undefined) return null;
  const { ready = true, serving = true, terminating = false } = endpoint.conditions ?? {};
  const node = endpoint.nodeName ?? "";
  const hints = endpoint.hints as { forZones?: readonly Named[]; forNodes?: readonly Named[] } | undefined;
  return {
    target: { ip, port, node, pod: endpoint.targetRef?.uid ?? "" },
    isLocal: node !== "" && node === here.node,
    ready,
    serving,
    terminating,
    zoneHints: (hints?.forZones ?? []).map(({ name }) => name),
    nodeHints: (hints?.forNodes ?? []).map(({ name }) => name),
  };
}

interface Named {
  readonly name: string;
}

/**
 * The endpoints of a service port that a node may use under the traffic policy Cluster (`cluster`) and under Local
 * (`local`), and whether any node has a usable endpoint (`hasAny`).
 */
interface Categories {
  readonly cluster: readonly Target[];
  readonly local: readonly Target[];
  readonly hasAny: boolean;
}

/**
 * Selects the endpoints for the traffic policies Cluster and Local (CategorizeEndpoints): ready ones, restricted by
 * topology hints; if there are none, those that still serve while they terminate.
 */
export function categorize(
  endpoints: readonly EndpointInfo[],
  uses: { readonly cluster: boolean; readonly local: boolean },
  here: NodeTopology,
): Categories {
  const targets = (keep: (info: EndpointInfo) => boolean): readonly Target[] =>
    endpoints.filter(keep).map(({ target }) => target);
  let cluster: readonly Target[] = [];
  let hasAny = false;
  if (uses.cluster) {
    const mode = topologyMode(endpoints, here);
    cluster = targets((info) => info.ready && isNear(info, mode, here));
    if (cluster.length === 0) cluster = targets(isServingTerminating);
    hasAny = cluster.length > 0;
  }
  if (!uses.local) return { cluster, local: [], hasAny };
  hasAny ||= endpoints.some((info) => info.ready || isServingTerminating(info));
  const ready = targets((info) => info.isLocal && info.ready);
  const local = ready.length > 0 ? ready : targets((info) => info.isLocal && isServingTerminating(info));
  return { cluster, local, hasAny };
}

function isServingTerminating({ ready, serving, terminating }: EndpointInfo): boolean {
  return !ready && serving && terminating;
}

type TopologyMode = "" | "PreferSameNode" | "PreferSameZone";

/**
 * Returns which topology hints apply. Hints are used only if all ready endpoints have them, and at least one is for
 * this node or zone (topologyModeFromHints).
 */
export function topologyMode(endpoints: readonly EndpointInfo[], { node, zone }: NodeTopology): TopologyMode {
  const ready = endpoints.filter((info) => info.ready);
  if (ready.length === 0) return "";
  const hinted = (hints: (info: EndpointInfo) => readonly string[], name: string): boolean =>
    ready.every((info) => hints(info).length > 0) && ready.some((info) => hints(info).includes(name));
  if (hinted(({ nodeHints }) => nodeHints, node)) return "PreferSameNode";
  return zone !== "" && hinted(({ zoneHints }) => zoneHints, zone) ? "PreferSameZone" : "";
}

function isNear({ nodeHints, zoneHints }: EndpointInfo, mode: TopologyMode, { node, zone }: NodeTopology): boolean {
  switch (mode) {
    case "":
      return true;
    case "PreferSameNode":
      return nodeHints.includes(node);
    case "PreferSameZone":
      return zoneHints.includes(zone);
  }
}
