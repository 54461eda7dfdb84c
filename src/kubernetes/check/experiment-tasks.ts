import type { Node } from "../../../models/machinery/kinds/index.ts";
import type { Manifests } from "../cluster/manifests/index.ts";
import { parseIncidentNames } from "./incidents.ts";
import { applyManifests, type Experiment, type IncidentResult, planExperiments } from "./index.ts";

/** The input of a worker that takes a share of the experiments. */
export interface ExperimentsTask {
  readonly manifests: Manifests;
  readonly nodes: readonly Node[];
  /** Their names. */
  readonly incidents: readonly string[];
  readonly isFilmed: boolean;
  /** How many of them any thread has taken: a number of 32 bits. */
  readonly taken: SharedArrayBuffer;
}

/** A result, and the index of its experiment. */
export type NumberedResult = readonly [number, IncidentResult];

/** Tries what no other thread has taken, until nothing is left. */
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

/** Takes a worker's share. The same manifests give the same steady state in every thread, and so the same list. */
export function performExperimentsTask({
  manifests,
  nodes,
  incidents,
  isFilmed,
  taken,
}: ExperimentsTask): readonly NumberedResult[] {
  const experiments = planExperiments(
    applyManifests(manifests, nodes),
    manifests,
    parseIncidentNames(incidents),
    isFilmed,
  );
  return [...runUnclaimedExperiments(experiments, taken, () => {})];
}
