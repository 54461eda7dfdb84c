/**
 * The VolumeBinding plugin: a pod's bound volumes must be usable on the node, and its unbound claims must be bindable
 * there (plugins/volumebinding, volume_binding.go and binder.go).
 */
import type { KubeObject, Node, PersistentVolume, PersistentVolumeClaim, Pod } from "../../machinery/kinds/index.ts";
import { annotationOf, withMeta } from "../../machinery/meta.ts";
import { value } from "../../machinery/quantity.ts";
import { matchesLabels, selectorOf } from "../../machinery/selectors.ts";
import { classOfClaim, classOfVolume } from "../../machinery/storage-class.ts";
import { NO_PROVISIONER } from "../../machinery/well-known.ts";
import type { Listers } from "../framework/listers.ts";
import { labelIn } from "../framework/node-affinity.ts";
import { found, type Plugin, type PreFilterAnswer, type Reservation, refusal } from "../framework/plugin.ts";
import { failed, SKIP, unresolvable } from "../framework/status.ts";
import { claimsError, type PodClaims, podClaimsOf, SELECTED_NODE } from "./claims.ts";
import { isVolumeUsableAt, matchingVolume, sizeOfClaim } from "./volume-match.ts";

/** How the claims of a pod would be bound on a node (binder.go, PodVolumes). */
export interface PodVolumes {
  readonly reasons: readonly string[];
  readonly bindings: readonly { readonly claim: PersistentVolumeClaim; readonly volume: PersistentVolume }[];
  readonly provisions: readonly PersistentVolumeClaim[];
}

const NODE_CONFLICT = "node(s) didn't match PersistentVolume's node affinity";
const BIND_CONFLICT = "node(s) didn't find available persistent volumes to bind";
const TOO_LITTLE = "node(s) did not have enough free storage";
const NO_VOLUME = "node(s) unavailable due to one or more pvc(s) bound to non-existent pv(s)";

const NO_RESERVATION: Reservation = { writes: [], changes: [] };

export const volumeBinding: Plugin<PodClaims> = {
  name: "VolumeBinding",
  preFilter: ({ pod, listers }) => preFilter(pod.pod, listers),
  filter: (state, { pod, listers }, { node }) => {
    const claims = state ?? preFilter(pod.pod, listers).state;
    if (claims === null) return null;
    const volumes = volumesAt(claims, node, listers);
    if (typeof volumes === "string") return failed(volumes);
    return volumes.reasons.length === 0 ? null : unresolvable(...volumes.reasons);
  },
  reserve: (state, { listers }, { node }) => (state === null ? NO_RESERVATION : reservation(state, node, listers)),
};

function preFilter(pod: Pod, listers: Listers): PreFilterAnswer<PodClaims> {
  const error = claimsError(pod, listers);
  if (error === "none") return refusal(SKIP);
  if (error !== null) return refusal(error);
  const claims = podClaimsOf(pod, listers);
  if (typeof claims === "string") return refusal(failed(claims));
  // The volume controller binds them, perhaps to a volume that the pod cannot reach.
  if (claims.immediate.length > 0) return refusal(unresolvable("pod has unbound immediate PersistentVolumeClaims"));
  return found(claims);
}

/**
 * Works out how a pod's claims can be bound on a node (binder.go, FindPodVolumes). Returns an error message if the
 * problem is with a claim itself, rather than with the node.
 */
function volumesAt(claims: PodClaims, node: Node, listers: Listers): PodVolumes | string {
  const { usable, found: allFound } = boundClaims(claims.bound, node, listers);
  const reasons = (satisfied: boolean, enough: boolean): readonly string[] => [
    ...(usable ? [] : [NODE_CONFLICT]),
    ...(satisfied ? [] : [BIND_CONFLICT]),
    ...(enough ? [] : [TOO_LITTLE]),
    ...(allFound ? [] : [NO_VOLUME]),
  ];
  const toMatch: PersistentVolumeClaim[] = [];
  const toProvision: PersistentVolumeClaim[] = [];
  for (const claim of claims.delayed) {
    const selected = annotationOf(claim, SELECTED_NODE);
    if (selected === null) toMatch.push(claim);
    else if (selected === node.metadata.name) toProvision.push(claim);
    else return { reasons: reasons(false, true), bindings: [], provisions: [] };
  }
  const { bindings, rest } = matchedVolumes(toMatch, node, listers);
  toProvision.push(...rest);
  const provision = provisionsAt(toProvision, node, listers);
  if (typeof provision === "string") return provision;
  return { reasons: reasons(provision.satisfied, provision.enough), bindings, provisions: toProvision };
}

/**
 * Checks that the volumes of a pod's bound claims exist (`found`), and that their node affinity allows the node
 * (`usable`). Stops at the first volume that fails (binder.go, checkBoundClaims).
 */
function boundClaims(bound: readonly PersistentVolumeClaim[], node: Node, { volumes }: Listers) {
  for (const { spec } of bound) {
    const volume = volumes.get("", spec.volumeName!);
    if (volume === null) return { usable: true, found: false };
    if (!isVolumeUsableAt(volume, node)) return { usable: false, found: true };
  }
  return { usable: true, found: true };
}

/** Finds a volume for each claim, the smallest claims first (binder.go, findMatchingVolumes). */
function matchedVolumes(claims: readonly PersistentVolumeClaim[], node: Node, { volumes }: Listers) {
  const bindings: { claim: PersistentVolumeClaim; volume: PersistentVolume }[] = [];
  const rest: PersistentVolumeClaim[] = [];
  const taken = new Set<string>();
  for (const claim of claims.toSorted((one, two) => sizeOfClaim(one) - sizeOfClaim(two))) {
    const candidates = volumes.list().filter((volume) => classOfVolume(volume) === classOfClaim(claim));
    const volume = matchingVolume(claim, candidates, node, taken);
    if (volume === null) rest.push(claim);
    else {
      taken.add(volume.metadata.name);
      bindings.push({ claim, volume });
    }
  }
  return { bindings, rest };
}

function provisionsAt(
  claims: readonly PersistentVolumeClaim[],
  node: Node,
  listers: Listers,
): { readonly satisfied: boolean; readonly enough: boolean } | string {
  for (const claim of claims) {
    const name = `${claim.metadata.namespace}/${claim.metadata.name}`;
    const className = classOfClaim(claim);
    if (className === "") return `no class for claim "${name}"`;
    const storageClass = listers.classes.get("", className);
    if (storageClass === null) return `failed to find storage class "${className}"`;
    const { provisioner, allowedTopologies = [] } = storageClass;
    if (provisioner === "" || provisioner === NO_PROVISIONER) return { satisfied: false, enough: true };
    if (!matchesTopologies(allowedTopologies as readonly TopologySelectorTerm[], node))
      return { satisfied: false, enough: true };
    if (!hasCapacity(provisioner, claim, className, node, listers)) return { satisfied: true, enough: false };
  }
  return { satisfied: true, enough: true };
}

interface TopologySelectorTerm {
  readonly matchLabelExpressions?: readonly { readonly key: string; readonly values: readonly string[] }[];
}

/**
 * Whether a node matches one of the terms, or there are none (component-helpers scheduling/corev1,
 * MatchTopologySelectorTerms). An empty term matches no node.
 */
function matchesTopologies(terms: readonly TopologySelectorTerm[], { metadata }: Node): boolean {
  if (terms.length === 0) return true;
  return terms.some(({ matchLabelExpressions = [] }) => {
    if (matchLabelExpressions.length === 0) return false;
    return matchLabelExpressions.every(({ key, values }) => {
      const value = labelIn(metadata.labels, key);
      return value !== undefined && values.includes(value);
    });
  });
}

/**
 * Whether the provisioner has enough free capacity for the claim on this node. This is checked only if the driver
 * publishes its capacity (binder.go, hasEnoughCapacity).
 */
function hasCapacity(
  provisioner: string,
  claim: PersistentVolumeClaim,
  className: string,
  { metadata }: Node,
  { csiDrivers, capacities }: Listers,
): boolean {
  const size = sizeOfClaim(claim);
  if (size === 0 || csiDrivers.get("", provisioner)?.spec?.storageCapacity !== true) return true;
  return capacities.list().some((capacity) => {
    if (capacity.storageClassName !== className) return false;
    const free = capacity.maximumVolumeSize ?? capacity.capacity;
    if (free === undefined || value(free) < size) return false;
    return capacity.nodeTopology !== undefined && matchesLabels(selectorOf(capacity.nodeTopology), metadata.labels);
  });
}

/**
 * Returns the writes that assign volumes to claims, and claims to the node (binder.go, AssumePodVolumes). An existing
 * assignment is written again but changes nothing, so the informer reports no event (pv_util.go, GetBindVolumeToClaim:
 * not dirty).
 */
function reservation(claims: PodClaims, node: Node, listers: Listers): Reservation {
  const volumes = volumesAt(claims, node, listers);
  if (typeof volumes === "string") return NO_RESERVATION;
  const reserved = volumes.bindings.map(({ claim, volume }) => {
    const { name, namespace = "", uid } = claim.metadata;
    const promised = volume.spec.claimRef;
    if (promised?.name === name && promised.namespace === namespace && promised.uid === uid) return volume;
    const claimRef = { apiVersion: "v1", kind: "PersistentVolumeClaim", name, namespace };
    const reference = uid === undefined ? claimRef : { ...claimRef, uid };
    return { ...volume, spec: { ...volume.spec, claimRef: reference } };
  });
  const provisioned = volumes.provisions.map((claim) =>
    annotationOf(claim, SELECTED_NODE) === node.metadata.name
      ? claim
      : withMeta(claim, { annotations: { ...claim.metadata.annotations, [SELECTED_NODE]: node.metadata.name } }),
  );
  const seen = new Set<KubeObject>([...volumes.bindings.map(({ volume }) => volume), ...volumes.provisions]);
  const writes = [...reserved, ...provisioned];
  return { writes, changes: writes.filter((object) => !seen.has(object)) };
}
