import type { Micros } from "../../models/kernel/index.ts";
import { keyOfRequest } from "../cluster/calls.ts";
import type { ClusterProperty } from "../cluster/cluster-property.ts";
import { eachSession } from "../controllers/leaders.ts";
import { failsWith, type Sync } from "../controllers/sync.ts";
import { NODE_LIFECYCLE } from "./lifecycle/node-health.ts";

/** The time within which the controller must retry. The longest wait of UpdateTaintBackoff is 0.2 s. */
const AT_ONCE_US: Micros = 1_000_000;

/** The number of consecutive conflicts after which the controller may give up until its next check of the node. */
const TRIES_MAX = 5;

/**
 * Checks that a controller retries at once when its change of a node's taints meets a conflict. If it waited until the
 * eviction rate allows the next node, the pods of a lost node would be replaced that much later.
 */
export const refusedTaintsAreTriedAgain: ClusterProperty = {
  id: "workloads/refused-taints-are-tried-again",
  kind: "always",
  components: "cluster",
  summary: "A controller whose change of a node's taints meets a conflict asks for that node again in the same sync.",
  source: "kubernetes pkg/controller/controller_utils.go, AddOrUpdateTaintOnNode: RetryOnConflict(UpdateTaintBackoff)",
  monitor: eachSession((session) => {
    const violate = session.stallReporter(NODE_LIFECYCLE);
    const conflicts = new Map<Sync, { readonly node: string; readonly atUs: Micros }>();
    const report = (node: string) =>
      violate(`met a conflict when it changed the taints of ${node}, and does not try again at once`);
    session.listen(NODE_LIFECYCLE, {
      answered(sync, exchange) {
        const tries = sync.sent.filter(({ request }) => request.verb === "patch" && request.resource === "nodes");
        if (tries.includes(exchange) && failsWith(exchange, "Conflict") && tries.length < TRIES_MAX)
          conflicts.set(sync, { node: keyOfRequest(exchange.request), atUs: session.awakeUs });
      },
      requested(sync, { request }) {
        if (request.resource === "nodes" && keyOfRequest(request) === conflicts.get(sync)?.node) conflicts.delete(sync);
      },
      ended(sync) {
        if (conflicts.has(sync)) report(conflicts.get(sync)!.node);
        conflicts.delete(sync);
      },
    });
    session.afterStep(() => {
      for (const { node, atUs } of conflicts.values()) if (session.awakeUs - atUs > AT_ONCE_US) report(node);
    });
  }),
};
