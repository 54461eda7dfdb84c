import { mapEach, mapGet } from "../../models/kernel/index.ts";
import type { KubeletState } from "../../models/kubelet/types.ts";
import type { ApiRequest } from "../../models/machinery/api.ts";
import type { Node } from "../../models/machinery/kinds/index.ts";
import type { ClusterProperty } from "../cluster/cluster-property.ts";
import { claimKeys } from "../scheduler/naive/storage.ts";
import { workersOf } from "./kubelet/resources.ts";
import type { KubeletView } from "./kubelet/view.ts";
import { watchKubelets } from "./kubelet/watch.ts";

/**
 * Checks that a node's `volumesInUse` lists exactly the volumes of the pods that may still run. This matters because
 * the attach-detach controller detaches a volume as soon as its node does not list it.
 */
export const volumesInUseAreTrue: ClusterProperty = {
  id: "node/volumes-in-use-are-true",
  kind: "always",
  components: ["kubelet"],
  summary:
    "A node lists as in use the attachable volumes of exactly the pods that may still run, within one round of its status, and releases none before its kubelet knows what runs.",
  source: "kubernetes pkg/kubelet/volumemanager/volume_manager.go, GetVolumesInUse, ReconcilerStatesHasBeenSynced",
  monitor: (context) =>
    watchKubelets(context, (kubelet) => {
      if (!kubelet.config.awaitsVolumes)
        return {
          calls(request) {
            const [claim] = listedBy(request) ?? [];
            if (claim !== undefined) kubelet.violate(`reports claim ${claim} as in use, although nothing is attached`);
          },
        };
      /**
       * Counts the phase changes of the kubelet's pod workers and its patches of the Node. Each of them restarts the
       * deadline, one node status update period, by which the kubelet must report the right `volumesInUse`.
       */
      let changes = 0;
      return {
        changed(worker, old) {
          if (worker.phase !== old?.phase) changes += 1;
        },
        tick() {
          const { node, state, config, syncedNow } = kubelet;
          if (node === null || !state.node.isRegistered || kubelet.awaits("nodes") || !knowsWhatRuns(kubelet, state))
            return;
          const listed = node.status?.volumesInUse ?? [];
          const used = claimsUsed(state);
          const claim = [...listed, ...used].find((one) => listed.includes(one) !== used.includes(one));
          if (claim === undefined) return;
          const heldUs = kubelet.heldUs(`volumes ${changes} ${syncedNow} ${node.metadata.resourceVersion}`);
          if (heldUs > config.nodeStatusUpdateUs) kubelet.violate(`does not report whether claim ${claim} is in use`);
        },
        calls(request) {
          if (request.verb !== "patch" || request.resource !== "nodes") return;
          changes += 1;
          const listed = listedBy(request);
          const wrong = listed && wrongIn(kubelet, listed);
          if (wrong) kubelet.violate(`reports the volume of claim ${wrong}`);
        },
      };
    }),
};

function listedBy(request: ApiRequest): readonly string[] | undefined {
  const isOfNode = request.verb === "patch" && request.resource === "nodes";
  return isOfNode ? (request.patch as unknown as Node).status?.volumesInUse : undefined;
}

/**
 * Describes what is wrong with the volumes that a kubelet reports as in use, or returns null. The states before and
 * after the step both count, because in the same step a pod may terminate, or an orphan be found, before or after the
 * report.
 */
function wrongIn(kubelet: KubeletView, listed: readonly string[]): string | null {
  const { state, before } = kubelet;
  const known = kubelet.node?.status?.volumesInUse ?? [];
  const unsure = [before, state].filter((one) => !knowsWhatRuns(kubelet, one)).length;
  const released = [...claimsUsed(state), ...(unsure === 2 ? known : [])].find((claim) => !listed.includes(claim));
  if (released !== undefined) return `${released} as unused, although a pod may still use it`;
  const allowed = [...claimsUsed(before), ...claimsUsed(state), ...(unsure > 0 ? known : [])];
  const kept = listed.find((claim) => !allowed.includes(claim));
  return kept === undefined ? null : `${kept} as in use, although no pod uses it`;
}

function claimsUsed(state: KubeletState): readonly string[] {
  return workersOf(state).flatMap(({ phase, pod }) => (phase === "terminated" ? [] : claimKeys(pod)));
}

/**
 * Whether a kubelet knows the pod of everything that runs on its node. It cannot know which volumes a container without
 * a pod uses.
 */
function knowsWhatRuns({ pods }: KubeletView, { runtime, workers }: KubeletState): boolean {
  let isKnown = runtime.isSynced && pods?.synced === true;
  mapEach(runtime.pods, "", null, (_, uid) => {
    const worker = mapGet(workers, uid);
    isKnown &&= worker !== undefined && (worker.source !== "runtime" || worker.phase === "terminated");
  });
  return isKnown;
}
