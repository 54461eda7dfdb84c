import type { ProcessId } from "../../../models/kernel/index.ts";
import {
  type ChainState,
  chain,
  inForce,
  lastIndex,
  lastTerm,
  logIsUpToDate,
  memberIds,
  raft,
  voteResult,
  voterIds,
} from "../../../models/raft/index.ts";
import { termAt } from "../../../models/raft/log.ts";
import type { Configuration, RaftConfig, RaftTypes } from "../../../models/raft/types.ts";
import { currentLeader, isVoter, takesPart } from "../../../properties/raft/quorum.ts";
import type { ProcessView, System } from "../../engine/simulator/system.ts";
import { raftConfigOf } from "../members/raft-config.ts";
import {
  changedRaftFields,
  digestRaftMessage,
  digestRaftState,
  quorumLost,
  RAFT_FIELDS,
  resolveRole,
} from "../members/raft-members.ts";
import { memberIdsOf, type RaftScenario } from "./scenario.ts";

/**
 * The state, message and request types of the Raft suite's members. Each member's replicated application is a chain of
 * hashes over the applied commands.
 */
export type RaftSuiteTypes = RaftTypes<ChainState>;

const machine = raft(chain);

/** Builds the system to simulate for a Raft scenario: one process for each member, each on a host of its own. */
export function raftSystem(scenario: RaftScenario): System<RaftSuiteTypes> {
  const { voters, learners, spares } = scenario.system;
  const ids = memberIdsOf(scenario.system);
  const initial: Configuration = {
    voters: ids.slice(0, voters),
    votersOutgoing: [],
    learners: ids.slice(voters, voters + learners),
    learnersNext: [],
  };
  const none: Configuration = { voters: [], votersOutgoing: [], learners: [], learnersNext: [] };
  return {
    processes: ids.map((id, index) => ({
      id,
      host: `host-${id}`,
      machine,
      config: configOf(scenario, id, index < ids.length - spares ? initial : none),
    })),
    messageKind: (message) => message.kind,
    digestMessage: (message) => digestRaftMessage(message, digestChain),
    digestState: (state) => digestRaftState(state, digestChain),
    fields: RAFT_FIELDS,
    changed: changedRaftFields,
    resolve: resolveRole,
    survives: (lost, processes) => quorumLost(lost, processes) === null,
  };
}

function configOf({ system }: RaftScenario, id: string, initialConfiguration: Configuration): RaftConfig {
  return Object.assign(raftConfigOf(system.config, id, initialConfiguration), system.overrides[id]);
}

/**
 * Returns the digest of the Raft suite's replicated application, a chain of hashes over the applied commands. The
 * digest is simply the latest hash, because that covers the whole state.
 */
function digestChain({ hash }: ChainState): number {
  return hash;
}

/**
 * Returns a removed member that does not know for certain that it was removed, and that deposes every leader. Returns
 * null if there is none. Thesis 4.2.3: "servers not in C_new will not receive heartbeats, so they will time out and
 * start new elections [...] and this will cause the current leader to revert to follower state". Only PreVote prevents
 * that, or CheckQuorum on all members that it asks for a vote.
 *
 * The member may already have the configuration that excludes it. As long as it does not know that this configuration
 * is committed, it is right to campaign (thesis 4.2.2).
 *
 * The member can prevent its removal from being committed only if leaders decrement nextIndex one entry at a time. Each
 * new leader then starts again at the end of its log, and may be deposed before it has found the last entry that a
 * follower shares.
 */
export function disruptiveServer(processes: readonly ProcessView<RaftSuiteTypes>[]): ProcessId | null {
  const up = processes.filter(takesPart);
  const committed = up.map(({ state }) => committedConfiguration(state)).reduce((a, b) => (b.index > a.index ? b : a));
  const newest = up.reduce((a, b) =>
    logIsUpToDate(b.state.log, lastIndex(a.state.log), lastTerm(a.state.log)) ? a : b,
  );
  const lacksFastBackup = up.some(({ config }) => !config.fastBackup);
  const remaining = memberIds(committed.configuration).filter(
    (id) => !lacksFastBackup || memberIds(inForce(newest.state)).includes(id),
  );
  for (const { id, state, config } of up) {
    if (remaining.includes(id) || !mayCampaign(state) || config.preVote) continue;
    const asked = voterIds(inForce(state)).filter((voter) => remaining.includes(voter));
    if (up.some((other) => asked.includes(other.id) && !other.config.checkQuorum)) return id;
  }
  return null;
}

/**
 * Whether the remaining members can elect a leader among themselves. A configuration without a quorum does not block
 * the cluster if it is outdated, or if another member can win without it.
 */
export function canElectLeader(processes: readonly ProcessView<RaftSuiteTypes>[]): boolean {
  const up = processes.filter(takesPart);
  return up.some(({ state }) => canWin(state, up));
}

/** Whether a member can win an election among those that are up, if `supporters` vote for it whatever their logs. */
function canWin(
  candidate: RaftSuiteTypes["state"],
  up: readonly ProcessView<RaftSuiteTypes>[],
  supporters: typeof up = [],
): boolean {
  const { log } = candidate;
  const votes = up.map((member) => ({
    from: member.id,
    granted: supporters.includes(member) || logIsUpToDate(member.state.log, lastIndex(log), lastTerm(log)),
  }));
  return mayCampaign(candidate) && voteResult(inForce(candidate), votes) === "won";
}

/**
 * Returns a non-voter whose log keeps the remaining members from electing a leader, or null. A configuration is in force
 * as soon as it is appended (thesis 4.1), so a deposed leader may need the vote of a member whose promotion was never
 * committed. That member refuses if a later leader, which is now lost, has sent it an entry. It cannot campaign itself.
 */
export function blockingNonVoter(processes: readonly ProcessView<RaftSuiteTypes>[]): ProcessId | null {
  const up = processes.filter(takesPart);
  if (up.length === processes.length || currentLeader(up) !== null || canElectLeader(up)) return null;
  const nonVoters = up.filter(({ state }) => !mayCampaign(state));
  const candidates = up.filter(({ state }) => canWin(state, up, nonVoters));
  const refusesNeededVote = ({ id, state: { log } }: ProcessView<RaftSuiteTypes>) =>
    candidates.some(
      ({ state }) =>
        isVoter(inForce(state), id) && lastTerm(log) > lastTerm(state.log) && lacksConfiguration(log, state),
    );
  return nonVoters.find(refusesNeededVote)?.id ?? null;
}

/** Whether a log certainly lacks the entry of a member's newest configuration. A snapshot may contain that entry. */
function lacksConfiguration(log: RaftSuiteTypes["state"]["log"], member: RaftSuiteTypes["state"]): boolean {
  const { index } = member.configurations.at(-1)!;
  const terms = [termAt(log, index), termAt(member.log, index)];
  return index > lastIndex(log) || (!terms.includes(-1) && terms[0] !== terms[1]);
}

/** Whether a member votes in a configuration that may still count. The model's own rule would excuse its own bugs. */
function mayCampaign(state: RaftSuiteTypes["state"]): boolean {
  const since = committedConfiguration(state).index;
  return state.configurations
    .slice(-2)
    .some(({ index, configuration }) => index >= since && isVoter(configuration, state.config.id));
}

/** The newest configuration that a member knows to be committed. */
function committedConfiguration({ configurations, commitIndex }: RaftSuiteTypes["state"]) {
  // The first configuration is that of the snapshot or of the boot.
  return configurations.findLast(({ index }) => index <= commitIndex) ?? configurations[0]!;
}
