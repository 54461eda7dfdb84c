import type { PodWorker } from "../../../models/kubelet/types.ts";
import type { PodStatus, Uid } from "../../../models/machinery/kinds/index.ts";
import type { KubeletView } from "./view.ts";
import type { KubeletListener } from "./watch.ts";

/** Describes what is wrong with a pod status, or returns null if it is correct. `old` is the previous status. */
export type StatusCheck = (worker: PodWorker, status: PodStatus, old: PodStatus | undefined) => string | null;

/**
 * Returns a listener that applies `check` to each new pod status. It also checks the latest status of an idle pod
 * worker again whenever the kubelet has received new information since.
 */
export function checkStatuses(kubelet: KubeletView, check: StatusCheck): KubeletListener {
  const checked = new Map<Uid, { readonly snapshot: object; readonly pod: object; readonly changes: number }>();
  const reported = (worker: PodWorker, status: PodStatus, old: PodStatus | undefined) => {
    checked.set(worker.uid, { snapshot: kubelet.snapshot(worker), pod: worker.pod, changes: kubelet.probes.changes });
    const wrong = check(worker, status, old);
    if (wrong !== null) kubelet.violate(`reports ${wrong}`, worker);
  };
  return {
    reported,
    tickOf(worker) {
      if (worker.phase !== "sync" || !kubelet.isIdle(worker)) return;
      const last = checked.get(worker.uid);
      const isSame = last?.pod === worker.pod && last.snapshot === kubelet.snapshot(worker);
      if (isSame && last.changes === kubelet.probes.changes) return;
      const status = kubelet.statusOf(worker) ?? {};
      reported(worker, status, status);
    },
  };
}
