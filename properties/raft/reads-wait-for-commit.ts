import type { RaftProperty } from "./raft-property.ts";
import { hasCommittedInTerm } from "./steps.ts";

/**
 * Checks that a leader serves reads only after it has committed an entry of its own term. Until then, its commit index
 * may be behind writes that its predecessor has acknowledged.
 */
export const readsWaitForCommit: RaftProperty = {
  id: "raft/reads-wait-for-commit",
  kind: "always",
  summary:
    "A leader gives a read its index only after it has committed an entry of its term, and that index is its commit index.",
  source:
    'Thesis 6.4: "If the leader has not yet marked an entry from its current term committed, it waits until it has done so [...] The leader saves its current commit index in a local variable readIndex"',
  monitor: (context) => ({
    concerns: { changes: ["leader"] },
    onStep({ id }, before, after) {
      const reads = after.leader?.pendingReads;
      const known = before.leader?.pendingReads;
      if (reads === undefined || reads === known) return;
      for (const read of reads) {
        if (read.readIndex < 0 || known?.includes(read) === true) continue;
        if (hasCommittedInTerm(after) && read.readIndex === after.commitIndex) continue;
        context.violate(
          `${id} gives read ${read.id} index ${read.readIndex}, with index ${after.commitIndex} committed and ${hasCommittedInTerm(after) ? "an" : "no"} entry of its term`,
          { leader: id, request: read.id, term: after.currentTerm },
        );
      }
    },
  }),
};
