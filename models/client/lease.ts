import type { Micros } from "../kernel/index.ts";
import type { ErrorCode, Key, LeaseGrantRequest, LeaseId, StoreResponse } from "../store/types.ts";
import { expectKind, finish, goBack, goOn, isRead, type Memo } from "./calls.ts";
import { hintedEndpoint, nextEndpoint, reachableEndpoint } from "./endpoints.ts";
import { nextLeaseId } from "./lease-id.ts";
import { note } from "./notes.ts";
import { backoffOf, EXPIRE_TIMER, RENEW_TIMER, setJittered } from "./timers.ts";
import type { ClientTurn, SessionDraft } from "./turn.ts";
import type { ClientConfig, HeldLease } from "./types.ts";

/** Requests a lease, as the first step of work that needs one. */
export function grant(turn: ClientTurn, session: SessionDraft, ttlUs: Micros): void {
  const call = grantCall(turn, ttlUs);
  goOn(turn, session, "grant", { lease: call.id }, call);
}

/**
 * Requests a lease with a new id after a backoff. The previous lease may have been granted, but is never used and
 * expires.
 */
export function grantAnother(turn: ClientTurn, session: SessionDraft, ttlUs: Micros): void {
  const call = grantCall(turn, ttlUs);
  goBack(turn, session, "grant", { lease: call.id }, call);
}

function grantCall({ state }: ClientTurn, ttlUs: Micros): LeaseGrantRequest {
  const id = nextLeaseId(state);
  state.leases++;
  return { kind: "leaseGrant", id, ttlUs };
}

/**
 * Returns the local time until which a lease is guaranteed not to expire. The leader counts the TTL from when it
 * receives the request, which is never before `sentAt`. However, the leader's clock may run faster than the client's,
 * so the TTL is reduced by the drift bound.
 */
export function certainUntil(config: ClientConfig, sentAt: Micros, ttlUs: Micros): Micros {
  return sentAt + Math.floor(ttlUs / config.clockDriftBound);
}

/** Stores a newly granted lease in the session, and starts renewing it in the background until `keepUntil`. */
export function takeLease(turn: ClientTurn, session: SessionDraft, answer: StoreResponse, keepUntil: Micros): void {
  const { config } = turn.state;
  const { id, ttlUs } = expectKind(answer, "leaseGrant");
  const validUntil = certainUntil(config, session.attempt!.sentAt, ttlUs);
  turn.note(note.leaseGranted);
  turn.setTimer(RENEW_TIMER + session.index, renewalInterval(ttlUs));
  const { endpoint } = session;
  session.lease = { id, ttlUs, validUntil, holds: null, renewal: null, keepUntil, endpoint, failures: 0 };
}

/** Returns the time between two renewals of a lease: a third of its TTL (etcd, clientv3, lessor.recvKeepAlive). */
function renewalInterval(ttlUs: Micros): Micros {
  return Math.max(1, Math.floor(ttlUs / 3));
}

/**
 * Records that the session holds the lock `name`, and sets a timer for the time from which its lease may have expired.
 */
export function holdByLease(turn: ClientTurn, session: SessionDraft, lease: HeldLease, name: Key): void {
  turn.setTimer(EXPIRE_TIMER + session.index, lease.validUntil - turn.now);
  session.lease = { ...lease, holds: name };
}

/** Stops renewing the session's lease and forgets it, along with any lock held through it. */
export function dropLease(turn: ClientTurn, session: SessionDraft): void {
  if (session.lease === null) return;
  turn.cancelTimer(RENEW_TIMER + session.index);
  if (session.lease.holds !== null) turn.cancelTimer(EXPIRE_TIMER + session.index);
  session.lease = null;
}

/** Handles the renewal timer: the lease is due for renewal, or the last renewal got no response. */
export function renewalDue(turn: ClientTurn, session: SessionDraft): void {
  const { lease } = session;
  if (lease === null) return;
  const { config } = turn.state;
  const unanswered = lease.renewal !== null;
  if (unanswered) turn.note(note.leaseRenewalFailed);
  if (turn.now >= lease.keepUntil) {
    turn.note(note.leaseLeft);
    if (unanswered) session.lease = { ...lease, renewal: null };
    return;
  }
  const next = unanswered ? nextEndpoint(config, lease.endpoint) : lease.endpoint;
  const endpoint = reachableEndpoint(turn.state, next, turn.now);
  const to = config.endpoints[endpoint]!;
  const id = turn.newId();
  const request = { kind: "leaseKeepAlive", id: lease.id } as const;
  turn.send(to, { kind: "call", id, request });
  turn.setTimer(RENEW_TIMER + session.index, Math.min(config.requestTimeoutUs, renewalInterval(lease.ttlUs)));
  const renewal = { id, endpoint: to, request, sentAt: turn.now };
  session.lease = { ...lease, renewal, endpoint, failures: unanswered ? lease.failures + 1 : lease.failures };
}

/** Handles a member's response to the lease renewal in flight. */
export function renewalAnswered(turn: ClientTurn, session: SessionDraft, answer: StoreResponse): void {
  if (answer.kind === "error") {
    renewalFailed(turn, session, answer.code, answer.leaderHint);
    return;
  }
  const lease = session.lease!;
  const { ttlUs } = expectKind(answer, "leaseKeepAlive");
  const certain = certainUntil(turn.state.config, lease.renewal!.sentAt, ttlUs);
  const validUntil = Math.max(lease.validUntil, certain);
  turn.note(note.leaseRenewed);
  turn.setTimer(RENEW_TIMER + session.index, renewalInterval(ttlUs));
  if (lease.holds !== null) turn.setTimer(EXPIRE_TIMER + session.index, validUntil - turn.now);
  session.lease = { ...lease, ttlUs, validUntil, renewal: null, failures: 0 };
}

/** Handles a failed lease renewal: the session soon retries at another member, unless the lease no longer exists. */
export function renewalFailed(
  turn: ClientTurn,
  session: SessionDraft,
  code: ErrorCode,
  leaderHint: string | null,
): void {
  turn.note(note.leaseRenewalFailed);
  if (code === "leaseNotFound") {
    loseLease(turn, session, code);
    return;
  }
  const { config } = turn.state;
  const lease = session.lease!;
  const failures = lease.failures + 1;
  const wait = Math.min(backoffOf(config, failures), renewalInterval(lease.ttlUs));
  setJittered(turn, RENEW_TIMER + session.index, wait);
  const endpoint = hintedEndpoint(config, lease.endpoint, leaderHint);
  session.lease = { ...lease, renewal: null, endpoint, failures };
}

/** Makes every session give up its lock if the lease behind that lock may have expired. */
export function loseUncertainLeases(turn: ClientTurn): void {
  for (const { index, lease } of turn.state.sessions)
    if (lease !== null && lease.holds !== null && turn.now >= lease.validUntil)
      loseLease(turn, turn.session(index), null);
}

/** Drops a lease that has expired or may have expired, and immediately ends the work that depends on it. */
export function loseLease(turn: ClientTurn, session: SessionDraft, code: ErrorCode | null): void {
  const { work, attempt, lease } = session;
  turn.note(note.leaseLost);
  if (lease !== null && lease.holds !== null) turn.note(note.lockLost);
  dropLease(turn, session);
  if (work === null) return;
  const doubtful = work.doubtful || (attempt !== null && !isRead(attempt.request));
  finish(turn, session, doubtful ? "unknown" : "failed", code, null, null);
}

/** Returns the id of a request's lease from `memo`, the values that the request carries from one step to the next. */
export function leaseIn(memo: Memo): LeaseId {
  return memo.lease as LeaseId;
}
