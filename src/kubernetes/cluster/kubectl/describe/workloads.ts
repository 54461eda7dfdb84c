import type {
  DaemonSet,
  Deployment,
  Job,
  KubeObject,
  LabelSelector,
  Pod,
  ReplicaSet,
  StatefulSet,
} from "../../../../../models/machinery/kinds/index.ts";
import { controllerOf, isControlledBy } from "../../../../../models/machinery/meta.ts";
import { REVISION_ANNOTATION } from "../../../../../models/machinery/well-known.ts";
import { selectorText } from "../../http/tables/index.ts";
import type { KubectlContext } from "../types.ts";
import { describeTemplate } from "./pod.ts";
import { DescribeWriter, dateText } from "./sheet.ts";

function describeWorkload(object: KubeObject, selector: LabelSelector | undefined): DescribeWriter {
  const { metadata } = object;
  const sheet = new DescribeWriter();
  sheet.field("Name", metadata.name);
  sheet.field("Namespace", metadata.namespace);
  sheet.field("CreationTimestamp", dateText(metadata.creationTimestamp));
  sheet.field("Selector", selectorText(selector) || "<none>");
  sheet.labels("Labels", metadata.labels);
  sheet.annotations(metadata.annotations);
  const owner = controllerOf(object);
  if (owner !== null) sheet.field("Controlled By", `${owner.kind}/${owner.name}`);
  return sheet;
}

function podsStatus(sheet: DescribeWriter, object: KubeObject, view: KubectlContext): void {
  const phases = view
    .objects<Pod>("pods")
    .filter((pod) => isControlledBy(pod, object))
    .map(({ status }) => status?.phase);
  const count = (phase: string) => phases.filter((one) => one === phase).length;
  const [running, waiting, succeeded, failed] = ["Running", "Pending", "Succeeded", "Failed"].map(count);
  sheet.field("Pods Status", `${running} Running / ${waiting} Waiting / ${succeeded} Succeeded / ${failed} Failed`);
}

export function describeDeployment(deployment: Deployment, view: KubectlContext): DescribeWriter {
  const { spec, status } = deployment;
  const sheet = describeWorkload(deployment, spec.selector);
  const { updatedReplicas = 0, replicas = 0, availableReplicas = 0, unavailableReplicas = 0 } = status ?? {};
  sheet.field(
    "Replicas",
    `${spec.replicas ?? 0} desired | ${updatedReplicas} updated | ${replicas} total | ${availableReplicas} available | ${unavailableReplicas} unavailable`,
  );
  sheet.field("StrategyType", spec.strategy?.type);
  sheet.field("MinReadySeconds", spec.minReadySeconds ?? 0);
  const { maxUnavailable, maxSurge } = spec.strategy?.rollingUpdate ?? {};
  if (maxUnavailable !== undefined)
    sheet.field("RollingUpdateStrategy", `${maxUnavailable} max unavailable, ${maxSurge} max surge`);
  describeTemplate(sheet, spec.template);
  sheet.conditions(status?.conditions);
  const sets = view
    .objects<ReplicaSet>("replicasets")
    .filter((set) => isControlledBy(set, deployment) && (set.spec.replicas ?? 0) + (set.status?.replicas ?? 0) > 0)
    .toSorted((a, b) => revisionOf(b) - revisionOf(a));
  const text = (some: readonly ReplicaSet[]) =>
    some
      .map((set) => `${set.metadata.name} (${set.status?.replicas ?? 0}/${set.spec.replicas ?? 0} replicas created)`)
      .join(", ") || "<none>";
  sheet.field("OldReplicaSets", text(sets.slice(1)));
  sheet.field("NewReplicaSet", text(sets.slice(0, 1)));
  return sheet;
}

export function revisionOf({ metadata }: KubeObject): number {
  return Number(metadata.annotations?.[REVISION_ANNOTATION] ?? 0);
}

export function describeReplicaSet(set: ReplicaSet, view: KubectlContext): DescribeWriter {
  const { spec, status } = set;
  const sheet = describeWorkload(set, spec.selector);
  sheet.field("Replicas", `${status?.replicas ?? 0} current / ${spec.replicas ?? 0} desired`);
  podsStatus(sheet, set, view);
  if (spec.template !== undefined) describeTemplate(sheet, spec.template);
  sheet.conditions(status?.conditions);
  return sheet;
}

export function describeStatefulSet(set: StatefulSet, view: KubectlContext): DescribeWriter {
  const { spec, status } = set;
  const sheet = describeWorkload(set, spec.selector);
  sheet.field("Replicas", `${spec.replicas ?? 0} desired | ${status?.replicas ?? 0} total`);
  sheet.field("Update Strategy", spec.updateStrategy?.type);
  podsStatus(sheet, set, view);
  describeTemplate(sheet, spec.template);
  return sheet;
}

export function describeDaemonSet(set: DaemonSet, view: KubectlContext): DescribeWriter {
  const { spec, status } = set;
  const sheet = describeWorkload(set, spec.selector);
  sheet.line(`Desired Number of Nodes Scheduled: ${status?.desiredNumberScheduled ?? 0}`);
  sheet.line(`Current Number of Nodes Scheduled: ${status?.currentNumberScheduled ?? 0}`);
  sheet.line(`Number of Nodes Scheduled with Up-to-date Pods: ${status?.updatedNumberScheduled ?? 0}`);
  sheet.line(`Number of Nodes Scheduled with Available Pods: ${status?.numberAvailable ?? 0}`);
  sheet.line(`Number of Nodes Misscheduled: ${status?.numberMisscheduled ?? 0}`);
  podsStatus(sheet, set, view);
  describeTemplate(sheet, spec.template);
  return sheet;
}

export function describeJob(job: Job): DescribeWriter {
  const { spec, status = {} } = job;
  const sheet = describeWorkload(job, spec.selector);
  sheet.some("Parallelism", spec.parallelism);
  sheet.field("Completions", spec.completions ?? "<unset>");
  sheet.some("Suspend", spec.suspend);
  sheet.some("Backoff Limit", spec.backoffLimit);
  if (status.startTime !== undefined) sheet.field("Start Time", dateText(status.startTime));
  if (status.completionTime !== undefined) sheet.field("Completed At", dateText(status.completionTime));
  const { active = 0, ready = 0, succeeded = 0, failed = 0 } = status;
  sheet.field("Pods Statuses", `${active} Active (${ready} Ready) / ${succeeded} Succeeded / ${failed} Failed`);
  describeTemplate(sheet, spec.template);
  return sheet;
}
