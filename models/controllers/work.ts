/**
 * Runs the controllers of the leading controller manager. It passes them the events that they watch, and lets each sync
 * as many keys at once as it has workers (client-go util/workqueue; cmd/kube-controller-manager, StartControllers).
 */
import { ModelBug, mapDelete, mapGet, mapHas, mapSet, unreachable } from "../kernel/index.ts";
import type { Answer, InformerEvent } from "../machinery/client/types.ts";
import {
  queueAddAfter,
  queueAddRateLimited,
  queueDone,
  queueForget,
  queueNextDue,
  queueTake,
  queueWake,
  type WorkQueue,
} from "../machinery/client/workqueue.ts";
import type { Outcome } from "./controller.ts";
import { note } from "./notes.ts";
import type { ManagerTurn, SlotTurn } from "./turn.ts";
import type { CallTag } from "./types.ts";

/** The name of the timer that fires when a delayed key of any work queue is due. */
export const QUEUE_TIMER = "queues";

export function observe(turn: ManagerTurn, event: InformerEvent): void {
  const { watching, observingAll } = turn.roster;
  for (const at of watching.get(event.resource) ?? observingAll ?? []) {
    turn.workOn(event.key, turn.controllers[at]!.name, "reacts");
    turn.controllers[at]!.observe(turn.open(at), event);
  }
  turn.workOn(null);
}

/** Starts each controller whose informers have completed their first lists (cache.WaitForNamedCacheSync). */
export function startControllers(turn: ManagerTurn): void {
  for (let at = 0; at < turn.controllers.length; at++) {
    if (turn.slot(at).started) continue;
    const controller = turn.controllers[at]!;
    if (!controller.informers.every(({ resource }) => turn.api.view(resource).synced)) continue;
    if (controller.observesDiscovered === true && turn.roster.observingAll !== null && !turn.api.synced) continue;
    const open = turn.open(at);
    open.slot.started = true;
    turn.note(note.started);
    turn.workOn("its start", controller.name, "reacts");
    controller.started?.(open);
    turn.workOn(null);
  }
}

/**
 * Handles the controller manager's queue timer: in each controller's work queue, makes the delayed keys whose time has
 * come ready to be synced.
 */
export function wakeQueues(turn: ManagerTurn): void {
  turn.state.wakeAt = 0;
  for (let at = 0; at < turn.controllers.length; at++) {
    const due = queueNextDue(turn.slot(at).queue);
    if (due === null || due > turn.now) continue;
    const { slot } = turn.open(at);
    slot.queue = queueWake(slot.queue, turn.now);
  }
}

/**
 * Starts syncs for the waiting keys of each controller that this step of the manager has touched, and sets the timer
 * for the next delayed key of any work queue.
 */
export function work(turn: ManagerTurn): void {
  for (let at = 0; at < turn.controllers.length; at++) if (turn.isOpen(at)) workOn(turn, at);
  turn.workOn(null);
  setQueueTimer(turn);
}

function workOn(turn: ManagerTurn, at: number): void {
  const open = turn.open(at);
  const { slot, controller } = open;
  if (!slot.started) return;
  while (slot.queue.processing.size < controller.workers) {
    const taken = queueTake(slot.queue);
    if (taken === null) return;
    const [queue, key] = taken;
    slot.queue = queue;
    turn.workOn(key, slot.name);
    proceed(turn, at, key, controller.sync(open, key));
  }
}

export function takeAnswer(turn: ManagerTurn, { tag, response }: Answer): void {
  const { slot: at, key } = tag as CallTag;
  if (at >= turn.controllers.length) return;
  const open = turn.open(at);
  const { name, tasks } = open.slot;
  if (!mapHas(tasks, key)) throw new ModelBug(`${name} waits for no answer about ${key}`);
  turn.workOn(key, name, "continues");
  if (response === null) turn.note(note.unanswered);
  proceed(turn, at, key, open.controller.answered(open, key, mapGet(tasks, key), response));
}

/** Makes the request that a sync asks for, or ends the sync. */
function proceed(turn: ManagerTurn, at: number, key: string, outcome: Outcome<unknown>): void {
  const open = turn.open(at);
  const { slot } = open;
  if (outcome.kind === "call") {
    const tag: CallTag = { slot: at, key, continuesSync: mapHas(slot.tasks, key) };
    slot.tasks = mapSet(slot.tasks, key, outcome.task);
    turn.api.call(outcome.request, tag);
    return;
  }
  slot.tasks = mapDelete(slot.tasks, key);
  slot.queue = queueDone(queueAfter(turn, open, key, outcome), key);
}

/** Returns the work queue after a sync, with the key requeued if the outcome asks for that. */
function queueAfter(
  turn: ManagerTurn,
  { slot: { queue }, controller }: SlotTurn,
  key: string,
  outcome: Exclude<Outcome<unknown>, { readonly kind: "call" }>,
): WorkQueue {
  switch (outcome.kind) {
    case "done":
      return queueForget(queue, key);
    case "retry":
      turn.note(note.retried);
      return queueAddRateLimited(queue, key, turn.now, controller.rateLimits);
    case "after":
      return queueAddAfter(queueForget(queue, key), key, turn.now, outcome.us);
    default:
      return unreachable(outcome);
  }
}

/**
 * Sets the timer for the next key that is due. A timer that is already set for an earlier time is kept, and set again
 * when it fires.
 */
function setQueueTimer(turn: ManagerTurn): void {
  const { wakeAt } = turn.state;
  let due = Number.POSITIVE_INFINITY;
  // While the timer is set, only a queue that this step has touched can be due earlier.
  for (let at = 0; at < turn.controllers.length; at++)
    if (wakeAt === 0 || turn.isOpen(at))
      due = Math.min(due, queueNextDue(turn.slot(at).queue) ?? Number.POSITIVE_INFINITY);
  if (due === Number.POSITIVE_INFINITY || (wakeAt !== 0 && wakeAt <= due)) return;
  turn.state.wakeAt = due;
  turn.setTimer(QUEUE_TIMER, Math.max(0, due - turn.now));
}
