/**
 * Derives facts from a Job and its pods, following the documentation of batch/v1 JobSpec and the concept page "Jobs".
 */
import type { Micros } from "../../../models/kernel/index.ts";
import type { Job, Pod, PodFailurePolicyRule, Uid } from "../../../models/machinery/kinds/index.ts";
import {
  INDEX_FAILURES_ANNOTATION,
  JOB_CONTROLLER_NAME,
  JOB_INDEX_ANNOTATION,
  JOB_TRACKING_FINALIZER,
} from "../../../models/machinery/well-known.ts";
import { containerStatusesOf } from "../../cluster/containers.ts";
import {
  conditionOf,
  isActive,
  isDeleting,
  isTerminal,
  isTrue,
  microsOf,
  phaseOf,
  uidOf,
} from "../../cluster/objects.ts";

/** The condition that announces that a Job will succeed or fail, before its pods have stopped. */
export interface Ending {
  readonly type: "SuccessCriteriaMet" | "FailureTarget";
  readonly reason: string;
}

export class JobFacts {
  readonly job: Job;
  readonly pods: readonly Pod[];
  readonly active: readonly Pod[];
  readonly terminating: readonly Pod[];
  /** Pods that still have to be recorded in the status when they finish. */
  readonly unrecorded: readonly Pod[];
  readonly newSuccesses: readonly Pod[];
  /** The pods that have newly failed, including those whose failure the pod failure policy ignores. */
  readonly newFailures: readonly Pod[];
  readonly completedIndexes: ReadonlySet<number>;
  readonly failedIndexes: ReadonlySet<number>;
  readonly succeeded: number;
  readonly failed: number;

  /** @param released pods whose finalizer the controller knows to be removed, whatever its cache shows */
  constructor(job: Job, pods: readonly Pod[], released: ReadonlySet<Uid>) {
    this.job = job;
    this.pods = pods;
    this.active = pods.filter(isActive);
    this.terminating = pods.filter((pod) => isDeleting(pod) && !isTerminal(pod));
    const tracked = pods.filter((pod) => isTracked(pod) && (!this.isIndexed || this.indexOf(pod) !== null));
    this.unrecorded = tracked.filter((pod) => !released.has(uidOf(pod)) && !isListed(job, pod));
    this.newSuccesses = this.unrecorded.filter(hasSucceeded);
    this.newFailures = this.unrecorded.filter((pod) => this.hasFailed(pod));
    this.completedIndexes = this.#indexes(job.status?.completedIndexes, tracked.filter(hasSucceeded));
    const fatal = tracked.filter((pod) => this.#failsIndex(pod));
    this.failedIndexes = this.#indexes(job.status?.failedIndexes, fatal);
    this.succeeded = this.isIndexed ? this.completedIndexes.size : totalOf(job, "succeeded") + this.newSuccesses.length;
    this.failed = totalOf(job, "failed") + this.newFailures.filter((pod) => this.counts(pod)).length;
  }

  get isIndexed(): boolean {
    return this.job.spec.completionMode === "Indexed";
  }

  get limitsEachIndex(): boolean {
    return this.job.spec.backoffLimitPerIndex !== undefined;
  }

  /** Whether the Job replaces a pod that is being deleted only after that pod has terminated. */
  get waitsForTerminating(): boolean {
    return this.job.spec.podReplacementPolicy === "Failed";
  }

  /** How many pods should be active, unless the Job is suspended or ends. */
  get wanted(): number {
    const { completions, parallelism = 1 } = this.job.spec;
    if (completions !== undefined) return Math.min(parallelism, Math.max(0, completions - this.succeeded));
    return this.succeeded === 0 ? parallelism : this.active.length;
  }

  get missing(): number {
    return this.wanted - this.active.length - (this.waitsForTerminating ? this.terminating.length : 0);
  }

  get hasEnoughSuccesses(): boolean {
    return this.succeeded >= (this.job.spec.completions ?? 1);
  }

  /**
   * The completion indexes for which an indexed Job should create pods next: the lowest ones that have not finished and
   * have no pod, at most one for each missing pod.
   */
  get nextIndexes(): readonly number[] {
    const holders = [...this.active, ...(this.waitsForTerminating ? this.terminating : [])];
    const held = new Set(holders.map((pod) => this.indexOf(pod)));
    const next: number[] = [];
    for (let index = 0; index < (this.job.spec.completions ?? 0) && next.length < this.missing; index++)
      if (!held.has(index) && !this.#hasEnded(index)) next.push(index);
    return next;
  }

  /** Returns a pod's completion index, or null if the Job is not indexed or has no such index. */
  indexOf(pod: Pod): number | null {
    const index = numberIn(pod, JOB_INDEX_ANNOTATION, -1);
    return this.isIndexed && index >= 0 && index < (this.job.spec.completions ?? 0) ? index : null;
  }

  hasFailed(pod: Pod): boolean {
    return phaseOf(pod) === "Failed" || (!this.waitsForTerminating && isDeleting(pod) && !hasSucceeded(pod));
  }

  /**
   * Whether a pod's failure counts against the Job's backoff limits, which it does unless the pod failure policy
   * ignores it.
   */
  counts(pod: Pod): boolean {
    return this.#actionFor(pod) !== "Ignore";
  }

  /** Returns the failed pods of a completion index from which the index's next pod may inherit its failure count. */
  predecessorsOf(index: number | null): readonly Pod[] {
    if (!this.limitsEachIndex || index === null || this.#hasEnded(index)) return [];
    const ofIndex = this.pods.filter((pod) => this.indexOf(pod) === index);
    return ofIndex.some(isActive) ? [] : ofIndex.filter((pod) => isTracked(pod) && this.hasFailed(pod));
  }

  /**
   * Returns why the Job must stop its pods at this time, with the same precedence of reasons as in syncJob, or null if
   * it continues.
   */
  endingAt(wall: Micros): Ending | null {
    const announced = announcedEnding(this.job);
    if (announced !== null) return announced;
    const reason = this.#failureAt(wall);
    if (reason !== null) return { type: "FailureTarget", reason };
    return this.#meetsSuccessPolicy() ? { type: "SuccessCriteriaMet", reason: "SuccessPolicy" } : null;
  }

  #failureAt(wall: Micros): string | null {
    const { spec, status } = this.job;
    const { backoffLimit = 6, activeDeadlineSeconds = Infinity, maxFailedIndexes = Infinity, completions = 0 } = spec;
    if (this.pods.some((pod) => this.hasFailed(pod) && this.#actionFor(pod) === "FailJob")) return "PodFailurePolicy";
    if (this.failed > backoffLimit || this.#restarts() >= Math.max(1, backoffLimit)) return "BackoffLimitExceeded";
    const activeUs = status?.startTime === undefined ? 0 : wall - microsOf(status.startTime);
    if (spec.suspend !== true && activeUs >= activeDeadlineSeconds * 1_000_000) return "DeadlineExceeded";
    const failures = this.failedIndexes.size;
    if (failures > maxFailedIndexes) return "MaxFailedIndexesExceeded";
    return failures > 0 && failures + this.completedIndexes.size >= completions ? "FailedIndexes" : null;
  }

  #restarts(): number {
    if (this.job.spec.template.spec.restartPolicy !== "OnFailure") return 0;
    const running = this.pods.filter((pod) => ["Pending", "Running"].includes(phaseOf(pod)));
    return running.flatMap(containerStatusesOf).reduce((sum, { restartCount }) => sum + restartCount, 0);
  }

  #meetsSuccessPolicy(): boolean {
    const done = this.completedIndexes;
    return (this.job.spec.successPolicy?.rules ?? []).some(({ succeededIndexes, succeededCount = Infinity }) => {
      if (done.size === 0) return false;
      if (succeededIndexes === undefined) return done.size >= succeededCount;
      const named = [...this.#indexes(succeededIndexes, [])];
      const met = named.filter((index) => done.has(index)).length;
      return named.length > 0 && met >= Math.min(named.length, succeededCount);
    });
  }

  #actionFor(pod: Pod): PodFailurePolicyRule["action"] {
    return this.job.spec.podFailurePolicy?.rules?.find((rule) => matches(rule, pod))?.action ?? "Count";
  }

  #failsIndex(pod: Pod): boolean {
    if (!this.limitsEachIndex || !this.hasFailed(pod) || !this.counts(pod)) return false;
    const earlier = numberIn(pod, INDEX_FAILURES_ANNOTATION);
    return this.#actionFor(pod) === "FailIndex" || earlier >= this.job.spec.backoffLimitPerIndex!;
  }

  #hasEnded(index: number): boolean {
    return this.completedIndexes.has(index) || this.failedIndexes.has(index);
  }

  /** Returns the valid completion indexes that appear in a text such as `0,2-4` or belong to the given pods. */
  #indexes(text: string | undefined, pods: readonly Pod[]): ReadonlySet<number> {
    const named = indexesIn(text).filter((index) => index < (this.job.spec.completions ?? 0));
    return new Set([...named, ...pods.flatMap((pod) => this.indexOf(pod) ?? [])].sort((one, two) => one - two));
  }
}

function matches({ onExitCodes, onPodConditions = [] }: PodFailurePolicyRule, pod: Pod): boolean {
  if (onExitCodes === undefined)
    return onPodConditions.some(
      ({ type, status = "True" }) => conditionOf(pod.status?.conditions, type)?.status === status,
    );
  const { containerName, operator, values } = onExitCodes;
  return containerStatusesOf(pod)
    .filter(({ name }) => name === (containerName ?? name))
    .map(({ state }) => state?.terminated?.exitCode ?? 0)
    .some((code) => code !== 0 && (operator === "In" ? values.includes(code) : !values.includes(code)));
}

/** The indexes in a text such as `0,2-4`. */
export function indexesIn(text = ""): readonly number[] {
  return text.split(",").flatMap((part) => {
    if (part === "") return [];
    const [first = 0, last = first] = part.split("-").map(Number);
    return Array.from({ length: last - first + 1 }, (_, i) => first + i);
  });
}

/** The count in an annotation, or `fallback` if it is missing or malformed (job, parseInt32). */
export function numberIn(pod: Pod, annotation: string, fallback = 0): number {
  const text = pod.metadata.annotations?.[annotation] ?? "";
  return /^\+?\d+$/.test(text) && Number(text) < 2 ** 31 ? Number(text) : fallback;
}

/**
 * Returns the number of succeeded or failed pods in a Job's status, including those that are still listed in
 * `uncountedTerminatedPods`.
 */
export function totalOf({ status }: Job, outcome: "succeeded" | "failed"): number {
  return (status?.[outcome] ?? 0) + (status?.uncountedTerminatedPods?.[outcome]?.length ?? 0);
}

/** Whether a Job's status lists the pod in `uncountedTerminatedPods`. */
export function isListed(job: Job, pod: Pod): boolean {
  return uncountedIn(job).includes(uidOf(pod));
}

export function uncountedIn(job: Job | null | undefined): readonly string[] {
  const { succeeded = [], failed = [] } = job?.status?.uncountedTerminatedPods ?? {};
  return [...succeeded, ...failed];
}

export function isTracked(pod: Pod): boolean {
  return pod.metadata.finalizers?.includes(JOB_TRACKING_FINALIZER) === true;
}

export function hasSucceeded(pod: Pod): boolean {
  return phaseOf(pod) === "Succeeded";
}

export function announcedEnding({ status }: Job): Ending | null {
  const type = (["SuccessCriteriaMet", "FailureTarget"] as const).find((one) => isTrue(status?.conditions, one));
  return type === undefined ? null : { type, reason: conditionOf(status?.conditions, type)?.reason ?? "" };
}

/** The condition Complete or Failed of a Job that has finished. */
export function finalConditionOf({ status }: Job) {
  return status?.conditions?.find((one) => (one.type === "Complete" || one.type === "Failed") && one.status === "True");
}

export function isManagedElsewhere({ spec }: Job): boolean {
  return (spec.managedBy ?? JOB_CONTROLLER_NAME) !== JOB_CONTROLLER_NAME;
}
