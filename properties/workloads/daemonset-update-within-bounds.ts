import type { ControllerManagerState } from "../../models/controllers/types.ts";
import { mapGet } from "../../models/kernel/index.ts";
import type { DaemonSet, Pod } from "../../models/machinery/kinds/index.ts";
import { callLedgerOf } from "../cluster/calls.ts";
import type { ClusterContext, ClusterProcess, ClusterProperty } from "../cluster/cluster-property.ts";
import { cachedObject } from "../cluster/informers.ts";
import { controllerOf, isDeleting, isReady, joinKey, keyOf, scaled } from "../cluster/objects.ts";
import { nodeOf } from "./one-daemon-pod-on-a-node.ts";

/** The task of a DaemonSet's controller while it deletes pods for an update, one after the other. */
interface UpdateStep {
  readonly kind: string;
  readonly phase?: string;
  readonly sight: { readonly set: DaemonSet; readonly pods: readonly Pod[] };
  readonly doomed: readonly Pod[];
}

/** Checked against the controller's view when it decides. Pods that are not available may be deleted at any time. */
export const daemonSetUpdateWithinBounds: ClusterProperty = {
  id: "workloads/daemonset-update-within-bounds",
  kind: "always",
  summary: "An update of a DaemonSet removes available pods only while at most maxUnavailable nodes are without one.",
  source:
    'kubernetes API, RollingUpdateDaemonSet: "maxUnavailable: the maximum number of DaemonSet pods that can be unavailable during the update"; pkg/controller/daemon/update.go, rollingUpdate',
  monitor(context) {
    const calls = callLedgerOf(context);
    // By process and DaemonSet: the view that was checked last. All deletions of one step share their view.
    const judged = new Map<string, UpdateStep["sight"]>();
    calls.listen({
      resources: ["pods"],
      called({ request }, process) {
        if (request.verb !== "delete" || request.resource !== "pods" || process.config.kind !== "controllerManager")
          return;
        const pod = cachedObject(process.state, "pods", joinKey(request.namespace, request.name));
        const owner = pod === null ? undefined : controllerOf(pod);
        if (owner?.kind !== "DaemonSet") return;
        const key = joinKey(request.namespace, owner.name);
        const step = updateOf(process, key);
        if (step === null || judged.get(`${process.id} ${key}`) === step.sight) return;
        judged.set(`${process.id} ${key}`, step.sight);
        check(context, process, step);
      },
    });
    return calls.with();
  },
};

function updateOf({ state }: ClusterProcess, key: string): UpdateStep | null {
  const slot = (state as ControllerManagerState | null)?.slots?.find(({ name }) => name === "daemonset");
  const step = slot === undefined ? undefined : (mapGet(slot.tasks, key) as UpdateStep | undefined);
  return step?.kind === "delete" && step.phase === "update" ? step : null;
}

function check(context: ClusterContext, process: ClusterProcess, { sight, doomed }: UpdateStep): void {
  const { set, pods } = sight;
  const { maxSurge = 0, maxUnavailable = 1 } = set.spec.updateStrategy?.rollingUpdate ?? {};
  // With minReadySeconds, a pod that is ready may not be available yet.
  if (scaled(maxSurge, 1, true) > 0 || (set.spec.minReadySeconds ?? 0) > 0) return;
  const isAvailable = (pod: Pod): boolean => !isDeleting(pod) && isReady(pod);
  const nodes = new Set(pods.map(nodeOf));
  const served = new Set(pods.filter(isAvailable).map(nodeOf));
  const lost = doomed.filter(isAvailable).length;
  const wanted = Math.max(set.status?.desiredNumberScheduled ?? 0, nodes.size);
  const most = Math.max(1, scaled(maxUnavailable, wanted, true));
  const unavailable = nodes.size - served.size;
  if (lost === 0 || unavailable + lost <= most) return;
  context.violate(
    `${process.id} deletes ${lost} of ${served.size} available pods of DaemonSet ${keyOf(set)} for an update: ${unavailable + lost} of ${nodes.size} nodes then have none, but maxUnavailable is ${most}`,
    { uid: set.metadata.uid ?? "", unavailable, lost },
  );
}
