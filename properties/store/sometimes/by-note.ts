import { note as clientNote } from "../../../models/client/notes.ts";
import type { Note } from "../../../models/kernel/index.ts";
import { note as raftNote } from "../../../models/raft/notes.ts";
import { note } from "../../../models/store/notes.ts";
import type { StoreProperty } from "../store-property.ts";

/**
 * The table of the store's coverage goals (situations) that are reached when a member or client emits a certain note,
 * which is a marker that it has applied a rule. Each row has the goal's ID, the note, and the cited source.
 */
const NOTED: readonly (readonly [id: string, noted: Note, source: string])[] = [
  ["backend-ahead-of-snapshot", note.backendAheadOfSnapshot, "etcd, consistent index; etcd#13766"],
  ["read-by-lease-served", raftNote.readLeaseServed, "Raft thesis 6.4.1, using clocks"],
  ["read-of-compacted", note.readCompacted, "etcd, data model: compaction"],
  ["forward-came-twice", note.forwardDuplicate, "etcd raft: MsgProp is forwarded, and a network may duplicate"],
  ["read-waits-for-next-batch", note.readBatchJoined, "etcd, linearizableReadLoop; etcd#20418"],
  ["leadership-transfer-aborted", raftNote.transferAborted, "Raft thesis 3.10; etcd, ErrTimeoutLeaderTransfer"],
  [
    "connection-refused",
    clientNote.callConnectionRefused,
    "gRPC, round_robin: picks from the members that are connected",
  ],
  ["cas-conflict", clientNote.casConflict, "etcd, clientv3/concurrency, STM: retries on conflict"],
  ["transfer-not-enough", clientNote.transferNotEnough, "Jepsen, bank: no account goes below zero"],
  ["set-element-found", clientNote.setAddFound, "Raft 8: the client of a call without an answer looks what came of it"],
  ["queue-found-empty", clientNote.queueEmpty, "etcd, contrib/recipes, queue.go: Dequeue"],
  ["leader-proclaimed", clientNote.lockProclaimed, "etcd, clientv3/concurrency, Election.Proclaim"],
];

/**
 * The `sometimes` properties (coverage goals) that are reached when a store member or client emits a certain note,
 * which is a marker that it has applied a rule.
 */
export const notedSituations: readonly StoreProperty[] = NOTED.map(([id, { name }, source]) => ({
  id: `store/sometimes/${id}`,
  kind: "sometimes",
  source,
  monitor: (context) => ({
    concerns: { changes: [], messages: [], notes: [name] },
    onNote(_process, noted) {
      if (noted === name) context.reach();
    },
  }),
}));
