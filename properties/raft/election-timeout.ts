import { firesEarly, memoryByProcess } from "../../src/engine/checkers/step-audit.ts";
import { describeConfiguration } from "./log.ts";
import { inForce, inForceSince, isVoter } from "./quorum.ts";
import type { MemberState, RaftProperty } from "./raft-property.ts";
import { auditSteps, isTimer } from "./steps.ts";

/**
 * Checks that a voter campaigns when its election timer fires, and not earlier. A former voter that is not in its
 * newest configuration keeps campaigning until it knows that this configuration is committed (thesis 4.2.2).
 */
export const electionTimeout: RaftProperty = {
  id: "raft/election-timeout",
  kind: "always",
  summary:
    "A voter campaigns when its election timer fires, and no sooner than an election timeout after it heard from a leader, voted or campaigned.",
  source:
    'Raft fig. 2, followers: "If election timeout elapses without receiving AppendEntries RPC from current leader or granting vote to candidate: convert to candidate"',
  monitor(context) {
    const timerOf = memoryByProcess(() => ({ resetAt: Number.NEGATIVE_INFINITY }));
    return auditSteps(context, ["timer", "requestVote", "requestPreVoteReply", "timeoutNow"], (step) => {
      const { process, before, after, input, sent } = step;
      if (before.role === "leader") return null;
      const timer = timerOf(process, process.incarnation);
      const since = Math.max(timer.resetAt, before.leaderContactAt);
      const campaigns =
        (after.role === "candidate" && after.currentTerm > before.currentTerm) ||
        sent.some(({ message }) => message.kind === "requestPreVote");
      if (campaigns || sent.some(({ message }) => message.kind === "requestVoteReply" && message.voteGranted))
        timer.resetAt = input.now;
      if (campaigns && !mayLead(before))
        return `campaigns, although it is no voter of ${describeConfiguration(inForce(before))}`;
      if (input.kind !== "timer") return null;
      if (!campaigns)
        return isTimer(step, "election") && mayLead(before) ? "does not campaign after its election timeout" : null;
      if (!firesEarly(step, since, before.config.electionTimeoutUs)) return null;
      return `campaigns ${(input.now - since) / 1000} ms after it heard from a leader, voted or campaigned`;
    });
  },
};

function mayLead(state: MemberState): boolean {
  const { config, configurations, commitIndex } = state;
  const uncertain = inForceSince(state) > commitIndex ? configurations.slice(-2) : configurations.slice(-1);
  return uncertain.some(({ configuration }) => isVoter(configuration, config.id));
}
