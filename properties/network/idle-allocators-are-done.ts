import type { ResourceName } from "../../models/machinery/api.ts";
import type { KubeObject, Node } from "../../models/machinery/kinds/index.ts";
import type { ClusterProperty } from "../cluster/cluster-property.ts";
import { keyOf } from "../cluster/objects.ts";
import type { LeaderSession } from "../controllers/leader-session.ts";
import { eachSession } from "../controllers/leaders.ts";
import { wrongLoadBalancer } from "./load-balancers-follow-services.ts";
import { blocksOf } from "./targets.ts";

/**
 * Checks that the controllers which give out pod CIDRs and load balancers have no work left when they plan none. By the
 * end of a run, the next status of a node or a restart of the manager would have made up for a missed event.
 */
export const idleAllocatorsAreDone: ClusterProperty = {
  id: "network/idle-allocators-are-done",
  kind: "always",
  components: "cluster",
  judges: ["node-ipam", "service-lb-controller"],
  summary:
    "A node for which no work is planned has a block of pod addresses, and such a service has a load balancer if it needs one.",
  source:
    "kubernetes pkg/controller/nodeipam/ipam/range_allocator.go and staging/src/k8s.io/cloud-provider/controllers/service/controller.go, event handlers",
  monitor: eachSession((session) => {
    checkIdleKeys<Node>(session, "node-ipam", "nodes", (node) =>
      blocksOf(node).length > 0 ? null : `node ${keyOf(node)} has no block`,
    );
    checkIdleKeys(session, "service-lb-controller", "services", wrongLoadBalancer);
  }),
};

/** Reports an object that needs work, although its controller has a current cache and neither syncs nor retries it. */
function checkIdleKeys<O extends KubeObject>(
  session: LeaderSession,
  controller: string,
  resource: ResourceName,
  workLeft: (object: O) => string | null,
): void {
  const violate = session.stallReporter(controller);
  let checked: readonly unknown[] = [];
  session.onStep(() => {
    const { view, ledger } = session;
    const status = session.controller(controller);
    if (!status?.hasStarted || !view.isCurrent(resource, ledger)) return;
    const inputs = [status.report.queue, view.objects(resource)];
    if (inputs.every((input, i) => input === checked[i])) return;
    checked = inputs;
    for (const object of view.all<O>(resource)) {
      const why = status.isBusy(keyOf(object)) ? null : workLeft(object);
      if (why !== null) violate(`plans no work, but ${why}`);
    }
  });
}
