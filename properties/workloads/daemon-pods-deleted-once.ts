import type { Micros, RequestId } from "../../models/kernel/index.ts";
import { callLedgerOf, keyOfRequest, objectAnswered } from "../cluster/calls.ts";
import type { ClusterProperty } from "../cluster/cluster-property.ts";
import { isDeleting } from "../cluster/objects.ts";
import { openCallOf } from "../controllers/manager-steps.ts";
import { EXPECTATIONS_US } from "./creations.ts";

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
  summary: "A DaemonSet's controller deletes each pod only once.",
  source:
    "kubernetes#78974: deleting terminating pods again; pkg/controller/daemon/daemon_controller.go, podsShouldBeOnNode",
  monitor(context) {
    const calls = callLedgerOf(context);
    /**
     * The unanswered delete requests, and the times at which earlier deletions were confirmed. Both identify a deletion
     * by the leader and the pod's UID.
     */
    const asked = new Map<RequestId, string>();
    const toldAt = new Map<string, Micros>();
    calls.listen({
      resources: ["pods"],
      called({ id, request }, process) {
        if (request.verb !== "delete" || request.resource !== "pods") return;
        const { state } = process;
        const call = openCallOf(state, id);
        const pod = call?.controller === "daemonset" ? call.view.get("pods", keyOfRequest(request)) : undefined;
        if (pod === undefined || state?.kind !== "controllerManager") return;
        const of = `${state.election.identity}/${pod.metadata.uid}`;
        asked.set(id, of);
        const told = toldAt.get(of);
        if (told === undefined || !isDeleting(pod) || context.now() - told > EXPECTATIONS_US) return;
        context.violate(
          `${process.id} deletes pod ${pod.metadata.name} again, though it was told ${Math.round((context.now() - told) / 1_000)} ms ago that the pod is being deleted`,
          { uid: pod.metadata.uid ?? "" },
        );
      },
    });
    return calls.with({
      concerns: { changes: ["slots"], messages: [], notes: [] },
      onStep(_process, before, _after, input) {
        if (input.kind !== "receive" || input.message.kind !== "apiAnswer") return;
        const { id, response } = input.message;
        const of = asked.get(id);
        if (of === undefined) return;
        asked.delete(id);
        if (openCallOf(before, id) !== undefined && objectAnswered(response) !== null) toldAt.set(of, context.now());
      },
    });
  },
};
