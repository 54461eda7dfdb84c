import { assert, type Draft, type Micros, type ProcessId } from "../kernel/index.ts";
import type { ErrorCode, ErrorResponse, StoreRequest, StoreResponse, TxnOp } from "../store/types.ts";
import { reachableEndpoint } from "./endpoints.ts";
import { note } from "./notes.ts";
import { backoffOf, setJittered, WORK_TIMER } from "./timers.ts";
import type { ClientTurn, SessionDraft } from "./turn.ts";
import type { ClientResponse, Work } from "./types.ts";

export type Memo = Work["memo"];

export const EMPTY_MEMO: Memo = {};

/**
 * Returns the request, such as an increment or a lock, that a client session is currently carrying out, with its
 * progress. The session must not be idle.
 */
export function workOf({ index, work }: SessionDraft): Draft<Work> {
  assert(work !== null, `session ${index} has no work`);
  return work;
}

/**
 * Advances a session's multi-step request to `step`, and immediately sends that step's store call. `memo` holds the
 * values that later steps need.
 */
export function goOn(turn: ClientTurn, session: SessionDraft, step: string, memo: Memo, call: StoreRequest): void {
  const work = workOf(session);
  work.step = step;
  work.memo = memo;
  work.call = call;
  work.failures = 0;
  work.code = null;
  send(turn, session);
}

/**
 * Returns a session's multi-step request to an earlier `step`, for instance after a conflict, and sends that step's
 * store call after a backoff.
 */
export function goBack(turn: ClientTurn, session: SessionDraft, step: string, memo: Memo, call: StoreRequest): void {
  const work = workOf(session);
  work.step = step;
  work.memo = memo;
  work.call = call;
  later(turn, session);
}

/** Sends one attempt of the work's current call. Every attempt gets a new id. */
export function send(turn: ClientTurn, session: SessionDraft): void {
  const { config } = turn.state;
  const work = workOf(session);
  const request = work.call;
  assert(request !== null, `session ${session.index} has nothing to call`);
  const id = turn.newId();
  const bound = boundTo(work);
  if (bound === null) session.endpoint = reachableEndpoint(turn.state, session.endpoint, turn.now);
  const endpoint = bound ?? config.endpoints[session.endpoint]!;
  turn.send(endpoint, { kind: "call", id, request });
  turn.setTimer(WORK_TIMER + session.index, config.requestTimeoutUs);
  work.attempts++;
  session.attempt = { id, endpoint, request, sentAt: turn.now };
}

/**
 * Returns the etcd member to which a client request is pinned, or null if its calls may go to any member. Only a
 * request for a single call can be pinned.
 */
export function boundTo({ request }: Work): ProcessId | null {
  return request.kind === "call" ? request.endpoint : null;
}

/**
 * Retries the current call as etcd's client library does (clientv3, roundRobinQuorumBackoff): it backs off after every
 * n-th attempt, where n is a quorum of the endpoints, and otherwise retries immediately.
 */
export function repeat(turn: ClientTurn, session: SessionDraft): void {
  const { endpoints, backoffUs } = turn.state.config;
  const work = workOf(session);
  const quorum = Math.floor((boundTo(work) === null ? endpoints.length : 1) / 2) + 1;
  work.failures++;
  const us = work.failures % quorum === 0 ? backoffUs : 0;
  turn.setTimer(WORK_TIMER + session.index, Math.floor(us * 0.9), Math.floor(us * 1.1));
  session.attempt = null;
}

/** Retries the current call as an application would: after a backoff that grows with each consecutive failure. */
export function later(turn: ClientTurn, session: SessionDraft): void {
  const work = workOf(session);
  work.failures++;
  setJittered(turn, WORK_TIMER + session.index, backoffOf(turn.state.config, work.failures));
  session.attempt = null;
}

/**
 * Makes a session wait for `us` without sending a call, while it holds a lock or a lease. The session's request then
 * continues in the `held` callback of its implementation (its recipe).
 */
export function hold(turn: ClientTurn, session: SessionDraft, us: Micros): void {
  turn.setTimer(WORK_TIMER + session.index, us);
  const work = workOf(session);
  work.step = "hold";
  work.call = null;
  work.failures = 0;
  session.attempt = null;
}

/** Ends the session's work, and replies to the request that started it. */
export function finish(
  turn: ClientTurn,
  session: SessionDraft,
  outcome: ClientResponse["outcome"],
  code: ErrorCode | null,
  result: ClientResponse["result"],
  answer: StoreResponse | null,
): void {
  const { id } = workOf(session);
  if (outcome === "unknown") turn.note(note.workUnknown);
  // Where more work waits, its first call sets the timer.
  if (session.queue.length === 0) turn.cancelTimer(WORK_TIMER + session.index);
  turn.reply(id, { kind: "done", outcome, code, result, answer });
  session.work = null;
  session.attempt = null;
}

/** Ends the session's work with the outcome `ok`. */
export function succeed(
  turn: ClientTurn,
  session: SessionDraft,
  result: ClientResponse["result"],
  answer: StoreResponse | null,
): void {
  finish(turn, session, "ok", null, result, answer);
}

/** Ends the work after an error that a retry would not fix. */
export function endFailed(turn: ClientTurn, session: SessionDraft, work: Work, error: ErrorResponse): void {
  finish(turn, session, work.doubtful ? "unknown" : "failed", error.code, null, error);
}

/**
 * Ends the work with the outcome `unknown`, because the client cannot tell whether its write took effect. Read-only
 * work ends as `failed` instead.
 */
export function endUnknown(turn: ClientTurn, session: SessionDraft, work: Work, error: ErrorResponse | null): void {
  const outcome = work.doubtful || !isRead(work.call!) ? "unknown" : "failed";
  finish(turn, session, outcome, error === null ? null : error.code, null, error);
}

/** Ends the work because it has reached the maximum number of attempts. */
export function endGaveUp(turn: ClientTurn, session: SessionDraft, work: Work, code: ErrorCode | null): void {
  finish(turn, session, work.doubtful ? "unknown" : "failed", code, null, null);
}

/**
 * Throws an assertion error. Request kinds that hold neither a lock nor a lease use this function as their `held`
 * callback, which signals the end of the holding time and so must never be called for them.
 */
function holdsNothing(turn: ClientTurn, { index }: SessionDraft): void {
  assert(false, `session ${index} of ${turn.state.config.id} holds nothing`);
}

/** The callbacks of a kind of request that holds nothing, and that ends as soon as one of its calls does not succeed. */
export const RECIPE_DEFAULTS = { unknown: endUnknown, failed: endFailed, gaveUp: endGaveUp, held: holdsNothing };

/**
 * Asserts that the response has the given kind, and narrows its type. A response of another kind than the call's is a
 * bug in the member's model.
 */
export function expectKind<Kind extends StoreResponse["kind"]>(
  answer: StoreResponse,
  kind: Kind,
): Extract<StoreResponse, { readonly kind: Kind }> {
  assert(answer.kind === kind, `a ${kind} was answered by a ${answer.kind}`);
  return answer as Extract<StoreResponse, { readonly kind: Kind }>;
}

/**
 * Whether clientv3 retries a call after a member has answered that it is unavailable (retry.go, withRepeatablePolicy).
 * It retries reads and idempotent calls, but no transaction, not even a read-only one. A retried lease grant would
 * create another lease, because members choose the lease ids: see `grantAnother`.
 */
export function isRepeatable(request: StoreRequest): boolean {
  switch (request.kind) {
    case "range":
    case "leaseTimeToLive":
    case "leaseKeepAlive":
    case "leaseRevoke":
      return true;
    default:
      return false;
  }
}

/** Whether a call changes nothing. */
export function isRead(request: StoreRequest): boolean {
  switch (request.kind) {
    case "range":
    case "leaseTimeToLive":
      return true;
    case "txn":
      return request.success.every(isRange) && request.failure.every(isRange);
    default:
      return false;
  }
}

function isRange(op: TxnOp): boolean {
  return op.kind === "range";
}
