import { callLedgerOf } from "../cluster/calls.ts";
import type { ClusterProperty } from "../cluster/cluster-property.ts";

/**
 * Checks that a controller manager or scheduler does not write when it knows that it is not the leader. Unlike
 * `workloads/one-acting-leader`, this property needs no second candidate, and holds under all faults.
 */
export const onlyLeadersWrite: ClusterProperty = {
  id: "apiserver/only-leaders-write",
  kind: "always",
  components: "cluster",
  summary: "A controller manager or scheduler that knows that it does not lead writes nothing but its lease.",
  source:
    'kubernetes cmd/kube-controller-manager/app/controllermanager.go, OnStoppedLeading: "leaderelection lost"; kubernetes#23731',
  monitor(context) {
    const calls = callLedgerOf(context);
    calls.listen({
      called({ request }, { id, state }) {
        if (state.kind !== "controllerManager" && state.kind !== "scheduler") return;
        if (request.resource !== "leases" && !state.election.leading)
          context.violate(`${id} sends a request to ${request.verb} ${request.resource} while it does not lead`);
      },
    });
    return calls.with();
  },
};
