import { note } from "../../../../../../models/controllers/job/notes.ts";
import { JOB_CONTROLLER_NAME } from "../../../../../../models/machinery/well-known.ts";
import { mostly, weighted } from "../../../../../engine/generators/arbitrary.ts";
import { type Arbitrary, fc } from "../../../../../engine/harness/suite/fast-check.ts";
import type { ManifestSpec } from "../../../../cluster/scenario/schema.ts";
import type { WorkloadPlan } from "../../../../cluster/scenario/workload-plan.ts";
import { listOf } from "../../draws.ts";
import { episodeStart, firstPodOf, kubectl, objectRef, session, workloadRef } from "../../episode.ts";
import { delayedWatchEvents } from "../../episodes/watch-delays.ts";
import { IMAGES, manifest, manifestsOf } from "../../workloads.ts";
import {
  controllerSettings,
  type FeatureContext,
  type FeatureTable,
  setting,
  type WorkloadFeature,
} from "../feature.ts";
import { jobRef, pauseMs, specChanges, suspensions, whileJobsRun } from "./changes.ts";
import { anyRule, withTimeouts } from "./disturbances.ts";
import { JOB_FAULT_FEATURES } from "./job-faults.ts";

const JOBS = ["Job", "CronJob"] as const;

const int = (min: number, max: number) => fc.integer({ min, max });

/** Generates the behaviour of a program that exits quickly. Most of these fail, because most other Jobs succeed. */
const quickProgram = weighted<ManifestSpec & { readonly image: string }>(
  [1, { image: "batch-quick:v1", exitsAfterMs: 500 }],
  [2, { image: "batch-exit-42:v1", exitsAfterMs: 1500, exitCode: 42 }],
  [3, { image: "batch-exit-1:v1", exitsAfterMs: 300, exitCode: 1 }],
);

/** Programs that succeed by themselves but take time to stop, so that deletions give one Job mixed outcomes. */
const slowProgram = weighted<ManifestSpec & { readonly image: string }>(
  [3, { image: "batch-fragile:v1", exitsAfterMs: 6000, stopsAfterMs: 2500, stopsWithError: true }],
  [1, { image: "batch-graceful:v1", exitsAfterMs: 6000, stopsAfterMs: 1500 }],
  [1, { image: "batch-stubborn:v1", exitsAfterMs: 8000, ignoresSigterm: true }],
);

const OVERRUNNING = { image: "batch-overrunning:v1", exitsAfterMs: 30_000 };

/**
 * Job controller settings with a pod backoff that is long enough to observe. A shorter one would be over before the
 * controller has noticed the failure.
 */
const VISIBLE_BACKOFF = controllerSettings({ job: { podBackoffUs: 2_500_000, podBackoffMaxUs: 7_000_000 } });

/** A deadline for a Job that ignores failures, which could otherwise retry forever. */
const LAST_RESORT = { activeDeadlineSeconds: 18 };

/** Features of Jobs, and of the Jobs of CronJobs. */
export const JOB_FEATURES: FeatureTable = {
  // Pods go while they are counted, or right after that. The Job has more to do then.
  finishedPodsDeleted: {
    kinds: JOBS,
    weight: 1.5,
    forWorkload: (plan) =>
      fc.tuple(listOf(anyRule(note.finalizerRemoved, note.folded), 2, 4), session).map(([starts, session]) => ({
        job: plan.kind === "Job" ? { completions: 2, parallelism: 1 } : {},
        workload: starts.map((start) => kubectl.delete(0, session, firstPodOf(plan), start)),
      })),
  },
  jobPrograms: {
    kinds: JOBS,
    weight: 3,
    groups: ["image"],
    forWorkload: () =>
      fc.tuple(quickProgram, int(2, 3), weighted([4, false], [1, true])).map(([program, backoffLimit, isInit]) => ({
        ...(isInit
          ? { pod: { initContainers: [{ name: "fetch", image: program.image }] } }
          : { container: { image: program.image } }),
        job: "exitCode" in program ? { backoffLimit } : {},
        system: { images: [program], ...VISIBLE_BACKOFF },
      })),
  },
  // Restarts of containers then count against the backoff limit.
  jobRestartsInPlace: {
    kinds: JOBS,
    weight: 0.6,
    groups: ["restartPolicy"],
    forWorkload: () => fc.constant({ pod: { restartPolicy: "OnFailure" } }),
  },
  // The policy for replacements matters only while a pod terminates.
  interruptedPods: {
    kinds: JOBS,
    weight: 3,
    groups: ["image"],
    forWorkload(plan, context) {
      const deletions = podDeletions(plan, context, plan.kind === "Job" ? int(3500, 6500) : int(7000, 16_000));
      return fc.tuple(slowProgram, deletions, mostly(true)).map(([program, workload, waits]) => ({
        container: { image: program.image },
        pod: { terminationGracePeriodSeconds: 3 },
        job: { completions: 2, parallelism: 2, ...(waits && { podReplacementPolicy: "Failed" }) },
        system: { images: [program], ...VISIBLE_BACKOFF },
        workload,
      }));
    },
  },
  backoffLimit: changingField(0.8, fc.record({ backoffLimit: int(0, 3) }), 1),
  jobDeadline: changingField(1, fc.record({ activeDeadlineSeconds: fc.constantFrom(0, 1, 2, 3, 4, 5, 7, 10, 15) }), 1),
  // Nothing happens to its pods, so only the deadline can wake the controller.
  overrunningJob: {
    kinds: JOBS,
    groups: ["image"],
    forWorkload: () =>
      int(2, 8).map((activeDeadlineSeconds) => ({
        job: { activeDeadlineSeconds },
        container: { image: OVERRUNNING.image },
        system: { images: [OVERRUNNING] },
      })),
  },
  jobSuspension: {
    kinds: JOBS,
    weight: 1.3,
    forWorkload: (plan, context) =>
      fc
        .constantFrom(false, false, true)
        .chain((suspend) => withChanges(plan, context, fc.constant({ suspend }), suspensions(suspend))),
  },
  parallelism: {
    kinds: JOBS,
    weight: 1.3,
    forWorkload(plan, context) {
      const parallelism = fc.record({ parallelism: fc.constantFrom(0, 1, 1, 2, 3, 4, 5) });
      return withChanges(plan, context, fc.record({ parallelism: int(1, 5) }), listOf(parallelism, 1, 3));
    },
  },
  jobShrinks: {
    kinds: ["Job"],
    groups: ["image", "completions", "restartPolicy"],
    weight: 1.5,
    forWorkload: shrinking,
  },
  indexInterrupted: { kinds: ["Job"], groups: ["image", "completions"], weight: 1.5, forWorkload: interruptedIndex },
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
      return withChanges(plan, context, indexedSpec, listOf(resized, 0, 2));
    },
  },
  indexLimits: {
    kinds: JOBS,
    weight: 2.5,
    groups: ["completions", "restartPolicy"],
    forWorkload: () =>
      fc
        .tuple(
          indexedSpec,
          fc.constantFrom(0, 1, 1, 2),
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
    weight: 1.3,
    groups: ["restartPolicy"],
    forWorkload: () => failurePolicy().map((job) => ({ job, pod: { restartPolicy: "Never" } })),
  },
  podReplacementPolicy: {
    kinds: JOBS,
    weight: 0.7,
    forWorkload: () => fc.constant({ job: { podReplacementPolicy: "Failed" } }),
  },
  timeToLive: changingField(1.2, fc.record({ ttlSecondsAfterFinished: fc.constantFrom(0, 1, 3, 6, 10) }), 2),
  managedBy: {
    kinds: JOBS,
    weight: 0.25,
    forWorkload: () => setting("job", "managedBy", JOB_CONTROLLER_NAME, "example.com/queue"),
  },
  manualSelector: {
    kinds: ["Job"],
    weight: 0.7,
    forWorkload: manualSelector,
  },
  jobPodsDisrupted: {
    kinds: JOBS,
    weight: 1.3,
    forWorkload: (plan, context) =>
      podDeletions(plan, context, whileJobsRun(context)).map((workload) => ({ workload })),
  },
  jobDeletedBeforeItsSync: { kinds: ["Job"], weight: 0.7, forWorkload: deletedBeforeItsSync },
  jobPodsRefused: { kinds: JOBS, weight: 0.8, forWorkload: podsRefused },
  ...JOB_FAULT_FEATURES,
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

/**
 * Generates fields for a Job's initial spec from `job`, and operations that later patch the spec with each of `changes`
 * in turn.
 */
function withChanges(
  plan: WorkloadPlan,
  context: FeatureContext,
  job: Arbitrary<ManifestSpec>,
  changes: Arbitrary<readonly ManifestSpec[]>,
) {
  return fc.record({ job, workload: specChanges(context, jobRef(plan), changes) });
}

/** Returns a feature that sets a field of a Job's spec, and later draws it again up to `changesMax` times. */
function changingField(weight: number, field: Arbitrary<ManifestSpec>, changesMax: number): WorkloadFeature {
  const changes = listOf(field, 0, changesMax);
  return { kinds: JOBS, weight, forWorkload: (plan, context) => withChanges(plan, context, field, changes) };
}

/**
 * A work queue Job raises its parallelism in two steps, and then lowers it one pod at a time. The pods differ in age,
 * readiness and restarts, so that it matters which one is deleted.
 */
function shrinking(plan: WorkloadPlan, context: FeatureContext) {
  const image = weighted([3, OVERRUNNING.image], [1, IMAGES.flaky], [1, IMAGES.slow]);
  const sidecar = { initContainers: [{ name: "proxy", image: IMAGES.flaky, restartPolicy: "Always" }] };
  const pod = weighted<ManifestSpec>([3, {}], [1, sidecar]);
  const changes = fc
    .tuple(int(1500, 6000), int(2000, 4000), fc.constantFrom(20, 300, 1100, 2500, 4000), session)
    .map(([fromMs, growsMs, everyMs, session]) =>
      [2, 4, 3, 2, 1].map((parallelism, i) => {
        const atMs = i === 0 ? fromMs : fromMs + growsMs + (i - 1) * everyMs;
        return kubectl.patch(Math.min(atMs, context.chaosMs), session, workloadRef(plan), { spec: { parallelism } });
      }),
    );
  const steps = withTimeouts(context, ["delete pods", "patch pods"], changes);
  return fc.tuple(image, pod, fc.boolean(), steps).map(([image, pod, isProbed, steps]) => ({
    ...steps,
    job: {
      completions: null,
      parallelism: 1,
      backoffLimit: 20,
      activeDeadlineSeconds: Math.ceil(context.chaosMs / 1000),
    },
    pod: { ...pod, restartPolicy: "OnFailure" },
    container: { image, ...(isProbed && { readinessProbe: { httpGet: { path: "/", port: 80 }, periodSeconds: 2 } }) },
    system: { images: [OVERRUNNING] },
  }));
}

/**
 * An indexed Job gets room for another pod while one is terminating. Its pod replacement policy decides whether that
 * pod's index is free.
 */
function interruptedIndex(plan: WorkloadPlan, context: FeatureContext) {
  const { name, namespace } = plan;
  return fc
    .tuple(slowProgram, int(3000, 5500), int(0, 1), mostly(true), session)
    .map(([program, atMs, index, waits, session]) => ({
      container: { image: program.image },
      pod: { terminationGracePeriodSeconds: 3 },
      job: {
        completionMode: "Indexed",
        completions: 3,
        parallelism: 2,
        ...(waits && { podReplacementPolicy: "Failed" }),
      },
      system: { images: [program] },
      workload: [
        kubectl.delete(Math.min(atMs, context.chaosMs), session, objectRef("pods", namespace, `${name}-${index}-*`)),
        kubectl.patch(Math.min(atMs, context.chaosMs), session, workloadRef(plan), { spec: { parallelism: 3 } }),
      ],
    }));
}

/** Deletes any pod of the Job, and then perhaps others, or those of certain indexes. */
function podDeletions({ name, namespace }: WorkloadPlan, { chaosMs }: FeatureContext, startMs: Arbitrary<number>) {
  return fc
    .tuple(startMs, pauseMs, session, listOf(fc.constantFrom("", "", "0-", "1-"), 0, 3))
    .map(([fromMs, everyMs, session, indexes]) =>
      ["", ...indexes].map((index, i) => {
        const atMs = Math.min(fromMs + i * everyMs, chaosMs);
        return kubectl.delete(atMs, session, objectRef("pods", namespace, `${name}-${index}*`));
      }),
    );
}

/**
 * Creates an extra Job, deletes one of its pods, and then deletes the Job while the controller is still batching that
 * pod's changes. In most cases the Job's events are delayed, so the controller learns of its deletion only after the
 * pod has stopped.
 */
function deletedBeforeItsSync(original: WorkloadPlan, context: FeatureContext) {
  const plan = { ...original, name: `brief-${original.name}` };
  const propagation = fc.constantFrom("Background", "Background", "Background", "Foreground", "Orphan");
  return fc
    .tuple(episodeStart(context), int(1100, 2500), int(100, 900), propagation, session, mostly(true))
    .map(([atMs, podMs, jobMs, propagation, session, isLate]) => ({
      faults: isLate ? delayedWatchEvents(context.cast, "jobs", { atMs: atMs + podMs }, 3500) : [],
      workload: [
        kubectl.apply(atMs, session, manifestsOf(plan)),
        kubectl.delete(atMs + podMs, session, firstPodOf(plan)),
        kubectl.delete(atMs + podMs + jobMs, session, workloadRef(plan), { propagation }),
      ],
    }));
}

/**
 * For some seconds, a quota rejects some of the pod creations in a sync of the Job. The quota's scope covers only pods
 * with a deadline.
 */
function podsRefused({ name, namespace }: WorkloadPlan, context: FeatureContext) {
  const quota = objectRef("resourcequotas", namespace, `pods-of-${name}`);
  const quotaOf = (pods: string) =>
    manifest("v1", "ResourceQuota", namespace, quota.name, { spec: { hard: { pods }, scopes: ["Terminating"] } });
  return fc.tuple(int(0, 2), whileJobsRun(context), session).map(([pods, atMs, session]) => ({
    pod: { activeDeadlineSeconds: 3000 },
    objects: [quotaOf(`${pods}`)],
    workload: [kubectl.delete(atMs, session, quota)],
  }));
}

/**
 * Generates a rule for a Job's success policy. All of these rules are valid if the Job has at least three completions.
 */
const successRule = fc.constantFrom<ManifestSpec[]>(
  { succeededCount: 1 },
  { succeededCount: 2 },
  { succeededIndexes: "0" },
  { succeededIndexes: "0,2" },
  { succeededIndexes: "1-2" },
  { succeededIndexes: "0-2", succeededCount: 2 },
  { succeededIndexes: "1,2", succeededCount: 1 },
);

/** Generates the fields of an Indexed Job, which may have a success policy. */
export const indexedSpec: Arbitrary<ManifestSpec> = fc
  .tuple(int(1, 5), int(1, 4), fc.option(listOf(successRule, 1, 2), { freq: 2 }))
  .map(([completions, parallelism, rules]) => ({
    completionMode: "Indexed",
    completions,
    parallelism,
    ...(rules !== null && completions >= 3 && { successPolicy: { rules } }),
  }));

/**
 * Generates the matching part of a pod failure policy rule: pod conditions or exit codes. Programs exit with 1 or 42,
 * with 143 after SIGTERM, and with 137 when they are killed.
 */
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

/** Generates a pod failure policy. Its rules may also take these actions. */
export function failurePolicy(...moreActions: string[]): Arbitrary<ManifestSpec> {
  const action = fc.constantFrom("Ignore", "Count", "FailJob", ...moreActions);
  const rule = fc.tuple(action, failureCause).map(([action, cause]) => ({ action, ...cause }));
  return listOf(rule, 1, 3).map((rules) => ({
    podFailurePolicy: { rules },
    ...(rules.some(({ action }) => action === "Ignore") && LAST_RESORT),
  }));
}

/** With a selector of its own, a Job releases pods that lose a label, and adopts those of its predecessor. */
function manualSelector(plan: WorkloadPlan, context: FeatureContext) {
  const labels = { "example.com/job": plan.name };
  const patch = { job: { manualSelector: true, selector: { matchLabels: labels } }, podMetadata: { labels } };
  return fc.tuple(whileJobsRun(context), session, fc.boolean()).map(([atMs, session, releases]) => ({
    ...patch,
    workload: releases
      ? [kubectl.label(atMs, session, firstPodOf(plan), { "example.com/job": "none" })]
      : [
          kubectl.delete(atMs, session, workloadRef(plan), { wait: true, propagation: "Orphan" }),
          kubectl.apply(atMs, session, manifestsOf({ ...plan, patches: [patch] })),
        ],
  }));
}
