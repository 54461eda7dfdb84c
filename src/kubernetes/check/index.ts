import { indexValues } from "../../../models/machinery/client/indexers.ts";
import type { KubeObject, Node } from "../../../models/machinery/kinds/index.ts";
import { UsageError } from "../../runner/files/usage-error.ts";
import { attachedDisks } from "../cluster/driver/disks.ts";
import { displayName, displayNameOf } from "../cluster/driver/names.ts";
import { PODS_MAX, totalDesiredPods } from "../cluster/driver/sizing.ts";
import { podsByWorkload, podsOf } from "../cluster/driver/workloads.ts";
import type { Manifests } from "../cluster/manifests/index.ts";
import { type Application, applicationOf, withPodCounts } from "./application/index.ts";
import { setupOf } from "./application/simulation.ts";
import { installManifests } from "./apply-manifests.ts";
import { avoidingDiskNodes } from "./disk-moves.ts";
import type { Expectation } from "./expectations.ts";
import { type ModelledState, runExperiment, subjectsToMeasure } from "./experiment.ts";
import { type Incident, type IncidentTarget, podChoicesOf, targetsOf } from "./incidents.ts";
import { type CheckManifests, objectsIn } from "./input/types.ts";
import type { MeasuredSubjects } from "./meter.ts";
import { PHASES_MS, SILENT_NODES, untilHeartbeatMs, worstOfPhases } from "./phases.ts";
import type { Baseline, Finding, IncidentResult, LoadedObject } from "./result.ts";
import { reachSteadyState, type SteadyState } from "./steady-state.ts";
import type { Trial } from "./trial.ts";
import { failClosedWebhooksIn, registerWebhooks } from "./webhooks.ts";

export { INCIDENTS } from "./incidents.ts";
export type { IncidentResult } from "./result.ts";

/** The input of a check, its fault-free cluster, and the results of its incidents. */
export interface Check {
  readonly manifests: CheckManifests;
  /** The nodes from `--nodes` or among the manifests. If empty, the cluster has the nodes that the manifests need. */
  readonly nodes: readonly Node[];
  readonly calm: ModelledState;
  readonly incidents: readonly Incident[];
  readonly results: readonly IncidentResult[];
  readonly expectations: readonly Expectation[];
  /** Is called before each further run. */
  readonly tell: (what: string, target: string) => void;
}

/** A check with all that its verdict depends on. */
export interface AssessedCheck extends Check {
  readonly findings: readonly Finding[];
  readonly baseline: Baseline | null;
  /** The measured services and workloads that have a limit. */
  readonly limited: readonly string[];
}

/** Applies manifests to a fault-free cluster, and reports the resulting state of each object. */
export function applyManifests(manifests: CheckManifests, nodes: readonly Node[]): ModelledState {
  const application = applicationOf(objectsIn(manifests), manifests.statements);
  const webhooks = failClosedWebhooksIn(objectsIn(manifests));
  const steady = installManifests(manifests, nodes, setupOf(application, webhooks.length > 0), application);
  const registered = new Set(registerWebhooks(steady.trial, webhooks).map(displayNameOf));
  const loaded = steady.loaded.map(
    (one): LoadedObject => (registered.has(displayName(one)) ? { ...one, state: "running", reason: "" } : one),
  );
  return withApplication({ ...steady, loaded }, application);
}

/** Gives a steady state its model of the programs. The model must have the timings with which the state was reached. */
export function withApplication(steady: SteadyState, application: Application): ModelledState {
  const pods = podsByWorkload(steady.trial);
  return { ...steady, application: withPodCounts(application, (workload) => pods.get(workload)?.length ?? 0) };
}

/** @throws UsageError if the objects ask for more pods than a simulated cluster may have */
export function assertFewEnoughPods(objects: readonly KubeObject[]): void {
  const pods = totalDesiredPods(objects);
  if (pods > PODS_MAX) throw new UsageError(`the manifests ask for ${pods} pods: expected at most ${PODS_MAX}`);
}

/**
 * The incidents that move volumes between nodes. Their results depend on timing, because a volume can detach only after
 * its node's next status report says that it is unmounted.
 */
const MOVES_DISKS: readonly string[] = ["node-drained", "pod-killed", "rollout"];
/**
 * The largest cluster in which an incident is run at several offsets from the node heartbeat. Larger clusters use only
 * one offset, because each run is slow.
 */
const PHASED_NODES_MAX = 12;

/** An incident with one of its targets. */
export interface Experiment {
  readonly incident: string;
  readonly target: string;
  /** Runs the experiment in a copy of the steady state. */
  readonly tryOut: () => IncidentResult;
}

/**
 * Returns an experiment for each incident and each of its targets. The experiments are independent of each other.
 *
 * @param isFilmed whether to record the status history of each service, node and pod
 */
export function planExperiments(
  steady: ModelledState,
  manifests: Pick<Manifests, "objects">,
  incidents: readonly Incident[],
  recordsHistory = false,
): readonly Experiment[] {
  const watched = subjectsToMeasure(steady, manifests);
  return incidents.flatMap((incident) =>
    targetsOf(incident, steady.trial, watched.workloads).map((target) => ({
      incident: incident.name,
      target: target.name,
      tryOut: () => runWorstCase(steady.trial, incident, target, watched, { isFilmed: recordsHistory }),
    })),
  );
}

/**
 * Runs an incident at each offset from the node heartbeat that matters for it, and returns the worst figures. If it
 * replaces pods that have disks, the new pods get other nodes in these runs. One more run leaves the choice to the
 * scheduler, because a rollout that waits for a disk never shows the requests that its old pod would drop. All
 * these runs are repeated for each distinct pod that the incident can delete.
 *
 * @param options.phasesMs the offsets to use instead
 */
export function runWorstCase(
  steady: Trial,
  incident: Incident,
  target: IncidentTarget,
  watched: MeasuredSubjects,
  { isFilmed = false, phasesMs }: { readonly isFilmed?: boolean; readonly phasesMs?: readonly number[] } = {},
): IncidentResult {
  const runs = podChoicesOf(incident, target, steady).flatMap((choice) => {
    const runsIn = (trial: Trial, runsMax?: number) =>
      (phasesMs ?? phasesFor(incident, choice, trial))
        .slice(0, runsMax)
        .map((phaseMs) => runExperiment(trial, incident, choice, watched, { phaseMs, isFilmed }));
    const moving = avoidingDiskNodes(steady, incident, choice);
    return moving === null ? runsIn(steady) : [...runsIn(moving), ...runsIn(steady, 1)];
  });
  return worstOfPhases(runs);
}

function phasesFor({ name }: Incident, target: IncidentTarget, trial: Trial): readonly number[] {
  if (name.split("+").some((part) => SILENT_NODES.includes(part) || part === "node-restarted"))
    return [untilHeartbeatMs(trial, target.nodes)];
  return MOVES_DISKS.includes(name) && hasDisks(trial, target) && trial.nodes.length <= PHASED_NODES_MAX
    ? PHASES_MS
    : [0];
}

function hasDisks(trial: Trial, { nodes, workload }: IncidentTarget): boolean {
  const disks = attachedDisks(trial);
  if (disks.length === 0) return false;
  const claims = workload === null ? [] : podsOf(trial, workload).flatMap((pod) => indexValues("byClaim", pod));
  return disks.some(({ claim, node }) => nodes.includes(node) || claims.includes(claim));
}

/**
 * Returns the problems that show without any fault: objects that do not start, and budgets and Services that do not
 * work.
 */
export function steadyStateProblems(objects: readonly KubeObject[]): readonly string[] {
  if (totalDesiredPods(objects) > PODS_MAX) return [];
  const { loaded, findings } = reachSteadyState(objects, []);
  const idle = loaded.filter(({ state }) => state !== "running");
  const broken = findings.filter(({ id }) => id === "no-drain" || id === "no-pods-behind");
  return [
    ...idle.map((object) => `${displayName(object)} is ${object.state}: ${object.reason}`),
    ...broken.map((finding) => `${displayName(finding)} ${finding.text}`),
  ];
}
