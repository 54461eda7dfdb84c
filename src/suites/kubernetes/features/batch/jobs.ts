import { JOB_CONTROLLER_NAME } from "../../../../../models/machinery/well-known.ts";
import type { ManifestSpec } from "../../../../cluster/scenario/schema.ts";
import type { WorkloadPlan } from "../../../../cluster/scenario/workload-plan.ts";
import { type Arbitrary, fc } from "../../../../harness/fast-check.ts";
import { kubectl, objectRef, session, workloadRef } from "../../episode.ts";
import { PERTURBATION_KINDS, perturbationOf } from "../../episodes/perturbed-changes.ts";
import { manifestsOf } from "../../workloads.ts";
import { controllerSettings, type FeatureContext, type FeatureTable } from "../feature.ts";
import { pauseMs, specChanges, suspensions, upTo, whileJobsRun } from "./changes.ts";

const JOBS = ["Job", "CronJob"] as const;

const int = (min: number, max: number) => fc.integer({ min, max });

/** Programs that end differently by themselves and when they are stopped, so that one Job has mixed outcomes. */
const PROGRAMS = [
  { image: "batch-quick:v1", exitsAfterMs: 500 },
  { image: "batch-fragile:v1", exitsAfterMs: 6000, stopsAfterMs: 2500, stopsWithError: true },
  { image: "batch-graceful:v1", exitsAfterMs: 6000, stopsAfterMs: 1500 },
  { image: "batch-stubborn:v1", exitsAfterMs: 8000, ignoresSigterm: true },
  { image: "batch-exit-42:v1", exitsAfterMs: 1500, exitCode: 42 },
  { image: "batch-exit-1:v1", exitsAfterMs: 300, exitCode: 1 },
] as const;

const OVERRUNNING = { image: "batch-overrunning:v1", exitsAfterMs: 30_000 };

const JOB_CONTROLLER = {
  process: "managerLeader",
  writes: ["create pods", "create pods", "patch pods", "delete pods", "update jobs/status", "create jobs"],
  watches: ["pods", "pods", "jobs"],
};

/** A Job that ignores failures may retry for ever, so it needs a deadline. */
const LAST_RESORT = { activeDeadlineSeconds: 25 };

/** Features of Jobs, and of the Jobs of CronJobs. */
export const JOB_FEATURES: FeatureTable = {
  jobPrograms: {
    kinds: JOBS,
    weight: 3,
    groups: ["image"],
    forWorkload: () =>
      fc.tuple(fc.constantFrom(...PROGRAMS), int(1, 3)).map(([program, backoffLimit]) => ({
        container: { image: program.image },
        job: "exitCode" in program ? { backoffLimit } : {},
        system: { images: [program] },
      })),
  },
  backoffLimit: {
    kinds: JOBS,
    weight: 1.5,
    forWorkload: (plan, context) =>
      withChanges(
        plan,
        context,
        fc.record({ backoffLimit: int(0, 3) }),
        upTo(1, fc.record({ backoffLimit: int(0, 3) })),
      ),
  },
  jobDeadline: {
    kinds: JOBS,
    weight: 2,
    forWorkload(plan, context) {
      const deadline = fc.record({ activeDeadlineSeconds: fc.constantFrom(0, 1, 3, 4, 5, 6, 7, 10, 15) });
      return withChanges(plan, context, deadline, upTo(1, deadline));
    },
  },
  // Nothing happens to its pods, so only the deadline can wake the controller.
  overrunningJob: {
    kinds: JOBS,
    weight: 2,
    groups: ["image"],
    forWorkload: () =>
      int(3, 10).map((activeDeadlineSeconds) => ({
        job: { activeDeadlineSeconds },
        container: { image: OVERRUNNING.image },
        system: { images: [OVERRUNNING] },
      })),
  },
  jobSuspension: {
    kinds: JOBS,
    weight: 2,
    forWorkload: (plan, context) =>
      fc
        .constantFrom(false, false, true)
        .chain((suspend) => withChanges(plan, context, fc.constant({ suspend }), suspensions(suspend))),
  },
  parallelism: {
    kinds: JOBS,
    weight: 2,
    forWorkload(plan, context) {
      const parallelism = fc.record({ parallelism: fc.constantFrom(0, 1, 1, 2, 3, 4, 5) });
      return withChanges(plan, context, fc.record({ parallelism: int(1, 5) }), upTo(3, parallelism, 1));
    },
  },
  workQueue: {
    kinds: JOBS,
    groups: ["completions"],
    forWorkload: () => int(1, 3).map((parallelism) => ({ job: { completions: null, parallelism } })),
  },
  nothingToDo: {
    kinds: JOBS,
    weight: 0.2,
    groups: ["completions"],
    forWorkload: () => fc.constant({ job: { completions: 0 } }),
  },
  indexes: {
    kinds: JOBS,
    weight: 2,
    groups: ["completions"],
    forWorkload(plan, context) {
      const resized = int(0, 5).map((count) => ({ completions: count, parallelism: count }));
      return withChanges(plan, context, indexedSpec, upTo(2, resized));
    },
  },
  indexLimits: {
    kinds: JOBS,
    weight: 2,
    groups: ["completions", "restartPolicy"],
    forWorkload: () =>
      fc
        .tuple(
          indexedSpec,
          int(0, 2),
          fc.constantFrom(null, null, 0, 1),
          fc.option(failurePolicy("FailIndex"), { freq: 2 }),
        )
        .map(([spec, backoffLimitPerIndex, maxFailedIndexes, policy]) => ({
          job: { ...spec, backoffLimit: null, backoffLimitPerIndex, maxFailedIndexes, ...policy },
          pod: { restartPolicy: "Never" },
        })),
  },
  podFailurePolicy: {
    kinds: JOBS,
    weight: 2,
    groups: ["restartPolicy"],
    forWorkload: () => failurePolicy().map((job) => ({ job, pod: { restartPolicy: "Never" } })),
  },
  podReplacementPolicy: {
    kinds: JOBS,
    weight: 1.5,
    forWorkload: () => fc.constant({ job: { podReplacementPolicy: "Failed" } }),
  },
  timeToLive: {
    kinds: JOBS,
    weight: 1.5,
    forWorkload(plan, context) {
      const ttl = fc.record({ ttlSecondsAfterFinished: fc.constantFrom(0, 1, 3, 6, 10) });
      return withChanges(plan, context, ttl, upTo(2, ttl));
    },
  },
  managedBy: {
    kinds: JOBS,
    weight: 0.4,
    forWorkload: () =>
      fc.constantFrom(JOB_CONTROLLER_NAME, "example.com/queue").map((managedBy) => ({ job: { managedBy } })),
  },
  manualSelector: {
    kinds: ["Job"],
    weight: 0.7,
    forWorkload: manualSelector,
  },
  jobPodsDisrupted: {
    kinds: JOBS,
    weight: 3,
    forWorkload: ({ name, namespace }, context) =>
      fc
        .tuple(whileJobsRun(context), pauseMs, session, upTo(4, fc.constantFrom("", "", "", "0-", "1-"), 1))
        .map(([fromMs, everyMs, session, indexes]) => ({
          workload: indexes.map((index, i) => {
            const atMs = Math.min(fromMs + i * everyMs, context.chaosMs);
            return kubectl.delete(atMs, session, objectRef("pods", namespace, `${name}-${index}*`));
          }),
        })),
  },
  // Most Jobs work only at the start of a run, where other faults seldom meet them.
  jobsDisturbed: {
    weight: 3,
    forCluster(context) {
      if (!context.plans.some(({ kind }) => kind === "Job" || kind === "CronJob")) return null;
      const one = int(0, Math.min(6000, context.chaosMs)).chain((atMs) =>
        perturbationOf(JOB_CONTROLLER, atMs, context, PERTURBATION_KINDS),
      );
      return upTo(2, one, 1).map((faults) => ({ faults: faults.flat() }));
    },
  },
  jobSettings: {
    forCluster: () =>
      fc
        .record(
          {
            burst: int(1, 2),
            maxUncountedPods: int(1, 2),
            batchUs: fc.constantFrom(100_000, 2_000_000),
            podBackoffUs: fc.constantFrom(2_000_000, 3_000_000),
            podBackoffMaxUs: fc.constant(5_000_000),
          },
          { requiredKeys: [] },
        )
        .map((job) => ({ system: controllerSettings({ job }) })),
  },
};

/** A part of a Job's spec, and later changes of it. For a CronJob, these go to its oldest Job. */
function withChanges(
  { kind, name, namespace }: WorkloadPlan,
  context: FeatureContext,
  job: Arbitrary<ManifestSpec>,
  changes: Arbitrary<readonly ManifestSpec[]>,
) {
  const object = objectRef("jobs", namespace, kind === "Job" ? name : `${name}-*`);
  return fc.record({ job, workload: specChanges(context, object, changes) });
}

/** The rules are valid from three completions on. */
const successRule = fc.constantFrom<ManifestSpec[]>(
  { succeededCount: 1 },
  { succeededCount: 2 },
  { succeededIndexes: "0" },
  { succeededIndexes: "0,2" },
  { succeededIndexes: "1-2" },
  { succeededIndexes: "0-2", succeededCount: 2 },
  { succeededIndexes: "1,2", succeededCount: 1 },
);

const indexedSpec: Arbitrary<ManifestSpec> = fc
  .tuple(int(1, 5), int(1, 4), fc.option(upTo(2, successRule, 1), { freq: 2 }))
  .map(([completions, parallelism, rules]) => ({
    completionMode: "Indexed",
    completions,
    parallelism,
    ...(rules !== null && completions >= 3 && { successPolicy: { rules } }),
  }));

/** Programs end with 1 or 42, with 143 after SIGTERM, and with 137 when they are killed. */
const failureCause = fc.constantFrom<ManifestSpec[]>(
  { onPodConditions: [{ type: "DisruptionTarget", status: "True" }] },
  {
    onPodConditions: [
      { type: "Ready", status: "True" },
      { type: "ContainersReady", status: "False" },
    ],
  },
  { onExitCodes: { operator: "In", values: [1, 42] } },
  { onExitCodes: { operator: "In", values: [137, 143], containerName: "main" } },
  { onExitCodes: { operator: "NotIn", values: [42] } },
  { onExitCodes: { operator: "NotIn", values: [1], containerName: "main" } },
);

function failurePolicy(...moreActions: string[]): Arbitrary<ManifestSpec> {
  const action = fc.constantFrom("Ignore", "Count", "FailJob", ...moreActions);
  const rule = fc.tuple(action, failureCause).map(([action, cause]) => ({ action, ...cause }));
  return upTo(3, rule, 1).map((rules) => ({
    podFailurePolicy: { rules },
    ...(rules.some(({ action }) => action === "Ignore") && LAST_RESORT),
  }));
}

/** With a selector of its own, a Job releases pods that lose a label, and adopts those of its predecessor. */
function manualSelector(plan: WorkloadPlan, context: FeatureContext) {
  const { name, namespace } = plan;
  const labels = { "example.com/job": name };
  const patch = { job: { manualSelector: true, selector: { matchLabels: labels } }, podMetadata: { labels } };
  const pod = objectRef("pods", namespace, `${name}-*`);
  return fc.tuple(whileJobsRun(context), session, fc.boolean()).map(([atMs, session, releases]) => ({
    ...patch,
    workload: releases
      ? [kubectl.label(atMs, session, pod, { "example.com/job": "none" })]
      : [
          { ...kubectl.delete(atMs, session, workloadRef(plan), { wait: true }), propagation: "Orphan" as const },
          kubectl.apply(atMs, session, manifestsOf({ ...plan, patches: [patch] })),
        ],
  }));
}
