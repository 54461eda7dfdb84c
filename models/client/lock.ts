import type { Draft } from "../kernel/index.ts";
import type { ErrorCode, Key, LeaseId, RangeResponse, StoreResponse } from "../store/types.ts";
import { endFailed, endGaveUp, expectKind, finish, goBack, goOn, hold, later } from "./calls.ts";
import { dropLease, grant, grantAnother, holdByLease, leaseIn, loseLease, takeLease } from "./lease.ts";
import { note } from "./notes.ts";
import type { Recipe, WorkOf } from "./recipe.ts";
import { createdAt, oldest, put, rangeUnder, writeIf } from "./requests.ts";
import { NEVER } from "./timers.ts";
import type { ClientTurn, SessionDraft } from "./turn.ts";
import type { ClientResponse } from "./types.ts";

type Lock = Draft<WorkOf<"lock">>;

/**
 * Acquires, holds and releases a lock (etcd, clientv3/concurrency, Mutex and Election). Each contender creates a key on
 * its own lease; the oldest key holds the lock for as long as its lease is guaranteed not to expire. The other
 * contenders poll with a backoff, whereas etcd's client watches for the older keys to be deleted.
 *
 * The steps: `grant` requests the lease; `enter` creates the key; `look` checks whose key is the oldest; then
 * `proclaim`, `hold` and `release`.
 */
export const lock: Recipe<WorkOf<"lock">> = {
  begin: (turn, session, { request }) => grant(turn, session, request.ttlUs),
  answered(turn, session, work, answer) {
    switch (work.step) {
      case "grant":
        takeLease(turn, session, answer, NEVER);
        work.doubtful = false;
        enter(turn, session, work);
        return;
      case "enter":
        // If the key is there already, an earlier attempt of this work has created it: nobody else has the lease.
        expectKind(answer, "txn");
        work.doubtful = false;
        goOn(turn, session, "look", work.memo, rangeUnder(work.request.name));
        return;
      case "look":
        look(turn, session, work, expectKind(answer, "range"));
        return;
      case "proclaim":
        proclaimed(turn, session, work, expectKind(answer, "txn").succeeded);
        return;
      default:
        released(turn, session, work, answer);
    }
  },
  unknown(turn, session, work) {
    work.doubtful = true;
    switch (work.step) {
      case "grant":
        grantAnother(turn, session, work.request.ttlUs);
        return;
      case "proclaim":
        hold(turn, session, work.request.holdUs);
        return;
      default:
        // The call may happen twice: it creates the key only if there is none.
        later(turn, session);
    }
  },
  failed(turn, session, work, error) {
    if (work.step === "grant" && error.code === "leaseExists") {
      turn.note(note.leaseIdTaken);
      grantAnother(turn, session, work.request.ttlUs);
    } else if (work.step === "grant") endFailed(turn, session, work, error);
    // The lease to be revoked has expired, or an attempt that had no answer has revoked it.
    else if (work.step === "release") released(turn, session, work, error);
    else if (error.code === "leaseNotFound") loseLease(turn, session, error.code);
    else release(turn, session, work, "failed", error.code);
  },
  gaveUp(turn, session, work, code) {
    if (work.step === "grant") endGaveUp(turn, session, work, code);
    else if (work.step === "release") finish(turn, session, "unknown", code, null, null);
    else release(turn, session, work, "failed", code);
  },
  held: (turn, session, work) => release(turn, session, work, "ok", null),
};

/**
 * Makes a session compete for a lock, by creating its own key under the lock's name, attached to its lease, unless that
 * key already exists.
 */
function enter(turn: ClientTurn, session: SessionDraft, work: Lock): void {
  const lease = leaseIn(work.memo);
  const key = keyOf(work, lease);
  goOn(turn, session, "enter", work.memo, writeIf([createdAt(key, 0)], [put(key, "", lease)]));
}

/** Checks the contenders' keys to see whether this session has acquired the lock. The oldest key holds the lock. */
function look(turn: ClientTurn, session: SessionDraft, work: Lock, { kvs }: RangeResponse): void {
  const { name, proclaim, holdUs } = work.request;
  const { lease } = session;
  const key = keyOf(work, leaseIn(work.memo));
  const mine = kvs.find((kv) => kv.key === key);
  if (mine === undefined || lease === null) {
    turn.note(note.lockKeyGone);
    release(turn, session, work, "failed", null);
    return;
  }
  if (oldest(kvs) !== mine) {
    turn.note(note.lockWaits);
    goBack(turn, session, "look", work.memo, rangeUnder(name));
    return;
  }
  if (turn.now >= lease.validUntil) {
    turn.note(note.lockNotCertain);
    goBack(turn, session, "look", work.memo, rangeUnder(name));
    return;
  }
  turn.note(note.lockAcquired);
  holdByLease(turn, session, lease, name);
  work.memo = { ...work.memo, created: mine.createRevision };
  if (proclaim === null) {
    hold(turn, session, holdUs);
    return;
  }
  const call = writeIf([createdAt(key, mine.createRevision)], [put(key, proclaim, lease.id)]);
  goOn(turn, session, "proclaim", work.memo, call);
}

/**
 * Handles the result of the transaction that writes the lock holder's value (etcd, concurrency.Election.Proclaim). The
 * transaction fails if the holder's key was deleted or recreated.
 */
function proclaimed(turn: ClientTurn, session: SessionDraft, work: Lock, succeeded: boolean): void {
  turn.note(succeeded ? note.lockProclaimed : note.lockKeyGone);
  if (succeeded) hold(turn, session, work.request.holdUs);
  else release(turn, session, work, "failed", null);
}

/** Gives up the lock locally first, and then revokes the lease, which deletes the lock's key from the store. */
function release(
  turn: ClientTurn,
  session: SessionDraft,
  work: Lock,
  outcome: "ok" | "failed",
  code: ErrorCode | null,
): void {
  if (session.lease !== null && session.lease.holds !== null) turn.note(note.lockReleased);
  dropLease(turn, session);
  const memo = { ...work.memo, outcome, code: code ?? "" };
  goOn(turn, session, "release", memo, { kind: "leaseRevoke", id: leaseIn(memo) });
}

function released(
  turn: ClientTurn,
  session: SessionDraft,
  { memo, doubtful }: Lock,
  answer: StoreResponse | null,
): void {
  const outcome = doubtful ? "unknown" : (memo.outcome as ClientResponse["outcome"]);
  const code = memo.code === "" ? null : (memo.code as ErrorCode);
  finish(turn, session, outcome, code, memo.created ?? null, answer);
}

function keyOf({ request }: Lock, lease: LeaseId): Key {
  return `${request.name}/${lease}`;
}
