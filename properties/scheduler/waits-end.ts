import { mapEntries, mapGet, mapHas } from "../../models/kernel/index.ts";
import type { KubeObject, PersistentVolume, PersistentVolumeClaim, Pod } from "../../models/machinery/kinds/index.ts";
import type { BindingCycle, SchedulerState } from "../../models/scheduler/types.ts";
import type { ClusterProperty } from "../cluster/cluster-property.ts";
import { cachedObject } from "../cluster/informers.ts";
import { type ClusterLedger, clusterLedgerOf } from "../cluster/ledger.ts";
import { isDeleting, joinKey, keyOf, uidOf, versionOf } from "../cluster/objects.ts";
import { isBound } from "./volumes.ts";

/**
 * Checks that a pod stops waiting for its claims or its victims as soon as the wait is over. A timeout or a queue flush
 * would end these waits too, minutes later, so liveness properties would not notice the delay.
 */
export const waitsEnd: ClusterProperty = {
  id: "scheduler/waits-end",
  kind: "always",
  components: ["scheduler"],
  summary: "A pod stops waiting for its claims when they are bound or gone, and for its victims when preemption fails.",
  source:
    "kubernetes pkg/scheduler/framework/plugins/volumebinding/binder.go, BindPodVolumes and checkBindings; pkg/scheduler/framework/preemption/executor.go, prepareCandidateAsync",
  monitor(context) {
    const ledger = clusterLedgerOf(context);
    return ledger.with({
      concerns: { changes: ["scheduling", "informers"], messages: [], notes: [] },
      onStep({ id }, before, after) {
        if (after.kind !== "scheduler" || after.phase !== "leading") return;
        const wrong = needlessWait(after) ?? abandonedPreemptor(ledger, before as SchedulerState, after);
        if (wrong !== null) context.violate(`${id} ${wrong}`, { scheduler: id });
      },
    });
  },
};

function needlessWait(state: SchedulerState): string | null {
  for (const [, cycle] of mapEntries(state.waiting)) {
    const outcome = outcomeOf(state, cycle);
    if (outcome !== null) return `lets ${cycle.queued.key} wait for its claims, although ${outcome}`;
  }
  return null;
}

/**
 * Returns why a pod's wait for its volumes to be bound is over, according to the informers, or null if it is not over.
 */
function outcomeOf(state: SchedulerState, { node, written }: BindingCycle): string | null {
  if (cachedObject(state, "nodes", node) === null) return `${node} is gone`;
  let isDone = true;
  for (const object of written) {
    const isVolume = object.kind === "PersistentVolume";
    const { namespace, name = "" } = isVolume ? ((object as PersistentVolume).spec.claimRef ?? {}) : object.metadata;
    const claim = cachedObject(
      state,
      "persistentvolumeclaims",
      joinKey(namespace, name),
    ) as PersistentVolumeClaim | null;
    if (claim === null) return `claim ${name} is gone`;
    const volume = cachedObject(state, "persistentvolumes", isVolume ? keyOf(object) : (claim.spec.volumeName ?? ""));
    if (isVolume && volume === null) return `volume ${keyOf(object)} is gone`;
    const seen: KubeObject | null = isVolume ? volume : claim;
    isDone &&= volume !== null && isBound(claim) && versionOf(seen!) >= versionOf(object);
  }
  return isDone ? "they are bound" : null;
}

/**
 * Describes a preemptor that stays unschedulable although its preemption has ended early, or returns null. No deletion
 * of a victim will requeue such a pod.
 */
function abandonedPreemptor(ledger: ClusterLedger, old: SchedulerState, state: SchedulerState): string | null {
  if (old.preemptions === state.preemptions) return null;
  for (const [uid, { key, victims }] of mapEntries(old.preemptions)) {
    const queued = mapGet(state.queue.pods, key);
    if (mapHas(state.preemptions, uid) || queued?.uid !== uid || queued.place !== "unschedulable") continue;
    const left = victims.find(({ pod }) => {
      const stored = ledger.byUid(uidOf(pod))?.object as Pod | undefined;
      return stored !== undefined && !isDeleting(stored);
    });
    if (left !== undefined)
      return `does not try ${key} again, although it has not deleted its victim ${keyOf(left.pod)}`;
  }
  return null;
}
