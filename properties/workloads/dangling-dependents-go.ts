import type { Micros } from "../../models/kernel/index.ts";
import type { KubeObject, OwnerReference } from "../../models/machinery/kinds/index.ts";
import { DEFINITIONS, resourceOfKind, STORED_RESOURCES } from "../../models/machinery/resources.ts";
import type { ClusterProperty } from "../cluster/cluster-property.ts";
import { type ClusterLedger, clusterLedgerOf } from "../cluster/ledger.ts";
import { isDeleting } from "../cluster/objects.ts";
import { hasInvalidOwner } from "./lifecycle/owners.ts";

/**
 * How long a dependent may exist without its owner before the liveness check counts it as overdue for garbage
 * collection. This allowance is needed because, where Jobs come and go, some owner has always just been deleted.
 */
const GRACE_US: Micros = 10_000_000;

export const danglingDependentsGo: ClusterProperty = {
  id: "workloads/dangling-dependents-go",
  kind: "eventually",
  components: "cluster",
  summary: "An object whose owners are all gone goes, too.",
  source:
    'kubernetes concepts, Garbage Collection: "Kubernetes checks for and deletes objects that no longer have owner references, like the pods left behind when you delete a ReplicaSet"; kubernetes#109748',
  monitor(context) {
    const ledger = clusterLedgerOf(context);
    return ledger.with({
      pending() {
        for (const resource of ledger.resources())
          for (const { key, object, atUs } of ledger.all(resource).values()) {
            const owners = object.metadata.ownerReferences ?? [];
            if (
              owners.length === 0 ||
              isDeleting(object) ||
              hasInvalidOwner(object) ||
              context.now() - atUs <= GRACE_US ||
              hasOwner(ledger, object) ||
              owners.some((owner) => isOfUnknownKind(ledger, owner))
            )
              continue;
            return `${resource} ${key} still exists, but its owner ${owners[0]!.kind} ${owners[0]!.name} with UID ${owners[0]!.uid} does not`;
          }
        return null;
      },
    });
  },
};

/**
 * Whether an object has an owner that exists, even if the owner's name differs from that in the reference. The garbage
 * collector identifies owners by UID, and does not re-examine a reference in which only the name has changed
 * (graph_builder.go, referencesDiffs).
 */
function hasOwner(ledger: ClusterLedger, { metadata }: KubeObject): boolean {
  return (metadata.ownerReferences ?? []).some(({ uid }) => ledger.byUid(uid) !== undefined);
}

/**
 * Whether the cluster has never had an owner's kind. The garbage collector then waits for its definition, and does not
 * treat the owner as absent (errors.go, restMappingError).
 */
function isOfUnknownKind(ledger: ClusterLedger, { apiVersion, kind }: OwnerReference): boolean {
  if (STORED_RESOURCES.some((resource) => resource.kind === kind)) return false;
  const { name } = resourceOfKind(apiVersion, kind);
  return ledger.lastRevision(name) === 0 && !ledger.lastChanges(DEFINITIONS).has(name);
}
