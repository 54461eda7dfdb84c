import { mapGet, mapHas } from "../../models/kernel/index.ts";
import type { Pod } from "../../models/machinery/kinds/index.ts";
import type { SchedulerState } from "../../models/scheduler/types.ts";
import type { ClusterProperty } from "../cluster/cluster-property.ts";
import { cachedObject } from "../cluster/informers.ts";
import { uidOf } from "../cluster/objects.ts";
import { informed, informerObjects } from "./decisions.ts";
import { waitsForNode } from "./feasible.ts";

/**
 * Checks that a scheduler updates its nominations when the `nominatedNodeName` of a waiting pod changes. That is how a
 * new leader learns of the nominations of the old one, and the filters rely on these nominations.
 */
export const nominationsFollowStatuses: ClusterProperty = {
  id: "scheduler/nominations-follow-statuses",
  kind: "always",
  components: ["scheduler"],
  summary: "When the status of a waiting pod nominates another node or none, a scheduler keeps the room accordingly.",
  source: "kubernetes pkg/scheduler/backend/queue/nominator.go, addNominatedPod and UpdateNominatedPod",
  monitor(context) {
    return {
      concerns: { changes: ["informers"], messages: [], notes: [] },
      onStep({ id }, before, after) {
        if (after.kind !== "scheduler" || after.phase === "exited") return;
        const old = before as SchedulerState;
        if (informerObjects(old, "pods") === informerObjects(after, "pods")) return;
        for (const [key, pod] of informed<Pod>(after, "pods")) {
          const uid = uidOf(pod);
          // An assumed pod has its room.
          if (!waitsForNode(pod) || mapHas(old.cache.pods, uid) || mapHas(after.cache.pods, uid)) continue;
          const last = cachedObject(old, "pods", key) as Pod | null;
          const said = pod.status?.nominatedNodeName ?? "";
          if (said === (last?.metadata.uid === uid ? (last.status?.nominatedNodeName ?? "") : "")) continue;
          const kept = mapGet(after.queue.nominator.byPod, uid)?.node ?? "";
          if (kept === said) continue;
          context.violate(
            `${id} keeps room for ${key} on ${kept || "no node"}, but its status now nominates ${said || "none"}`,
            { scheduler: id },
          );
          return;
        }
      },
    };
  },
};
