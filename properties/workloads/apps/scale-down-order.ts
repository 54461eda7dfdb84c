import type { Micros } from "../../../models/kernel/index.ts";
import type { ApiRequest } from "../../../models/machinery/api.ts";
import type { Pod, ReplicaSet } from "../../../models/machinery/kinds/index.ts";
import { DELETION_COST_ANNOTATION } from "../../../models/machinery/well-known.ts";
import type { ClusterProperty } from "../../cluster/cluster-property.ts";
import { conditionOf, controllerOf, isActive, isReady, microsOf, phaseOf, uidOf } from "../../cluster/objects.ts";
import type { Moment, Sync } from "../../controllers/sync.ts";
import { count } from "./counts.ts";
import { sizeOf } from "./replicasets.ts";
import { checkRequests, deletedBy, membersIn } from "./workload-syncs.ts";

export const scaleDownOrder: ClusterProperty = {
  id: "workloads/apps/scale-down-order",
  kind: "always",
  summary:
    "A ReplicaSet first deletes pods that are unbound, pending, not ready, cheap, on crowded nodes, recently ready, restarted or young, in this order.",
  source: "kubernetes pkg/controller/controller_utils.go, ActivePodsWithRanks",
  monitor: (context) => checkRequests(context, { replicaset: checkRequest }),
};

/**
 * A criterion for the order of scale-down: the reason why one pod is deleted before another, and a rank that is lower
 * for that pod.
 */
type Criterion = readonly [why: string, rankOf: (pod: Pod) => number];

/**
 * Checks that a ReplicaSet deletes its pods in the order of the scale-down criteria. If it deletes all of its pods,
 * their order does not matter.
 */
function checkRequest(sync: Sync<ReplicaSet>, request: ApiRequest, moment: Moment): string | null {
  const name = deletedBy(request, "pods");
  if (name === null || sizeOf(sync.owner) === 0) return null;
  const gone = new Set(sync.exchanges.map((one) => deletedBy(one.request, "pods")));
  const left = membersIn<Pod>(sync, "pods").filter((pod) => isActive(pod) && !gone.has(pod.metadata.name));
  const chosen = left.find(({ metadata }) => metadata.name === name);
  if (chosen === undefined) return null;
  const criteria = criteriaAt(sync.owner, moment);
  // Ties make the order intransitive, so restarts and creation only count while no times of readiness differ.
  const isMixed = new Set(left.filter(isReady).map(readySince)).size > 1;
  for (const other of left) {
    const applicable = isMixed && isReady(chosen) ? criteria.slice(0, -3) : criteria;
    const [why, rankOf] = applicable.find(([, rankOf]) => rankOf(other) !== rankOf(chosen)) ?? [];
    if (rankOf !== undefined && rankOf(other) < rankOf(chosen))
      return `deletes pod ${name} before ${other.metadata.name}, which ${why}`;
  }
  return null;
}

function criteriaAt(set: ReplicaSet, { view, wall }: Moment): readonly Criterion[] {
  const owner = controllerOf(set);
  const related = (owner === undefined ? [] : view.controlledBy("replicasets", owner.uid))
    .flatMap((sibling) => view.controlledBy<Pod>("pods", uidOf(sibling)))
    .filter(isActive);
  return [
    ["has no node", ({ spec }) => (spec.nodeName ? 1 : 0)],
    ["is not running", (pod) => ["Pending", "Unknown", "Running"].indexOf(phaseOf(pod))],
    ["is not ready", (pod) => (isReady(pod) ? 1 : 0)],
    ["has a lower deletion cost", ({ metadata }) => Number(metadata.annotations?.[DELETION_COST_ANNOTATION]) || 0],
    ["shares its node with more replicas", (pod) => -count(related, ({ spec }) => spec.nodeName === pod.spec.nodeName)],
    ["has been ready for less time", (pod) => (isReady(pod) ? ageClass(readySince(pod), wall) : 0)],
    ["has restarted more often", ({ status }) => -restartsOf(status?.containerStatuses)],
    ["has sidecars that restarted more often", (pod) => -sidecarRestartsOf(pod)],
    ["is younger", ({ metadata }) => ageClass(metadata.creationTimestamp, wall)],
  ];
}

/** Returns the highest restart count among these container statuses. */
export function restartsOf(statuses: readonly { readonly restartCount: number }[] = []): number {
  return Math.max(0, ...statuses.map(({ restartCount }) => restartCount));
}

export function sidecarRestartsOf({ spec, status }: Pod): number {
  const isSidecar = (name: string) =>
    spec.initContainers?.some((one) => one.name === name && one.restartPolicy === "Always");
  return restartsOf(status?.initContainerStatuses?.filter(({ name }) => isSidecar(name)));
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
