/** Checks the requests of workload controllers against the caches and clocks of their syncs. */
import type { ClusterTypes } from "../../../models/cluster/types.ts";
import type { Database } from "../../../models/controllers/database-operator/types.ts";
import type { ApiRequest, ResourceName } from "../../../models/machinery/api.ts";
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
import type { ClusterContext } from "../../cluster/cluster-property.ts";
import { controllerOf, keyOf, uidOf } from "../../cluster/objects.ts";
import type { Owner, View } from "../../cluster/view.ts";
import { leadersOf } from "../../controllers/leaders.ts";
import type { Moment, Sync } from "../../controllers/sync.ts";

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

/** Calls the listener when a sync of a controller makes a request, and with null when the sync ends. */
export function followSyncs<C extends ControllerName>(
  context: ClusterContext,
  controller: C,
  listener: (sync: Sync<Subjects[C]>, request: ApiRequest | null) => void,
): void {
  leadersOf(context).listen<Subjects[C]>(controller, {
    requested: (sync, { request }) => listener(sync, request),
    ended: (sync) => listener(sync, null),
  });
}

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
  for (const [controller, checkRequest] of Object.entries(checks) as [ControllerName, RequestCheck<KubeObject>][])
    followSyncs(context, controller, (sync, request) => {
      if (request === null || sync.moments.some((moment) => checkRequest(sync, request, moment) === null)) return;
      reportSync(context, sync, checkRequest(sync, request, sync.moments[0]!)!);
    });
  return leadersOf(context).with();
}

export function reportSync(context: ClusterContext, { leader, owner }: Sync, why: string): void {
  context.violate(`for ${owner.kind} ${keyOf(owner)}, ${leader.id} ${why}`, { uid: uidOf(owner) });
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
      members.push(moments[0]!.view.named<O>(resource, request.namespace, request.name) ?? (adopted as O));
  }
  // A DaemonSet reads its pods again during a sync, and then misses an adopted one that is gone.
  const isIn = (at: View, { metadata }: O) => at.named(resource, metadata.namespace ?? "", metadata.name);
  return members.filter((one) => isIn(view, one) || !isIn(moments[0]!.view, one));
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
