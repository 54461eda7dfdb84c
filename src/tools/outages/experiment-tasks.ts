import type { Node } from "../../../models/machinery/kinds/index.ts";
import type { Manifests } from "../../cluster/manifests/index.ts";
import { incidentsNamed } from "./incident-names.ts";
import { type IncidentResult, loadCalmly, type Ordeal, ordealsOf } from "./index.ts";

/** What a worker needs to take its share of incidents. */
export interface OrdealsTask {
  readonly manifests: Manifests;
  readonly nodes: readonly Node[];
  /** Their names. */
  readonly incidents: readonly string[];
  readonly isFilmed: boolean;
  /** How many of them any thread has taken: a number of 32 bits. */
  readonly taken: SharedArrayBuffer;
}

/** A result, and the number of its ordeal. */
export type Tried = readonly [number, IncidentResult];

/** Tries what no other thread has taken, until nothing is left. */
export function* takeTurns(
  ordeals: readonly Ordeal[],
  taken: SharedArrayBuffer,
  tell: (incident: string, target: string) => void,
): Generator<Tried> {
  const counter = new Int32Array(taken);
  for (let i = Atomics.add(counter, 0, 1); i < ordeals.length; i = Atomics.add(counter, 0, 1)) {
    const { incident, target, tryOut } = ordeals[i]!;
    tell(incident, target);
    yield [i, tryOut()];
  }
}

/** Takes a worker's share. The same manifests give the same calm cluster in every thread, and so the same list. */
export function takeShare({ manifests, nodes, incidents, isFilmed, taken }: OrdealsTask): readonly Tried[] {
  const ordeals = ordealsOf(loadCalmly(manifests, nodes), manifests, incidentsNamed(incidents), isFilmed);
  return [...takeTurns(ordeals, taken, () => {})];
}
