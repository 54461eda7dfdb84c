import type { DaemonSet, Node, Pod } from "../../models/machinery/kinds/index.ts";
import type { ClusterProperty } from "../cluster/cluster-property.ts";
import { daemonNodes } from "../cluster/desired.ts";
import type { ClusterLedger, Stored } from "../cluster/ledger.ts";
import { controllerOf, isDeleting, isReady, scaled } from "../cluster/objects.ts";
import type { Exemptions } from "../exemptions/index.ts";
import { eligibilityOf } from "./apps/daemonsets.ts";
import { isObserved, podsOf, watchConvergence, whyNotObserved, whyNotReady } from "./converging.ts";
import { nodeOf } from "./one-daemon-pod-on-a-node.ts";

export const daemonSetsConverge: ClusterProperty = {
  id: "workloads/daemonsets-converge",
  kind: "eventually",
  components: "cluster",
  summary: "Each DaemonSet has one ready pod on each node where it may run and none elsewhere, and its status says so.",
  source:
    'kubernetes concepts, DaemonSet: "As nodes are added to the cluster, Pods are added to them. As nodes are removed from the cluster, those Pods are garbage collected"; kubernetes#78974',
  monitor: (context) => watchConvergence(context, "daemonsets", whyPending),
};

function whyPending(exemptions: Exemptions, stored: Stored<DaemonSet>): string | null {
  const { key, object: set } = stored;
  if (exemptions.ofPreemption(set) !== null) return null;
  const wanted = daemonNodes(exemptions.ledger, set);
  const nodes = new Set(wanted);
  const isBlocked = exemptions.ofWorkload(stored) !== null;
  const isLate = exemptions.isStatusLate(stored);
  // While a surge is blocked, a node keeps its old pod beside the new one.
  const maySurge = isBlocked && scaled(set.spec.updateStrategy?.rollingUpdate?.maxSurge ?? 0, wanted.length, true) > 0;
  for (const pod of podsOf(exemptions.ledger, set.metadata.uid ?? "")) {
    if (isKeptDespiteTaint(exemptions.ledger, pod.object)) continue;
    const isExempt = isLate || (isBlocked && (exemptions.ofPod(pod.object) ?? exemptions.ofEnded(pod.object)) !== null);
    if (!isExempt && (isDeleting(pod.object) || !isReady(pod.object)))
      return `DaemonSet ${key} is not complete: ${whyNotReady(pod)}`;
    const node = nodeOf(pod.object);
    if (!nodes.delete(node) && !isLate && !(maySurge && wanted.includes(node)))
      return `DaemonSet ${key} has pod ${pod.key} on ${node}, which has one already or should have none`;
  }
  const [missing] = nodes;
  if (missing !== undefined && exemptions.ofCreation(stored) === null)
    return `DaemonSet ${key} has no pod on ${missing}`;
  if (isLate) return null;
  if (!isObserved(set)) return whyNotObserved(stored);
  const { numberReady = 0, desiredNumberScheduled = 0 } = set.status ?? {};
  const served = wanted.length - nodes.size;
  if ((isBlocked ? numberReady > served : numberReady !== served) || desiredNumberScheduled !== wanted.length)
    return `the status of DaemonSet ${key} says ${numberReady} ready of ${desiredNumberScheduled}, but there should be ${wanted.length}`;
  return null;
}

/** Whether a daemon pod may stay on a node that would get no new one, because its taint is only NoSchedule. */
export function isKeptDespiteTaint(ledger: ClusterLedger, pod: Pod): boolean {
  const owner = controllerOf(pod);
  if (owner?.kind !== "DaemonSet" || isDeleting(pod)) return false;
  const set = ledger.byUid(owner.uid)?.object as DaemonSet | undefined;
  const node = ledger.get<Node>("nodes", nodeOf(pod))?.object;
  return set !== undefined && node !== undefined && eligibilityOf(set, node) === "kept";
}
