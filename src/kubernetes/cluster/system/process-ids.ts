import { numberedIds } from "../../../../models/kernel/index.ts";
import type { ClusterSpec } from "../scenario/schema.ts";

/** The names of all processes and hosts of a cluster. */
export interface Topology {
  readonly members: readonly string[];
  readonly apiServers: readonly string[];
  readonly managers: readonly string[];
  readonly schedulers: readonly string[];
  readonly kubelets: readonly string[];
  readonly runtimes: readonly string[];
  readonly nodes: readonly string[];
  readonly masters: readonly string[];
  /** The name of the host on which each member of the store (etcd) runs, in the order of `members`. */
  readonly memberHosts: readonly string[];
  /**
   * The ids of the proxies and of the Service clients: one of each per node, in suites that simulate the nodes'
   * network.
   */
  readonly proxies: readonly string[];
  readonly clients: readonly string[];
}

export function topologyOf({
  masters,
  nodes,
  etcd,
  etcdMembers,
  nodeNames = [],
  traffic,
}: Pick<ClusterSpec, "masters" | "nodes" | "etcd" | "etcdMembers"> &
  Partial<Pick<ClusterSpec, "nodeNames">> & { readonly traffic?: unknown }): Topology {
  const members = etcd === "external" && etcdMembers > 0 ? etcdMembers : masters;
  return {
    members: numberedIds("m", members),
    apiServers: numberedIds("api-", masters),
    managers: numberedIds("controller-manager-", masters),
    schedulers: numberedIds("scheduler-", masters),
    kubelets: numberedIds("kubelet-", nodes),
    runtimes: numberedIds("runtime-", nodes),
    nodes: numberedIds("node-", nodes).map((name, i) => nodeNames[i] ?? name),
    masters: numberedIds("master-", masters),
    memberHosts: numberedIds(etcd === "external" ? "etcd-" : "master-", members),
    proxies: traffic === undefined ? [] : numberedIds("proxy-", nodes),
    clients: traffic === undefined ? [] : numberedIds("client-", nodes),
  };
}

/** The process of the person who uses kubectl, and its host. */
export const KUBECTL = "kubectl";
export const ADMIN_HOST = "admin";
/** The DNS server and the client outside the cluster, in suites with proxies. Each has a host of its own. */
export const DNS = "dns-1";
export const DNS_HOST = "dns";
export const OUTSIDE_CLIENT = "client-outside";
export const OUTSIDE_HOST = "outside";

/** All processes, in the order of the simulated system. */
export function processIdsOf(topology: Topology): readonly string[] {
  const { members, apiServers, managers, schedulers, kubelets, runtimes, proxies, clients } = topology;
  const onNodes = kubelets.flatMap((kubelet, i) => [kubelet, runtimes[i]!]);
  const network = proxies.length === 0 ? [] : [...proxies, DNS, ...clients, OUTSIDE_CLIENT];
  return [...members, ...apiServers, ...managers, ...schedulers, ...onNodes, KUBECTL, ...network];
}

/** All hosts. */
export function hostsOf({ masters, nodes, memberHosts, proxies }: Topology): readonly string[] {
  const network = proxies.length === 0 ? [] : [DNS_HOST, OUTSIDE_HOST];
  return [...new Set([...masters, ...memberHosts, ...nodes, ADMIN_HOST, ...network])];
}
