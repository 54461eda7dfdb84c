import type {
  Deployment,
  HorizontalPodAutoscaler,
  KubeObject,
  Node,
  PodDisruptionBudget,
  Service,
} from "../../../models/machinery/kinds/index.ts";
import { isPodReady } from "../../../models/machinery/pods.ts";
import { ingressFindings, isIngress } from "../../cluster/driver/ingress.ts";
import type { CheckFinding, ObjectName } from "../../cluster/driver/names.ts";
import { objectNameOf } from "../../cluster/driver/names.ts";
import { isNodeReady } from "../../cluster/driver/nodes.ts";
import { Reachability } from "../../cluster/driver/reachability.ts";
import { startClusterFor } from "../../cluster/driver/sizing.ts";
import { servicesWithPods, whyNotRunning } from "../../cluster/driver/workloads.ts";
import { podSpecOf, prerequisitesOf } from "../../cluster/manifests/index.ts";
import type { ManifestSpec } from "../../cluster/scenario/schema.ts";
import { inInstallOrder } from "../../cluster/scenario/user-manifests.ts";
import { ProgressDeadlines } from "./deadlines.ts";
import { ASSUMED_TO_EXIST, externalReferences, missingReferenceOf } from "./references.ts";
import type { LoadedObject } from "./result.ts";
import { Trial } from "./trial.ts";

/** A cluster in which the manifests have been applied, and everything that can run does. */
export interface SteadyState {
  readonly trial: Trial;
  readonly loaded: readonly LoadedObject[];
  readonly findings: readonly CheckFinding[];
}

const STEP_MS = 2000;
const NODES_MS = 60_000;
const APPLY_MS = 120_000;
const AFTERWARDS_MS = 5000;
const START_MS = 3_600_000;
/** When nothing has changed for this time, nothing will; probes may make it longer. */
const QUIET_MS = 45_000;

/**
 * Applies the objects to a cluster without any fault, and waits until they run or nothing changes any more.
 *
 * @param invalid objects that are not among them, because the API refuses them
 */
export function reachSteadyState(
  objects: readonly KubeObject[],
  nodes: readonly Node[],
  invalid: readonly ObjectName[] = [],
): SteadyState {
  const surroundings = prerequisitesOf(objects);
  const trial = new Trial(startClusterFor(objects, nodes));
  trial.cluster.runUntil(() => trial.nodes.length > 0 && trial.nodes.every(isNodeReady), NODES_MS, 1000);
  for (const { metadata, spec } of nodes)
    if (spec?.unschedulable === true) trial.kubectl({ kind: "cordon", node: metadata.name });
  const others = objects.filter((object) => podSpecOf(object) === null);
  const refusals = new Map(applyObjects(trial, [...surroundings, ...others]));
  const refused = [...invalid, ...[...refusals.keys()].map(objectNameOf)];
  // The kubelet does not look for ConfigMaps and Secrets here, so workloads that lack one are not even applied.
  const missing = new Map(objects.map((object) => [object, missingReferenceOf(object, objects, refused)]));
  const workloads = objects.filter((object) => podSpecOf(object) !== null && missing.get(object) === null);
  for (const [object, reason] of applyObjects(trial, workloads)) refusals.set(object, reason);
  const deadlines = new ProgressDeadlines(trial.nowMs);
  settle(trial, workloads, deadlines);
  const loaded = objects.map((object): LoadedObject => {
    const refusal = refusals.get(object);
    if (refusal !== undefined) return { ...objectNameOf(object), state: "refused", reason: refusal };
    const reason = podSpecOf(object) === null ? null : (missing.get(object) ?? whyNotRunning(trial, object));
    return { ...objectNameOf(object), state: reason === null ? "running" : "not started", reason: reason ?? "" };
  });
  const findings = [
    ...surroundings.map((object) => ({ ...objectNameOf(object), id: "taken-to-exist", text: ASSUMED_TO_EXIST })),
    ...externalReferences(objects, refused),
    ...deadlines.findings(trial),
    ...findingsIn(trial),
    ...objects.filter(isIngress).flatMap((ingress) => ingressFindings(ingress, trial.objects<Service>("services"))),
  ];
  return { trial, loaded, findings };
}

/** Applies the objects one by one. Returns those that were refused, with the message of the API. */
function applyObjects(trial: Trial, objects: readonly KubeObject[]): ReadonlyMap<KubeObject, string> {
  const inOrder = inInstallOrder(objects as unknown as readonly ManifestSpec[]) as unknown as readonly KubeObject[];
  const answers = inOrder.map((object) => ({
    object,
    answer: trial.kubectl({ kind: "apply", objects: [object as unknown as ManifestSpec] }),
  }));
  trial.cluster.runUntil(() => answers.every(({ answer }) => answer() !== null), APPLY_MS, 200);
  const refused = new Map<KubeObject, string>();
  for (const { object, answer } of answers) {
    const response = answer();
    if (response?.kind === "failed") refused.set(object, response.status.message);
    else if (response?.kind !== "done") refused.set(object, "the API gives no answer");
  }
  return refused;
}

/** Waits until all pods are ready, or nothing has changed for a while. */
function settle(trial: Trial, workloads: readonly KubeObject[], deadlines: ProgressDeadlines): void {
  const quietMs = QUIET_MS + 1000 * Math.max(0, ...workloads.map(slowestProbe));
  const end = trial.nowMs + START_MS;
  let before = "";
  let changedAt = trial.nowMs;
  while (trial.nowMs < end && trial.nowMs - changedAt < quietMs) {
    trial.run(STEP_MS);
    deadlines.observe(trial);
    const state = trial.pods.map((pod) => `${pod.metadata.uid} ${pod.status?.phase} ${isPodReady(pod)}`).join();
    if (state !== before) changedAt = trial.nowMs;
    before = state;
    const isUp = workloads.every((object) => whyNotRunning(trial, object) === null);
    if (isUp && isScaled(trial) && servicesAnswer(trial)) break;
  }
  // Proxies collect changes for a second, and a rollout counts pods that have been ready for a while.
  const minReadySeconds = workloads.map((object) => (object as Deployment).spec?.minReadySeconds ?? 0);
  trial.run(AFTERWARDS_MS + 1000 * Math.max(0, ...minReadySeconds));
}

/** Whether the autoscalers have set the numbers of pods that they want. */
function isScaled(trial: Trial): boolean {
  return trial
    .objects<HorizontalPodAutoscaler>("horizontalpodautoscalers")
    .every(({ status }) => status !== undefined && status.currentReplicas === status.desiredReplicas);
}

function servicesAnswer(trial: Trial): boolean {
  const reach = new Reachability(trial);
  return servicesWithPods(trial).every((service) => reach.answeredShare(service) === 1);
}

/** How long the probes of a workload may take before a pod is ready, in seconds. */
function slowestProbe(object: KubeObject): number {
  const { containers = [] } = podSpecOf(object) ?? {};
  const delays = containers.flatMap(({ readinessProbe, startupProbe }) =>
    [readinessProbe, startupProbe].map((probe) => (probe?.initialDelaySeconds ?? 0) + 2 * (probe?.periodSeconds ?? 10)),
  );
  return Math.max(0, ...delays);
}

/** Finds Services without pods, and budgets that block every drain. */
function findingsIn(trial: Trial): readonly CheckFinding[] {
  const reach = new Reachability(trial);
  const silent = servicesWithPods(trial)
    .filter((service) => reach.answeredShare(service) === 0)
    .map((service: Service) => {
      const labels = Object.entries(service.spec.selector ?? {}).map(([key, value]) => `${key}=${value}`);
      const text = `answers nothing: no ready pod has ${labels.join(", ")}`;
      return { ...objectNameOf(service), id: "no-pods-behind", text };
    });
  const blocking = trial
    .objects<PodDisruptionBudget>("poddisruptionbudgets")
    .filter(
      ({ status }) => status !== undefined && status.expectedPods > 0 && status.desiredHealthy >= status.expectedPods,
    )
    .map((budget) => {
      const { expectedPods } = budget.status!;
      const what =
        expectedPods === 1
          ? "its only pod: no drain of that pod's node"
          : `its ${expectedPods} pods: no drain of their nodes`;
      return { ...objectNameOf(budget), id: "no-drain", text: `lets nobody evict ${what} ever ends` };
    });
  return [...silent, ...blocking];
}
