import type { Micros, RequestId } from "../../models/kernel/index.ts";
import type { Term } from "../../models/raft/types.ts";
import { currentLeader, describeMembers, inForce, isMember, takesPart } from "./quorum.ts";
import type { Member, RaftProperty } from "./raft-property.ts";
import { graceUs, noGraceUs } from "./settling.ts";

/** The process that has to act next for a read to be answered. `nobody`: a message is on its way, or was lost. */
type Turn = "the member" | "the leader" | "nobody";

interface OpenRead {
  readonly askedAt: Micros;
  /** The term of the last message about the read. A paused member handles a request later than it arrives. */
  term: Term;
  turn: Turn;
}

/**
 * Checks that every read is eventually answered. A read needs no answer if its member has crashed or was removed, or if
 * a message between a follower and its leader was lost: the application then retries. Such reads end with the term at
 * the latest.
 */
export const readsEnd: RaftProperty = {
  id: "raft/reads-end",
  kind: "eventually",
  summary: "Every read is answered, even if only to say that it was lost.",
  source:
    'thesis 6.4: "the leader waits for its state machine to advance at least as far as the readIndex [...] Finally, the leader issues the query against its state machine and replies to the client with the results"; etcd#10589',
  monitor(context) {
    /** By process index: reads without an answer, in the order of their times. */
    const open: Map<RequestId, OpenRead>[] = [];
    let count = 0;

    /**
     * Records which process has to act next on a read. Request IDs are unique, so a read can be found by its ID in any
     * message.
     */
    function passTurn({ id, term }: { readonly id: RequestId; readonly term: Term }, turn: Turn): void {
      for (const reads of open) {
        const read = reads?.get(id);
        if (read !== undefined) Object.assign(read, { turn, term });
      }
    }

    function findUnanswered(graceOf: (leader: Member) => Micros): string | null {
      if (count === 0) return null;
      const leader = currentLeader(context.processes);
      if (leader === null) return `no member leads: ${describeMembers(context.processes)}`;
      const configuration = inForce(leader.state);
      for (const process of context.processes) {
        const { id, index } = process;
        if (!takesPart(process) || !isMember(configuration, id)) continue;
        for (const [read, { askedAt, term, turn }] of open[index] ?? []) {
          if (context.now() - askedAt <= graceOf(leader)) continue;
          if (turn !== "nobody") return `read ${read} of ${id} is not answered: it is for ${turn} to act`;
          if (term < process.state.currentTerm)
            return `read ${read} of ${id} is not answered, although its term ${term} is over`;
        }
      }
      return null;
    }

    return {
      concerns: { changes: [], received: ["readIndex", "readIndexReply"], messages: ["readIndex", "readIndexReply"] },
      onRequest({ index }, id, body) {
        if (body.kind !== "read") return;
        open[index] ??= new Map();
        open[index].set(id, { askedAt: context.now(), term: 0, turn: "the member" });
        count++;
      },
      onSend(_process, _to, message) {
        if (message.kind === "readIndex" || message.kind === "readIndexReply") passTurn(message, "nobody");
      },
      onStep(_process, before, _after, input) {
        if (count === 0 || input.kind !== "receive") return;
        const { message } = input;
        // A member that leads no longer ignores the read. So does one in a later term: it has refused its own reads.
        if (message.kind !== "readIndex" && message.kind !== "readIndexReply") return;
        if (message.term !== before.currentTerm) return;
        if (message.kind === "readIndexReply") passTurn(message, "the member");
        else if (before.role === "leader") passTurn(message, "the leader");
      },
      onReply({ index }, id) {
        if (open[index]?.delete(id)) count--;
      },
      onCrash({ index }) {
        count -= open[index]?.size ?? 0;
        open[index]?.clear();
      },
      pending: () => findUnanswered(graceUs),
      // In etcd's raft, each heartbeat repeats the confirmation of the waiting reads, so they need no further request.
      pendingBeforeProbes: () => findUnanswered(noGraceUs),
    };
  },
};
