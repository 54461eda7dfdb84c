/** The rules for StatefulSets, written independently from the Kubernetes documentation. */
import type { Micros } from "../../../models/kernel/index.ts";
import type { KubeObject, Pod, StatefulSet } from "../../../models/machinery/kinds/index.ts";
import { isDeleting, isReady, phaseOf, scaled } from "../../cluster/objects.ts";
import type { View } from "../../cluster/view.ts";
import type { Sync } from "../../controllers/sync.ts";
import { type Counts, count, isAvailable } from "./counts.ts";
import { sizeOf } from "./replicasets.ts";
import { membersIn } from "./workload-syncs.ts";

/** Returns the ordinal in a pod's name, or -1 unless the name is `<set>-<ordinal>`. No ordinal is written as `01`. */
export function ordinalOf({ metadata }: StatefulSet, name: string): number {
  const suffix = name.slice(metadata.name.length + 1);
  return name.startsWith(`${metadata.name}-`) && /^(0|[1-9]\d*)$/.test(suffix) ? Number(suffix) : -1;
}

/** The ordinals that a set wants, in ascending order. */
export function ordinalsOf(set: StatefulSet): readonly number[] {
  return Array.from({ length: sizeOf(set) }, (_, i) => (set.spec.ordinals?.start ?? 0) + i);
}

/** Pods by their ordinals, in ascending order. */
export function byOrdinal(set: StatefulSet, pods: readonly Pod[]): ReadonlyMap<number, Pod> {
  const entries = pods.map((pod) => [ordinalOf(set, pod.metadata.name), pod] as const);
  return new Map(entries.filter(([ordinal]) => ordinal >= 0).sort(([one], [two]) => one - two));
}

export function podsIn(sync: Sync<StatefulSet>): ReadonlyMap<number, Pod> {
  return byOrdinal(sync.owner, membersIn<Pod>(sync, "pods"));
}

export function isOrdered({ spec }: StatefulSet): boolean {
  return spec.podManagementPolicy !== "Parallel";
}

/** Whether a rolling update replaces the pod with this ordinal. The partition counts from the first ordinal. */
export function isRolledOut({ spec }: StatefulSet, ordinal: number): boolean {
  const { type, rollingUpdate } = spec.updateStrategy ?? {};
  return type !== "OnDelete" && ordinal >= (spec.ordinals?.start ?? 0) + (rollingUpdate?.partition ?? 0);
}

export function isRunningAndReady(pod: Pod): boolean {
  return phaseOf(pod) === "Running" && isReady(pod);
}

/**
 * Returns why a StatefulSet's pod is unavailable and so blocks the others, as in "is not ready", or null if it is
 * available.
 */
export function whyUnavailable(set: StatefulSet, pod: Pod | undefined, wall: Micros): string | null {
  if (pod === undefined) return "does not exist";
  if (isDeleting(pod)) return "is being deleted";
  if (!isRunningAndReady(pod)) return "is not ready";
  return isAvailable(pod, set, wall) ? null : `has not been ready for ${set.spec.minReadySeconds} s`;
}

/** Describes the first of these ordinals whose pod is not available, and why. Returns null if all are available. */
export function firstUnavailable(
  set: StatefulSet,
  pods: ReadonlyMap<number, Pod>,
  ordinals: readonly number[],
  wall: Micros,
): string | null {
  for (const ordinal of ordinals) {
    const why = whyUnavailable(set, pods.get(ordinal), wall);
    if (why !== null) return `${set.metadata.name}-${ordinal} ${why}`;
  }
  return null;
}

export function statefulSetCounts(set: StatefulSet, pods: readonly Pod[], wall: Micros): Counts {
  return {
    observedGeneration: set.metadata.generation ?? 0,
    replicas: pods.length,
    readyReplicas: count(pods, isRunningAndReady),
    availableReplicas: count(pods, (pod) => isRunningAndReady(pod) && isAvailable(pod, set, wall)),
  };
}

/** The number of pods that an update may leave unavailable, with the feature gate MaxUnavailableStatefulSet. */
export function maxUnavailableOf(set: StatefulSet): number {
  return Math.max(1, scaled(set.spec.updateStrategy?.rollingUpdate?.maxUnavailable ?? 1, sizeOf(set), false));
}

/** The names of the claims of the pod with this name, in the order of the set's templates. */
export function claimNames({ spec }: StatefulSet, pod: string): readonly string[] {
  return (spec.volumeClaimTemplates ?? []).map(({ metadata }) => `${metadata.name}-${pod}`);
}

/** The claims of the pod with this name that a controller's cache has. */
export function claimsIn(view: View, set: StatefulSet, pod: string): readonly KubeObject[] {
  return claimNames(set, pod).flatMap(
    (claim) => view.named("persistentvolumeclaims", set.metadata.namespace, claim) ?? [],
  );
}

/** Whether a claim will be deleted together with an earlier pod of this name (PodClaimIsStale). */
export function isStaleClaim({ spec }: StatefulSet, pod: string, { metadata }: KubeObject): boolean {
  if (spec.persistentVolumeClaimRetentionPolicy?.whenScaled !== "Delete") return false;
  return metadata.ownerReferences?.some(({ kind, name }) => kind === "Pod" && name === pod) === true;
}

/** Whether a pod has a volume for each claim template of its set, with its own claim. */
export function hasClaims({ spec }: StatefulSet, pod: Pod): boolean {
  const claimOf = (volume: string) => pod.spec.volumes?.find(({ name }) => name === volume)?.persistentVolumeClaim;
  const volumes = (spec.volumeClaimTemplates ?? []).map(({ metadata }) => metadata.name);
  return volumes.every((volume) => claimOf(volume)?.claimName === `${volume}-${pod.metadata.name}`);
}
