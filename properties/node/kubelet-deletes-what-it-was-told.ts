import { mapGet } from "../../models/kernel/index.ts";
import type { Pod, Uid } from "../../models/machinery/kinds/index.ts";
import { callLedgerOf, keyOfRequest } from "../cluster/calls.ts";
import type { ClusterProperty } from "../cluster/cluster-property.ts";
import { isDeleting, isTerminal, uidOf } from "../cluster/objects.ts";

export const kubeletDeletesWhatItWasTold: ClusterProperty = {
  id: "node/kubelet-deletes-what-it-was-told",
  kind: "always",
  components: ["kubelet"],
  summary:
    "A kubelet deletes pods by UID, and only its own, once they are marked for deletion, stopped, and terminal in the API.",
  source:
    'kubernetes pkg/kubelet/status/status_manager.go, syncPod: "Preconditions: metav1.NewUIDPreconditions(string(pod.UID))", GracePeriodSeconds 0, once canBeDeleted',
  monitor(context) {
    const calls = callLedgerOf(context);
    /** The node to which each pod was bound, by pod UID. */
    const nodes = new Map<Uid, string>();
    /** The pods that the store has had with a deletionTimestamp and a terminal phase. */
    const ended = new Set<Uid>();
    calls.ledger.on<Pod>("pods", ({ after }) => {
      if (after !== null && isDeleting(after) && isTerminal(after)) ended.add(uidOf(after));
      const node = after?.spec.nodeName;
      if (node !== undefined && after?.metadata.uid !== undefined) nodes.set(after.metadata.uid, node);
    });
    calls.listen({
      resources: ["pods"],
      called({ request }, { id, config, state }) {
        if (config.kind !== "kubelet" || request.resource !== "pods") return;
        if (request.verb !== "delete" && request.verb !== "deletecollection") return;
        const uid = request.verb === "delete" ? request.options.preconditions?.uid : undefined;
        const key = keyOfRequest(request);
        if (uid === undefined) context.violate(`${id} deletes pod ${key} by its name, without a UID`, {});
        else if (nodes.get(uid) !== config.node)
          context.violate(`${id} deletes pod ${key} of UID ${uid}, which was never bound to ${config.node}`, {
            uid,
            node: nodes.get(uid) ?? null,
          });
        // The write of a status may itself remove a pod without a grace period, and is then never stored.
        else if (!ended.has(uid) && calls.ledger.byUid(uid))
          context.violate(`${id} deletes pod ${key} before it is marked for deletion and has a terminal phase`, {
            uid,
          });
        else if (state.kind === "kubelet" && (mapGet(state.workers, uid)?.phase ?? "terminated") !== "terminated")
          context.violate(`${id} deletes pod ${key} before it has stopped it`, { uid });
      },
    });
    return calls.with();
  },
};
