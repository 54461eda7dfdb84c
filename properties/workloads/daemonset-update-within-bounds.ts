import type { Micros } from "../../models/kernel/index.ts";
import type { ApiRequest } from "../../models/machinery/api.ts";
import type { DaemonSet, Pod, Uid } from "../../models/machinery/kinds/index.ts";
import { isSuccess } from "../../models/machinery/status.ts";
import { pluralize } from "../../src/engine/narration/numbers.ts";
import type { ClusterContext, ClusterProperty } from "../cluster/cluster-property.ts";
import { isActive, uidOf } from "../cluster/objects.ts";
import { leadersOf } from "../controllers/leaders.ts";
import { answerOf, type Moment, type Sync } from "../controllers/sync.ts";
import { count, isAvailable } from "./apps/counts.ts";
import {
  byPlacements,
  changesPods,
  eligibilityAt,
  isSurplus,
  type Placements,
  updateBoundsOf,
} from "./apps/daemonsets.ts";
import { hasRevision, unlessClaimingRevisions, updateRevisionIn } from "./apps/revisions.ts";
import { checkRequests, createdBy, deletedBy } from "./apps/workload-syncs.ts";
import { expectsUntil } from "./known-pods.ts";
import { nodeOf } from "./one-daemon-pod-on-a-node.ts";

/**
 * Checks that a DaemonSet's rolling update respects `maxUnavailable` and `maxSurge`, according to the controller's view
 * when it decides. A pod that the controller has deleted is not available, even if its cache does not show that yet.
 * Pods that are not available may be replaced at any time.
 */
export const daemonSetUpdateWithinBounds: ClusterProperty = {
  id: "workloads/daemonset-update-within-bounds",
  kind: "always",
  components: ["daemonset"],
  summary:
    "An update of a DaemonSet leaves at most maxUnavailable nodes without an available pod, and gives at most maxSurge nodes a second one.",
  source:
    'kubernetes API, RollingUpdateDaemonSet: "maxUnavailable: the maximum number of DaemonSet pods that can be unavailable during the update"; pkg/controller/daemon/update.go, rollingUpdate',
  monitor(context) {
    const hasDeleted = followDeletions(context);
    const check = byPlacements(changesPods, (...given) => checkRequest(hasDeleted, ...given));
    return checkRequests(context, { daemonset: unlessClaimingRevisions(check) });
  },
};

/** Whether the leader of a sync has deleted a pod for the same set, and must still remember that. */
type HasDeleted = (sync: Sync<DaemonSet>, pod: Pod) => boolean;

function followDeletions(context: ClusterContext): HasDeleted {
  const expectedUntil = new Map<string, Micros>();
  const keyOf = ({ leader, owner }: Sync, pod: Uid) => `${leader.identity} ${uidOf(owner)} ${pod}`;
  leadersOf(context).listen("daemonset", {
    answered(sync, exchange) {
      const pod = deletedBy(exchange.request, "pods") && answerOf(exchange);
      if (pod) expectedUntil.set(keyOf(sync, uidOf(pod)), expectsUntil(sync));
    },
  });
  return (sync, pod) => sync.leader.nowUs < (expectedUntil.get(keyOf(sync, uidOf(pod))) ?? -Infinity);
}

function checkRequest(
  hasDeleted: HasDeleted,
  placements: Placements,
  sync: Sync<DaemonSet>,
  request: ApiRequest,
  moment: Moment,
): string | null {
  const { owner: set } = sync;
  // The deletion of a set clears its expectations, so its last sync goes on with pods that it has just deleted.
  const isGone = sync.moments.at(-1)!.view.get("daemonsets", sync.key)?.metadata.uid !== set.metadata.uid;
  const { wanted, surges, surge, unavailable } = updateBoundsOf(set, placements);
  const update = updateRevisionIn(sync);
  const done = sync.exchanges.filter(({ response }) => isSuccess(response)).map((one) => one.request);
  const gone = new Set(done.map((one) => deletedBy(one, "pods")));
  const serves = (pod: Pod) =>
    isActive(pod) && isAvailable(pod, set, moment.wall) && !gone.has(pod.metadata.name) && !hasDeleted(sync, pod);
  const isNew = (pod: Pod) => isActive(pod) && hasRevision(set, pod, update);
  const nodes = [...placements].map(([name, placement]) => ({ name, ...placement }));
  const created = createdBy<Pod>(request, "pods");
  if (created !== null) {
    const given = new Set([...done, request].flatMap((one) => createdBy<Pod>(one, "pods") ?? []).map(nodeOf));
    const surging = nodes.filter(
      ({ name, pods }) =>
        pods.some((pod) => serves(pod) && !isNew(pod)) &&
        (given.has(name) || pods.some(isNew)) &&
        !pods.some((pod) => serves(pod) && isNew(pod)),
    );
    if (isGone || surging.length <= surge || !surging.some(({ name }) => name === nodeOf(created))) return null;
    return `gives ${nodeOf(created)} a second pod: ${surging.length} nodes then have two, but maxSurge is ${surge}`;
  }
  const name = deletedBy(request, "pods");
  const pod = nodes.flatMap(({ pods }) => pods).find(({ metadata }) => metadata.name === name);
  if (pod === undefined) return `deletes pod ${name}, which it does not know`;
  if (isGone || !serves(pod) || isSurplus(set, placements, pod, update)) return null;
  const { pods } = placements.get(nodeOf(pod))!;
  if (pods.some((other) => other !== pod && serves(other))) return null;
  const served = nodes.filter((node) => node.pods.some(serves));
  // A node that wants no pod gets no new one, so its old pod goes when the others are enough.
  if (surges && eligibilityAt(moment, set, nodeOf(pod)) !== "wanted" && served.length > wanted) return null;
  const without = wanted - count(served, (node) => node.eligibility === "wanted") + 1;
  if (without <= unavailable) return null;
  return `deletes the available pod ${name}, which leaves ${pluralize(without, "node")} without an available pod, but maxUnavailable is ${unavailable}`;
}
