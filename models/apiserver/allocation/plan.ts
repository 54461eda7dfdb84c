/**
 * Decides which addresses and ports a request allocates and releases for a service (kubernetes
 * pkg/registry/core/service/storage/alloc.go).
 */
import type { Service, ServicePort } from "../../machinery/kinds/index.ts";
import { sameAddress } from "../../machinery/net/index.ts";
import {
  allocatesNodePorts,
  heldIP,
  heldPorts,
  NONE_IP,
  needsClusterIP,
  needsHealthCheck,
  needsNodePort,
  saltOf,
} from "./service.ts";

export type RangeName = "serviceips" | "servicenodeports";

/** The field of a service that receives an allocated address or port. */
export type Place =
  | { readonly kind: "clusterIP" }
  | { readonly kind: "nodePort"; readonly ports: readonly number[] }
  | { readonly kind: "healthCheckNodePort" };

/** An address or a port that the service needs. */
export interface Wish {
  /** The specific address or port that the service requests, or "" for any free one. */
  readonly item: string;
  readonly place: Place;
  /** The seed that determines where the search for a free address or port begins. */
  readonly salt: string;
}

/**
 * The allocations (`take`) and releases (`give`) in either the cluster IP range or the node port range that are stored
 * together in one write.
 */
export interface RangeChange {
  readonly range: RangeName;
  readonly take: readonly Wish[];
  readonly give: readonly string[];
}

/**
 * The allocations and releases of cluster IPs and node ports that a request for a service needs. Those in `before` are
 * made before the service is written, and those in `after` afterwards.
 */
export interface Plan {
  readonly before: readonly RangeChange[];
  readonly after: readonly RangeChange[];
}

/** Plans the allocation of an address and ports for a new service (allocateCreate). */
export function planOfCreate(service: Service): Plan {
  return planOf(ipWishes(service), [...portWishes(service, []), ...healthWishes(service, null)], [], []);
}

/**
 * Plans the allocations for an update of a service. New addresses and ports are allocated before the write, and those
 * no longer needed are released after it (allocateUpdate, ReleaseDeferred).
 */
export function planOfUpdate(service: Service, old: Service): Plan {
  const isNew = !needsClusterIP(old.spec) && needsClusterIP(service.spec);
  const held = heldPorts(old);
  const kept = heldPorts(service);
  const before = heldIP(old);
  const after = heldIP(service);
  return planOf(
    isNew ? ipWishes(service) : [],
    [...portWishes(service, held), ...healthWishes(service, old)],
    before !== "" && after === "" && !needsClusterIP(service.spec) ? [before] : [],
    held.filter((port) => !kept.includes(port)).map(String),
  );
}

/**
 * Plans the release of a deleted service's address and ports (releaseAllocatedResources). Those that another service
 * also uses stay allocated, because they could otherwise be allocated a second time (kubernetes#64466). `others` lists
 * all existing services.
 */
export function planOfDelete(service: Service, others: readonly Service[]): Plan {
  const rest = others.filter(({ metadata }) => metadata.uid !== service.metadata.uid);
  const ip = heldIP(service);
  const isShared = (port: number): boolean => rest.some((other) => heldPorts(other).includes(port));
  const isSharedIP = rest.some((other) => heldIP(other) !== "" && sameAddress(heldIP(other), ip));
  return planOf(
    [],
    [],
    ip === "" || isSharedIP ? [] : [ip],
    heldPorts(service)
      .filter((port) => !isShared(port))
      .map(String),
  );
}

function planOf(
  ips: readonly Wish[],
  ports: readonly Wish[],
  giveIPs: readonly string[],
  givePorts: readonly string[],
): Plan {
  return {
    before: [...changeOf("serviceips", ips, []), ...changeOf("servicenodeports", ports, [])],
    after: [...changeOf("serviceips", [], giveIPs), ...changeOf("servicenodeports", [], givePorts)],
  };
}

function changeOf(range: RangeName, take: readonly Wish[], give: readonly string[]): readonly RangeChange[] {
  return take.length === 0 && give.length === 0 ? [] : [{ range, take, give }];
}

/**
 * Returns the cluster IP allocation that a service needs. ExternalName and headless services need none
 * (allocClusterIPs).
 */
function ipWishes(service: Service): readonly Wish[] {
  const { spec } = service;
  if (!needsClusterIP(spec) || spec.clusterIP === NONE_IP) return [];
  return [{ item: spec.clusterIP ?? "", place: { kind: "clusterIP" }, salt: saltOf(service, "ip") }];
}

/**
 * Returns the node port allocations that a service needs (initNodePorts, updateNodePorts). A requested node port is
 * allocated unless the service already holds it. Ports with the same number and different protocols share one node
 * port.
 */
function portWishes(service: Service, held: readonly number[]): readonly Wish[] {
  const { spec } = service;
  if (!needsNodePort(spec)) return [];
  const ports = spec.ports ?? [];
  const wishes: Wish[] = [];
  const said = new Set<number>();
  ports.forEach(({ nodePort = 0 }, at) => {
    if (nodePort === 0 || held.includes(nodePort) || said.has(nodePort)) return;
    said.add(nodePort);
    wishes.push({ item: String(nodePort), place: { kind: "nodePort", ports: [at] }, salt: "" });
  });
  if (!allocatesNodePorts(spec)) return wishes;
  const open = new Map<number, number[]>();
  ports.forEach((port, at) => {
    if ((port.nodePort ?? 0) !== 0 || sharedNodePort(ports, port) !== 0) return;
    open.set(port.port, [...(open.get(port.port) ?? []), at]);
  });
  for (const [port, places] of open)
    wishes.push({ item: "", place: { kind: "nodePort", ports: places }, salt: saltOf(service, `port ${port}`) });
  return wishes;
}

/** The node port of a port with the same number and another protocol, or 0 (findRequestedNodePort). */
function sharedNodePort(ports: readonly ServicePort[], { port, protocol = "TCP" }: ServicePort): number {
  const other = ports.find((one) => one.port === port && (one.protocol ?? "TCP") !== protocol && one.nodePort);
  return other?.nodePort ?? 0;
}

/**
 * The health check port that a service needs, if it did not need one before (allocHealthCheckNodePort,
 * updateHealthCheckNodePort).
 */
function healthWishes(service: Service, old: Service | null): readonly Wish[] {
  if (!needsHealthCheck(service.spec) || (old !== null && needsHealthCheck(old.spec))) return [];
  const { healthCheckNodePort = 0 } = service.spec;
  const item = healthCheckNodePort === 0 ? "" : String(healthCheckNodePort);
  return [{ item, place: { kind: "healthCheckNodePort" }, salt: saltOf(service, "health") }];
}

/** The IP family fields of a service. The simulation has only IPv4 addresses (alloc.go, initIPFamilyFields). */
const SINGLE_STACK = { ipFamilies: ["IPv4"], ipFamilyPolicy: "SingleStack" } as const;

/** Returns the service with the allocated address or port `item` filled into the field that `wish` names. */
export function fulfilled(service: Service, wish: Wish, item: string): Service {
  const { spec } = service;
  switch (wish.place.kind) {
    case "clusterIP":
      return { ...service, spec: { ...SINGLE_STACK, ...spec, clusterIP: item, clusterIPs: [item] } };
    case "healthCheckNodePort":
      return { ...service, spec: { ...spec, healthCheckNodePort: Number(item) } };
    case "nodePort": {
      const { ports: places } = wish.place;
      const ports = (spec.ports ?? []).map((port, at) =>
        places.includes(at) ? { ...port, nodePort: Number(item) } : port,
      );
      return { ...service, spec: { ...spec, ports } };
    }
  }
}

/**
 * Gives each port without a node port the node port of another port that has the same number and a different protocol.
 */
export function withSharedPorts(service: Service): Service {
  const { ports = [] } = service.spec;
  if (!allocatesNodePorts(service.spec) || ports.every(({ nodePort = 0 }) => nodePort !== 0)) return service;
  const filled = ports.map((port) => {
    const shared = (port.nodePort ?? 0) === 0 ? sharedNodePort(ports, port) : 0;
    return shared === 0 ? port : { ...port, nodePort: shared };
  });
  return { ...service, spec: { ...service.spec, ports: filled } };
}
