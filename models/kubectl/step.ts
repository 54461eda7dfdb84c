import type { BootReading, Input, Micros, RequestId, Step } from "../kernel/index.ts";
import type { ApiResponse } from "../machinery/api.ts";
import { Api } from "../machinery/client/api.ts";
import { failureOf } from "../machinery/status.ts";
import { rulesOf } from "./commands.ts";
import { note } from "./notes.ts";
import { isTransient, type Outcome } from "./outcome.ts";
import { isPrinted } from "./raw.ts";
import { KubectlTurn } from "./turn.ts";
import type { Command, KubectlConfig, KubectlState, KubectlTypes, Session, Work } from "./types.ts";

/** The name of kubectl's only timer, which fires when the next waiting session may continue. */
const TIMER = "kubectl";

/** The request id of the command that applies `config.objects` at the first start. */
export const FIRST_OBJECTS: RequestId = "objects";

/**
 * Starts kubectl. A restart forgets all commands. The disk only records whether `config.objects` were applied, so that
 * they are applied only once.
 */
export function boot(
  durable: KubectlTypes["durable"],
  config: KubectlConfig,
  reading: BootReading,
): Step<KubectlTypes> {
  const idle: Session = { work: null, queue: [] };
  const turn = new KubectlTurn(reading, {
    kind: "kubectl",
    config,
    api: Api.boot(config.api, reading.now),
    sessions: Array.from({ length: config.sessions }, () => idle),
    wakeAt: 0,
  });
  if (!durable.started && config.objects.length > 0) {
    turn.persist({ kind: "started" }, true);
    enqueue(turn, 0, FIRST_OBJECTS, { kind: "apply", objects: config.objects });
  }
  advance(turn);
  return turn.end();
}

export function step(state: KubectlState, input: Input<KubectlTypes>): Step<KubectlTypes> {
  const turn = new KubectlTurn(input, state);
  if (input.kind === "receive" && isPrinted(input.message)) return turn.end();
  for (const { tag, response } of turn.api.take(input)?.answers ?? []) takeAnswer(turn, tag as number, response);
  if (input.kind === "timer" && input.name === TIMER) turn.state.wakeAt = 0;
  if (input.kind === "request") {
    const at = input.body.session % turn.state.sessions.length;
    if (turn.state.sessions[at]!.work !== null) turn.note(note.queued);
    enqueue(turn, at, input.id, input.body.command);
  }
  advance(turn);
  return turn.end();
}

function enqueue({ state }: KubectlTurn, at: number, id: RequestId, command: Command): void {
  const { work, queue } = state.sessions[at]!;
  state.sessions = state.sessions.with(at, { work, queue: [...queue, { id, command }] });
}

/**
 * Advances all of kubectl's sessions, each of which runs one command at a time. An idle session begins its next queued
 * command, and a session whose delay is over sends its request. Then sets the timer for the next delay that ends.
 */
function advance(turn: KubectlTurn): void {
  const { state } = turn;
  for (let at = 0; at < state.sessions.length; at++) {
    let session = state.sessions[at]!;
    while (session.work === null && session.queue.length > 0) session = beginNext(turn, session);
    if (session.work !== null && session.work.wakeAt > 0 && session.work.wakeAt <= turn.now) {
      turn.api.call(session.work.request, at);
      session = { ...session, work: { ...session.work, wakeAt: 0 } };
    }
    if (session !== state.sessions[at]) state.sessions = state.sessions.with(at, session);
  }
  const due = nextDue(state.sessions);
  if (due !== state.wakeAt && due !== 0) turn.setTimer(TIMER, Math.max(0, due - turn.now));
  state.wakeAt = due;
}

function beginNext(turn: KubectlTurn, { queue }: Session): Session {
  const { id, command } = queue[0]!;
  const outcome = rulesOf(command).begin(command, turn);
  const work = outcome.kind === "ask" ? workOf(turn, id, command, outcome, turn.now) : finish(turn, id, outcome);
  return { work, queue: queue.slice(1) };
}

function takeAnswer(turn: KubectlTurn, at: number, response: ApiResponse | null): void {
  const { state } = turn;
  const { work, queue } = state.sessions[at]!;
  if (work === null || work.wakeAt > 0) return;
  const outcome = outcomeOf(turn, work, response);
  state.sessions = state.sessions.with(at, { work: next(turn, work, outcome, response === null), queue });
}

function outcomeOf(turn: KubectlTurn, work: Work, response: ApiResponse | null): Outcome {
  if (response === null) return { kind: "again", note: note.noAnswer };
  const outcome = rulesOf(work.command).answered(work.command, work, response, turn);
  // Retry only failures that the server reports. A drain that runs out of time fails by itself.
  const isServers = outcome.kind === "failed" && outcome.status === failureOf(response);
  if (!isServers || work.command.kind === "raw" || !isTransient(outcome.status)) return outcome;
  return { kind: "again", note: note.serverBusy };
}

/**
 * Applies an outcome to a running command, and returns the command's new state, or null if it has ended. `isUnanswered`
 * means that the last request got no response, and so may have taken effect.
 */
function next(turn: KubectlTurn, work: Work, outcome: Outcome, isUnanswered: boolean): Work | null {
  if (outcome.kind === "ask") return workOf(turn, work.id, work.command, outcome, work.startedAt);
  if (outcome.kind !== "again") return finish(turn, work.id, outcome);
  turn.note(outcome.note);
  if (work.attempts < turn.config.attemptsMax) {
    const wakeAt = turn.now + turn.config.retryUs;
    return { ...work, wakeAt, attempts: work.attempts + 1, doubtful: work.doubtful || isUnanswered };
  }
  turn.note(note.gaveUp);
  turn.reply(work.id, { kind: "gaveUp" });
  return null;
}

function finish(turn: KubectlTurn, id: RequestId, outcome: Outcome): null {
  if (outcome.kind === "failed") {
    turn.note(note.failed);
    turn.reply(id, { kind: "failed", status: outcome.status });
  } else turn.reply(id, { kind: "done" });
  return null;
}

function workOf(
  turn: KubectlTurn,
  id: RequestId,
  command: Command,
  { request, stage, afterUs }: Extract<Outcome, { readonly kind: "ask" }>,
  startedAt: Micros,
): Work {
  // `advance` sends the request at the end of the step if it is due by then; 0 would mean that it was sent already.
  const wakeAt = Math.max(1, turn.now + afterUs);
  return { id, command, stage, request, wakeAt, attempts: 1, startedAt, doubtful: false };
}

function nextDue(sessions: readonly Session[]): Micros {
  let due = 0;
  for (const { work } of sessions)
    if (work !== null && work.wakeAt > 0 && (due === 0 || work.wakeAt < due)) due = work.wakeAt;
  return due;
}
