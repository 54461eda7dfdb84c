import type { PersistentVolumeClaim, Pod, Uid } from "../../models/machinery/kinds/index.ts";
import type { ClusterProperty } from "../cluster/cluster-property.ts";
import { type Change, type ClusterLedger, clusterLedgerOf } from "../cluster/ledger.ts";
import { isDeleting, uidOf } from "../cluster/objects.ts";

/**
 * Checks that a deleted claim stays until all pods that use it are gone. Pods that are bound to a node after the
 * deletion of the claim do not count, because a scheduler may not know of the deletion yet.
 */
export const claimsInUseStay: ClusterProperty = {
  id: "workloads/claims-in-use-stay",
  kind: "always",
  components: ["persistentvolume-binder"],
  summary: "A deleted claim stays until all pods that had it are gone, including completed ones.",
  source:
    "kubernetes pkg/controller/volume/pvcprotection, podUsesPVCForDeletion; concepts, Storage Object in Use Protection",
  monitor(context) {
    const ledger = clusterLedgerOf(context);
    /** By the claim's UID: the pods that had it when it was deleted. */
    const users = new Map<Uid, readonly Uid[]>();
    ledger.on("persistentvolumeclaims", ({ key, before, after, revision }: Change<PersistentVolumeClaim>) => {
      if (after !== null) {
        const uid = after.metadata.uid ?? "";
        if (isDeleting(after) && !users.has(uid)) users.set(uid, usersOf(ledger, after));
        return;
      }
      if (before === null) return;
      const had = users.get(before.metadata.uid ?? "") ?? usersOf(ledger, before);
      users.delete(before.metadata.uid ?? "");
      const left = had.map((uid) => ledger.byUid(uid)).find((pod) => pod !== undefined);
      if (left !== undefined) context.violate(`claim ${key} is gone, but pod ${left.key} still uses it`, { revision });
    });
    return ledger.with();
  },
};

/** The pods on nodes that have a claim, by UID. */
export function usersOf(ledger: ClusterLedger, { metadata }: PersistentVolumeClaim): readonly Uid[] {
  const uses = ({ spec }: Pod) =>
    spec.nodeName && spec.volumes?.some((one) => one.persistentVolumeClaim?.claimName === metadata.name);
  const pods = ledger.objects<Pod>("pods").filter((pod) => pod.metadata.namespace === metadata.namespace);
  return pods.filter(uses).map(uidOf);
}
