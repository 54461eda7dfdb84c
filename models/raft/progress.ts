import { findConflictByTerm } from "./log.ts";
import { note } from "./notes.ts";
import type { Effects, Index, LeaderState, Log, MemberId, Progress, RaftConfig, Term } from "./types.ts";

const NONE_IN_FLIGHT: readonly Index[] = [];

/**
 * Creates a Progress. Every Progress is created here, so that all have the same object shape and V8 reads them fast.
 */
function progressOf(
  id: MemberId,
  matchIndex: Index,
  nextIndex: Index,
  mode: Progress["mode"],
  paused: boolean,
  inflight: readonly Index[],
  pendingSnapshot: Index,
  ackedRound: number,
  recentActive: boolean,
): Progress {
  return { id, matchIndex, nextIndex, mode, paused, inflight, pendingSnapshot, ackedRound, recentActive };
}

/**
 * Creates the leader's replication state for a peer about whose log it knows nothing yet. Raft fig. 2: nextIndex is
 * "initialized to leader last log index + 1", matchIndex "to 0".
 *
 * @param recentActive true for a new member: the leader must not step down before that member can answer (etcd raft,
 *   confchange.Changer.initProgress)
 */
export function newProgress(id: MemberId, nextIndex: Index, recentActive: boolean): Progress {
  return progressOf(id, 0, nextIndex, "probe", false, NONE_IN_FLIGHT, 0, 0, recentActive);
}

/** The position of a peer in the leader's list, or -1. */
export function progressPosition(leader: LeaderState, id: MemberId): number {
  const { progress } = leader;
  for (let position = 0; position < progress.length; position++) if (progress[position]!.id === id) return position;
  return -1;
}

export function replaceProgress(leader: LeaderState, position: number, progress: Progress): LeaderState {
  const list = leader.progress.slice();
  list[position] = progress;
  return withProgressList(leader, list);
}

export function withProgressList(leader: LeaderState, progress: readonly Progress[]): LeaderState {
  return {
    progress,
    round: leader.round,
    roundSentAt: leader.roundSentAt,
    leaseUntil: leader.leaseUntil,
    pendingReads: leader.pendingReads,
    leadTransferee: leader.leadTransferee,
    leaseForfeited: leader.leaseForfeited,
  };
}

/** Whether the next append has to wait for an answer (etcd raft, Progress.IsPaused). Heartbeats never wait. */
export function isPaused(config: RaftConfig, progress: Progress): boolean {
  switch (progress.mode) {
    case "probe":
      return progress.paused;
    case "replicate":
      return progress.inflight.length >= (config.pipelining ? config.inflightAppendsMax : 1);
    case "snapshot":
      return true;
  }
}

/**
 * Returns the peer's progress after it has answered a message of heartbeat round `round`: the peer counts as recently
 * active and as having acknowledged that round.
 */
export function heardFrom(progress: Progress, round: number): Progress {
  if (progress.recentActive && round <= progress.ackedRound) return progress;
  const ackedRound = Math.max(progress.ackedRound, round);
  const { id, matchIndex, nextIndex, mode, paused, inflight, pendingSnapshot } = progress;
  return progressOf(id, matchIndex, nextIndex, mode, paused, inflight, pendingSnapshot, ackedRound, true);
}

/** Returns the peer's progress with `recentActive` cleared, for the start of the next quorum check. */
export function notHeardFrom(progress: Progress): Progress {
  if (!progress.recentActive) return progress;
  const { id, matchIndex, nextIndex, mode, paused, inflight, pendingSnapshot, ackedRound } = progress;
  return progressOf(id, matchIndex, nextIndex, mode, paused, inflight, pendingSnapshot, ackedRound, false);
}

/**
 * Returns the peer's progress after an append with `count` entries was sent to it. In `probe` mode the next append
 * waits for the response; in `replicate` mode it can be sent immediately.
 */
export function appendSent(progress: Progress, count: number): Progress {
  const { id, matchIndex, nextIndex, mode, inflight, pendingSnapshot, ackedRound, recentActive } = progress;
  if (mode === "probe")
    return progressOf(id, matchIndex, nextIndex, mode, true, inflight, pendingSnapshot, ackedRound, recentActive);
  if (count === 0) return progress;
  const next = nextIndex + count;
  const sent = inflight.length === 0 ? [next - 1] : [...inflight, next - 1];
  return progressOf(id, matchIndex, next, mode, false, sent, pendingSnapshot, ackedRound, recentActive);
}

/**
 * Returns the peer's progress after the snapshot at `index` was sent to it. No append is sent until the peer has
 * installed the snapshot (etcd raft, Progress.BecomeSnapshot).
 */
export function snapshotSent(progress: Progress, index: Index): Progress {
  const { id, matchIndex, ackedRound, recentActive } = progress;
  return progressOf(id, matchIndex, index + 1, "snapshot", false, NONE_IN_FLIGHT, index, ackedRound, recentActive);
}

/**
 * Returns the peer's progress after a successful append. Raft fig. 2, leaders: "If successful: update nextIndex and
 * matchIndex for follower". A response that does not raise matchIndex changes nothing, except in `probe` mode, where it
 * shows that the logs match (etcd raft, stepLeader on MsgAppResp).
 */
export function matched<App>(progress: Progress, matchIndex: Index, log: Log, effects: Effects<App>): Progress {
  const { id, mode, paused, ackedRound, recentActive } = progress;
  if (matchIndex < progress.matchIndex) return progress;
  if (matchIndex === progress.matchIndex && mode !== "probe") return progress;
  if (mode === "probe") {
    effects.push(note.progressProbeToReplicate);
    return progressOf(id, matchIndex, matchIndex + 1, "replicate", false, NONE_IN_FLIGHT, 0, ackedRound, recentActive);
  }
  if (mode === "snapshot") {
    const connected = matchIndex >= log.prevIndex;
    const { nextIndex, inflight, pendingSnapshot } = progress;
    if (!connected)
      return progressOf(id, matchIndex, nextIndex, mode, paused, inflight, pendingSnapshot, ackedRound, recentActive);
    effects.push(note.progressSnapshotToReplicate);
    return progressOf(id, matchIndex, matchIndex + 1, "replicate", false, NONE_IN_FLIGHT, 0, ackedRound, recentActive);
  }
  const nextIndex = Math.max(progress.nextIndex, matchIndex + 1);
  const inflight = stillInFlight(progress.inflight, matchIndex);
  return progressOf(id, matchIndex, nextIndex, mode, false, inflight, 0, ackedRound, recentActive);
}

/**
 * Returns the peer's progress after it has rejected an append. Raft fig. 2, leaders: "If AppendEntries fails because of
 * log inconsistency: decrement nextIndex and retry". A rejection of an outdated append is ignored (etcd raft,
 * Progress.MaybeDecrTo).
 */
export function backedUp<App>(
  progress: Progress,
  refused: Index,
  hintIndex: Index,
  hintTerm: Term,
  config: RaftConfig,
  log: Log,
  effects: Effects<App>,
): Progress {
  const { id, matchIndex, ackedRound, recentActive } = progress;
  if (progress.mode === "replicate") {
    if (refused <= matchIndex) return stale(progress, effects);
    effects.push(note.progressReplicateToProbe);
    return progressOf(id, matchIndex, matchIndex + 1, "probe", false, NONE_IN_FLIGHT, 0, ackedRound, recentActive);
  }
  if (refused !== progress.nextIndex - 1) return stale(progress, effects);
  if (progress.mode === "snapshot") effects.push(note.progressSnapshotLost);
  const agreed = config.fastBackup ? agreedAt(log, hintIndex, hintTerm, effects) : oneBefore(refused, effects);
  const nextIndex = Math.max(Math.min(refused, agreed + 1), matchIndex + 1);
  return progressOf(id, matchIndex, nextIndex, "probe", false, NONE_IN_FLIGHT, 0, ackedRound, recentActive);
}

/**
 * Returns the last index at which the follower's log may match the leader's, based on the hint in the follower's
 * rejection. Raft 5.3: "the leader can decrement nextIndex to bypass all of the conflicting entries in that term; one
 * AppendEntries RPC will be required for each term with conflicting entries, rather than one RPC per entry". The leader
 * also skips the entries of later terms in its own log (etcd raft, stepLeader on a rejected MsgAppResp).
 */
function agreedAt<App>(log: Log, hintIndex: Index, hintTerm: Term, effects: Effects<App>): Index {
  effects.push(note.progressBackedUpFast);
  return hintTerm > 0 ? findConflictByTerm(log, hintIndex, hintTerm) : hintIndex;
}

function oneBefore<App>(refused: Index, effects: Effects<App>): Index {
  effects.push(note.progressBackedUpByOne);
  return refused - 1;
}

function stale<App>(progress: Progress, effects: Effects<App>): Progress {
  effects.push(note.progressRejectionStale);
  return progress;
}

function stillInFlight(inflight: readonly Index[], matchIndex: Index): readonly Index[] {
  const count = inflight.length;
  if (count === 0 || inflight[count - 1]! <= matchIndex) return NONE_IN_FLIGHT;
  let first = 0;
  while (inflight[first]! <= matchIndex) first++;
  return first === 0 ? inflight : inflight.slice(first);
}

/**
 * Returns a Progress for every member except `self`. Members in `known` keep theirs; new members are probed starting at
 * `lastLogIndex`.
 */
export function progressFor(
  members: readonly MemberId[],
  self: MemberId,
  known: readonly Progress[],
  lastLogIndex: Index,
): readonly Progress[] {
  const list: Progress[] = [];
  for (const id of members) {
    if (id === self) continue;
    list.push(known.find((progress) => progress.id === id) ?? newProgress(id, lastLogIndex, true));
  }
  return list;
}
