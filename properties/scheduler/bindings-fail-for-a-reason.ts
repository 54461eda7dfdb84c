import { type Micros, mapEntries, mapGet, mapHas } from "../../models/kernel/index.ts";
import type { KubeObject, Node, PersistentVolume, PersistentVolumeClaim } from "../../models/machinery/kinds/index.ts";
import { isSuccess, objectOf } from "../../models/machinery/status.ts";
import { SELECTED_NODE_ANNOTATION } from "../../models/machinery/well-known.ts";
import type { RequestTag } from "../../models/scheduler/reporting.ts";
import type { BindingCycle, SchedulerState } from "../../models/scheduler/types.ts";
import type { ClusterInput, ClusterProperty } from "../cluster/cluster-property.ts";
import { cachedObject } from "../cluster/informers.ts";
import { joinKey, keyOf, versionOf } from "../cluster/objects.ts";
import { isUsable } from "./volumes.ts";
import { isBinding } from "./waits.ts";

const CLAIMS = "persistentvolumeclaims";
const VOLUMES = "persistentvolumes";

/**
 * Checks that a scheduler gives up a binding only if a request has failed, its time is over, or the informers show
 * that a claim will not be bound on its node. The next attempt may succeed, so liveness properties would miss a
 * needless failure.
 */
export const bindingsFailForAReason: ClusterProperty = {
  id: "scheduler/bindings-fail-for-a-reason",
  kind: "always",
  components: ["scheduler"],
  summary: "A binding fails only after a failed request or its timeout, or if a claim cannot be bound on its node.",
  source:
    "kubernetes pkg/scheduler/schedule_one.go, bindingCycle; pkg/scheduler/framework/plugins/volumebinding/binder.go, BindPodVolumes and checkBindings",
  monitor(context) {
    /** The time at which each binding began, by scheduler and pod. */
    const starts = new Map<string, Micros>();
    return {
      concerns: { changes: ["scheduling"], messages: [], notes: [] },
      onStep({ id }, old, after, input) {
        if (after.kind !== "scheduler" || after.phase !== "leading") return;
        const before = old as SchedulerState;
        if (before.bindings === after.bindings && before.waiting === after.waiting) return;
        for (const [uid] of mapEntries(after.bindings))
          if (!isBinding(before, uid)) starts.set(`${id} ${uid}`, input.now);
        for (const [uid, cycle] of [...mapEntries(before.bindings), ...mapEntries(before.waiting)]) {
          if (isBinding(after, uid)) continue;
          const isOverdue = input.now - starts.get(`${id} ${uid}`)! >= after.config.bindTimeoutUs;
          starts.delete(`${id} ${uid}`);
          const isJustified = mapHas(before.waiting, uid)
            ? isOverdue || hasObstacle(after, cycle, cycle.written)
            : mayEndAfterRequest(before, after, cycle, input);
          if (!isJustified)
            context.violate(`${id} gives up binding ${cycle.queued.key} to ${cycle.node} without a reason`, {
              scheduler: id,
            });
        }
      },
    };
  },
};

/** Whether a binding that has waited for a response may end in this step. */
function mayEndAfterRequest(before: SchedulerState, after: SchedulerState, cycle: BindingCycle, input: ClusterInput) {
  // Without a response, the request has timed out or its connection has broken.
  if (input.kind !== "receive" || input.message.kind !== "apiAnswer") return true;
  const { id, response } = input.message;
  const { key, uid } = cycle.queued;
  const tag = mapGet(before.api.calls, id)?.tag as RequestTag | null | undefined;
  if (tag?.of !== "binding" || tag.uid !== uid || !isSuccess(response)) return true;
  if (cycle.phase === "binding") return mapHas(before.queue.pods, key) || !mapHas(after.queue.pods, key);
  return cycle.toWrite.length === 1 && hasObstacle(after, cycle, [...cycle.written, objectOf(response)!]);
}

/** Whether the informers show that a pod cannot be bound with the claims and volumes that were written for it. */
function hasObstacle(state: SchedulerState, { queued, node: name }: BindingCycle, written: readonly KubeObject[]) {
  const node = cachedObject(state, "nodes", name) as Node | null;
  if (node === null || cachedObject(state, "pods", queued.key) === null) return true;
  return written.some((object) =>
    object.kind === "PersistentVolume"
      ? isVolumeLost(state, object as PersistentVolume, node)
      : isProvisioningLost(state, object, node),
  );
}

function isVolumeLost(state: SchedulerState, written: PersistentVolume, node: Node): boolean {
  const { namespace, name = "" } = written.spec.claimRef ?? {};
  const volume = cachedObject(state, VOLUMES, keyOf(written)) as PersistentVolume | null;
  if (volume === null || cachedObject(state, CLAIMS, joinKey(namespace, name)) === null) return true;
  if (versionOf(volume) < versionOf(written)) return false;
  return !volume.spec.claimRef?.uid || !isUsable(volume, node);
}

function isProvisioningLost(state: SchedulerState, written: KubeObject, node: Node): boolean {
  const claim = cachedObject(state, CLAIMS, keyOf(written)) as PersistentVolumeClaim | null;
  if (claim === null) return true;
  if (versionOf(claim) < versionOf(written)) return false;
  // A provisioner removes the annotation if it cannot provide the volume on that node.
  if (claim.metadata.annotations?.[SELECTED_NODE_ANNOTATION] !== node.metadata.name) return true;
  const volume = cachedObject(state, VOLUMES, claim.spec.volumeName ?? "") as PersistentVolume | null;
  return volume !== null && !isUsable(volume, node);
}
