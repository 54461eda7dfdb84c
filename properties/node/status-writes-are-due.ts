import { mapEach, mapGet } from "../../models/kernel/index.ts";
import type { ApiRequest } from "../../models/machinery/api.ts";
import type { Pod, PodStatus, Uid } from "../../models/machinery/kinds/index.ts";
import type { ClusterProperty } from "../cluster/cluster-property.ts";
import { conditionOf, same } from "../cluster/objects.ts";
import { podText } from "./kubelet/pods.ts";
import type { KubeletView } from "./kubelet/view.ts";
import { type KubeletListener, watchKubelets } from "./kubelet/watch.ts";

/**
 * Checks that a kubelet writes the latest status of each pod promptly, and retries failed writes. Time in which it
 * waits for the response to a write does not count.
 */
export const statusWritesAreDue: ClusterProperty = {
  id: "node/status-writes-are-due",
  kind: "always",
  components: ["kubelet"],
  summary:
    "A kubelet writes the latest status of a pod with its UID, one write at a time, and again within one period if that fails or another writer changes it.",
  source: "kubernetes pkg/kubelet/status/status_manager.go, syncPod, syncBatch, needsUpdate, needsReconcile",
  monitor: (context) => watchKubelets(context, listen),
};

/** The record of a kubelet's latest request to write a pod's status to the API, and of its outcome. */
interface Write {
  readonly status: PodStatus;
  readonly number: number;
  /** The pod's resourceVersion after the write: 0 if the write has not succeeded, and Infinity if the pod is gone. */
  version: number;
}

function listen(kubelet: KubeletView): KubeletListener {
  const writes = new Map<Uid, Write>();
  return {
    calls(request) {
      const patch = statusPatchIn(request);
      if (patch === null) return;
      const writesPod = `writes a status of pod ${request.namespace}/${patch.name}`;
      const uid = patch.pod.metadata?.uid ?? "";
      const status = mapGet(kubelet.state.reports, uid)?.status;
      if (status === undefined) kubelet.violate(`${writesPod} without its UID`);
      else if (!shows(patch.pod.status, status)) kubelet.violate(`${writesPod} that is not the latest`);
      else if (openWrites(kubelet) > 1) kubelet.violate(`${writesPod} while another write is in progress`);
      else writes.set(uid, { status, number: (writes.get(uid)?.number ?? 0) + 1, version: 0 });
    },
    answered(request, response) {
      const write = writes.get(statusPatchIn(request)?.pod.metadata?.uid ?? "");
      if (write === undefined) return;
      if (response.kind === "status" && response.status.code === 404) write.version = Infinity;
      if (response.kind !== "object") return;
      const { metadata, status } = response.object as Pod;
      write.version = Number(metadata.resourceVersion);
      // The write may remove a pod without a grace period, and is then never stored.
      if (metadata.deletionGracePeriodSeconds !== 0 && !shows(status, write.status))
        kubelet.violate(
          `writes a status of pod ${request.namespace}/${metadata.name} that leaves parts of the old one`,
        );
    },
    tickOf(worker) {
      const { uid, pod } = worker;
      const status = kubelet.statusOf(worker);
      if (status === undefined || worker.isRemoved) return;
      const write = writes.get(uid);
      // The informer has not shown anything newer than the write.
      if (write?.status === status && Number(pod.metadata.resourceVersion) <= write.version) return;
      if (write?.version === Infinity || shows(pod.status, status) || openWrites(kubelet) > 0) return;
      if (
        kubelet.heldUs(`${uid} status ${write?.number} ${pod.metadata.resourceVersion}`) > kubelet.config.statusSyncUs
      )
        kubelet.violate(`does not write the status of ${podText(worker)}, although the API shows another`, worker);
    },
  };
}

function statusPatchIn(request: ApiRequest): { readonly name: string; readonly pod: Partial<Pod> } | null {
  if (request.verb !== "patch" || request.resource !== "pods" || request.subresource !== "status") return null;
  return { name: request.name, pod: request.patch as unknown as Partial<Pod> };
}

function openWrites({ state }: KubeletView): number {
  let count = 0;
  mapEach(state.api.calls, "", null, ({ request }) => {
    if (statusPatchIn(request) !== null) count += 1;
  });
  return count;
}

/** The status fields for which the kubelet keeps the value in the API if it has none of its own. */
const PLAIN_FIELDS = ["podIP", "hostIP", "startTime"] as const;

/**
 * Whether a stored status or a patch agrees with the kubelet's own status in phase, reasons, conditions, addresses,
 * start time and containers.
 */
function shows(status: PodStatus | undefined, own: PodStatus): boolean {
  return (
    status !== undefined &&
    status.phase === own.phase &&
    isExplainedAlike(status, own) &&
    PLAIN_FIELDS.every((field) => own[field] === undefined || status[field] === own[field]) &&
    (own.conditions ?? []).every((one) => {
      const shown = conditionOf(status.conditions, one.type);
      return shown?.status === one.status && isExplainedAlike(shown, one);
    }) &&
    same(status.containerStatuses, own.containerStatuses) &&
    same(status.initContainerStatuses, own.initContainerStatuses)
  );
}

type Explained = Pick<PodStatus, "reason" | "message">;

function isExplainedAlike(one: Explained, other: Explained): boolean {
  return (one.reason ?? "") === (other.reason ?? "") && (one.message ?? "") === (other.message ?? "");
}
