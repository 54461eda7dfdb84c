import type { Configuration, Index, MemberId, Term } from "../../models/raft/types.ts";
import { commitsAsLeader } from "./commit.ts";
import { describeConfiguration, holds, lastIndex, termAt } from "./log.ts";
import { currentLeader, inForce, isQuorum, takesPart } from "./quorum.ts";
import type { Member, RaftProperty } from "./raft-property.ts";

/**
 * Checks that committed entries are on the disks of a quorum: when a leader commits an entry, when a client is told so,
 * and at the end of the run.
 *
 * A disk that was lost permanently counts with its last contents, because no leader can know of the loss.
 */
export const durableAcknowledgements: RaftProperty = {
  id: "raft/durable-acknowledgements",
  kind: "always",
  summary: "Committed entries are on the disks of a quorum, and acknowledged ones are still there at the end.",
  source:
    'Raft 5.3: "A log entry is committed once the leader that created the entry has replicated it on a majority of the servers"; fig. 2: persistent state is "updated on stable storage before responding to RPCs"',
  monitor(context) {
    /** The highest index that a leader has committed. */
    let committed: Index = 0;
    let acknowledged: Index = 0;
    let acknowledgedTerm: Term = 0;
    let acknowledgedBy: MemberId = "";

    function holders(index: Index, term: Term): MemberId[] {
      const found: MemberId[] = [];
      for (const { id, durable } of context.processes)
        if (holds(durable.log, durable.snapshot, index, term)) found.push(id);
      return found;
    }

    function notDurable(
      process: Member,
      does: string,
      index: Index,
      term: Term,
      members: readonly MemberId[],
      configuration: Configuration,
    ): void {
      context.violate(
        `${process.id} ${does} index ${index} of term ${term}, which is on the disks of ${members.join(", ") || "nobody"}: no quorum of ${describeConfiguration(configuration)}`,
        { member: process.id, index, term, durableAt: members, configuration },
      );
    }

    return {
      concerns: { changes: ["commitIndex", "log"] },
      onStep(process, before, after) {
        if (after.commitIndex <= committed || !commitsAsLeader(before, after)) return;
        const index = after.commitIndex;
        committed = index;
        const term = termAt(before.log, index);
        const members = holders(index, term);
        // The step that commits may already have appended the next configuration.
        if (isQuorum(inForce(before), members) || isQuorum(inForce(after), members)) return;
        notDurable(process, "commits", index, term, members, inForce(after));
      },
      onReply(process, _id, response) {
        if (response.kind !== "committed") return;
        const { index, term } = response;
        const { role, configurations, commitIndex } = process.state;
        if (index > acknowledged) {
          acknowledged = index;
          acknowledgedTerm = term;
          acknowledgedBy = process.id;
        }
        if (index > committed && (role !== "leader" || index > commitIndex))
          context.violate(
            `${process.id} answers that index ${index} is committed, which no leader has committed`,
            {
              member: process.id,
              index,
              term,
              committed,
            },
            "never-committed",
          );
        if (role !== "leader") return;
        committed = Math.max(committed, index);
        const members = holders(index, term);
        for (const { configuration } of configurations) if (isQuorum(configuration, members)) return;
        notDurable(process, "acknowledges", index, term, members, inForce(process.state));
      },
      atEnd() {
        const leader = currentLeader(context.processes);
        if (leader === null || acknowledged === 0) return;
        // If a quorum is lost permanently, the member that believes to lead may have been deposed.
        const up = context.processes.filter(takesPart).map(({ id }) => id);
        if (!isQuorum(inForce(leader.state), up)) return;
        if (holds(leader.state.log, leader.state.snapshot, acknowledged, acknowledgedTerm)) return;
        context.violate(
          `index ${acknowledged} of term ${acknowledgedTerm}, which ${acknowledgedBy} acknowledged, is lost: ${leader.id}, the last leader, has not got it`,
          {
            index: acknowledged,
            term: acknowledgedTerm,
            acknowledgedBy,
            leader: leader.id,
            leaderLastIndex: lastIndex(leader.state.log),
          },
          "entry-lost",
        );
      },
    };
  },
};
