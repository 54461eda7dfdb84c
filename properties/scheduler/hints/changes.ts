/** Extracts the changes that a scheduler has learned of in one step, as far as they matter to the filters. */
import { mapDifference, mapGet, mapHas } from "../../../models/kernel/index.ts";
import type { KubeObject, Node, Pod } from "../../../models/machinery/kinds/index.ts";
import type { SchedulerState } from "../../../models/scheduler/types.ts";
import { same, uidOf } from "../../cluster/objects.ts";
import { informerObjects } from "../decisions.ts";
import { onNode, STORAGE_RESOURCES, waitsForNode } from "../feasible.ts";
import { requested } from "../naive/requests.ts";

/** The versions of an object before and after a change. Each is null if the object does not exist at that point. */
interface Versions<O> {
  readonly before: O | null;
  readonly after: O | null;
}

export type Change =
  /**
   * A change of a pod that takes room on a node: one that is bound or assumed, or a nominated one that gives up its
   * node. All versions have `spec.nodeName`.
   */
  | ({ readonly kind: "placedPod" | "nominatedPod" } & Versions<Pod>)
  /** A bound pod that holds less CPU or memory than before. */
  | { readonly kind: "scaledDownPod"; readonly before: Pod; readonly after: Pod }
  | { readonly kind: "waitingPod"; readonly before: Pod; readonly after: Pod }
  | ({ readonly kind: "node" } & Versions<Node>)
  /**
   * A change in which a node has lost a taint, as each new node does when it becomes ready. For requeueing
   * unschedulable pods, this counts like the addition of the node once more.
   */
  | { readonly kind: "untaintedNode"; readonly before: Node; readonly after: Node }
  | ({ readonly kind: StorageResource } & Versions<KubeObject>);

type StorageResource = (typeof STORAGE_RESOURCES)[number];

export function changesBetween(old: SchedulerState, state: SchedulerState): readonly Change[] {
  const changes: Change[] = [];
  const each = <O>(resource: string, visit: (before: O | null, after: O | null) => void) => {
    const left = informerObjects(old, resource);
    const right = informerObjects(state, resource);
    if (left !== undefined && right !== undefined)
      mapDifference(left, right, (_, before, after) =>
        visit((before ?? null) as O | null, (after ?? null) as O | null),
      );
  };
  mapDifference(old.cache.pods, state.cache.pods, (_, before, after) => {
    if (after === undefined) changes.push({ kind: "placedPod", before: before!.info.pod, after: null });
    else if (after.assumed) return;
    // An assumed pod is no event until the informer shows it on its node.
    else if (before === undefined || before.assumed)
      changes.push({ kind: "placedPod", before: null, after: after.info.pod });
    else changes.push(...changesOfBoundPod(before.info.pod, after.info.pod));
  });
  each<Pod>("pods", (before, after) => {
    if (before !== null && waitsForNode(before) && !mapHas(old.cache.pods, uidOf(before)))
      changes.push(
        ...changesOfWaitingPod(old, before, after !== null && uidOf(after) === uidOf(before) ? after : null),
      );
  });
  each<Node>("nodes", (before, after) => {
    if (before === null || after === null || !isAlike(before, after)) changes.push({ kind: "node", before, after });
    if (before !== null && after !== null && hasLostTaint(before, after))
      changes.push({ kind: "untaintedNode", before, after });
  });
  for (const kind of STORAGE_RESOURCES)
    each<KubeObject>(kind, (before, after) => {
      // Only an attachment is in the way of a pod.
      if ((after === null) === (kind === "volumeattachments.storage.k8s.io")) changes.push({ kind, before, after });
    });
  return changes;
}

function changesOfBoundPod(before: Pod, after: Pod): readonly Change[] {
  return [
    ...(same(before.metadata.labels, after.metadata.labels) ? [] : [{ kind: "placedPod", before, after } as const]),
    ...(isScaledDown(before, after) ? [{ kind: "scaledDownPod", before, after } as const] : []),
  ];
}

function isScaledDown(before: Pod, after: Pod): boolean {
  return ["cpu", "memory"].some((name) => requested(after, name) < requested(before, name));
}

function changesOfWaitingPod(old: SchedulerState, before: Pod, after: Pod | null): readonly Change[] {
  const released = (node = ""): readonly Change[] =>
    node === "" ? [] : [{ kind: "nominatedPod", before: onNode(before, node), after: null }];
  // Kubernetes frees only the room of a nomination that the status shows (eventhandlers.go,
  // deletePodFromSchedulingQueue). Others belong to the finding room-of-a-pod-bound-elsewhere.
  const nominated = before.status?.nominatedNodeName;
  if (after === null) return nominated ? released(mapGet(old.queue.nominator.byPod, uidOf(before))?.node) : [];
  if (!waitsForNode(after)) return [];
  const isSame =
    same(before.metadata.labels, after.metadata.labels) &&
    same(before.spec.tolerations, after.spec.tolerations) &&
    !isScaledDown(before, after);
  return [
    ...(nominated === after.status?.nominatedNodeName ? [] : released(nominated)),
    ...(isSame ? [] : [{ kind: "waitingPod", before, after } as const]),
  ];
}

function hasLostTaint(before: Node, after: Node): boolean {
  return uidOf(before) === uidOf(after) && (after.spec?.taints ?? []).length < (before.spec?.taints ?? []).length;
}

function isAlike(one: Node, two: Node): boolean {
  const read = ({ metadata, spec, status }: Node) => [
    metadata.labels,
    spec?.unschedulable,
    spec?.taints,
    status?.allocatable,
  ];
  return same(read(one), read(two));
}
