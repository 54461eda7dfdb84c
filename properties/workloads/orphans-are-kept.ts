import type { Micros, RequestId } from "../../models/kernel/index.ts";
import type { ApiRequest } from "../../models/machinery/api.ts";
import type { KubeObject, OwnerReference, Uid } from "../../models/machinery/kinds/index.ts";
import { callLedgerOf, keyOfRequest } from "../cluster/calls.ts";
import type { ClusterProperty } from "../cluster/cluster-property.ts";
import { same } from "../cluster/objects.ts";
import { openCallOf } from "../controllers/manager-steps.ts";
import { isSolid } from "./gc-spares-live-owners.ts";
import { awaits, GARBAGE_COLLECTOR, ORPHAN } from "./lifecycle/owners.ts";

/**
 * Checks that the garbage collector keeps the dependents of an owner that was deleted with the policy Orphan. Only
 * objects that were dependents before the deletion count, however briefly. The real collector may not have heard of a
 * dependent that appeared just before; the model's collector asks the API.
 */
export const orphansAreKept: ClusterProperty = {
  id: "workloads/orphans-are-kept",
  kind: "always",
  components: ["garbage-collector"],
  summary: "The garbage collector keeps objects whose owner was deleted with the propagation policy Orphan.",
  source:
    'kubernetes concepts, Garbage Collection: "Kubernetes leaves behind orphaned objects"; pkg/controller/garbagecollector, attemptToOrphan; kubernetes#26120',
  monitor(context) {
    const calls = callLedgerOf(context);
    const createdAt = new Map<Uid, Micros>();
    /** Owners that were deleted with the policy Orphan, and when that began. */
    const orphaning = new Map<Uid, { readonly owner: KubeObject; readonly atUs: Micros }>();
    /** Owners that were also deleted with another policy, or whose finalizer a user has removed. */
    const contested = new Set<Uid>();
    /** Requests of users that replace the finalizers of an object. */
    const overwrites = new Set<RequestId>();
    const isOverwritten = (resource: string, key: string) =>
      [...calls.open()].some(
        ({ id, request }) => overwrites.has(id) && request.resource === resource && keyOfRequest(request) === key,
      );
    calls.ledger.on("*", ({ resource, key, before, after, atUs }) => {
      const uid = (after ?? before)?.metadata.uid ?? "";
      const isOrphaning = after !== null && awaits(after, ORPHAN);
      if (before !== null && awaits(before, ORPHAN) && !isOrphaning && isOverwritten(resource, key)) contested.add(uid);
      if (after === null) {
        createdAt.delete(uid);
        return;
      }
      // When the object got its present owners.
      if (!same(before?.metadata.ownerReferences ?? null, after.metadata.ownerReferences ?? null))
        createdAt.set(uid, atUs);
      if (isOrphaning && !orphaning.has(uid)) orphaning.set(uid, { owner: after, atUs });
    });
    calls.listen({
      called({ id: call, request }, { id, config, state }) {
        if (config.kind === "kubectl" && replacesFinalizers(request)) overwrites.add(call);
        if (request.verb !== "delete") return;
        const { preconditions, propagationPolicy } = request.options;
        if (propagationPolicy === "Background" || propagationPolicy === "Foreground")
          contested.add(calls.ledger.get(request.resource, keyOfRequest(request))?.object.metadata.uid ?? "");
        if (preconditions?.uid === undefined || openCallOf(state, call)?.controller !== GARBAGE_COLLECTOR) return;
        const stored = calls.ledger.get(request.resource, keyOfRequest(request));
        if (stored === undefined || stored.object.metadata.uid !== preconditions.uid) return;
        const owners = stored.object.metadata.ownerReferences ?? [];
        const owner = owners.find((one) => {
          const orphaned = orphaning.get(one.uid);
          return orphaned !== undefined && !contested.has(one.uid) && names(one, stored.object, orphaned.owner);
        });
        if (owner === undefined || owners.some((one) => isSolid(calls.ledger, stored.object, one))) return;
        if ((createdAt.get(preconditions.uid) ?? Number.POSITIVE_INFINITY) > orphaning.get(owner.uid)!.atUs) return;
        context.violate(
          `${id} collects ${request.resource} ${stored.key}, whose owner ${owner.kind} ${owner.name} was deleted with the policy Orphan`,
          { uid: preconditions.uid, owner: owner.uid },
        );
      },
    });
    return calls.with();
  },
};

function replacesFinalizers(request: ApiRequest): boolean {
  if (request.verb !== "patch") return request.verb === "update" && request.subresource === "";
  return request.type === "merge" && (request.patch as Partial<KubeObject> | null)?.metadata?.finalizers !== undefined;
}

/**
 * Whether a dependent's reference really names this owner. If the name is wrong, or the owner is in another namespace,
 * the owner counts as absent, and the dependent is collected (garbagecollector, ownerReferenceMatchesCoordinates).
 */
function names({ kind, name }: OwnerReference, dependent: KubeObject, owner: KubeObject): boolean {
  const { namespace } = owner.metadata;
  const isReached = namespace === undefined || namespace === dependent.metadata.namespace;
  return kind === owner.kind && name === owner.metadata.name && isReached;
}
