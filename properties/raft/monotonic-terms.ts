import type { Term } from "../../models/raft/types.ts";
import type { RaftProperty } from "./raft-property.ts";

/**
 * Checks that a member never returns to an earlier term once it has revealed a later one, in a request for votes or in
 * a response. It may forget a term if it crashes before revealing it.
 */
export const monotonicTerms: RaftProperty = {
  id: "raft/monotonic-terms",
  kind: "always",
  summary: "A member never returns to an earlier term after it has sent a message in a later one.",
  source:
    'Raft fig. 2: currentTerm is the "latest term server has seen (initialized to 0 on first boot, increases monotonically)", and "updated on stable storage before responding to RPCs"',
  monitor(context) {
    const spokeIn: Term[] = [];
    return {
      concerns: {
        changes: ["currentTerm"],
        messages: ["requestVote", "requestVoteReply", "appendEntriesReply", "installSnapshotReply"],
      },
      onStep(process, before, after) {
        if (after.currentTerm >= before.currentTerm) return;
        context.violate(
          `${process.id} goes back from term ${before.currentTerm} to term ${after.currentTerm}`,
          {
            member: process.id,
            before: before.currentTerm,
            after: after.currentTerm,
          },
          "goes-back",
        );
      },
      onSend(process, _to, message) {
        const { currentTerm } = process.state;
        if (currentTerm <= (spokeIn[process.index] ?? 0)) return;
        switch (message.kind) {
          case "requestVote":
          case "requestVoteReply":
          case "appendEntriesReply":
          case "installSnapshotReply":
            spokeIn[process.index] = currentTerm;
        }
      },
      onBoot(process) {
        const spoken = spokeIn[process.index] ?? 0;
        const { currentTerm } = process.state;
        if (currentTerm >= spoken) return;
        context.violate(
          `${process.id} restarts in term ${currentTerm}, after it has spoken in term ${spoken}`,
          {
            member: process.id,
            spoken,
            restarted: currentTerm,
          },
          "after-restart",
        );
      },
    };
  },
};
