import { describeMismatch } from "../../src/engine/checkers/mismatch.ts";
import { termAt } from "./log.ts";
import type { RaftProperty } from "./raft-property.ts";
import { auditSteps, lastIndexUpToTerm, progressOf, type RaftStep, sentTo } from "./steps.ts";

/**
 * Checks how a leader backs up after a follower has rejected an append. The leader must send its snapshot exactly if it
 * has compacted the entry from which it has to continue.
 */
export const logBacktracking: RaftProperty = {
  id: "raft/log-backtracking",
  kind: "always",
  summary:
    "After a refusal a leader backs up at once: by terms with `fastBackup`, else by one entry. It ignores refusals of older appends.",
  source:
    'Raft 5.3: "After a rejection, the leader decrements nextIndex and retries the AppendEntries RPC [...] the leader can decrement nextIndex to bypass all of the conflicting entries in that term"; etcd raft, Progress.MaybeDecrTo',
  monitor: (context) =>
    auditSteps(context, ["appendEntries", "appendEntriesReply"], (step) => checkHint(step) ?? checkRetry(step)),
};

function checkHint(step: RaftStep): string | null {
  const { before, input } = step;
  if (input.kind !== "receive" || input.message.kind !== "appendEntries" || !before.config.fastBackup) return null;
  const reply = sentTo(step, input.from, "appendEntriesReply");
  if (reply === undefined || reply.success || input.message.term < before.currentTerm) return null;
  const index = lastIndexUpToTerm(before.log, input.message.prevLogIndex, input.message.prevLogTerm);
  if (reply.hintIndex === index && reply.hintTerm === termAt(before.log, index)) return null;
  return `hints at index ${reply.hintIndex} of term ${reply.hintTerm}, but the logs may agree up to index ${index}`;
}

function checkRetry(step: RaftStep): string | null {
  const { before, after, input } = step;
  if (input.kind !== "receive" || input.message.kind !== "appendEntriesReply" || input.message.success) return null;
  const { from, message } = input;
  const peer = progressOf(before, from);
  if (peer === undefined || message.term !== before.currentTerm) return null;
  const refused = message.matchIndex;
  if (peer.mode === "replicate" ? refused <= peer.matchIndex : refused !== peer.nextIndex - 1)
    return (progressOf(after, from) ?? peer).nextIndex === peer.nextIndex &&
      sentTo(step, from, "appendEntries") === undefined
      ? null
      : `acts on an old refusal of index ${refused} by ${from}`;
  const hinted = before.config.fastBackup
    ? lastIndexUpToTerm(before.log, message.hintIndex, message.hintTerm)
    : refused;
  const expected =
    peer.mode === "replicate" ? peer.matchIndex : Math.max(peer.matchIndex, Math.min(refused - 1, hinted));
  if (expected < before.log.prevIndex)
    return sentTo(step, from, "installSnapshot") === undefined
      ? `sends ${from} no snapshot, although index ${expected + 1} is compacted`
      : null;
  const actual = sentTo(step, from, "appendEntries")?.prevLogIndex;
  return actual === expected
    ? null
    : `goes on, when ${from} refuses index ${refused}, with the wrong ${describeMismatch("prevLogIndex", expected, actual)}`;
}
