/** The small worlds of Jobs, CronJobs and disruption budgets. */
import { isConditionTrue } from "../../../../../models/machinery/conditions.ts";
import type { CronJob, Job, Pod, PodDisruptionBudget } from "../../../../../models/machinery/kinds/index.ts";
import { isDeleting } from "../../../../../models/machinery/meta.ts";
import { isPodReady } from "../../../../../models/machinery/pods.ts";
import { wallOf } from "../../../../../models/machinery/time.ts";
import type { Objects, WorldSpec } from "../types.ts";
import {
  COLLECTOR,
  create,
  DELETE_POD,
  deletion,
  edit,
  FAIL_POD,
  FIRST_POD,
  FOREGROUND,
  LABELS,
  manifest,
  patch,
  pod,
  podSpec,
  RELABEL_POD,
  remove,
  replacement,
  UNREADY_POD,
} from "./objects.ts";

const JOB_TEMPLATE = { metadata: { labels: LABELS }, spec: podSpec({ restartPolicy: "Never" }, "job:v1") };

/** The template of pods that run until they are deleted. */
const ENDLESS = { ...JOB_TEMPLATE, spec: podSpec({ restartPolicy: "Never" }, "endless:v1") };

function jobWith(spec: object = {}, metadata: object = {}) {
  return manifest("batch/v1", "Job", "web", { spec: { template: JOB_TEMPLATE, ...spec } }, metadata);
}

const job = jobWith();
const indexed = { completionMode: "Indexed", completions: 1, backoffLimitPerIndex: 1 };
const selecting = jobWith({ manualSelector: true, selector: { matchLabels: LABELS }, template: ENDLESS });
const namespace = manifest("v1", "Namespace", "team");

/** Without a delay for batches of events, time passes only for backoffs, and fewer states differ in their timestamps. */
const SETTINGS = { job: { batchUs: 0 } };

const JOB = {
  controllers: ["job", COLLECTOR],
  settings: SETTINGS,
  invariant: miscounted,
  properties: ["workloads/jobs-end", "workloads/deleted-objects-go", "workloads/statuses-are-valid"],
  related: [
    "workloads/batch/failed-syncs-are-retried",
    "workloads/batch/jobs-act-in-time",
    "workloads/job-counts-once",
  ],
};

/** Only an edit makes a pod fail, so a Job has at most one failure to count. */
function miscounted(objects: Objects): string | null {
  const wrong = objects<Job>("jobs").find(({ status }) => (status?.failed ?? 0) > 1);
  return wrong === undefined ? null : `Job ${wrong.metadata.name} has counted a pod twice`;
}

function cronJobWith(spec: object) {
  return manifest("batch/v1", "CronJob", "web", {
    spec: { jobTemplate: { spec: { template: JOB_TEMPLATE } }, ...spec },
  });
}

const cronJob = cronJobWith({ schedule: "* * * * *" });
const MINUTE_US = 60_000_000;

/** A CronJob that is due every minute has run in the last minute before its controller went idle, and counts no lost Job as active. */
function lateCronJob(objects: Objects, { wall }: { readonly wall: number }): string | null {
  for (const { metadata, spec, status } of objects<CronJob>("cronjobs")) {
    const gone = status?.active?.find(({ uid }) => !objects("jobs").some((one) => one.metadata.uid === uid));
    if (gone !== undefined) return `CronJob ${metadata.name} counts Job ${gone.name} as active, which is gone`;
    const last = wallOf(status?.lastScheduleTime ?? metadata.creationTimestamp!);
    if (spec.suspend !== true && wall - last >= MINUTE_US) return `CronJob ${metadata.name} has missed a run`;
  }
  return null;
}

const budget = manifest("policy/v1", "PodDisruptionBudget", "web", {
  spec: { minAvailable: 1, selector: { matchLabels: LABELS } },
});

function wrongBudget(objects: Objects): string | null {
  const isHealthy = (one: Pod) => one.metadata.labels?.["app"] === LABELS.app && isPodReady(one) && !isDeleting(one);
  const healthy = objects<Pod>("pods").filter(isHealthy).length;
  for (const { spec, status } of objects<PodDisruptionBudget>("poddisruptionbudgets")) {
    const allowed = Math.max(0, healthy - Number(spec.minAvailable));
    if ((status?.currentHealthy ?? 0) !== healthy || (status?.disruptionsAllowed ?? 0) !== allowed)
      return `the budget should have ${healthy} healthy pods and allow ${allowed} disruptions`;
  }
  return null;
}

export const BATCH_WORLDS: readonly WorldSpec[] = [
  {
    ...JOB,
    name: "job",
    first: [create(job)],
    edits: [
      DELETE_POD,
      FAIL_POD,
      edit(
        "deletes a pod and removes its finalizer",
        remove(FIRST_POD),
        patch(FIRST_POD, { metadata: { finalizers: null } }),
      ),
    ],
    lag: 3,
    searches: [
      { disturbances: 1, size: 10_000, findings: ["job-counts-a-gone-pod-again"] },
      {
        disturbances: 2,
        size: 2900,
        faults: ["relist"],
        findings: ["job-counts-a-gone-pod-again", "job-pod-first-seen-terminating", "job-pod-gone-before-it-was-seen"],
      },
    ],
  },
  {
    ...JOB,
    name: "job-suspension",
    first: [create(jobWith({ podReplacementPolicy: "Failed" }))],
    edits: [edit("suspends the Job", patch(job, { spec: { suspend: true } }))],
    faults: ["clockBack", "restart", "loseAnswer"],
    searches: [
      { disturbances: 1, size: 4900, findings: ["job-behind-a-clock", "suspended-job-cannot-finish"] },
      {
        disturbances: 2,
        size: 2400,
        faults: ["clockBack"],
        findings: ["job-behind-a-clock", "suspended-job-cannot-finish"],
      },
    ],
  },
  {
    ...JOB,
    name: "job-deletion",
    setup: [
      create(
        jobWith({ ...indexed, template: { ...JOB_TEMPLATE, spec: podSpec({ restartPolicy: "Never" }, "missing:v1") } }),
      ),
    ],
    first: [remove(FIRST_POD)],
    edits: [
      deletion(job, { propagationPolicy: "Background" }),
      edit("replaces the Job", remove(job, { propagationPolicy: "Background" }), create(jobWith({ suspend: true }))),
    ],
    searches: [
      { disturbances: 1, size: 6000, findings: ["job-counts-a-gone-pod-again", "kubernetes-131917"] },
      {
        disturbances: 2,
        size: 19_000,
        faults: ["relist", "fail"],
        findings: [
          "deleted-job-leaves-a-finalizer",
          "job-replaced-during-a-relist",
          "kubernetes-131917",
          "owner-replaced-during-a-relist",
        ],
      },
    ],
  },
  {
    ...JOB,
    name: "job-selector",
    first: [create(selecting)],
    faults: [],
    edits: [
      edit("relabels a pod and deletes its Job in the foreground", ...RELABEL_POD.requests, remove(job, FOREGROUND)),
    ],
    goal: (objects) =>
      objects("jobs").some((one) => !isDeleting(one)) && objects("pods").length === 0 ? "a Job has no pod" : null,
    searches: [{ disturbances: 1, size: 8300, findings: ["unselected-pod-holds-its-job"] }],
  },
  {
    ...JOB,
    name: "job-in-a-namespace",
    controllers: ["job", "namespace", COLLECTOR],
    setup: [create(namespace), create(jobWith({ ...indexed, template: ENDLESS }, { namespace: "team" }))],
    edits: [deletion(namespace)],
    faults: ["restart"],
    horizonUs: 30_000_000,
    lag: 1,
    searches: [{ disturbances: 1, size: 30, findings: ["indexed-job-holds-its-namespace"] }],
  },
  {
    name: "ttl-after-finished",
    controllers: ["ttl-after-finished", "job", COLLECTOR],
    settings: SETTINGS,
    properties: JOB.properties,
    first: [create(jobWith({ ttlSecondsAfterFinished: 10 }))],
    edits: [edit("extends the time to live", patch(job, { spec: { ttlSecondsAfterFinished: 20 } }))],
    goal: (objects) =>
      objects<Job>("jobs").some(({ status }) => isConditionTrue(status?.conditions, "Complete"))
        ? "a finished Job has outlived its time to live"
        : null,
    lag: 1,
    searches: [{ disturbances: 1, size: 260 }],
  },
  {
    name: "cronjob",
    controllers: ["cronjob"],
    related: ["workloads/batch/crons-act-in-time"],
    properties: ["workloads/statuses-are-valid"],
    first: [create(cronJob)],
    edits: [
      edit("deletes a Job", remove(["jobs", "*"], { propagationPolicy: "Background" })),
      edit("suspends the CronJob", patch(cronJob, { spec: { suspend: true } })),
    ],
    goal: lateCronJob,
    horizonUs: 70_000_000,
    searches: [
      { disturbances: 1, size: 280 },
      { disturbances: 2, size: 1900 },
    ],
  },
  {
    name: "cronjob-interval",
    controllers: ["cronjob"],
    related: ["workloads/batch/crons-act-in-time"],
    first: [create(cronJobWith({ schedule: "@every 1m", startingDeadlineSeconds: 30 }))],
    edits: [],
    goal: lateCronJob,
    horizonUs: 70_000_000,
    searches: [{ disturbances: 1, size: 6, findings: ["cron-interval-with-a-deadline"] }],
  },
  {
    name: "disruption",
    controllers: ["disruption"],
    properties: ["workloads/statuses-are-valid", "apiserver/observed-generation-not-ahead"],
    related: ["workloads/batch/budget-status-is-true"],
    setup: [create(pod("a")), create(pod("b"))],
    first: [create(budget)],
    edits: [
      DELETE_POD,
      UNREADY_POD,
      RELABEL_POD,
      replacement(budget),
      edit("demands two pods", patch(budget, { spec: { minAvailable: 2 } })),
    ],
    goal: wrongBudget,
    searches: [
      { disturbances: 1, size: 140 },
      { disturbances: 2, size: 640 },
    ],
  },
];
