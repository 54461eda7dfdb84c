import type { ApiRequest } from "../../models/machinery/api.ts";
import type { StatefulSet } from "../../models/machinery/kinds/index.ts";
import type { ClusterProperty } from "../cluster/cluster-property.ts";
import { isTerminal } from "../cluster/objects.ts";
import type { Moment, Sync } from "../controllers/sync.ts";
import { unlessClaimingRevisions } from "./apps/revisions.ts";
import { firstUnavailable, isOrdered, ordinalOf, ordinalsOf, podsIn } from "./apps/statefulsets.ts";
import { checkRequests, createdBy, deletedBy } from "./apps/workload-syncs.ts";

/**
 * Checks that a StatefulSet creates its pods in ascending order and removes them in descending order, according to the
 * view with which a sync began. Sets with the policy Parallel are exempt.
 */
export const statefulSetOrdered: ClusterProperty = {
  id: "workloads/statefulset-ordered",
  kind: "always",
  components: ["statefulset"],
  summary:
    "A StatefulSet creates pods from the lowest ordinal up, each when those below are available, and removes the highest first.",
  source:
    'kubernetes concepts, StatefulSet: "Before a scaling operation is applied to a Pod, all of its predecessors must be Running and Ready. Before a Pod is terminated, all of its successors must be completely shutdown"',
  monitor: (context) => checkRequests(context, { statefulset: unlessClaimingRevisions(checkRequest) }),
};

function checkRequest(sync: Sync<StatefulSet>, request: ApiRequest, { wall }: Moment): string | null {
  const { owner: set } = sync;
  const name = createdBy(request, "pods")?.metadata.name ?? deletedBy(request, "pods");
  if (name === null || !isOrdered(set)) return null;
  const pods = podsIn(sync);
  const wanted = ordinalsOf(set);
  const ordinal = ordinalOf(set, name);
  const blocker = (ordinals: readonly number[]) => firstUnavailable(set, pods, ordinals, wall);
  if (request.verb === "create") {
    const why = blocker(wanted.filter((other) => other < ordinal));
    return why && `creates pod ${name}, but ${why}`;
  }
  if (wanted.includes(ordinal)) return null;
  const surplus = [...pods.keys()].filter((other) => other !== ordinal && !wanted.includes(other));
  const above = surplus.find((other) => other > ordinal);
  if (above !== undefined) return `scales ${name} down, but ${set.metadata.name}-${above} still exists`;
  // An available pod goes whatever the other surplus ones do (stateful_set_control.go, processCondemned). One
  // that has ended may go, too, because it can never become available.
  const pod = pods.get(ordinal);
  const isFree = blocker([ordinal]) === null || (pod !== undefined && isTerminal(pod));
  const why = blocker(isFree ? wanted : [...wanted, ...surplus]);
  return why && `scales ${name} down, but ${why}`;
}
