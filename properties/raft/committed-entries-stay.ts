import type { Index, Log, Term } from "../../models/raft/types.ts";
import { firstChange, lastIndex, termAt } from "./log.ts";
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
    /** Returns a running member whose current term is at most `byTerm`, and whose log has this entry as committed. */
    function whoCommitted(index: Index, term: Term, byTerm: Term): Member | undefined {
      return context.processes.find(
        ({ status, state }) =>
          status === "up" &&
          state.currentTerm <= byTerm &&
          state.commitIndex >= index &&
          termAt(state.log, index) === term,
      );
    }

    return {
      concerns: { changes: ["log"] },
      onStep(process, before, after) {
        if (after.log === before.log) return;
        const lost = firstLost(before.log, after.log);
        if (lost === null) return;
        const term = termAt(before.log, lost);
        const witness = whoCommitted(lost, term, after.currentTerm);
        if (witness === undefined) return;
        context.violate(
          `${process.id} loses index ${lost} of term ${term}, which ${witness.id} knows to be committed`,
          {
            member: process.id,
            index: lost,
            term,
            lastIndex: { before: lastIndex(before.log), after: lastIndex(after.log) },
            committedBy: witness.id,
          },
          "entry-lost",
        );
      },
    };
  },
};

/** Returns the first index whose entry a step has cut off or has replaced by one of another term, or null. */
function firstLost(before: Log, after: Log): Index | null {
  if (lastIndex(after) < before.prevIndex) return before.prevIndex;
  const first = Math.max(before.prevIndex + 1, firstChange(before, after));
  for (let index = first; index <= lastIndex(before); index++)
    if (termAt(before, index) !== termAt(after, index)) return index;
  return null;
}
