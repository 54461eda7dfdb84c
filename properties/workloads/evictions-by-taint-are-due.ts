import type { Node, Pod } from "../../models/machinery/kinds/index.ts";
import { callLedgerOf, keyOfRequest } from "../cluster/calls.ts";
import type { ClusterProperty } from "../cluster/cluster-property.ts";
import { cachedObject } from "../cluster/informers.ts";
import { evictingTaints, FOR_EVER, toleratedUs } from "../cluster/tolerations.ts";

const REASON = "DeletionByTaintManager";

/**
 * Checks that a pod is evicted only while its node has a taint that the pod does not tolerate indefinitely, according
 * to the evicting controller's view. A scheduled eviction is cancelled when its taint is removed, even if other taints
 * stay.
 */
export const evictionsByTaintAreDue: ClusterProperty = {
  id: "workloads/evictions-by-taint-are-due",
  kind: "always",
  components: ["taint-eviction"],
  summary: "A pod is evicted only while its node has a taint that the pod does not tolerate for ever.",
  source: "kubernetes pkg/controller/tainteviction/taint_eviction.go, processPodOnNode; kubernetes#90794",
  monitor(context) {
    const calls = callLedgerOf(context);
    calls.listen({
      resources: ["pods"],
      called({ request }, process) {
        if (request.verb !== "patch" || request.resource !== "pods" || !isMark(request.patch)) return;
        const pod = cachedObject(process.state, "pods", keyOfRequest(request)) as Pod | null;
        const node = cachedObject(process.state, "nodes", pod?.spec.nodeName ?? "") as Node | null;
        if (pod === null || node === null) return;
        const taints = evictingTaints(node);
        if (taints.some((taint) => toleratedUs(pod, [taint]) !== FOR_EVER)) return;
        context.violate(
          `${process.id} evicts pod ${keyOfRequest(request)} for a taint, but the pod tolerates all taints of node ${node.metadata.name}`,
          { taints: taints.map(({ key }) => key) },
        );
      },
    });
    return calls.with();
  },
};

function isMark(patch: unknown): boolean {
  const { status } = patch as { readonly status?: { readonly conditions?: readonly { readonly reason?: string }[] } };
  return status?.conditions?.some(({ reason }) => reason === REASON) === true;
}
