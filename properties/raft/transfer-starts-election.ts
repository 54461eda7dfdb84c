import { inForce, isVoter } from "./quorum.ts";
import type { RaftProperty } from "./raft-property.ts";

/**
 * Checks that a voter starts an election at once when the leader tells it to take over. The voter must skip the
 * pre-vote, which the other members would refuse because the leader is alive.
 */
export const transferStartsElection: RaftProperty = {
  id: "raft/transfer-starts-election",
  kind: "always",
  summary: "A voter that is told to take over starts an election at once.",
  source:
    'thesis 3.10: the TimeoutNow request "has the same effect as the target server\'s election timer firing: the target server starts a new election (incrementing its term and becoming a candidate)"; canonical/raft#203',
  monitor: (context) => ({
    concerns: { changes: [], received: ["timeoutNow"] },
    onStep(process, before, after, input) {
      if (input.kind !== "receive" || input.message.kind !== "timeoutNow") return;
      const { term } = input.message;
      if (term < before.currentTerm || before.role === "leader" || !isVoter(inForce(before), process.id)) return;
      if (after.currentTerm > term && (after.role === "candidate" || after.role === "leader")) return;
      context.violate(`${process.id} is to take over from the leader of term ${term}, and does not campaign`, {
        member: process.id,
        term,
        currentTerm: after.currentTerm,
        role: after.role,
      });
    },
  }),
};
