import type { PersistentVolume, PersistentVolumeClaim } from "../../models/machinery/kinds/index.ts";
import type { ClusterProperty } from "../cluster/cluster-property.ts";
import { type Change, clusterLedgerOf } from "../cluster/ledger.ts";
import { joinKey } from "../cluster/objects.ts";

/**
 * Checks that a volume is released only when its claim is gone or has another volume. A released volume may be deleted,
 * with all its data.
 */
export const claimedVolumesStay: ClusterProperty = {
  id: "workloads/claimed-volumes-stay",
  kind: "always",
  components: ["persistentvolume-binder"],
  summary: "A volume is released only when its claim is gone or has another volume.",
  source: "kubernetes pkg/controller/volume/persistentvolume/pv_controller.go, syncVolume; kubernetes#83177, #105131",
  monitor(context) {
    const ledger = clusterLedgerOf(context);
    const claimOf = ({ spec }: PersistentVolume) => {
      const { namespace, name = "" } = spec.claimRef ?? {};
      return ledger.get<PersistentVolumeClaim>("persistentvolumeclaims", joinKey(namespace, name))?.object;
    };
    ledger.on("persistentvolumes", ({ key, before, after, revision }: Change<PersistentVolume>) => {
      const uid = after?.spec.claimRef?.uid ?? "";
      if (after === null || uid === "" || before?.status?.phase === after.status?.phase) return;
      const claim = claimOf(after);
      if (after.status?.phase !== "Released" || claim?.metadata.uid !== uid) return;
      if ((claim.spec.volumeName ?? key) === key)
        context.violate(`volume ${key} is released, but its claim ${claim.metadata.name} still exists`, { revision });
    });
    return ledger.with();
  },
};
