import type { MemberId } from "../../models/raft/types.ts";
import { describeMismatch } from "../../src/engine/checkers/mismatch.ts";
import { lastIndex, lastTerm } from "./log.ts";
import type { MemberState, RaftProperty } from "./raft-property.ts";
import { auditSteps, type MessageOf, type RaftStep, sentTo } from "./steps.ts";

/**
 * Checks a member's responses to requests for votes and pre-votes. With CheckQuorum, a member that has recently heard
 * from a leader ignores the request, unless a leadership transfer caused the election.
 */
export const votesAreAnswered: RaftProperty = {
  id: "raft/votes-are-answered",
  kind: "always",
  summary:
    "A member grants a vote or pre-vote exactly if the term is current, its vote is free and the log is up-to-date; a pre-vote changes nothing.",
  source:
    "Raft fig. 2, RequestVote: \"If votedFor is null or candidateId, and candidate's log is at least as up-to-date as receiver's log, grant vote\"; thesis 3.10, 4.2.3 and 9.6",
  monitor: (context) => auditSteps(context, ["requestPreVote", "requestVote"], check),
};

function check(step: RaftStep): string | null {
  const { before, after, input } = step;
  if (input.kind !== "receive") return null;
  const { from, message } = input;
  if (message.kind !== "requestPreVote" && message.kind !== "requestVote") return null;
  const { term } = message;
  const hearsLeader = before.role === "leader" || input.now - before.leaderContactAt < before.config.electionTimeoutUs;
  const isPreVote = message.kind === "requestPreVote";
  const what = `the request of ${from} for a ${isPreVote ? "pre-vote" : "vote"} in term ${term}`;
  const reply = sentTo(step, from, isPreVote ? "requestPreVoteReply" : "requestVoteReply");
  const isIgnored =
    !isPreVote && hearsLeader && before.config.checkQuorum && !message.transfer && term >= before.currentTerm;
  if ((isPreVote || isIgnored) && !isUnchanged(before, after)) return `changes its state because of ${what}`;
  if (isIgnored) return reply === undefined ? null : `answers ${what}, although it hears from a leader`;
  if (reply === undefined) return `does not answer ${what}`;
  const obstacle = isPreVote && hearsLeader ? "it hears from a leader" : obstacleTo(before, from, message);
  if (reply.voteGranted && obstacle !== null) return `grants ${what}, although ${obstacle}`;
  if (!reply.voteGranted && obstacle === null) return `refuses ${what} without a reason`;
  const expected = isPreVote && !reply.voteGranted ? before.currentTerm : Math.max(term, before.currentTerm);
  return reply.term === expected
    ? null
    : `answers ${what} with the wrong ${describeMismatch("term", expected, reply.term)}`;
}

function obstacleTo(
  { currentTerm, votedFor, leaderId, log }: MemberState,
  candidate: MemberId,
  { term, lastLogIndex, lastLogTerm }: MessageOf<"requestPreVote" | "requestVote">,
): string | null {
  if (term < currentTerm) return `it is in term ${currentTerm}`;
  if (term === currentTerm && votedFor !== candidate) {
    if (votedFor !== null) return `it has voted for ${votedFor}`;
    if (leaderId !== null) return `${leaderId} leads that term`;
  }
  const lead = lastTerm(log) - lastLogTerm || lastIndex(log) - lastLogIndex;
  return lead > 0 ? "its own log is more up-to-date" : null;
}

function isUnchanged(before: MemberState, after: MemberState): boolean {
  const fields = ["currentTerm", "votedFor", "role", "leaderId", "leaderContactAt"] as const;
  return fields.every((field) => before[field] === after[field]);
}
