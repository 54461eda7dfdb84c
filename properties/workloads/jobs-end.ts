import type { Micros } from "../../models/kernel/index.ts";
import type { CronJob, Job, Pod, Uid } from "../../models/machinery/kinds/index.ts";
import { JOB_TRACKING_FINALIZER } from "../../models/machinery/well-known.ts";
import type { ClusterProperty } from "../cluster/cluster-property.ts";
import type { ClusterLedger, Stored } from "../cluster/ledger.ts";
import { controllerOf, isActive, isDeleting, microsOf } from "../cluster/objects.ts";
import { programsOf } from "../cluster/programs.ts";
import { BEHIND_US } from "../exemptions/clocks.ts";
import { exemptionsOf } from "../exemptions/index.ts";
import type { Reason } from "../exemptions/reasons.ts";
import { finishTimeOf } from "./batch/job-backoff.ts";
import { hasSucceeded, isManagedElsewhere, isTracked } from "./batch/job-facts.ts";
import { podsOf, whyNotReady, withStuckPods } from "./converging.ts";
import { hasEnded } from "./job-counts-once.ts";

/**
 * The age up to which a Job of an active CronJob counts as new, and need not have finished. A CronJob starts new Jobs
 * all the time. This is longer than six failures take.
 */
const NEW_US: Micros = 20 * 60_000_000;

/**
 * How near a Job's `activeDeadlineSeconds` must be for the liveness check to wait for it. Such a Job must end, whatever
 * blocks its pods.
 */
const NEAR_US: Micros = 30_000_000;

/**
 * How long the Job controller may take to remove the tracking finalizer from a pod whose Job has finished or is gone.
 */
const KEPT_US: Micros = 10_000_000;

/**
 * Checks that a Job whose programs exit eventually completes or fails. Jobs that are suspended, have a parallelism of 0
 * or are managed by another controller need not end. A Job is exempt while it waits for a time that another clock has
 * put far into its manager's future: the end of its last failed pod, from which the backoff counts (backoff_utils.go),
 * or its start, from which the deadline counts. A correction of the manager's clock does not shorten that wait.
 */
export const jobsEnd: ClusterProperty = {
  id: "workloads/jobs-end",
  kind: "eventually",
  components: "cluster",
  summary: "A Job whose programs end completes or fails, and then none of its pods keeps the Job's finalizer.",
  source:
    'kubernetes concepts, Job: "A Job creates one or more Pods and will continue to retry execution of the Pods until a specified number of them successfully terminate"; kubernetes#78721, #125410, #109485',
  monitor(context) {
    const exemptions = exemptionsOf(context);
    const { ledger, lateTimers } = exemptions;
    const programs = programsOf(context);
    const createdAt = new Map<Uid, Micros>();
    ledger.on<Job>("jobs", ({ before, after, atUs }) => {
      const uid = (after ?? before)?.metadata.uid ?? "";
      if (after === null) createdAt.delete(uid);
      else if (before === null) createdAt.set(uid, atUs);
    });
    /**
     * For each Job UID, the latest finish time of a failed or deleted pod, from which the controller may count its
     * backoff. A skewed clock may have written this time far in the future.
     */
    const failedAt = new Map<Uid, Micros>();
    /** The pods that were stored after their Job had ended, as happens to a creation that has timed out. */
    const late = new Set<Uid>();
    ledger.on<Pod>("pods", ({ before, after: pod }) => {
      const job = before === null ? ledger.byUid(controllerOf(pod!)?.uid ?? "")?.object : undefined;
      if (job?.kind === "Job" && hasEnded(job as Job)) late.add(pod!.metadata.uid ?? "");
    });
    ledger.on<Pod>("pods", ({ after: pod }) => {
      if (pod === null || !isTracked(pod) || hasSucceeded(pod) || isActive(pod)) return;
      const uid = controllerOf(pod)?.uid ?? "";
      failedAt.set(uid, Math.max(failedAt.get(uid) ?? Number.NEGATIVE_INFINITY, finishTimeOf(pod)));
    });
    /** How far the wall clock of each controller manager is ahead of true time. */
    const managers = new Map<string, Micros>();
    const managersWall = () => context.now() + Math.min(...managers.values());
    const isAhead = (stored: Stored, at: Micros | undefined) =>
      at !== undefined && (at > managersWall() + BEHIND_US || lateTimers.isLate(stored, at));
    const mayWait = (stored: Stored) => {
      const { metadata, spec, status: { startTime } = {} } = stored.object as Job;
      if (isAhead(stored, failedAt.get(metadata.uid ?? ""))) return true;
      return needsDeadline(spec) && startTime !== undefined && isAhead(stored, microsOf(startTime));
    };
    const isNew = (job: Job) => {
      const owner = controllerOf(job);
      if (owner?.kind !== "CronJob" || (ledger.byUid(owner.uid)?.object as CronJob)?.spec.suspend === true)
        return false;
      return context.now() - (createdAt.get(job.metadata.uid ?? "") ?? 0) <= NEW_US;
    };
    const hasNearDeadline = (stored: Stored) => {
      const { spec, status: { startTime } = {} } = stored.object as Job;
      if (spec.activeDeadlineSeconds === undefined || startTime === undefined) return false;
      const deadline = microsOf(startTime) + spec.activeDeadlineSeconds * 1_000_000;
      return deadline <= managersWall() + NEAR_US && !isAhead(stored, microsOf(startTime));
    };
    const reasonOf = (stored: Stored): Reason | null => {
      const job = stored.object as Job;
      if (hasEnded(job) || isOnHold(job) || hasNearDeadline(stored)) return null;
      if (programs.neverEnds(job.spec.template.spec, job.spec.template.metadata ?? {})) return "endless";
      // An adopted pod has the programs of another template.
      const active = podsOf(ledger, job.metadata.uid ?? "").filter(({ object }) => isActive(object));
      const { spec: ofJob } = job.spec.template;
      if (active.some(({ object }) => programs.neverEnds(object.spec, object.metadata, ofJob))) return "endless";
      return exemptions.ofWorkload(stored) ?? (mayWait(stored) ? "clock" : null);
    };
    const mustEnd = (job: Job) => !isDeleting(job) && !isNew(job) && !isOnHold(job) && !hasEnded(job);
    return exemptions.with(
      ["jobs"],
      {
        concerns: { changes: ["slots"], messages: [], notes: [] },
        onStep({ id }, _before, { kind }, { wall }) {
          if (kind === "controllerManager") managers.set(id, wall - context.now());
        },
        mustRecover: () => withStuckPods(exemptions),
        pending() {
          const kept = keptFinalizer(ledger, context.now(), late);
          if (kept !== null) return kept;
          for (const stored of ledger.all<Job>("jobs").values()) {
            const { key, object: job } = stored;
            const { spec, status } = job;
            if (!mustEnd(job) || reasonOf(stored) !== null) continue;
            const pods = podsOf(ledger, job.metadata.uid ?? "");
            const counted = `Job ${key} has ${status?.succeeded ?? 0} of ${spec.completions ?? 1} completions, ${status?.failed ?? 0} failures and ${pods.length} pods`;
            return pods.length === 0 ? counted : `${counted}: ${whyNotReady(pods[0]!)}`;
          }
          return null;
        },
      },
      // A stuck Job stays pending, but is named if its next pod would be exempt; see `watchConvergence`.
      (stored) => reasonOf(stored) ?? (mustEnd(stored.object as Job) ? exemptions.ofTemplate(stored) : null),
    );
  },
};

/** Whether the spec tells the controller to run no pods. */
function isOnHold(job: Job): boolean {
  return job.spec.suspend === true || job.spec.parallelism === 0 || isManagedElsewhere(job);
}

/** Whether only its deadline may be able to end a Job, because it ignores failures. */
function needsDeadline({ activeDeadlineSeconds, podFailurePolicy }: Job["spec"]): boolean {
  const { rules = [] } = podFailurePolicy ?? {};
  return activeDeadlineSeconds !== undefined && rules.some(({ action }) => action === "Ignore");
}

/**
 * Describes a pod that keeps the tracking finalizer although its Job has finished or is gone, or returns null if there
 * is none. The real controller leaves the finalizer on a late pod until that pod or its Job is deleted.
 */
function keptFinalizer(ledger: ClusterLedger, now: Micros, late: ReadonlySet<Uid>): string | null {
  for (const { key, object: pod, atUs } of ledger.all<Pod>("pods").values()) {
    const owner = controllerOf(pod);
    if (owner?.kind !== "Job" || !(pod.metadata.finalizers ?? []).includes(JOB_TRACKING_FINALIZER)) continue;
    const job = ledger.byUid(owner.uid)?.object as Job | undefined;
    if (job !== undefined && late.has(pod.metadata.uid ?? "") && !isDeleting(pod)) continue;
    if ((job === undefined || hasEnded(job)) && now - atUs > KEPT_US)
      return `pod ${key} still has the finalizer ${JOB_TRACKING_FINALIZER}, but Job ${owner.name} ${job === undefined ? "is gone" : "has ended"}`;
  }
  return null;
}
