import { storeClient } from "../../../models/client/index.ts";
import type { ClientConfig, ClientState, StoreWorldTypes } from "../../../models/client/types.ts";
import type { Machine } from "../../../models/kernel/index.ts";
import { type Configuration, raftRules } from "../../../models/raft/index.ts";
import { storeMember } from "../../../models/store/index.ts";
import type { MemberConfig, MemberState } from "../../../models/store/types.ts";
import { COMMANDS } from "../../../properties/store/commands.ts";
import { fieldBits, type ProcessView, type System } from "../../engine/simulator/system.ts";
import { CONNECTION_RESET, storeRefusal } from "../members/connections.ts";
import { bypassesDisk } from "../members/disk-bypass.ts";
import { msToUs, raftConfigOf } from "../members/raft-config.ts";
import { changedRaftFields, quorumLost, RAFT_FIELDS, type RaftMember, resolveRole } from "../members/raft-members.ts";
import { digestMessage, digestState } from "../members/store-digest.ts";
import { clientIdsOf, isClientId, memberIdsOf, type StoreScenario, serverIdsOf } from "./scenario.ts";

/** Roles that a scenario may name instead of a client. `holder` is the first client that believes it holds a lock. */
export const CLIENT_ROLE_NAMES = ["holder"] as const;

// A process only ever gets its own messages, records and configuration. The types of the world are unions over both
// kinds of process, which cannot express that.
const member = storeMember(raftRules, COMMANDS) as unknown as Machine<StoreWorldTypes>;
const client = storeClient as unknown as Machine<StoreWorldTypes>;

/**
 * Builds the system to simulate for a store scenario: the processes of the members, followed by those of the clients,
 * each on a host of its own.
 */
export function storeSystem(scenario: StoreScenario): System<StoreWorldTypes> {
  const { system } = scenario;
  const members = serverIdsOf(system);
  const clients = clientIdsOf(system);
  const initial: Configuration = { voters: memberIdsOf(system), votersOutgoing: [], learners: [], learnersNext: [] };
  return {
    processes: [
      ...members.map((id) => ({
        id,
        host: `host-${id}`,
        machine: member,
        config: memberConfig(scenario, id, initial),
      })),
      ...clients.map((id, index) => {
        const endpoints = [...members.slice(index % members.length), ...members].slice(0, members.length);
        return { id, host: `host-${id}`, machine: client, config: clientConfig(scenario, id, endpoints) };
      }),
    ],
    // Clients use gRPC. Members reconnect to one another by themselves.
    connected: (from, to) => isClientId(from) || isClientId(to),
    refusal: storeRefusal,
    reset: (ended, told) => (isClientId(told) && !isClientId(ended) ? CONNECTION_RESET : null),
    passesDisk: bypassesDisk,
    messageKind: (message) => message.kind,
    digestMessage,
    digestState,
    fields: FIELDS,
    changed,
    resolve: (role, processes) =>
      role === "holder" ? firstHolder(processes) : resolveRole(role, membersOf(processes)),
    survives: (lost, processes) => quorumLost(lost, membersOf(processes)) === null,
  };
}

function memberConfig({ system }: StoreScenario, id: string, initial: Configuration): MemberConfig {
  const { config } = system;
  return {
    kind: "member",
    raft: raftConfigOf(config, id, initial),
    forwardProposals: config.forwardProposals,
    requestTimeoutUs: msToUs(config.requestTimeoutMs),
    readRetryIntervalUs: msToUs(config.readRetryIntervalMs),
    backendBatchIntervalUs: msToUs(config.backendBatchIntervalMs),
    backendBatchLimit: config.backendBatchLimit,
    scrubDelayUs: msToUs(config.scrubDelayMs),
    leaseCheckIntervalUs: msToUs(config.leaseCheckIntervalMs),
    leaseCheckpointIntervalUs: msToUs(config.leaseCheckpointIntervalMs),
    leaseTtlMinUs: msToUs(config.leaseTtlMinMs),
    watchSyncIntervalUs: msToUs(config.watchSyncIntervalMs),
    watchProgressIntervalUs: msToUs(config.watchProgressIntervalMs),
    watchWindow: config.watchWindow,
    watchBatchRevisionsMax: config.watchBatchRevisionsMax,
    watchFragmentEvents: config.watchFragmentEvents,
    watchStreamTimeoutUs: msToUs(config.watchStreamTimeoutMs),
    txnOpsMax: config.txnOpsMax,
  };
}

function clientConfig({ system }: StoreScenario, id: string, endpoints: readonly string[]): ClientConfig {
  const { client: spec, config } = system;
  return {
    kind: "client",
    id,
    endpoints,
    sessions: spec.sessions,
    requestTimeoutUs: msToUs(spec.requestTimeoutMs),
    backoffUs: msToUs(spec.backoffMs),
    backoffMaxUs: msToUs(spec.backoffMaxMs),
    attemptsMax: spec.attemptsMax,
    watchSilenceUs: msToUs(spec.watchSilenceMs),
    clockDriftBound: config.clockDriftBound,
  };
}

/**
 * Returns the store members among the simulated processes, without the clients, in the form that the helpers for Raft
 * members take.
 */
export function membersOf(processes: readonly ProcessView<StoreWorldTypes>[]): RaftMember[] {
  return processes
    .filter(({ id }) => !isClientId(id))
    .map(({ id, status, apart = false, state }) => ({
      id,
      status,
      apart,
      state: (state as MemberState | null)?.raft ?? null,
    }));
}

function firstHolder(processes: readonly ProcessView<StoreWorldTypes>[]): string | null {
  const holds = ({ status, state }: ProcessView<StoreWorldTypes>) =>
    status === "up" && state?.kind === "client" && state.sessions.some(({ lease }) => (lease?.holds ?? null) !== null);
  return processes.find(holds)?.id ?? null;
}

/** The fields of states whose changes observers can subscribe to. */
const FIELDS = [
  // Fields of a member. Raft's have to come first: see changedRaftFields.
  ...RAFT_FIELDS,
  "server",
  "waits",
  "reads",
  "lessor",
  "watchers",
  // Fields of a client.
  "sessions",
  "watches",
] as const;
const BIT = fieldBits(FIELDS);

function changed(before: StoreWorldTypes["state"], after: StoreWorldTypes["state"]): number {
  if (before === after) return 0;
  return after.kind === "member"
    ? memberChanged(before as MemberState, after)
    : clientChanged(before as ClientState, after);
}

function memberChanged(before: MemberState, after: MemberState): number {
  const raft = changedRaftFields(before.raft, after.raft);
  const old = before.server;
  const { server } = after;
  if (old === server) return raft;
  return (
    raft |
    BIT.server |
    (old.waits === server.waits ? 0 : BIT.waits) |
    (old.reads === server.reads ? 0 : BIT.reads) |
    (old.lessor === server.lessor ? 0 : BIT.lessor) |
    (old.watchers === server.watchers ? 0 : BIT.watchers)
  );
}

function clientChanged(before: ClientState, after: ClientState): number {
  return (before.sessions === after.sessions ? 0 : BIT.sessions) | (before.watches === after.watches ? 0 : BIT.watches);
}
