import type { Micros } from "../../models/kernel/index.ts";
import type { KubeObject } from "../../models/machinery/kinds/index.ts";
import { JOB_TRACKING_FINALIZER } from "../../models/machinery/well-known.ts";
import type { ClusterProperty } from "../cluster/cluster-property.ts";
import { clusterLedgerOf } from "../cluster/ledger.ts";
import { isDeleting } from "../cluster/objects.ts";

/** Finalizers that the cluster's own controllers remove. */
const OWN: readonly string[] = ["orphan", "foregroundDeletion", JOB_TRACKING_FINALIZER];

/** Where Jobs come and go, some object is always just being deleted. */
const GRACE_US: Micros = 10_000_000;

export const deletedObjectsGo: ClusterProperty = {
  id: "workloads/deleted-objects-go",
  kind: "eventually",
  summary: "A deleted object goes, unless a finalizer that is not Kubernetes' own holds it.",
  source: "kubernetes concepts, Finalizers; pkg/controller/namespace/deletion; kubernetes#77081, #36891, #109485",
  monitor(context) {
    const ledger = clusterLedgerOf(context);
    return ledger.with({
      pending() {
        for (const resource of ledger.resources())
          for (const { key, object, atUs } of ledger.all(resource).values())
            if (isDeleting(object) && isOurs(object) && context.now() - atUs > GRACE_US) {
              const { finalizers = [], deletionTimestamp } = object.metadata;
              return `${resource} ${key} is being deleted${finalizers.length === 0 ? "" : `, with finalizers ${finalizers.join(", ")}`}, and should have been gone by ${deletionTimestamp}`;
            }
        return null;
      },
    });
  },
};

function isOurs({ metadata }: KubeObject): boolean {
  return (metadata.finalizers ?? []).every((finalizer) => OWN.includes(finalizer));
}
