/** Classifies and builds the pods of a Job (kubernetes pkg/controller/job/job_controller.go, tracking_utils.go). */
import type { ApiRequest } from "../../machinery/api.ts";
import { patchRequest } from "../../machinery/client/requests.ts";
import type {
  Container,
  Job,
  Json,
  Pod,
  PodSpec,
  PodTemplateSpec,
  StringMap,
  Uid,
} from "../../machinery/kinds/index.ts";
import { hasFinalizer, isDeleting } from "../../machinery/meta.ts";
import { JOB_INDEX_VARIABLE, JOB_TRACKING_FINALIZER as TRACKING } from "../../machinery/well-known.ts";
import { byActivity } from "../replicaset/deletion-order.ts";
import { podFromTemplate } from "../shared/pod-control.ts";
import { INDEX_ANNOTATION, indexOf, isIndexed } from "./indexes.ts";

export { TRACKING };

/** The maximum length of a generateName prefix (apiserver/pkg/storage/names/generate.go, MaxGeneratedNameLength). */
const GENERATED_NAME_MAX = 58;

export function isTracked(pod: Pod): boolean {
  return hasFinalizer(pod, TRACKING);
}

export function uidOf(pod: Pod): Uid {
  return pod.metadata.uid ?? "";
}

export function onlyReplacesFailed(job: Job): boolean {
  return job.spec.podReplacementPolicy === "Failed";
}

/**
 * Whether a Job counts a pod as failed (isPodFailed). A terminating pod that has not succeeded counts too, because it
 * would otherwise be replaced again and again. That does not apply to a Job that replaces only failed pods.
 */
export function isPodFailed(pod: Pod, job: Job): boolean {
  if (pod.status?.phase === "Failed") return true;
  if (onlyReplacesFailed(job)) return false;
  return isDeleting(pod) && pod.status?.phase !== "Succeeded";
}

export function isPodSucceeded(pod: Pod): boolean {
  return pod.status?.phase === "Succeeded";
}

export interface Finished {
  readonly succeeded: readonly Pod[];
  readonly failed: readonly Pod[];
}

/**
 * Returns the finished pods that the Job has not counted yet (getNewFinishedPods). A pod is already counted if it has
 * no tracking finalizer, or if this controller has removed the finalizer, even though the cache still shows it.
 */
export function newlyFinished(job: Job, pods: readonly Pod[], removed: readonly Uid[]): Finished {
  const uncounted = job.status?.uncountedTerminatedPods ?? {};
  const fresh = pods.filter((pod) => {
    const uid = uidOf(pod);
    if (!isTracked(pod) || removed.includes(uid)) return false;
    if (uncounted.succeeded?.includes(uid) === true) return false;
    return !isIndexed(job) || indexOf(job, pod) !== null;
  });
  const unlisted = fresh.filter((pod) => uncounted.failed?.includes(uidOf(pod)) !== true);
  return {
    // A pod that was recorded as failed, and has succeeded since, is a success too (job-counts-a-pod-as-both).
    succeeded: fresh.filter(isPodSucceeded),
    failed: unlisted.filter((pod) => isPodFailed(pod, job)),
  };
}

/**
 * The active pods to delete because of their index: all but the most active one of each index, and those without a
 * valid index (appendDuplicatedIndexPodsForRemoval).
 */
export function duplicateIndexes(job: Job, active: readonly Pod[]): readonly Pod[] {
  const last = new Map<number, Pod>();
  const order = byActivity(active);
  for (const pod of order) {
    const index = indexOf(job, pod);
    if (index !== null) last.set(index, pod);
  }
  const staying = new Set(last.values());
  return order.filter((pod) => !staying.has(pod));
}

/**
 * Returns the generateName prefix for the pod of a completion index. A long Job name is truncated so that the index is
 * preserved (podGenerateNameWithIndex).
 */
function generateNameOf(job: string, index: number): string {
  const suffix = `-${index}-`;
  return job.slice(0, GENERATED_NAME_MAX - suffix.length) + suffix;
}

/**
 * Builds a new pod for a Job. Its tracking finalizer keeps the pod from being removed until the Job has counted it.
 *
 * @param notes extra annotations for a pod with a completion index
 */
export function jobPod(job: Job, index: number | null, notes: StringMap = {}): Pod {
  const { template } = job.spec;
  const { annotations, labels, finalizers = [] } = template.metadata ?? {};
  const metadata: PodTemplateSpec["metadata"] = {
    ...template.metadata,
    finalizers: finalizers.includes(TRACKING) ? finalizers : [...finalizers, TRACKING],
    ...(index === null
      ? {}
      : {
          annotations: { ...annotations, [INDEX_ANNOTATION]: `${index}`, ...notes },
          labels: { ...labels, [INDEX_ANNOTATION]: `${index}` },
        }),
  };
  const pod = podFromTemplate({ ...template, metadata }, job);
  if (index === null) return pod;
  return {
    ...pod,
    metadata: { ...pod.metadata, generateName: generateNameOf(job.metadata.name, index) },
    spec: { ...withIndexVariable(pod.spec), hostname: `${job.metadata.name}-${index}` },
  };
}

/** Gives each container the variable with its pod's index, unless it has one (addCompletionIndexEnvVariables). */
function withIndexVariable(spec: PodSpec): PodSpec {
  const fieldRef = { fieldPath: `metadata.labels['${INDEX_ANNOTATION}']` };
  const completed = (container: Container): Container =>
    container.env?.some((one) => (one as StringMap)["name"] === JOB_INDEX_VARIABLE)
      ? container
      : { ...container, env: [...(container.env ?? []), { name: JOB_INDEX_VARIABLE, valueFrom: { fieldRef } }] };
  const { containers, initContainers } = spec;
  const init = initContainers && { initContainers: initContainers.map(completed) };
  return { ...spec, containers: containers.map(completed), ...init };
}

export function untrackRequest(pod: Pod): ApiRequest {
  const patch: Json = { metadata: { uid: uidOf(pod), "$deleteFromPrimitiveList/finalizers": [TRACKING] } };
  return patchRequest("pods", pod.metadata.namespace ?? "", pod.metadata.name, patch, { type: "strategic" });
}

/**
 * Whether the container restarts in a Job's pods have reached its backoff limit. Restarts count only with the restart
 * policy OnFailure (pastBackoffLimitOnFailure).
 */
export function isPastRestarts(job: Job, pods: readonly Pod[]): boolean {
  if (job.spec.template.spec.restartPolicy !== "OnFailure") return false;
  const limit = job.spec.backoffLimit ?? 6;
  let restarts = 0;
  for (const { status } of pods) {
    if (status?.phase !== "Running" && status?.phase !== "Pending") continue;
    for (const one of [...(status.initContainerStatuses ?? []), ...(status.containerStatuses ?? [])])
      restarts += one.restartCount;
  }
  return limit === 0 ? restarts > 0 : restarts >= limit;
}
