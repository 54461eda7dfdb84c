import type { ApiRequest, ResourceName } from "../../../models/machinery/api.ts";
import type { DaemonSet, KubeObject, Pod } from "../../../models/machinery/kinds/index.ts";
import { isSuccess, objectOf } from "../../../models/machinery/status.ts";
import type { ClusterProperty } from "../../cluster/cluster-property.ts";
import { controllerOf, joinKey, uidOf } from "../../cluster/objects.ts";
import { leadersOf } from "../../controllers/leaders.ts";
import { answerOf, type Exchange, resourceOf, type Sync } from "../../controllers/sync.ts";
import { expectsUntil } from "../known-pods.ts";
import { createdBy, deletedBy, reportSync, updatedBy } from "./workload-syncs.ts";

const CONTROLLERS = ["replicaset", "statefulset", "daemonset", "job"];

/**
 * Checks that a workload is not synced again before the caches show the writes of its last sync. Expectations and
 * conflicts hide most consequences of such a sync, so the property checks the sync itself.
 */
export const syncsSeeOwnWrites: ClusterProperty = {
  id: "workloads/apps/syncs-see-own-writes",
  kind: "always",
  components: ["replicaset", "statefulset", "daemonset", "job"],
  summary:
    "A ReplicaSet, StatefulSet, DaemonSet or Job is not worked on again before the caches show the pods and the status that its last sync wrote.",
  source:
    "kubernetes pkg/controller/util/consistency, EnsureReady; feature gates StaleControllerConsistencyReplicaSet, StatefulSet, DaemonSet and Job",
  monitor(context) {
    for (const controller of CONTROLLERS) {
      /** The latest sync of each workload, by leader and UID. */
      const latest = new Map<string, Sync>();
      /**
       * The keys of the Jobs whose orphaned pods were patched. The real controller forgets a Job's writes when it
       * patches an orphan of a predecessor with the same name (ensureWrittenRecord).
       */
      const withOrphans = new Set<string>();
      const answered = (sync: Sync, exchange: Exchange) => {
        const pod = sync.owner === undefined ? answerOf(exchange) : null;
        const owner = pod && controllerOf(pod);
        if (owner) withOrphans.add(joinKey(pod.metadata.namespace, owner.name));
      };
      const requested = (sync: Sync, { request }: Exchange) => {
        if (sync.owner === undefined || withOrphans.has(sync.key)) return;
        const key = `${sync.leader.identity} ${uidOf(sync.owner)}`;
        const before = latest.get(key);
        latest.set(key, sync);
        if (before === undefined || before === sync) return;
        const why = unseenWrite(before, sync, resourceOf(controller)) ?? unseenDeletion(before, sync, request);
        if (why !== null) reportSync(context, sync, why);
      };
      leadersOf(context).listen(controller, { requested, answered });
    }
    return leadersOf(context).with();
  },
};

/**
 * Returns a DaemonSet's collision count, or 0 for other kinds. The controller does not wait for its cache to show the
 * write that increments this count (daemon/update.go, snapshot).
 */
function collisionsOf(object: KubeObject): number {
  return object.kind === "DaemonSet" ? ((object as DaemonSet).status?.collisionCount ?? 0) : 0;
}

function unseenWrite(before: Sync, { moments }: Sync, own: ResourceName): string | null {
  for (const { request, response } of before.exchanges) {
    // The model of DaemonSets does not wait for a patch of labels.
    const isPatch =
      request.verb === "patch" && request.resource === "pods" && !(request.patch as Partial<Pod>).metadata?.labels;
    const written = (isPatch || createdBy(request, "pods") || updatedBy(request, own)) && objectOf(response);
    if (!written || collisionsOf(written) > collisionsOf(before.owner)) continue;
    if (isPatch && controllerOf(written)?.uid !== uidOf(before.owner)) continue;
    const seen = moments[0]!.view.informer(request.resource)?.resourceVersion;
    const { name, resourceVersion } = written.metadata;
    if (Number(seen) < Number(resourceVersion))
      return `begins a sync before its cache of ${request.resource} shows its write of ${name}`;
  }
  return null;
}

/**
 * Describes a deletion that a sync repeats although its cache of pods has not changed since the sync before. The event
 * that the expectations wait for cannot have come then (controller_utils.go, ControllerExpectations). A StatefulSet has
 * no expectations, and a Job that ends sets none.
 */
function unseenDeletion(before: Sync, { owner, leader }: Sync, request: ApiRequest): string | null {
  const name = owner.kind !== "StatefulSet" && owner.kind !== "Job" ? deletedBy(request, "pods") : null;
  const { view } = before;
  if (name === null || leader.nowUs >= expectsUntil(before)) return null;
  // The deletion of the owner clears its expectations, even during a sync.
  const cached = leader.view.get(resourceOf(before.controller), before.key);
  if (cached?.metadata.uid !== uidOf(owner) || view.objects("pods") !== leader.view.objects("pods")) return null;
  const isDone = before.exchanges.some((one) => deletedBy(one.request, "pods") === name && isSuccess(one.response));
  return isDone ? `deletes pod ${name} again before its cache shows the deletion` : null;
}
