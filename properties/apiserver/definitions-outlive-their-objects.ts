import { DEFINITIONS } from "../../models/machinery/resources.ts";
import type { ClusterProperty } from "../cluster/cluster-property.ts";
import { clusterLedgerOf } from "../cluster/ledger.ts";
import { isDeleting } from "../cluster/objects.ts";

/** The finalizer that the API server adds to a deleted CustomResourceDefinition, and later removes itself. */
export const CLEANUP = "customresourcecleanup.apiextensions.k8s.io";

/**
 * Checks that a deleted CustomResourceDefinition stays until its objects are gone. As in Kubernetes, a create that
 * races with the deletion may leave an object behind.
 */
export const definitionsOutliveTheirObjects: ClusterProperty = {
  id: "apiserver/definitions-outlive-their-objects",
  kind: "always",
  components: ["apiserver"],
  summary: "A deleted CustomResourceDefinition keeps its cleanup finalizer until the objects that it had are gone.",
  source: "kubernetes apiextensions-apiserver pkg/controller/finalizer/crd_finalizer.go, deleteInstances",
  monitor(context) {
    const ledger = clusterLedgerOf(context);
    /** For each definition, the UIDs of its objects when its deletion began. */
    const had = new Map<string, ReadonlySet<string | undefined>>();
    ledger.on(DEFINITIONS, ({ key, before, after, revision }) => {
      const objects = [...ledger.all(key).values()];
      if (after !== null && isDeleting(after) && after.metadata.finalizers?.includes(CLEANUP)) {
        if (before !== null && !isDeleting(before))
          had.set(key, new Set(objects.map(({ object }) => object.metadata.uid)));
        return;
      }
      const left = objects.find(({ object }) => had.get(key)?.has(object.metadata.uid));
      had.delete(key);
      if (left !== undefined)
        context.violate(`definition ${key} is released while it has the object ${left.key}`, { revision });
    });
    return ledger.with();
  },
};
