import type { ClusterTypes } from "../../../../models/cluster/types.ts";
import type { Machine, ProcessId } from "../../../../models/kernel/index.ts";
import { API_DEFAULTS } from "../../../../models/machinery/client/api.ts";
import type { ApiConfig, InformerSpec } from "../../../../models/machinery/client/types.ts";
import {
  DNS_INFORMERS,
  dnsServer,
  TRAFFIC_CLIENT_DEFAULTS,
  type TrafficPlan,
  trafficClient,
} from "../../../../models/network/index.ts";
import { PROXY_DEFAULTS, type ProxyConfig, proxy, proxyInformers } from "../../../../models/proxy/index.ts";
import type { ProcessSpec, System } from "../../../engine/simulator/system.ts";
import { CLUSTER_CIDR } from "../scenario/network.ts";
import { rotated } from "./process-configs.ts";
import { DNS, DNS_HOST, OUTSIDE_CLIENT, OUTSIDE_HOST } from "./process-ids.ts";

/**
 * The prefix of the IP addresses of the simulated Service clients on nodes. These addresses are inside the cluster's
 * pod range, but outside the blocks of all nodes.
 */
const CLIENT_ADDRESSES = "10.247.255.";

/** The requests of the clients on each node, and of the client outside the cluster. */
export interface Traffic {
  readonly onNodes: readonly TrafficPlan[];
  readonly outside: readonly TrafficPlan[];
  /** A request without an answer after this time has failed. Default: 1 s. */
  readonly timeoutUs?: number;
}

/** Settings that replace the defaults of the network's processes. */
export interface NetworkSettings {
  readonly client?: Partial<ApiConfig>;
  readonly proxy?: Partial<ProxyConfig>;
}

/**
 * Adds the nodes' network to a cluster: a proxy (`proxy-1`, …) and a client (`client-1`, …) on each node, a DNS server,
 * and an external client that sends its requests to each node in turn.
 */
export function withNetwork(
  system: System<ClusterTypes>,
  traffic: Traffic,
  settings: NetworkSettings = {},
): System<ClusterTypes> {
  const servers = system.processes.flatMap(({ id, config }) => (config.kind === "apiServer" ? [id] : []));
  const nodes = system.processes.flatMap(({ host, config }) => (config.kind === "kubelet" ? [{ host, config }] : []));
  if (nodes.length === 0) return system;
  const runtimes: Record<string, ProcessId> = {};
  for (const { id, config } of system.processes) if (config.kind === "runtime") runtimes[config.node] = id;
  const api = (id: ProcessId, user: string, at: number, informers: readonly InformerSpec[]): ApiConfig => ({
    ...API_DEFAULTS,
    ...settings.client,
    id,
    user,
    servers: rotated(servers, at),
    informers,
  });
  const added: ProcessSpec<ClusterTypes>[] = [];
  const networks = nodes.map(({ config }, at) => ({ id: `proxy-${at + 1}`, address: config.address }));
  for (const [at, { host, config }] of nodes.entries()) {
    const { id, address } = networks[at]!;
    const own = api(id, "system:kube-proxy", at, proxyInformers());
    const places = { node: config.node, address, runtimes, clusterCIDR: CLUSTER_CIDR };
    added.push({
      id,
      host,
      machine: as(proxy),
      config: { ...PROXY_DEFAULTS, ...settings.proxy, id, api: own, ...places },
    });
  }
  const names = { kind: "dns", id: DNS, domain: "cluster.local", api: api(DNS, "system:coredns", 0, DNS_INFORMERS) };
  added.push({ id: DNS, host: DNS_HOST, machine: as(dnsServer), config: names as ClusterTypes["config"] });
  const client = (
    id: ProcessId,
    host: string,
    address: string,
    plans: readonly TrafficPlan[],
    own: typeof networks,
  ) => {
    const { timeoutUs = TRAFFIC_CLIENT_DEFAULTS.timeoutUs } = traffic;
    const config = { ...TRAFFIC_CLIENT_DEFAULTS, timeoutUs, id, address, networks: own, dns: DNS, plans };
    added.push({ id, host, machine: as(trafficClient), config });
  };
  for (const [at, { host }] of nodes.entries()) {
    client(`client-${at + 1}`, host, `${CLIENT_ADDRESSES}${at + 1}`, traffic.onNodes, networks.slice(at, at + 1));
  }
  client(OUTSIDE_CLIENT, OUTSIDE_HOST, "203.0.113.7", traffic.outside, networks);
  return { ...system, processes: [...system.processes, ...added] };
}

/**
 * Casts the machine of one kind of process to the cluster's machine type. The cast is needed because the world's types
 * are unions over all kinds of process.
 */
function as(machine: unknown): Machine<ClusterTypes> {
  return machine as Machine<ClusterTypes>;
}
