import type { Index, Term } from "../../models/raft/types.ts";
import { lastIndex, termAt } from "./log.ts";
import type { Member, RaftProperty } from "./raft-property.ts";

/**
 * Checks that a member never removes a committed entry from its log. The quorum that committed the entry may include
 * this member, and a later leader may need its vote.
 *
 * A member in an earlier term than that of the commit was not in that quorum. A deposed leader without the entry may
 * still overwrite that member's copy: only the leaders of later terms must have the entry (Leader Completeness).
 */
export const committedEntriesStay: RaftProperty = {
  id: "raft/committed-entries-stay",
  kind: "always",
  summary: "A log that has a committed entry keeps it, once its member has reached the term of the commit.",
  source:
    'Raft 5.3: "A log entry is committed once the leader that created the entry has replicated it on a majority of the servers", which is to say that it stays there; etcd-io/raft 80615be',
  monitor(context) {
    /**
     * Returns a running member whose current term is at most `byTerm`, that has committed the entry at `index`, and
     * whose log still knows that entry's term.
     */
    function whoCommitted(index: Index, byTerm: Term): Member | undefined {
      return context.processes.find(
        ({ status, state }) =>
          status === "up" && state.currentTerm <= byTerm && state.commitIndex >= index && termAt(state.log, index) >= 0,
      );
    }

    return {
      concerns: { changes: ["log"] },
      onStep(process, before, after) {
        if (after.log === before.log) return;
        const kept = lastIndex(after.log);
        if (kept >= lastIndex(before.log)) return;
        const lost = kept + 1;
        const witness = whoCommitted(lost, after.currentTerm);
        if (witness === undefined) return;
        const term = termAt(witness.state.log, lost);
        if (termAt(before.log, lost) !== term) return;
        context.violate(
          `${process.id} loses index ${lost} of term ${term}, which ${witness.id} knows to be committed`,
          {
            member: process.id,
            index: lost,
            term,
            lastIndex: { before: lastIndex(before.log), after: kept },
            committedBy: witness.id,
          },
          "entry-lost",
        );
      },
    };
  },
};
