import { ATTACHMENTS, NO_ATTACHER, type VolumeAttachment } from "../../models/machinery/attachments.ts";
import type { PersistentVolume } from "../../models/machinery/kinds/index.ts";
import type { ClusterProperty } from "../cluster/cluster-property.ts";
import { clusterLedgerOf } from "../cluster/ledger.ts";

export const disksHaveOneNode: ClusterProperty = {
  id: "workloads/disks-have-one-node",
  kind: "always",
  components: "cluster",
  summary: "A disk for one node at a time is never attached to two.",
  source: "kubernetes pkg/controller/volume/attachdetach/reconciler/reconciler.go, reportMultiAttachError",
  monitor(context) {
    const ledger = clusterLedgerOf(context);
    ledger.on<VolumeAttachment>(ATTACHMENTS, ({ before, after }) => {
      if (after?.status?.attached !== true || before?.status?.attached === true) return;
      const { attacher, nodeName, source } = after.spec;
      const name = source.persistentVolumeName;
      const modes = ledger.get<PersistentVolume>("persistentvolumes", name)?.object.spec.accessModes ?? [];
      if (attacher === NO_ATTACHER || !modes.every((mode) => mode.startsWith("ReadWriteOnce"))) return;
      for (const { object: other } of ledger.all<VolumeAttachment>(ATTACHMENTS).values())
        if (
          other.spec.source.persistentVolumeName === name &&
          other.spec.nodeName !== nodeName &&
          other.status?.attached
        )
          context.violate(`disk ${name} is attached to ${nodeName}, and still to ${other.spec.nodeName}`);
    });
    return ledger.with();
  },
};
