import type { Micros } from "../../models/kernel/index.ts";
import type { PersistentVolume, Pod, PodDisruptionBudget, Uid } from "../../models/machinery/kinds/index.ts";
import type { ClusterProperty } from "../cluster/cluster-property.ts";
import { clusterLedgerOf } from "../cluster/ledger.ts";
import { conditionOf, isTerminal, joinKey, namespaceOf, uidOf } from "../cluster/objects.ts";
import { realText } from "../node/kubelet/pods.ts";

/**
 * How long the containers and the sandbox of a pod may outlive it. This allowance is needed because, where pods without
 * a grace period keep being replaced, some pod has always just been deleted.
 */
const GRACE_US: Micros = 10_000_000;

/**
 * Checks that eventually no container, address, volume or eviction is left of an object that is gone. Containers and
 * sandboxes are checked only on nodes whose kubelet is up.
 */
export const nothingLeaks: ClusterProperty = {
  id: "workloads/nothing-leaks",
  kind: "eventually",
  components: "cluster",
  summary: "No container, address, volume or eviction of an object that is gone is left.",
  source:
    'kubernetes pkg/kubelet/kubelet_pods.go, HandlePodCleanups: "stop the workers for no-longer existing pods ... cleanup orphaned pods"; pkg/controller/volume/persistentvolume, syncVolume; pkg/controller/disruption, buildDisruptedPodMap',
  monitor(context) {
    const ledger = clusterLedgerOf(context);
    /** When each pod ended or was removed. Pods that the API has never known, such as static pods, are not checked. */
    const goneAt = new Map<Uid, Micros>();
    ledger.on<Pod>("pods", ({ before, after, atUs }) => {
      const uid = uidOf((after ?? before)!);
      if (after === null || isTerminal(after)) goneAt.getOrInsert(uid, atUs);
      else goneAt.delete(uid);
    });
    const isGone = (uid: Uid) => context.now() - (goneAt.get(uid) ?? Number.POSITIVE_INFINITY) > GRACE_US;
    return ledger.with({
      pending() {
        const hosts = new Set<string>();
        for (const { host, config, status } of context.processes)
          if (config.kind === "kubelet" && status === "up") hosts.add(host);
        for (const { id, host, status, state } of context.processes) {
          if (status !== "up" || state.kind !== "runtime" || !hosts.has(host)) continue;
          const container = state.containers.find((one) => one.state === "running" && isGone(one.podUid));
          if (container !== undefined)
            return `${id} runs ${realText(container)} of UID ${container.podUid}, which is gone`;
          const sandbox = state.sandboxes.find((one) => one.state === "ready" && isGone(one.podUid));
          if (sandbox !== undefined)
            return `${id} keeps the sandbox of pod ${sandbox.podNamespace}/${sandbox.podName} of UID ${sandbox.podUid} and its address ${sandbox.ip}, but the pod is gone`;
        }
        for (const { key, object } of ledger.all<PersistentVolume>("persistentvolumes").values()) {
          const claim = object.spec.claimRef;
          if (claim?.uid === undefined || object.status?.phase !== "Bound" || ledger.byUid(claim.uid) !== undefined)
            continue;
          return `volume ${key} is bound to claim ${joinKey(claim.namespace, claim.name ?? "")}, which is gone`;
        }
        for (const { key, object } of ledger.all<PodDisruptionBudget>("poddisruptionbudgets").values())
          for (const name of evictionsFollowed(object))
            if (ledger.get("pods", joinKey(namespaceOf(key), name)) === undefined)
              return `budget ${key} remembers the eviction of ${name}, which is gone`;
        return null;
      },
    });
  },
};

/**
 * Returns the names of the evicted pods that a budget's controller is still tracking. There are none if it cannot count
 * the budget's pods, because it then leaves `disruptedPods` unchanged (disruption.go, failSafe).
 */
function evictionsFollowed({ status }: PodDisruptionBudget): readonly string[] {
  const hasFailed = conditionOf(status?.conditions, "DisruptionAllowed")?.reason === "SyncFailed";
  return hasFailed ? [] : Object.keys(status?.disruptedPods ?? {});
}
