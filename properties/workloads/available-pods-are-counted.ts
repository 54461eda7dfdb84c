import type { DaemonSet, Deployment, Pod, ReplicaSet, StatefulSet } from "../../models/machinery/kinds/index.ts";
import { compareText } from "../../src/engine/simulator/collections.ts";
import type { ClusterProperty } from "../cluster/cluster-property.ts";
import { daemonNodes } from "../cluster/desired.ts";
import type { ClusterLedger, Stored } from "../cluster/ledger.ts";
import { isActive, isReady, uidOf } from "../cluster/objects.ts";
import { calendarOfTheLeader } from "../exemptions/clocks.ts";
import { type Exemptions, exemptionsOf } from "../exemptions/index.ts";
import { count, isAvailable, sum } from "./apps/counts.ts";
import { firstPending, podsOf } from "./converging.ts";
import { nodeOf } from "./one-daemon-pod-on-a-node.ts";

/**
 * The extra time that a controller gets to count a pod as available, on top of twice its `minReadySeconds`. A
 * controller that did not see the pod become ready may wait for `minReadySeconds` twice.
 */
const MORE_SECONDS = 60;

/**
 * Checks that a pod that stays ready is counted as available after `minReadySeconds`, regardless of which manager leads
 * and of whether the set's other pods are ready. An additional check at the end also covers runs with a liveness
 * exemption.
 */
export const availablePodsAreCounted: ClusterProperty = {
  id: "workloads/available-pods-are-counted",
  kind: "eventually",
  components: "cluster",
  summary: "A pod that stays ready counts as available after minReadySeconds, even where other pods have no room.",
  source:
    "kubernetes pkg/controller/controller_utils.go, FindMinNextPodAvailabilityCheck; kubernetes#108266, kubernetes#41641",
  monitor(context) {
    const exemptions = exemptionsOf(context);
    const { ledger } = exemptions;
    return exemptions.with(["replicasets", "statefulsets", "daemonsets"], {
      // A program that crashes again and again does not stay ready.
      pending: () => firstMiscounted(exemptions, (pod) => isReady(pod) && exemptions.ofPod(pod) === null),
      atEnd() {
        const wall = calendarOfTheLeader(ledger, context.now());
        if (wall === null) return;
        const why = firstMiscounted(exemptions, (pod, seconds) =>
          isAvailable(pod, { spec: { minReadySeconds: 2 * seconds + MORE_SECONDS } }, wall),
        );
        if (why !== null) context.violate(`${why}, longer than its minReadySeconds`);
      },
    });
  },
};

type IsDue = (pod: Pod, minReadySeconds: number) => boolean;

/** Describes a workload whose status counts too few available pods, or returns null if there is none. */
function firstMiscounted(exemptions: Exemptions, isDue: IsDue): string | null {
  const { ledger } = exemptions;
  const counts = (set: Stored<ReplicaSet | StatefulSet | DaemonSet>, pod: Pod | null) =>
    pod !== null &&
    isActive(pod) &&
    isDue(pod, set.object.spec.minReadySeconds ?? 0) &&
    exemptions.ofAvailability(set, pod) === null;
  const due = (set: Stored<ReplicaSet | StatefulSet>) =>
    isCountedLate(exemptions, set)
      ? 0
      : podsOf(ledger, set.object.metadata.uid ?? "").filter(({ object }) => counts(set, object)).length;
  const ofSet = (set: Stored<ReplicaSet | StatefulSet>) =>
    miscounted(set, set.object.status?.availableReplicas, due(set));
  const ofDeployment = (set: Stored<Deployment>) => {
    if (exemptions.ofCreation(set) !== null) return null;
    const sets = [...ledger.controlledBy<ReplicaSet>(uidOf(set.object), "replicasets")];
    return miscounted(set, set.object.status?.availableReplicas, sum(sets, due));
  };
  const ofDaemonSet = (set: Stored<DaemonSet>) => {
    if (exemptions.isStatusLate(set)) return null;
    const there = count(daemonNodes(ledger, set.object), (node) => counts(set, firstPodOn(ledger, set.object, node)));
    return miscounted(set, set.object.status?.numberAvailable, there);
  };
  return (
    firstPending(ledger.all<ReplicaSet>("replicasets"), ofSet) ??
    firstPending(ledger.all<Deployment>("deployments"), ofDeployment) ??
    firstPending(ledger.all<StatefulSet>("statefulsets"), ofSet) ??
    firstPending(ledger.all<DaemonSet>("daemonsets"), ofDaemonSet)
  );
}

/**
 * Whether a set's count of available pods may be late because its syncs fail. A failed sync schedules no check for the
 * end of `minReadySeconds`, so the count waits for the retry (replica_set.go, syncReplicaSet; stateful_set.go,
 * syncStatefulSet).
 */
function isCountedLate(exemptions: Exemptions, set: Stored<ReplicaSet | StatefulSet>): boolean {
  const isAwaited = (set.object.spec.minReadySeconds ?? 0) > 0;
  return isAwaited ? exemptions.ofCreation(set) !== null : exemptions.isStatusLate(set);
}

/** The oldest pod of a DaemonSet on a node. The status counts only that one. */
function firstPodOn(ledger: ClusterLedger, { metadata }: DaemonSet, node: string): Pod | null {
  const made = ({ object }: Stored<Pod>): string => object.metadata.creationTimestamp ?? "";
  const pods = podsOf(ledger, metadata.uid ?? "").filter(({ object }) => nodeOf(object) === node);
  return pods.toSorted((one, two) => compareText(made(one), made(two)))[0]?.object ?? null;
}

function miscounted({ key, object }: Stored, told: number | undefined, there: number): string | null {
  if ((told ?? 0) >= there) return null;
  return `the status of ${object.kind} ${key} says ${told ?? 0} available, but ${there} of its pods are ready`;
}
