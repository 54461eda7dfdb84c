import type { Index, Term } from "../../models/raft/types.ts";
import { holds, lastIndex, termAt, UNREPORTED_TERM } from "./log.ts";
import { remembered } from "./memory.ts";
import type { Member, MemberState, RaftProperty } from "./raft-property.ts";

/**
 * The maximum number of terms for which the property remembers the last committed entry, which every later leader must
 * have.
 */
const TERMS_MAX = 1_024;

/** The last entry committed in a term. By log matching, a log that has it has all entries before it. */
interface Committed {
  /** The term of the leader that committed it. */
  readonly inTerm: Term;
  readonly index: Index;
  /** The term of the entry itself. */
  readonly term: Term;
  readonly member: string;
}

/**
 * Checks that the leader of a later term has every committed entry (Raft fig. 3, Leader Completeness). A leader of an
 * earlier term that is elected late, by delayed votes, need not have the entry.
 */
export const leaderCompleteness: RaftProperty = {
  id: "raft/leader-completeness",
  kind: "always",
  summary: "The leader of a later term has every committed entry.",
  source:
    'Raft fig. 3, Leader Completeness: "if a log entry is committed in a given term, then that entry will be present in the logs of the leaders for all higher-numbered terms"',
  monitor(context) {
    /** The last committed entry of each term, in ascending order of the term of the commit. */
    const committed = remembered<Committed[]>(context, []);
    const highest = remembered(context, { commitIndex: 0, leaderTerm: 0 });

    function expect(process: Member, state: MemberState, entry: Committed): void {
      if (holds(state.log, state.snapshot, entry.index, entry.term)) return;
      const found = termAt(state.log, entry.index);
      context.violate(
        `${process.id} leads term ${state.currentTerm} without index ${entry.index} of term ${entry.term}, which ${entry.member} committed in term ${entry.inTerm}`,
        {
          leader: process.id,
          leaderTerm: state.currentTerm,
          committed: { index: entry.index, term: entry.term, inTerm: entry.inTerm, by: entry.member },
          leaderLog: { lastIndex: lastIndex(state.log), termAtIndex: found < 0 ? null : found },
        },
        "entry-missing",
      );
    }

    function elected(process: Member, state: MemberState): void {
      highest.leaderTerm = Math.max(highest.leaderTerm, state.currentTerm);
      const last = committed.findLast(({ inTerm }) => inTerm < state.currentTerm);
      if (last !== undefined) expect(process, state, last);
    }

    function commit(process: Member, before: MemberState, after: MemberState): void {
      const index = after.commitIndex;
      highest.commitIndex = index;
      const { log, snapshot } = index < after.log.prevIndex ? before : after;
      const logged = termAt(log, index);
      // In a user's Raft, only the snapshot has the term of the last compacted entry.
      const term = logged === UNREPORTED_TERM && snapshot?.index === index ? snapshot.term : logged;
      const entry: Committed = { inTerm: after.currentTerm, index, term, member: process.id };
      let at = committed.length;
      while (at > 0 && committed[at - 1]!.inTerm > entry.inTerm) at--;
      if (at > 0 && committed[at - 1]!.inTerm === entry.inTerm) committed[at - 1] = entry;
      else committed.splice(at, 0, entry);
      if (committed.length > TERMS_MAX) committed.shift();
      if (entry.inTerm >= highest.leaderTerm) return;
      // The leader that commits may not know yet that it was deposed. The leader that deposed it must have the entry,
      // too.
      for (const other of context.processes)
        if (other.status === "up" && other.state.role === "leader" && other.state.currentTerm > entry.inTerm)
          expect(other, other.state, entry);
    }

    return {
      concerns: { changes: ["role", "currentTerm", "commitIndex", "log"] },
      onStep(process, before, after) {
        if (after.role === "leader" && (before.role !== "leader" || before.currentTerm !== after.currentTerm))
          elected(process, after);
        if (after.commitIndex > highest.commitIndex) commit(process, before, after);
      },
    };
  },
};
