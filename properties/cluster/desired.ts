/**
 * The desired state of a cluster: how many pods of which image each workload should have. This is computed in the
 * simplest possible way, only from the objects that people wrote. Properties compare it with the real cluster.
 */
import { memoized } from "../../models/kernel/index.ts";
import type {
  DaemonSet,
  Deployment,
  KubeObject,
  Node,
  NodeSelectorRequirement,
  NodeSelectorTerm,
  PodSpec,
  PodTemplateSpec,
  ReplicaSet,
  StatefulSet,
  Taint,
  Toleration,
} from "../../models/machinery/kinds/index.ts";
import {
  DISK_PRESSURE_TAINT,
  MEMORY_PRESSURE_TAINT,
  NETWORK_UNAVAILABLE_TAINT,
  NOT_READY_TAINT,
  PID_PRESSURE_TAINT,
  POD_TEMPLATE_HASH_LABEL,
  UNREACHABLE_TAINT,
  UNSCHEDULABLE_TAINT,
} from "../../models/machinery/well-known.ts";
import type { ClusterLedger, Stored } from "./ledger.ts";
import { controllerOf, isDeleting, keyOf, selects } from "./objects.ts";

/** Returns a pod template without the `pod-template-hash` label, by which a Deployment tells its ReplicaSets apart. */
export const templateOf = memoized(({ metadata = {}, ...rest }: PodTemplateSpec): object => {
  const { [POD_TEMPLATE_HASH_LABEL]: _hash, ...labels } = metadata.labels ?? {};
  return { ...rest, metadata: { ...metadata, labels } };
});

/** The pods that a workload should have. */
export interface DesiredPods {
  /** The workload, such as `Deployment default/web`. */
  readonly owner: string;
  /**
   * The image of each container, in order and separated by spaces. Null if any images are acceptable, because a
   * ReplicaSet without a Deployment keeps its existing pods.
   */
  readonly images: string | null;
  readonly count: number;
}

/** The desired state of all Deployments, StatefulSets, DaemonSets and ReplicaSets without a Deployment. */
export function desiredPods(ledger: ClusterLedger): readonly DesiredPods[] {
  const desired: DesiredPods[] = [];
  const want = (kind: string, stored: Stored, template: PodTemplateSpec, count: number) => {
    if (!isDeleting(stored.object))
      desired.push({
        owner: `${kind} ${stored.key}`,
        images: kind === "ReplicaSet" ? null : imagesOf(template.spec),
        count,
      });
  };
  for (const stored of ledger.all<Deployment>("deployments").values())
    if (stored.object.spec.paused !== true)
      want("Deployment", stored, stored.object.spec.template, stored.object.spec.replicas ?? 1);
  for (const stored of ledger.all<ReplicaSet>("replicasets").values())
    if (controllerOf(stored.object) === undefined)
      want("ReplicaSet", stored, stored.object.spec.template, stored.object.spec.replicas ?? 1);
  for (const stored of ledger.all<StatefulSet>("statefulsets").values()) {
    const { replicas = 1, template, updateStrategy } = stored.object.spec;
    // With a partition, or if a person replaces the pods, several images may be right.
    if (updateStrategy?.type !== "OnDelete" && (updateStrategy?.rollingUpdate?.partition ?? 0) === 0)
      want("StatefulSet", stored, template, replicas);
  }
  for (const stored of ledger.all<DaemonSet>("daemonsets").values()) {
    const { template, updateStrategy } = stored.object.spec;
    if (updateStrategy?.type !== "OnDelete")
      want("DaemonSet", stored, template, daemonNodes(ledger, stored.object).length);
  }
  return desired;
}

/** The nodes on which a DaemonSet wants a pod, by its selector, affinity and tolerations. */
export function daemonNodes(ledger: ClusterLedger, set: DaemonSet): readonly string[] {
  const isWanted = (node: Node) =>
    selectsNode(set.spec.template.spec, node) &&
    (node.spec?.taints ?? []).every((taint) => toleratesAsDaemon(set, taint));
  return ledger.objects<Node>("nodes").filter(isWanted).map(keyOf).sort();
}

/** Whether the node name, the node selector and the required node affinity of a pod allow a node. */
export function selectsNode(spec: PodSpec, node: Node, nodeName = spec.nodeName): boolean {
  const { nodeSelector = {}, affinity } = spec;
  const { name, labels } = node.metadata;
  const required = affinity?.nodeAffinity?.requiredDuringSchedulingIgnoredDuringExecution?.nodeSelectorTerms;
  if ((nodeName || name) !== name || !selects({ matchLabels: nodeSelector }, labels)) return false;
  return required?.some((term) => matchesNode(term, node)) ?? true;
}

/**
 * Returns the taints that all pods of a DaemonSet tolerate without a time limit (concepts, DaemonSet, Taints and
 * tolerations).
 */
export function toleratedTaints({ spec }: DaemonSet): readonly Taint[] {
  const pressures = [DISK_PRESSURE_TAINT, MEMORY_PRESSURE_TAINT, PID_PRESSURE_TAINT, UNSCHEDULABLE_TAINT];
  if (spec.template.spec.hostNetwork === true) pressures.push(NETWORK_UNAVAILABLE_TAINT);
  return [
    ...[NOT_READY_TAINT, UNREACHABLE_TAINT].map((key): Taint => ({ key, effect: "NoExecute" })),
    ...pressures.map((key): Taint => ({ key, effect: "NoSchedule" })),
  ];
}

export function toleratesAsDaemon(set: DaemonSet, taint: Taint): boolean {
  const isAdded = toleratedTaints(set).some(({ key, effect }) => key === taint.key && effect === taint.effect);
  return isAdded || tolerates(set.spec.template.spec.tolerations ?? [], taint);
}

export function matchesNode({ matchExpressions = [], matchFields = [] }: NodeSelectorTerm, node: Node): boolean {
  if (matchExpressions.length + matchFields.length === 0) return false;
  const { name, labels = {} } = node.metadata;
  return matchExpressions.every((one) => meets(one, labels[one.key])) && matchFields.every((one) => meets(one, name));
}

function meets({ key, operator, values = [] }: NodeSelectorRequirement, value: string | undefined): boolean {
  if (operator !== "Gt" && operator !== "Lt")
    return selects({ matchExpressions: [{ key, operator, values }] }, value === undefined ? {} : { [key]: value });
  if (!/^[-+]?\d+$/.test(value ?? "")) return false;
  return operator === "Gt" ? Number(value) > Number(values[0]) : Number(value) < Number(values[0]);
}

/** Whether one of the tolerations matches the taint, even if only for some time. */
export function tolerates(tolerations: readonly Toleration[], taint: Taint): boolean {
  return taint.effect === "PreferNoSchedule" || tolerations.some((one) => matchesTaint(one, taint));
}

export function matchesTaint({ key, operator, value, effect }: Toleration, taint: Taint): boolean {
  if ((effect && effect !== taint.effect) || (key && key !== taint.key)) return false;
  return operator === "Exists" || (value ?? "") === (taint.value ?? "");
}

/** The images of a pod's containers, in order. */
export function imagesOf({ containers }: PodSpec): string {
  return containers.map(({ image = "" }) => image).join(" ");
}

/** The topmost owner of an object, such as `Deployment default/web`; the object itself if it has none. */
export function rootOf(ledger: ClusterLedger, object: KubeObject): string {
  const owner = controllerOf(object);
  const above = owner === undefined ? undefined : ledger.byUid(owner.uid);
  return above === undefined ? `${object.kind} ${keyOf(object)}` : rootOf(ledger, above.object);
}
