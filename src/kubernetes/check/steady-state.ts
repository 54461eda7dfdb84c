import type {
  Deployment,
  HorizontalPodAutoscaler,
  Job,
  KubeObject,
  Node,
} from "../../../models/machinery/kinds/index.ts";
import { isPodReady } from "../../../models/machinery/pods.ts";
import { displayName, displayNameOf, type ObjectName, objectNameOf } from "../cluster/driver/names.ts";
import { isNodeReady } from "../cluster/driver/nodes.ts";
import { Reachability } from "../cluster/driver/reachability.ts";
import { ORDINARY_PROGRAMS, type ProgramSetup, startClusterFor } from "../cluster/driver/sizing.ts";
import { podHealth } from "../cluster/driver/status.ts";
import { podsOf, servicesWithPods, whyNotRunning } from "../cluster/driver/workloads.ts";
import { isRemovedAfterSuccess } from "../cluster/manifests/hooks.ts";
import { podSpecOf, prerequisitesOf } from "../cluster/manifests/index.ts";
import { podMetadataOf } from "../cluster/manifests/pod-specs.ts";
import { inInstallOrder } from "../cluster/scenario/user-manifests.ts";
import { claimTemplatesOf } from "./application/selection.ts";
import { ProgressDeadlines } from "./deadlines.ts";
import { type Context, finding } from "./findings/context.ts";
import { findingsIn } from "./findings/index.ts";
import { probeThatNeverPasses } from "./findings/ports.ts";
import { misplaced, placePods, validPlacements } from "./input/placing.ts";
import type { Placement } from "./input/types.ts";
import { ASSUMED_TO_EXIST, externalReferences, missingReferenceIn } from "./references.ts";
import { RejectedPods } from "./rejected-pods.ts";
import type { Finding, LoadedObject } from "./result.ts";
import { awaitedBy } from "./scripts/workloads.ts";
import { portsWithPods } from "./service-ports.ts";
import { startTimerSeconds, TIMER_SECONDS_MAX } from "./timers.ts";
import { deletionOf, Trial } from "./trial.ts";

/** A cluster in which the manifests have been applied, and everything that can run does. */
export interface SteadyState {
  readonly trial: Trial;
  readonly loaded: readonly LoadedObject[];
  readonly findings: readonly Finding[];
  /** The workloads whose pods were placed on the same nodes as in a cluster dump. */
  readonly placed: readonly ObjectName[];
}

/** Returns the display names of the objects that run. */
export function runningIn(loaded: readonly LoadedObject[]): ReadonlySet<string> {
  return new Set(loaded.filter(({ state }) => state === "running").map(displayName));
}

/**
 * Optional inputs for bringing manifests to their steady state, beyond the objects to apply: objects that are assumed
 * to exist, pod placements from a cluster dump, and the input for the rules that produce findings.
 */
export interface Surroundings {
  /** The objects that are assumed to exist, in addition to namespaces and StorageClasses. */
  readonly assumed?: readonly KubeObject[];
  readonly placements?: readonly Placement[];
  /** The input for the rules that produce findings. Defaults to a context with only the applied objects. */
  readonly context?: Context;
}

const STEP_MS = 2000;
const NODES_MS = 60_000;
const APPLY_MS = 120_000;
const AFTERWARDS_MS = 5000;
const START_MS = 3_600_000;
/** The cluster counts as settled once nothing has changed for this long. Probes may extend this time. */
const QUIET_MS = 45_000;

/**
 * Applies the objects to a fault-free cluster, and waits until they are running or nothing changes any more.
 *
 * @param invalid the objects that were left out of `objects` because the API server rejects them
 */
export function reachSteadyState(
  objects: readonly KubeObject[],
  nodes: readonly Node[],
  invalid: readonly ObjectName[] = [],
  programs: ProgramSetup = ORDINARY_PROGRAMS,
  { assumed = [], placements = [], context = contextOf(objects) }: Surroundings = {},
): SteadyState {
  const surroundings = [...prerequisitesOf([...objects, ...assumed]), ...assumed];
  const trial = new Trial(startClusterFor(objects, nodes, programs));
  trial.cluster.runUntil(() => trial.nodes.length > 0 && trial.nodes.every(isNodeReady), NODES_MS, 1000);
  // An autoscaler would add pods while those of a dump are placed.
  const late = placements.length === 0 ? [] : objects.filter(({ kind }) => kind === "HorizontalPodAutoscaler");
  const others = objects.filter((object) => podSpecOf(object) === null && !late.includes(object));
  const refusals = new Map(applyObjects(trial, [...surroundings, ...others]));
  const refused = [...invalid, ...[...refusals.keys()].map(objectNameOf)];
  // The kubelet here looks for no ConfigMaps, Secrets or ports, so workloads that lack one are not even applied.
  const obstacles = new Map(
    objects.map((object) => [
      object,
      missingReferenceIn(object, context.objects, refused) ?? probeThatNeverPasses(object),
    ]),
  );
  const workloads = objects.filter((object) => podSpecOf(object) !== null && obstacles.get(object) === null);
  const quietMs = QUIET_MS + 1000 * (programs.startSeconds + Math.max(0, ...workloads.map(startTimerSeconds)));
  const placed = validPlacements(placements, workloads, trial.nodes);
  const isPlaced = new Set(placed.map(({ workload }) => displayName(workload)));
  const withoutPods = workloads.filter((object) => isPlaced.has(displayNameOf(object)));
  applyObjects(trial, withoutPods, (object) => withSpec(programs.prepare(object), { replicas: 0 }));
  placePods(trial, placed, quietMs);
  for (const { metadata, spec } of nodes)
    if (spec?.unschedulable === true) trial.kubectl({ kind: "cordon", node: metadata.name });
  const prepare = (object: KubeObject) =>
    podSpecOf(object) === null ? object : keptAfterItsEnd(programs.prepare(object));
  for (const [object, reason] of applyObjects(trial, [...workloads, ...late], prepare)) refusals.set(object, reason);
  const deadlines = new ProgressDeadlines(trial.nowMs);
  const accepted = workloads.filter((object) => !refusals.has(object));
  const stopped = settle(trial, accepted, quietMs, deadlines);
  const loaded = objects.map((object): LoadedObject => {
    const name = objectNameOf(object);
    const refusal = refusals.get(object);
    if (refusal !== undefined) return { ...name, state: "refused", reason: refusal };
    const obstacle = obstacles.get(object) ?? null;
    if (obstacle !== null) return { ...name, state: "not started", ...obstacle };
    const reason = podSpecOf(object) === null ? null : (stopped.get(object) ?? whyNotStarted(trial, object));
    if (reason === null) return { ...name, state: "running", reason: "" };
    return { ...name, state: "not started", reason, ...awaitedBy(trial, name) };
  });
  removeFinished(trial, workloads);
  const findings: readonly Finding[] = [
    ...surroundings.map((object) => finding(object, "taken-to-exist", "note", { text: ASSUMED_TO_EXIST })),
    ...externalReferences(context.objects, refused),
    ...misplaced(trial, placed),
    ...deadlines.findings(trial),
    ...findingsIn(context, trial),
  ];
  return { trial, loaded, findings, placed: placed.map(({ workload }) => workload) };
}

/**
 * Returns the reason why a workload is not running, or null if it is. Only a ReplicaSet reports in its status why the
 * API server rejects its pods, so for other kinds this finds out with a dry run.
 */
function whyNotStarted(trial: Trial, object: KubeObject): string | null {
  const reason = whyNotRunning(trial, object);
  if (reason === null || object.kind === "Deployment" || object.kind === "ReplicaSet") return reason;
  // The reason already describes such a pod.
  if (podsOf(trial, objectNameOf(object)).some((pod) => ["unready", "failed"].includes(podHealth(pod)))) return reason;
  const { name, namespace } = object.metadata;
  const { labels = {}, annotations = {} } = podMetadataOf(object);
  const spec = podSpecOf(object)!;
  const claims = claimTemplatesOf(object).map(({ metadata }) => metadata?.name);
  const volumes = [
    ...(spec.volumes ?? []).filter((volume) => !claims.includes(volume.name)),
    ...claims.map((claimName) => ({ name: claimName, persistentVolumeClaim: { claimName } })),
  ];
  const pod = {
    apiVersion: "v1",
    kind: "Pod",
    metadata: { name, namespace, labels, annotations },
    spec: { ...spec, volumes },
  };
  const [response] = trial.perform([{ kind: "create", objects: [pod], dryRun: true }], APPLY_MS, 200);
  // The workload's own pods have other names.
  if (response?.kind !== "failed" || response.status.reason === "AlreadyExists") return reason;
  return `${reason}: ${response.status.message}`;
}

function contextOf(objects: readonly KubeObject[]): Context {
  return { objects, workloads: objects.filter((object) => podSpecOf(object) !== null), unseen: [], isDump: false };
}

function withSpec(object: KubeObject, fields: object): KubeObject {
  return { ...object, spec: { ...(object as Deployment).spec, ...fields } } as KubeObject;
}

/**
 * Removes `ttlSecondsAfterFinished` from a Job, because a Job that has been deleted cannot show whether it succeeded.
 */
function keptAfterItsEnd(object: KubeObject): KubeObject {
  if (object.kind !== "Job") return object;
  const { ttlSecondsAfterFinished: _, ...spec } = (object as Job).spec;
  return { ...object, spec } as KubeObject;
}

/** Deletes the Jobs and pods that have succeeded, and that their own TTL or the installing tool would delete. */
function removeFinished(trial: Trial, workloads: readonly KubeObject[]): void {
  const finished = workloads
    .filter(isRemovedAfterSuccess)
    .map(objectNameOf)
    .filter((name) => podsOf(trial, name).some(({ status }) => status?.phase === "Succeeded"));
  for (const name of finished) trial.kubectl(deletionOf(name));
  if (finished.length > 0) trial.run(AFTERWARDS_MS);
}

/**
 * Applies the objects one by one. Returns the rejected objects, each with the API server's message.
 *
 * @param prepare returns the object to send in place of a given object
 */
export function applyObjects(
  trial: Trial,
  objects: readonly KubeObject[],
  prepare = (object: KubeObject) => object,
): ReadonlyMap<KubeObject, string> {
  const inOrder = inInstallOrder(objects);
  const commands = inOrder.map((one) => ({ kind: "apply", objects: [{ ...prepare(one) }] }) as const);
  const refused = new Map<KubeObject, string>();
  for (const [i, response] of trial.perform(commands, APPLY_MS, 200).entries()) {
    const object = inOrder[i]!;
    if (response?.kind === "failed") refused.set(object, response.status.message);
    else if (response?.kind !== "done") refused.set(object, "the API gives no answer");
  }
  return refused;
}

/**
 * Waits until all pods are ready, or nothing has changed for a while. Returns the workloads that had to be stopped, each
 * with the reason.
 */
function settle(
  trial: Trial,
  workloads: readonly KubeObject[],
  quietMs: number,
  deadlines: ProgressDeadlines,
): ReadonlyMap<KubeObject, string> {
  const stopped = new Map<KubeObject, string>();
  const rejectedPods = new RejectedPods();
  const end = trial.nowMs + START_MS + quietMs;
  let before = "";
  let changedAt = trial.nowMs;
  while (trial.nowMs < end && trial.nowMs - changedAt < quietMs) {
    trial.run(STEP_MS);
    deadlines.observe(trial);
    for (const object of workloads) {
      const reason = stopped.has(object) ? null : rejectedPods.whyEndless(trial, object);
      if (reason === null) continue;
      stopped.set(object, reason);
      applyObjects(trial, [object], (one) => withSpec(one, { replicas: 0 }));
    }
    const state = trial.pods.map((pod) => `${pod.metadata.uid} ${pod.status?.phase} ${isPodReady(pod)}`).join();
    if (state !== before) changedAt = trial.nowMs;
    before = state;
    const isUp = workloads.every((object) => whyNotRunning(trial, object) === null);
    if (isUp && isScaled(trial) && servicesAnswer(trial)) break;
  }
  // Proxies collect changes for a second, and a rollout counts pods that have been ready for a while.
  const minReadySeconds = workloads.map((object) => (object as Deployment).spec?.minReadySeconds ?? 0);
  trial.run(AFTERWARDS_MS + 1000 * Math.min(TIMER_SECONDS_MAX, Math.max(0, ...minReadySeconds)));
  return stopped;
}

/** Whether the autoscalers have set the numbers of pods that they want. */
function isScaled(trial: Trial): boolean {
  return trial
    .objects<HorizontalPodAutoscaler>("horizontalpodautoscalers")
    .every(({ status }) => status !== undefined && status.currentReplicas === status.desiredReplicas);
}

function servicesAnswer(trial: Trial): boolean {
  const reach = new Reachability(trial);
  return servicesWithPods(trial).every(
    (service) => reach.answeredShare(service, undefined, portsWithPods(service, trial)) === 1,
  );
}
