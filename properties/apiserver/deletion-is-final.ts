import type { KubeObject } from "../../models/machinery/kinds/index.ts";
import type { ClusterProperty } from "../cluster/cluster-property.ts";
import { clusterLedgerOf } from "../cluster/ledger.ts";

/**
 * The finalizers that a repeated delete may still add, to choose another propagation policy (store.go,
 * deletionFinalizersForGarbageCollection).
 */
const OF_PROPAGATION: readonly string[] = ["orphan", "foregroundDeletion"];

export const deletionIsFinal: ClusterProperty = {
  id: "apiserver/deletion-is-final",
  kind: "always",
  components: ["apiserver"],
  summary: "A deletion is never taken back or postponed, and no finalizer is added after it has begun.",
  source:
    'kubernetes apimachinery meta/v1 ObjectMeta.DeletionTimestamp: "Once set, this value may not be unset or be set further into the future"; api/validation/objectmeta.go, ValidateNoNewFinalizers: "no new finalizers can be added if the object is being deleted"',
  monitor(context) {
    const ledger = clusterLedgerOf(context);
    ledger.on("*", ({ resource, key, before, after, revision }) => {
      const ends = before?.metadata.deletionTimestamp;
      if (ends === undefined || before === null || after === null) return;
      if (before.metadata.uid !== after.metadata.uid) return;
      const endsNow = after.metadata.deletionTimestamp;
      if (endsNow === undefined) context.violate(`the deletion of ${resource} ${key} is taken back`, { revision });
      else if (endsNow > ends && !isShorter(before, after))
        context.violate(`the deletion of ${resource} ${key} is postponed from ${ends} to ${endsNow}`, { revision });
      const had = before.metadata.finalizers ?? [];
      const added = (after.metadata.finalizers ?? []).find(
        (one) => !had.includes(one) && !OF_PROPAGATION.includes(one),
      );
      if (added !== undefined)
        context.violate(`finalizer ${added} is added to ${resource} ${key}, which is being deleted`, { revision });
    });
    return ledger.with();
  },
};

/**
 * Whether a later delete asked for a shorter grace period. If that period has already passed, the deletionTimestamp
 * moves to the current time, which may be later than its previous value (registry/rest/delete.go, BeforeDelete).
 */
function isShorter(before: KubeObject, after: KubeObject): boolean {
  const { deletionGracePeriodSeconds: old = 0 } = before.metadata;
  return (after.metadata.deletionGracePeriodSeconds ?? 0) < old;
}
