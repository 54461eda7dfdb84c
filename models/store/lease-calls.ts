import type { RequestId } from "../kernel/index.ts";
import type { MemberId } from "../raft/types.ts";
import { leaseOf } from "./attachments.ts";
import { propose, refuseWithoutLeadership, takesOnce, takeWait, wait } from "./calls.ts";
import { clockOf, hasExpired, isActive, isPrimary, refresh } from "./lessor.ts";
import { note } from "./notes.ts";
import { awaitRead } from "./reads.ts";
import type { MemberTurn } from "./turn.ts";
import type { Asker, LeaseId, LeaseKeepAliveRequest, LeaseRequest, PeerMessage, Wait } from "./types.ts";

type LeaseCall = Extract<PeerMessage, { kind: "leaseCall" }>;
type LeaseAnswer = Extract<PeerMessage, { kind: "leaseAnswer" }>;

/**
 * Handles a lease renewal or a time-to-live query. Only the leader counts down leases, so followers forward these calls
 * to it (etcd, LeaseRenew and LeaseTimeToLive).
 *
 * Before a renewal, the leader confirms its leadership with a quorum only if it has not ticked for a while (etcd,
 * ensureLeadership). A leader that is running but partitioned therefore keeps renewing leases until it steps down.
 */
export function askAboutLease(turn: MemberTurn, asker: Asker, id: RequestId, request: LeaseRequest): void {
  const { config, raft } = turn.state;
  if (raft.leader !== null) {
    if (request.kind === "leaseTimeToLive" || isActive(turn)) answerLeaseCall(turn, asker, id, request);
    else awaitRead(turn, asker, id, request);
    return;
  }
  if (raft.leaderId === null || !config.forwardProposals) {
    refuseWithoutLeadership(turn, asker, id);
    return;
  }
  wait(turn, asker, id, "leaseCall");
  turn.note(note.callForwarded);
  turn.send(raft.leaderId, { kind: "leaseCall", term: raft.currentTerm, id, request });
}

/**
 * Handles a lease call that another member has forwarded (etcd, leasehttp). For forwarded calls the leader never
 * confirms its leadership with a quorum.
 */
export function handleLeaseCall(turn: MemberTurn, from: MemberId, { term, id, request }: LeaseCall): void {
  if (takesOnce(turn, term, id)) answerLeaseCall(turn, { kind: "member", process: from }, id, request);
}

export function handleLeaseAnswer(turn: MemberTurn, { id, response }: LeaseAnswer): void {
  const waited = takeWait(turn, id);
  if (waited !== null) turn.answer(waited.asker, id, response);
}

function answerLeaseCall(turn: MemberTurn, asker: Asker, id: RequestId, request: LeaseRequest): void {
  if (request.kind === "leaseKeepAlive") renew(turn, asker, id, request.id);
  else tellTimeToLive(turn, asker, id, request.id);
}

/**
 * Continues a lease renewal after a quorum has confirmed that this member was the leader when the renewal arrived. The
 * member may have lost its leadership since.
 */
export function renewConfirmed(turn: MemberTurn, asker: Asker, id: RequestId, request: LeaseKeepAliveRequest): void {
  if (turn.state.raft.leader === null) askAboutLease(turn, asker, id, request);
  else renew(turn, asker, id, request.id);
}

/** Answers a query for a lease's remaining TTL (etcd, EtcdServer.leaseTimeToLive). */
function tellTimeToLive(turn: MemberTurn, asker: Asker, id: RequestId, leaseId: LeaseId): void {
  const { revision, leases } = turn.store;
  const lease = leaseOf(leases, leaseId);
  if (lease === undefined) {
    const missing = { id: leaseId, grantedTtlUs: 0, ttlUs: -1, keys: [] };
    turn.answer(asker, id, { kind: "leaseTimeToLive", revision, ...missing });
    return;
  }
  const clock = clockOf(turn, leaseId);
  // The leader has not yet started counting down the leases.
  if (clock === undefined) {
    turn.refuse(asker, id, "leaderChanged");
    return;
  }
  const { ttlUs: grantedTtlUs, keys } = lease;
  const ttlUs = Math.max(0, clock.expiresAt - turn.now);
  turn.answer(asker, id, { kind: "leaseTimeToLive", revision, id: leaseId, grantedTtlUs, ttlUs, keys });
}

/**
 * Renews a lease (etcd, lessor.Renew). The renewal is postponed until this leader has taken over the leases. The
 * renewal of an expired lease is postponed until the lease has been revoked.
 */
function renew(turn: MemberTurn, asker: Asker, id: RequestId, leaseId: LeaseId): void {
  if (!isPrimary(turn)) {
    turn.note(note.leaseRenewalNotPrimary);
    wait(turn, asker, id, "postponed", leaseId);
    return;
  }
  const lease = leaseOf(turn.store.leases, leaseId);
  if (lease === undefined) {
    turn.note(note.leaseRenewalNotFound);
    turn.refuse(asker, id, "leaseNotFound");
    return;
  }
  if (hasExpired(turn, leaseId)) {
    turn.note(note.leaseRenewalExpired);
    wait(turn, asker, id, "postponed", leaseId);
    return;
  }
  // The next leader would count from the checkpoint, so the renewal has to clear it before the client gets its answer.
  // This misses a checkpoint that is in the log but not yet applied.
  if (lease.remainingTtlUs > 0) {
    turn.note(note.leaseRenewalClearsCheckpoint);
    const checkpoints = [{ id: leaseId, remainingTtlUs: 0 }];
    propose(turn, asker, id, { kind: "leaseCheckpoint", checkpoints }, leaseId);
    return;
  }
  renewed(turn, asker, id, leaseId);
}

/**
 * Completes a lease renewal that had to wait for a log command to clear the lease's recorded remaining TTL (its
 * checkpoint). The renewal fails if the lease or this member's leadership has ended in the meantime.
 */
export function renewAfterCheckpoint(turn: MemberTurn, { asker, id, lease }: Wait): void {
  if (!isPrimary(turn)) turn.refuse(asker, id, "leaderChanged");
  else if (leaseOf(turn.store.leases, lease) === undefined) turn.refuse(asker, id, "leaseNotFound");
  else renewed(turn, asker, id, lease);
}

function renewed(turn: MemberTurn, asker: Asker, id: RequestId, leaseId: LeaseId): void {
  const { leases, revision } = turn.store;
  const lease = leaseOf(leases, leaseId)!;
  refresh(turn, lease);
  turn.note(note.leaseRenewed);
  turn.answer(asker, id, { kind: "leaseKeepAlive", revision, id: leaseId, ttlUs: lease.ttlUs });
}

/**
 * Retries the postponed lease renewals, because the leader may have taken over the leases, an expired lease may have
 * been revoked, or another member may have become leader.
 */
export function retryPostponed(turn: MemberTurn): void {
  const { raft, server } = turn.state;
  const leads = raft.leader !== null;
  for (const { id, asker, what, lease } of server.waits) {
    if (what !== "postponed" || (leads && (!isPrimary(turn) || hasExpired(turn, lease)))) continue;
    takeWait(turn, id);
    if (leads) renew(turn, asker, id, lease);
    else if (asker.kind === "member") turn.refuse(asker, id, "leaderChanged");
    else askAboutLease(turn, asker, id, { kind: "leaseKeepAlive", id: lease });
  }
}
