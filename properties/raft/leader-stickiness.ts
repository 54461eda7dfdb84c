import type { Micros } from "../../models/kernel/index.ts";
import type { Member, RaftProperty } from "./raft-property.ts";

/**
 * Checks that a member that has recently heard from a leader grants no pre-vote, and with CheckQuorum no vote, unless
 * the leader has asked for the election. This keeps a member that rejoins after a partition from disrupting the
 * cluster.
 */
export const leaderStickiness: RaftProperty = {
  id: "raft/leader-stickiness",
  kind: "always",
  summary: "A member that hears from a leader grants no vote against it.",
  source:
    'Thesis 4.2.3: "if a server receives a RequestVote request within the minimum election timeout of hearing from a current leader, it does not update its term or grant its vote"; 9.6: nor a pre-vote',
  monitor(context) {
    /**
     * By process index: the local time at which the last request for a vote arrived, and whether a leader had asked for
     * that election.
     */
    const askedAt: Micros[] = [];
    const byTransfer: boolean[] = [];

    function check({ id, index, state, config }: Member, vote: string): void {
      const silentUs = askedAt[index]! - state.leaderContactAt;
      if (state.role !== "leader" && silentUs >= config.electionTimeoutUs) return;
      context.violate(
        `${id} grants ${vote} in term ${state.currentTerm} ${silentUs / 1000} ms after it heard from a leader`,
        {
          member: id,
          term: state.currentTerm,
          silentUs,
          electionTimeoutUs: config.electionTimeoutUs,
        },
      );
    }

    return {
      concerns: {
        changes: [],
        received: ["requestPreVote", "requestVote"],
        messages: ["requestPreVoteReply", "requestVoteReply"],
      },
      onStep({ index }, _before, _after, input) {
        if (input.kind !== "receive") return;
        const { message } = input;
        if (message.kind !== "requestVote" && message.kind !== "requestPreVote") return;
        askedAt[index] = input.now;
        byTransfer[index] = message.transfer;
      },
      onSend(process, to, message) {
        if (to === process.id) return;
        if (message.kind === "requestPreVoteReply" && message.voteGranted) check(process, `${to} a pre-vote`);
        if (message.kind !== "requestVoteReply" || !message.voteGranted) return;
        if (process.config.checkQuorum && !byTransfer[process.index]) check(process, `${to} a vote`);
      },
    };
  },
};
