import type { Pod } from "../../models/machinery/kinds/index.ts";
import type { ClusterProperty } from "../cluster/cluster-property.ts";
import { type ClusterLedger, clusterLedgerOf } from "../cluster/ledger.ts";
import { conditionOf } from "../cluster/objects.ts";
import { contestedExemption, fitsOn, knownToStore, priorityOf, STORAGE_RESOURCES, waitsForNode } from "./feasible.ts";
import { stillContestedPods } from "./repeated-preemptions.ts";

/**
 * The resources that the scheduler's filters read. While none of them changes, the liveness check reuses its last
 * answer to whether a waiting pod fits on a node.
 */
const READ = ["pods", "nodes", "namespaces", ...STORAGE_RESOURCES];

/**
 * Checks that every waiting pod that fits on some node is eventually bound. An independent implementation of the
 * filters decides from the objects in the store whether a pod fits, regardless of the scheduler's own state.
 */
export const feasiblePodsAreBound: ClusterProperty = {
  id: "scheduler/feasible-pods-are-bound",
  kind: "eventually",
  components: "cluster",
  summary: "Every pod that fits on a node is bound.",
  source:
    "kubernetes pkg/scheduler/backend/queue/scheduling_queue.go: backoff of 10 s at most, leftover pods are flushed after 5 min; kubernetes#49314, #72122, #101877",
  monitor(context) {
    const ledger = clusterLedgerOf(context);
    let last = { revision: 0, contested: 0, reason: null as string | null };
    return ledger.with({
      pending() {
        const revision = Math.max(...READ.map((resource) => ledger.lastRevision(resource)));
        const contested = stillContestedPods(ledger, context.now());
        if (revision !== last.revision || contested.length !== last.contested)
          last = { revision, contested: contested.length, reason: firstFeasible(ledger, contested) };
        return last.reason;
      },
      exemptions: () =>
        waitingPods(ledger)
          .filter(isExemptBy(stillContestedPods(ledger, context.now())))
          .map(contestedExemption),
    });
  },
};

function waitingPods(ledger: ClusterLedger): readonly Pod[] {
  return ledger.objects<Pod>("pods").filter(waitsForNode);
}

/**
 * Returns a test for the pods that need not be bound: nominated pods whose victims keep being created again, and pods
 * of a lower priority, which may be those victims. Both fit for a moment each time, and then wait again.
 */
function isExemptBy(contested: readonly Pod[]): (pod: Pod) => boolean {
  const contestedPriority = Math.max(Number.NEGATIVE_INFINITY, ...contested.map(priorityOf));
  return (pod) => priorityOf(pod) < contestedPriority || contested.includes(pod);
}

function firstFeasible(ledger: ClusterLedger, contested: readonly Pod[]): string | null {
  const waiting = waitingPods(ledger);
  if (waiting.length === 0) return null;
  const known = knownToStore(ledger);
  const isExempt = isExemptBy(contested);
  for (const pod of waiting) {
    if (isExempt(pod)) continue;
    const key = `${pod.metadata.namespace}/${pod.metadata.name}`;
    const node = known.cluster.nodes.find((one) => fitsOn(known, pod, one));
    if (node === undefined) continue;
    const said = conditionOf(pod.status?.conditions, "PodScheduled")?.message ?? "its condition gives no reason";
    return `pod ${key} is not bound, although ${node.metadata.name} can take it: ${said}`;
  }
  return null;
}
