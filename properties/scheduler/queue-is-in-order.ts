import { type Micros, mapEntries } from "../../models/kernel/index.ts";
import type { Pod, Uid } from "../../models/machinery/kinds/index.ts";
import type { SchedulerState } from "../../models/scheduler/types.ts";
import type { ClusterProperty } from "../cluster/cluster-property.ts";
import { cachedObject } from "../cluster/informers.ts";
import { keyOf, uidOf } from "../cluster/objects.ts";
import { priorityOf, waitsForNode } from "./feasible.ts";
import { waitsOf } from "./waits.ts";

export const queueIsInOrder: ClusterProperty = {
  id: "scheduler/queue-is-in-order",
  kind: "always",
  components: ["scheduler", "first-decisions"],
  summary: "A scheduler tries only its own waiting pods without gates: the highest priority first, then the oldest.",
  source:
    "kubernetes concepts, Pod Scheduling Readiness; Pod Priority and Preemption: Effect of Pod priority on scheduling order; pkg/scheduler/framework/plugins/queuesort/priority_sort.go; schedule_one.go, skipPodSchedule",
  monitor(context) {
    const waits = waitsOf(context);
    return waits.with({
      concerns: { changes: ["scheduling"], messages: [], notes: [] },
      onStep({ id }, before, after) {
        if (after.kind !== "scheduler" || after.attempt === null) return;
        if (after.attempt === (before as SchedulerState).attempt) return;
        const { pod } = after.attempt.pod;
        const wrong = whyNot(after, pod) ?? overtaken(after, pod, (uid) => waits.of(id, uid)?.sinceUs ?? 0);
        if (wrong !== null) context.violate(`${id} tries ${keyOf(pod)}, although ${wrong}`, { scheduler: id });
      },
    });
  },
};

function whyNot({ phase, api }: SchedulerState, pod: Pod): string | null {
  if (phase !== "leading") return "it does not lead";
  const unlisted = api.informers.find(({ synced }) => !synced);
  if (unlisted !== undefined) return `it has not listed the ${unlisted.spec.resource} yet`;
  if ((pod.spec.schedulingGates ?? []).length > 0) return "the pod has scheduling gates";
  return waitsForNode(pod) ? null : "the pod has a node, is being deleted, or names another scheduler";
}

/** Describes a pod in the active queue that should have been tried before this one, or returns null. */
function overtaken(state: SchedulerState, pod: Pod, sinceUs: (uid: Uid) => Micros): string | null {
  for (const [key, { place, uid }] of mapEntries(state.queue.pods)) {
    const other = place === "active" ? (cachedObject(state, "pods", key) as Pod | null) : null;
    if (other === null || uidOf(other) !== uid) continue;
    if (priorityOf(other) > priorityOf(pod)) return `${key} has a higher priority`;
    if (priorityOf(other) === priorityOf(pod) && sinceUs(uid) < sinceUs(uidOf(pod))) return `${key} has waited longer`;
  }
  return null;
}
