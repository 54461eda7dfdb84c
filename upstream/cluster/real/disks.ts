import { setTimeout as after } from "node:timers/promises";
import type { VolumeAttachment } from "../../../models/machinery/attachments.ts";
import type { Pod } from "../../../models/machinery/kinds/index.ts";
import type { ControlPlane } from "../../control-plane.ts";

const DRIVER = "csi.example.com";
/** How long a disk takes to be attached or detached; `check` assumes the same. */
const DRIVER_MS = 5000;

interface Claim {
  readonly metadata: { readonly namespace: string; readonly name: string };
  readonly spec: object;
}

/** The volume that a claim gets. */
export function volumeFor({ metadata: { namespace, name }, spec }: Claim): object {
  const volume = `${namespace}-${name}`;
  return {
    apiVersion: "v1",
    kind: "PersistentVolume",
    metadata: { name: volume },
    spec: {
      ...spec,
      resources: undefined,
      capacity: { storage: "1Gi" },
      claimRef: { namespace, name },
      csi: { driver: DRIVER, volumeHandle: volume },
    },
  };
}

/** The driver of the disks, and what a kubelet does with them. */
export class Disks {
  readonly #controlPlane: ControlPlane;
  readonly #begun = new Set<string>();

  constructor(controlPlane: ControlPlane) {
    this.#controlPlane = controlPlane;
  }

  async follow({ metadata, spec }: VolumeAttachment): Promise<void> {
    const path = `/apis/storage.k8s.io/v1/volumeattachments/${metadata.name}`;
    const task = `${metadata.uid} ${metadata.deletionTimestamp === undefined ? "attach" : "detach"}`;
    if (this.#begun.has(task)) return;
    this.#begun.add(task);
    if (metadata.deletionTimestamp !== undefined) {
      await after(DRIVER_MS);
      return this.#patch(path, { metadata: { finalizers: null } });
    }
    await this.#patch(path, { metadata: { finalizers: [`external-attacher/${DRIVER}`] } });
    await after(DRIVER_MS);
    await this.#patch(`${path}/status`, { status: { attached: true } });
    const volumesInUse = [`kubernetes.io/csi/${DRIVER}^${spec.source.persistentVolumeName}`];
    await this.#patch(`/api/v1/nodes/${spec.nodeName}/status`, { status: { volumesInUse } });
    const pods = await this.#controlPlane.get<{ items: readonly Pod[] }>(
      `/api/v1/pods?fieldSelector=spec.nodeName%3D${spec.nodeName}`,
    );
    // Until then, the stages of kwok let the pod wait.
    for (const { metadata } of pods.items)
      await this.#patch(`/api/v1/namespaces/${metadata.namespace}/pods/${metadata.name}`, {
        metadata: { annotations: { "seatrial/disk": "attached" } },
      });
  }

  async #patch(path: string, patch: object): Promise<void> {
    const headers = { "content-type": "application/merge-patch+json" };
    const response = await this.#controlPlane.ask({ method: "PATCH", path, headers, body: JSON.stringify(patch) });
    if (response.resume().statusCode !== 200) throw new Error(`${path}: ${response.statusCode}`);
  }
}
