/** Functions about members, configurations and quorums, for properties. They share no code with the model's. */
import type { Configuration, MemberId } from "../../models/raft/types.ts";
import type { Member, MemberState } from "./raft-property.ts";

const NO_CONFIGURATION: Configuration = Object.freeze({
  voters: [],
  votersOutgoing: [],
  learners: [],
  learnersNext: [],
});

/** The maximum number of voters for which every subset is tried in the search for disjoint quorums. */
const MEMBERS_TRIED_MAX = 14;

/** The configuration in force at a member: the latest in its log. */
export function inForce(state: MemberState): Configuration {
  const { configurations } = state;
  return configurations.length === 0 ? NO_CONFIGURATION : configurations[configurations.length - 1]!.configuration;
}

/** Returns the log index of a member's latest configuration, which is the one in force. */
export function inForceSince(state: MemberState): number {
  const { configurations } = state;
  return configurations.length === 0 ? 0 : configurations[configurations.length - 1]!.index;
}

export function isJoint(configuration: Configuration): boolean {
  return configuration.votersOutgoing.length > 0;
}

/** Whether a member is a voter. In a joint configuration, it may be a voter of either half. */
export function isVoter(configuration: Configuration, id: MemberId): boolean {
  return configuration.voters.includes(id) || configuration.votersOutgoing.includes(id);
}

/** Whether a configuration has a member in any role. */
export function isMember(configuration: Configuration, id: MemberId): boolean {
  return isVoter(configuration, id) || configuration.learners.includes(id);
}

/** Whether these members are a quorum: a majority of the voters, and in a joint configuration of each half. */
export function isQuorum(configuration: Configuration, members: readonly MemberId[]): boolean {
  return (
    isMajority(configuration.voters, members) &&
    (configuration.votersOutgoing.length === 0 || isMajority(configuration.votersOutgoing, members))
  );
}

export function isMajority(voters: readonly MemberId[], members: readonly MemberId[]): boolean {
  let count = 0;
  for (let i = 0; i < voters.length; i++) if (members.includes(voters[i]!)) count++;
  return count * 2 > voters.length;
}

/**
 * Returns a quorum of the first configuration that shares no member with some quorum of the second, or null if all
 * their quorums intersect. It tries every subset of the voters, and so relies on no theorem.
 */
export function disjointQuorum(first: Configuration, second: Configuration): readonly MemberId[] | null {
  const all = [...new Set([...first.voters, ...first.votersOutgoing, ...second.voters, ...second.votersOutgoing])];
  if (all.length > MEMBERS_TRIED_MAX) return null;
  for (let set = 0; set < 2 ** all.length; set++) {
    const members = all.filter((_, i) => (set >> i) & 1);
    const others = all.filter((_, i) => !((set >> i) & 1));
    if (isQuorum(first, members) && isQuorum(second, others)) return members;
  }
  return null;
}

/**
 * Whether a member is expected to make progress: it is up, and is not permanently partitioned away after the faults
 * have ended.
 */
export function takesPart({ status, apart }: Pick<Member, "status" | "apart">): boolean {
  return status === "up" && apart !== true;
}

/** The member that is up and leads in the highest term, or null. */
export function currentLeader(processes: readonly Member[]): Member | null {
  let best: Member | null = null;
  for (const process of processes)
    if (takesPart(process) && process.state.role === "leader")
      if (best === null || process.state.currentTerm > best.state.currentTerm) best = process;
  return best;
}

/** Describes the role and term of each running member, to explain why there is no leader. */
export function describeMembers(processes: readonly Member[]): string {
  return processes
    .map(({ id, status, state }) =>
      status === "up" ? `${id} ${state.role} in term ${state.currentTerm}` : `${id} ${status}`,
    )
    .join(", ");
}
