/**
 * The CustomResourceDefinition controllers, which run in each API server (apiextensions-apiserver pkg/controller:
 * status, establish, apiapproval, finalizer). They derive their pending work from the caches.
 */
import { mapEntries } from "../kernel/index.ts";
import type { ApiRequest } from "../machinery/api.ts";
import { findCondition, withCondition } from "../machinery/conditions.ts";
import { hasFinalizer, isDeleting, withoutFinalizer } from "../machinery/meta.ts";
import { timeOf } from "../machinery/time.ts";
import { CLEANUP_FINALIZER, condition, withSettledStatus } from "./kinds/custom/names.ts";
import type { Definition } from "./kinds/custom/schema.ts";
import { DEFINITIONS } from "./kinds/index.ts";
import type { ServerTurn } from "./turn.ts";

const NOTHING: readonly never[] = [];
/**
 * The delay before the finalizer of a deleted CustomResourceDefinition is removed. Upstream's finalizer needs several
 * requests, so a client that has deleted a definition can still read it once.
 */
const RELEASE_US = 100_000;

/**
 * Returns the requests that the CustomResourceDefinition controllers must send, at most one per definition. Each has an
 * id, so that a request that is already in flight can be recognized.
 */
export function dueForDefinitions(turn: ServerTurn): readonly (readonly [id: string, request: ApiRequest])[] {
  const cache = turn.cacheOf(DEFINITIONS);
  if (cache === undefined || turn.reflector.phase !== "ready") return NOTHING;
  const all = mapEntries(cache.objects).map(([, definition]) => definition as Definition);
  const due = all.flatMap((definition) => {
    const request =
      isDeleting(definition) && hasFinalizer(definition, CLEANUP_FINALIZER)
        ? cleanup(turn, definition)
        : settling(turn, definition, all);
    return request === null ? [] : [[`definition ${definition.metadata.name}`, request] as const];
  });
  const others = due.filter(([, request]) => !isRelease(request));
  const { state, now } = turn;
  if (others.length === due.length) state.releaseAt = 0;
  else state.releaseAt ||= now + RELEASE_US;
  if (state.releaseAt <= now) return due;
  turn.wakeBy(state.releaseAt);
  return others;
}

function isRelease(request: ApiRequest): boolean {
  return request.verb === "update" && isDeleting(request.object) && !hasFinalizer(request.object, CLEANUP_FINALIZER);
}

function settling(turn: ServerTurn, definition: Definition, all: readonly Definition[]): ApiRequest | null {
  const settled = withSettledStatus(definition, all, timeOf(turn.wall));
  return settled === definition ? null : statusUpdate(settled);
}

/**
 * Returns the next request that finalizes a deleted CustomResourceDefinition, or null if there is nothing to do but
 * wait. The definition remains until all its objects are gone; objects with finalizers are only marked for deletion.
 */
function cleanup(turn: ServerTurn, definition: Definition): ApiRequest | null {
  const { metadata, status } = definition;
  const withTerminating = (isTrue: boolean, reason: string, message: string): Definition => {
    const conditions = withCondition(
      status?.conditions,
      condition("Terminating", isTrue, reason, message),
      timeOf(turn.wall),
    );
    return { ...definition, status: { ...status, conditions } };
  };
  // The objects of a built-in resource with the same name stay.
  const objects = turn.definitionOf(metadata.name) === undefined ? undefined : turn.cacheOf(metadata.name)?.objects;
  if (objects === undefined || objects.size === 0) {
    const done = withTerminating(false, "InstanceDeletionCompleted", "removed all instances");
    return statusUpdate(withoutFinalizer(done, CLEANUP_FINALIZER));
  }
  if (findCondition(status?.conditions, "Terminating")?.reason === "InstanceDeletionPending")
    return statusUpdate(withTerminating(true, "InstanceDeletionInProgress", "CustomResource deletion is in progress"));
  const isAnyLeft = mapEntries(objects).some(([, object]) => !isDeleting(object));
  const everything = { namespace: "", labelSelector: "", fieldSelector: "", options: {} };
  return isAnyLeft ? { verb: "deletecollection", resource: metadata.name, ...everything } : null;
}

function statusUpdate(object: Definition): ApiRequest {
  const at = { resource: DEFINITIONS, namespace: "", name: object.metadata.name };
  return { verb: "update", ...at, subresource: "status", object, dryRun: false, fieldManager: "kube-apiserver" };
}
