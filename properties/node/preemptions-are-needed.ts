import { mapGet } from "../../models/kernel/index.ts";
import type { PodWorker } from "../../models/kubelet/types.ts";
import type { ClusterProperty } from "../cluster/cluster-property.ts";
import { requestOf } from "../cluster/objects.ts";
import { milliOf } from "../cluster/quota-usage.ts";
import { isCritical, podText } from "./kubelet/pods.ts";
import { lacking, othersThan } from "./kubelet/resources.ts";
import type { KubeletView } from "./kubelet/view.ts";
import { watchKubelets } from "./kubelet/watch.ts";

const CLASSES: readonly (string | undefined)[] = ["BestEffort", "Burstable", "Guaranteed"];

export const preemptionsAreNeeded: ClusterProperty = {
  id: "node/preemptions-are-needed",
  kind: "always",
  components: ["kubelet"],
  summary:
    "A kubelet preempts only for a critical pod that does not fit, only lower priorities and as few pods of as low classes as will do, and refuses that pod only if none will.",
  source:
    "kubernetes pkg/kubelet/preemption/preemption.go, getPodsToPreempt; pkg/kubelet/types/pod_update.go, Preemptable",
  monitor: (context) =>
    watchKubelets(context, (kubelet) => ({
      changed(worker, old) {
        if (old !== undefined) return;
        const isRefused = worker.cause === "rejected" && /^(OutOf|Unexpected)/.test(worker.verdict?.reason ?? "");
        if (worker.waitsFor.length === 0 && !(isRefused && isCritical(worker.pod))) return;
        const wrong = whyWrong(kubelet, worker, isRefused);
        if (wrong !== null) kubelet.violate(wrong, worker);
      },
    })),
};

function whyWrong(kubelet: KubeletView, critical: PodWorker, isRefused: boolean): string | null {
  const phaseBefore = ({ uid }: PodWorker) => mapGet(kubelet.before.workers, uid)?.phase;
  const others = othersThan(kubelet, critical).filter((one) => phaseBefore(one) !== "terminated");
  const victims = others.filter(({ uid }) => critical.waitsFor.includes(uid));
  const isLower = ({ pod }: PodWorker) =>
    !isCritical(pod) || (pod.spec.priority ?? 0) < (critical.pod.spec.priority ?? 0);
  const candidates = others.filter((one) => isLower(one) && (one.phase === "sync" || victims.includes(one)));
  const fitsWithout = (gone: readonly PodWorker[]) =>
    lacking(
      kubelet,
      critical,
      others.filter((one) => !gone.includes(one)),
    ).length === 0;
  if (isRefused) return fitsWithout(candidates) ? `refuses critical ${podText(critical)}, but could make room` : null;
  const rankOf = ({ pod }: PodWorker) => CLASSES.indexOf(pod.status?.qosClass);
  const cheaperThan = (victim: PodWorker) => candidates.filter((one) => rankOf(one) < rankOf(victim));
  // If one pod of a class makes enough room, the smallest such pod is the only victim of that class.
  const isBest = (victim: PodWorker) => {
    const gone = [...cheaperThan(victim), ...victims.filter((one) => rankOf(one) > rankOf(victim))];
    const isPeer = (one: PodWorker) => rankOf(one) === rankOf(victim);
    const enough = candidates.filter(
      (one) => isPeer(one) && phaseBefore(one) === "sync" && fitsWithout([...gone, one]),
    );
    return (
      enough.length === 0 || (victims.filter(isPeer).length === 1 && !enough.some((one) => isSmaller(one, victim)))
    );
  };
  const spared = victims.find(
    (victim) => !isCritical(critical.pod) || !isLower(victim) || fitsWithout(cheaperThan(victim)) || !isBest(victim),
  );
  return spared === undefined ? null : `preempts ${podText(spared)} for ${podText(critical)} without need or right`;
}

/** Whether the first pod requests less memory than the other, or the same memory and less CPU. */
function isSmaller(one: PodWorker, other: PodWorker): boolean {
  const excess = (resource: string) => milliOf(requestOf(one.pod, resource)) - milliOf(requestOf(other.pod, resource));
  return (excess("memory") || excess("cpu")) < 0;
}
