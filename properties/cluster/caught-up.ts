/**
 * Finds the moments at which a controller that runs alone has seen all its writes. Such a run has no store with whose
 * revisions a property could compare the caches. But nothing else writes in it, so the answers to the controller suffice.
 */
import type { ClusterTypes } from "../../models/cluster/types.ts";
import type { ControllerManagerState } from "../../models/controllers/types.ts";
import { mapGet } from "../../models/kernel/index.ts";
import type { ApiRequest, ResourceName } from "../../models/machinery/api.ts";
import { isSuccess, objectOf } from "../../models/machinery/status.ts";
import type { Monitor } from "../../src/engine/checkers/property.ts";
import { combineMonitors } from "../../src/engine/checkers/shared-monitor.ts";
import type { ClusterContext, ClusterInput, ClusterProcess } from "./cluster-property.ts";
import { apiOf, informerOf } from "./informers.ts";

/** Whether a run consists of one controller manager and a stand-in for the API server. */
function hasLoneManager({ processes }: ClusterContext): boolean {
  const has = (kind: string) => processes.some(({ config }) => config.kind === kind);
  return processes.length === 2 && has("controllerManager") && has("apiServer");
}

/** Whether a request changes an object, other than the lease of the leader election. */
function isControllerWrite({ verb, resource }: ApiRequest): boolean {
  return verb !== "get" && verb !== "list" && resource !== "leases";
}

/**
 * Adds a check to a monitor. If a controller manager runs alone, it is called after each step that leaves that
 * manager without a request in flight, and with caches that show all its writes. In any other run, it is never called.
 */
export function withCheckWhenCaughtUp(
  context: ClusterContext,
  monitor: Monitor<ClusterTypes>,
  check: (process: ClusterProcess, state: ControllerManagerState, input: ClusterInput) => void,
): Monitor<ClusterTypes> {
  if (!hasLoneManager(context)) return monitor;
  /** The version of the last write of each resource. It is infinite if the answer does not name one. */
  const versions = new Map<ResourceName, number>();
  return combineMonitors(monitor, {
    concerns: { changes: ["slots", "informers"], received: ["apiAnswer"], messages: [], notes: [] },
    onStep(process, before, state, input) {
      if (state.kind !== "controllerManager" || state.phase !== "leading") return;
      if (input.kind === "receive" && input.message.kind === "apiAnswer") {
        const { id, response } = input.message;
        const request = mapGet(apiOf(before)!.calls, id)?.request;
        if (request !== undefined && isControllerWrite(request) && isSuccess(response)) {
          const version = Number(objectOf(response)?.metadata.resourceVersion ?? Infinity);
          versions.set(request.resource, Math.max(version, versions.get(request.resource) ?? 0));
        }
      }
      if (state.api.calls.size > 0) return;
      for (const [resource, version] of versions)
        if (Number(informerOf(state.api.informers, resource)?.resourceVersion ?? Infinity) < version) return;
      check(process, state, input);
    },
  });
}
