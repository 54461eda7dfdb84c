import type { PersistentVolume, PersistentVolumeClaim } from "../../models/machinery/kinds/index.ts";
import { BIND_COMPLETED_ANNOTATION } from "../../models/machinery/well-known.ts";
import type { ClusterProperty } from "../cluster/cluster-property.ts";
import { type Change, clusterLedgerOf } from "../cluster/ledger.ts";

/**
 * Returns the name of the volume to which a claim is bound. Empty if the claim only asks for a volume by name, or has
 * lost its volume.
 */
function volumeOf(claim: PersistentVolumeClaim | null): string {
  const isBound = claim?.metadata.annotations?.[BIND_COMPLETED_ANNOTATION] !== undefined;
  return isBound && claim.status?.phase !== "Lost" ? (claim.spec.volumeName ?? "") : "";
}

/** Checks that a volume is bound to at most one claim. It must be released before another claim gets it. */
export const volumeHasOneClaim: ClusterProperty = {
  id: "scheduler/volume-has-one-claim",
  kind: "always",
  components: ["scheduler"],
  summary: "A volume belongs to one claim.",
  source:
    'kubernetes concepts, Persistent Volumes: "A PVC to PV binding is a one-to-one mapping"; pkg/controller/volume/persistentvolume/pv_controller.go, bind; kubernetes#16432',
  monitor(context) {
    const ledger = clusterLedgerOf(context);
    ledger.on("persistentvolumeclaims", ({ key, before, after }: Change<PersistentVolumeClaim>) => {
      const name = volumeOf(after);
      if (name === "" || name === volumeOf(before)) return;
      for (const { key: other, object } of ledger.all<PersistentVolumeClaim>("persistentvolumeclaims").values())
        if (other !== key && volumeOf(object) === name)
          return context.violate(`the claims ${other} and ${key} are both bound to volume ${name}`, {
            claims: [other, key],
          });
    });
    ledger.on("persistentvolumes", ({ key, before, after }: Change<PersistentVolume>) => {
      const one = before?.spec.claimRef?.uid ?? "";
      const two = after?.spec.claimRef?.uid ?? "";
      if (one !== "" && two !== "" && one !== two)
        context.violate(`volume ${key} goes from claim ${one} to claim ${two} without being released`, {
          from: one,
          to: two,
        });
    });
    return ledger.with();
  },
};
