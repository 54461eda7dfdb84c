import type { Node, Taint } from "../../../models/machinery/kinds/index.ts";
import {
  DISK_PRESSURE_TAINT,
  MEMORY_PRESSURE_TAINT,
  NETWORK_UNAVAILABLE_TAINT,
  NOT_READY_TAINT,
  PID_PRESSURE_TAINT,
  UNREACHABLE_TAINT,
  UNSCHEDULABLE_TAINT,
} from "../../../models/machinery/well-known.ts";
import type { ClusterProperty } from "../../cluster/cluster-property.ts";
import { isTrue, versionOf } from "../../cluster/objects.ts";
import { eachSession } from "../../controllers/leaders.ts";
import { expectInTime } from "./expected-actions.ts";
import { NODE_LIFECYCLE, readinessOf } from "./node-health.ts";
import { evicts, includesTaint, nameOfTaint, taintChangeOf, taintsOf } from "./taint-changes.ts";

const hasCondition = (type: string) => (node: Node) => isTrue(node.status?.conditions, type);

/**
 * Maps the key of each NoSchedule taint that the node lifecycle controller manages to a function that says whether a
 * node must have that taint.
 */
const IS_DUE: ReadonlyMap<string, (node: Node) => boolean> = new Map([
  [NOT_READY_TAINT, (node: Node) => readinessOf(node) === "False"],
  [UNREACHABLE_TAINT, (node: Node) => readinessOf(node) === "Unknown"],
  [MEMORY_PRESSURE_TAINT, hasCondition("MemoryPressure")],
  [DISK_PRESSURE_TAINT, hasCondition("DiskPressure")],
  [PID_PRESSURE_TAINT, hasCondition("PIDPressure")],
  [NETWORK_UNAVAILABLE_TAINT, hasCondition("NetworkUnavailable")],
  [UNSCHEDULABLE_TAINT, (node: Node) => node.spec?.unschedulable === true],
]);

export const taintsFollowConditions: ClusterProperty = {
  id: "workloads/lifecycle/taints-follow-conditions",
  kind: "always",
  components: ["node-lifecycle"],
  summary: "A node has exactly the NoSchedule taints of its conditions, and keeps the taints that others have set.",
  source:
    "kubernetes concepts, Taints and Tolerations, Taint Nodes by Condition; pkg/controller/nodelifecycle, doNoScheduleTaintingPass",
  monitor: eachSession((session) => {
    session.checkRequests(NODE_LIFECYCLE, (request, sync) => {
      const change = taintChangeOf(request, sync);
      if (change === null) return null;
      const { name } = change.node.metadata;
      if (!change.isConditional) return `replaces the taints of node ${name} without naming the version that it read`;
      const foreign = [...change.added, ...change.removed].find((taint) => !isOwn(taint));
      if (foreign !== undefined)
        return `changes the taint ${nameOfTaint(foreign)} of node ${name}, which is not its own`;
      // After a conflict, the same change is made to the live node.
      const cached = sync.view.get<Node>("nodes", name) ?? change.node;
      const isDue = ({ key }: Taint) => IS_DUE.get(key)!(cached);
      const added = change.added.find((taint) => taint.effect === "NoSchedule" && !isDue(taint));
      if (added !== undefined) return `gives node ${name} the taint ${nameOfTaint(added)} without a cause`;
      const removed = change.removed.find((taint) => taint.effect === "NoSchedule" && isDue(taint));
      return removed === undefined ? null : `removes the taint ${nameOfTaint(removed)} of ${name}, whose cause remains`;
    });
    expectInTime(session, NODE_LIFECYCLE, ["nodes"], function* () {
      for (const node of session.view.all<Node>("nodes"))
        for (const [key, isDue] of IS_DUE) {
          if (isDue(node) === includesTaint(taintsOf(node), { key, effect: "NoSchedule" })) continue;
          const what = `${isDue(node) ? "set" : "removed"} the taint ${key}:NoSchedule of node ${node.metadata.name}`;
          yield { what, version: versionOf(node) };
        }
    });
  }),
};

function isOwn(taint: Taint): boolean {
  return taint.effect === "NoSchedule" ? IS_DUE.has(taint.key) : evicts(taint);
}
