import type { ClusterTypes } from "../../../../models/cluster/types.ts";
import type { ProcessId } from "../../../../models/kernel/index.ts";
import { API_DEFAULTS } from "../../../../models/machinery/client/api.ts";
import type { ApiConfig, InformerSpec } from "../../../../models/machinery/client/types.ts";
import { DNS_INFORMERS, TRAFFIC_CLIENT_DEFAULTS, type TrafficPlan } from "../../../../models/network/index.ts";
import { PROXY_DEFAULTS, type ProxyConfig, proxyInformers } from "../../../../models/proxy/index.ts";
import type { ProcessSpec, System } from "../../../engine/simulator/system.ts";
import { CLUSTER_CIDR } from "../scenario/network.ts";
import { rotated } from "./process-configs.ts";
import { DNS, DNS_HOST, OUTSIDE_CLIENT, OUTSIDE_HOST } from "./process-ids.ts";
import { MACHINES } from "./system.ts";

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
  const add = (id: ProcessId, host: string, config: ClusterTypes["config"]) =>
    added.push({ id, host, machine: MACHINES[config.kind], config });
  const networks = nodes.map(({ config }, at) => ({ id: `proxy-${at + 1}`, address: config.address }));
  for (const [at, { host, config }] of nodes.entries()) {
    const { id, address } = networks[at]!;
    const own = api(id, "system:kube-proxy", at, proxyInformers());
    const places = { node: config.node, address, runtimes, clusterCIDR: CLUSTER_CIDR };
    add(id, host, { ...PROXY_DEFAULTS, ...settings.proxy, id, api: own, ...places });
  }
  const dnsApi = api(DNS, "system:coredns", 0, DNS_INFORMERS);
  add(DNS, DNS_HOST, { kind: "dns", id: DNS, domain: "cluster.local", api: dnsApi });
  const { timeoutUs = TRAFFIC_CLIENT_DEFAULTS.timeoutUs } = traffic;
  const client = (id: ProcessId, host: string, address: string, plans: Traffic["onNodes"], own: typeof networks) =>
    add(id, host, { ...TRAFFIC_CLIENT_DEFAULTS, timeoutUs, id, address, networks: own, dns: DNS, plans });
  for (const [at, { host }] of nodes.entries())
    client(`client-${at + 1}`, host, `${CLIENT_ADDRESSES}${at + 1}`, traffic.onNodes, networks.slice(at, at + 1));
  client(OUTSIDE_CLIENT, OUTSIDE_HOST, "203.0.113.7", traffic.outside, networks);
  return { ...system, processes: [...system.processes, ...added] };
}
