import type { ApiRequest } from "../../models/machinery/api.ts";
import type { Deployment } from "../../models/machinery/kinds/index.ts";
import type { ClusterProperty } from "../cluster/cluster-property.ts";
import type { Sync } from "../controllers/sync.ts";
import { sum } from "./apps/counts.ts";
import { availableOf, boundsOf, isRecreate, isScaling, newSetOf, resizeBy } from "./apps/deployments.ts";
import { sizeOf } from "./apps/replicasets.ts";
import { checkRequests, membersIn } from "./apps/workload-syncs.ts";

/**
 * Checks that a rollout respects `maxSurge` and `maxUnavailable`, according to the view with which a sync began. Pods
 * that crash or are lost with their node do not count against the controller. ReplicaSets that were scaled for another
 * size of the Deployment are scaled in proportion, whether their pods are available or not.
 */
export const rollingUpdateWithinBounds: ClusterProperty = {
  id: "workloads/rolling-update-within-bounds",
  kind: "always",
  components: ["deployment"],
  summary:
    "A rollout creates at most replicas + maxSurge pods, and leaves at least replicas - maxUnavailable available.",
  source:
    'kubernetes concepts, Deployment: "maxUnavailable: the maximum number of Pods that can be unavailable during the update process; maxSurge: the maximum number that can be created over the desired number"; pkg/controller/deployment/rolling.go; kubernetes#19299, #22719',
  monitor: (context) => checkRequests(context, { deployment: checkRequest }),
};

function checkRequest(sync: Sync<Deployment>, request: ApiRequest): string | null {
  const { owner } = sync;
  const resize = resizeBy(sync, request);
  if (resize === null || isRecreate(owner) || isScaling(owner, membersIn(sync, "replicasets"))) return null;
  const { sets, before, after } = resize;
  const { most, least } = boundsOf(owner);
  const next = [...sets.filter((set) => set !== before), after];
  const scales = (how: string) => `scales ReplicaSet ${after.metadata.name} ${how} to ${sizeOf(after)}, which leaves`;
  const total = sum(next, sizeOf);
  if (before === undefined || sizeOf(after) > sizeOf(before))
    return total <= most || sizeOf(after) === 0
      ? null
      : `${scales("up")} ${total} replicas, but maxSurge allows ${most}`;
  const available = sum(next, availableOf);
  if (availableOf(after) < availableOf(before) && available < least)
    return `${scales("down")} ${available} available pods, but maxUnavailable demands ${least}`;
  // Old pods that are not available may recover, so they stay until new ones are available in their place.
  const newSet = newSetOf(owner, sets);
  if (newSet === undefined || newSet === before) return null;
  const kept = total - sizeOf(newSet) + (newSet.status?.availableReplicas ?? 0);
  return kept >= least ? null : `${scales("down")} ${kept} old or available pods, but maxUnavailable demands ${least}`;
}
