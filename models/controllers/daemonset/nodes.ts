import type {
  Affinity,
  DaemonSet,
  Node,
  NodeSelectorTerm,
  Pod,
  PodTemplateSpec,
  Taint,
  Toleration,
} from "../../machinery/kinds/index.ts";
import { fitsNode } from "../../machinery/node-affinity.ts";
import {
  DISK_PRESSURE_TAINT,
  MEMORY_PRESSURE_TAINT,
  NETWORK_UNAVAILABLE_TAINT,
  NOT_READY_TAINT,
  PID_PRESSURE_TAINT,
  UNREACHABLE_TAINT,
  UNSCHEDULABLE_TAINT,
} from "../../machinery/well-known.ts";
import { tolerates } from "../taint-eviction/tolerations.ts";

/** Whether a node fits a DaemonSet. */
export interface Fitness {
  /** Whether a daemon pod should be created on the node if it has none. */
  readonly shouldRun: boolean;
  /** Whether an existing daemon pod may keep running on the node. */
  readonly shouldContinue: boolean;
}

const RUN: Fitness = { shouldRun: true, shouldContinue: true };
const STAY: Fitness = { shouldRun: false, shouldContinue: true };
const NEITHER: Fitness = { shouldRun: false, shouldContinue: false };

/**
 * Tolerations that all daemon pods get (kubernetes pkg/controller/daemon/util/daemonset_util.go,
 * AddOrUpdateDaemonPodTolerations).
 */
const DAEMON_TOLERATIONS: readonly Toleration[] = [
  { key: NOT_READY_TAINT, operator: "Exists", effect: "NoExecute" },
  { key: UNREACHABLE_TAINT, operator: "Exists", effect: "NoExecute" },
  { key: DISK_PRESSURE_TAINT, operator: "Exists", effect: "NoSchedule" },
  { key: MEMORY_PRESSURE_TAINT, operator: "Exists", effect: "NoSchedule" },
  { key: PID_PRESSURE_TAINT, operator: "Exists", effect: "NoSchedule" },
  { key: UNSCHEDULABLE_TAINT, operator: "Exists", effect: "NoSchedule" },
];
const HOST_NETWORK_TOLERATION: Toleration = {
  key: NETWORK_UNAVAILABLE_TAINT,
  operator: "Exists",
  effect: "NoSchedule",
};

/**
 * The tolerations of the template, and those of all daemon pods. The latter replace the former for the same taint, so
 * that a tolerationSeconds has no effect (AddOrUpdateTolerationInPodSpec).
 */
export function daemonTolerations({ spec }: PodTemplateSpec): readonly Toleration[] {
  const added = spec.hostNetwork === true ? [...DAEMON_TOLERATIONS, HOST_NETWORK_TOLERATION] : DAEMON_TOLERATIONS;
  const own = spec.tolerations ?? [];
  const replaced = own.map((one) => added.find((daemon) => isSameTaint(daemon, one)) ?? one);
  return [...replaced, ...added.filter((daemon) => !own.some((one) => isSameTaint(daemon, one)))];
}

function isSameTaint(one: Toleration, two: Toleration): boolean {
  return (
    one.key === two.key &&
    one.effect === two.effect &&
    one.operator === two.operator &&
    (one.value ?? "") === (two.value ?? "")
  );
}

/**
 * Whether selector, affinity and taints of a node allow a daemon pod (kubernetes
 * pkg/controller/daemon/daemon_controller.go, NodeShouldRunDaemonPod).
 */
export function fitnessOf(node: Node, { spec }: DaemonSet): Fitness {
  const { template } = spec;
  const { nodeName = "" } = template.spec;
  if (nodeName !== "" && nodeName !== node.metadata.name) return NEITHER;
  if (!fitsNode(template, node.metadata.name, node.metadata.labels ?? {})) return NEITHER;
  const taints = node.spec?.taints ?? [];
  if (taints.length === 0) return RUN;
  const tolerations = daemonTolerations(template);
  const isTolerated = (taint: Taint): boolean => tolerations.some((toleration) => tolerates(toleration, taint));
  const untolerated = taints.filter((taint) => taint.effect !== "PreferNoSchedule" && !isTolerated(taint));
  if (untolerated.length === 0) return RUN;
  // "Scheduled daemon pods should continue running if they tolerate NoExecute taint."
  return untolerated.some(({ effect }) => effect === "NoExecute") ? NEITHER : STAY;
}

/**
 * Returns the affinity with a required node affinity for exactly one node, so that the scheduler binds the pod there
 * (daemonset_util.go, ReplaceDaemonSetPodNodeNameNodeAffinity).
 */
export function pinnedTo(affinity: Affinity | undefined, node: string): Affinity {
  const term: NodeSelectorTerm = { matchFields: [{ key: "metadata.name", operator: "In", values: [node] }] };
  return {
    ...affinity,
    nodeAffinity: {
      ...affinity?.nodeAffinity,
      requiredDuringSchedulingIgnoredDuringExecution: { nodeSelectorTerms: [term] },
    },
  };
}

/**
 * Returns the node that a pod is bound to, or pinned to by its node affinity. Returns an empty string if there is none
 * (daemonset_util.go, GetTargetNodeName).
 */
export function targetNodeOf({ spec }: Pod): string {
  if (spec.nodeName !== undefined && spec.nodeName !== "") return spec.nodeName;
  return pinnedNode(spec.affinity);
}

function pinnedNode(affinity: Affinity | undefined): string {
  const terms = affinity?.nodeAffinity?.requiredDuringSchedulingIgnoredDuringExecution?.nodeSelectorTerms ?? [];
  for (const { matchFields = [] } of terms)
    for (const { key, operator, values = [] } of matchFields)
      if (key === "metadata.name" && operator === "In" && values.length === 1) return values[0]!;
  return "";
}
