import type { Micros } from "../../models/kernel/index.ts";
import type { ResourceName } from "../../models/machinery/api.ts";
import type { KubeObject, OwnerReference, Uid } from "../../models/machinery/kinds/index.ts";
import { resourceOfKind } from "../../models/machinery/resources.ts";
import { callLedgerOf, keyOfRequest } from "../cluster/calls.ts";
import type { ClusterProperty } from "../cluster/cluster-property.ts";
import type { ClusterLedger } from "../cluster/ledger.ts";
import { isDeleting, joinKey } from "../cluster/objects.ts";
import { awaits, FOREGROUND } from "./lifecycle/owners.ts";

/**
 * The longest time assumed between the garbage collector's reading of an object's owners and its deletion of the
 * object. A deletion may be justified by a state that the owner had this long before.
 */
const READ_US: Micros = 30_000_000;

/**
 * Checks that the garbage collector deletes no object that has a live owner. An owner is live if it exists under its
 * UID where the reference says, and is not itself waiting for its dependents to be deleted. Jobs of a CronJob are
 * exempt, because its controller deletes them in the same way when there are too many.
 */
export const gcSparesLiveOwners: ClusterProperty = {
  id: "workloads/gc-spares-live-owners",
  kind: "always",
  components: ["garbage-collector"],
  summary: "The garbage collector deletes no object with a live owner, even if the object got that owner just now.",
  source:
    'kubernetes pkg/controller/garbagecollector/garbagecollector.go, attemptToDeleteItem: "if len(solid) != 0, only delete the references to absent owners"; kubernetes#88097, #65200, #92743',
  monitor(context) {
    const calls = callLedgerOf(context);
    /**
     * For each owner UID, when it was last waiting for its dependents to be deleted. A collector that read the owner at
     * that time cannot know of a later change.
     */
    const waited = new Map<Uid, Micros>();
    calls.ledger.on("*", ({ before, atUs }) => {
      if (before !== null && awaits(before, FOREGROUND)) waited.set(before.metadata.uid ?? "", atUs);
    });
    /** By UID: objects whose deletion was requested, and by which process. */
    const doomed = new Map<Uid, string>();
    /** The UIDs of objects whose deletion a client other than the garbage collector has also requested. */
    const unwanted = new Set<Uid>();
    calls.ledger.on("*", ({ resource, key, before, after, revision }) => {
      const uid = before?.metadata.uid ?? "";
      const id = doomed.get(uid);
      if (id === undefined || before === null || unwanted.has(uid)) return;
      if (after === null) doomed.delete(uid);
      // The object may have got another owner since the request (kubernetes#114603).
      const owner = after === null && !isDeleting(before) ? liveOwnerOf(resource, before) : undefined;
      if (owner !== undefined)
        context.violate(`${id} has collected ${resource} ${key}, which has a new owner, ${owner.kind} ${owner.name}`, {
          revision,
        });
    });
    const hasJustWaited = (uid: Uid) => context.now() - (waited.get(uid) ?? Number.NEGATIVE_INFINITY) < READ_US;
    const liveOwnerOf = (resource: ResourceName, object: KubeObject) =>
      object.metadata.ownerReferences?.find(
        (one) =>
          (one.kind !== "CronJob" || resource !== "jobs") &&
          isSolid(calls.ledger, object, one) &&
          !hasJustWaited(one.uid),
      );
    calls.listen({
      called({ request }, { id, config }) {
        if (request.verb !== "delete") return;
        // Among the deletions of a manager, only those of the collector have both a UID and a propagation policy.
        const { preconditions, propagationPolicy } = request.options;
        const stored = calls.ledger.get(request.resource, keyOfRequest(request));
        if (
          config.kind !== "controllerManager" ||
          preconditions?.uid === undefined ||
          propagationPolicy === undefined
        ) {
          unwanted.add(stored?.object.metadata.uid ?? "");
          return;
        }
        if (stored === undefined || stored.object.metadata.uid !== preconditions.uid || isDeleting(stored.object))
          return;
        // The API server refuses the deletion if the object has changed since the collector read it.
        const { resourceVersion = String(stored.revision) } = preconditions;
        if (resourceVersion !== String(stored.revision)) return;
        const owner = liveOwnerOf(request.resource, stored.object);
        if (owner === undefined) doomed.set(preconditions.uid, id);
        else
          context.violate(
            `${id} collects ${request.resource} ${stored.key} as garbage, but its owner ${owner.kind} ${owner.name} still exists`,
            { uid: stored.object.metadata.uid, owner: owner.uid },
          );
      },
    });
    return calls.with();
  },
};

/** Whether the referenced owner exists, and is not being deleted in the foreground. */
export function isSolid(ledger: ClusterLedger, { metadata }: KubeObject, owner: OwnerReference): boolean {
  const { name: resource, namespaced } = resourceOfKind(owner.apiVersion, owner.kind);
  const found = ledger.get(resource, joinKey(namespaced ? metadata.namespace : "", owner.name))?.object;
  return found !== undefined && found.metadata.uid === owner.uid && !awaits(found, FOREGROUND);
}
