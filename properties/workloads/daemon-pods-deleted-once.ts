import type { Micros } from "../../models/kernel/index.ts";
import type { Uid } from "../../models/machinery/kinds/index.ts";
import { keyOfRequest } from "../cluster/calls.ts";
import type { ClusterProperty } from "../cluster/cluster-property.ts";
import { isDeleting, uidOf } from "../cluster/objects.ts";
import { eachSession } from "../controllers/leaders.ts";
import { answerOf } from "../controllers/sync.ts";
import { deletedBy } from "./apps/workload-syncs.ts";
import { expectsUntil } from "./known-pods.ts";

/**
 * Checks that a DaemonSet's controller deletes each pod only once. A controller that deletes a pod again waits for a
 * deletion that it has already seen, and neglects all other nodes until then. If the pod's node is lost, that takes as
 * long as the node stays lost.
 *
 * The real controller only counts its expected deletions. The deletion of another pod can satisfy that count before the
 * cache shows this pod as terminating. A second deletion then does no harm, because the event is still to come.
 */
export const daemonPodsDeletedOnce: ClusterProperty = {
  id: "workloads/daemon-pods-deleted-once",
  kind: "always",
  components: ["daemonset"],
  summary: "A DaemonSet's controller deletes each pod only once.",
  source:
    "kubernetes#78974: deleting terminating pods again; pkg/controller/daemon/daemon_controller.go, podsShouldBeOnNode",
  monitor: eachSession((session) => {
    const deletions = new Map<Uid, { readonly atUs: Micros; readonly expectedUntil: Micros }>();
    session.listen("daemonset", {
      answered(sync, exchange) {
        const pod = deletedBy(exchange.request, "pods") && answerOf(exchange);
        if (pod) deletions.set(uidOf(pod), { atUs: session.nowUs, expectedUntil: expectsUntil(sync) });
      },
    });
    session.checkRequests(
      "daemonset",
      (request, { moments }) => {
        // A sync sends its deletions after its creations, so the cache may have changed since it chose the pods.
        const pod = deletedBy(request, "pods") && moments[0]!.view.get("pods", keyOfRequest(request));
        if (!pod || !isDeleting(pod)) return null;
        const deletion = deletions.get(uidOf(pod));
        if (deletion === undefined || session.nowUs >= deletion.expectedUntil) return null;
        const agoUs = session.nowUs - deletion.atUs;
        return `deletes pod ${pod.metadata.name} again, though it was told ${Math.round(agoUs / 1_000)} ms ago that the pod is being deleted`;
      },
      session.lateReporter(),
    );
  }),
};
