import type { Micros, ProcessId, RequestId } from "../kernel/index.ts";
import { sleepOf } from "../machinery/commands.ts";
import { behaviourOf, probeOutcome } from "./behaviours.ts";
import { note } from "./notes.ts";
import { dueAfter, type RuntimeTurn } from "./turn.ts";
import type { Behaviour, CriRequest, RuntimeContainer } from "./types.ts";

export type HookRequest = CriRequest & { readonly kind: "postStart" | "preStop" };

/**
 * Runs a lifecycle hook in a container, and responds when the hook ends. An HTTP hook is refused if the program does
 * not listen yet, and gets no answer if the program hangs.
 */
export function runHook(turn: RuntimeTurn, from: ProcessId, id: RequestId, request: HookRequest): void {
  const container = turn.container(request.containerId);
  if (container === null || container.state !== "running") {
    turn.refuse(from, id, "notFound", `container "${request.containerId}" is not running`);
    return;
  }
  const behaviour = behaviourOf(turn.config, container.image);
  const error = refusal(turn, behaviour, container, request);
  if (error !== null) {
    turn.note(note.hookFailed);
    turn.refuse(from, id, "unavailable", error);
    return;
  }
  turn.note(note.hookRuns);
  const hangs = request.command.length === 0 && listening(turn, behaviour, container) === "hangs";
  const dueNow = hangs ? 0 : dueAfter(turn.now, durationOf(behaviour, request));
  turn.defer(from, id, request, dueNow);
}

function listening(turn: RuntimeTurn, behaviour: Behaviour, container: RuntimeContainer) {
  return probeOutcome(behaviour, container, "liveness", turn.now);
}

function refusal(
  turn: RuntimeTurn,
  behaviour: Behaviour,
  container: RuntimeContainer,
  { command }: HookRequest,
): string | null {
  const [program] = command;
  if (program === undefined)
    return listening(turn, behaviour, container) === "failure" ? "connect: connection refused" : null;
  return behaviour.commandsFail ? `exec: "${program}": executable file not found in $PATH` : null;
}

/** Returns how long a hook takes: the duration that the scenario configures, or else as long as its command sleeps. */
function durationOf({ postStartUs, preStopUs }: Behaviour, { kind, command }: HookRequest): Micros {
  const stated = kind === "preStop" ? preStopUs : postStartUs;
  return stated > 0 ? stated : sleepOf(command);
}

/** Fails the hooks that are still running in a container that has exited. */
export function breakHooks(turn: RuntimeTurn, { id }: RuntimeContainer): void {
  const broken = turn.state.operations.filter(({ request }) => isHook(request) && request.containerId === id);
  if (broken.length === 0) return;
  turn.state.operations = turn.state.operations.filter((operation) => !broken.includes(operation));
  for (const operation of broken)
    turn.refuse(operation.from, operation.id, "unavailable", "command terminated with exit code 137");
}

function isHook(request: CriRequest): request is HookRequest {
  return request.kind === "postStart" || request.kind === "preStop";
}
