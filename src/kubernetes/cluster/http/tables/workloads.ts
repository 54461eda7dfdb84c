import { isConditionTrue } from "../../../../../models/machinery/conditions.ts";
import type {
  ControllerRevision,
  CronJob,
  DaemonSet,
  Deployment,
  HorizontalPodAutoscaler,
  Job,
  PodDisruptionBudget,
  ReplicaSet,
  StatefulSet,
} from "../../../../../models/machinery/kinds/index.ts";
import { controllerOf, isDeleting } from "../../../../../models/machinery/meta.ts";
import { parseApiVersion } from "../../../../../models/machinery/resources.ts";
import { wallOf } from "../../../../../models/machinery/time.ts";
import { humanDuration } from "./age.ts";
import { metricsText } from "./metrics.ts";
import type { Age, Cell } from "./table.ts";
import { containerCells, selectorText } from "./text.ts";

export function replicaSetCells({ metadata, spec, status }: ReplicaSet, age: Age): readonly Cell[] {
  return [
    metadata.name,
    spec.replicas ?? 0,
    status?.replicas ?? 0,
    status?.readyReplicas ?? 0,
    age(metadata.creationTimestamp),
    ...containerCells(spec.template?.spec.containers),
    selectorText(spec.selector) || "<none>",
  ];
}

export function deploymentCells({ metadata, spec, status }: Deployment, age: Age): readonly Cell[] {
  return [
    metadata.name,
    `${status?.readyReplicas ?? 0}/${spec.replicas ?? 0}`,
    status?.updatedReplicas ?? 0,
    status?.availableReplicas ?? 0,
    age(metadata.creationTimestamp),
    ...containerCells(spec.template.spec.containers),
    selectorText(spec.selector),
  ];
}

export function statefulSetCells({ metadata, spec, status }: StatefulSet, age: Age): readonly Cell[] {
  return [
    metadata.name,
    `${status?.readyReplicas ?? 0}/${spec.replicas ?? 0}`,
    age(metadata.creationTimestamp),
    ...containerCells(spec.template.spec.containers),
  ];
}

export function daemonSetCells({ metadata, spec, status }: DaemonSet, age: Age): readonly Cell[] {
  const { nodeSelector, containers } = spec.template.spec;
  return [
    metadata.name,
    status?.desiredNumberScheduled ?? 0,
    status?.currentNumberScheduled ?? 0,
    status?.numberReady ?? 0,
    status?.updatedNumberScheduled ?? 0,
    status?.numberAvailable ?? 0,
    selectorText({ matchLabels: nodeSelector ?? {} }) || "<none>",
    age(metadata.creationTimestamp),
    ...containerCells(containers),
    selectorText(spec.selector) || "<none>",
  ];
}

export function jobCells(job: Job, age: Age): readonly Cell[] {
  const { metadata, spec, status = {} } = job;
  const { startTime, completionTime, succeeded = 0 } = status;
  const parallelism = spec.parallelism ?? 0;
  const wanted = spec.completions ?? (parallelism > 1 ? `1 of ${parallelism}` : 1);
  const duration =
    startTime === undefined
      ? ""
      : completionTime === undefined
        ? age(startTime)
        : humanDuration(wallOf(completionTime) - wallOf(startTime));
  return [
    metadata.name,
    stateOf(job),
    `${succeeded}/${wanted}`,
    duration,
    age(metadata.creationTimestamp),
    ...containerCells(spec.template.spec.containers),
    selectorText(spec.selector) || "<none>",
  ];
}

function stateOf(job: Job): string {
  const has = (type: string) => isConditionTrue(job.status?.conditions, type);
  if (has("Complete")) return "Complete";
  if (has("Failed")) return "Failed";
  if (isDeleting(job)) return "Terminating";
  return ["Suspended", "FailureTarget", "SuccessCriteriaMet"].find(has) ?? "Running";
}

export function cronJobCells({ metadata, spec, status }: CronJob, age: Age): readonly Cell[] {
  const { suspend } = spec;
  const job = spec.jobTemplate.spec;
  return [
    metadata.name,
    spec.schedule,
    spec.timeZone ?? "<none>",
    suspend === undefined ? "<unset>" : suspend ? "True" : "False",
    status?.active?.length ?? 0,
    status?.lastScheduleTime === undefined ? "<none>" : age(status.lastScheduleTime),
    age(metadata.creationTimestamp),
    ...containerCells(job.template.spec.containers),
    selectorText(job.selector) || "<none>",
  ];
}

export function revisionCells(revision: ControllerRevision, age: Age): readonly Cell[] {
  const owner = controllerOf(revision);
  const { group } = parseApiVersion(owner?.apiVersion ?? "");
  return [
    revision.metadata.name,
    owner === null ? "<none>" : `${owner.kind.toLowerCase()}${group && `.${group}`}/${owner.name}`,
    revision.revision,
    age(revision.metadata.creationTimestamp),
  ];
}

export function budgetCells({ metadata, spec, status }: PodDisruptionBudget, age: Age): readonly Cell[] {
  return [
    metadata.name,
    String(spec.minAvailable ?? "N/A"),
    String(spec.maxUnavailable ?? "N/A"),
    status?.disruptionsAllowed ?? 0,
    age(metadata.creationTimestamp),
  ];
}

export function autoscalerCells(scaler: HorizontalPodAutoscaler, age: Age): readonly Cell[] {
  const { metadata, spec, status } = scaler;
  return [
    metadata.name,
    `${spec.scaleTargetRef.kind}/${spec.scaleTargetRef.name}`,
    metricsText(scaler),
    String(spec.minReplicas ?? "<unset>"),
    spec.maxReplicas,
    status?.currentReplicas ?? 0,
    age(metadata.creationTimestamp),
  ];
}
