import type { KubeletConfig } from "../../models/kubelet/types.ts";
import type { RuntimeContainer } from "../../models/runtime/types.ts";
import type { ClusterProperty } from "../cluster/cluster-property.ts";
import { subMap } from "../cluster/ledger.ts";
import { runningLedgerOf } from "../cluster/running.ts";
import { backoffUs, realText } from "./kubelet/pods.ts";
import { lastBefore } from "./restarts-follow-policy.ts";

/**
 * Checks that a container that keeps exiting is restarted with exponential backoff. The first restart needs no wait.
 * The kubelet forgets earlier restarts when it restarts itself, or when the container has run for a long time.
 */
export const crashLoopsBackOff: ClusterProperty = {
  id: "node/crash-loops-back-off",
  kind: "always",
  components: ["kubelet"],
  summary:
    "A container that ends again and again waits before each restart, twice as long each time, from 10 s up to 5 min.",
  source: "kubernetes concepts, Pod Lifecycle: CrashLoopBackOff; pkg/kubelet/kuberuntime, doBackOff; kubernetes#4121",
  monitor(context) {
    const running = runningLedgerOf(context);
    const kubelets = new Map<string, KubeletConfig>();
    for (const { config, host } of context.processes) if (config.kind === "kubelet") kubelets.set(host, config);
    /**
     * The latest restart of each container since its kubelet started: by host, and then by pod, container name and
     * container hash, which changes with the image.
     */
    const restarts = new Map<string, Map<string, Restart>>();
    const bootedAt = new Map<string, number>();
    running.listen({
      started({ process, container }) {
        const config = kubelets.get(process.host);
        if (config === undefined || process.state.kind !== "runtime" || process.state.config.runtime === "rkt") return;
        // An earlier kubelet may have made the decision.
        if (container.createdAt < (bootedAt.get(process.host) ?? -Infinity)) return;
        const before = lastBefore(process.state, container);
        if (before?.state !== "exited" || before.hash !== container.hash) return;
        const counts = subMap(restarts, process.host);
        const key = `${container.podUid}/${container.container}/${container.hash}`;
        const last = counts.get(key);
        // A runtime that dies before it has recorded a kill finds the container running again.
        if (last?.id === container.id) return;
        const count = last === undefined || mayBeForgotten(last, before, container, config) ? 1 : last.count + 1;
        // Failed restarts count for the kubelet too, so a first wait above the limit may be over.
        const waitUs = backoffUs(count - 1, config.backoffUs, config.backoffMaxUs);
        const dueAt = before.finishedAt + Math.min(waitUs, config.backoffMaxUs);
        counts.set(key, { id: container.id, count, dueAt: dueAt + Math.min(0, jumpUs(before, container)) });
        const waitedUs = container.createdAt - before.finishedAt;
        // A negative wait means that the calendar clock was set back.
        if (waitedUs < 0 || container.createdAt >= dueAt) return;
        context.violate(
          `restart ${count} of ${realText(container)} at ${process.id} comes only ${waitedUs / 1000} ms after its end`,
          { uid: container.podUid, attempt: container.attempt },
        );
      },
    });
    return running.with({
      onBoot({ host, state }) {
        if (state.kind !== "kubelet") return;
        restarts.delete(host);
        bootedAt.set(host, state.bootedWall);
      },
    });
  },
};

interface Restart {
  readonly id: string;
  readonly count: number;
  /** When the backoff before this restart ended. If the wall clock was set back, the earlier of its two readings. */
  readonly dueAt: number;
}

/**
 * Whether the kubelet may have reset a container's backoff. It does so after twice the maximum backoff, and a jump of
 * the wall clock can have the same effect.
 */
function mayBeForgotten(
  last: Restart,
  before: RuntimeContainer,
  now: RuntimeContainer,
  config: KubeletConfig,
): boolean {
  return jumpUs(before, now) !== 0 || before.finishedAt - last.dueAt > 2 * config.backoffMaxUs;
}

/** How far the wall clock has jumped between the starts of two containers. */
function jumpUs(before: RuntimeContainer, now: RuntimeContainer): number {
  return now.startedAt - now.startedNow - (before.startedAt - before.startedNow);
}
