import type { MemberId } from "../../models/raft/types.ts";
import { findMismatch } from "../../src/engine/checkers/mismatch.ts";
import { lastIndex, lastTerm } from "./log.ts";
import { inForce, isQuorum } from "./quorum.ts";
import type { RaftProperty } from "./raft-property.ts";
import { auditSteps, isTimer, type RaftStep, sentTo } from "./steps.ts";

/**
 * Checks that a campaign proceeds exactly when a quorum has granted its votes. Only the first answer of each member
 * counts, and a candidate that can no longer win must become a follower.
 */
export const campaignsFollowVotes: RaftProperty = {
  id: "raft/campaigns-follow-votes",
  kind: "always",
  summary:
    "A campaign asks all voters, begins with a pre-vote exactly if `preVote` is on, and goes on as soon as a quorum agrees, and no sooner.",
  source:
    'Thesis 9.6: "a candidate only increments its term if it first learns from a majority of the cluster that they would be willing to grant the candidate their votes"; Raft fig. 2, candidates',
  monitor(context) {
    /** The answers to each member's current campaign, by process index. */
    const answers: Map<MemberId, boolean>[] = context.processes.map(() => new Map());
    return auditSteps(context, ["timer", "timeoutNow", "requestPreVoteReply", "requestVoteReply"], (step) => {
      const { process, before, after, input } = step;
      if (before.role === "leader") return null;
      const votes = answers[process.index]!;
      const problem = checkTally(step, votes);
      const isNew = after.role !== before.role || after.currentTerm !== before.currentTerm || isTimer(step, "election");
      if (problem !== null || !isNew || (after.role !== "preCandidate" && after.role !== "candidate")) return problem;
      votes.clear();
      const needsPreVote = after.config.preVote && !isQuorum(inForce(after), [process.id]);
      if (input.kind === "timer" && needsPreVote !== (after.role === "preCandidate"))
        return `becomes a ${after.role} with preVote ${after.config.preVote ? "on" : "off"}`;
      return checkRequests(step);
    });
  },
};

function checkTally({ process, before, after, input }: RaftStep, votes: Map<MemberId, boolean>): string | null {
  if (input.kind !== "receive") return null;
  const { from, message } = input;
  if (message.kind !== "requestPreVoteReply" && message.kind !== "requestVoteReply") return null;
  const isPreVote = message.kind === "requestPreVoteReply";
  const term = before.currentTerm + (isPreVote && message.voteGranted ? 1 : 0);
  const advances = after.role !== before.role && after.role !== "follower";
  if (before.role !== (isPreVote ? "preCandidate" : "candidate") || message.term !== term || votes.has(from))
    return advances ? `becomes a ${after.role} because of an old or repeated answer of ${from}` : null;
  votes.set(from, message.voteGranted);
  const configuration = inForce(before);
  const voters = [...configuration.voters, ...configuration.votersOutgoing];
  // A member that is a quorum by itself waits for its own answer, which follows the write of its vote.
  const countsItself = !isQuorum(configuration, [process.id]);
  const granted = voters.filter((id) => votes.get(id) ?? (id === process.id && countsItself));
  const possible = voters.filter((id) => votes.get(id) ?? true);
  const next = isPreVote ? "candidate" : "leader";
  const expected = isQuorum(configuration, granted)
    ? next
    : isQuorum(configuration, possible)
      ? before.role
      : "follower";
  if (after.role === expected) return null;
  return `is a ${after.role}, not a ${expected}, with the ${isPreVote ? "pre-votes" : "votes"} of ${[...new Set(granted)].join(", ")}`;
}

function checkRequests(step: RaftStep): string | null {
  const { process, after, input } = step;
  const configuration = inForce(after);
  if (isQuorum(configuration, [process.id])) return null;
  const isPreVote = after.role === "preCandidate";
  const transfer = input.kind === "receive" && input.message.kind === "timeoutNow";
  for (const voter of [...configuration.voters, ...configuration.votersOutgoing]) {
    if (voter === process.id) continue;
    const request = sentTo(step, voter, isPreVote ? "requestPreVote" : "requestVote");
    if (request === undefined) return `campaigns without asking ${voter}`;
    const wrong =
      findMismatch("term", after.currentTerm + (isPreVote ? 1 : 0), request.term) ??
      findMismatch("lastLogIndex", lastIndex(after.log), request.lastLogIndex) ??
      findMismatch("lastLogTerm", lastTerm(after.log), request.lastLogTerm) ??
      findMismatch("transfer", transfer, request.transfer);
    if (wrong !== null) return `asks ${voter} for its vote with the wrong ${wrong}`;
  }
  return null;
}
