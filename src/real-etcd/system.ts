/** The system of the store suite, with programs in place of the modelled members. */

import type { StoreWorldTypes } from "../../models/client/types.ts";
import type { Machine } from "../../models/kernel/index.ts";
import type { MemberConfig, MemberState } from "../../models/store/types.ts";
import { hashData } from "../engine/simulator/hash.ts";
import type { System } from "../engine/simulator/system.ts";
import { programSystem } from "../programs/program.ts";
import { CALENDAR_START_MS } from "../programs/sandbox/calendar.ts";
import type { GoProgram } from "../programs/sandbox/go/build/index.ts";
import type { ProgramTypes } from "../programs/sandbox/node/machine.ts";
import type { DiskRecord } from "../programs/sandbox/node/realm/disk-records.ts";
import {
  changesMembership,
  isClientId,
  memberIdsOf,
  type StoreScenario,
  serverIdsOf,
} from "../raft-suites/store/scenario.ts";
import { storeSystem } from "../raft-suites/store/system.ts";
import { FAILED_SYNC_FILE } from "./fixes.ts";
import { EXIT, isIdle, launcher } from "./launcher.ts";
import { AppliedLog, type RealMemberTypes, realMember } from "./member.ts";
import { Membership } from "./membership.ts";
import { survivesLoss } from "./membership-properties.ts";
import { CLUSTER_TOKEN, ETCD_METHODS, peerUrlOf } from "./messages.ts";
import { watchEnvironment } from "./watch-limits.ts";

/** The binary of the members, and the machine that runs it. */
export interface MemberProgram extends Pick<GoProgram, "file" | "root" | "hash"> {
  readonly machine: Machine<ProgramTypes>;
  /** Further environment variables. */
  readonly env?: Readonly<Record<string, string>>;
}

const CLIENT_PORT = 2379;
const CONFIG_FILE = "/etc/etcd.json";
const NS_PER_MS = 1_000_000;

export function realStoreSystem(program: MemberProgram, scenario: StoreScenario): System<StoreWorldTypes> {
  const models = storeSystem(scenario);
  const programs = programSystem("journaling", []);
  const members = memberIdsOf(scenario.system);
  const applied = new AppliedLog();
  const membership = new Membership(members);
  const areMembers = (...ids: string[]) => !ids.some(isClientId);
  // Each function of the two systems gets only the states and messages that it knows, which no type can express.
  // biome-ignore lint/suspicious/noExplicitAny: see above
  const system: System<any> = {
    ...models,
    ...programs,
    processes: models.processes.map((process) => {
      const { id, machine, config } = process;
      if (config.kind !== "member") return { ...process, machine: endingAtSigterm(machine) };
      const blank = machine.boot(machine.disk.empty, config, { now: 0, wall: 0, hostBoots: 1 }).state as MemberState;
      const files: Record<string, string> = {};
      const configure = (records: readonly DiskRecord[]) => {
        files[CONFIG_FILE] = JSON.stringify(settingsOf(scenario, id, membership));
        const last = records.findLast(({ op }) => op === "failedSync" || op === "settled");
        if (last?.op === "failedSync") files[FAILED_SYNC_FILE] = "yes";
        else delete files[FAILED_SYNC_FILE];
      };
      return {
        ...process,
        machine: realMember(launcher(program.machine, membership, configure), blank, applied),
        config: { ...configOf(program, scenario, id, config), files, membership: () => membership },
      };
    }),
    resolve: (role, processes) =>
      models.resolve(
        role,
        processes.filter(({ id, state }) => isClientId(id) || !isIdle(state)),
      ),
    survives: survivesLoss,
    calendarStartUs: CALENDAR_START_MS * 1000,
    concurrentSyncs: true,
    retransmits: areMembers,
    passesDisk: () => false,
    refusal: (message) => models.refusal!(message) ?? programs.refusal!(message),
    noticeOfRefusal: (message) => ("connection" in message ? programs.noticeOfRefusal!(message) : null),
    reset: (ended, told, last) => (areMembers(ended, told) ? programs : models).reset!(ended, told, last),
    goroutinePause: (process, ...rest) => (areMembers(process.id) ? programs.goroutinePause!(process, ...rest) : null),
    connectionsOf: (process, nowUs) => (areMembers(process.id) ? programs.connectionsOf!(process, nowUs) : []),
    storage: {
      ...programs.storage!,
      losePower: (process, isTorn) =>
        areMembers(process.id) ? programs.storage!.losePower(process, isTorn) : (durable) => durable,
      failCalls: (process, fault) => (areMembers(process.id) ? programs.storage!.failCalls(process, fault) : null),
      showsStateBeforeOutput: true,
      interimState: (state) => ({ ...programs.storage!.interimState(state), designedExit: null }),
      isOutput: (effect, id) =>
        programs.storage!.isOutput(effect, id) || (effect.kind === "send" && isClientId(effect.to)),
    },
    digestMessage: hashData,
    digestState: (state) => (state.kind === "member" ? programs : models).digestState!(state),
    supervision: {
      sigterm: { kind: "sigterm" },
      restarts: ({ state }) => state.designedExit !== null,
      // The log begins with an entry for each member, and the next one comes from the first leader.
      isReady: ({ state }) => state.kind !== "member" || isIdle(state) || state.raft.lastApplied > members.length,
      setup: {
        services: scenario.system.coldStart ? [] : serverIdsOf(scenario.system),
        jobs: [],
        runToEnd: null,
        limitMs: 0,
        failureOf: () => null,
      },
    },
  };
  return system;
}

function endingAtSigterm(client: Machine<StoreWorldTypes>): Machine<StoreWorldTypes> {
  return {
    ...client,
    step: (state, input) =>
      input.kind === "receive" && (input.message.kind as string) === "sigterm"
        ? { state, effects: [EXIT] }
        : client.step(state, input),
  };
}

function settingsOf({ system, workload }: StoreScenario, id: string, { current }: Membership): object {
  const { config } = system;
  const isFounder = memberIdsOf(system).includes(id);
  const peers = isFounder ? memberIdsOf(system) : [...current.voters, ...current.learners];
  return {
    name: id,
    "data-dir": "/data",
    "initial-cluster": peers.map((peer) => `${peer}=${peerUrlOf(peer)}`).join(","),
    ...(!isFounder && { "initial-cluster-state": "existing" }),
    // The check refuses changes until the members have been connected for five seconds, which is most of a run.
    ...(workload.some(changesMembership) && { "strict-reconfig-check": false }),
    "initial-cluster-token": CLUSTER_TOKEN,
    "initial-advertise-peer-urls": peerUrlOf(id),
    "listen-peer-urls": peerUrlOf("0.0.0.0"),
    "advertise-client-urls": `http://${id}:${CLIENT_PORT}`,
    "listen-client-urls": `http://0.0.0.0:${CLIENT_PORT}`,
    "enable-grpc-gateway": false,
    // etcd maps as much of its database as the quota allows.
    "quota-backend-bytes": 4_000_000,
    "heartbeat-interval": config.heartbeatIntervalMs,
    "election-timeout": config.electionTimeoutMs,
    "pre-vote": config.preVote,
    "snapshot-count": config.snapshotEntries,
    "snapshot-catchup-entries": config.snapshotCatchUpEntries,
    "backend-batch-interval": config.backendBatchIntervalMs * NS_PER_MS,
    "backend-batch-limit": config.backendBatchLimit,
    "max-txn-ops": config.txnOpsMax,
    "compaction-batch-limit": 3,
    "watch-progress-notify-interval": config.watchProgressIntervalMs * NS_PER_MS,
  };
}

function configOf(
  { file, root, env }: MemberProgram,
  { seed, system }: StoreScenario,
  id: string,
  model: MemberConfig,
): Omit<RealMemberTypes["config"], "membership"> {
  const { config } = system;
  const peers = serverIdsOf(system);
  const electionTicks = Math.floor(config.electionTimeoutMs / config.heartbeatIntervalMs);
  return {
    ...model,
    // This is `minTTL` in etcdserver.NewServer.
    leaseTtlMinUs: Math.ceil((Math.floor(1.5 * electionTicks) * config.heartbeatIntervalMs) / 1000) * 1_000_000,
    id,
    program: file,
    root,
    seed,
    peers,
    goPeers: peers,
    socketPeers: { programs: peers, remote: peers },
    args: [`--config-file=${CONFIG_FILE}`],
    env: { ETCD_UNSUPPORTED_ARCH: "wasm", ...env, ...watchEnvironment(system) },
    port: CLIENT_PORT,
    grpcMethods: ETCD_METHODS,
    // etcd calls this at every start, but needs the result only if it has no URLs to advertise.
    allowUnsupported: ["the stub go.etcd.io/etcd/pkg/v3/netutil.GetDefaultHost"],
  };
}
