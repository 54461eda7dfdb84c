import type { Micros, RequestId } from "../../models/kernel/index.ts";
import type { Term } from "../../models/raft/types.ts";
import { BoundedMap } from "../../src/engine/simulator/bounded-map.ts";
import { isQuorum } from "./quorum.ts";
import type { RaftContext, RaftProperty } from "./raft-property.ts";

/**
 * The maximum number of a leader's heartbeat rounds whose sending times are remembered. The times show whether a quorum
 * confirmed the leader after a read arrived.
 */
const ROUNDS_MAX = 4_096;

/**
 * Checks that, before a read is answered, a quorum has answered a message that the leader sent after the read arrived.
 * This makes the read linearizable, whether or not there was another leader whose writes it could have missed.
 *
 * With lease reads the clock replaces the quorum, and only `raft/linearizable-reads` can check them.
 */
export const readsAreConfirmed: RaftProperty = {
  id: "raft/reads-are-confirmed",
  kind: "always",
  summary: "After a read arrives and before it is answered, a quorum confirms the leader.",
  source:
    'Raft 8: "a leader must check whether it has been deposed before processing a read-only request [...] by having the leader exchange heartbeat messages with a majority of the cluster before responding to read-only requests"; etcd-io/raft#397',
  monitor(context) {
    /** By process index: the reads under way, and when they began. */
    const asked: Map<RequestId, Micros>[] = [];
    let open = 0;
    /**
     * For each leader, by process index, when it first sent each heartbeat round of its latest term (kept in
     * `sentTerm`). The times are kept only while reads are under way.
     */
    const sentAt: BoundedMap<number, Micros>[] = [];
    const sentTerm: Term[] = [];
    /**
     * For each leader and follower, by their process indexes, when the leader sent the latest message that the follower
     * has answered. The answer confirms the leadership for reads that arrived before that time.
     */
    const answered: Micros[][] = [];

    function close(count: number): void {
      open -= count;
      if (open === 0) for (const rounds of sentAt) rounds?.clear();
    }

    function roundSent(leader: number, term: Term, round: number): void {
      let rounds = sentAt[leader];
      if (rounds === undefined) sentAt[leader] = rounds = new BoundedMap(ROUNDS_MAX);
      if (sentTerm[leader] !== term) {
        sentTerm[leader] = term;
        rounds.clear();
      }
      if (rounds.has(round)) return;
      rounds.set(round, context.now());
    }

    function confirmedSince(since: Micros): boolean {
      for (const { id, index, state } of context.processes) {
        const members = [id];
        for (const other of context.processes)
          if (other.index !== index && (answered[index]?.[other.index] ?? -1) >= since) members.push(other.id);
        for (const { configuration } of state.configurations) if (isQuorum(configuration, members)) return true;
      }
      return false;
    }

    return {
      concerns: {
        changes: [],
        received: ["appendEntriesReply", "installSnapshotReply"],
        messages: ["appendEntries", "installSnapshot"],
      },
      onRequest({ index }, id, body) {
        if (body.kind !== "read") return;
        asked[index] ??= new Map();
        asked[index].set(id, context.now());
        open++;
      },
      onSend({ index }, _to, message) {
        if (open === 0) return;
        if (message.kind === "appendEntries" || message.kind === "installSnapshot")
          roundSent(index, message.term, message.round);
      },
      onStep({ index }, before, _after, input) {
        if (open === 0 || before.role !== "leader" || input.kind !== "receive") return;
        const { message, from } = input;
        if (message.kind !== "appendEntriesReply" && message.kind !== "installSnapshotReply") return;
        if (message.term !== before.currentTerm || message.term !== sentTerm[index]) return;
        const sent = sentAt[index]!.get(message.round);
        const follower = context.processes.find(({ id }) => id === from);
        if (sent === undefined || follower === undefined) return;
        answered[index] ??= [];
        answered[index][follower.index] = Math.max(sent, answered[index][follower.index] ?? 0);
      },
      onReply(process, id, response) {
        const reads = asked[process.index];
        const since = reads?.get(id);
        if (since === undefined) return;
        if (response.kind === "read" && !leasesAreOn(context) && !confirmedSince(since))
          context.violate(
            `${process.id} answers read ${id}, but no quorum has confirmed a leader since the read came in`,
            {
              request: id,
              member: process.id,
              readIndex: response.readIndex,
              askedAtUs: since,
            },
          );
        reads!.delete(id);
        close(1);
      },
      onCrash({ index }) {
        const reads = asked[index];
        if (reads === undefined) return;
        close(reads.size);
        reads.clear();
      },
    };
  },
};

function leasesAreOn({ processes }: RaftContext): boolean {
  return processes.some(({ config }) => config.readMode === "lease");
}
