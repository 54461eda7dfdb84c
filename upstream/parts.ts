import { posix } from "node:path";
import type { ResourceName } from "../models/machinery/api.ts";
import type { Scenario } from "../src/engine/harness/suite/scenario.ts";
import type { AnySuite } from "../src/engine/harness/suite/suite.ts";
import { recordPart } from "./recorder.ts";
import type { Transcript } from "./transcript.ts";

/** What is recorded, by name: who takes part, and in which scenario below `scenarios/`. */
interface Part {
  readonly controller: string;
  readonly scenario: string;
  /** The transcript begins at this time of the controller's calendar clock. It must be idle then. */
  readonly fromMs?: number;
  /** It ends at this time, if the run goes on. */
  readonly toMs?: number;
  /** The property whose violation ends the run. */
  readonly until?: string;
  /** Other than in the scenario: longer to see what comes after, or shorter to keep the file small. */
  readonly chaosMs?: number;
  readonly settleMs?: number;
  /** How long the real component is watched after the run, while nothing more is shown or answered. */
  readonly quietMs?: number;
  /** What is written down, if not all that the controller watches. */
  readonly resources?: readonly ResourceName[];
}

const HOUR_MS = 3_600_000;

/** The real scheduler tries every waiting pod again after five minutes, and looks for such pods every 30 s. */
const FLUSH_MS = 330_000;

/** The run ends while a pod waits that fits. The real scheduler then shows how long it leaves the pod waiting. */
function notTriedAgain(scenario: string): Part {
  const until = "scheduler/waiting-pods-fit-nowhere";
  return { controller: "scheduler", scenario: `scheduler/${scenario}`, until, quietMs: FLUSH_MS };
}

/** The run ends with the violation of a property of `workloads`. The real controller is then watched for an hour. */
function watchedAfter(controller: string, scenario: string, property: string): Part {
  return { controller, scenario: `control-plane/${scenario}`, until: `workloads/${property}`, quietMs: HOUR_MS };
}

export const PARTS: Readonly<Record<string, Part>> = {
  "deployment-rollback": { controller: "deployment", scenario: "control-plane/rollback" },
  "deployment-rolled-over": {
    controller: "deployment",
    scenario: "control-plane/rollback-rolled-over",
    until: "workloads/rolling-update-within-bounds",
  },
  "daemonset-made-again": {
    controller: "daemonset",
    scenario: "control-plane/daemonset-made-again",
    until: "workloads/daemonsets-converge",
    settleMs: 600_000,
  },
  "scheduler-last-pod-goes": {
    controller: "scheduler",
    scenario: "scheduler/last-pod-of-its-kind-goes",
    chaosMs: 336_000,
  },
  "scheduler-node-of-last-pod-goes": {
    controller: "scheduler",
    scenario: "scheduler/node-of-the-last-pod-goes",
    chaosMs: 336_000,
  },
  "job-pod-first-seen-terminating": {
    controller: "job",
    scenario: "control-plane/job-pod-first-seen-terminating",
    until: "workloads/jobs-end",
    settleMs: 60_000,
    quietMs: HOUR_MS,
  },
  "job-pod-never-seen": { ...watchedAfter("job", "job-pod-gone-before-it-was-seen", "jobs-end"), settleMs: 60_000 },
  "job-suspended": {
    controller: "job",
    scenario: "control-plane/suspended-job-cannot-finish",
    chaosMs: 25_000,
    settleMs: 0,
  },
  "job-behind-a-clock": {
    controller: "job",
    scenario: "control-plane/job-behind-a-clock",
    settleMs: 0,
  },
  "cronjob-interval-with-a-deadline": {
    controller: "cronjob",
    scenario: "control-plane/cron-interval-with-a-deadline",
    until: "workloads/batch/crons-act-in-time",
    quietMs: HOUR_MS,
  },
  "endpointslice-cache-lags": {
    controller: "endpointslice",
    scenario: "control-plane/slice-cache-lags-while-pods-change",
    until: "workloads/endpoints-follow-pods",
    quietMs: HOUR_MS,
  },
  "endpointslice-deleted-under-a-new-leader": {
    controller: "endpointslice",
    scenario: "control-plane/slice-deleted-under-a-new-leader",
    until: "workloads/endpoints-follow-pods",
    quietMs: HOUR_MS,
  },
  "deployment-scaled-to-what-is-left": {
    controller: "deployment",
    scenario: "control-plane/scaled-to-what-is-left",
    until: "workloads/deployments-converge",
    quietMs: HOUR_MS,
  },
  "deployment-recreate-in-a-rollout": {
    controller: "deployment",
    scenario: "control-plane/recreate-in-a-rollout",
    fromMs: 10_000,
    until: "workloads/deployments-converge",
    quietMs: HOUR_MS,
  },
  "deployment-adopted-set-never-seen": {
    ...watchedAfter("deployment", "adopted-set-gone-before-it-was-seen", "apps/idle-deployments-are-done"),
    fromMs: 11_000,
  },
  "replicaset-pod-never-seen": {
    controller: "replicaset",
    scenario: "control-plane/pod-gone-before-it-was-seen",
    until: "workloads/replicasets-converge",
    settleMs: 60_000,
    quietMs: HOUR_MS,
  },
  "replicaset-status-of-a-predecessor": {
    controller: "replicaset",
    scenario: "control-plane/status-of-a-predecessor",
    fromMs: 6000,
  },
  "daemonset-pod-never-seen": {
    controller: "daemonset",
    scenario: "control-plane/pod-gone-before-it-was-seen",
    until: "workloads/daemonsets-converge",
    settleMs: 60_000,
    quietMs: HOUR_MS,
  },
  "daemonset-surge-behind-a-clock": {
    controller: "daemonset",
    scenario: "control-plane/surge-behind-a-clock",
    until: "workloads/daemonsets-converge",
    quietMs: HOUR_MS,
  },
  "daemonset-surge-under-pressure": {
    controller: "daemonset",
    scenario: "control-plane/surging-daemons-under-pressure",
    fromMs: 5500,
    // After this, the real controller deletes any one of several failed pods.
    toMs: 9105,
  },
  "statefulset-update-ends-too-soon": {
    controller: "statefulset",
    scenario: "control-plane/update-that-ends-too-soon",
    fromMs: 35_000,
    until: "workloads/updates-end-available",
  },
  "statefulset-max-unavailable": {
    controller: "statefulset",
    scenario: "control-plane/broken-pod-uses-up-max-unavailable",
    fromMs: 10_000,
    until: "workloads/statefulsets-converge",
    quietMs: HOUR_MS,
  },
  "statefulset-two-failed-surplus-pods": {
    controller: "statefulset",
    scenario: "control-plane/two-surplus-pods-have-failed",
    until: "workloads/statefulsets-converge",
    quietMs: HOUR_MS,
  },
  "statefulset-cache-lags": {
    controller: "statefulset",
    scenario: "control-plane/set-cache-lags-while-pods-change",
    until: "workloads/statefulsets-converge",
    fromMs: 11_000,
    quietMs: HOUR_MS,
  },
  "statefulset-surplus-pod-owns-its-claim": {
    controller: "statefulset",
    scenario: "control-plane/surplus-pod-deleted-in-the-foreground",
    until: "workloads/statefulsets-converge",
    fromMs: 19_000,
    quietMs: HOUR_MS,
  },
  "garbage-collector-pod-waits-for-its-claim": {
    controller: "garbage-collector",
    scenario: "control-plane/surplus-pod-deleted-in-the-foreground",
    until: "workloads/statefulsets-converge",
    resources: ["pods", "persistentvolumeclaims", "statefulsets"],
    quietMs: HOUR_MS,
  },
  "garbage-collector-cycle": {
    controller: "garbage-collector",
    scenario: "control-plane/owners-in-a-cycle",
    until: "workloads/deleted-objects-go",
    resources: ["configmaps", "secrets"],
    quietMs: HOUR_MS,
  },
  "garbage-collector-owner-replaced": {
    controller: "garbage-collector",
    scenario: "control-plane/owner-replaced-during-a-relist",
    until: "workloads/dangling-dependents-go",
    resources: ["configmaps", "secrets"],
    quietMs: HOUR_MS,
  },
  "taint-eviction-shorter-toleration": {
    controller: "taint-eviction",
    scenario: "control-plane/second-taint-with-a-shorter-toleration",
    until: "workloads/lifecycle/tolerations-last-their-time",
    quietMs: 60_000,
  },
  "garbage-collector-second-deletion": {
    controller: "garbage-collector",
    scenario: "control-plane/new-owner-during-a-second-deletion",
    resources: ["configmaps"],
    settleMs: 0,
  },
  "replicaset-adopted-pod-never-seen": {
    ...watchedAfter("replicaset", "adopted-pod-gone-before-it-was-seen", "replicasets-converge"),
    settleMs: 60_000,
  },
  // Both runs go on until the pod is gone.
  "replicaset-terminating-pod-orphaned": {
    controller: "replicaset",
    scenario: "control-plane/terminating-pod-loses-its-owner",
    settleMs: 0,
    quietMs: HOUR_MS,
  },
  "daemonset-terminating-pod-orphaned": {
    controller: "daemonset",
    scenario: "control-plane/terminating-daemon-loses-its-owner",
    settleMs: 0,
    quietMs: HOUR_MS,
  },
  "daemonset-node-deleted": {
    ...watchedAfter("daemonset", "gated-daemon-of-a-deleted-node", "daemonsets-converge"),
    // At the start, the nodes lose a taint during a sync, which only the model's sync sees.
    fromMs: 5000,
  },
  "statefulset-claim-orphaned": {
    ...watchedAfter("statefulset", "claim-orphaned-behind-a-stale-cache", "claims-have-their-owner"),
    // Before this, the real controller tries to adopt a revision for the set that is being deleted. The model's does not.
    fromMs: 13_000,
  },
  "statefulset-name-taken": watchedAfter("statefulset", "name-taken-by-a-predecessor", "statefulsets-converge"),
  "job-deleted-before-a-failed-patch": {
    controller: "job",
    scenario: "control-plane/deleted-job-leaves-a-finalizer",
    settleMs: 60_000,
    quietMs: HOUR_MS,
  },
  "job-gone-pod-counted-again": {
    controller: "job",
    scenario: "control-plane/job-counts-a-gone-pod-again",
    settleMs: 0,
  },
  "job-shrunk": {
    controller: "job",
    scenario: "control-plane/shrunk-job-cannot-count-down",
    chaosMs: 25_000,
    settleMs: 0,
  },
  "job-unselected-pod": watchedAfter("job", "unselected-pod-holds-its-job", "deleted-objects-go"),
  "garbage-collector-job-waits-for-its-pod": {
    ...watchedAfter("garbage-collector", "unselected-pod-holds-its-job", "deleted-objects-go"),
    resources: ["pods", "jobs"],
  },
  "endpointslice-node-missing": watchedAfter(
    "endpointslice",
    "node-missing-while-its-service-changes",
    "endpoints-follow-pods",
  ),
  "endpointslice-gone-before-its-answer": watchedAfter(
    "endpointslice",
    "slice-gone-before-its-creation-is-answered",
    "endpoints-follow-pods",
  ),
  "root-ca-certificate-publisher-both-lists": {
    controller: "root-ca-certificate-publisher",
    scenario: "../upstream/scenarios/root-certificate-restored-by-a-relist",
    // At the start, the real publisher takes the namespaces in any order.
    fromMs: 5000,
  },
  "root-ca-certificate-publisher-late-list": {
    ...watchedAfter(
      "root-ca-certificate-publisher",
      "root-certificate-deleted-during-a-relist",
      "lifecycle/namespaces-have-their-contents",
    ),
    fromMs: 5000,
  },
  "root-ca-certificate-publisher-changed": {
    controller: "root-ca-certificate-publisher",
    scenario: "../upstream/scenarios/root-certificate-changed-during-a-relist",
    until: "workloads/lifecycle/namespaces-have-their-contents",
    fromMs: 5000,
    quietMs: HOUR_MS,
  },
  "scheduler-label-changes-during-a-binding": notTriedAgain("label-changes-during-a-binding"),
  "scheduler-disk-of-another-namespace": notTriedAgain("disk-of-another-namespace"),
  "scheduler-two-kinds-to-avoid": notTriedAgain("one-of-two-kinds-to-avoid-goes"),
  "scheduler-selected-namespace": notTriedAgain("friend-in-a-selected-namespace"),
  "scheduler-node-for-an-avoided-pod": notTriedAgain("node-for-an-avoided-pod"),
  "scheduler-pods-of-a-deleted-node-in-the-way": notTriedAgain("pods-of-a-deleted-node-in-the-way"),
  "scheduler-room-of-a-pod-bound-elsewhere": notTriedAgain("room-of-a-pod-bound-elsewhere"),
  "scheduler-spread-after-a-node-is-excluded": notTriedAgain("spread-after-a-node-is-excluded"),
  "scheduler-spread-waits-for-a-terminating-pod": notTriedAgain("spread-waits-for-a-terminating-pod"),
  "scheduler-volume-limit-and-a-new-node": {
    ...notTriedAgain("volume-limit-and-a-new-node"),
    scenario: "../upstream/scenarios/csi-node-before-its-node",
  },
  "scheduler-volume-of-a-failed-binding": notTriedAgain("volume-of-a-failed-binding"),
  "scheduler-victims-go-early": {
    controller: "scheduler",
    scenario: "scheduler/victims-go-before-their-preemption-ends",
    until: "scheduler/feasible-pods-are-bound",
    quietMs: FLUSH_MS,
  },
  "scheduler-nominated-pod-loses-its-claim": {
    controller: "scheduler",
    scenario: "scheduler/nominated-pod-loses-its-claim",
    settleMs: 0,
    quietMs: HOUR_MS,
  },
  "scheduler-preemption-counts-terminating-pods": {
    controller: "scheduler",
    scenario: "scheduler/preemption-counts-terminating-pods",
    settleMs: 0,
  },
  "scheduler-preemption-counts-one-user": {
    controller: "scheduler",
    scenario: "scheduler/preemption-counts-one-user-of-a-claim",
    settleMs: 0,
    quietMs: 40_000,
  },
};

/** Runs the scenario of a part. `load` reads a scenario file. */
export function transcriptOf(
  {
    controller,
    scenario: name,
    fromMs = 0,
    toMs = Number.POSITIVE_INFINITY,
    until = "",
    chaosMs,
    settleMs,
    quietMs,
    resources,
  }: Part,
  load: (file: string) => { readonly suite: AnySuite; readonly scenario: Scenario },
): Transcript {
  const file = posix.normalize(`scenarios/${name}.yaml`);
  const { suite, scenario } = load(file);
  const { phases: own } = scenario;
  const phases = { ...own, chaosMs: chaosMs ?? own.chaosMs, settleMs: settleMs ?? own.settleMs };
  const transcript = recordPart(
    suite,
    { ...scenario, phases },
    { scenario: file, controller },
    { fromUs: fromMs * 1000, toUs: toMs * 1000, until, resources },
  );
  return quietMs === undefined ? transcript : { ...transcript, quietUs: quietMs * 1000 };
}
