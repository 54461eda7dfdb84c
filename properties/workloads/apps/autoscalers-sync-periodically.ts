import type { AutoscalerConfig } from "../../../models/controllers/horizontal-pod-autoscaler/types.ts";
import type { Micros } from "../../../models/kernel/index.ts";
import type { ClusterProperty } from "../../cluster/cluster-property.ts";
import { keyOf, uidOf } from "../../cluster/objects.ts";
import { eachSession } from "../../controllers/leaders.ts";

const CONTROLLER = "horizontal-pod-autoscaler";
const AUTOSCALERS = "horizontalpodautoscalers";

/**
 * Checks that the next sync of each autoscaler is planned within the sync period. A change of the load causes no
 * event, so an autoscaler without a timer would miss it. Only a sync that reads its target starts a new period. The
 * property compares the planned time and not the actual one, because a pause of the process delays every timer.
 */
export const autoscalersSyncPeriodically: ClusterProperty = {
  id: "workloads/apps/autoscalers-sync-periodically",
  kind: "always",
  components: ["horizontal-pod-autoscaler"],
  summary:
    "The next sync of an autoscaler is planned at most one sync period after its last one, or after it was seen.",
  source: "kubernetes pkg/controller/podautoscaler/horizontal.go, enqueueHPA and processNextWorkItem",
  monitor: eachSession((leader) => {
    if (leader.controller(CONTROLLER) === undefined) return;
    const violate = leader.stallReporter(CONTROLLER);
    /** By key: the time at which the current period of an autoscaler began. */
    const periods = new Map<string, Micros>();
    leader.onSeen(AUTOSCALERS, (key, before, after) => {
      if (before?.metadata.uid !== after?.metadata.uid) periods.delete(key);
    });
    leader.listen(CONTROLLER, { ended: ({ key }) => periods.delete(key) });
    leader.afterStep(() => {
      const status = leader.controller(CONTROLLER)!;
      if (!status.hasStarted) return;
      const { syncUs } = status.config as AutoscalerConfig;
      for (const autoscaler of leader.view.all(AUTOSCALERS)) {
        const key = keyOf(autoscaler);
        const waitUs = (status.dueAt(key) ?? Number.POSITIVE_INFINITY) - periods.getOrInsert(key, leader.nowUs);
        if (waitUs <= syncUs || status.worksOn(key)) continue;
        const planned = Number.isFinite(waitUs) ? `a sync only after ${Math.round(waitUs / 1000)} ms` : "no sync";
        violate(`plans ${planned} for HorizontalPodAutoscaler ${key}, but its period is ${syncUs / 1000} ms`, {
          uid: uidOf(autoscaler),
        });
      }
    });
  }),
};
