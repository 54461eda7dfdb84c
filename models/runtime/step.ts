import { type Input, ModelBug, type ProcessId, type RequestId, type Step, unreachable } from "../kernel/index.ts";
import { behaviourOf } from "./behaviours.ts";
import {
  beginCreate,
  endCreate,
  exit,
  killAfterGrace,
  probe,
  releaseName,
  removeContainer,
  startContainer,
  stopContainer,
} from "./containers.ts";
import { runHook } from "./hooks.ts";
import { note } from "./notes.ts";
import { takePacket } from "./packets.ts";
import { removePodSandbox, runPodSandbox, stopPodSandbox, updateRuntimeConfig } from "./sandboxes.ts";
import { dueAfter, RUNTIME_TIMER, RuntimeTurn } from "./turn.ts";
import type { CriRequest, Operation, RuntimeContainer, RuntimeState, RuntimeTypes } from "./types.ts";

/** Processes the container exits and operations that have become due, and then handles the input. */
export function step(state: RuntimeState, input: Input<RuntimeTypes>): Step<RuntimeTypes> {
  const turn = new RuntimeTurn(input, state);
  if (input.kind === "timer" && input.name === RUNTIME_TIMER) turn.state.timerNow = 0;
  settle(turn);
  if (input.kind === "receive") {
    const { message } = input;
    if (message.kind === "criCall") take(turn, input.from, message.id, message.request);
    else if (message.kind === "criCancel") cancel(turn, message.id);
    else if (message.kind === "criConnect") cancelAll(turn, input.from);
    else if (message.kind === "netDeliver") takePacket(turn, input.from, message);
    settle(turn);
  }
  return turn.end();
}

/** Ends containers and finishes operations that are due, in order of time. */
function settle(turn: RuntimeTurn): void {
  for (;;) {
    const operation = firstDue(turn);
    const ending = turn.state.containers.reduce<RuntimeContainer | null>(
      (first, container) =>
        container.state === "running" &&
        container.endsNow > 0 &&
        container.endsNow <= turn.now &&
        (first === null || container.endsNow < first.endsNow)
          ? container
          : first,
      null,
    );
    if (ending !== null && (operation === null || ending.endsNow <= operation.dueNow)) {
      turn.note(
        ending.endsWith === 0 || turn.state.operations.some(isStopOf(ending.id)) ? note.terminated : note.exited,
      );
      exit(turn, ending, ending.endsWith, turn.wall - (turn.now - ending.endsNow));
    } else if (operation !== null) finishOperation(turn, operation);
    else return;
  }
}

function isStopOf(containerId: string): (operation: Operation) => boolean {
  return ({ request }) => request.kind === "stopContainer" && request.containerId === containerId;
}

function firstDue(turn: RuntimeTurn): Operation | null {
  let first: Operation | null = null;
  for (const operation of turn.state.operations)
    if (operation.dueNow > 0 && operation.dueNow <= turn.now && (first === null || operation.dueNow < first.dueNow))
      first = operation;
  return first;
}

function finishOperation(turn: RuntimeTurn, operation: Operation): void {
  const { id, from, request } = operation;
  if (request.kind !== "stopContainer")
    turn.state.operations = turn.state.operations.filter((one) => one !== operation);
  switch (request.kind) {
    case "stopContainer":
      killAfterGrace(turn, request);
      return;
    case "runPodSandbox":
      runPodSandbox(turn, from, id, request);
      return;
    case "createContainer":
      endCreate(turn, from, id, request);
      return;
    case "startContainer":
      startContainer(turn, from, id, request);
      return;
    case "pullImage":
      endPull(turn, from, id, request.image);
      return;
    case "postStart":
    case "preStop":
      turn.answer(from, id, { kind: "done" });
      return;
    default:
      throw new ModelBug(`${request.kind} is answered at once, and cannot be an operation`);
  }
}

function take(turn: RuntimeTurn, from: ProcessId, id: RequestId, request: CriRequest): void {
  switch (request.kind) {
    case "status":
      turn.answer(from, id, { kind: "status", isReady: true });
      return;
    case "updateRuntimeConfig":
      updateRuntimeConfig(turn, from, id, request);
      return;
    case "list":
      list(turn, from, id, request.sinceVersion);
      return;
    case "pullImage":
      later(turn, from, id, request, behaviourOf(turn.config, request.image).pullUs);
      return;
    case "runPodSandbox":
      later(turn, from, id, request, turn.config.sandboxUs);
      return;
    case "createContainer":
      beginCreate(turn, from, id, request);
      return;
    case "startContainer":
      later(turn, from, id, request, turn.config.startUs);
      return;
    case "stopPodSandbox":
      stopPodSandbox(turn, from, id, request);
      return;
    case "removePodSandbox":
      removePodSandbox(turn, from, id, request);
      return;
    case "stopContainer":
      stopContainer(turn, from, id, request);
      return;
    case "removeContainer":
      removeContainer(turn, from, id, request);
      return;
    case "postStart":
    case "preStop":
      runHook(turn, from, id, request);
      return;
    case "probe":
      probe(turn, from, id, request);
      return;
    default:
      unreachable(request);
  }
}

function later(turn: RuntimeTurn, from: ProcessId, id: RequestId, request: CriRequest, us: number): void {
  turn.defer(from, id, request, dueAfter(turn.now, us));
}

/**
 * Answers the kubelet's request to list all pods, in the order of their first sandbox. If the runtime's count of
 * changes is still `sinceVersion`, the answer only says that nothing has changed.
 */
function list(turn: RuntimeTurn, from: ProcessId, id: RequestId, sinceVersion: number): void {
  if (sinceVersion === turn.state.version) {
    turn.note(note.listUnchanged);
    turn.answer(from, id, { kind: "unchanged" });
    return;
  }
  const { sandboxes, images, podCIDR } = turn.state;
  const { name: runtime, restartUnit } = turn.plugin;
  const pods = [...new Set(sandboxes.map(({ podUid }) => podUid))].map((uid) => turn.snapshot(uid));
  turn.answer(from, id, { kind: "list", runtime, restartUnit, pods, images, podCIDR });
}

function endPull(turn: RuntimeTurn, from: ProcessId, id: RequestId, image: string): void {
  if (behaviourOf(turn.config, image).pullFails) {
    turn.note(note.imageMissing);
    turn.refuse(from, id, "notFound", `manifest for ${image} not found: manifest unknown`);
    return;
  }
  turn.note(note.imagePulled);
  if (!turn.state.images.includes(image)) {
    turn.state.images = [...turn.state.images, image];
    turn.persist({ kind: "image", image }, true);
  }
  turn.answer(from, id, { kind: "done" });
}

/** Cancels all pending calls from a process that has restarted. */
function cancelAll(turn: RuntimeTurn, caller: ProcessId): void {
  for (const { id, from } of turn.state.operations) if (from === caller) cancel(turn, id);
}

/** Cancels a pending call. If it has not taken effect yet, it never will. */
function cancel(turn: RuntimeTurn, id: RequestId): void {
  const operation = turn.state.operations.find((one) => one.id === id);
  if (operation === undefined) return;
  turn.state.operations = turn.state.operations.filter((one) => one !== operation);
  if (operation.request.kind !== "createContainer") return;
  turn.note(note.createCanceled);
  if (turn.plugin.releasesNameOnCancel) releaseName(turn, operation.request);
}
