import { configurationsFrom } from "./configuration.ts";
import { compactTo, holds, logAfter, termAt } from "./log.ts";
import { note } from "./notes.ts";
import { followLeader } from "./replication-follower.ts";
import { configurationAt, update } from "./state.ts";
import { electionTimer } from "./timers.ts";
import type { Effects, Index, MemberId, PendingProposal, RaftMessage, RaftState, Snapshot } from "./types.ts";

type InstallSnapshot<App> = Extract<RaftMessage<App>, { kind: "installSnapshot" }>;

/**
 * Takes a snapshot if enough entries have been applied since the last one. Raft 7: "Each server takes snapshots
 * independently, covering just the committed entries in its log". The snapshot has "the latest configuration in the log
 * as of last included index". The member keeps the last few entries that the snapshot covers, so that a slightly slow
 * follower needs no snapshot (etcd, SnapshotCatchUpEntries).
 */
export function takeSnapshotWhenDue<App>(state: RaftState<App>, effects: Effects<App>): RaftState<App> {
  const { config, log, lastApplied } = state;
  if (config.snapshotEntries === 0) return state;
  if (lastApplied - (state.snapshot === null ? 0 : state.snapshot.index) < config.snapshotEntries) return state;
  const snapshot: Snapshot<App> = {
    index: lastApplied,
    term: termAt(log, lastApplied),
    configuration: configurationAt(state, lastApplied),
    application: state.application,
  };
  effects.push(note.snapshotTaken, { kind: "persist", record: { kind: "snapshot", snapshot }, sync: true });
  return update(state, {
    snapshot,
    log: compactTo(log, Math.max(log.prevIndex, lastApplied - config.snapshotCatchUpEntries)),
    configurations: configurationsFrom(state.configurations, lastApplied),
  });
}

/**
 * Rejects a snapshot from a leader of an older term. Raft fig. 13, InstallSnapshot 1: "Reply immediately if term <
 * currentTerm".
 */
export function refuseStaleSnapshot<App>(state: RaftState<App>, from: MemberId, effects: Effects<App>): RaftState<App> {
  effects.push(note.snapshotRefusedStaleTerm);
  return replySnapshot(state, from, 0, 0, effects);
}

/** Handles an InstallSnapshot message whose term is the current term (Raft fig. 13, InstallSnapshot). */
export function handleInstallSnapshot<App>(
  state: RaftState<App>,
  from: MemberId,
  message: InstallSnapshot<App>,
  now: number,
  effects: Effects<App>,
): RaftState<App> {
  if (state.role === "leader") {
    effects.push(note.appendFromSecondLeader);
    return state;
  }
  const follower = update(followLeader(state, from, effects), { leaderContactAt: now });
  effects.push(electionTimer(state.config));
  const restored = restore(follower, message.snapshot, effects);
  return replySnapshot(restored, from, restored.commitIndex, message.round, effects);
}

/**
 * Installs the leader's snapshot at a follower, unless the follower already has the entries that it covers. Raft fig.
 * 13, InstallSnapshot 6: "If existing log entry has same index and term as snapshot's last included entry, retain log
 * entries following it". 7 and 8: else "discard the entire log" and "reset state machine using snapshot contents (and
 * load snapshot's cluster configuration)".
 */
function restore<App>(state: RaftState<App>, snapshot: Snapshot<App>, effects: Effects<App>): RaftState<App> {
  if (snapshot.index <= state.commitIndex) {
    effects.push(note.snapshotIgnoredStale);
    return state;
  }
  // etcd raft, restore: the log already has all entries of the snapshot. They are committed, and the log stays.
  if (holds(state.log, snapshot.index, snapshot.term)) {
    effects.push(note.snapshotIgnoredLogMatches);
    return update(state, { commitIndex: snapshot.index });
  }
  effects.push(note.snapshotInstalled, { kind: "persist", record: { kind: "snapshot", snapshot }, sync: true });
  return update(state, {
    log: logAfter(snapshot.index, snapshot.term),
    snapshot,
    commitIndex: snapshot.index,
    lastApplied: snapshot.index,
    application: snapshot.application,
    configurations: [{ index: snapshot.index, configuration: snapshot.configuration }],
    pendingProposals: answerSkipped(state.pendingProposals, snapshot.index, effects),
  });
}

/**
 * Answers `unknown` to the pending proposals up to index `upTo`, and returns the rest. An installed snapshot covers
 * those indexes and the entries are not in the log, so this member cannot tell whether the proposals were committed.
 */
function answerSkipped<App>(
  pending: readonly PendingProposal[],
  upTo: Index,
  effects: Effects<App>,
): readonly PendingProposal[] {
  const left: PendingProposal[] = [];
  for (const proposal of pending) {
    if (proposal.index > upTo) {
      left.push(proposal);
      continue;
    }
    const { id, index, term } = proposal;
    effects.push(note.proposalUnknown, { kind: "reply", id, response: { kind: "unknown", index, term } });
  }
  return left;
}

function replySnapshot<App>(
  state: RaftState<App>,
  to: MemberId,
  matchIndex: Index,
  round: number,
  effects: Effects<App>,
): RaftState<App> {
  const message = { kind: "installSnapshotReply" as const, term: state.currentTerm, matchIndex, round };
  effects.push({ kind: "send", to, message });
  return state;
}
