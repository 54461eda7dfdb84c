/** Small inputs for the controllers of CronJobs, of the time to live of Jobs, and of disruption budgets. */
import type { Job } from "../../../../models/machinery/kinds/index.ts";
import { SCHEDULED_AT_ANNOTATION } from "../../../../models/machinery/well-known.ts";
import { merged, weighted } from "../../../engine/generators/arbitrary.ts";
import { fc } from "../../../engine/harness/suite/fast-check.ts";
import type { ManifestSpec } from "../../cluster/scenario/schema.ts";
import { stubUid } from "../../cluster/system/stub-api.ts";
import { listOf, mixture } from "../shared/draws.ts";
import { objectRef, refOf } from "../shared/episode.ts";
import { limit } from "../shared/features/batch/budgets.ts";
import { deleting, patching, reporting } from "../shared/features/lifecycle/actions.ts";
import { overlay } from "../shared/overlay.ts";
import { manifest } from "../shared/workloads.ts";
import { anyOf, type Change, changing } from "./changes.ts";
import { ago, type Component, controlledBy, ofKind, oneOf, withProbability } from "./component.ts";
import { jobCondition, jobOf } from "./jobs.ts";
import { BEING_DELETED, LABELS, ownerMetadata, podChange, replicaSet, somePods, TEMPLATE } from "./pods.ts";
import { withRefusals } from "./refusals.ts";

/** Returns the status of a Job that has started, and has got to this stage some seconds ago. */
function jobStatusOf(stage: string, startedAge: number, age: number): object {
  const succeeding = jobCondition("SuccessCriteriaMet", "CompletionsReached", startedAge);
  const failing = jobCondition("FailureTarget", "BackoffLimitExceeded", startedAge);
  const rest = {
    succeeding: { conditions: [succeeding] },
    failing: { conditions: [failing] },
    complete: { conditions: [succeeding, jobCondition("Complete", succeeding.reason, age)], completionTime: ago(age) },
    failed: { conditions: [failing, jobCondition("Failed", failing.reason, age)] },
  }[stage];
  return { startTime: ago(startedAge), ...rest };
}

const jobStage = weighted([4, "running"], [1, "succeeding"], [1, "failing"], [5, "complete"], [4, "failed"]);
const jobMetadata = withProbability(0.1, oneOf(BEING_DELETED));

const ttlChange = anyOf(
  ...[0, 300].map((ttlSecondsAfterFinished) =>
    patching(objectRef("jobs", "default", "web-1"), { spec: { ttlSecondsAfterFinished } }),
  ),
);

const expiringJobs = listOf(
  fc.tuple(jobStage, fc.constantFrom(0, 20, 30, 40), fc.constantFrom(null, 0, 19, 30, 31, 300), jobMetadata),
  1,
  2,
).map((jobs) =>
  jobs.map(([stage, age, ttlSecondsAfterFinished, metadata], i) =>
    jobOf(`web-${i + 1}`, { metadata, spec: { ttlSecondsAfterFinished }, status: jobStatusOf(stage, 100, age) }),
  ),
);

/** Jobs that have not finished, or whose time to live is just over or not yet. */
export const TTL_AFTER_FINISHED: Component = {
  weight: 1,
  subject: ofKind("Job"),
  durationMs: 8100,
  inputs: changing(expiringJobs, [ttlChange]),
};

/** The start of a run, Thursday, 1 January 2026, at midnight, in minutes since the Unix epoch. */
const START_MINUTE = 29_453_760;

/** Schedules that are due at the start of a run, were due minutes or hours before it, or have irregular intervals. */
const SCHEDULES = [
  "* * * * *",
  "*/2 * * * *",
  "@hourly",
  "59 * * * *",
  "3-58/5 * * * *",
  "1,2,55-57 * * * *",
  "* 22 * * *",
  "* * * * wed",
  "57 23 31 dec *",
  "* * 15 * wed",
  "* * * feb *",
];

/** Generates a schedule. An interval has no starting deadline, because of the finding cron-interval-with-a-deadline. */
const timing = mixture(
  [
    5,
    merged(
      fc.record({ schedule: fc.constantFrom(...SCHEDULES) }),
      withProbability(0.4, fc.record({ startingDeadlineSeconds: fc.constantFrom(10, 59, 61, 150, 4000) })),
    ),
  ],
  [1, fc.record({ schedule: fc.constantFrom("@every 70s", "@every 2m", "@every 1h") })],
);

const cronSpec = merged(
  timing,
  fc.record({
    concurrencyPolicy: fc.constantFrom("Allow", "Forbid", "Replace"),
    suspend: weighted([8, false], [1, true]),
  }),
  withProbability(0.6, fc.record({ successfulJobsHistoryLimit: fc.nat(2), failedJobsHistoryLimit: fc.nat(2) })),
);

const cronRun = fc.record({
  stage: jobStage,
  /** The seconds by which the Job started late, so that the order of starts may differ from that of the names. */
  delay: weighted<number | null>([5, 0], [2, 100], [1, null]),
  /** Whether the CronJob's status lists the Job. Null if it does so just while the Job runs. */
  isListed: weighted([5, null], [2, true], [1, false]),
  ownership: weighted([14, "own"], [1, "gone"], [1, "replaced"], [1, "orphaned"]),
  metadata: jobMetadata,
});

/** Lets the first running Job fail. */
const jobFailing: Change = (objects) => {
  const job = (objects as unknown as readonly Job[]).find(
    ({ kind, status }) => kind === "Job" && status?.startTime && !status.conditions,
  );
  return job ? reporting(refOf(job), { ...jobStatusOf("failed", 0, 0), ...job.status }) : null;
};

const cronChange = anyOf(
  ...[{ suspend: false }, { schedule: "* * * * *" }, { successfulJobsHistoryLimit: 0 }].map((spec) =>
    patching(objectRef("cronjobs", "default", "web"), { spec }),
  ),
  deleting(objectRef("jobs", "default", "web-*"), { propagation: "Background" }),
);

const cronObjects = fc
  .record({
    spec: cronSpec,
    metadata: ownerMetadata,
    /** The minutes since the last run, or since the creation if there was none. */
    idleMinutes: fc.constantFrom(0, 1, 1, 2, 3, 4, 7, 30, 130),
    /** By how many runs `lastScheduleTime` lags behind the Jobs, as it does if a status write has failed. */
    lag: weighted([5, 0], [1, 1]),
    runs: listOf(cronRun, 0, 5),
    lastSuccess: withProbability(0.4, oneOf({ lastSuccessfulTime: ago(30) }, { lastSuccessfulTime: ago(9000) })),
  })
  .map(({ spec, metadata, idleMinutes, lag, runs, lastSuccess }) => {
    const nameOf = (run: number) => `web-${START_MINUTE - idleMinutes - run}`;
    const ageOf = (run: number) => 60 * (idleMinutes + run);
    const jobs = runs.flatMap(({ stage, delay, ownership, metadata }, run) => {
      const started = Math.max(0, ageOf(run) - (delay ?? 0));
      const own = {
        ...metadata,
        annotations: { [SCHEDULED_AT_ANNOTATION]: ago(ageOf(run)) },
        ...(ownership === "own" && controlledBy("CronJob", "web", "batch/v1")),
        ...(ownership === "replaced" && { uid: `successor-${run}` }),
      };
      const status =
        delay === null && stage === "running" ? {} : jobStatusOf(stage, started, Math.max(0, started - 20));
      return ownership === "gone" ? [] : [jobOf(nameOf(run), { metadata: own, status })];
    });
    const active = runs.flatMap(({ stage, isListed }, run) => {
      const name = nameOf(run);
      const uid = stubUid("Job", name);
      const isActive = isListed ?? (stage !== "complete" && stage !== "failed");
      return isActive && run >= lag ? [{ apiVersion: "batch/v1", kind: "Job", namespace: "default", name, uid }] : [];
    });
    const jobTemplate = { metadata: { labels: LABELS, annotations: { note: "a" } }, spec: jobOf("", {})["spec"] };
    const cronJob = manifest("batch/v1", "CronJob", "", "web", {
      metadata: { creationTimestamp: ago(ageOf(runs.length) + 10), ...metadata },
      spec: { ...spec, jobTemplate },
      status: runs.length > lag ? { active, lastScheduleTime: ago(ageOf(lag)), ...lastSuccess } : {},
    });
    return [cronJob, ...jobs];
  });

/** A CronJob that may have missed runs, and whose Jobs may have finished, be gone, or be missing from its status. */
export const CRON_JOB: Component = {
  subject: ofKind("CronJob"),
  durationMs: 8100,
  inputs: withRefusals(changing(cronObjects, [fc.constant(jobFailing), cronChange]), "jobs.batch"),
};

/** Generates the owner of a pod under a budget: a workload that {@link workloadsOf} returns, another one, or none. */
const budgetedOwner = weighted<object>(
  [12, controlledBy("ReplicaSet", "web-1")],
  [6, controlledBy("ReplicaSet", "web-2")],
  [5, controlledBy("ReplicaSet", "lone")],
  [5, controlledBy("StatefulSet", "web")],
  [3, {}],
  [1, controlledBy("Job", "web", "batch/v1")],
  [1, { ownerReferences: [{ ...controlledBy("ReplicaSet", "lone").ownerReferences[0], uid: "earlier" }] }],
  [2, { labels: { app: "other" } }],
  [1, { namespace: "other" }],
);

/** Generates the condition DisruptionTarget, which was set before or after the 120 s in which it becomes stale. */
const disruptionTarget = fc
  .tuple(
    weighted([5, "True"], [1, "False"]),
    fc.constantFrom("EvictionByEvictionAPI", "PreemptionByScheduler", "TerminationByKubelet"),
    fc.constantFrom(10, 115, 121),
  )
  .map(([status, reason, age]) => ({
    status: { conditions: [{ type: "DisruptionTarget", status, reason, lastTransitionTime: ago(age) }] },
  }));

/** Returns a Deployment with two ReplicaSets, a ReplicaSet without an owner, and a StatefulSet, with these sizes. */
function workloadsOf([deployment, set, stateful]: readonly number[]): readonly ManifestSpec[] {
  const metadata = controlledBy("Deployment", "web");
  const pods = { selector: { matchLabels: LABELS }, template: TEMPLATE };
  const workload = (kind: string, replicas = 0) =>
    manifest("apps/v1", kind, "", "web", { spec: { replicas, ...pods } });
  return [
    workload("Deployment", deployment),
    replicaSet("web-1", 2, { metadata }),
    replicaSet("web-2", 1, { metadata }),
    replicaSet("lone", set!),
    workload("StatefulSet", stateful),
  ];
}

const budgetChange = anyOf(
  ...[
    { minAvailable: 1, maxUnavailable: null },
    { minAvailable: null, maxUnavailable: "50%" },
    { selector: { matchLabels: { app: "other" } } },
  ].map((spec) => patching(objectRef("poddisruptionbudgets", "default", "web"), { spec })),
);

const budgetObjects = fc
  .record({
    limit,
    selector: weighted<object | null>([12, { matchLabels: LABELS }], [2, {}], [1, null]),
    pods: somePods("web", 6, merged(fc.record({ metadata: budgetedOwner }), withProbability(0.15, disruptionTarget))),
    sizes: listOf(fc.nat(5), 3),
    /** The position of a workload that is gone. */
    gone: weighted([16, -1], [1, 0], [1, 1], [1, 4]),
    /** The pods whose eviction was granted, each with the seconds since then. An entry expires after 120 s. */
    evictions: fc.option(listOf(fc.tuple(fc.integer({ min: 1, max: 5 }), fc.constantFrom(10, 115, 121)), 0, 2)),
  })
  .map(({ limit, selector, pods, sizes, gone, evictions }) => {
    const status = evictions && {
      observedGeneration: 1,
      expectedPods: 3,
      desiredHealthy: 1,
      currentHealthy: 2,
      disruptionsAllowed: 1,
      disruptedPods: Object.fromEntries(evictions.map(([pod, age]) => [`web-${pod}`, ago(age)])),
    };
    const budget = { apiVersion: "policy/v1", kind: "PodDisruptionBudget", metadata: { name: "web" } };
    const workloads = workloadsOf(sizes).filter((_, i) => i !== gone);
    return [overlay(budget, { spec: { ...limit, selector }, status }), ...workloads, ...pods];
  });

/** A disruption budget over the pods of several workloads, with evictions that it has granted a while ago. */
export const DISRUPTION: Component = {
  subject: ofKind("PodDisruptionBudget"),
  durationMs: 8100,
  inputs: changing(budgetObjects, [podChange, budgetChange]),
};
