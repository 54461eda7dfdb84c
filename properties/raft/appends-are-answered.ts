import { describeMismatch } from "../../src/engine/checkers/mismatch.ts";
import { termAt } from "./log.ts";
import type { RaftProperty } from "./raft-property.ts";
import { auditSteps, type MessageOf, type RaftStep, sentTo } from "./steps.ts";

/**
 * Checks that a follower accepts exactly the appends that fit its log, reports how far the logs match, and commits as
 * far as the leader allows. Compacted entries are committed, so they count as matching the leader's log.
 */
export const appendsAreAnswered: RaftProperty = {
  id: "raft/appends-are-answered",
  kind: "always",
  summary:
    "A follower accepts exactly the appends that fit its log, says how far the logs match, and commits as far as the leader allows.",
  source:
    'Raft fig. 2, AppendEntries: "Reply false if log doesn\'t contain an entry at prevLogIndex whose term matches prevLogTerm [...] If leaderCommit > commitIndex, set commitIndex = min(leaderCommit, index of last new entry)"',
  monitor: (context) => auditSteps(context, ["appendEntries", "installSnapshot"], check),
};

function check(step: RaftStep): string | null {
  const { before, after, input } = step;
  if (input.kind !== "receive") return null;
  const { from, message } = input;
  if (message.kind !== "appendEntries" && message.kind !== "installSnapshot") return null;
  const reply = sentTo(step, from, message.kind === "appendEntries" ? "appendEntriesReply" : "installSnapshotReply");
  if (reply?.term !== after.currentTerm) return `does not answer ${message.kind} of ${from} with its term`;
  if (message.term < before.currentTerm) {
    const acknowledges = reply.kind === "appendEntriesReply" ? reply.success : reply.matchIndex > 0;
    return acknowledges || reply.round > 0 ? `acknowledges ${message.kind} of the earlier term ${message.term}` : null;
  }
  if (after.role !== "follower" || after.leaderId !== from || after.leaderContactAt !== input.now)
    return `does not follow ${from} after its ${message.kind}`;
  if (reply.round !== message.round) return `answers round ${message.round} of ${from} as round ${reply.round}`;
  if (message.kind === "appendEntries" && reply.kind === "appendEntriesReply") return checkAppend(step, message, reply);
  return reply.matchIndex === after.commitIndex
    ? null
    : `acknowledges a snapshot with the wrong ${describeMismatch("matchIndex", after.commitIndex, reply.matchIndex)}`;
}

function checkAppend(
  { before, after }: RaftStep,
  { prevLogIndex, prevLogTerm, entries, leaderCommit }: MessageOf<"appendEntries">,
  { success, matchIndex }: MessageOf<"appendEntriesReply">,
): string | null {
  const isCompacted = prevLogIndex < before.log.prevIndex;
  const fits = isCompacted || termAt(before.log, prevLogIndex) === prevLogTerm;
  if (success !== fits)
    return `${success ? "accepts" : "refuses"} an append after index ${prevLogIndex} of term ${prevLogTerm}, where its log has term ${termAt(before.log, prevLogIndex)}`;
  const expected = isCompacted ? before.commitIndex : prevLogIndex + (fits ? entries.length : 0);
  if (matchIndex !== expected)
    return `answers an append with the wrong ${describeMismatch("matchIndex", expected, matchIndex)}`;
  const commitIndex = Math.max(before.commitIndex, fits ? Math.min(leaderCommit, expected) : 0);
  if (after.commitIndex === commitIndex && after.lastApplied === commitIndex) return null;
  return `commits index ${after.commitIndex} and applies ${after.lastApplied} after an append that commits ${commitIndex}`;
}
