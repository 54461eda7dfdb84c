/**
 * Builds bare nodes: Nodes without a kubelet. A scheduler treats them like any other node, but their pods never start,
 * and so cost a fifth of the simulation events. They can also have what the modelled kubelets do not report: a list of
 * images, and arbitrary labels from the start.
 */
import {
  HOSTNAME_LABEL,
  NOT_READY_TAINT,
  UNREACHABLE_TAINT,
  ZONE_LABEL,
} from "../../../../models/machinery/well-known.ts";
import type { ClusterOperation } from "../../cluster/scenario/operations.ts";
import type { ManifestSpec } from "../../cluster/scenario/schema.ts";
import type { WorkloadPatch } from "../../cluster/scenario/workload-plan.ts";
import { kubectl, nodeRef } from "../shared/episode.ts";
import type { NodePlan } from "../shared/features/scheduling/nodes.ts";
import { manifest } from "../shared/workloads.ts";

/**
 * The key of the label that assigns a Node without a kubelet to a named pool, which pods can select. A taint with the
 * same key keeps all other pods off these Nodes.
 */
export const POOL = "example.com/pool";
const POOL_TAINT = { key: POOL, effect: "NoSchedule" } as const;

interface BareNodePlan extends Partial<NodePlan> {
  readonly unschedulable?: boolean;
  /** The size in bytes of each image that the node has, by image name. */
  readonly images?: Readonly<Record<string, number>>;
}

/** Returns the manifest of a Node without a kubelet. The node is in the first zone, unless its labels say otherwise. */
export function bareNode(name: string, pool: string, plan: BareNodePlan = {}): ManifestSpec {
  const { cpu = "8", memory = "8Gi", pods = 110, labels, resources, taints = [], unschedulable, images = {} } = plan;
  const capacity = { cpu, memory, pods, ...resources };
  return manifest("v1", "Node", "", name, {
    metadata: { labels: { [HOSTNAME_LABEL]: name, [ZONE_LABEL]: "zone-1", [POOL]: pool, ...labels } },
    spec: { taints: [POOL_TAINT, ...taints], ...(unschedulable && { unschedulable }) },
    status: {
      capacity,
      allocatable: capacity,
      images: Object.entries(images).map(([image, sizeBytes]) => ({ names: [image], sizeBytes })),
    },
  });
}

/**
 * The tolerations that a pod needs on Nodes without a kubelet. Such Nodes have a taint that keeps other pods away, and
 * are never ready.
 */
export const POOL_TOLERATIONS = [POOL, NOT_READY_TAINT, UNREACHABLE_TAINT].map((key) => ({ key, operator: "Exists" }));

/**
 * Returns patches that restrict pods to the nodes of a pool. The pods get no grace period, because no kubelet would
 * complete their deletion.
 */
export function inPool(pool: string): readonly WorkloadPatch[] {
  return [
    { pod: { tolerations: null } },
    { pod: { nodeSelector: { [POOL]: pool }, tolerations: POOL_TOLERATIONS, terminationGracePeriodSeconds: 0 } },
  ];
}

/**
 * Returns an operation that replaces the taints of a Node without a kubelet. The taint that reserves the Node for the
 * pods of its pool is kept.
 */
export function taintsReplaced(node: string, taints: NodePlan["taints"]): ClusterOperation {
  return kubectl.patch(0, 3, nodeRef(node), { spec: { taints: [POOL_TAINT, ...taints] } });
}
