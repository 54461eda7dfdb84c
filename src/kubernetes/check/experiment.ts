import type { Deployment, EndpointSlice, KubeObject } from "../../../models/machinery/kinds/index.ts";
import { controllerOf, isDeleting } from "../../../models/machinery/meta.ts";
import { isPodReady } from "../../../models/machinery/pods.ts";
import { attachedDisks, diskOnOtherNode } from "../cluster/driver/disks.ts";
import { hasBackends } from "../cluster/driver/ingress.ts";
import { displayName, displayNameOf, objectNameOf } from "../cluster/driver/names.ts";
import { type EntryPoint, Reachability } from "../cluster/driver/reachability.ts";
import {
  nodeStatusOf,
  podStatusOf,
  type Status,
  StatusRecorder,
  serviceStatusOf,
} from "../cluster/driver/status-history.ts";
import { podsOf, SERVING_KINDS, servicesWithPods } from "../cluster/driver/workloads.ts";
import { type Manifests, podSpecOf } from "../cluster/manifests/index.ts";
import type { Application } from "./application/index.ts";
import { causeOf } from "./deciding-fields.ts";
import type { Incident, IncidentTarget } from "./incidents.ts";
import { objectsIn } from "./input/types.ts";
import { type MeasuredSubjects, OutageMeter } from "./meter.ts";
import { WorkloadObserver } from "./observations.ts";
import { HEARTBEAT_MS, SILENT_NODES, withBestPhase } from "./phases.ts";
import { admittedPodsOf, RejectedPods } from "./rejected-pods.ts";
import type { BlockedOperation, IncidentResult, ServiceFigures } from "./result.ts";
import { CUT_OFF_MS } from "./scripts/nodes.ts";
import { creationFailureOf } from "./scripts/workloads.ts";
import { isAnswering, measuredPortsOf } from "./service-ports.ts";
import { runningIn, type SteadyState } from "./steady-state.ts";
import { Timeline } from "./timeline.ts";
import { runningTimerSeconds, startTimerSeconds, TIMER_SECONDS_MAX } from "./timers.ts";
import type { Trial } from "./trial.ts";

/** The longest interval between two samples of the cluster. Changes are also sampled as soon as they happen. */
const STEP_MS = 1000;
/** An incident is over once all services and workloads have been back to normal for this long. */
const RECOVERED_MS = 30_000;
/**
 * The run of an incident ends once the cluster has not changed for this long, plus the duration of the timers that are
 * still running.
 */
const QUIET_MS = 60_000;
const LIMIT_MS = 7_200_000;
/** The extra time that a cluster upgrade may take for each node. */
const LIMIT_A_NODE_MS = 300_000;
/** The time after which Kubernetes force-detaches a volume from a lost node on which no pod uses it: six minutes. */
const FORCED_DETACH_SECONDS = 360;
/** The longest retry backoff of a controller whose pods the API server rejects. */
const RETRY_SECONDS_MAX = 1000;
/** The number of seconds of steady state that an incident's status history shows before the incident begins. */
const BEFORE_SECONDS = 10;

/** A steady state, and the model of the programs that run in it. */
export interface ModelledState extends SteadyState {
  readonly application: Application;
}

/**
 * Selects what to measure during incidents: the services that answer requests and the workloads that run before any
 * fault.
 */
export function subjectsToMeasure(
  { trial, loaded, application }: ModelledState,
  manifests: Pick<Manifests, "objects">,
): MeasuredSubjects {
  const objects = objectsIn(manifests);
  const reach = new Reachability(trial);
  const running = runningIn(loaded);
  const services = [...servicesWithPods(trial), ...objects.filter(hasBackends)].filter((one) =>
    isAnswering(one, reach),
  );
  return {
    services,
    ports: new Map(services.map((one) => [one, measuredPortsOf(one, reach, application)])),
    workloads: objects
      .filter((object) => SERVING_KINDS.includes(object.kind) && running.has(displayNameOf(object)))
      .map((object) => {
        const name = objectNameOf(object);
        // Use the number of ready pods in the steady state as the desired number, regardless of what sets that number.
        const wanted = podsOf(trial, name).filter(isPodReady).length;
        return { object, name, wanted, program: application.programs.get(displayName(name))! };
      })
      .filter(({ wanted }) => wanted > 0),
    application,
  };
}

export interface ExperimentOptions {
  /** The delay before the incident begins. */
  readonly phaseMs: number;
  /** Whether to record the status history of each service, node and pod. */
  readonly isFilmed: boolean;
}

/** Runs an incident in a copy of the steady state, and measures until the cluster recovers or nothing changes. */
export function runExperiment(
  steady: Trial,
  incident: Incident,
  target: IncidentTarget,
  watched: MeasuredSubjects,
  { phaseMs, isFilmed: recordsHistory }: ExperimentOptions,
): IncidentResult {
  const trial = steady.copy();
  trial.run(phaseMs);
  const start = trial.nowMs;
  const meter = new OutageMeter(watched, start);
  const timeline = new Timeline(start, trial.pods, trial.nodes, attachedDisks(trial));
  timeline.add(start, target.name, incident.name);
  const recorder = recordsHistory ? new StatusRecorder() : null;
  const allAnswered = watched.services.map(() => 1);
  recorder?.take(-BEFORE_SECONDS, statusesOf(trial, watched.services, allAnswered));
  const blocked: BlockedOperation[] = [];
  meter.sample(trial);
  const course = incident.course(trial, target, blocked);
  const limitMs = LIMIT_MS + LIMIT_A_NODE_MS * target.nodes.length + 1000 * replacementSeconds(watched);
  const observer = new WorkloadObserver(watched, meter);
  const rejectedPods = new RejectedPods();
  let rejection: Rejection | undefined;
  let waiting = course.next();
  let recoveredSince = start;
  let changedAt = start;
  let before = "";
  let seen = -1;
  let timersMs: number | undefined;
  let early: readonly ServiceFigures[] | undefined;
  const isQuiet = () => {
    const quietMs = trial.nowMs - Math.max(changedAt, trial.waitsUntilMs) - QUIET_MS;
    if (quietMs >= 0) timersMs ??= 1000 * runningTimersSeconds(trial, meter, watched);
    return quietMs >= (timersMs ?? 0);
  };
  while (trial.nowMs - start < limitMs && !isQuiet()) {
    while (waiting.done !== true && waiting.value()) waiting = course.next();
    const { nowMs, changes } = trial.cluster;
    if (changes === seen && nowMs < meter.dueAtMs) meter.goOn(nowMs);
    else {
      const { pods, nodes } = trial;
      const { outvoted } = meter;
      meter.sample(trial);
      // The pods of a CronJob come and go for ever.
      const lasting = pods.filter((pod) => controllerOf(pod)?.kind !== "Job");
      timeline.observe(nowMs, lasting, nodes, attachedDisks(trial));
      for (const one of meter.outvoted)
        if (!outvoted.includes(one)) timeline.add(nowMs, one.metadata.name, "without a majority");
      observer.observe(trial);
      recorder?.take((nowMs - start) / 1000, statusesOf(trial, watched.services, meter.shares));
      const taints = nodes.reduce((sum, { spec }) => sum + (spec?.taints?.length ?? 0), 0);
      const state = `${timeline.length} ${trial.lost.size} ${lasting.length} ${taints} ${meter.shares.join()}`;
      if (state !== before) changedAt = nowMs;
      before = state;
      seen = changes;
      timersMs = undefined;
      [rejection] = watched.workloads.flatMap(({ object }) => {
        const reason = rejectedPods.whyEndless(trial, object);
        return reason === null ? [] : { object, reason };
      });
      if (rejection !== undefined) break;
    }
    if (nowMs - start >= HEARTBEAT_MS) early ??= meter.services;
    if (!meter.isWhole || waiting.done !== true) recoveredSince = nowMs;
    if (nowMs - recoveredSince >= RECOVERED_MS) break;
    const dueAtMs = Math.min(meter.dueAtMs, early === undefined ? start + HEARTBEAT_MS : meter.dueAtMs);
    trial.runToChange(Math.max(1, Math.min(STEP_MS, dueAtMs - nowMs)));
  }
  const blockedSoFar = [...blocked];
  course.return();
  const isCutShort = rejection !== undefined && !(meter.isWhole && hasStalled(steady, trial, target, rejection.object));
  if (isCutShort) meter.cutShort(trial.nowMs);
  const { services } = meter;
  const result: IncidentResult = {
    incident: incident.name,
    target: target.name,
    equalTargets: target.equal,
    services,
    workloads: meter.workloads.map((figures, i) => ({
      ...figures,
      ...causeOf(incident, watched.workloads[i]!.object, figures, observer.observationsOf(i, trial, services)),
    })),
    // An operation that was still running when the run was cut short might have ended.
    blocked: isCutShort
      ? blockedSoFar
      : blocked.map((one) => (rejection === undefined ? one : { ...one, reason: rejection.reason, waitsFor: "node" })),
    timeline: timeline.moments,
    ...(isCutShort ? { cutShortBecause: `for ${displayNameOf(rejection!.object)}, ${rejection!.reason}` } : {}),
    ...(hasMissed(steady, trial, incident, target) && { hasMissed: true }),
    ...(recorder === null ? {} : { film: recorder.film((trial.nowMs - start) / 1000) }),
  };
  const endSeconds = incident.name === "node-cut-off" ? CUT_OFF_MS / 1000 : Number.POSITIVE_INFINITY;
  return SILENT_NODES.includes(incident.name) ? withBestPhase(result, early ?? [], endSeconds) : result;
}

/** A workload whose node rejects its pods without end. A run cannot go on, because such pods pile up. */
interface Rejection {
  readonly object: KubeObject;
  readonly reason: string;
}

/**
 * Whether nothing but rejections can follow: the incident concerns only this workload, and its node has accepted none of
 * its new pods, so no old pod will make room.
 */
function hasStalled(steady: Trial, trial: Trial, { workload, parts }: IncidentTarget, object: KubeObject): boolean {
  if (parts !== undefined || workload === null || displayName(workload) !== displayNameOf(object)) return false;
  const old = new Set(admittedPodsOf(steady, object).map(({ metadata }) => metadata.uid));
  return admittedPodsOf(trial, object).every(({ metadata }) => old.has(metadata.uid));
}

/** Whether an incident that should replace pods of a workload has left all of them in place. */
function hasMissed(steady: Trial, trial: Trial, { name, pair }: Incident, target: IncidentTarget): boolean {
  if (pair !== undefined) return pair.some((one, i) => hasMissed(steady, trial, one, target.parts![i]!));
  if (target.workload === null || name === "rollout-broken") return false;
  const kept = new Set(trial.pods.flatMap((pod) => (isDeleting(pod) ? [] : pod.metadata.uid)));
  return podsOf(steady, target.workload).every(({ metadata }) => kept.has(metadata.uid));
}

function statusesOf(trial: Trial, services: readonly EntryPoint[], shares: readonly number[]): readonly Status[] {
  const reach = new Reachability(trial);
  const { lost } = trial;
  const slices = trial.objects<EndpointSlice>("endpointslices");
  return [
    ...services.map((service, i) => serviceStatusOf(service, slices, shares[i]!)),
    ...trial.nodes.map((node) => nodeStatusOf(node, !lost.has(node.metadata.name))),
    ...trial.pods.map((pod) => podStatusOf(pod, reach.isWorking(pod))),
  ];
}

/**
 * Returns how long an unchanging cluster may still be waiting during an incident: the longest timer that may be running
 * for any workload. That includes timers that the manifests set, such as `minReadySeconds`, and those of controllers,
 * such as the forced detach of a volume.
 */
function runningTimersSeconds(trial: Trial, meter: OutageMeter, { workloads }: MeasuredSubjects): number {
  const { lost } = trial;
  const disks = attachedDisks(trial);
  const seconds = workloads.flatMap(({ object, name, wanted, program }) => {
    const pods = meter.podsOf(name);
    const start = program.start?.value.seconds ?? 0;
    const { minReadySeconds = 0 } = (object as Deployment).spec;
    return [
      ...pods.map((pod) => minReadySeconds + runningTimerSeconds(pod, lost, start)),
      pods.some((pod) => diskOnOtherNode(pod, disks) !== null) ? FORCED_DETACH_SECONDS : 0,
      pods.length < wanted || creationFailureOf(trial, name) !== null ? RETRY_SECONDS_MAX : 0,
    ];
  });
  return seconds.reduce((longest, one) => Math.max(longest, one), 0);
}

/** How long it may take to replace all pods of a workload, one after the other. */
function replacementSeconds({ workloads }: MeasuredSubjects): number {
  const seconds = workloads.map(({ object, wanted, program }) => {
    const start = program.start?.value.seconds ?? 0;
    const { terminationGracePeriodSeconds: grace = 30 } = podSpecOf(object)!;
    const { minReadySeconds = 0 } = (object as Deployment).spec;
    return wanted * Math.min(TIMER_SECONDS_MAX, start + startTimerSeconds(object) + minReadySeconds + grace);
  });
  return Math.max(0, ...seconds);
}
