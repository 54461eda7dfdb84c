/** Helpers with which liveness properties describe why a workload has not converged. */
import type { ClusterTypes } from "../../models/cluster/types.ts";
import type { ResourceName } from "../../models/machinery/api.ts";
import type {
  DaemonSet,
  Deployment,
  KubeObject,
  Pod,
  ReplicaSet,
  StatefulSet,
} from "../../models/machinery/kinds/index.ts";
import type { Monitor } from "../../src/engine/checkers/property.ts";
import type { ClusterContext } from "../cluster/cluster-property.ts";
import { rootOf } from "../cluster/desired.ts";
import type { ClusterLedger, Stored } from "../cluster/ledger.ts";
import { conditionOf, isActive, isDeleting, isReady, isTerminal, phaseOf, uidOf } from "../cluster/objects.ts";
import { type Exemptions, exemptionsOf } from "../exemptions/index.ts";

type Workload = ReplicaSet | Deployment | StatefulSet | DaemonSet;

/**
 * Returns the monitor of a liveness property that requires each workload of a resource to converge.
 *
 * If an unconverged workload's next pod would be exempt (for example, because it fits on no node), the workload is
 * reported as exempt even before that pod exists, but still counts as unconverged. The reason: when the run is repeated
 * with the fix for a known Kubernetes bug, the workload can create that pod, and its exemption must not look new.
 */
export function watchConvergence<O extends Workload>(
  context: ClusterContext,
  resource: ResourceName,
  whyPending: (exemptions: Exemptions, stored: Stored<O>) => string | null,
): Monitor<ClusterTypes> {
  const exemptions = exemptionsOf(context);
  const why = (stored: Stored<O>) => whyPending(exemptions, stored);
  const pending = () => firstPending(exemptions.ledger.all<O>(resource), why);
  const reasonOf = (stored: Stored) =>
    exemptions.ofWorkload(stored) ?? (why(stored as Stored<O>) === null ? null : exemptions.ofTemplate(stored));
  return exemptions.with([resource], { pending, mustRecover: () => withStuckPods(exemptions) }, reasonOf);
}

/**
 * Returns the workloads with a pod that should be ready and is not. When a failing run is repeated with the fix for a
 * known Kubernetes bug, these must really recover, and not just become exempt. Any other unconverged workload only
 * waits for its controller, and a fix may let that controller create pods which then fit on no node, or which take the
 * room of another workload.
 */
export function withStuckPods(exemptions: Exemptions): readonly string[] {
  const { ledger } = exemptions;
  const isStuck = (pod: Pod) => isActive(pod) && !isReady(pod) && exemptions.ofPod(pod) === null;
  const stuck = ledger.objects<Pod>("pods").filter(isStuck);
  return [...new Set(stuck.map((pod) => rootOf(ledger, pod)))];
}

/** Describes why a pod is not ready, as in `pod default/web-x is Pending: 0/3 nodes are available`. */
export function whyNotReady({ key, object: pod }: Stored<Pod>): string {
  const of = `pod ${key} is`;
  if (isDeleting(pod)) return `${of} being deleted${pod.spec.nodeName === undefined ? "" : ` on ${pod.spec.nodeName}`}`;
  const scheduled = conditionOf(pod.status?.conditions, "PodScheduled");
  if ((pod.spec.nodeName ?? "") === "")
    return `${of} not bound: ${scheduled?.message ?? "the scheduler has not said why"}`;
  const waiting = (pod.status?.containerStatuses ?? []).find(({ state }) => state?.waiting !== undefined)?.state
    ?.waiting;
  const why = waiting?.reason ?? pod.status?.reason ?? (isReady(pod) ? "ready" : "not ready");
  return `${of} ${phaseOf(pod)} on ${pod.spec.nodeName}: ${why}`;
}

/** The pods that an owner controls, by their names. */
export function podsOf(ledger: ClusterLedger, uid: string): readonly Stored<Pod>[] {
  return ledger.podsOf(uid);
}

export function podsByName(ledger: ClusterLedger, owner: KubeObject): Map<string, Stored<Pod>> {
  return new Map(ledger.podsOf(uidOf(owner)).map((pod) => [pod.object.metadata.name, pod]));
}

/** Describes how these pods differ from exactly `wanted` ready pods, or returns null if they do not. */
export function whyNotAllReady(what: string, pods: readonly Stored<Pod>[], wanted: number): string | null {
  const live = pods.filter(({ object }) => !isTerminal(object) && !isDeleting(object));
  const ready = live.filter(({ object }) => isReady(object));
  if (ready.length === wanted && live.length === wanted && pods.length === wanted) return null;
  const example = pods.find(({ object }) => isDeleting(object) || !isReady(object));
  const counted = `${what} has ${pods.length} of ${wanted} pods, ${ready.length} of them ready`;
  return example === undefined ? counted : `${counted}: ${whyNotReady(example)}`;
}

/** Whether the status of an object is about its latest generation. */
export function isObserved(object: {
  readonly metadata: { readonly generation?: number };
  readonly status?: { readonly observedGeneration?: number } | undefined;
}): boolean {
  return (object.status?.observedGeneration ?? 0) >= (object.metadata.generation ?? 0);
}

/** Returns why the first pending object that is not being deleted has not converged, or null if all have. */
export function firstPending<O extends KubeObject>(
  objects: ReadonlyMap<string, Stored<O>>,
  whyPending: (stored: Stored<O>) => string | null,
): string | null {
  for (const stored of objects.values()) {
    const why = isDeleting(stored.object) ? null : whyPending(stored);
    if (why !== null) return why;
  }
  return null;
}

/** Describes a workload whose status has not observed its latest generation, or returns null. */
export function whyNotObserved({ key, object }: Stored<Workload>): string | null {
  if (isObserved(object)) return null;
  return `the status of ${object.kind} ${key} is about generation ${object.status?.observedGeneration ?? 0}, but ${object.metadata.generation} is the latest`;
}
