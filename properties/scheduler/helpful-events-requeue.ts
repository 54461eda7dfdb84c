import { mapEntries, mapGet, mapHas, type ProcessId } from "../../models/kernel/index.ts";
import type { Pod } from "../../models/machinery/kinds/index.ts";
import type { QueuedPod, SchedulerState } from "../../models/scheduler/types.ts";
import type { ClusterProperty } from "../cluster/cluster-property.ts";
import { cachedObject } from "../cluster/informers.ts";
import { keyOf, uidOf } from "../cluster/objects.ts";
import { type Change, changesBetween } from "./hints/changes.ts";
import { isPromised } from "./hints/promises.ts";
import { nodeGained, trialsOf } from "./hints/trials.ts";

/**
 * Checks that a rejected pod is queued again when an event makes one of its rejecting plugins accept a node. Each event
 * is checked plugin by plugin, in the step in which the scheduler sees it. So the pod need not fit afterwards, and no
 * later event can hide a missing queueing hint. Events during a scheduling attempt are checked when the attempt fails.
 */
export const helpfulEventsRequeue: ClusterProperty = {
  id: "scheduler/helpful-events-requeue",
  kind: "always",
  components: ["scheduler"],
  summary: "When an event makes a plugin that has rejected a pod accept a node, the pod is queued again at once.",
  source:
    "kubernetes KEP-4247 queueing hints; EventsToRegister of each plugin in pkg/scheduler/framework/plugins; pkg/scheduler/backend/queue/active_queue.go, inFlightEvents",
  monitor(context) {
    /**
     * For each scheduler, the cluster changes that it has seen since its current scheduling attempt began. If the
     * attempt fails, the property checks whether one of them should have requeued the pod.
     */
    const inFlight = new Map<ProcessId, Change[]>();
    return {
      concerns: { changes: ["scheduling", "informers"], messages: [], notes: [] },
      onStep({ id }, before, after) {
        if (after.kind !== "scheduler" || after.phase !== "leading") return;
        const old = before as SchedulerState;
        const changes = old.attempt === null && old.queue.unschedulable.size === 0 ? [] : changesBetween(old, after);
        let missed = changes.length === 0 ? null : firstMissed(after, changes, stillWaiting(old, after));
        if (old.attempt === after.attempt) {
          if (old.attempt !== null) inFlight.get(id)?.push(...changes);
        } else {
          const tried = old.attempt === null ? undefined : mapGet(after.queue.pods, old.attempt.queued.key);
          if (tried?.place === "unschedulable" && tried.gatingPlugin === "")
            missed ??= firstMissed(after, inFlight.get(id) ?? [], [tried]);
          inFlight.set(id, []);
        }
        if (missed !== null) context.violate(`${id} ${missed}`, { scheduler: id });
      },
    };
  },
};

/**
 * Returns the unschedulable pods that waited for an event before the step, and still do. A preemptor counts as waiting
 * once its preemption requests have completed.
 */
function stillWaiting(old: SchedulerState, state: SchedulerState): readonly QueuedPod[] {
  return mapEntries(state.queue.pods).flatMap(([key, queued]) => {
    const { uid, place, gatingPlugin } = queued;
    const before = mapGet(old.queue.pods, key);
    if (place !== "unschedulable" || before?.uid !== uid || before.place !== place) return [];
    const isFree = gatingPlugin === "" || (gatingPlugin === "DefaultPreemption" && !mapHas(old.preemptions, uid));
    return isFree ? [queued] : [];
  });
}

function firstMissed(state: SchedulerState, changes: readonly Change[], waiting: readonly QueuedPod[]): string | null {
  for (const change of changes) {
    const isPodDeletion = change.kind === "placedPod" && change.after === null;
    let trials: ReturnType<typeof trialsOf> | null = null;
    for (const { key, uid, unschedulablePlugins, gatingPlugin } of waiting) {
      const pod = cachedObject(state, "pods", key) as Pod | null;
      // Only the deletion of a pod frees a preemptor.
      if (pod === null || uidOf(pod) !== uid || (gatingPlugin !== "" && !isPodDeletion)) continue;
      for (const plugin of unschedulablePlugins) {
        if (!isPromised(plugin, pod, change)) continue;
        trials ??= trialsOf(state, change);
        const node = nodeGained(plugin, pod, change, trials);
        if (node !== undefined)
          return `does not try ${key} again, although ${describe(change)} can make ${plugin} accept ${node.metadata.name}`;
      }
    }
  }
  return null;
}

function describe({ kind, before, after }: Change): string {
  const object = (after ?? before)!;
  const name = `${object.kind} ${keyOf(object)}`;
  if (kind === "nominatedPod") return `the end of the nomination of ${name}`;
  if (kind === "scaledDownPod") return `the resize of ${name}`;
  if (kind === "untaintedNode") return `the removal of a taint from ${name}`;
  if (before === null) return `the ${kind === "placedPod" ? "binding" : "creation"} of ${name}`;
  return `the ${after === null ? "removal" : "change"} of ${name}`;
}
