import type { EndpointSlice, KubeObject, PodDisruptionBudget } from "../../../models/machinery/kinds/index.ts";
import { isPodReady } from "../../../models/machinery/pods.ts";
import { matchesLabels, selectorOf } from "../../../models/machinery/selectors.ts";
import { attachedDisks } from "../../cluster/driver/disks.ts";
import { isIngress } from "../../cluster/driver/ingress.ts";
import { displayName, displayNameOf, objectNameOf } from "../../cluster/driver/names.ts";
import { type EntryPoint, Reachability } from "../../cluster/driver/reachability.ts";
import { podsOf, SERVING_KINDS, servicesWithPods, whyNotRunning } from "../../cluster/driver/workloads.ts";
import { podSpecOf } from "../../cluster/manifests/index.ts";
import { decidingField } from "./deciding-fields.ts";
import type { Incident, IncidentTarget } from "./incidents.ts";
import { type MeasuredSubjects, OutageMeter } from "./meter.ts";
import type { BlockedOperation, IncidentResult } from "./result.ts";
import { nodeStatusOf, podStatusOf, type Status, StatusRecorder, serviceStatusOf } from "./status-history.ts";
import type { SteadyState } from "./steady-state.ts";
import { Timeline } from "./timeline.ts";
import type { Trial } from "./trial.ts";

/** The longest time between two looks at the cluster; changes are seen when they happen. */
const STEP_MS = 1000;
/** An incident is over when everything has been as before for this time. */
const RECOVERED_MS = 30_000;
/** Nothing more is expected after this time without any change, besides tolerations. */
const QUIET_MS = 60_000;
const LIMIT_MS = 7_200_000;
/** How much longer an upgrade may take for each node. */
const LIMIT_A_NODE_MS = 300_000;
const TOLERATION_SECONDS = 300;
/** How much of the steady state before an incident its status history shows. */
const BEFORE_SECONDS = 10;

/** The services that answer and the workloads that run in the steady state. */
export function subjectsToMeasure({ trial, loaded }: SteadyState, objects: readonly KubeObject[]): MeasuredSubjects {
  const reach = new Reachability(trial);
  const isRunning = new Set(loaded.filter(({ state }) => state === "running").map(displayName));
  return {
    services: [...servicesWithPods(trial), ...objects.filter(isIngress)].filter(
      (entryPoint) => reach.answeredShare(entryPoint) > 0,
    ),
    workloads: objects
      .filter((object) => SERVING_KINDS.includes(object.kind) && isRunning.has(displayNameOf(object)))
      .map((object) => {
        const name = objectNameOf(object);
        // It has as many as it wants, whoever says how many that is.
        return { object, name, wanted: podsOf(trial, name).filter(isPodReady).length };
      })
      .filter(({ wanted }) => wanted > 0),
  };
}

export interface ExperimentOptions {
  /** The incident begins after this time. */
  readonly phaseMs: number;
  /** Whether to keep what happened to each service, node and pod. */
  readonly isFilmed: boolean;
}

/** Runs an incident in a copy of the steady state, and measures until the cluster recovers or nothing changes. */
export function runExperiment(
  steady: Trial,
  incident: Incident,
  target: IncidentTarget,
  watched: MeasuredSubjects,
  { phaseMs, isFilmed }: ExperimentOptions,
): IncidentResult {
  const trial = steady.copy();
  trial.run(phaseMs);
  const start = trial.nowMs;
  const meter = new OutageMeter(watched, start);
  const timeline = new Timeline(start, trial.pods, trial.nodes, attachedDisks(trial));
  timeline.add(start, target.name, incident.name);
  const recorder = isFilmed ? new StatusRecorder() : null;
  const allAnswered = watched.services.map(() => 1);
  recorder?.take(-BEFORE_SECONDS, statusesOf(trial, watched.services, allAnswered));
  const blocked: BlockedOperation[] = [];
  meter.sample(trial, trial.pods);
  const course = incident.course(trial, target, blocked);
  const quietMs = QUIET_MS + (target.nodes.length === 0 ? 0 : 1000 * longestToleration(watched));
  const limitMs = LIMIT_MS + LIMIT_A_NODE_MS * target.nodes.length;
  let waiting = course.next();
  let [recoveredSince, changedAt, before, seen] = [start, start, "", -1];
  while (trial.nowMs - start < limitMs && trial.nowMs - changedAt < quietMs) {
    while (waiting.done !== true && waiting.value()) waiting = course.next();
    const { nowMs, changes } = trial;
    if (changes === seen && !meter.isDue(nowMs)) meter.goOn(nowMs);
    else {
      const { pods, nodes } = trial;
      meter.sample(trial, pods);
      timeline.observe(nowMs, pods, nodes, attachedDisks(trial));
      recorder?.take((nowMs - start) / 1000, statusesOf(trial, watched.services, meter.shares));
      const state = JSON.stringify([timeline.moments.length, trial.lost.size, pods.length]);
      if (state !== before) changedAt = nowMs;
      before = state;
      seen = changes;
    }
    if (!meter.isWhole || waiting.done !== true) recoveredSince = nowMs;
    if (nowMs - recoveredSince >= RECOVERED_MS) break;
    trial.runToChange(STEP_MS);
  }
  if (waiting.done !== true) blocked.push(...whatBlocks(trial, target));
  return {
    incident: incident.name,
    target: target.name,
    equalTargets: target.equal,
    services: meter.services,
    workloads: meter.workloads.map((figures, i) => ({
      ...figures,
      decidedBy: decidingField(incident, watched.workloads[i]!.object, figures),
    })),
    blocked,
    timeline: timeline.moments,
    ...(recorder === null ? {} : { film: recorder.film((trial.nowMs - start) / 1000) }),
  };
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

/** How long pods stay bound to a node that is lost. */
function longestToleration({ workloads }: MeasuredSubjects): number {
  const seconds = workloads.flatMap(({ object }) =>
    (podSpecOf(object)?.tolerations ?? []).map(({ tolerationSeconds }) => tolerationSeconds ?? 0),
  );
  return Math.max(TOLERATION_SECONDS, ...seconds);
}

/** Why a drain or a rollout has not ended. */
function whatBlocks(trial: Trial, { workload, nodes }: IncidentTarget): readonly BlockedOperation[] {
  if (workload !== null) {
    const object = { kind: workload.kind, metadata: workload } as unknown as KubeObject;
    const pending = podsOf(trial, workload).length > 0 ? whyNotRunning(trial, object) : null;
    const by = displayName(workload);
    return [{ what: `rollout of ${by}`, by, reason: pending ?? "the new version never arrives" }];
  }
  const there = trial.pods.filter(({ spec }) => nodes.includes(spec.nodeName ?? ""));
  return trial.objects<PodDisruptionBudget>("poddisruptionbudgets").flatMap((budget) => {
    const { metadata, spec, status } = budget;
    const selector = selectorOf(spec.selector);
    const held = there.find(
      (pod) => pod.metadata.namespace === metadata.namespace && matchesLabels(selector, pod.metadata.labels),
    );
    if (held === undefined || (status?.disruptionsAllowed ?? 0) > 0) return [];
    const { currentHealthy = 0, desiredHealthy = 0 } = status ?? {};
    const reason = `the budget needs ${desiredHealthy} healthy pods and has ${currentHealthy}, so that pod ${held.metadata.name} is never evicted`;
    return [{ what: `drain of ${held.spec.nodeName}`, by: displayNameOf(budget), reason }];
  });
}
