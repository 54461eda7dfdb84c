import type { Pod, StatefulSet } from "../../models/machinery/kinds/index.ts";
import { REVISION_HASH_LABEL } from "../../models/machinery/well-known.ts";
import type { ClusterProperty } from "../cluster/cluster-property.ts";
import type { ClusterLedger, Stored } from "../cluster/ledger.ts";
import { isDeleting, isReady, isTerminal, joinKey } from "../cluster/objects.ts";
import type { Exemptions } from "../exemptions/index.ts";
import { claimNames, isRolledOut, ordinalsOf } from "./apps/statefulsets.ts";
import { isObserved, podsByName, watchConvergence, whyNotObserved, whyNotReady } from "./converging.ts";

/**
 * Checks that each StatefulSet eventually has exactly its ordinals, all ready and with their claims and the right
 * revision. Pods below the partition of a rolling update may have an older revision.
 */
export const statefulSetsConverge: ClusterProperty = {
  id: "workloads/statefulsets-converge",
  kind: "eventually",
  components: "cluster",
  summary: "Each StatefulSet has its ordinals and no others, all ready, with their claims and the right revision.",
  source:
    "kubernetes pkg/controller/statefulset/stateful_set_control.go, updateStatefulSet; Anvil; kubernetes#67250, #70442",
  monitor: (context) => watchConvergence(context, "statefulsets", whyPending),
};

function whyPending(exemptions: Exemptions, stored: Stored<StatefulSet>): string | null {
  const { key, object: set } = stored;
  if (exemptions.ofPreemption(set) !== null) return null;
  const { ledger } = exemptions;
  const what = `StatefulSet ${key}`;
  const { metadata, spec, status } = set;
  if (!isObserved(set) && !exemptions.isStatusLate(stored)) return whyNotObserved(stored);
  if (exemptions.ofWorkload(stored) !== null) return whyPendingWhileBlocked(exemptions, stored);
  const wanted = spec.replicas ?? 1;
  const pods = podsByName(ledger, set);
  for (const ordinal of ordinalsOf(set)) {
    const name = `${metadata.name}-${ordinal}`;
    const pod = pods.get(name);
    pods.delete(name);
    const why = pod === undefined ? `has no pod ${name}` : whyNotRight(ledger, set, ordinal, pod);
    if (why !== null) return `${what} ${why}`;
  }
  const [extra] = pods.values();
  if (extra !== undefined) return `${what} wants ${wanted} pods, but ${extra.key} exists, too`;
  if ((status?.readyReplicas ?? 0) !== wanted || (status?.replicas ?? 0) !== wanted)
    return `the status of ${what} says ${status?.replicas ?? 0} replicas, ${status?.readyReplicas ?? 0} ready, but there are ${wanted}`;
  return null;
}

/**
 * Returns why a StatefulSet with an exempt (blocked) pod has not got as far as it can, or null. A blocked pod stops an
 * update. An ordered set also stops at that pod, whereas a parallel set must have all its other pods. If admission
 * refuses a creation, only the pods that have a node must be ready, but a parallel set must still delete its surplus
 * pods: it "will create and delete pods as soon as the stateful set replica count is changed" (API, Parallel).
 */
function whyPendingWhileBlocked(exemptions: Exemptions, stored: Stored<StatefulSet>): string | null {
  const { metadata, spec } = stored.object;
  const what = `StatefulSet ${stored.key}`;
  const isRefused = exemptions.ofCreation(stored) !== null;
  const isOrdered = spec.podManagementPolicy !== "Parallel";
  const pods = podsByName(exemptions.ledger, stored.object);
  for (const ordinal of ordinalsOf(stored.object)) {
    const name = `${metadata.name}-${ordinal}`;
    const pod = pods.get(name);
    pods.delete(name);
    if (isRefused && (pod?.object.spec.nodeName === undefined || isTerminal(pod.object))) continue;
    if (pod === undefined) return `${what} has no pod ${name}`;
    if ((exemptions.ofPod(pod.object) ?? exemptions.ofAvailability(stored, pod.object)) !== null) {
      if (isOrdered) return null;
    } else if (isDeleting(pod.object) || !isReady(pod.object)) return `${what} is not complete: ${whyNotReady(pod)}`;
  }
  const extra = [...pods.values()].find(({ object }) => !isRefused || !isDeleting(object));
  if (extra === undefined || isOrdered) return null;
  return `${what} wants ${spec.replicas ?? 1} pods, but ${extra.key} exists, too`;
}

function whyNotRight(ledger: ClusterLedger, set: StatefulSet, ordinal: number, pod: Stored<Pod>): string | null {
  const { metadata, status } = set;
  if (isDeleting(pod.object) || !isReady(pod.object)) return `is not complete: ${whyNotReady(pod)}`;
  for (const name of claimNames(set, pod.object.metadata.name)) {
    const claim = joinKey(metadata.namespace, name);
    if (ledger.get("persistentvolumeclaims", claim) === undefined) return `has no claim ${claim}`;
  }
  const revision = pod.object.metadata.labels?.[REVISION_HASH_LABEL];
  if (isRolledOut(set, ordinal) && status?.updateRevision !== undefined && revision !== status.updateRevision)
    return `has pod ${pod.key} at revision ${revision}, where ${status.updateRevision} is wanted`;
  return null;
}
