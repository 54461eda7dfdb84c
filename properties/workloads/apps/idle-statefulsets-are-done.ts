import type { StatefulSetConfig } from "../../../models/controllers/statefulset/types.ts";
import type { Pod, StatefulSet } from "../../../models/machinery/kinds/index.ts";
import { POD_NAME_LABEL, REVISION_HASH_LABEL } from "../../../models/machinery/well-known.ts";
import type { ClusterProperty } from "../../cluster/cluster-property.ts";
import { isDeleting, isTerminal } from "../../cluster/objects.ts";
import type { View } from "../../cluster/view.ts";
import { count, END_OF_TIME, wrongCount } from "./counts.ts";
import { checkIdle, type Idle, lateAvailability, unclaimed } from "./idle.ts";
import { historyLeft, REVISIONS } from "./revisions.ts";
import {
  byOrdinal,
  claimsIn,
  isOrdered,
  isRolledOut,
  isRunningAndReady,
  isStaleClaim,
  maxUnavailableOf,
  ordinalOf,
  ordinalsOf,
  statefulSetCounts,
  whyUnavailable,
} from "./statefulsets.ts";

export const idleStatefulSetsAreDone: ClusterProperty = {
  id: "workloads/apps/idle-statefulsets-are-done",
  kind: "always",
  components: ["statefulset"],
  summary:
    "A StatefulSet for which no work is planned can create, remove or update no further pod, and has a right status and history.",
  source: "kubernetes pkg/controller/statefulset: updateStatefulSet, syncStatefulSet and its event handlers",
  monitor: (context) => checkIdle(context, "statefulset", ["pods", REVISIONS], workLeft),
};

/**
 * Describes the work that an idle StatefulSet has left undone, or returns null. A set with a timer may wait for a pod
 * to become available, or for a claim to be removed.
 */
function workLeft(idle: Idle<StatefulSet>): string | null {
  const { owner: set, view, wakeAt } = idle;
  const pods = byOrdinal(set, view.membersOf<Pod>("pods", set));
  const all = [...pods.values()];
  const { availableReplicas = 0, ...counts } = statefulSetCounts(set, all, END_OF_TIME);
  const having = (revision: string | undefined) =>
    count(all, (pod) => !isDeleting(pod) && revisionOf(pod) === revision);
  const { currentRevision, updateRevision } = set.status ?? {};
  return (
    unclaimed(idle, "pods", ({ metadata }) => ordinalOf(set, metadata.name) >= 0) ??
    wrongCount(set.status, {
      ...counts,
      currentReplicas: having(currentRevision),
      updatedReplicas: having(updateRevision),
    }) ??
    historyLeft(idle, all) ??
    lateAvailability(idle, all.filter(isRunningAndReady), set.status?.availableReplicas) ??
    (wakeAt === null ? (wrongCount(set.status, { availableReplicas }) ?? podsLeft(idle, pods)) : null)
  );
}

function revisionOf({ metadata }: Pod): string | undefined {
  return metadata.labels?.[REVISION_HASH_LABEL];
}

function podsLeft({ owner: set, config, view }: Idle<StatefulSet>, pods: ReadonlyMap<number, Pod>): string | null {
  const ordinals = ordinalsOf(set);
  const isDue = (ordinal: number) =>
    isRolledOut(set, ordinal) && revisionOf(pods.get(ordinal)!) !== set.status?.updateRevision;
  const isHealthy = (ordinal: number) => whyUnavailable(set, pods.get(ordinal), END_OF_TIME) === null;
  for (const ordinal of ordinals) {
    const pod = pods.get(ordinal);
    const name = `${set.metadata.name}-${ordinal}`;
    if (pod === undefined && !awaitsClaim(set, name, view)) return `pod ${name} is missing`;
    if (pod === undefined && isOrdered(set)) return null;
    if (pod === undefined) continue;
    if (isTerminal(pod) && !isDeleting(pod)) return `pod ${name} has ended`;
    if (isOrdered(set) && !isHealthy(ordinal)) {
      const isBroken = !isDeleting(pod) && !isRunningAndReady(pod) && isDue(ordinal);
      const isReplaced = isBroken && (config as StatefulSetConfig).replacesBrokenPods;
      return isReplaced ? `it waits for pod ${name}, which has an old revision and is not ready` : null;
    }
    // The controller does not notice a wrong index label (stateful_set_utils.go, identityMatches).
    if (!isTerminal(pod) && pod.metadata.labels?.[POD_NAME_LABEL] !== name)
      return `pod ${name} lacks a label of its identity`;
  }
  const surplus = [...pods.keys()].filter((ordinal) => !ordinals.includes(ordinal));
  // An ordered set removes its highest pod, unless that one and a lower one are both unavailable.
  const isNext = (ordinal: number) =>
    ordinal === surplus.at(-1) && (isHealthy(ordinal) || surplus.slice(0, -1).every(isHealthy));
  const next = surplus.find((ordinal) => !isDeleting(pods.get(ordinal)!) && (!isOrdered(set) || isNext(ordinal)));
  if (next !== undefined) return `pod ${set.metadata.name}-${next} is surplus`;
  const due = ordinals.findLast((ordinal) => pods.has(ordinal) && !isDeleting(pods.get(ordinal)!) && isDue(ordinal));
  if (due === undefined || (isOrdered(set) && surplus.length > 0)) return null;
  const unhealthy = ordinals.filter((ordinal) => !isHealthy(ordinal));
  const hasRoom = (config as StatefulSetConfig).allowsMaxUnavailable
    ? unhealthy.length < maxUnavailableOf(set)
    : unhealthy.every((ordinal) => ordinal <= due);
  return hasRoom ? `pod ${set.metadata.name}-${due} is due for its update` : null;
}

/** Whether a new pod must wait until a claim that an earlier pod of its name owns is gone. */
function awaitsClaim(set: StatefulSet, pod: string, view: View): boolean {
  return claimsIn(view, set, pod).some((claim) => isStaleClaim(set, pod, claim));
}
