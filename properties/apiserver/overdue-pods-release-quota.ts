import type { ResourceQuotaConfig } from "../../models/controllers/resource-quota/index.ts";
import type { Micros } from "../../models/kernel/index.ts";
import type { Pod, ResourceQuota } from "../../models/machinery/kinds/index.ts";
import type { ClusterProperty } from "../cluster/cluster-property.ts";
import { isDeleting, keyOf, versionOf } from "../cluster/objects.ts";
import type { LeaderSession } from "../controllers/leader-session.ts";
import { eachSession } from "../controllers/leaders.ts";
import { type ExpectedAction, expectInTime } from "../workloads/lifecycle/expected-actions.ts";
import { cachedObjectsOf, isOverdue, whyOtherUsage } from "./quota-status.ts";

const CONTROLLER = "resourcequota";

/** The time that a recount may take beyond the controller's resync period. */
const SLACK_US: Micros = 2_000_000;

/**
 * Checks that a pod which outstays its deletion, as on a lost node, stops counting against quotas. No event tells the
 * controller when that is due, so it has until its next periodic recount.
 */
export const overduePodsReleaseQuota: ClusterProperty = {
  id: "apiserver/overdue-pods-release-quota",
  kind: "always",
  components: "cluster",
  judges: ["resourcequota"],
  summary: "A deleted pod that outstays its grace period stops counting against quotas at their next periodic recount.",
  source: "kubernetes pkg/quota/v1/evaluator/core/pods.go, QuotaV1Pod; kubernetes#52436",
  monitor: eachSession((session) =>
    expectInTime(session, CONTROLLER, ["resourcequotas", "pods"], () => recountsDue(session)),
  ),
};

function* recountsDue(session: LeaderSession): Iterable<ExpectedAction> {
  const { view, wallUs } = session;
  const overdue = view.all<Pod>("pods").filter((pod) => isOverdue(pod, wallUs));
  if (overdue.length === 0) return;
  const { resyncUs } = session.controller(CONTROLLER)!.config as ResourceQuotaConfig;
  for (const quota of view.all<ResourceQuota>("resourcequotas")) {
    if (isDeleting(quota) || !overdue.some(({ metadata }) => metadata.namespace === quota.metadata.namespace)) continue;
    const why = whyOtherUsage(quota, cachedObjectsOf(view.informers), wallUs);
    if (why === null) continue;
    const what = `corrected quota ${keyOf(quota)}, whose status ${why}`;
    yield { what, version: versionOf(quota), withinUs: resyncUs + SLACK_US };
  }
}
