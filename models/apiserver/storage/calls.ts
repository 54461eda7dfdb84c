import { type Micros, mapDelete, mapEach, mapGet, mapSet, type ProcessId } from "../../kernel/index.ts";
import type { ErrorCode, ErrorResponse, StoreRequest, StoreResponse } from "../../store/types.ts";
import { note } from "../notes.ts";
import type { FlightDraft, ServerTurn } from "../turn.ts";
import type { Stage, StoreCall } from "../types.ts";

/**
 * The store's response to a call, or null if none arrived in time, so that the call may or may not have taken effect.
 */
export type CallOutcome = StoreResponse | null;

/**
 * Sends a store call on behalf of an API request, which then waits in `stage` for the response. Always returns null,
 * which means that the request has no next step for now.
 */
export function askStore(turn: ServerTurn, flight: FlightDraft, stage: Stage, request: StoreRequest): null {
  flight.stage = stage;
  turn.keep(flight);
  callStore(turn, "flight", flight.id, request);
  return null;
}

/**
 * Sends a request to the etcd member that the API server currently uses. `kind` and `owner` identify the part of the
 * server that waits for the response.
 */
export function callStore(turn: ServerTurn, kind: StoreCall["kind"], owner: string, request: StoreRequest): void {
  send(turn, kind, owner, request, 0);
}

function send(turn: ServerTurn, kind: StoreCall["kind"], owner: string, request: StoreRequest, refusals: number): void {
  const id = turn.newId();
  const endpoint = turn.state.config.stores[turn.state.endpoint]!;
  const deadline = turn.now + turn.state.config.storeTimeoutUs;
  turn.state.calls = mapSet(turn.state.calls, id, {
    id,
    kind,
    owner,
    endpoint,
    request,
    resumeAt: 0,
    deadline,
    refusals,
  });
  turn.send(endpoint, { kind: "call", id, request });
  turn.wakeBy(deadline);
}

/**
 * Handles a store member's response to a call, and returns the call if its owner must be told. Returns null if nobody
 * waits for the response, or if the call is retried because it has certainly not taken effect or is safe to repeat
 * (clientv3, retry_interceptor.go).
 */
export function callAnswered(turn: ServerTurn, id: string, response: StoreResponse): StoreCall | null {
  const call = mapGet(turn.state.calls, id);
  if (call === undefined || call.resumeAt !== 0) return null;
  turn.state.calls = mapDelete(turn.state.calls, id);
  if (response.kind !== "error") return call;
  return isRepeatable(call.request, response.code) && repeat(turn, call, response) ? null : call;
}

/**
 * Handles a refused connection: the store member is not running, so the call has had no effect, and is retried at
 * another member. Returns the call if it was refused too often, and null otherwise.
 */
export function callRefused(turn: ServerTurn, id: string): StoreCall | null {
  const call = mapGet(turn.state.calls, id);
  if (call === undefined || call.resumeAt !== 0) return null;
  turn.state.calls = mapDelete(turn.state.calls, id);
  turn.note(note.storeNotConnected);
  return repeat(turn, call, NO_CONNECTION) ? null : call;
}

/** The outcome of a call that no member accepts. */
export const NO_CONNECTION: ErrorResponse = Object.freeze({ kind: "error", code: "noConnection", leaderHint: null });

/**
 * Handles the connection reset when a store member stops. Pending reads are retried at another member. Returns the
 * other pending calls, whose outcome is unknown (clientv3, retry_interceptor.go: "Unavailable").
 */
export function callsReset(turn: ServerTurn, member: ProcessId): readonly StoreCall[] {
  const broken: StoreCall[] = [];
  mapEach(turn.state.calls, "", null, (call) => {
    if (call.endpoint === member && call.resumeAt === 0) broken.push(call);
  });
  moveOn(turn, member, null);
  for (const { id } of broken) turn.state.calls = mapDelete(turn.state.calls, id);
  return withoutOutcome(turn, broken);
}

/** Retries the reads among calls that got no response, and returns the other calls, whose outcome is unknown. */
function withoutOutcome(turn: ServerTurn, calls: readonly StoreCall[]): readonly StoreCall[] {
  const lost: StoreCall[] = [];
  for (const call of calls) {
    if (call.request.kind === "range" && repeat(turn, call, null)) continue;
    moveOn(turn, call.endpoint, null);
    turn.note(note.storeOutcomeUnknown);
    lost.push(call);
  }
  return lost;
}

function isRepeatable(request: StoreRequest, code: ErrorCode): boolean {
  switch (code) {
    case "noLeader":
    case "notLeader":
    case "tooManyRequests":
      return true;
    case "leaderChanged":
    case "timeout":
      return request.kind === "range";
    default:
      return false;
  }
}

/**
 * Retries a call after a backoff, at the leader that the error names or else at the next member. Returns false if the
 * call was refused too often.
 */
function repeat(turn: ServerTurn, call: StoreCall, error: ErrorResponse | null): boolean {
  const { config } = turn.state;
  if (call.refusals >= 2 * config.stores.length + 2) {
    turn.note(note.storeUnavailable);
    return false;
  }
  turn.note(error === null || call.request.kind === "range" ? note.storeReadRetried : note.storeRefused);
  moveOn(turn, call.endpoint, error?.leaderHint ?? null);
  const resumeAt = turn.now + config.storeBackoffUs * 2 ** Math.min(call.refusals, 5);
  turn.state.calls = mapSet(turn.state.calls, call.id, {
    id: call.id,
    kind: call.kind,
    owner: call.owner,
    endpoint: call.endpoint,
    request: call.request,
    resumeAt,
    deadline: call.deadline,
    refusals: call.refusals + 1,
  });
  turn.wakeBy(resumeAt);
  return true;
}

/**
 * Fails over from the store member `from` to the hinted member or the next one, unless the server has already switched
 * away from `from`.
 */
export function moveOn(turn: ServerTurn, from: ProcessId, hint: ProcessId | null): void {
  const { stores } = turn.state.config;
  if (stores[turn.state.endpoint] !== from) return;
  const hinted = hint === null ? -1 : stores.indexOf(hint);
  turn.state.endpoint = hinted >= 0 ? hinted : (turn.state.endpoint + 1) % stores.length;
}

/** Sends the calls whose backoff is over. Returns the calls that have timed out, whose outcome is unknown. */
export function callsDue(turn: ServerTurn): readonly StoreCall[] {
  const unanswered: StoreCall[] = [];
  const due: StoreCall[] = [];
  mapEach(turn.state.calls, "", null, (call) => {
    if ((call.resumeAt === 0 ? call.deadline : call.resumeAt) <= turn.now) due.push(call);
  });
  for (const call of due) {
    turn.state.calls = mapDelete(turn.state.calls, call.id);
    if (call.resumeAt !== 0) send(turn, call.kind, call.owner, call.request, call.refusals);
    else unanswered.push(call);
  }
  return withoutOutcome(turn, unanswered);
}

/** Returns the earliest time at which a store call must be retried or times out. */
export function nextCallDue(turn: ServerTurn): Micros {
  let next = Number.MAX_SAFE_INTEGER;
  mapEach(turn.state.calls, "", null, (call) => {
    next = Math.min(next, call.resumeAt === 0 ? call.deadline : call.resumeAt);
  });
  return next;
}

/** Forgets the pending store calls of an API request that has ended. `owner` is the request's id. */
export function forgetCalls(turn: ServerTurn, owner: string): void {
  const ids: string[] = [];
  mapEach(turn.state.calls, "", null, (call) => {
    if (call.kind === "flight" && call.owner === owner) ids.push(call.id);
  });
  for (const id of ids) turn.state.calls = mapDelete(turn.state.calls, id);
}
