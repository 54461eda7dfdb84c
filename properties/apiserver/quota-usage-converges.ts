import type { ResourceQuotaConfig } from "../../models/controllers/resource-quota/index.ts";
import type { Micros } from "../../models/kernel/index.ts";
import type { ResourceQuota } from "../../models/machinery/kinds/index.ts";
import type { ClusterProperty } from "../cluster/cluster-property.ts";
import { clusterLedgerOf } from "../cluster/ledger.ts";
import { isDeleting } from "../cluster/objects.ts";
import { quotaControllerOf, whyOtherLimits, whyOtherUsage } from "./quota-status.ts";

/**
 * The longest resync period of the quota controller for which the property that quota usage converges waits for the
 * next periodic recount. With a longer period, a wrong usage is not reported as a failure.
 */
const AWAITED_US: Micros = 30_000_000;

/**
 * Checks that the status of each quota eventually shows the right limits and usage. The usage that was charged for a
 * failed create stays until the next periodic recount.
 */
export const quotaUsageConverges: ClusterProperty = {
  id: "apiserver/quota-usage-converges",
  kind: "eventually",
  components: "cluster",
  judges: ["resourcequota"],
  summary: "The status of each quota has the limits of its spec, and the usage of the objects that exist.",
  source: "kubernetes pkg/controller/resourcequota/resource_quota_controller.go, enqueueAll, syncResourceQuota",
  monitor(context) {
    const ledger = clusterLedgerOf(context);
    /**
     * Returns the quotas with a wrong status. `isExempt` marks those that only a periodic recount in the distant future
     * would correct.
     */
    const wrong = () => {
      const quotas = [...ledger.all<ResourceQuota>("resourcequotas").values()];
      const controller =
        quotas.length === 0
          ? undefined
          : context.processes.flatMap(({ status, state }) => (status === "up" && quotaControllerOf(state)) || [])[0];
      if (controller === undefined) return [];
      const isRare = (controller.config as ResourceQuotaConfig).resyncUs > AWAITED_US;
      const objects = [...ledger.resources()].flatMap((resource) =>
        [...ledger.all(resource).values()].map(({ object }) => [resource, object] as const),
      );
      return quotas.flatMap(({ key, object }) => {
        const limits = whyOtherLimits(object);
        const why = isDeleting(object) ? null : (limits ?? whyOtherUsage(object, objects));
        return why === null ? [] : [{ key, why, isExempt: isRare && limits === null }];
      });
    };
    return ledger.with({
      pending() {
        const first = wrong().find(({ isExempt }) => !isExempt);
        return first === undefined ? null : `the status of quota ${first.key} ${first.why}`;
      },
      exemptions: () =>
        wrong()
          .filter(({ isExempt }) => isExempt)
          .map(({ key }) => ({ object: `ResourceQuota ${key}`, reason: "a quota waits for its periodic recount" })),
    });
  },
};
