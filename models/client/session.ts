import type { Note, RequestId } from "../kernel/index.ts";
import { type ErrorResponse, OUTCOME_UNKNOWN, type StoreResponse } from "../store/types.ts";
import { boundTo, EMPTY_MEMO, isRepeatable, later, repeat, send, workOf } from "./calls.ts";
import { hintedEndpoint, nextEndpoint, reachableEndpoint } from "./endpoints.ts";
import { note } from "./notes.ts";
import type { WorkRequest } from "./recipe.ts";
import { recipeOf } from "./recipes.ts";
import type { ClientTurn, SessionDraft } from "./turn.ts";

/** Adds work to the session's queue. */
export function enqueueWork(turn: ClientTurn, session: SessionDraft, id: RequestId, request: WorkRequest): void {
  if (session.work !== null) turn.note(note.workQueued);
  session.queue = [...session.queue, { id, request }];
}

/**
 * Starts the next request in a client session's queue if the session is idle. If that request finishes immediately,
 * starts the one after it, and so on.
 */
export function beginNext(turn: ClientTurn, session: SessionDraft): void {
  while (session.work === null && session.queue.length > 0) {
    const { id, request } = session.queue[0]!;
    const work = {
      id,
      request,
      step: "",
      call: null,
      attempts: 0,
      failures: 0,
      code: null,
      memo: EMPTY_MEMO,
      doubtful: false,
    };
    session.work = work;
    session.queue = session.queue.slice(1);
    recipeOf(work).begin(turn, session, work);
  }
}

/** Handles a member's response to the session's call. */
export function callAnswered(turn: ClientTurn, session: SessionDraft, answer: StoreResponse): void {
  const work = workOf(session);
  if (answer.kind !== "error") recipeOf(work).answered(turn, session, work, answer);
  else if (OUTCOME_UNKNOWN.includes(answer.code)) outcomeUnknown(turn, session, answer);
  else if (answer.code === "noLeader") noLeader(turn, session, answer);
  else {
    if (answer.code === "notLeader") followHint(turn, session, answer);
    recipeOf(work).failed(turn, session, work, answer);
  }
}

/**
 * Handles a `noLeader` error. The call had no effect, so the session retries it, whatever its kind. In etcd the member
 * holds the call until it has a leader, and fails it with DeadlineExceeded if that takes too long; clientv3 retries
 * every call that fails this way.
 */
function noLeader(turn: ClientTurn, session: SessionDraft, error: ErrorResponse): void {
  turn.note(note.callRefused);
  followHint(turn, session, error);
  workOf(session).code = error.code;
  later(turn, session);
}

/** Directs the session's next call to the leader named in the error, or else to the next member. */
function followHint(turn: ClientTurn, session: SessionDraft, { leaderHint }: ErrorResponse): void {
  const { config } = turn.state;
  const hinted = hintedEndpoint(config, session.endpoint, leaderHint);
  const followed = config.endpoints[hinted] === leaderHint;
  moveTo(turn, session, hinted, followed ? note.callHintFollowed : note.callEndpointSwitched);
}

/**
 * Handles a refused connection: the member is not running, so the call was never sent. The session immediately tries
 * another member, as gRPC picks only connected members. If none is connected, it retries the call, whatever its kind
 * ("there is no connection available").
 */
export function connectionRefused(turn: ClientTurn, session: SessionDraft): void {
  const work = workOf(session);
  work.code = "noConnection";
  turn.note(note.callConnectionRefused);
  if (boundTo(work) !== null) {
    repeat(turn, session);
    return;
  }
  const { state, now } = turn;
  const next = reachableEndpoint(state, nextEndpoint(state.config, session.endpoint), now);
  moveTo(turn, session, next, note.callEndpointSwitched);
  if (state.refusedUntil[next]! <= now) send(turn, session);
  else repeat(turn, session);
}

/**
 * Handles the member's process ending during the call, which leaves the outcome unknown. clientv3 gets "Unavailable"
 * immediately in this case.
 */
export function connectionReset(turn: ClientTurn, session: SessionDraft): void {
  turn.note(note.callConnectionReset);
  outcomeUnknown(turn, session, null);
}

/**
 * Handles a store call whose outcome is unknown. A call that is safe to repeat is retried at the next member. Any other
 * call goes to the `unknown` callback of the request's implementation (its recipe), which decides how to continue.
 */
function outcomeUnknown(turn: ClientTurn, session: SessionDraft, error: ErrorResponse | null): void {
  moveTo(turn, session, nextEndpoint(turn.state.config, session.endpoint), note.callEndpointSwitched);
  const work = workOf(session);
  work.code = error === null ? null : error.code;
  if (isRepeatable(work.call!)) {
    repeat(turn, session);
    return;
  }
  turn.note(note.callOutcomeUnknown);
  recipeOf(work).unknown(turn, session, work, error);
}

/** Directs the session's next call to `endpoint`, unless the work is bound to a single member. */
function moveTo(turn: ClientTurn, session: SessionDraft, endpoint: number, noted: Note): void {
  if (boundTo(workOf(session)) !== null || endpoint === session.endpoint) return;
  turn.note(noted);
  session.endpoint = endpoint;
}

/**
 * Handles the session's work timer: the call has timed out, the backoff has elapsed, or the session has held its lock
 * or lease for the requested time.
 */
export function workTimeout(turn: ClientTurn, session: SessionDraft): void {
  const { work, attempt } = session;
  if (work === null) return;
  if (attempt !== null) {
    turn.note(note.callTimedOut);
    outcomeUnknown(turn, session, null);
  } else if (work.call === null) recipeOf(work).held(turn, session, work);
  else if (work.attempts >= turn.state.config.attemptsMax) {
    turn.note(note.workGaveUp);
    recipeOf(work).gaveUp(turn, session, work, work.code);
  } else {
    turn.note(note.callRetried);
    send(turn, session);
  }
}
