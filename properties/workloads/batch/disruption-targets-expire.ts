import type { DisruptionConfig } from "../../../models/controllers/disruption/types.ts";
import type { Micros } from "../../../models/kernel/index.ts";
import type { Pod } from "../../../models/machinery/kinds/index.ts";
import { keyOfRequest } from "../../cluster/calls.ts";
import type { ClusterProperty } from "../../cluster/cluster-property.ts";
import { conditionOf, isActive, keyOf, microsOf } from "../../cluster/objects.ts";
import { leadersOf } from "../../controllers/leaders.ts";
import { watchExpectedActions } from "./expected-actions.ts";

export const disruptionTargetsExpire: ClusterProperty = {
  id: "workloads/batch/disruption-targets-expire",
  kind: "always",
  components: ["disruption"],
  summary:
    "A pod that was not disrupted after all loses the condition DisruptionTarget after a timeout, and no other does.",
  source:
    'kubernetes concepts, Disruptions: "that Pod might then not actually be deleted. In such a situation, after some time, the Pod disruption condition will be cleared"; pkg/controller/disruption/disruption.go, syncStalePodDisruption',
  monitor(context) {
    const leaders = leadersOf(context);
    leaders.listen("disruption", {
      requested({ leader, config }, { request, view, wall }) {
        const pod = request.resource === "pods" ? view.get<Pod>("pods", keyOfRequest(request)) : undefined;
        if (pod !== undefined && expiryOf(pod, config) > wall)
          context.violate(
            `${leader.id} clears the condition DisruptionTarget of pod ${keyOf(pod)}, which is not stale`,
          );
      },
    });
    watchExpectedActions(context, "disruption", ["pods"], ({ view, config, timerWall }) =>
      view
        .all<Pod>("pods")
        .filter((pod) => expiryOf(pod, config) <= timerWall)
        .map((pod) => [`stale:${keyOf(pod)}`, `leaves pod ${keyOf(pod)} with a stale condition DisruptionTarget`]),
    );
    return leaders.with();
  },
};

/**
 * Returns when the disruption controller should reset a pod's stale DisruptionTarget condition, or Infinity if never. A
 * condition that the kubelet has set stays, because the kubelet terminates its victims without deleting them.
 */
function expiryOf(pod: Pod, config: unknown): Micros {
  const target = conditionOf(pod.status?.conditions, "DisruptionTarget");
  if (target?.status !== "True" || target.reason === "TerminationByKubelet" || !isActive(pod)) return Infinity;
  const { staleTargetUs } = config as DisruptionConfig;
  return microsOf(target.lastTransitionTime ?? "") + staleTargetUs;
}
