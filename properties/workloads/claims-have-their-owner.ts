import type { PersistentVolumeClaim, Pod, StatefulSet } from "../../models/machinery/kinds/index.ts";
import type { ClusterProperty } from "../cluster/cluster-property.ts";
import type { ClusterLedger, Stored } from "../cluster/ledger.ts";
import { isDeleting, isReady, isTerminal, joinKey, phaseOf, uidOf } from "../cluster/objects.ts";
import { exemptionsOf } from "../exemptions/index.ts";
import { claimNames, isOrdered, ordinalsOf } from "./apps/statefulsets.ts";
import { firstPending, podsByName, podsOf } from "./converging.ts";

/**
 * Checks that a StatefulSet owns the claims that are to be deleted with it, even while its pods are not ready.
 * Otherwise the claims would stay when the set is deleted.
 */
export const claimsHaveTheirOwner: ClusterProperty = {
  id: "workloads/claims-have-their-owner",
  kind: "eventually",
  components: "cluster",
  summary: "A claim that is to be deleted with its StatefulSet is owned by it.",
  source: "kubernetes pkg/controller/statefulset/stateful_pod_control.go, UpdatePodClaimForRetentionPolicy",
  monitor(context) {
    const exemptions = exemptionsOf(context);
    const { ledger } = exemptions;
    const reasonOf = (set: Stored) => (exemptions.isStatusLate(set) ? exemptions.ofCreation(set) : null);
    const waitsFor = (set: Stored<StatefulSet>, pod: Pod) =>
      isOrdered(set.object) && isReady(pod) && exemptions.ofAvailability(set, pod) === "clock";
    const waitsForAny = (set: Stored<StatefulSet>) =>
      deletesClaims(set.object) && podsOf(ledger, uidOf(set.object)).some(({ object }) => waitsFor(set, object));
    const whyPending = (stored: Stored<StatefulSet>) => {
      if (!deletesClaims(stored.object) || reasonOf(stored) !== null) return null;
      const claim = claimWithoutOwner(ledger, stored.object, (pod) => waitsFor(stored, pod));
      return claim && `claim ${claim} does not belong to StatefulSet ${stored.key}, and would outlive it`;
    };
    return exemptions.with(
      ["statefulsets"],
      { pending: () => firstPending(ledger.all<StatefulSet>("statefulsets"), whyPending) },
      (set) => reasonOf(set) ?? (waitsForAny(set as Stored<StatefulSet>) ? "clock" : null),
    );
  },
};

function deletesClaims({ spec }: StatefulSet): boolean {
  return spec.persistentVolumeClaimRetentionPolicy?.whenDeleted === "Delete";
}

/**
 * Describes a claim that the StatefulSet should own and does not, or returns null. An ordered set processes its pods
 * one after another, and stops at the first that is not available.
 *
 * @param waitsFor whether the controller's wrong clock keeps it from counting a ready pod as available
 */
function claimWithoutOwner(ledger: ClusterLedger, set: StatefulSet, waitsFor: (pod: Pod) => boolean): string | null {
  const pods = podsByName(ledger, set);
  for (const ordinal of ordinalsOf(set)) {
    const pod = pods.get(`${set.metadata.name}-${ordinal}`);
    if (pod === undefined || isDeleting(pod.object) || isTerminal(pod.object) || waitsFor(pod.object)) return null;
    if (phaseOf(pod.object) !== "Pending" && !isReady(pod.object)) return null;
    const claim = claimsOf(ledger, set, pod).find((one) => isNobodys(one.object));
    if (claim !== undefined) return claim.key;
    if (!isReady(pod.object)) return null;
  }
  return null;
}

function claimsOf(ledger: ClusterLedger, set: StatefulSet, { object: pod }: Stored<Pod>) {
  const keys = claimNames(set, pod.metadata.name).map((name) => joinKey(set.metadata.namespace, name));
  return keys.flatMap((key) => ledger.get<PersistentVolumeClaim>("persistentvolumeclaims", key) ?? []);
}

function isNobodys(claim: PersistentVolumeClaim): boolean {
  return !isDeleting(claim) && (claim.metadata.ownerReferences ?? []).length === 0;
}
