import { mapDifference, mapGet } from "../../models/kernel/index.ts";
import type { KubeletState } from "../../models/kubelet/types.ts";
import type { Pod, Uid } from "../../models/machinery/kinds/index.ts";
import type { ClusterProperty } from "../cluster/cluster-property.ts";
import { clusterLedgerOf } from "../cluster/ledger.ts";
import { isActive } from "../cluster/objects.ts";
import { podText } from "./kubelet/pods.ts";

const STARTS: readonly string[] = ["runPodSandbox", "createContainer", "startContainer"];
const ORDER = { sync: 0, terminating: 1, terminated: 2 } as const;

/**
 * Checks that a kubelet never starts a container or sandbox of a pod that it has begun to terminate. A restarted
 * kubelet has forgotten its own decisions, so it only has to respect what the API shows: that the pod is being deleted,
 * has terminated, or is gone.
 */
export const terminatingNeverRestarted: ClusterProperty = {
  id: "node/terminating-never-restarted",
  kind: "always",
  components: ["kubelet"],
  summary: "A kubelet never starts anything of a pod that it has begun to terminate.",
  source:
    'kubernetes pkg/kubelet/pod_workers.go: "once a pod is terminating, it can not be restarted: the pod UID must be terminated before a new one may start"; kubernetes#37447',
  monitor(context) {
    const ledger = clusterLedgerOf(context);
    /** By kubelet: the UIDs of pods that it has begun to terminate. */
    const terminating = new Map<number, Set<Uid>>();
    return ledger.with({
      concerns: { changes: ["workers"], messages: ["criCall"], notes: [] },
      onStep({ id, index }, before, after) {
        if (after.kind !== "kubelet") return;
        const known = terminating.getOrInsertComputed(index, () => new Set());
        mapDifference((before as KubeletState).workers, after.workers, (uid, old, now) => {
          if (now === undefined) return;
          if (now.phase !== "sync") known.add(uid);
          if (old !== undefined && ORDER[now.phase] < ORDER[old.phase])
            context.violate(`the worker of ${podText(now)} at ${id} goes from ${old.phase} back to ${now.phase}`, {
              uid,
            });
        });
      },
      onCrash({ index }) {
        const known = terminating.get(index);
        for (const uid of known ?? []) if (mayForget(ledger.byUid(uid)?.object as Pod | undefined)) known!.delete(uid);
      },
      onSend(process, _to, message) {
        if (message.kind !== "criCall" || !STARTS.includes(message.request.kind)) return;
        const { kind } = message.request;
        const uid = "podUid" in message.request ? message.request.podUid : "";
        if (!terminating.get(process.index)?.has(uid)) return;
        const worker = process.state.kind === "kubelet" ? mapGet(process.state.workers, uid) : undefined;
        context.violate(
          `${process.id} asks its runtime to ${kind} for ${worker === undefined ? `pod ${uid}` : podText(worker)}, which it had begun to terminate`,
          { uid, kind },
        );
      },
    });
  },
};

/**
 * Whether a restarted kubelet may run a pod again that it had begun to terminate, because the API shows no reason to
 * terminate it.
 */
function mayForget(pod: Pod | undefined): boolean {
  return pod !== undefined && isActive(pod);
}
