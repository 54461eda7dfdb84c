import type { Draft } from "../kernel/index.ts";
import { endGaveUp, finish, goOn, hold } from "./calls.ts";
import { dropLease, grant, grantAnother, leaseIn, loseLease, takeLease } from "./lease.ts";
import { note } from "./notes.ts";
import type { Recipe, WorkOf } from "./recipe.ts";
import { put } from "./requests.ts";
import type { ClientTurn, SessionDraft } from "./turn.ts";

type LeaseHold = Draft<WorkOf<"leaseHold">>;

/** Asks for a lease, attaches keys to it, keeps it alive for a time, and then leaves it and its keys to expire. */
export const leaseHold: Recipe<WorkOf<"leaseHold">> = {
  begin: (turn, session, { request }) => grant(turn, session, request.ttlUs),
  answered(turn, session, work, answer) {
    if (work.step !== "grant") {
      putNext(turn, session, work, Number(work.memo.put) + 1);
      return;
    }
    takeLease(turn, session, answer, turn.now + work.request.keepUs);
    // An earlier grant may have happened, but nothing depends on that lease.
    work.doubtful = false;
    putNext(turn, session, work, 0);
  },
  unknown(turn, session, work) {
    work.doubtful = true;
    if (work.step === "grant") grantAnother(turn, session, work.request.ttlUs);
    else putNext(turn, session, work, Number(work.memo.put) + 1);
  },
  failed(turn, session, work, error) {
    if (error.code === "leaseExists") {
      turn.note(note.leaseIdTaken);
      grantAnother(turn, session, work.request.ttlUs);
    } else if (error.code === "leaseNotFound") loseLease(turn, session, error.code);
    else {
      dropLease(turn, session);
      finish(turn, session, work.doubtful ? "unknown" : "failed", error.code, null, error);
    }
  },
  gaveUp(turn, session, work, code) {
    dropLease(turn, session);
    endGaveUp(turn, session, work, code);
  },
  held: leave,
};

/**
 * Writes the n-th key of a `leaseHold` request, attached to the session's lease. After the last key, the session keeps
 * the lease alive for the requested time.
 */
function putNext(turn: ClientTurn, session: SessionDraft, work: LeaseHold, n: number): void {
  const { keys } = work.request;
  const lease = leaseIn(work.memo);
  if (n < keys.length) {
    goOn(turn, session, "put", { lease, put: n }, put(keys[n]!, String(lease), lease));
    return;
  }
  const left = session.lease!.keepUntil - turn.now;
  if (left <= 0) leave(turn, session, work);
  else hold(turn, session, left);
}

function leave(turn: ClientTurn, session: SessionDraft, work: LeaseHold): void {
  turn.note(note.leaseLeft);
  dropLease(turn, session);
  finish(turn, session, work.doubtful ? "unknown" : "ok", null, leaseIn(work.memo), null);
}
