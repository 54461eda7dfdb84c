import type { Deployment, KubeObject } from "../../../models/machinery/kinds/index.ts";
import { OUT_OF_SERVICE_TAINT, UNREACHABLE_TAINT } from "../../../models/machinery/well-known.ts";
import { podSpecOf } from "../../cluster/manifests/index.ts";
import type { Incident } from "./incidents.ts";
import { SILENT_NODES } from "./phases.ts";
import type { WorkloadFigures } from "./result.ts";

const TEMPLATE = "spec.template.spec";

/** The field of a workload that decides what an incident did to it; empty if it did nothing. */
export function decidingField(
  { name, strikes }: Incident,
  object: KubeObject,
  { wanted, readyMin, belowWantedSeconds, recoveredAfterSeconds }: Omit<WorkloadFigures, "decidedBy">,
): string {
  if (belowWantedSeconds === 0) return "";
  if (object.kind === "Pod") return "kind: Pod (nothing replaces it)";
  if (strikes === "workload") return name === "pod-killed" ? "" : decidingRollout(object);
  if (object.kind === "DaemonSet") return "";
  const isLong = SILENT_NODES.includes(name) && belowWantedSeconds > 60;
  if (isLong && object.kind === "StatefulSet" && recoveredAfterSeconds === null)
    return "kind: StatefulSet (its pods are not replaced while the Node object is there)";
  const { volumes = [] } = podSpecOf(object) ?? {};
  if (isLong && recoveredAfterSeconds === null && volumes.some(({ persistentVolumeClaim }) => persistentVolumeClaim))
    return `${TEMPLATE}.volumes (the lost node keeps the disk until its Node object is deleted, or has the taint ${OUT_OF_SERVICE_TAINT})`;
  if (readyMin === 0 && wanted === 1) return "spec.replicas: 1";
  if (readyMin === 0 && strikes === "node" && !isKeptApart(object))
    return `${TEMPLATE}.topologySpreadConstraints (nothing keeps its pods on different nodes)`;
  if (isLong) return `${TEMPLATE}.tolerations (${UNREACHABLE_TAINT}: ${tolerated(object)} s)`;
  return "";
}

/** The field that lets a rollout remove pods before their successors are ready. */
function decidingRollout(object: KubeObject): string {
  if (object.kind === "StatefulSet") return "spec.updateStrategy (each pod goes before its successor comes)";
  if (object.kind === "DaemonSet") return "spec.updateStrategy.rollingUpdate.maxUnavailable";
  const { type, rollingUpdate } = (object as Deployment).spec.strategy ?? {};
  if (type === "Recreate") return "spec.strategy.type: Recreate";
  return `spec.strategy.rollingUpdate.maxUnavailable: ${rollingUpdate?.maxUnavailable ?? "25%"}`;
}

export function isKeptApart(object: KubeObject): boolean {
  const { affinity, topologySpreadConstraints = [] } = podSpecOf(object) ?? {};
  return topologySpreadConstraints.length > 0 || affinity?.podAntiAffinity !== undefined;
}

function tolerated(object: KubeObject): number {
  const own = podSpecOf(object)?.tolerations?.find(({ key }) => key === UNREACHABLE_TAINT);
  return own?.tolerationSeconds ?? 300;
}
