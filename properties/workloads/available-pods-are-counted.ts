import type { Micros } from "../../models/kernel/index.ts";
import type { DaemonSet, Deployment, Lease, Pod, ReplicaSet, StatefulSet } from "../../models/machinery/kinds/index.ts";
import { isPodActive, isPodAvailable, isPodReady } from "../../models/machinery/pods.ts";
import { wallOf } from "../../models/machinery/time.ts";
import type { ClusterProperty } from "../cluster/cluster-property.ts";
import { daemonNodes } from "../cluster/desired.ts";
import { type ClusterLedger, clusterLedgerOf, type Stored } from "../cluster/ledger.ts";
import { isDeleting } from "../cluster/objects.ts";
import { podsOf } from "./converging.ts";
import { nodeOf } from "./one-daemon-pod-on-a-node.ts";

const LEASE = "kube-system/kube-controller-manager";
const SECOND: Micros = 1_000_000;

/** A leader renews its lease within this time. */
const SILENCE_US = 30 * SECOND;

/** A controller that did not see a pod become ready may wait for `minReadySeconds` twice, and this much longer. */
const MORE_SECONDS = 60;

/**
 * It does not matter who leads then, or whether the other pods of the set are ready. The check at the end also covers
 * runs with a liveness exemption.
 */
export const availablePodsAreCounted: ClusterProperty = {
  id: "workloads/available-pods-are-counted",
  kind: "eventually",
  summary: "A pod that stays ready counts as available after minReadySeconds, even where other pods have no room.",
  source:
    "kubernetes pkg/controller/controller_utils.go, FindMinNextPodAvailabilityCheck; kubernetes#108266, kubernetes#41641",
  monitor(context) {
    const ledger = clusterLedgerOf(context);
    return ledger.with({
      pending: () => firstMiscounted(ledger, isPodReady),
      atEnd() {
        const wall = calendarOfTheLeader(ledger, context.now());
        if (wall === null) return;
        const why = firstMiscounted(ledger, (pod, seconds) => isPodAvailable(pod, 2 * seconds + MORE_SECONDS, wall));
        if (why !== null) context.violate(`${why}, longer than its minReadySeconds`);
      },
    });
  },
};

/** The calendar time of the leading controller manager, by its last renewal of the lease; null: none leads. */
function calendarOfTheLeader(ledger: ClusterLedger, now: Micros): Micros | null {
  const lease = ledger.get<Lease>("leases", LEASE);
  const renewedAt = lease?.object.spec?.renewTime;
  if (lease === undefined || renewedAt === undefined || now - lease.atUs > SILENCE_US) return null;
  return wallOf(renewedAt) + now - lease.atUs;
}

type IsDue = (pod: Pod, minReadySeconds: number) => boolean;

/** Names a set whose status counts too few available pods; null: there is none. */
function firstMiscounted(ledger: ClusterLedger, isDue: IsDue): string | null {
  const due = ({ metadata, spec }: ReplicaSet | StatefulSet | DaemonSet) =>
    podsOf(ledger, metadata.uid ?? "").filter(
      ({ object }) => isPodActive(object) && isDue(object, spec.minReadySeconds ?? 0),
    );
  for (const set of ledger.all<ReplicaSet>("replicasets").values()) {
    const why = miscounted("ReplicaSet", set, set.object.status?.availableReplicas, due(set.object).length);
    if (why !== null) return why;
  }
  for (const set of ledger.all<Deployment>("deployments").values()) {
    const sets = [...ledger.controlledBy<ReplicaSet>(set.object.metadata.uid ?? "", "replicasets")];
    const there = sets.reduce((sum, { object }) => sum + due(object).length, 0);
    const why = miscounted("Deployment", set, set.object.status?.availableReplicas, there);
    if (why !== null) return why;
  }
  for (const set of ledger.all<StatefulSet>("statefulsets").values()) {
    const why = miscounted("StatefulSet", set, set.object.status?.availableReplicas, due(set.object).length);
    if (why !== null) return why;
  }
  for (const set of ledger.all<DaemonSet>("daemonsets").values()) {
    const there = daemonNodes(ledger, set.object).filter((node) => {
      const pod = firstPodOn(ledger, set.object, node);
      return pod !== null && isPodActive(pod) && isDue(pod, set.object.spec.minReadySeconds ?? 0);
    }).length;
    const why = miscounted("DaemonSet", set, set.object.status?.numberAvailable, there);
    if (why !== null) return why;
  }
  return null;
}

/** The oldest pod of a DaemonSet on a node. The status counts only that one. */
function firstPodOn(ledger: ClusterLedger, { metadata }: DaemonSet, node: string): Pod | null {
  const made = ({ object }: Stored<Pod>): string => object.metadata.creationTimestamp ?? "";
  const pods = podsOf(ledger, metadata.uid ?? "").filter(({ object }) => nodeOf(object) === node);
  return (
    pods.reduce<Stored<Pod> | null>((one, two) => (one === null || made(two) < made(one) ? two : one), null)?.object ??
    null
  );
}

function miscounted(kind: string, { key, object }: Stored, told: number | undefined, there: number): string | null {
  if (isDeleting(object) || (told ?? 0) >= there) return null;
  return `the status of ${kind} ${key} says ${told ?? 0} available, but ${there} of its pods are ready`;
}
