/** Evaluates a Job's podFailurePolicy for a failed pod (kubernetes pkg/controller/job/pod_failure_policy.go). */
import type { ContainerStatus, Job, Pod, PodFailurePolicyRule } from "../../machinery/kinds/index.ts";
import { isPodFailed } from "./pods.ts";

type ExitCodes = NonNullable<PodFailurePolicyRule["onExitCodes"]>;

/**
 * Returns the action of the first podFailurePolicy rule that matches a failed pod, with an explanation. Returns null if
 * no rule matches, in which case the failure counts as usual.
 */
function ruleFor({ spec }: Job, pod: Pod): { readonly action: string; readonly why: string } | null {
  const { namespace, name } = pod.metadata;
  for (const [index, { action, onExitCodes, onPodConditions = [] }] of (spec.podFailurePolicy?.rules ?? []).entries()) {
    const matching = `matching ${action} rule at index ${index}`;
    if (onExitCodes !== undefined) {
      const ended = failedContainer(pod, onExitCodes);
      if (ended === undefined) continue;
      const code = ended.state?.terminated?.exitCode;
      return {
        action,
        why: `Container ${ended.name} for pod ${namespace}/${name} failed with exit code ${code} ${matching}`,
      };
    }
    const met = pod.status?.conditions?.find((condition) =>
      onPodConditions.some(({ type, status = "True" }) => condition.type === type && condition.status === status),
    );
    if (met !== undefined) return { action, why: `Pod ${namespace}/${name} has condition ${met.type} ${matching}` };
  }
  return null;
}

/** The first container that has ended with one of the exit codes. Init containers come last (matchOnExitCodes). */
function failedContainer({ status }: Pod, { containerName, operator, values }: ExitCodes): ContainerStatus | undefined {
  return [...(status?.containerStatuses ?? []), ...(status?.initContainerStatuses ?? [])].find(({ name, state }) => {
    const code = state?.terminated?.exitCode ?? 0;
    if (code === 0 || (containerName !== undefined && containerName !== name)) return false;
    return values.includes(code) === (operator === "In");
  });
}

/** Returns the action of the first podFailurePolicy rule that matches a failed pod, or null if none does. */
export function actionFor(job: Job, pod: Pod): string | null {
  return job.spec.podFailurePolicy === undefined ? null : (ruleFor(job, pod)?.action ?? null);
}

/** Whether the failure of a pod counts against the backoff limit. */
export function countsFailure(job: Job, pod: Pod): boolean {
  return actionFor(job, pod) !== "Ignore";
}

/**
 * Returns the failure message if some failed pod matches a FailJob rule, which fails the whole Job. Otherwise returns
 * null (getFailJobMessage).
 */
export function fatalFailure(job: Job, pods: readonly Pod[]): string | null {
  if (job.spec.podFailurePolicy === undefined) return null;
  for (const pod of pods) {
    const rule = isPodFailed(pod, job) ? ruleFor(job, pod) : null;
    if (rule?.action === "FailJob") return rule.why;
  }
  return null;
}
