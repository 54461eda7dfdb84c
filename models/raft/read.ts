import type { RequestId } from "../kernel/index.ts";
import { lastIndex, termAt } from "./log.ts";
import { note } from "./notes.ts";
import { quorumReached } from "./quorum.ts";
import { startRound } from "./replication-leader.ts";
import { committedInCurrentTerm, inForce, update, updateLeader, withLeader, withRounds } from "./state.ts";
import type {
  Application,
  Effects,
  Index,
  LeaderState,
  MemberId,
  PendingRead,
  RaftMessage,
  RaftState,
} from "./types.ts";

type ReadIndex = Extract<RaftMessage<unknown>, { kind: "readIndex" }>;
type ReadIndexReply = Extract<RaftMessage<unknown>, { kind: "readIndexReply" }>;

const UNKNOWN = -1;

/**
 * Handles a read from one of this member's clients. A follower either forwards the read to the leader (thesis 6.4), or
 * rejects it and names the leader.
 */
export function requestRead<App>(
  state: RaftState<App>,
  id: RequestId,
  now: number,
  effects: Effects<App>,
): RaftState<App> {
  const { config, leaderId, currentTerm } = state;
  const read: PendingRead = { id, from: config.id, readIndex: UNKNOWN, round: UNKNOWN };
  if (state.leader !== null) return admitRead(state, read, now, effects);
  if (!config.forwardReads || leaderId === null) {
    effects.push(note.readNotLeader, { kind: "reply", id, response: { kind: "notLeader", leaderHint: leaderId } });
    return state;
  }
  effects.push(note.readForwarded);
  effects.push({ kind: "send", to: leaderId, message: { kind: "readIndex", term: currentTerm, id } });
  return update(state, { forwardedReads: remember(state, read, effects) });
}

/**
 * Returns the list of forwarded reads with `read` added. If the list is full, its oldest read is rejected. The limit is
 * needed because a forwarded read whose response was lost stays in the list until the term ends.
 */
function remember<App>(state: RaftState<App>, read: PendingRead, effects: Effects<App>): readonly PendingRead[] {
  const { forwardedReads, config } = state;
  if (forwardedReads.length < config.pendingProposalsMax) return [...forwardedReads, read];
  effects.push(note.readForwardDropped);
  effects.push({
    kind: "reply",
    id: forwardedReads[0]!.id,
    response: { kind: "refused", reason: "the read was lost" },
  });
  return [...forwardedReads.slice(1), read];
}

/** Handles a read that a follower has forwarded for its client. The message's term must be the current term. */
export function handleReadIndex<App>(
  state: RaftState<App>,
  from: MemberId,
  message: ReadIndex,
  now: number,
  effects: Effects<App>,
): RaftState<App> {
  // Ignore the message if this member is not the leader. The follower's read ends when the follower learns of another
  // term or leader.
  if (state.leader === null) return state;
  return admitRead(state, { id: message.id, from, readIndex: UNKNOWN, round: UNKNOWN }, now, effects);
}

/**
 * Starts a linearizable read at the leader. A sole voter, or a leader with a valid lease, needs no heartbeats for it.
 * Thesis 6.4: "If the leader has not yet marked an entry from its current term committed, it waits until it has done
 * so. [...] The leader saves its current commit index in a local variable readIndex. [...] The leader needs to make
 * sure it hasn't been superseded by a newer leader: it issues a new round of heartbeats and waits for their
 * acknowledgments from a majority of the cluster."
 */
function admitRead<App>(state: RaftState<App>, read: PendingRead, now: number, effects: Effects<App>): RaftState<App> {
  if (isSoleVoter(state)) return answerOrHandBack(state, read, committedBySoleVoter(state), effects);
  const { commitIndex } = state;
  if (!committedInCurrentTerm(state)) {
    effects.push(note.readWaitsForCommit);
    return pend(state, read);
  }
  if (leaseHolds(state, now, effects)) {
    effects.push(note.readLeaseServed);
    return answerOrHandBack(state, read, commitIndex, effects);
  }
  effects.push(note.readRoundStarted);
  const asked = startRound(state, now, effects);
  const { round } = asked.leader!;
  return confirmRounds(pend(asked, { id: read.id, from: read.from, readIndex: commitIndex, round }), effects);
}

/**
 * Whether this member is the only voter, so that it need not ask anyone to confirm its leadership (etcd raft,
 * IsSingleton). The voter's id is checked because the leader itself may not be a voter.
 */
function isSoleVoter<App>(state: RaftState<App>): boolean {
  const { voters, votersOutgoing } = inForce(state);
  return voters.length === 1 && votersOutgoing.length === 0 && voters[0] === state.config.id;
}

/**
 * Returns the read index for a leader that is the only voter: the last entry that it may have acknowledged. Until it
 * commits an entry of its own term, that is the last entry of the earlier terms. etcd raft uses the commit index, which
 * may be older after a restart (etcd-io/raft#105).
 */
function committedBySoleVoter<App>({ log, commitIndex, currentTerm }: RaftState<App>): Index {
  let index = lastIndex(log);
  while (index > commitIndex && termAt(log, index) === currentTerm) index--;
  return index;
}

function pend<App>(state: RaftState<App>, read: PendingRead): RaftState<App> {
  const leader = state.leader!;
  return update(state, { leader: updateLeader(leader, { pendingReads: [...leader.pendingReads, read] }) });
}

/** Starts the reads that were postponed because they arrived before the leader's first commit in its term. */
export function admitWaitingReads<App>(state: RaftState<App>, now: number, effects: Effects<App>): RaftState<App> {
  const { pendingReads } = state.leader!;
  if (!committedInCurrentTerm(state) || !pendingReads.some(isWaiting)) return state;
  const leader = updateLeader(state.leader!, { pendingReads: pendingReads.filter(isRunning) });
  let next = update(state, { leader });
  for (const read of pendingReads.filter(isWaiting)) next = admitRead(next, read, now, effects);
  return next;
}

function isWaiting(read: PendingRead): boolean {
  return read.readIndex === UNKNOWN;
}

function isRunning(read: PendingRead): boolean {
  return read.readIndex !== UNKNOWN;
}

/**
 * Whether the leader's lease is valid now, so that it may serve a read without asking a quorum. Thesis 6.4.1: "the
 * leader would use the normal heartbeat mechanism to maintain a lease". A lease is safe only if members ignore vote
 * requests while they hear from a leader (checkQuorum), clock drift stays within the bound, and no leadership transfer
 * has allowed an election.
 */
export function leaseHolds<App>(state: RaftState<App>, now: number, effects: Effects<App>): boolean {
  const leader = state.leader!;
  if (state.config.readMode !== "lease") return false;
  if (!state.config.checkQuorum) return false;
  if (leader.leaseForfeited) {
    effects.push(note.readLeaseForfeited);
    return false;
  }
  if (now >= leader.leaseUntil) {
    effects.push(note.readLeaseExpired);
    return false;
  }
  return true;
}

/**
 * Confirms the leader's pending reads that arrived before the latest round of heartbeats that a quorum has answered.
 * Also extends the leader's lease to `start + election timeout / clock drift bound` (thesis fig. 6.3), where `start` is
 * when that round was sent.
 */
export function confirmRounds<App>(state: RaftState<App>, effects: Effects<App>): RaftState<App> {
  const leader = state.leader!;
  const { progress, round, roundSentAt, pendingReads } = leader;
  if (roundSentAt.length === 0 && pendingReads.length === 0) return state;
  const acked = Math.min(round, quorumReached(inForce(state), progress, "ackedRound", state.config.id, round));
  const done = Math.max(0, roundSentAt.length - (round - acked));
  if (done === 0 && !isAnyConfirmed(pendingReads, acked)) return state;
  const { electionTimeoutUs, clockDriftBound } = state.config;
  const leaseUntil = done === 0 ? 0 : roundSentAt[done - 1]! + Math.floor(electionTimeoutUs / clockDriftBound);
  const left: PendingRead[] = [];
  const confirmed: PendingRead[] = [];
  for (const read of pendingReads) (isRunning(read) && read.round <= acked ? confirmed : left).push(read);
  const unanswered = done === roundSentAt.length ? [] : roundSentAt.slice(done);
  let next = withLeader(state, withRounds(leader, round, unanswered, Math.max(leader.leaseUntil, leaseUntil), left));
  for (const read of confirmed) {
    effects.push(note.readConfirmed);
    next = answerOrHandBack(next, read, read.readIndex, effects);
  }
  return next;
}

function isAnyConfirmed(reads: readonly PendingRead[], acked: number): boolean {
  for (const read of reads) if (isRunning(read) && read.round <= acked) return true;
  return false;
}

/**
 * Completes a read whose `readIndex` is confirmed. A read from the leader's own client is answered once `readIndex` is
 * applied; for a forwarded read, the index is sent back to the follower.
 */
function answerOrHandBack<App>(
  state: RaftState<App>,
  read: PendingRead,
  readIndex: Index,
  effects: Effects<App>,
): RaftState<App> {
  const { id, from } = read;
  if (from === state.config.id)
    return update(state, { forwardedReads: [...state.forwardedReads, { id, from, readIndex, round: UNKNOWN }] });
  const message = { kind: "readIndexReply" as const, term: state.currentTerm, id, readIndex };
  effects.push({ kind: "send", to: from, message });
  return state;
}

/**
 * Records the `readIndex` that the leader has confirmed for a forwarded read. This member may answer the read once it
 * has applied that index.
 */
export function handleReadIndexReply<App>(state: RaftState<App>, message: ReadIndexReply): RaftState<App> {
  const { id, readIndex } = message;
  const { forwardedReads } = state;
  const position = forwardedReads.findIndex((read) => read.id === id && isWaiting(read));
  if (position < 0) return state;
  const { from } = forwardedReads[position]!;
  return update(state, { forwardedReads: forwardedReads.with(position, { id, from, readIndex, round: UNKNOWN }) });
}

/**
 * Answers the reads whose `readIndex` this member has applied. Thesis 6.4: the server "waits for its state machine to
 * advance at least as far as the readIndex [...] then issues the query".
 */
export function answerReads<App>(
  application: Application<App>,
  state: RaftState<App>,
  effects: Effects<App>,
): RaftState<App> {
  const { lastApplied, forwardedReads } = state;
  const left: PendingRead[] = [];
  let result: string | null = null;
  for (const read of forwardedReads) {
    const { id, readIndex } = read;
    if (readIndex === UNKNOWN || readIndex > lastApplied) {
      left.push(read);
      continue;
    }
    if (result === null) result = application.read(state.application);
    effects.push({ kind: "reply", id, response: { kind: "read", readIndex, appliedIndex: lastApplied, result } });
  }
  return left.length === forwardedReads.length ? state : update(state, { forwardedReads: left });
}

/**
 * Rejects the pending reads of the leader's own clients when it steps down. Reads forwarded by followers get no
 * response; they end with the term.
 */
export function refusePendingReads<App>(
  leader: LeaderState,
  self: MemberId,
  leaderHint: MemberId | null,
  effects: Effects<App>,
): void {
  for (const { id, from } of leader.pendingReads)
    if (from === self) effects.push({ kind: "reply", id, response: { kind: "notLeader", leaderHint } });
}

/**
 * Rejects the reads that were forwarded to a leader that has since lost its leadership, and returns the rest. Reads
 * whose `readIndex` is already known are kept, because the index remains valid.
 */
export function dropForwardedReads<App>(
  reads: readonly PendingRead[],
  leaderHint: MemberId | null,
  effects: Effects<App>,
): readonly PendingRead[] {
  if (!reads.some(isWaiting)) return reads;
  for (const { id, readIndex } of reads) {
    if (readIndex !== UNKNOWN) continue;
    effects.push(note.readForwardDropped, { kind: "reply", id, response: { kind: "notLeader", leaderHint } });
  }
  return reads.filter(isRunning);
}
