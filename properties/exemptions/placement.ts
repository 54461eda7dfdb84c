import type { Node, PersistentVolumeClaim, Pod } from "../../models/machinery/kinds/index.ts";
import type { ClusterLedger } from "../cluster/ledger.ts";
import { controllerOf, isActive, isDeleting } from "../cluster/objects.ts";
import { type Known, knownToStore, naiveRefusals, STORAGE_RESOURCES, waitsForNode } from "../scheduler/feasible.ts";
import { claimKeys, type Storage } from "../scheduler/naive/storage.ts";
import { isBound, volumeRefusal } from "../scheduler/volumes.ts";
import type { Reason } from "./reasons.ts";

const DECIDING = ["pods", "nodes", "namespaces", ...STORAGE_RESOURCES];

/** Decides from the store which pods cannot get a node or a volume. It keeps its answers until an object that matters changes. */
export class Placement {
  readonly #ledger: ClusterLedger;
  readonly #reasons = new Map<Pod, Reason | null>();
  #known: Known | null = null;

  constructor(ledger: ClusterLedger) {
    this.#ledger = ledger;
    ledger.on(DECIDING, () => {
      if (this.#known !== null) this.#reasons.clear();
      this.#known = null;
    });
  }

  /**
   * Whether a pod that has a node cannot start, because one of its claims is missing, or no volume suits it. Its
   * template may name the node. A scheduler also binds such a pod if its cache still has an earlier claim of that name
   * (kubernetes pkg/scheduler/framework/plugins/volumebinding, PreFilter). The kubelet then waits for the claim
   * (pkg/kubelet/volumemanager/populator, getPVCExtractPV).
   */
  lacksVolumeOnNode(pod: Pod): boolean {
    const keys = claimKeys(pod);
    if ((pod.spec.nodeName ?? "") === "" || pod.status?.phase !== "Pending" || keys.length === 0) return false;
    this.#known ??= knownToStore(this.#ledger);
    const { storage, cluster } = this.#known;
    if (keys.some((key) => !storage.claims.has(key) && !isNamedAfter(pod, key))) return true;
    const claims = keys.map((key) => storage.claims.get(key));
    if (claims.some((one) => one === undefined || isDeleting(one)) || claims.every((one) => isBound(one!)))
      return false;
    return lacksVolume(withLateBinding(storage), pod, cluster.nodes);
  }

  /** Returns why a pod cannot be scheduled, or null if it has a node, can get one, or needs none. */
  obstacleOf(pod: Pod): Reason | null {
    if ((pod.spec.nodeName ?? "") !== "" || !isActive(pod)) return null;
    if (!waitsForNode(pod)) return "noScheduler";
    this.#known ??= knownToStore(this.#ledger);
    if (!this.#reasons.has(pod)) this.#reasons.set(pod, obstacleOf(this.#known, pod));
    return this.#reasons.get(pod) ?? null;
  }
}

function obstacleOf(stored: Known, pod: Pod): Reason | null {
  const { nodes } = stored.cluster;
  const keys = claimKeys(pod);
  const claims = keys.map((key) => stored.storage.claims.get(key));
  const missing = keys.filter((_key, at) => claims[at] === undefined || isDeleting(claims[at]));
  const isOfSet = controllerOf(pod)?.kind === "StatefulSet";
  if (isOfSet && missing.length > 0 && missing.every((key) => isNamedAfter(pod, key))) return null;
  const known = claims.some((one) => one !== undefined && !isBound(one))
    ? { ...stored, storage: withLateBinding(stored.storage) }
    : stored;
  if (nodes.some((node) => naiveRefusals(known, pod, node).length === 0)) return null;
  return lacksVolume(known.storage, pod, nodes) ? "noVolume" : "noNode";
}

/** Whether a claim's name ends with that of the pod. A StatefulSet or the operator creates such claims, and no others. */
function isNamedAfter(pod: Pod, claim: string): boolean {
  return claim.endsWith(`-${pod.metadata.name}`);
}

function lacksVolume(storage: Storage, pod: Pod, nodes: readonly Node[]): boolean {
  return nodes.length > 0 && nodes.every((node) => volumeRefusal(storage, pod, node) !== null);
}

/**
 * Returns the storage objects as if every unbound claim used late binding (`WaitForFirstConsumer`). The volume filter
 * then asks whether a volume exists or can be provisioned, so a claim that the volume controller should have bound is
 * no reason for an exemption.
 */
function withLateBinding({ claims, volumes, classes, ...others }: Storage): Storage {
  const late = new Map(classes);
  const waiting = new Map(claims);
  for (const [key, claim] of claims) {
    if (isBound(claim)) continue;
    const { volumeName = "", ...spec } = claim.spec;
    const name = spec.storageClassName ?? "";
    const given = classes.get(name) ?? { apiVersion: "storage.k8s.io/v1", kind: "StorageClass", metadata: { name } };
    late.set(name, { provisioner: "", ...given, volumeBindingMode: "WaitForFirstConsumer" } as never);
    if (volumes.some(({ metadata }) => metadata.name === volumeName))
      waiting.set(key, { ...claim, spec } as PersistentVolumeClaim);
  }
  return { ...others, claims: waiting, volumes, classes: late };
}
