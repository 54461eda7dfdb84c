import { currentLeader, describeMembers, inForce, inForceSince, isMember, isVoter, takesPart } from "./quorum.ts";
import type { Member, RaftProperty } from "./raft-property.ts";

/**
 * Checks that eventually one member leads, and that all running members of its configuration follow it. A member that
 * was removed and not told so may campaign forever; it does not count unless it deposes the leader. Thesis 4.2.2: a
 * leader without a vote "steps down once the C_new entry is committed".
 */
export const leaderIsElected: RaftProperty = {
  id: "raft/leader-is-elected",
  kind: "eventually",
  summary: "One member leads, and all members that are up follow it.",
  source:
    'Raft 5.6: "Raft will be able to elect and maintain a steady leader as long as the system satisfies the timing requirement broadcastTime << electionTimeout << MTBF"',
  monitor({ processes }) {
    const pending = () => findDissent(processes);
    return { pending, pendingBeforeProbes: pending };
  },
};

function findDissent(processes: readonly Member[]): string | null {
  const leader = currentLeader(processes);
  if (leader === null) return `no member leads: ${describeMembers(processes)}`;
  const { currentTerm } = leader.state;
  const configuration = inForce(leader.state);
  if (inForceSince(leader.state) <= leader.state.commitIndex && !isVoter(configuration, leader.id))
    return `${leader.id} leads term ${currentTerm} without a vote: the configuration that took it is committed`;
  for (const process of processes) {
    if (process === leader || !takesPart(process) || !isMember(configuration, process.id)) continue;
    const { state, id } = process;
    if (state.role === "leader") return `${id} still leads term ${state.currentTerm}, ${leader.id} term ${currentTerm}`;
    if (state.currentTerm !== currentTerm)
      return `${id} is in term ${state.currentTerm}, but ${leader.id} leads term ${currentTerm}`;
    if (state.role !== "follower" || state.leaderId !== leader.id)
      return `${id} does not follow ${leader.id}, leader of term ${currentTerm}: it is a ${state.role} and knows ${state.leaderId ?? "no leader"}`;
  }
  return null;
}
