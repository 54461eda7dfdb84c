import { lastIndex } from "./log.ts";
import type { RaftProperty } from "./raft-property.ts";

/**
 * Checks that a leader appends nothing while it transfers leadership. With a longer log, the leader would refuse the
 * target its vote, and so would every follower that has the new entries.
 */
export const transferStopsProposals: RaftProperty = {
  id: "raft/transfer-stops-proposals",
  kind: "always",
  summary: "A leader appends nothing while it transfers leadership.",
  source: 'Thesis 3.10: "The prior leader stops accepting new client requests"; hashicorp/raft PR 487',
  monitor: (context) => ({
    concerns: { changes: ["log"] },
    onStep({ id }, before, after, input) {
      const target = before.leader?.leadTransferee ?? null;
      const index = lastIndex(after.log);
      if (target === null || after.currentTerm !== before.currentTerm || index <= lastIndex(before.log)) return;
      // The step that aborts the transfer may go on to leave a joint configuration.
      if (input.kind === "timer" && after.leader?.leadTransferee === null) return;
      context.violate(`${id} appends index ${index} while it transfers leadership to ${target}`, {
        leader: id,
        target,
        index,
      });
    },
  }),
};
