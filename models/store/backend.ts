import type { DiskFormat } from "../kernel/index.ts";
import type { RaftDurable, RaftState } from "../raft/types.ts";
import { scrub } from "./compaction.ts";
import { note } from "./notes.ts";
import { restore } from "./restore.ts";
import type { MemberTurn } from "./turn.ts";
import type { MemberTypes, RaftRules, StoreDurable, StoreRecord, StoreState } from "./types.ts";

export const BACKEND_TIMER = "backend";
export const SCRUB_TIMER = "scrub";

/** Returns the disk format of a store member: the Raft state, plus the last commit of the backend. */
export function storeDisk(rules: RaftRules): DiskFormat<MemberTypes> {
  const raft = rules.disk<StoreState>();
  return {
    empty: { raft: raft.empty, backend: null },
    write(durable: StoreDurable, record: StoreRecord): StoreDurable {
      if (record.kind !== "backend") return { raft: raft.write(durable.raft, record), backend: durable.backend };
      return { raft: durable.raft, backend: { consistentIndex: record.consistentIndex, content: record.content } };
    },
    // bbolt commits with a single write of its meta page.
    pieces: (record) => (record.kind === "backend" ? [record] : raft.pieces(record)),
    // etcd syncs its backend (db), its snapshots (*.snap) and its log (*.wal) separately.
    file: ({ kind }) => (kind === "backend" || kind === "snapshot" ? kind : "log"),
    syncsAtBoot: true,
  };
}

/**
 * Returns the Raft state after a restart, with the store's content taken from the backend's last commit unless Raft's
 * snapshot is newer. Raft reapplies the log from its snapshot on; the consistent index tells which commands the backend
 * already contains.
 */
export function restoreBackend(
  rules: RaftRules,
  raft: RaftState<StoreState>,
  { snapshot }: RaftDurable<StoreState>,
  backend: StoreDurable["backend"],
): RaftState<StoreState> {
  if (backend === null) return raft;
  const { consistentIndex, content } = backend;
  if (snapshot !== null && snapshot.application.consistentIndex >= consistentIndex) return raft;
  return rules.withApplication(raft, restore({ ...content, consistentIndex }));
}

/** Writes the store's content and the index of its last command to the backend, as one record. */
export function commitBackend(turn: MemberTurn, sync: boolean): void {
  const content = turn.store;
  const { consistentIndex } = content;
  turn.persist({ kind: "backend", consistentIndex, content }, sync);
  turn.state.server.committedIndex = consistentIndex;
  turn.note(note.backendCommitted);
}

/**
 * Writes the store's content to its on-disk database (the backend) once enough commands have been applied since the
 * last write. With fewer commands, sets a timer for the write (etcd, batchTx).
 */
export function commitWhenDue(turn: MemberTurn): void {
  const { config, server } = turn.state;
  const uncommitted = turn.store.consistentIndex - server.committedIndex;
  if (uncommitted >= config.backendBatchLimit) commitBackend(turn, false);
  else if (uncommitted > 0) turn.arm(BACKEND_TIMER, config.backendBatchIntervalUs);
}

export function backendTimer(turn: MemberTurn): void {
  if (turn.store.consistentIndex > turn.state.server.committedIndex) commitBackend(turn, false);
}

/**
 * Handles an applied compaction by scheduling the removal of the old history. Each member removes it after its own
 * random delay.
 */
export function compactionApplied(turn: MemberTurn): void {
  const { scrubDelayUs } = turn.state.config;
  turn.note(note.compacted);
  turn.arm(SCRUB_TIMER, scrubDelayUs, 2 * scrubDelayUs);
}

export function scrubTimer(turn: MemberTurn): void {
  turn.replaceStore(scrub(turn.store));
  turn.note(note.scrubbed);
  commitBackend(turn, false);
}
