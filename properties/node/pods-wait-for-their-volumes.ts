import type { Micros } from "../../models/kernel/index.ts";
import { ATTACHMENTS, NO_ATTACHER, type VolumeAttachment } from "../../models/machinery/attachments.ts";
import type { PersistentVolumeClaim } from "../../models/machinery/kinds/index.ts";
import type { ClusterProperty } from "../cluster/cluster-property.ts";
import { subMap } from "../cluster/ledger.ts";
import { isDeleting, joinKey } from "../cluster/objects.ts";
import { claimKeys } from "../scheduler/naive/storage.ts";
import { podText } from "./kubelet/pods.ts";
import type { KubeletView } from "./kubelet/view.ts";
import { type KubeletListener, watchKubelets } from "./kubelet/watch.ts";

/**
 * Checks that a pod gets its sandbox only when its volumes are attached, according to the responses that the kubelet
 * has received since it first heard of the pod.
 */
export const podsWaitForTheirVolumes: ClusterProperty = {
  id: "node/pods-wait-for-their-volumes",
  kind: "always",
  components: ["kubelet"],
  summary:
    "A pod gets its sandbox only when its volumes are attached to its node, and the node lists its disks as in use.",
  source:
    "kubernetes pkg/kubelet/kubelet.go, SyncPod: WaitForAttachAndMount; pkg/volume/util/operationexecutor/operation_generator.go, GenerateVerifyControllerAttachedVolumeFunc",
  monitor: (context) => watchKubelets(context, (kubelet) => (kubelet.config.awaitsVolumes ? listen(kubelet) : {})),
};

function listen(kubelet: KubeletView): KubeletListener {
  /**
   * For each PersistentVolume name, the keys of the claims that were bound to it in the API responses that the kubelet
   * has received.
   */
  const claims = new Map<string, Map<string, true>>();
  /**
   * For each PersistentVolumeClaim, when the kubelet last learned from the API that the claim's volume is attached to
   * its node and may be used.
   */
  const usableNow = new Map<string, Micros>();
  return {
    answered({ resource }, response) {
      if (response.kind !== "object") return;
      if (resource === "persistentvolumeclaims") {
        const { metadata, spec } = response.object as PersistentVolumeClaim;
        subMap(claims, spec.volumeName ?? "").set(joinKey(metadata.namespace, metadata.name), true);
      }
      if (resource !== ATTACHMENTS) return;
      const attachment = response.object as VolumeAttachment;
      const { attacher, nodeName, source } = attachment.spec;
      if (attachment.status?.attached !== true || isDeleting(attachment) || nodeName !== kubelet.config.node) return;
      for (const claim of subMap(claims, source.persistentVolumeName).keys())
        if (attacher === NO_ATTACHER || kubelet.node?.status?.volumesInUse?.includes(claim))
          usableNow.set(claim, kubelet.now);
    },
    asks(worker, { kind }) {
      if (kind !== "runPodSandbox") return;
      const claim = claimKeys(worker.pod).find((one) => (usableNow.get(one) ?? -Infinity) < worker.addedNow);
      if (claim !== undefined)
        kubelet.violate(`starts ${podText(worker)} without the volume of claim ${claim}`, worker);
    },
  };
}
