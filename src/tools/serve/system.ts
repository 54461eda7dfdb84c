import type { ClusterTypes } from "../../../models/cluster/types.ts";
import type { Machine, MachineTypes } from "../../../models/kernel/index.ts";
import { hashPair } from "../../cluster/etcd/raft-members.ts";
import { matchesCelCondition, strategyWithRules } from "../../cluster/http/validation-rules.ts";
import type { ClusterSpec } from "../../cluster/scenario/schema.ts";
import { apiServerWith, clusterSystem } from "../../cluster/system/system.ts";
import type { ProcessSpec, ProcessView, System } from "../../simulator/system.ts";
import { type ClientsConfig, type ClientsState, type ClientsTypes, clientsMachine } from "./clients.ts";

/** The types of all processes of a cluster, and of the clients outside. */
export interface ServedTypes extends MachineTypes {
  readonly state: ClusterTypes["state"] | ClientsState;
  readonly message: ClusterTypes["message"];
  readonly request: ClusterTypes["request"] | ClientsTypes["request"];
  readonly response: ClusterTypes["response"] | ClientsTypes["response"];
  readonly record: ClusterTypes["record"];
  readonly durable: ClusterTypes["durable"];
  readonly config: ClusterTypes["config"] | ClientsConfig;
}

/** The process that stands for all clients outside the simulation, and its host. */
export const CLIENTS = "clients";

const SERVER = apiServerWith({
  strategyFor: strategyWithRules,
  holds: matchesCelCondition,
}) as unknown as Machine<ServedTypes>;

/** API servers check all rules of custom resources, and have their admission webhooks called from outside. */
function withWebhooks(process: ProcessSpec<ServedTypes>): ProcessSpec<ServedTypes> {
  const { config } = process;
  return config.kind === "apiServer"
    ? { ...process, machine: SERVER, config: { ...config, webhooks: CLIENTS } }
    : process;
}

/** A cluster, and the clients outside. */
export function servedSystem(spec: ClusterSpec): System<ServedTypes> {
  // The types of the cluster's own processes are among those of all.
  const cluster = clusterSystem(spec) as unknown as System<ServedTypes>;
  const servers = cluster.processes.flatMap(({ id, config }) => (config.kind === "apiServer" ? [id] : []));
  const machine = clientsMachine as unknown as Machine<ServedTypes>;
  const isOfCluster = ({ config }: ProcessView<ServedTypes>) => config.kind !== "clients";
  return {
    ...cluster,
    processes: [
      ...cluster.processes.map(withWebhooks),
      { id: CLIENTS, host: CLIENTS, machine, config: { kind: "clients", servers } },
    ],
    retransmits: (from, to) => from === CLIENTS || to === CLIENTS,
    digestState: (state) =>
      state.kind === "clients" ? hashPair(state.next, state.waiting.size) : cluster.digestState(state),
    changed: (before, after) => (after.kind === "clients" ? 0 : cluster.changed!(before, after)),
    resolve: (role, processes) => cluster.resolve(role, processes.filter(isOfCluster)),
    survives: (lost, processes) => !lost.has(CLIENTS) && cluster.survives(lost, processes.filter(isOfCluster)),
  };
}
