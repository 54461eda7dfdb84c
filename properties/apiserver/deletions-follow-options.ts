import type { RequestId } from "../../models/kernel/index.ts";
import type { ApiRequest, ApiResponse } from "../../models/machinery/api.ts";
import type { DeleteOptions, Eviction, KubeObject, Pod } from "../../models/machinery/kinds/index.ts";
import { type ApiCall, callLedgerOf, keyOfRequest } from "../cluster/calls.ts";
import type { ClusterProperty } from "../cluster/cluster-property.ts";
import { type Change, type ClusterLedger, objectsAt } from "../cluster/ledger.ts";
import { isDeleting, isTerminal, keyOf, same, uidOf } from "../cluster/objects.ts";
import { remember } from "./history.ts";
import { filterOf, whyWrongRefusal } from "./selections.ts";

const FINALIZERS = { Orphan: "orphan", Foreground: "foregroundDeletion" } as const;

/** Custom resources are left out: the server deletes them by itself when their definition goes. */
export const deletionsFollowOptions: ClusterProperty = {
  id: "apiserver/deletions-follow-options",
  kind: "always",
  summary:
    "An object is deleted only on request, with that request's grace period and propagation, and a pod stays during its grace period.",
  source:
    "kubernetes apiserver registry/rest/delete.go, BeforeDelete; pkg/registry/core/pod/strategy.go, CheckGracefulDelete; concepts, Pod Lifecycle, Termination of Pods",
  monitor(context) {
    const calls = callLedgerOf(context);
    /** The deletions that may still be carried out. */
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
      const why = whyUnasked(change, open);
      if (why !== null) context.violate(`${change.resource} ${change.key} ${why}`, { revision: change.revision });
    });
    return calls.with();
  },
};

/** Null: the request deletes nothing. */
function optionsOf(request: ApiRequest): DeleteOptions | null {
  if (request.verb === "delete" || request.verb === "deletecollection") return request.options;
  if (request.verb !== "create" || request.subresource !== "eviction") return null;
  return (request.object as Eviction).deleteOptions ?? {};
}

/** A successful delete leaves its object marked, with no more time than it asked for. */
function whyIgnored({ request }: ApiCall, response: ApiResponse): string | null {
  if (request.verb !== "delete" || request.dryRun || response.kind !== "object" || response.object.kind !== "Pod")
    return null;
  const { deletionGracePeriodSeconds: left = 0 } = response.object.metadata;
  const { gracePeriodSeconds: asked = left } = request.options;
  if (!isDeleting(response.object)) return "is not marked after its deletion";
  return left > positive(asked) ? `keeps a grace period of ${left} s after a deletion with ${asked} s` : null;
}

/** A deletecollection deletes the objects that it selects at one revision (registry/store.go, DeleteCollection). */
function whyWrongCollection(ledger: ClusterLedger, { request, sentAt }: ApiCall, response: ApiResponse): string | null {
  if (request.verb !== "deletecollection") return null;
  const misjudged = whyWrongRefusal(request, response.kind === "status" ? response.status : null, true);
  if (misjudged !== null) return `are answered ${misjudged}`;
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
  if (before === null || resource === "events" || resource.includes(".")) return null;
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

/** A negative grace period counts as 1 s. */
function positive(seconds: number): number {
  return seconds < 0 ? 1 : seconds;
}

/** Only a pod has a grace period, and only while it is on a node and has not ended. */
function graceOf({ gracePeriodSeconds }: DeleteOptions, object: KubeObject): number {
  const pod = object as Pod;
  if (object.kind !== "Pod" || (pod.spec.nodeName ?? "") === "" || isTerminal(pod)) return 0;
  return positive(gracePeriodSeconds ?? pod.spec.terminationGracePeriodSeconds ?? 30);
}

function finalizerOf({ metadata }: KubeObject): string | undefined {
  return metadata.finalizers?.find((one) => one === FINALIZERS.Orphan || one === FINALIZERS.Foreground);
}

/** The options decide, else a finalizer that is already there, else the kind. */
function finalizerFor({ propagationPolicy }: DeleteOptions, object: KubeObject): string | undefined {
  if (propagationPolicy !== undefined)
    return propagationPolicy === "Background" ? undefined : FINALIZERS[propagationPolicy];
  return finalizerOf(object) ?? (object.kind === "Job" ? FINALIZERS.Orphan : undefined);
}
