import { type Input, type ProcessId, type RequestId, type Step, unreachable } from "../kernel/index.ts";
import type { StoreMessage } from "../store/types.ts";
import { RECONNECT_US } from "./endpoints.ts";
import { loseUncertainLeases, renewalAnswered, renewalDue, renewalFailed } from "./lease.ts";
import { note } from "./notes.ts";
import { beginNext, callAnswered, connectionRefused, connectionReset, enqueueWork, workTimeout } from "./session.ts";
import { EXPIRE_TIMER, RENEW_TIMER, WATCH_END_TIMER, WATCH_TIMER, WORK_TIMER } from "./timers.ts";
import { ClientTurn } from "./turn.ts";
import type { ClientRequest, ClientState, ClientTypes } from "./types.ts";
import { beginWatch, onWatchTimer, streamRefused, streamsReset, watchOver, watchResponse } from "./watch.ts";

type Answer = Extract<StoreMessage, { readonly kind: "answer" }>;

/**
 * Processes one input. Beforehand, sessions give up locks whose lease may have expired. Afterwards, idle sessions start
 * their queued work.
 */
export function step(state: ClientState, input: Input<ClientTypes>): Step<ClientTypes> {
  const turn = new ClientTurn(input, state);
  loseUncertainLeases(turn);
  take(turn, input);
  beginWaiting(turn);
  return turn.end();
}

function take(turn: ClientTurn, input: Input<ClientTypes>): void {
  switch (input.kind) {
    case "receive":
      receive(turn, input.from, input.message);
      return;
    case "timer":
      timerFired(turn, input.name);
      return;
    case "request":
      request(turn, input.id, input.body);
      return;
    default:
      unreachable(input);
  }
}

function receive(turn: ClientTurn, from: ProcessId, message: StoreMessage): void {
  switch (message.kind) {
    case "answer":
      receiveAnswer(turn, message);
      return;
    case "watchResponse":
      turn.see(message.revision);
      watchResponse(turn, from, message);
      return;
    case "connectionRefused":
      refused(turn, from, message.id);
      return;
    case "connectionReset":
      reset(turn, from);
  }
}

/**
 * Routes a response to the call or lease renewal with the same id. If the client has already abandoned that call, the
 * response is too late to be used.
 */
function receiveAnswer(turn: ClientTurn, { id, response }: Answer): void {
  if (response.kind !== "error") turn.see(response.revision);
  const caller = turn.sessionWith(({ attempt }) => attempt !== null && attempt.id === id);
  if (caller !== undefined) {
    callAnswered(turn, caller, response);
    return;
  }
  const renewer = turn.sessionWith(({ lease }) => lease !== null && lease.renewal?.id === id);
  if (renewer === undefined) turn.note(note.callLateAnswer);
  else renewalAnswered(turn, renewer, response);
}

/**
 * Handles a connection that was refused because the member `from` is not running. `id` identifies the call, lease
 * renewal or watch stream that was sent there.
 */
function refused(turn: ClientTurn, from: ProcessId, id: string): void {
  const { endpoints } = turn.state.config;
  turn.state.refusedUntil = turn.state.refusedUntil.map((until, endpoint) =>
    endpoints[endpoint] === from ? turn.now + RECONNECT_US : until,
  );
  const caller = turn.sessionWith(({ attempt }) => attempt !== null && attempt.id === id);
  if (caller !== undefined) {
    connectionRefused(turn, caller);
    return;
  }
  const renewer = turn.sessionWith(({ lease }) => lease !== null && lease.renewal?.id === id);
  if (renewer === undefined) streamRefused(turn, id);
  else renewalFailed(turn, renewer, "noConnection", null);
}

/**
 * Handles the end of a member's process, which resets all calls, lease renewals and watch streams in flight to that
 * member.
 */
function reset(turn: ClientTurn, from: ProcessId): void {
  for (const { index, attempt } of turn.state.sessions) {
    if (attempt?.endpoint === from) connectionReset(turn, turn.session(index));
    if (turn.state.sessions[index]!.lease?.renewal?.endpoint === from)
      renewalFailed(turn, turn.session(index), "noConnection", null);
  }
  streamsReset(turn, from);
}

function timerFired(turn: ClientTurn, name: string): void {
  const end = name.indexOf("/") + 1;
  const whose = name.slice(end);
  switch (name.slice(0, end)) {
    case WORK_TIMER:
      workTimeout(turn, turn.session(Number(whose)));
      return;
    case RENEW_TIMER:
      renewalDue(turn, turn.session(Number(whose)));
      return;
    case EXPIRE_TIMER:
      // The step has already let go of what was held by a lease that may have expired.
      return;
    case WATCH_TIMER:
      onWatchTimer(turn, whose);
      return;
    case WATCH_END_TIMER:
      watchOver(turn, whose);
  }
}

function request(turn: ClientTurn, id: RequestId, body: ClientRequest): void {
  const { length } = turn.state.sessions;
  const index = ((body.session % length) + length) % length;
  if (body.kind === "watch") beginWatch(turn, index, id, body);
  else enqueueWork(turn, turn.session(index), id, body);
}

function beginWaiting(turn: ClientTurn): void {
  for (const { index, work, queue } of turn.state.sessions)
    if (work === null && queue.length > 0) beginNext(turn, turn.session(index));
}
