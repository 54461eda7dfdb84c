/** Derives the stream of controller events from the states of a controller manager. */
import type { CallTag, ControllerManagerState } from "../../models/controllers/types.ts";
import { mapDifference, mapGet, mapHas, type RequestId } from "../../models/kernel/index.ts";
import type { ApiRequest } from "../../models/machinery/api.ts";
import type { PendingCall } from "../../models/machinery/client/types.ts";
import type { ClusterInput, ClusterState } from "../cluster/cluster-property.ts";
import { View } from "../cluster/view.ts";
import type { ControllerEvent, ControllerStep, ReportingState, SyncName } from "./events.ts";
import { ControllerStatus } from "./status.ts";

const NO_EVENTS: readonly ControllerEvent[] = [];

export function stepOfManager(
  before: ControllerManagerState,
  after: ReportingState,
  input: ClusterInput,
): ControllerStep {
  const derived = before.api.calls === after.api.calls ? NO_EVENTS : eventsOf(before, after, input);
  const events = after.reported === undefined ? derived : [...derived, ...after.reported];
  return { informers: after.api.informers, controllers: after.slots, events };
}

function eventsOf(before: ControllerManagerState, after: ControllerManagerState, input: ClusterInput) {
  const events: ControllerEvent[] = [];
  const answer = input.kind === "receive" && input.message.kind === "apiAnswer" ? input.message : null;
  const ended: PendingCall[] = [];
  const made: PendingCall[] = [];
  mapDifference(before.api.calls, after.api.calls, (id, old, call) => {
    const tag = tagOf((old ?? call)!);
    if (tag?.request !== undefined) return;
    if (tag === undefined) {
      const isList = id === answer?.id && answer.response.kind === "list" && old!.informer >= 0;
      if (isList) events.push({ kind: "listed", resource: old!.request.resource });
    } else if (call === undefined) ended.push(old!);
    else if (old === undefined) made.push(call);
  });
  // IDs end with a counter, and the map has them in the order of texts, in which 1000 comes before 999.
  made.sort((one, two) => one.id.length - two.id.length);
  for (const call of ended) {
    const tag = tagOf(call)!;
    const next = made.find((one) => one.tag === tag || continues(tagOf(one)!, tag));
    if (next !== undefined) made.splice(made.indexOf(next), 1);
    // The client repeats a read after a broken connection, with the same tag.
    if (next?.tag === tag) continue;
    events.push({ kind: "answered", id: idOf(tag), response: answer?.id === call.id ? answer.response : null });
    events.push(next === undefined ? syncEnded(tag, before, after) : requested(next, after));
  }
  for (const call of made) events.push({ kind: "syncBegan", ...nameOf(tagOf(call)!, after) }, requested(call, after));
  return events;
}

/** Returns the tag of a controller's call. The calls of informers and of the leader election have none. */
function tagOf({ tag }: PendingCall): CallTag | undefined {
  return (tag as Partial<CallTag> | null)?.slot === undefined ? undefined : (tag as CallTag);
}

function continues(next: CallTag, last: CallTag): boolean {
  return next.continuesSync && next.slot === last.slot && next.key === last.key;
}

/** A model's sync makes one request at a time. The ID of its call would change whenever the client repeats a read. */
function idOf({ slot, key }: CallTag): string {
  return `${slot} ${key}`;
}

function nameOf({ slot, key }: CallTag, { slots }: ControllerManagerState): SyncName {
  return { controller: slots[slot]!.name, key };
}

function requested(call: PendingCall, state: ControllerManagerState): ControllerEvent {
  const tag = tagOf(call)!;
  return { kind: "requested", ...nameOf(tag, state), id: idOf(tag), request: call.request };
}

function syncEnded(tag: CallTag, before: ControllerManagerState, after: ControllerManagerState): ControllerEvent {
  const { slot, key } = tag;
  // A key that was enqueued during its sync may have been taken, and finished, in the same step.
  const wasQueued = mapHas(before.slots[slot]!.queue.dirty, key);
  const isQueuedAgain = wasQueued || new ControllerStatus(after.slots[slot]!).isBusy(key);
  return { kind: "syncEnded", ...nameOf(tag, after), isQueuedAgain };
}

/** A request for whose response a controller waits. */
export interface OpenCall extends SyncName {
  readonly request: ApiRequest;
  /** The caches of the controller. */
  readonly view: View;
}

/**
 * Returns the call with this ID, if a controller of a manager in this state waits for its response. Properties that
 * read messages use it to learn who has sent one, and what the sender knew.
 */
export function openCallOf(state: ClusterState | null, id: RequestId): OpenCall | undefined {
  if (state?.kind !== "controllerManager") return undefined;
  const call = mapGet(state.api.calls, id);
  const tag = call && tagOf(call);
  if (tag === undefined || tag.slot >= state.slots.length) return undefined;
  return { ...nameOf(tag, state), request: call!.request, view: new View(state.api.informers) };
}

/** Returns a controller of a manager that leads, or undefined if the manager does not lead or does not run it. */
export function controllerIn(state: ClusterState | null, name: string): ControllerStatus | undefined {
  if (state?.kind !== "controllerManager" || state.phase !== "leading") return undefined;
  const report = state.slots.find((slot) => slot.name === name);
  return report && new ControllerStatus(report);
}
