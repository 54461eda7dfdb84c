import type { Micros } from "../../models/kernel/index.ts";
import type { Node, Pod } from "../../models/machinery/kinds/index.ts";
import type { ClusterProperty } from "../cluster/cluster-property.ts";
import { keyOf } from "../cluster/objects.ts";
import type { LeaderSession } from "../controllers/leader-session.ts";
import { eachSession } from "../controllers/leaders.ts";
import { isCounted, NODE_LIFECYCLE, nodeHealthOf, zoneOf } from "./lifecycle/node-health.ts";
import { evicts, taintChangeOf, taintsOf } from "./lifecycle/taint-changes.ts";

/**
 * Checks that no node is tainted for eviction while no node is ready, and otherwise at most one per zone and interval.
 * The first rule applies once the node lifecycle controller has seen no ready node for two of its periods, or has
 * itself set the last ones to Unknown.
 *
 * If the last nodes become Unknown together, their pods must not be marked as not ready, or no service would have an
 * endpoint left. But the controller decides during its periodic check of all nodes, and a stale cache may show another
 * node as ready at that time. A zone whose nodes are all excluded from the disruption checks is never disrupted.
 */
export const noEvictionInFullDisruption: ClusterProperty = {
  id: "workloads/no-eviction-in-full-disruption",
  kind: "always",
  components: ["node-lifecycle"],
  summary: "No node is tainted for eviction while no node is ready; otherwise at most one per zone and interval is.",
  source:
    'kubernetes pkg/controller/nodelifecycle/node_lifecycle_controller.go, handleDisruption: "We\'re switching to full disruption mode: stop all evictions"; --node-eviction-rate 0.1; kubernetes#28832, #77864',
  monitor: eachSession((session) => {
    watchTaints(session);
    watchPods(session);
  }),
};

/**
 * Checks the controller's first attempt to add a NoExecute taint to a node that has none. Replacing one such taint by
 * the other is not rate-limited.
 */
function watchTaints(session: LeaderSession): void {
  const health = nodeHealthOf(session);
  const intervalUs = session.setting(NODE_LIFECYCLE, "evictionIntervalUs", 10_000_000);
  /** By zone: the node that was tainted last, and when. */
  const last = new Map<string, { readonly name: string; readonly atUs: Micros }>();
  session.checkRequests(NODE_LIFECYCLE, (request, sync) => {
    const change = sync.isFirstRequest ? taintChangeOf(request, sync) : null;
    if (change === null || !change.added.some(evicts) || taintsOf(change.node).some(evicts)) return null;
    const { name } = change.node.metadata;
    const zone = zoneOf(change.node);
    const counted = session.view.all<Node>("nodes").filter(isCounted);
    if (!counted.some((other) => zoneOf(other) === zone)) return null;
    const before = last.get(zone);
    last.set(zone, { name, atUs: session.nowUs });
    if (!health.knowsZones(name)) return null;
    if (health.isFullDisruption()) return `taints ${name} to evict its pods, but no node is ready`;
    if (before === undefined || before.name === name || session.nowUs - before.atUs >= intervalUs) return null;
    return `taints ${name} ${Math.round((session.nowUs - before.atUs) / 1_000)} ms after ${before.name} in the same zone, but may taint only one node in ${Math.round(intervalUs / 1_000)} ms`;
  });
}

/**
 * Checks that the controller does not begin to mark a node's pods as not ready while no node is ready. It decides
 * before the first pod of a node, and does not stop after that.
 */
function watchPods(session: LeaderSession): void {
  const health = nodeHealthOf(session);
  session.checkRequests(NODE_LIFECYCLE, (request, sync) => {
    if (request.verb !== "update" || request.resource !== "pods" || !sync.isFirstRequest) return null;
    const pod = request.object as Pod;
    const isCertain = health.knowsZones(pod.spec.nodeName ?? "") && health.isFullDisruption();
    return isCertain ? `marks pod ${keyOf(pod)} as not ready, but no node is ready` : null;
  });
}
