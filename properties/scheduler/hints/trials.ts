/**
 * Uses the naive filters to decide whether a change helps a pod. A queueing hint sees only the pod and the two versions
 * of one object. So it must requeue the pod if the change makes its plugin accept a node, even if something else still
 * blocks the pod.
 */
import { mapEntries } from "../../../models/kernel/index.ts";
import type { KubeObject, Node, Pod } from "../../../models/machinery/kinds/index.ts";
import type { SchedulerState } from "../../../models/scheduler/types.ts";
import { keyOf, uidOf } from "../../cluster/objects.ts";
import { informed } from "../decisions.ts";
import { storageOf } from "../feasible.ts";
import { isRefusedBy, type View } from "../refusals.ts";
import type { Change } from "./changes.ts";
import { NO_NAMESPACES } from "./promises.ts";

/**
 * Two views of a cluster, without and with one change. Running a filter on both shows whether the change helps an
 * unschedulable pod.
 */
type Trial = readonly [before: View, after: View];

/** Returns pairs of views of the cluster as a scheduler knows it, each without and with one change. */
export function trialsOf(state: SchedulerState, change: Change): readonly Trial[] {
  const nodes = informed<Node>(state, "nodes").map(([, node]) => node);
  const pods = mapEntries(state.cache.pods).map(([, { info }]) => info.pod);
  const objects = <O>(resource: string) => informed<O>(state, resource).map(([, object]) => object);
  const storage = storageOf(objects);
  const view = (part: Partial<View["cluster"]>): View => ({
    cluster: { nodes, pods, namespaces: NO_NAMESPACES, ...part },
    storage,
  });
  switch (change.kind) {
    case "placedPod":
    case "nominatedPod":
    case "scaledDownPod": {
      const [before, after] =
        change.kind === "scaledDownPod" ? [change.before, change.after] : versionsOfPod(change.before, change.after);
      const others = pods.filter((other) => uidOf(other) !== uidOf((before ?? after)!));
      const among = (rest: readonly Pod[]): Trial => [
        view({ pods: before === null ? rest : [...rest, before] }),
        view({ pods: after === null ? rest : [...rest, after] }),
      ];
      return [among(others), among([])];
    }
    case "waitingPod":
      return [[view({}), view({})]];
    case "node": {
      // Hints for nodes do not know the anti-affinity of other pods (node-for-an-avoided-pod).
      const plain = pods.map(withoutAffinity);
      const holding = (node: Node | null) => view({ pods: plain, nodes: replaced(nodes, change, node) });
      return [[holding(change.before), holding(change.after)]];
    }
    case "untaintedNode":
      return [[view({ nodes: replaced(nodes, change, null) }), view({ nodes: replaced(nodes, change, change.after) })]];
    default: {
      const holding = (object: KubeObject | null): View => ({
        ...view({}),
        storage: storageOf(<O>(resource: string) =>
          resource === change.kind
            ? (replaced(objects<KubeObject>(resource), change, object) as O[])
            : objects<O>(resource),
        ),
      });
      return [[holding(change.before), holding(change.after)]];
    }
  }
}

/**
 * Returns the two versions of a pod to compare. For an updated pod, they differ only in their labels: its affinity
 * terms are immutable, and no hint is consulted when it begins to terminate.
 */
function versionsOfPod(before: Pod | null, after: Pod | null): readonly [Pod | null, Pod | null] {
  if (before === null || after === null) return [before, after];
  const plain = withoutAffinity(before);
  return [plain, { ...plain, metadata: { ...plain.metadata, labels: after.metadata.labels ?? {} } }];
}

function withoutAffinity(pod: Pod): Pod {
  const { affinity, ...spec } = pod.spec;
  return affinity === undefined ? pod : { ...pod, spec };
}

/** Returns the list with the changed object replaced by the given version. */
function replaced<O extends KubeObject>(
  list: readonly O[],
  { before, after }: Change,
  version: O | null,
): readonly O[] {
  const others = list.filter((object) => keyOf(object) !== keyOf((after ?? before)!));
  return version === null ? others : [...others, version];
}

/**
 * Returns a node that a filter plugin accepts for the pod after a change in the cluster, but did not accept before it.
 * Returns undefined if there is none.
 */
export function nodeGained(plugin: string, pod: Pod, change: Change, trials: readonly Trial[]): Node | undefined {
  const [was, is] = change.kind === "waitingPod" ? [change.before, change.after] : [pod, pod];
  for (const [before, after] of trials)
    for (const node of after.cluster.nodes) {
      const old = before.cluster.nodes.find(({ metadata }) => metadata.name === node.metadata.name);
      if ((old === undefined || isRefusedBy(plugin, before, was, old)) && !isRefusedBy(plugin, after, is, node))
        return node;
    }
  return undefined;
}
