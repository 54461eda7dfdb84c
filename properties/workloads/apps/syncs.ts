/**
 * Reconstructs the syncs of workload controllers from their work queues, caches and requests, as an outside observer. A
 * controller's internal state during a sync is never read.
 */
import type { ClusterTypes } from "../../../models/cluster/types.ts";
import { DATABASES, type Database } from "../../../models/controllers/database-operator/types.ts";
import type { ControllerManagerState } from "../../../models/controllers/types.ts";
import { type Micros, mapDifference, mapHas } from "../../../models/kernel/index.ts";
import type { ApiRequest, ApiResponse, ResourceName } from "../../../models/machinery/api.ts";
import type { PendingCall } from "../../../models/machinery/client/types.ts";
import type {
  DaemonSet,
  Deployment,
  HorizontalPodAutoscaler,
  KubeObject,
  ReplicaSet,
  StatefulSet,
} from "../../../models/machinery/kinds/index.ts";
import type { Monitor } from "../../../src/engine/checkers/property.ts";
import { objectAnswered } from "../../cluster/calls.ts";
import type { ClusterContext, ClusterInput, ClusterProcess } from "../../cluster/cluster-property.ts";
import { controllerOf, keyOf, uidOf } from "../../cluster/objects.ts";
import { FedOnce, sharedByRun } from "../../cluster/shared.ts";
import { type Owner, View } from "./view.ts";

/** The kind of object that each controller works on. */
export interface Subjects {
  readonly replicaset: ReplicaSet;
  readonly deployment: Deployment;
  readonly statefulset: StatefulSet;
  readonly daemonset: DaemonSet;
  readonly "horizontal-pod-autoscaler": HorizontalPodAutoscaler;
  readonly "database-operator": Database;
}

export type ControllerName = keyof Subjects;

export function resourceOf(controller: ControllerName): ResourceName {
  return controller === "database-operator" ? DATABASES : `${controller.replaceAll("-", "")}s`;
}

/** The caches and clocks that a controller could read in one step of a sync. */
export interface Moment {
  readonly view: View;
  /** The monotonic clock and the wall clock of the controller's host. */
  readonly now: Micros;
  readonly wall: Micros;
}

export interface Exchange {
  readonly request: ApiRequest;
  /** The response to the request, or null if none arrived. */
  readonly response: ApiResponse | null;
}

/**
 * The record of one pass of a workload controller over a key from its work queue: its requests, their responses, and
 * its caches along the way. Only passes that make at least one request are recorded.
 */
export interface Sync<O extends KubeObject = KubeObject> {
  readonly process: ClusterProcess;
  /**
   * The leader election identity of the controller manager that runs the sync. A later leader remembers nothing from an
   * earlier one.
   */
  readonly leader: string;
  /** The settings of the controller. */
  readonly config: unknown;
  /** The object being synced, as the cache had it when the sync began. */
  readonly owner: O;
  /**
   * Snapshots of the controller's caches and clocks during the sync: one at its beginning, and one after each request
   * has got its response.
   */
  readonly moments: Moment[];
  readonly exchanges: Exchange[];
}

/** Is called when a sync makes a request, and with null when it ends. */
type SyncListener<O extends KubeObject> = (sync: Sync<O>, request: ApiRequest | null) => void;

type CallTag = { readonly slot?: number; readonly key: string } | null;

class Syncs {
  readonly feed: FedOnce;
  readonly #listeners = new Map<string, SyncListener<KubeObject>[]>();
  /** The latest sync, by process, controller and key. */
  readonly #latest = new Map<string, Sync>();

  constructor() {
    this.feed = new FedOnce({
      concerns: { changes: ["slots"], messages: [], notes: [] },
      onStep: (process, before, after, input) => {
        if (before.kind === "controllerManager" && after.kind === "controllerManager" && after.phase === "leading")
          this.#step(process, before, after, input);
      },
    });
  }

  listen<C extends ControllerName>(controller: C, listener: SyncListener<Subjects[C]>): void {
    this.#listeners.set(controller, [...(this.#listeners.get(controller) ?? []), listener as SyncListener<KubeObject>]);
  }

  /** The latest sync of a key by the manager in this process. */
  latest(process: ClusterProcess, controller: string, key: string): Sync | undefined {
    return this.#latest.get(`${process.id} ${controller} ${key}`);
  }

  #step(process: ClusterProcess, before: ControllerManagerState, after: ControllerManagerState, input: ClusterInput) {
    if (before.api.calls === after.api.calls) return;
    const calls = new Map<string, { slot: number; key: string; ended?: PendingCall; made?: PendingCall }>();
    mapDifference(before.api.calls, after.api.calls, (_id, ended, made) => {
      const { slot, key = "" } = ((ended ?? made)!.tag as CallTag) ?? {};
      if (slot === undefined || (ended && made) || !this.#listeners.has(after.slots[slot]!.name)) return;
      const id = `${process.id} ${after.slots[slot]!.name} ${key}`;
      calls.set(id, { ...calls.get(id), slot, key, ...(ended && { ended }), ...(made && { made }) });
    });
    if (calls.size === 0) return;
    const moment: Moment = { view: new View(after.api.informers), now: input.now, wall: input.wall };
    const answer = input.kind === "receive" && input.message.kind === "apiAnswer" ? input.message : null;
    for (const [id, { slot, key, ended, made }] of calls) {
      // The client repeats a read after a broken connection, without the controller.
      if (ended !== undefined && ended.request === made?.request) continue;
      const [was, { name, config, queue }] = [before.slots[slot]!.queue, after.slots[slot]!];
      const isAnswer = answer !== null && answer.id === ended?.id;
      // A key that was enqueued during its sync is taken again in the step that ends this sync.
      const isTakenAgain =
        (mapHas(was.dirty, key) && !mapHas(queue.dirty, key)) || (isAnswer && was.places !== queue.places);
      const goesOn = ended !== undefined && made !== undefined && !isTakenAgain;
      const sync = this.#latest.get(id);
      if (ended !== undefined && sync !== undefined) {
        sync.exchanges.push({ request: ended.request, response: isAnswer ? answer.response : null });
        sync.moments.push(moment);
        this.#tell(name, sync, goesOn ? made.request : null);
      }
      if (made === undefined || goesOn) continue;
      const owner = moment.view.get(resourceOf(name as ControllerName), undefined, key)!;
      const begun = { process, leader: after.election.identity, config, owner, moments: [moment], exchanges: [] };
      this.#latest.set(id, begun);
      this.#tell(name, begun, made.request);
    }
  }

  #tell(controller: string, sync: Sync, request: ApiRequest | null): void {
    for (const listener of this.#listeners.get(controller)!) listener(sync, request);
  }
}

/**
 * Returns the record of the workload controllers' syncs, which all monitors of a run share. A monitor that uses it must
 * be wrapped by the record's `feed`, which passes it the run's events.
 */
export const syncsOf: (context: ClusterContext) => Syncs = sharedByRun(() => new Syncs());

/**
 * A check of one request of a controller, given a snapshot (`moment`) of the caches and clocks from which it may have
 * decided. Describes what is wrong, as in "deletes pod a, but …", or returns null if the request is justified.
 */
export type RequestCheck<O extends KubeObject> = (sync: Sync<O>, request: ApiRequest, moment: Moment) => string | null;

/**
 * Returns a monitor that checks each request of a controller against every snapshot of its caches taken during that
 * sync, and reports a violation if none of them justifies the request.
 */
export function checkRequests(
  context: ClusterContext,
  checks: { readonly [C in ControllerName]?: RequestCheck<Subjects[C]> },
): Monitor<ClusterTypes> {
  const syncs = syncsOf(context);
  for (const [controller, checkRequest] of Object.entries(checks) as [ControllerName, RequestCheck<KubeObject>][])
    syncs.listen(controller, (sync, request) => {
      if (request === null || sync.moments.some((moment) => checkRequest(sync, request, moment) === null)) return;
      reportSync(context, sync, checkRequest(sync, request, sync.moments[0]!)!);
    });
  return syncs.feed.with();
}

export function reportSync(context: ClusterContext, { process, owner }: Sync, why: string): void {
  context.violate(`for ${owner.kind} ${keyOf(owner)}, ${process.id} ${why}`, { uid: uidOf(owner) });
}

/**
 * Returns the objects that a sync works with: those that its owner controls and selects in `view`, and those that the
 * sync has adopted, as its cache had them before. `view` defaults to the one with which the sync began.
 */
export function membersIn<O extends KubeObject>(
  { owner, moments, exchanges }: Sync<Owner>,
  resource: ResourceName,
  view: View = moments[0]!.view,
): O[] {
  const members = view.membersOf<O>(resource, owner);
  for (const { request, response } of exchanges) {
    const adopted = request.verb === "patch" && request.resource === resource && response && objectAnswered(response);
    if (adopted && controllerOf(adopted)?.uid === uidOf(owner) && !members.some((one) => uidOf(one) === uidOf(adopted)))
      members.push(moments[0]!.view.get<O>(resource, request.namespace, request.name) ?? (adopted as O));
  }
  return members;
}

/** The object that a request creates, if it is of this resource. */
export function createdBy<O extends KubeObject>(request: ApiRequest, resource: ResourceName): O | null {
  return request.verb === "create" && request.resource === resource ? (request.object as O) : null;
}

/** The name of the object that a request deletes, if it is of this resource. */
export function deletedBy(request: ApiRequest, resource: ResourceName): string | null {
  return request.verb === "delete" && request.resource === resource ? request.name : null;
}

/** The object that a request writes, if it is of this resource. */
export function updatedBy<O extends KubeObject>(request: ApiRequest, resource: ResourceName): O | null {
  return request.verb === "update" && request.resource === resource ? (request.object as O) : null;
}
