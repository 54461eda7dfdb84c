/**
 * Follows the syncs of the batch controllers, such as those of Jobs, CronJobs and disruption budgets: their requests,
 * the responses, and their caches at each request.
 */
import type { ClusterTypes } from "../../../models/cluster/types.ts";
import type { ControllerManagerState, ControllerSlot } from "../../../models/controllers/types.ts";
import { type Micros, mapEntries, mapHas, type ProcessId } from "../../../models/kernel/index.ts";
import type { ApiRequest, ApiResponse, ResourceName } from "../../../models/machinery/api.ts";
import type { Informer, PendingCall } from "../../../models/machinery/client/types.ts";
import type { WorkQueue } from "../../../models/machinery/client/workqueue.ts";
import type { KubeObject } from "../../../models/machinery/kinds/index.ts";
import type { Monitor } from "../../../src/engine/checkers/property.ts";
import type { ClusterContext, ClusterInput } from "../../cluster/cluster-property.ts";
import { cachedObject, informerOf } from "../../cluster/informers.ts";
import { clusterLedgerOf } from "../../cluster/ledger.ts";
import { FedOnce, sharedByRun } from "../../cluster/shared.ts";

/** The interval at which a leader is checked for undone work, by its own clock. */
const POLL_US: Micros = 1_000_000;

/** The caches and the clock of a controller manager at one step. */
export class View {
  readonly state: ControllerManagerState;
  /** The manager's wall-clock time. */
  readonly wall: Micros;

  constructor(state: ControllerManagerState, wall: Micros) {
    this.state = state;
    this.wall = wall;
  }

  informer(resource: ResourceName): Informer | undefined {
    return informerOf(this.state.api.informers, resource);
  }

  get<O extends KubeObject>(resource: ResourceName, key: string): O | null {
    return cachedObject(this.state, resource, key) as O | null;
  }

  all<O extends KubeObject>(resource: ResourceName): readonly O[] {
    const objects = this.informer(resource)?.objects;
    return objects === undefined || objects.size === 0 ? [] : Array.from(mapEntries(objects), ([, one]) => one as O);
  }

  slot(controller: string): ControllerSlot | undefined {
    return this.state.slots.find(({ name }) => name === controller);
  }
}

/** One API request that a controller made during a sync, with its caches at that time and the response. */
export interface Exchange {
  readonly request: ApiRequest;
  readonly view: View;
  /** The response. Null until the controller has received one, and permanently if it gives up waiting. */
  response: ApiResponse | null;
}

/** A sync: one pass of a controller over a key from its work queue. */
export interface Sync {
  readonly leader: Leader;
  readonly key: string;
  /** The sync's requests with their responses, in order. There is at least one. */
  readonly exchanges: Exchange[];
  /**
   * The number of lists that the manager's informers had received when the sync began ({@link Leader.lists}). A higher
   * number later means that a relist may have skipped events.
   */
  readonly lists: number;
}

/** A controller manager from its election until it exits. */
export interface Leader {
  readonly id: ProcessId;
  /** The latest sync that made a request, by the name of its controller and its key. */
  readonly syncs: Map<string, Sync>;
  /** The number of lists that the leader's informers have received. A list skips the events before it. */
  lists: number;
  /**
   * The smallest offset by which the leader's wall clock has been ahead of its monotonic clock. Timers do not notice a
   * forward jump of the wall clock.
   */
  leastOffsetUs: Micros;
  polledAt: Micros;
}

export interface SyncListener {
  /** Called when a sync sends a request. `exchange` is the sync's latest exchange. */
  requested?(sync: Sync, exchange: Exchange): void;
  answered?(sync: Sync, exchange: Exchange): void;
  /** The sync has made its last request. `isRetried`: its key waits for a retry, or was queued again anyway. */
  ended?(sync: Sync, isRetried: boolean, queue: WorkQueue): void;
  /** Called about once a second for each leader. `now` is its monotonic clock. */
  polled?(leader: Leader, view: View, now: Micros): void;
}

class Syncs {
  readonly #context: ClusterContext;
  readonly #leaders = new Map<ProcessId, Leader>();
  readonly #listeners = new Map<string, SyncListener[]>();
  readonly #feed = new FedOnce({
    concerns: { changes: ["slots"], received: ["apiAnswer"], messages: [], notes: [] },
    onStep: ({ id }, before, after, input) => {
      if (after.kind === "controllerManager") this.#step(id, before as ControllerManagerState, after, input);
    },
    onCrash: ({ id }) => void this.#leaders.delete(id),
  });

  constructor(context: ClusterContext) {
    this.#context = context;
  }

  /**
   * Registers a listener for the syncs of a controller.
   *
   * @param controller the controller's name in the controller manager
   */
  listen(controller: string, listener: SyncListener): void {
    this.#listeners.set(controller, [...(this.#listeners.get(controller) ?? []), listener]);
  }

  /**
   * Returns the monitor for a property that listens to syncs. It passes each event to this tracker and then to `own`.
   */
  monitor(own: Monitor<ClusterTypes> = {}): Monitor<ClusterTypes> {
    return clusterLedgerOf(this.#context).with(this.#feed.with(own));
  }

  #step(id: ProcessId, before: ControllerManagerState, after: ControllerManagerState, input: ClusterInput): void {
    if (after.phase !== "leading") {
      this.#leaders.delete(id);
      return;
    }
    const leader = this.#leaderOf(id);
    leader.leastOffsetUs = Math.min(leader.leastOffsetUs, input.wall - input.now);
    const answer = input.kind === "receive" && input.message.kind === "apiAnswer" ? input.message : null;
    if (answer?.response.kind === "list" && before.api.informers !== after.api.informers) leader.lists++;
    if (before.slots !== after.slots && before.api.calls !== after.api.calls)
      after.slots.forEach((slot, at) => {
        const listeners = slot.tasks === before.slots[at]?.tasks ? undefined : this.#listeners.get(slot.name);
        if (listeners === undefined) return;
        const answered = new Set<Sync>();
        for (const [key, call] of callsOnlyIn(before, after, at)) {
          const sync = leader.syncs.get(`${slot.name} ${key}`);
          const exchange = sync?.exchanges.at(-1);
          if (sync === undefined || exchange === undefined) continue;
          exchange.response = answer?.id === call.id ? answer.response : null;
          answered.add(sync);
          for (const listener of listeners) listener.answered?.(sync, exchange);
        }
        for (const [key, { request }] of callsOnlyIn(after, before, at)) {
          const sync = syncOf(leader, key, before.slots[at]!, slot);
          const exchange = { request, view: new View(after, input.wall), response: null };
          sync.exchanges.push(exchange);
          answered.delete(sync);
          for (const listener of listeners) listener.requested?.(sync, exchange);
        }
        for (const sync of answered) {
          const wasQueued = mapHas(before.slots[at]!.queue.dirty, sync.key);
          if (mapHas(slot.queue.processing, sync.key) && !wasQueued) continue;
          const isRetried = wasQueued || isBusy(slot.queue, sync.key);
          for (const listener of listeners) listener.ended?.(sync, isRetried, slot.queue);
        }
      });
    if (input.now - leader.polledAt < POLL_US) return;
    leader.polledAt = input.now;
    const view = new View(after, input.wall);
    for (const listeners of this.#listeners.values())
      for (const listener of listeners) listener.polled?.(leader, view, input.now);
  }

  #leaderOf(id: ProcessId): Leader {
    let leader = this.#leaders.get(id);
    if (leader === undefined) {
      leader = { id, syncs: new Map(), lists: 0, leastOffsetUs: Infinity, polledAt: -Infinity };
      this.#leaders.set(id, leader);
    }
    return leader;
  }
}

/**
 * Returns the API calls of one controller that are pending in the manager's state `one` but not in `other`, each with
 * its work queue key. `at` is the controller's index in the manager.
 */
function callsOnlyIn(one: ControllerManagerState, other: ControllerManagerState, at: number) {
  const calls: [key: string, call: PendingCall][] = [];
  for (const [id, call] of mapEntries(one.api.calls)) {
    const tag = call.tag as { readonly slot?: number; readonly key: string } | null;
    if (tag?.slot === at && !mapHas(other.api.calls, id) && !hasTag(other, tag)) calls.push([tag.key, call]);
  }
  return calls;
}

/**
 * Whether a pending call has this tag. After a broken connection, the API client repeats a read under another ID but
 * with the same tag, and for the sync that is still one request.
 */
function hasTag({ api }: ControllerManagerState, tag: unknown): boolean {
  for (const [, call] of mapEntries(api.calls)) if (call.tag === tag) return true;
  return false;
}

/**
 * Returns the record of the sync to which a controller's request in this step belongs. Starts a new record if the step
 * has taken the key from the work queue.
 */
function syncOf(leader: Leader, key: string, before: ControllerSlot, after: ControllerSlot): Sync {
  const isTakenAgain = mapHas(before.queue.dirty, key) && !mapHas(after.queue.dirty, key);
  const name = `${after.name} ${key}`;
  const known = leader.syncs.get(name);
  if (known !== undefined && mapHas(before.queue.processing, key) && !isTakenAgain) return known;
  const sync = { leader, key, exchanges: [], lists: leader.lists };
  leader.syncs.set(name, sync);
  return sync;
}

/** Whether a controller works on a key, is about to, or waits to retry it. */
export function isBusy({ dirty, processing, failures }: WorkQueue, key: string): boolean {
  return mapHas(dirty, key) || mapHas(processing, key) || mapHas(failures, key);
}

/**
 * Returns the tracker of the batch controllers' syncs, with their requests, responses and caches. All monitors of a run
 * share it.
 */
export const syncsOf: (context: ClusterContext) => Syncs = sharedByRun((context) => new Syncs(context));

/** The object with which a request was answered, or null. */
export function answerOf<O extends KubeObject>({ response }: Exchange): O | null {
  return response?.kind === "object" ? (response.object as O) : null;
}

export function isAccepted({ response }: Exchange): boolean {
  return response !== null && (response.kind !== "status" || response.status.status === "Success");
}

export function isNotFound(exchange: Exchange): boolean {
  return failsWith(exchange, "NotFound");
}

/** Whether the API has refused a request for this reason, or names it as a cause. */
export function failsWith({ response }: Exchange, reason: string): boolean {
  if (response?.kind !== "status") return false;
  return (
    response.status.reason === reason || response.status.details?.causes?.some((one) => one.reason === reason) === true
  );
}

/** The object whose status a request writes, or null. */
export function statusWritten<O extends KubeObject>({ request }: Exchange): O | null {
  return request.verb === "update" && request.subresource === "status" ? (request.object as O) : null;
}
