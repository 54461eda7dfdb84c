import type { RequestId } from "../../models/kernel/index.ts";
import type { ApiRequest, ApiResponse } from "../../models/machinery/api.ts";
import type { DeleteOptions, Eviction, KubeObject, Pod } from "../../models/machinery/kinds/index.ts";
import { DEFINITIONS } from "../../models/machinery/resources.ts";
import { type ApiCall, callLedgerOf, keyOfRequest } from "../cluster/calls.ts";
import type { ClusterProperty } from "../cluster/cluster-property.ts";
import { type Change, type ClusterLedger, objectsAt } from "../cluster/ledger.ts";
import { isDeleting, isTerminal, keyOf, same, uidOf } from "../cluster/objects.ts";
import { remember } from "./history.ts";
import { filterOf, whyWrongRefusal } from "./selections.ts";

const FINALIZERS = { Orphan: "orphan", Foreground: "foregroundDeletion" } as const;

/**
 * Checks that objects are deleted only on request, and with the request's options. Custom resources are not checked,
 * because the server deletes them itself when their definition is deleted.
 */
export const deletionsFollowOptions: ClusterProperty = {
  id: "apiserver/deletions-follow-options",
  kind: "always",
  summary:
    "An object is deleted only on request, with that request's grace period and propagation, and a pod stays during its grace period.",
  source:
    "kubernetes apiserver registry/rest/delete.go, BeforeDelete; pkg/registry/core/pod/strategy.go, CheckGracefulDelete; concepts, Pod Lifecycle, Termination of Pods",
  monitor(context) {
    const calls = callLedgerOf(context);
    /** The pending requests that may still delete an object, by request ID. */
    const open = new Map<RequestId, ApiRequest>();
    calls.listen({
      called({ id, request }) {
        if (optionsOf(request) !== null) remember(open, id, request);
      },
      answered(call, response) {
        if (!open.has(call.id)) return;
        if (response.kind !== "status" || response.status.code < 500) open.delete(call.id);
        const why = whyIgnored(call, response) ?? whyWrongCollection(calls.ledger, call, response);
        if (why !== null) context.violate(`${call.request.resource} ${keyOfRequest(call.request)} ${why}`);
      },
    });
    calls.ledger.on("*", (change) => {
      const isCustom = calls.ledger.lastChanges(DEFINITIONS).has(change.resource);
      const why = isCustom ? null : whyUnasked(change, open);
      if (why !== null) context.violate(`${change.resource} ${change.key} ${why}`, { revision: change.revision });
    });
    return calls.with();
  },
};

/** Returns the delete options of a delete, deletecollection or eviction, or null for any other request. */
function optionsOf(request: ApiRequest): DeleteOptions | null {
  if (request.verb === "delete" || request.verb === "deletecollection") return request.options;
  if (request.verb !== "create" || request.subresource !== "eviction") return null;
  return (request.object as Eviction).deleteOptions ?? {};
}

/**
 * Returns why the response to a pod's deletion is wrong, or null. A successful delete must mark the pod as being
 * deleted, with a grace period no longer than the requested one.
 */
function whyIgnored({ request }: ApiCall, response: ApiResponse): string | null {
  if (request.verb !== "delete" || request.dryRun || response.kind !== "object" || response.object.kind !== "Pod")
    return null;
  const { deletionGracePeriodSeconds: left = 0 } = response.object.metadata;
  const { gracePeriodSeconds: asked = left } = request.options;
  if (!isDeleting(response.object)) return "is not marked after its deletion";
  return left > positive(asked) ? `keeps a grace period of ${left} s after a deletion with ${asked} s` : null;
}

/**
 * Returns why the response to a deletecollection is wrong, or null. The request must delete the objects that it selects
 * at a single revision (registry/store.go, DeleteCollection).
 */
function whyWrongCollection(ledger: ClusterLedger, { request, sentAt }: ApiCall, response: ApiResponse): string | null {
  if (request.verb !== "deletecollection") return null;
  const wrongRefusal = whyWrongRefusal(request, response.kind === "status" ? response.status : null, true);
  if (wrongRefusal !== null) return `are answered ${wrongRefusal}`;
  const filter = filterOf(request);
  if (filter === null || response.kind !== "list") return null;
  const { resource, options } = request;
  const left = response.items.map((item) => ledger.byUid(uidOf(item))).find((one) => one && !isDeleting(one.object));
  if (left !== undefined && options.preconditions === undefined) return `are deleted, but ${left.key} is not`;
  const listed = response.items.map(keyOf).sort();
  const later = ledger.changesBetween(resource, sentAt, ledger.revision).map(({ revision }) => revision);
  const isSelectedAt = (revision: number) => {
    const stored = objectsAt(ledger, resource, revision);
    return stored === null || same(listed, [...stored.keys()].filter((key) => filter(stored.get(key)!.object)).sort());
  };
  return [sentAt, ...later].some(isSelectedAt) ? null : `are deleted as [${listed}], which are not the selected ones`;
}

function whyUnasked({ resource, key, before, after }: Change, open: ReadonlyMap<RequestId, ApiRequest>): string | null {
  if (before === null || resource === "events") return null;
  const [had, has] = [before, after].map((object) => object?.metadata.deletionGracePeriodSeconds ?? 0) as [
    number,
    number,
  ];
  if (after === null && isDeleting(before)) return had > 0 ? `is removed during its grace period of ${had} s` : null;
  if (after !== null && (isDeleting(before) ? had === has : !isDeleting(after))) return null;
  const asked = [...open.values()]
    .filter((request) => request.resource === resource && concerns(request, key, before))
    .map((request) => optionsOf(request)!);
  if (asked.length === 0) return "is deleted, but nobody asked for that";
  if (after === null) {
    const immediate = asked.filter((options) => graceOf(options, before) === 0);
    if (immediate.length === 0) return "is removed without its grace period";
    const due = immediate.map((options) => finalizerFor(options, before));
    return due.includes(undefined) ? null : `is removed at once, where the finalizer ${due[0]} is due`;
  }
  if (isDeleting(before)) {
    // If the shorter period is already over, 1 s is left.
    const shortens = ({ gracePeriodSeconds: seconds = had }: DeleteOptions) =>
      positive(seconds) < had && (has === positive(seconds) || (has === 1 && seconds !== 0));
    return asked.some(shortens)
      ? null
      : `has its grace period changed from ${had} s to ${has} s, which nobody asked for`;
  }
  const timely = asked.filter((options) => graceOf(options, before) === has);
  if (timely.length === 0) return `gets a grace period of ${has} s, where ${graceOf(asked[0]!, before)} s are due`;
  if (timely.some((options) => finalizerFor(options, before) === finalizerOf(after))) return null;
  return `gets ${finalizerOf(after) ?? "no finalizer"} for its dependents, where ${finalizerFor(timely[0]!, before) ?? "none"} is due`;
}

function concerns(request: ApiRequest, key: string, object: KubeObject): boolean {
  // The labels of an object may change between the list of its collection and its deletion.
  if (request.verb === "deletecollection") return filterOf({ ...request, labelSelector: "" })?.(object) ?? true;
  if ("dryRun" in request && request.dryRun) return false;
  const { uid = object.metadata.uid } = optionsOf(request)!.preconditions ?? {};
  const named = object.metadata.namespace === undefined ? { ...request, namespace: "" } : request;
  return keyOfRequest(named) === key && uid === object.metadata.uid;
}

/** Returns a grace period in seconds, with a negative value replaced by 1. */
function positive(seconds: number): number {
  return seconds < 0 ? 1 : seconds;
}

/**
 * Returns the grace period in seconds that a deletion must give an object. Only a pod has one, and only while it is
 * bound to a node and has not terminated.
 */
function graceOf({ gracePeriodSeconds }: DeleteOptions, object: KubeObject): number {
  const pod = object as Pod;
  if (object.kind !== "Pod" || (pod.spec.nodeName ?? "") === "" || isTerminal(pod)) return 0;
  return positive(gracePeriodSeconds ?? pod.spec.terminationGracePeriodSeconds ?? 30);
}

function finalizerOf({ metadata }: KubeObject): string | undefined {
  return metadata.finalizers?.find((one) => one === FINALIZERS.Orphan || one === FINALIZERS.Foreground);
}

/**
 * Returns the propagation finalizer that a deletion must set, if any. The request's options take precedence, then a
 * finalizer that the object already has, then the default of its kind.
 */
function finalizerFor({ propagationPolicy }: DeleteOptions, object: KubeObject): string | undefined {
  if (propagationPolicy !== undefined)
    return propagationPolicy === "Background" ? undefined : FINALIZERS[propagationPolicy];
  return finalizerOf(object) ?? (object.kind === "Job" ? FINALIZERS.Orphan : undefined);
}
