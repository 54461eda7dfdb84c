/** Small inputs for the Job controller: a Job with any of its limits and policies, at any stage of counting its pods. */
import type { Job } from "../../../../models/machinery/kinds/index.ts";
import * as keys from "../../../../models/machinery/well-known.ts";
import { merged, weighted } from "../../../engine/generators/arbitrary.ts";
import { type Arbitrary, fc } from "../../../engine/harness/suite/fast-check.ts";
import type { ManifestSpec } from "../../cluster/scenario/schema.ts";
import { stubUid } from "../../cluster/system/stub-api.ts";
import { type Drawn, listOf, mixture } from "../shared/draws.ts";
import { objectRef } from "../shared/episode.ts";
import { failurePolicy, indexedSpec } from "../shared/features/batch/jobs.ts";
import { deleting, patching } from "../shared/features/lifecycle/actions.ts";
import { overlay } from "../shared/overlay.ts";
import { anyOf, changing } from "./changes.ts";
import { ago, type Component, type Inputs, ofKind, oneOf, withProbability } from "./component.ts";
import { withConnectionFaults } from "./connection-faults.ts";
import { withMalformedCounts, withUntimedConditions } from "./malformed.ts";
import { LABELS, membership, ownerMetadata, podChange } from "./pods.ts";
import { withRefusals } from "./refusals.ts";
import { withReplacement } from "./replacements.ts";
import { foreignCondition, optionalFields, withOwnerChange } from "./workloads.ts";

/** Returns the spec of a Job's pod, which has an init container, two sidecars and a main container. */
const podSpecWith = (restartPolicy: string) => ({
  restartPolicy,
  initContainers: [
    { name: "setup", image: "app:v1" },
    { name: "proxy", image: "app:v1", restartPolicy: "Always" },
    { name: "logs", image: "app:v1", restartPolicy: "Always" },
  ],
  containers: [{ name: "main", image: "app:v1" }],
});

/** Returns a Job. `part` is merged into it. */
export function jobOf(name: string, part: object): ManifestSpec {
  const spec = { template: { spec: { restartPolicy: "Never", containers: [{ name: "main", image: "app:v1" }] } } };
  return overlay({ apiVersion: "batch/v1", kind: "Job", metadata: { name }, spec }, part);
}

/** Returns a condition of a Job that has been true for some seconds. */
export function jobCondition(type: string, reason: string, age = 5) {
  return { type, status: "True", reason, lastTransitionTime: ago(age) };
}

const plainSpec = fc.record({ parallelism: fc.constantFrom(0, 1, 1, 2, 2, 3, 5) });
const countedSpec = merged(plainSpec, fc.record({ completions: fc.constantFrom(0, 1, 2, 3, 5, 8) }));

const indexLimits = merged(
  fc.record({ backoffLimitPerIndex: weighted([1, 0], [2, 1], [3, 2]) }),
  withProbability(0.5, oneOf({ maxFailedIndexes: 0 }, { maxFailedIndexes: 1 })),
  withProbability(0.5, failurePolicy("FailIndex")),
);

const completions = fc.oneof(plainSpec, countedSpec, countedSpec, indexedSpec, indexedSpec);

const perIndex = fc.tuple(merged(indexedSpec, indexLimits), fc.constant("Never"));

/** Generates the fields of a Job's spec that depend on each other, with the restart policy that they allow. */
const policies = mixture(
  [2, fc.tuple(completions, fc.constant("Never"))],
  [3, fc.tuple(completions, fc.constant("OnFailure"))],
  [2, fc.tuple(merged(completions, failurePolicy()), fc.constant("Never"))],
  [3, perIndex],
);

const options = merged(
  withProbability(0.1, oneOf({ suspend: true })),
  withProbability(0.4, oneOf({ podReplacementPolicy: "Failed" })),
  withProbability(0.04, oneOf({ managedBy: "example.com/queue" }, { managedBy: keys.JOB_CONTROLLER_NAME })),
);

const restarts = weighted([3, 0], [2, 1], [1, 2]);

const pod = fc.record({
  stage: weighted(
    [2, "unscheduled"],
    [4, "initializing"],
    [7, "running"],
    [1, "unknown"],
    [4, "succeeded"],
    [4, "failed"],
    [1, "failedInit"],
    [1, "rejected"],
  ),
  isReady: weighted([3, true], [1, false]),
  /** The seconds since the pod became ready or ended, on both sides of the first backoffs. */
  age: fc.constantFrom(2, 8, 12, 18, 25, 45, 45, 90, 90),
  restarts: fc.tuple(restarts, restarts, restarts),
  exitCodes: fc.tuple(fc.constantFrom(1, 42, 137), weighted([4, 0], [1, 143])),
  isDisrupted: weighted([5, false], [1, true]),
  isDeleted: weighted([5, false], [1, true]),
  /** How far the controller is with counting the pod, if it has ended. */
  counting: weighted([5, "new"], [1, "listed"], [1, "released"], [3, "counted"]),
  /** A pod has the index of its position, or this one. */
  index: fc.oneof(fc.constant(null), fc.constant(null), fc.nat(4)),
  failures: fc.tuple(weighted([3, 0], [2, 1], [1, 2]), weighted([4, 0], [1, 1])),
  relation: membership("Job", "batch/v1"),
  isLikeOthers: weighted([2, true], [1, false]),
});

type PodChoices = Drawn<typeof pod>;

const PHASES: Readonly<Record<string, string>> = {
  unscheduled: "Pending",
  initializing: "Pending",
  running: "Running",
  unknown: "Unknown",
  succeeded: "Succeeded",
};

const phaseOf = ({ stage }: PodChoices) => PHASES[stage] ?? "Failed";
const hasEnded = (pod: PodChoices) => phaseOf(pod) === "Succeeded" || phaseOf(pod) === "Failed";

function podStatusOf(pod: PodChoices, restartPolicy: string): object {
  const { stage, age, restarts, exitCodes, isDisrupted } = pod;
  const phase = phaseOf(pod);
  if (stage === "unscheduled" || stage === "rejected") return { phase };
  const ready = stage === "running" && pod.isReady;
  const waiting = { waiting: { reason: "PodInitializing" } };
  const running = { running: { startedAt: ago(age) } };
  const ended = (exitCode: number, since: number = age) => ({ terminated: { exitCode, finishedAt: ago(since) } });
  // The sidecar stops a moment after the main container.
  const states = {
    initializing: [running, waiting, waiting],
    failedInit: [ended(exitCodes[0]), waiting, waiting],
    succeeded: [ended(0, 95), ended(exitCodes[1]), ended(0, age + 3)],
    failed: [ended(0, 95), ended(exitCodes[1]), ended(exitCodes[0], age + 3)],
  }[stage as string] ?? [ended(0, 95), running, running];
  const [setup, proxy, main] = ["setup", "proxy", "main"].map((name, i) => {
    const mayRestart = states[i] !== waiting && (name === "proxy" || restartPolicy === "OnFailure");
    return { name, image: "app:v1", imageID: "", ready, restartCount: mayRestart ? restarts[i] : 0, state: states[i] };
  });
  const conditions = [
    ...["Ready", "ContainersReady"].map((type) => ({ type, status: ready ? "True" : "False" })),
    ...(isDisrupted ? [{ type: "DisruptionTarget", status: "True" }] : []),
  ].map((condition) => ({ ...condition, lastTransitionTime: ago(age) }));
  const logs = {
    ...proxy,
    name: "logs",
    restartCount: 0,
    ...("terminated" in states[1]! && { state: ended(0, age + 1) }),
  };
  return { phase, conditions, initContainerStatuses: [setup, proxy, logs], containerStatuses: [main] };
}

const SUSPENDED = { ...jobCondition("Suspended", "JobSuspended"), message: "Job suspended" };
const RESUMED = { ...SUSPENDED, status: "False", reason: "JobResumed", message: "Job resumed" };
const FAILING = jobCondition("FailureTarget", "BackoffLimitExceeded");
const SUCCEEDING = jobCondition("SuccessCriteriaMet", "CompletionsReached");

const choices = fc.record({
  policies,
  options,
  /** The deadline is missing, or on either side of the 100 s for which the Job has run. */
  deadline: weighted<object>(
    [20, { activeDeadlineSeconds: null }],
    ...[99, 100, 105, 400].map((activeDeadlineSeconds) => [1, { activeDeadlineSeconds }] as const),
  ),
  metadata: ownerMetadata,
  further: merged(optionalFields, foreignCondition),
  /** The environment variables of the template. The controller adds the one with the index unless it is among them. */
  variables: fc.subarray(["MODE", "JOB_COMPLETION_INDEX"]),
  pods: listOf(pod, 0, 5),
  /** The choices that most pods share, so that they differ in few respects, or many of them fail. */
  shared: weighted<Partial<PodChoices>>(
    [5, {}],
    [3, { stage: "failed", counting: "new" }],
    [1, { stage: "failed", isDeleted: true }],
    [2, { stage: "failed", counting: "new", index: 0 }],
    [1, { stage: "succeeded" }],
    [2, { stage: "initializing" }],
    [2, { stage: "running", isReady: true, age: 45, isDeleted: false }],
  ),
  /** By how much the backoff limit exceeds the failures or restarts so far. */
  spareFailures: weighted([8, 9], [2, 1], [3, 0], [2, -1]),
  /** By how much the parallelism exceeds the active pods. Null if the two are unrelated. */
  sparePods: weighted([3, null], [3, 0], [3, 1], [2, 3], [2, -1]),
  /** The completions that the Job needs in addition to the drawn ones. */
  spareCompletions: fc.constantFrom(0, 3, 3),
  /** The times and conditions of the status. Null if the Job has no status yet. */
  progress: weighted<object | null>(
    [40, { startTime: ago(100) }],
    [2, null],
    [3, { conditions: [SUSPENDED] }],
    [2, { startTime: ago(100), conditions: [RESUMED] }],
    [2, { startTime: ago(100), conditions: [FAILING] }],
    [2, { startTime: ago(100), conditions: [SUCCEEDING] }],
    [1, { startTime: ago(100), conditions: [FAILING, { ...FAILING, type: "Failed" }] }],
  ),
  /** The numbers of pods that were counted and are gone. */
  gone: fc.record({ succeeded: weighted([4, 0], [1, 1], [1, 2]), failed: weighted([4, 0], [1, 1], [1, 2]) }),
  /** The outcome that the status has recorded for each index. A few Jobs have nearly all their outcomes. */
  outcomes: mixture(
    [6, listOf(weighted([12, "open"], [2, "completed"], [1, "failed"]), 9)],
    [1, listOf(weighted([1, "open"], [5, "completed"], [2, "failed"]), 9)],
  ),
});

type Choices = Drawn<typeof choices>;

function podOf(pod: PodChoices, position: number, { spec }: Job): ManifestSpec {
  const { restartPolicy = "" } = spec.template.spec;
  const annotations = spec.completionMode === "Indexed" && {
    [keys.JOB_INDEX_ANNOTATION]: String(pod.index ?? position),
    ...(spec.backoffLimitPerIndex !== undefined && {
      [keys.INDEX_FAILURES_ANNOTATION]: String(Math.min(pod.failures[0], spec.backoffLimitPerIndex)),
      ...(pod.failures[1] > 0 && { [keys.INDEX_IGNORED_FAILURES_ANNOTATION]: "1" }),
    }),
  };
  const isTracked = !hasEnded(pod) || pod.counting === "new" || pod.counting === "listed";
  const metadata = {
    name: `web-${position + 1}`,
    labels: LABELS,
    creationTimestamp: ago(100 - (position % 3)),
    ...(annotations && { annotations }),
    ...(isTracked && { finalizers: [keys.JOB_TRACKING_FINALIZER] }),
    ...(pod.isDeleted && { deletionTimestamp: ago(pod.age - 30), deletionGracePeriodSeconds: 30 }),
  };
  const own = { ...podSpecWith(restartPolicy), ...(pod.stage !== "unscheduled" && { nodeName: "node-1" }) };
  const status = podStatusOf(pod, restartPolicy);
  return overlay({ apiVersion: "v1", kind: "Pod", metadata, spec: own, status }, pod.relation);
}

/** Returns the counts of a Job's status. Those of its active pods are left to the controller. */
function countsOf({ pods, gone, outcomes }: Choices, { spec }: Job): object {
  const uids = (phase: string, ...stages: string[]) =>
    pods.flatMap((pod, i) =>
      phaseOf(pod) === phase && stages.includes(pod.counting) ? [stubUid("Pod", `web-${i + 1}`)] : [],
    );
  const failed = uids("Failed", "listed", "released");
  if (spec.completionMode !== "Indexed")
    return { ...gone, uncountedTerminatedPods: { succeeded: uids("Succeeded", "listed", "released"), failed } };
  // A Job that has shrunk may still name the first index beyond its completions. Only an elastic Job can shrink.
  const count = spec.completions! + Number(spec.completions === spec.parallelism);
  const indexes = (outcome: string) =>
    outcomes.slice(0, count).flatMap((one, index) => (one === outcome ? [index] : []));
  return {
    succeeded: indexes("completed").length,
    failed: gone.failed,
    completedIndexes: indexes("completed").join(),
    ...(spec.backoffLimitPerIndex !== undefined && { failedIndexes: indexes("failed").join() }),
    uncountedTerminatedPods: { failed },
  };
}

/** Returns the limits of a Job, which lie close to the numbers of its pods, so that a single pod often decides. */
function limitsOf({ policies, pods, gone, spareFailures, sparePods, spareCompletions }: Choices): object {
  const { completions } = policies[0] as Partial<Job["spec"]>;
  const restartsOf = ({ stage, restarts }: PodChoices) =>
    stage === "running" ? restarts[0] + restarts[1] + restarts[2] : stage === "initializing" ? restarts[0] : 0;
  const restarts = policies[1] === "OnFailure" ? pods.reduce((sum, pod) => sum + restartsOf(pod), 0) : 0;
  const failures = gone.failed + pods.filter((pod) => phaseOf(pod) === "Failed" && pod.counting !== "counted").length;
  const active = pods.filter((pod) => !hasEnded(pod) && !pod.isDeleted).length;
  return {
    backoffLimit: Math.max(0, Math.max(failures, restarts) + spareFailures),
    ...(sparePods !== null && { parallelism: Math.max(0, active + sparePods) }),
    ...(completions !== undefined && { completions: completions + spareCompletions }),
  };
}

/** Generates the policies of a Job with a rule that matches most failures. Few of the usual rules match a given pod. */
const matchingPolicies = fc
  .oneof(
    fc.tuple(completions, fc.constantFrom("Ignore", "Ignore", "Count")),
    fc.tuple(merged(indexedSpec, indexLimits), fc.constantFrom("Ignore", "Count", "FailIndex")),
  )
  .map(([spec, action]): Choices["policies"] => {
    const rules = [{ action, onExitCodes: { operator: "NotIn", values: [137] } }];
    return [{ ...spec, podFailurePolicy: { rules } }, "Never"];
  });

/** Generates a pod that has just ended. The order of such pods decides which failures count for a backoff. */
const justEnded = fc
  .tuple(pod, weighted([2, "failed"], [1, "succeeded"]), fc.constantFrom(2, 8, 12, 18))
  .map(([pod, stage, age]): PodChoices => ({ ...pod, stage, age, counting: "new", isLikeOthers: false }));

/**
 * Generates the choices of a running Job that has just lost pods, and has room to replace them. Its backoff decides only
 * if no limit and no condition does, which independent choices seldom achieve.
 */
const replacing = fc.record({
  policies: fc.oneof(policies, perIndex, matchingPolicies, matchingPolicies),
  pods: fc.oneof(listOf(pod, 1, 4), listOf(pod, 1, 4), listOf(justEnded, 2, 4)),
  shared: fc
    .tuple(fc.constantFrom(2, 8, 12, 18), oneOf({}, { index: null }, { index: 0 }))
    .map(([age, place]): Choices["shared"] => ({ stage: "failed", counting: "new", age, ...place })),
  deadline: fc.constant({ activeDeadlineSeconds: null }),
  progress: fc.constant({ startTime: ago(100) }),
  spareFailures: fc.constant(9),
  sparePods: fc.constantFrom(1, 2, 3),
  spareCompletions: fc.constant(3),
});

function objectsOf(given: Choices): readonly ManifestSpec[] {
  const drawn = { ...given, pods: given.pods.map((pod) => (pod.isLikeOthers ? { ...pod, ...given.shared } : pod)) };
  const { policies, options, deadline, metadata, pods, progress } = drawn;
  const env = drawn.variables.map((name) => ({ name, value: "1" }));
  const containers = env.length > 0 ? [{ name: "main", env }] : [];
  const template = { metadata: { labels: LABELS }, spec: overlay(podSpecWith(policies[1]), { containers }) };
  const spec = {
    manualSelector: true,
    selector: { matchLabels: LABELS },
    template,
    ...policies[0],
    ...options,
    ...limitsOf(drawn),
  };
  const job = overlay(
    { apiVersion: "batch/v1", kind: "Job", metadata: { name: "web", ...metadata }, spec },
    { spec: deadline },
  );
  const typed = job as unknown as Job;
  return [
    overlay(progress === null ? job : { ...job, status: { ...progress, ...countsOf(drawn, typed) } }, drawn.further),
    ...pods.map((pod, i) => podOf(pod, i, typed)),
  ];
}

const WEB = objectRef("jobs", "default", "web");

const jobChange = anyOf(
  ...[
    { suspend: true },
    { suspend: false },
    { parallelism: 1 },
    { parallelism: 4 },
    { activeDeadlineSeconds: 103 },
  ].map((spec) => patching(WEB, { spec })),
  deleting(WEB, { propagation: "Background" }),
);

const jobObjects = withMalformedCounts(
  (merged(choices, withProbability(0.25, replacing)) as Arbitrary<Choices>).map(objectsOf),
  keys.JOB_INDEX_ANNOTATION,
  keys.INDEX_FAILURES_ANNOTATION,
  keys.INDEX_IGNORED_FAILURES_ANNOTATION,
);

/** In a tenth of the inputs, gives the Job a name that must be shortened in the names of its pods. */
function withLongName(inputs: Arbitrary<Inputs>): Arbitrary<Inputs> {
  const name = "web".repeat(20);
  const rename = (key: string, value: unknown) =>
    key === "name" && value === "web" ? name : value === stubUid("Job", "web") ? stubUid("Job", name) : value;
  return fc
    .tuple(inputs, weighted([9, false], [1, true]))
    .map(([own, isLong]) => (isLong ? (JSON.parse(JSON.stringify(own), rename) as Inputs) : own));
}

const settings = weighted(
  [6, {}],
  [1, { burst: 2 }],
  [1, { burst: 1 }],
  [1, { maxUncountedPods: 2 }],
  [1, { podBackoffMaxUs: 15_000_000 }],
  [1, { podBackoffMaxUs: 20_000_000 }],
);

const inputs = changing(withUntimedConditions(jobObjects), [podChange, jobChange], settings);

/** A Job whose pods may be initializing, restarting, terminating or ended, and counted in part. */
export const JOB: Component = withConnectionFaults(["pods", "pods", "jobs"], {
  weight: 6,
  subject: ofKind("Job"),
  settings: { batchUs: 0 },
  durationMs: 8100,
  inputs: withRefusals(withReplacement(withLongName(withOwnerChange(inputs, "Pod", "pods")), "jobs"), "pods"),
});
