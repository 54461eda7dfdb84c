import { commitsAsLeader } from "./commit.ts";
import { termAt } from "./log.ts";
import type { RaftProperty } from "./raft-property.ts";

/**
 * Checks that a leader commits by counting replicas only for entries of its own term. This rule prevents the loss of a
 * committed entry shown in figure 8 of the Raft paper.
 */
export const commitOnlyCurrentTerm: RaftProperty = {
  id: "raft/commit-only-current-term",
  kind: "always",
  summary: "A leader commits by counting replicas only for entries of its own term.",
  source: 'Raft 5.4.2: "Only log entries from the leader\'s current term are committed by counting replicas"',
  monitor: (context) => ({
    // The simulator calls `onStep` only for the steps that change this field.
    concerns: { changes: ["commitIndex"] },
    onStep(process, before, after) {
      if (after.commitIndex === before.commitIndex || !commitsAsLeader(before, after)) return;
      const term = termAt(after.log, after.commitIndex);
      if (term === after.currentTerm) return;
      context.violate(
        `${process.id}, leader of term ${after.currentTerm}, commits index ${after.commitIndex} of term ${term} by counting replicas`,
        { member: process.id, leaderTerm: after.currentTerm, index: after.commitIndex, term },
        "old-term",
      );
    },
  }),
};
