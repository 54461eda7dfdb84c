import type { DaemonSetConfig } from "../../../models/controllers/daemonset/types.ts";
import type { Micros } from "../../../models/kernel/index.ts";
import type { Node, Pod } from "../../../models/machinery/kinds/index.ts";
import type { ClusterProperty } from "../../cluster/cluster-property.ts";
import { phaseOf, uidOf } from "../../cluster/objects.ts";
import { leadersOf } from "../../controllers/leaders.ts";
import { nodeOf } from "../one-daemon-pod-on-a-node.ts";
import { eligibilityOf } from "./daemonsets.ts";
import { hasRevision, updateRevisionIn } from "./revisions.ts";
import { deletedBy, followSyncs, reportSync } from "./workload-syncs.ts";

/**
 * Checks that a DaemonSet replaces failed pods on a node with exponential backoff. The backoff is reset by a new
 * generation of the set and by a new leader. Outdated and misplaced pods are deleted without a backoff.
 */
export const failedDaemonsBackOff: ClusterProperty = {
  id: "workloads/apps/failed-daemons-back-off",
  kind: "always",
  components: ["daemonset"],
  summary: "A DaemonSet replaces failed pods on one node after a time that doubles with each failure.",
  source: "kubernetes pkg/controller/daemon/daemon_controller.go, podsShouldBeOnNode, failedPodsBackoff",
  monitor(context) {
    /**
     * For each leader, DaemonSet, generation and node: when the sync that last deleted a failed pod there began, and
     * how long the controller must wait before it deletes the next one.
     */
    const backoffs = new Map<string, { readonly sinceUs: Micros; readonly us: Micros }>();
    followSyncs(context, "daemonset", (sync, request) => {
      const name = request && deletedBy(request, "pods");
      if (name === null) return;
      const { owner: set, moments } = sync;
      const pod = moments[0]!.view.named<Pod>("pods", set.metadata.namespace, name);
      if (pod === undefined || phaseOf(pod) !== "Failed" || !hasRevision(set, pod, updateRevisionIn(sync))) return;
      const nodes = moments.map(({ view }) => view.named<Node>("nodes", undefined, nodeOf(pod)));
      if (nodes.some((node) => node === undefined || eligibilityOf(set, node) === "refused")) return;
      const { failedPodsBackoffUs, failedPodsBackoffMaxUs } = sync.config as DaemonSetConfig;
      const key = `${sync.leader.identity} ${uidOf(set)} ${set.status?.observedGeneration ?? 0} ${nodeOf(pod)}`;
      const { sinceUs = Number.NEGATIVE_INFINITY, us = 0 } = backoffs.get(key) ?? {};
      const waitedUs = moments.at(-1)!.now - sinceUs;
      if (waitedUs < us)
        reportSync(
          context,
          sync,
          `deletes failed pod ${name} after ${waitedUs / 1000} ms of a backoff of ${us / 1000} ms`,
        );
      const isForgotten = waitedUs > 2 * failedPodsBackoffMaxUs;
      const next = isForgotten ? failedPodsBackoffUs : Math.min(2 * us, failedPodsBackoffMaxUs);
      backoffs.set(key, { sinceUs: moments[0]!.now, us: next });
    });
    return leadersOf(context).with();
  },
};
