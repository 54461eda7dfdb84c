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
  ReplicationController,
  StatefulSet,
} from "../../../../../models/machinery/kinds/index.ts";
import { controllerOf, isDeleting } from "../../../../../models/machinery/meta.ts";
import { parseApiVersion } from "../../../../../models/machinery/resources.ts";
import { wallOf } from "../../../../../models/machinery/time.ts";
import { humanDuration } from "./age.ts";
import { metricsText } from "./metrics.ts";
import type { Age, Cell } from "./table.ts";
import { containerCells, labelsText, selectorText } from "./text.ts";

export const WORKLOAD_CELLS = {
  ReplicaSet: ({ spec, status }: ReplicaSet) => [
    spec.replicas ?? 0,
    status?.replicas ?? 0,
    status?.readyReplicas ?? 0,
    ...containerCells(spec.template?.spec.containers),
    selectorText(spec.selector) || "<none>",
  ],
  ReplicationController: ({ spec, status }: Partial<ReplicationController>) => [
    spec?.replicas ?? 0,
    status?.replicas ?? 0,
    status?.readyReplicas ?? 0,
    ...containerCells(spec?.template?.spec.containers),
    labelsText(spec?.selector),
  ],
  Deployment: ({ spec, status }: Deployment) => [
    `${status?.readyReplicas ?? 0}/${spec.replicas ?? 0}`,
    status?.updatedReplicas ?? 0,
    status?.availableReplicas ?? 0,
    ...containerCells(spec.template.spec.containers),
    selectorText(spec.selector),
  ],
  StatefulSet: ({ spec, status }: StatefulSet) => [
    `${status?.readyReplicas ?? 0}/${spec.replicas ?? 0}`,
    ...containerCells(spec.template.spec.containers),
  ],
  DaemonSet: ({ spec, status }: DaemonSet) => [
    status?.desiredNumberScheduled ?? 0,
    status?.currentNumberScheduled ?? 0,
    status?.numberReady ?? 0,
    status?.updatedNumberScheduled ?? 0,
    status?.numberAvailable ?? 0,
    selectorText({ matchLabels: spec.template.spec.nodeSelector ?? {} }) || "<none>",
    ...containerCells(spec.template.spec.containers),
    selectorText(spec.selector) || "<none>",
  ],
  Job: jobCells,
  CronJob: ({ spec, status }: CronJob, age: Age) => [
    spec.schedule,
    spec.timeZone ?? "<none>",
    spec.suspend === undefined ? "<unset>" : spec.suspend ? "True" : "False",
    status?.active?.length ?? 0,
    status?.lastScheduleTime === undefined ? "<none>" : age(status.lastScheduleTime),
    ...containerCells(spec.jobTemplate.spec.template.spec.containers),
    selectorText(spec.jobTemplate.spec.selector) || "<none>",
  ],
  ControllerRevision(revision: ControllerRevision) {
    const owner = controllerOf(revision);
    const { group } = parseApiVersion(owner?.apiVersion ?? "");
    const controller = owner === null ? "<none>" : `${owner.kind.toLowerCase()}${group && `.${group}`}/${owner.name}`;
    return [controller, revision.revision];
  },
  PodDisruptionBudget: ({ spec, status }: PodDisruptionBudget) => [
    String(spec.minAvailable ?? "N/A"),
    String(spec.maxUnavailable ?? "N/A"),
    status?.disruptionsAllowed ?? 0,
  ],
  HorizontalPodAutoscaler: (scaler: HorizontalPodAutoscaler) => [
    `${scaler.spec.scaleTargetRef.kind}/${scaler.spec.scaleTargetRef.name}`,
    metricsText(scaler),
    String(scaler.spec.minReplicas ?? "<unset>"),
    scaler.spec.maxReplicas,
    scaler.status?.currentReplicas ?? 0,
  ],
};

function jobCells(job: Job, age: Age): readonly Cell[] {
  const { spec, status = {} } = job;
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
    stateOf(job),
    `${succeeded}/${wanted}`,
    duration,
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
