import type { Term } from "../../models/raft/types.ts";
import { remembered } from "./memory.ts";
import type { Member, MemberState, RaftProperty } from "./raft-property.ts";

/**
 * The maximum number of terms whose leader the property remembers in order to detect a second leader. Later terms
 * replace the earliest.
 */
const TERMS_MAX = 4_096;

interface Leadership {
  readonly member: string;
  readonly incarnation: number;
}

/**
 * Checks that each term has at most one leader (Raft fig. 3, Election Safety). A member that leads the same term again
 * after a restart also violates this, because it must have forgotten its vote.
 */
export const electionSafety: RaftProperty = {
  id: "raft/election-safety",
  kind: "always",
  summary: "Each term has at most one leader, even across restarts.",
  source: 'Raft fig. 3, Election Safety: "at most one leader can be elected in a given term"',
  monitor(context) {
    const leaderOf = remembered(context, new Map<Term, Leadership>());

    function lead(process: Member, { currentTerm }: MemberState): void {
      const known = leaderOf.get(currentTerm);
      if (known === undefined) {
        leaderOf.set(currentTerm, { member: process.id, incarnation: process.incarnation });
        if (leaderOf.size > TERMS_MAX) leaderOf.delete(leaderOf.keys().next().value!);
      } else if (known.member !== process.id)
        context.violate(
          `${known.member} and ${process.id} both lead term ${currentTerm}`,
          {
            term: currentTerm,
            first: known.member,
            second: process.id,
          },
          "two-leaders",
        );
      else if (known.incarnation !== process.incarnation)
        context.violate(
          `${process.id} leads term ${currentTerm} again after a restart`,
          {
            term: currentTerm,
            member: process.id,
            incarnations: [known.incarnation, process.incarnation],
          },
          "after-restart",
        );
    }

    return {
      concerns: { changes: ["role", "currentTerm"] },
      onBoot(process) {
        if (process.state.role === "leader") lead(process, process.state);
      },
      onStep(process, before, after) {
        if (after.role !== "leader") return;
        if (before.role !== "leader" || before.currentTerm !== after.currentTerm) lead(process, after);
      },
    };
  },
};
