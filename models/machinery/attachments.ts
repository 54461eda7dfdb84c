/** The attachment of a volume to a node (storage.k8s.io/v1 VolumeAttachment). While it exists, the node may have the volume. */
import { nameSuffix } from "./hash.ts";
import type { KubeObject } from "./kinds/index.ts";

export const ATTACHMENTS = "volumeattachments.storage.k8s.io";

export interface VolumeAttachment extends KubeObject {
  readonly kind: "VolumeAttachment";
  readonly spec: {
    readonly attacher: string;
    readonly nodeName: string;
    readonly source: { readonly persistentVolumeName: string };
  };
  readonly status?: { readonly attached: boolean };
}

/** The attacher name for volumes that need no attacher, such as host directories and network shares. */
export const NO_ATTACHER = "none";

export function attachmentOf(volume: string, node: string, attacher: string): VolumeAttachment {
  return {
    apiVersion: "storage.k8s.io/v1",
    kind: "VolumeAttachment",
    metadata: {
      name: attachmentName(volume, node),
      // Until the driver has detached the volume (kubernetes-csi/external-attacher, GetFinalizerName).
      ...(attacher === NO_ATTACHER
        ? {}
        : { finalizers: [`external-attacher/${attacher.replace(/[^a-zA-Z0-9-]/g, "-")}`] }),
    },
    spec: { attacher, nodeName: node, source: { persistentVolumeName: volume } },
  };
}

/**
 * Returns the name of a VolumeAttachment, which is derived from the volume and the node
 * (pkg/volume/csi/csi_attacher.go, getAttachmentName).
 */
export function attachmentName(volume: string, node: string): string {
  return `csi-${nameSuffix(`${volume}/${node}`)}-${nameSuffix(`${node}/${volume}`)}`;
}
