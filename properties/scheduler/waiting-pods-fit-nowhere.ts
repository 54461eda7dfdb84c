import { mapEntries, mapGet } from "../../models/kernel/index.ts";
import type { Pod } from "../../models/machinery/kinds/index.ts";
import type { QueuedPod, SchedulerState } from "../../models/scheduler/types.ts";
import type { ClusterProcess, ClusterProperty } from "../cluster/cluster-property.ts";
import { cachedObject } from "../cluster/informers.ts";
import { uidOf } from "../cluster/objects.ts";
import { knownAmong, writesOf } from "./decisions.ts";
import { fitsOn, type Known, onNode, waitsForNode } from "./feasible.ts";

/**
 * Checks that a pod that waits as unschedulable fits on no node. If such a pod fits, the scheduler has missed an event
 * that should have requeued it. The check runs when the cache has changed during a failed attempt, when the queue
 * flushes unschedulable pods, and at the end of the run.
 */
export const waitingPodsFitNowhere: ClusterProperty = {
  id: "scheduler/waiting-pods-fit-nowhere",
  kind: "always",
  needsNoConvergence: true,
  components: ["scheduler"],
  summary: "A pod that waits for a change fits on no node, by what its scheduler knows.",
  source:
    "kubernetes pkg/scheduler/backend/queue/scheduling_queue.go, MoveAllToActiveOrBackoffQueue and in-flight events; KEP-4247 queueing hints; kubernetes#72122, #73309",
  monitor(context) {
    const look = ({ id }: ClusterProcess, state: SchedulerState, waited: (pod: QueuedPod) => boolean) => {
      const found = feasibleIn(state, waited);
      if (found === null) return;
      const { queued, node } = found;
      context.violate(
        `${queued.key} fits on ${node}, but ${id} still has it as unschedulable, and does not try it again`,
        {
          scheduler: id,
          shouldAct: "scheduler",
          unschedulablePlugins: queued.unschedulablePlugins,
        },
      );
    };
    return {
      concerns: { changes: ["scheduling"], messages: [], notes: [] },
      onStep(process, before, after, input) {
        if (after.kind !== "scheduler" || after.phase !== "leading" || input.kind !== "timer") return;
        const old = before as SchedulerState;
        const { lastDecision } = after;
        if (lastDecision !== old.lastDecision && old.cache.generation !== old.snapshot.generation)
          look(process, after, ({ uid }) => uid === lastDecision?.pod.id);
        if (old.queue === after.queue || old.queue.unschedulable === after.queue.unschedulable) return;
        // Flushed pods have waited this long.
        look(process, old, ({ since }) => since + old.config.unschedulableFlushUs <= input.now);
      },
      atEnd() {
        for (const process of context.processes) {
          const { status, state } = process;
          if (status === "up" && state.kind === "scheduler" && state.phase === "leading")
            look(process, state, () => true);
        }
      },
    };
  },
};

function feasibleIn(state: SchedulerState, waited: (pod: QueuedPod) => boolean) {
  // Gated pods do not wait for room.
  const waiting = mapEntries(state.queue.pods)
    .map(([, queued]) => queued)
    .filter((queued) => queued.place === "unschedulable" && queued.gatingPlugin === "" && waited(queued));
  if (waiting.length === 0) return null;
  const nodes = mapEntries(state.cache.nodes).map(([, cached]) => cached);
  const known = knownAmong(
    state,
    nodes.flatMap(({ node }) => node ?? []),
    nodes.flatMap(({ name, node, pods }) => (node === null ? [] : pods.map(({ pod }) => onNode(pod, name)))),
    state.queue.nominator.byNode,
    writesOf(state, ""),
  );
  const assumed = known.cluster.pods.filter((pod) => mapGet(state.cache.pods, uidOf(pod))?.assumed === true);
  for (const queued of waiting) {
    const pod = cachedObject(state, "pods", queued.key) as Pod | null;
    if (pod === null || pod.metadata.uid !== queued.uid || !waitsForNode(pod)) continue;
    const node = known.cluster.nodes.find((one) => viewsOf(known, assumed).every((view) => fitsOn(view, pod, one)));
    if (node !== undefined) return { queued, node: node.metadata.name };
  }
  return null;
}

/** The number of assumed pods whose subsets {@link viewsOf} tries. Each further one doubles the number of views. */
const ASSUMED_MAX = 8;

/**
 * Yields the cluster with all assumed pods, and with each subset of them. An assumed pod may be what another one waits
 * for, but it is no event until the informer shows it on its node. So the last attempt may have seen any subset.
 */
function* viewsOf(known: Known, assumed: readonly Pod[]): Generator<Known> {
  yield known;
  for (let subset = 1; subset < 2 ** Math.min(assumed.length, ASSUMED_MAX); subset++) {
    const unseen = assumed.filter((_, i) => (subset & (1 << (i % ASSUMED_MAX))) !== 0);
    yield { ...known, cluster: { ...known.cluster, pods: known.cluster.pods.filter((pod) => !unseen.includes(pod)) } };
  }
}
