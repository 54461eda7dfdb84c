import { callLedgerOf, keyOfRequest } from "../cluster/calls.ts";
import type { ClusterProperty } from "../cluster/cluster-property.ts";

/**
 * Checks that no controller writes a status that the API refuses as invalid. The controller would retry the same write
 * forever, and anything that waits for it, such as the finalizers of a Job's pods, would wait just as long.
 */
export const statusesAreValid: ClusterProperty = {
  id: "workloads/statuses-are-valid",
  kind: "always",
  components: ["pod-garbage-collector", "persistentvolume-binder"],
  summary: "No controller writes a status that the API refuses as invalid.",
  source: "kubernetes pkg/apis/batch/validation/validation.go, validateJobStatus; kubernetes#139428",
  monitor(context) {
    const calls = callLedgerOf(context);
    calls.listen({
      answered({ from, request }, response) {
        if (!("subresource" in request) || request.subresource !== "status") return;
        if (response.kind !== "status" || response.status.reason !== "Invalid") return;
        if (context.processes.find(({ id }) => id === from)?.config.kind !== "controllerManager") return;
        context.violate(
          `${from} writes a status of ${request.resource} ${keyOfRequest(request)} that the API refuses as invalid`,
          {
            message: response.status.message,
          },
        );
      },
    });
    return calls.with();
  },
};
