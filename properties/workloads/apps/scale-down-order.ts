import type { Micros } from "../../../models/kernel/index.ts";
import type { Pod, ReplicaSet } from "../../../models/machinery/kinds/index.ts";
import { DELETION_COST_ANNOTATION } from "../../../models/machinery/well-known.ts";
import type { ClusterProperty } from "../../cluster/cluster-property.ts";
import { sidecarStatusesOf } from "../../cluster/containers.ts";
import { conditionOf, controllerOf, isActive, isReady, microsOf, phaseOf, selects } from "../../cluster/objects.ts";
import { leadersOf } from "../../controllers/leaders.ts";
import type { Moment, Sync } from "../../controllers/sync.ts";
import { count } from "./counts.ts";
import { sizeOf } from "./replicasets.ts";
import { deletedBy, membersIn, reportSync } from "./workload-syncs.ts";

export const scaleDownOrder: ClusterProperty = {
  id: "workloads/apps/scale-down-order",
  kind: "always",
  components: ["replicaset"],
  summary:
    "A ReplicaSet first deletes pods that are unbound, pending, not ready, cheap, on crowded nodes, recently ready, restarted or young, in this order.",
  source: "kubernetes pkg/controller/controller_utils.go, ActivePodsWithRanks",
  monitor(context) {
    const leaders = leadersOf(context);
    leaders.watch(context, (leader) => {
      // Deletions that are sent in one step have no order, so they are checked when all of them are known.
      const deletions: (readonly [Sync<ReplicaSet>, string])[] = [];
      leader.listen<ReplicaSet>("replicaset", {
        requested(sync, { request }) {
          const name = deletedBy(request, "pods");
          if (name !== null) deletions.push([sync, name]);
        },
      });
      leader.afterStep(() => {
        for (const [sync, name] of deletions.splice(0)) {
          const reasons = sync.moments.map((moment) => whyTooEarly(sync, name, moment));
          if (!reasons.includes(null)) reportSync(context, sync, reasons[0]!);
        }
      });
    });
    return leaders.with();
  },
};

/**
 * A criterion for the order of scale-down: the reason why one pod is deleted before another, and a rank that is lower
 * for that pod.
 */
type Criterion = readonly [why: string, rankOf: (pod: Pod) => number];

/**
 * Describes a pod that a ReplicaSet should have deleted before the one with this name, or returns null. If it deletes
 * all of its pods, their order does not matter.
 */
function whyTooEarly(sync: Sync<ReplicaSet>, name: string, moment: Moment): string | null {
  if (sizeOf(sync.owner) === 0) return null;
  const gone = new Set(sync.sent.map((one) => deletedBy(one.request, "pods")));
  const active = membersIn<Pod>(sync, "pods").filter(isActive);
  const chosen = active.find(({ metadata }) => metadata.name === name);
  if (chosen === undefined) return null;
  const criteria = criteriaAt(sync.owner, moment);
  // Ties make the order intransitive, so restarts and creation only count while no times of readiness differ.
  const isMixed = new Set(active.filter(isReady).map(readySince)).size > 1;
  for (const other of active.filter(({ metadata }) => !gone.has(metadata.name))) {
    const applicable = isMixed && isReady(chosen) ? criteria.slice(0, -3) : criteria;
    const [why, rankOf] = applicable.find(([, rankOf]) => rankOf(other) !== rankOf(chosen)) ?? [];
    if (rankOf !== undefined && rankOf(other) < rankOf(chosen))
      return `deletes pod ${name} before ${other.metadata.name}, which ${why}`;
  }
  return null;
}

function criteriaAt(set: ReplicaSet, { view, wall }: Moment): readonly Criterion[] {
  const owner = controllerOf(set);
  const siblings = owner === undefined ? [] : view.controlledBy<ReplicaSet>("replicasets", owner.uid);
  // The pods that a sibling selects count, whoever owns them (replica_set.go, getIndirectlyRelatedPods).
  const isRelated = ({ metadata }: Pod) =>
    metadata.namespace === set.metadata.namespace &&
    siblings.some(({ spec }) => selects(spec.selector, metadata.labels));
  const related = view.all<Pod>("pods").filter((pod) => isActive(pod) && isRelated(pod));
  return [
    ["has no node", ({ spec }) => (spec.nodeName ? 1 : 0)],
    ["is not running", (pod) => ["Pending", "Unknown", "Running"].indexOf(phaseOf(pod))],
    ["is not ready", (pod) => (isReady(pod) ? 1 : 0)],
    ["has a lower deletion cost", ({ metadata }) => Number(metadata.annotations?.[DELETION_COST_ANNOTATION]) || 0],
    ["shares its node with more replicas", (pod) => -count(related, ({ spec }) => spec.nodeName === pod.spec.nodeName)],
    ["has been ready for less time", (pod) => (isReady(pod) ? ageClass(readySince(pod), wall) : 0)],
    ["has restarted more often", ({ status }) => -restartsOf(status?.containerStatuses)],
    ["has sidecars that restarted more often", (pod) => -restartsOf(sidecarStatusesOf(pod))],
    ["is younger", ({ metadata }) => ageClass(metadata.creationTimestamp, wall)],
  ];
}

/** Returns the highest restart count among these container statuses. */
export function restartsOf(statuses: readonly { readonly restartCount: number }[] = []): number {
  return Math.max(0, ...statuses.map(({ restartCount }) => restartCount));
}

export function readySince({ status }: Pod): string | undefined {
  return conditionOf(status?.conditions, "Ready")?.lastTransitionTime;
}

/**
 * Returns a rank for a timestamp's age on a logarithmic scale, as used to order pods for a ReplicaSet's scale-down.
 * Ages in nanoseconds with the same number of binary digits count as equal. A missing time ranks first.
 */
function ageClass(time: string | undefined, wall: Micros): number {
  if (time === undefined) return -1;
  return Math.max(0, (wall - microsOf(time)) * 1000).toString(2).length;
}
