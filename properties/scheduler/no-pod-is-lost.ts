import { mapGet } from "../../models/kernel/index.ts";
import type { Pod } from "../../models/machinery/kinds/index.ts";
import type { SchedulerState } from "../../models/scheduler/types.ts";
import type { ClusterProperty } from "../cluster/cluster-property.ts";
import { type ClusterLedger, clusterLedgerOf } from "../cluster/ledger.ts";
import { informed } from "./decisions.ts";
import { waitsForNode } from "./feasible.ts";
import { isBinding } from "./waits.ts";

/**
 * Checks that every pod that waits for a node is in the scheduler's queue, being tried, or being bound. This is the
 * safety counterpart of `scheduler/feasible-pods-are-bound`: a pod in none of these places would wait forever.
 */
export const noPodIsLost: ClusterProperty = {
  id: "scheduler/no-pod-is-lost",
  kind: "always",
  components: ["scheduler"],
  summary: "Every pod that waits for a node is in the queue, being tried, or being bound.",
  source:
    "kubernetes pkg/scheduler/schedule_one.go, handleSchedulingFailure and handleBindingCycleError; kubernetes#49314, #101877",
  monitor(context) {
    const ledger = clusterLedgerOf(context);
    return ledger.with({
      concerns: { changes: ["scheduling"], messages: [], notes: [] },
      onStep({ id }, before, after) {
        if (after.kind !== "scheduler" || after.phase !== "leading") return;
        const old = before as SchedulerState;
        // A pod can get lost only when it leaves one of these.
        if (
          old.queue === after.queue &&
          old.attempt === after.attempt &&
          old.bindings === after.bindings &&
          old.waiting === after.waiting
        )
          return;
        for (const [key, pod] of informed<Pod>(after, "pods")) {
          if (!waitsForNode(pod) || isHandled(ledger, after, key, pod.metadata.uid ?? "")) continue;
          context.violate(`${id} knows that ${key} waits for a node, but does nothing about it`, { scheduler: id });
          return;
        }
      },
    });
  },
};

function isHandled(ledger: ClusterLedger, state: SchedulerState, key: string, uid: string): boolean {
  const { queue, attempt, cache } = state;
  return (
    mapGet(queue.pods, key)?.uid === uid ||
    attempt?.queued.uid === uid ||
    isBinding(state, uid) ||
    // The API server has confirmed the binding, and the informer does not show it yet.
    (mapGet(cache.pods, uid)?.bindingFinished === true && !isUnbound(ledger, uid))
  );
}

/** Whether the store has a pod without a node, so that no binding of it has succeeded. */
function isUnbound(ledger: ClusterLedger, uid: string): boolean {
  const stored = ledger.byUid(uid)?.object as Pod | undefined;
  return stored !== undefined && (stored.spec.nodeName ?? "") === "";
}
