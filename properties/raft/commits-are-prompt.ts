import { termAt } from "./log.ts";
import { inForce, isQuorum } from "./quorum.ts";
import type { RaftProperty } from "./raft-property.ts";
import { ACKNOWLEDGEMENTS, auditSteps, hasRoom, progressOf, type RaftStep } from "./steps.ts";

/**
 * Checks that a leader commits an entry as soon as a quorum has acknowledged it, and tells its followers at once. A
 * follower whose in-flight window is full, or whose log is still being probed, may be told later.
 */
export const commitsArePrompt: RaftProperty = {
  id: "raft/commits-are-prompt",
  kind: "always",
  summary:
    "A leader commits an entry of its term as soon as a quorum has acknowledged it, and tells its followers at once.",
  source:
    'Raft fig. 2, leaders: "If there exists an N such that N > commitIndex, a majority of matchIndex[i] >= N, and log[N].term == currentTerm: set commitIndex = N"; etcd raft, bcastAppend',
  monitor: (context) => auditSteps(context, ACKNOWLEDGEMENTS, (step) => checkCommit(step) ?? checkBroadcast(step)),
};

function checkCommit({ process, before, after, input }: RaftStep): string | null {
  if (before.leader === null || input.kind !== "receive" || input.message.term !== before.currentTerm) return null;
  const { from, message } = input;
  if (message.kind !== "installSnapshotReply" && !(message.kind === "appendEntriesReply" && message.success))
    return null;
  const known = from === process.id ? 0 : progressOf(before, from)?.matchIndex;
  if (known === undefined) return null;
  const recorded = progressOf(after, from)?.matchIndex;
  if (recorded !== undefined && recorded !== Math.max(known, message.matchIndex))
    return `records index ${recorded} for ${from}, which has acknowledged ${Math.max(known, message.matchIndex)}`;
  if (message.matchIndex <= known) return null;
  for (
    let index = message.matchIndex;
    index > after.commitIndex && termAt(before.log, index) === before.currentTerm;
    index--
  ) {
    const holders = before.leader.progress.filter(({ matchIndex }) => matchIndex >= index).map(({ id }) => id);
    if (isQuorum(inForce(before), [process.id, from, ...holders]))
      return `does not commit index ${index}, which a quorum has acknowledged`;
  }
  return null;
}

function checkBroadcast({ before, after, sent }: RaftStep): string | null {
  const { leader, commitIndex, config } = after;
  if (leader === null || commitIndex === before.commitIndex) return null;
  for (const peer of leader.progress) {
    if (!hasRoom(peer, config)) continue;
    const isTold = sent.some(
      ({ to, message }) => to === peer.id && message.kind === "appendEntries" && message.leaderCommit === commitIndex,
    );
    if (!isTold) return `does not tell ${peer.id} that index ${commitIndex} is committed`;
  }
  return null;
}
