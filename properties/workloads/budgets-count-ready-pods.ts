import { mapEntries } from "../../models/kernel/index.ts";
import type { Pod, PodDisruptionBudget } from "../../models/machinery/kinds/index.ts";
import { callLedgerOf, keyOfRequest } from "../cluster/calls.ts";
import type { ClusterProperty } from "../cluster/cluster-property.ts";
import { apiOf } from "../cluster/informers.ts";
import { isActive, isReady, selectedBy } from "../cluster/objects.ts";

/**
 * Checks that a PodDisruptionBudget counts no more healthy pods than its controller sees ready. That count determines
 * how many pods may be evicted.
 */
export const budgetsCountReadyPods: ClusterProperty = {
  id: "workloads/budgets-count-ready-pods",
  kind: "always",
  components: "cluster",
  summary: "A disruption budget counts no more healthy pods than its controller sees ready.",
  source:
    'kubernetes API, PodDisruptionBudgetStatus: "current number of healthy pods"; pkg/controller/disruption/disruption.go, countHealthyPods',
  monitor(context) {
    const calls = callLedgerOf(context);
    calls.listen({
      resources: ["poddisruptionbudgets"],
      called({ request }, { id, config, state }) {
        if (request.verb !== "update" || request.resource !== "poddisruptionbudgets") return;
        if (config.kind !== "controllerManager" || request.subresource !== "status") return;
        const budget = request.object as PodDisruptionBudget;
        const told = budget.status?.currentHealthy ?? 0;
        const informer = apiOf(state)?.informers.find(({ spec }) => spec.resource === "pods");
        // If the controller cannot count pods, the numbers stay as they were.
        const failed = budget.status?.conditions?.some(({ reason }) => reason === "SyncFailed") === true;
        if (told === 0 || informer === undefined || failed) return;

        const pods = mapEntries(informer.objects).map(([, pod]) => pod as Pod);
        const ready = selectedBy(budget, pods).filter((pod) => isActive(pod) && isReady(pod)).length;
        if (told > ready)
          context.violate(
            `${id} counts ${told} healthy pods for budget ${keyOfRequest(request)}, but sees only ${ready} ready`,
          );
      },
    });
    return calls.with();
  },
};
