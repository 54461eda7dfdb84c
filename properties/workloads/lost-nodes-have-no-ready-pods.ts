import type { Node, Pod, Uid } from "../../models/machinery/kinds/index.ts";
import type { ClusterProperty } from "../cluster/cluster-property.ts";
import { isReady, keyOf, uidOf } from "../cluster/objects.ts";
import { eachSession } from "../controllers/leaders.ts";
import { expectInTime } from "./lifecycle/expected-actions.ts";
import { isCounted, NODE_LIFECYCLE, nodeHealthOf, readinessOf } from "./lifecycle/node-health.ts";

/**
 * The number of periodic node checks after which the controller must have tried to mark the pods of a lost node as not
 * ready.
 */
const LOOKS = 8;

/**
 * Checks that the leading controller marks the pods of a node as not ready once the node has been Unknown for long
 * enough, because otherwise the pods would stay endpoints. The controller has to try even if another leader set the
 * node to Unknown. Other nodes must be ready at that time.
 */
export const lostNodesHaveNoReadyPods: ClusterProperty = {
  id: "workloads/lost-nodes-have-no-ready-pods",
  kind: "always",
  components: "cluster",
  summary: "The leading controller marks pods as not ready once it has found their node unknown for long enough.",
  source:
    "kubernetes pkg/controller/nodelifecycle/node_lifecycle_controller.go, monitorNodeHealth: MarkPodsNotReady; kubernetes#50067",
  monitor: eachSession((session) => {
    const withinUs = LOOKS * nodeHealthOf(session).periodUs;
    const readyOn = (node: string) =>
      session.view.all<Pod>("pods").filter((pod) => pod.spec.nodeName === node && isReady(pod));
    /** For each node, the pods that have been ready since it was lost, until the controller tries to mark one. */
    const unmarked = new Map<string, Set<Uid>>();
    const lose = (node: string) => unmarked.set(node, new Set(readyOn(node).map(uidOf)));
    /** The nodes that this leader has found unknown, and for which it has not written anything since. */
    const found = new Set<string>();
    session.onSeen<Node>("nodes", (name, _before, node) => {
      if ((!node || readinessOf(node) !== "Unknown") && found.delete(name)) unmarked.delete(name);
    });
    session.onSeen<Pod>("pods", (_key, _before, pod) => {
      if (pod && !isReady(pod)) unmarked.get(pod.spec.nodeName ?? "")?.delete(uidOf(pod));
    });
    session.listen(NODE_LIFECYCLE, {
      requested(_sync, { request }) {
        if (request.verb !== "update") return;
        const isOfNode = request.resource === "nodes";
        const node = isOfNode ? request.name : ((request.object as Pod).spec.nodeName ?? "");
        found.delete(node);
        if (isOfNode) lose(node);
        else unmarked.set(node, new Set());
      },
    });
    expectInTime(session, NODE_LIFECYCLE, [], function* () {
      const nodes = session.view.all<Node>("nodes");
      if (!nodes.some((node) => isCounted(node) && readinessOf(node) === "True")) return;
      for (const name of nodes.filter((node) => readinessOf(node) === "Unknown").map(keyOf)) {
        if (!unmarked.has(name)) {
          found.add(name);
          lose(name);
        }
        for (const pod of readyOn(name).filter((one) => unmarked.get(name)!.has(uidOf(one))))
          yield {
            what: `marked pod ${keyOf(pod)} of the unknown node ${name} as not ready`,
            withinUs,
            isFirstAttempt: true,
          };
      }
    });
  }),
};
