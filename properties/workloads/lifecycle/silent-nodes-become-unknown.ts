import type { Condition, Node } from "../../../models/machinery/kinds/index.ts";
import type { ClusterProperty } from "../../cluster/cluster-property.ts";
import { conditionOf, same } from "../../cluster/objects.ts";
import { eachSession } from "../../controllers/leaders.ts";
import { expectInTime } from "./expected-actions.ts";
import { NODE_LIFECYCLE, nodeHealthOf, readinessOf } from "./node-health.ts";

const OF_KUBELET: readonly string[] = ["Ready", "MemoryPressure", "DiskPressure", "PIDPressure"];

/**
 * Checks that a node's conditions become Unknown when it has sent no heartbeat for the grace period, and not before. A
 * new heartbeat time in the status and a renewed lease both count. The end of a full disruption counts as a heartbeat
 * of all nodes.
 */
export const silentNodesBecomeUnknown: ClusterProperty = {
  id: "workloads/lifecycle/silent-nodes-become-unknown",
  kind: "always",
  components: ["node-lifecycle"],
  summary: "A node's conditions become Unknown when it has given no sign of life for the grace period, and not before.",
  source:
    'kube-controller-manager, --node-monitor-grace-period: "Amount of time which we allow running Node to be unresponsive before marking it unhealthy"; pkg/controller/nodelifecycle, tryUpdateNodeHealth',
  monitor: eachSession((session) => {
    const health = nodeHealthOf(session);
    session.checkRequests(NODE_LIFECYCLE, (request) => {
      if (request.verb !== "update" || request.resource !== "nodes") return null;
      const cached = session.view.get<Node>("nodes", request.name);
      const silenceUs = health.silenceOf(request.name);
      if (cached !== undefined && silenceUs < health.graceOf(cached))
        return `marks node ${request.name} as unknown ${Math.round(silenceUs / 1_000)} ms after a sign of life`;
      const { status, metadata } = request.object as Node;
      if (metadata.resourceVersion === undefined) return `marks node ${request.name} as unknown in whatever version`;
      const kept = OF_KUBELET.find((type) => conditionOf(status?.conditions, type)?.status !== "Unknown");
      if (kept !== undefined) return `marks node ${request.name} as unknown, but not its condition ${kept}`;
      const changed = cached?.status?.conditions?.find(
        (one) => !isCarriedOver(one, conditionOf(status?.conditions, one.type)),
      );
      return changed === undefined
        ? null
        : `marks node ${request.name} as unknown, and changes more of its condition ${changed.type}`;
    });
    expectInTime(session, NODE_LIFECYCLE, ["nodes"], function* () {
      for (const node of session.view.all<Node>("nodes")) {
        if (readinessOf(node) === "Unknown") continue;
        const { name } = node.metadata;
        yield {
          what: `marked the silent node ${name} as unknown`,
          version: `${health.signsOf(name)} ${health.changes}`,
          withinUs: health.graceOf(node) + 2 * health.periodUs,
        };
      }
    });
  }),
};

/**
 * Whether a node condition is preserved correctly when the node is set to Unknown. Conditions that the kubelet does not
 * own must stay unchanged, and the kubelet's must keep the time of its last heartbeat.
 */
function isCarriedOver(before: Condition, after: Condition | undefined): boolean {
  if (!OF_KUBELET.includes(before.type) || before.status === "Unknown") return same(before, after);
  return before.lastHeartbeatTime === after?.lastHeartbeatTime;
}
