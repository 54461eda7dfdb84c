import type { RaftProperty } from "./raft-property.ts";
import { auditSteps, namesLeader, type RaftStep, sentTo } from "./steps.ts";

/**
 * Checks that a follower forwards a read to its leader exactly if `forwardReads` is on. At most `pendingProposalsMax`
 * reads wait at a follower; the oldest is dropped to make room for another.
 */
export const readsAreForwarded: RaftProperty = {
  id: "raft/reads-are-forwarded",
  kind: "always",
  summary: "A follower passes a read on to its leader exactly if `forwardReads` is on, and otherwise names the leader.",
  source: 'Thesis 6.4: "the follower could issue a request to the leader that just asked for a current readIndex"',
  monitor: (context) => auditSteps(context, ["request"], check),
};

function check(step: RaftStep): string | null {
  const { before, input, sent, replies } = step;
  if (input.kind !== "request" || input.body.kind !== "read" || before.leader !== null) return null;
  const { leaderId, config, forwardedReads } = before;
  if (leaderId === null || !config.forwardReads)
    return sent.length === 0 && namesLeader(step)
      ? null
      : `cannot pass read ${input.id} on, and does not name the leader`;
  if (sentTo(step, leaderId, "readIndex")?.id !== input.id) return `does not pass read ${input.id} on to ${leaderId}`;
  const expected = forwardedReads.length >= config.pendingProposalsMax ? forwardedReads[0]!.id : "none";
  const dropped = replies.map(({ id }) => id).join(", ") || "none";
  if (dropped === expected) return null;
  return `drops ${dropped} of ${forwardedReads.length} waiting reads, not ${expected}, at a limit of ${config.pendingProposalsMax}`;
}
