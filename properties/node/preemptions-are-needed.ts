import { mapEach, mapHas } from "../../models/kernel/index.ts";
import type { PodWorker } from "../../models/kubelet/types.ts";
import type { ClusterProperty } from "../cluster/cluster-property.ts";
import { quantityOf, requestOf } from "../cluster/objects.ts";
import { isCritical, podText } from "./kubelet/pods.ts";
import type { KubeletView } from "./kubelet/view.ts";
import { watchKubelets } from "./kubelet/watch.ts";

const CLASSES: readonly (string | undefined)[] = ["BestEffort", "Burstable", "Guaranteed"];

export const preemptionsAreNeeded: ClusterProperty = {
  id: "node/preemptions-are-needed",
  kind: "always",
  summary:
    "A kubelet preempts only for a critical pod that does not fit, only lower priorities and as low classes as will do, and refuses that pod only if none will.",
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
  const others: PodWorker[] = [];
  const wasHolding = new Set<string>();
  mapEach(kubelet.before.workers, "", null, ({ uid, phase }) => {
    if (phase !== "terminated") wasHolding.add(uid);
  });
  mapEach(kubelet.state.workers, "", null, (one) => {
    const isNew = !mapHas(kubelet.before.workers, one.uid);
    if (one !== critical && (isNew || wasHolding.has(one.uid))) others.push(one);
  });
  const victims = others.filter(({ uid }) => critical.waitsFor.includes(uid));
  const isLower = ({ pod }: PodWorker) =>
    !isCritical(pod) || (pod.spec.priority ?? 0) < (critical.pod.spec.priority ?? 0);
  const candidates = others.filter((one) => isLower(one) && (one.phase === "sync" || victims.includes(one)));
  const fitsWithout = (gone: readonly PodWorker[]) =>
    fits(
      kubelet,
      critical,
      others.filter((one) => !gone.includes(one)),
    );
  if (isRefused) return fitsWithout(candidates) ? `refuses critical ${podText(critical)}, but could make room` : null;
  const rankOf = ({ pod }: PodWorker) => CLASSES.indexOf(pod.status?.qosClass);
  const spared = victims.find(
    (victim) =>
      !isCritical(critical.pod) ||
      !isLower(victim) ||
      fitsWithout(candidates.filter((one) => rankOf(one) < rankOf(victim))),
  );
  return spared === undefined ? null : `preempts ${podText(spared)} for ${podText(critical)} without need or right`;
}

function fits({ config }: KubeletView, { pod }: PodWorker, beside: readonly PodWorker[]): boolean {
  const { pods, ...resources } = config.allocatable;
  if (beside.length >= quantityOf(pods)) return false;
  return [...Object.keys(resources), "ephemeral-storage"].every((resource) => {
    const own = requestOf(pod, resource);
    const all = beside.reduce((sum, other) => sum + requestOf(other.pod, resource), own);
    return own === 0 || all <= quantityOf(resources[resource]) * (1 + 1e-9);
  });
}
