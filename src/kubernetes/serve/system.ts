import type { ApiRules } from "../../../models/apiserver/index.ts";
import type { ClusterTypes } from "../../../models/cluster/types.ts";
import type { Machine, MachineTypes } from "../../../models/kernel/index.ts";
import { runtime } from "../../../models/runtime/index.ts";
import type { System } from "../../engine/simulator/system.ts";
import { hashPair } from "../../raft-suites/members/raft-members.ts";
import { withApiFaults } from "../cluster/api-faults/machine.ts";
import { rulesWithCel } from "../cluster/http/admission-rules.ts";
import type { ClusterSpec } from "../cluster/scenario/schema.ts";
import { apiServerWith } from "../cluster/system/api-server-machine.ts";
import { clusterWithGuests } from "../cluster/system/guests.ts";
import { topologyOf } from "../cluster/system/process-ids.ts";
import { type ClientsConfig, type ClientsState, type ClientsTypes, clientsMachine } from "./clients.ts";
import { withCalendarTimes } from "./container-times.ts";
import { RELEASED_RULES, withReleasedSettings } from "./released-rules.ts";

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

/** The name of the process that represents all clients outside the simulation, and of its host. */
export const CLIENTS = "clients";

/**
 * Returns the API server machine for `seatrial serve`, and the process that calls its admission webhooks, which is the
 * one that represents the outside clients. `rules` replace some of the server's validation rules.
 */
function apiWith(rules: Partial<ApiRules>) {
  return { machine: withApiFaults(apiServerWith(rules), (client) => client === CLIENTS), webhooks: CLIENTS };
}

const API = apiWith(rulesWithCel(false));
const RELEASED_API = apiWith(RELEASED_RULES);

const RUNTIME = withCalendarTimes(runtime) as unknown as Machine<ServedTypes>;

/**
 * Returns the simulated system for `serve`: a cluster, plus the process that represents the outside clients.
 *
 * @param runsByCalendar false only for recordings of release 366bd7d, which therefore get the rules of that release
 */
export function servedSystem(given: ClusterSpec, runsByCalendar = false): System<ServedTypes> {
  const [spec, api] = runsByCalendar ? [given, API] : [withReleasedSettings(given), RELEASED_API];
  const machine = clientsMachine as unknown as Machine<ServedTypes>;
  const config: ClientsConfig = { kind: "clients", servers: topologyOf(spec).apiServers, isOfRelease: !runsByCalendar };
  const cluster = clusterWithGuests<ServedTypes>(spec, api, [{ id: CLIENTS, host: CLIENTS, machine, config }]);
  return {
    ...cluster,
    processes: cluster.processes.map((process) =>
      runsByCalendar && process.config.kind === "runtime" ? { ...process, machine: RUNTIME } : process,
    ),
    retransmits: (from, to) => from === CLIENTS || to === CLIENTS,
    digestState: (state) =>
      state.kind === "clients" ? hashPair(state.next, state.waiting.size) : cluster.digestState(state),
    changed: (before, after) => (after.kind === "clients" ? 0 : cluster.changed!(before, after)),
  };
}
