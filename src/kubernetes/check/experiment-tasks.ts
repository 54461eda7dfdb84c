import type { Node } from "../../../models/machinery/kinds/index.ts";
import type { Manifests } from "../cluster/manifests/index.ts";
import { parseIncidentNames } from "./incidents.ts";
import { applyManifests, type Experiment, type IncidentResult, planExperiments } from "./index.ts";

/** The input of a worker that takes a share of the experiments. */
export interface ExperimentsTask {
  readonly manifests: Manifests;
  /** The part of the manifests that is measured. The default is all of them, and the cluster always has all. */
  readonly measured?: Pick<Manifests, "objects">;
  readonly nodes: readonly Node[];
  /** The names of the incidents to run. */
  readonly incidents: readonly string[];
  readonly isFilmed: boolean;
  /** A shared 32-bit counter of the experiments that threads have claimed so far. */
  readonly taken: SharedArrayBuffer;
}

/** The index of an experiment (one incident on one target) in the list that all threads share, and its result. */
export type NumberedResult = readonly [number, IncidentResult];

/** Claims and runs experiments that no other thread has claimed, until none are left. */
export function* runUnclaimedExperiments(
  experiments: readonly Experiment[],
  taken: SharedArrayBuffer,
  tell: (incident: string, target: string) => void,
): Generator<NumberedResult> {
  const counter = new Int32Array(taken);
  for (let i = Atomics.add(counter, 0, 1); i < experiments.length; i = Atomics.add(counter, 0, 1)) {
    const { incident, target, tryOut } = experiments[i]!;
    tell(incident, target);
    yield [i, tryOut()];
  }
}

/**
 * Runs a worker's share of the experiments. Every thread builds the same list of experiments, because the same
 * manifests give the same steady state.
 */
export function performExperimentsTask(task: ExperimentsTask): readonly NumberedResult[] {
  const { manifests, measured = manifests, nodes, incidents, isFilmed, taken } = task;
  const steady = applyManifests(manifests, nodes);
  const experiments = planExperiments(steady, measured, parseIncidentNames(incidents), isFilmed);
  return [...runUnclaimedExperiments(experiments, taken, () => {})];
}
