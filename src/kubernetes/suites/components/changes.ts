/** The changes that a user or a missing component makes during a component run. */
import { type Arbitrary, fc } from "../../../engine/harness/suite/fast-check.ts";
import type { ClusterOperation } from "../../cluster/scenario/operations.ts";
import type { ManifestSpec } from "../../cluster/scenario/schema.ts";
import { listOf, oneIn } from "../shared/draws.ts";
import type { Action } from "../shared/features/lifecycle/actions.ts";
import type { Inputs } from "./component.ts";

/** The time of the latest change that the least length of a run allows for. */
export const LAST_CHANGE_MS = 1400;

/** Generates the time of a change. Some changes come while the component still reacts to the last one. */
export const changeTime = fc.constantFrom(300, 301, 303, 700, LAST_CHANGE_MS);

export function inOrder(actions: readonly (readonly [atMs: number, Action])[]): readonly ClusterOperation[] {
  return actions.toSorted(([one], [other]) => one - other).flatMap(([atMs, act]) => act(atMs));
}

/** Generates the operations of up to `countMax` actions. */
export function changes(action: Arbitrary<Action>, countMax: number): Arbitrary<readonly ClusterOperation[]> {
  return listOf(fc.tuple(changeTime, action), 0, countMax).map(inOrder);
}

/** A change that depends on the objects with which a run starts. It is null if none of them can change in that way. */
export type Change = (objects: readonly ManifestSpec[]) => Action | null;

/** Generates one of these actions, whatever the objects are. */
export function anyOf(...actions: readonly Action[]): Arbitrary<Change> {
  return fc.constantFrom(...actions.map((action) => () => action));
}

/**
 * Generates the inputs of a controller. Each kind of change occurs in a third of the runs, and at most once, so that
 * a change can rely on the first state of its object.
 */
export function changing(
  objects: Arbitrary<readonly ManifestSpec[]>,
  kinds: readonly Arbitrary<Change>[],
  settings?: Arbitrary<object>,
): Arbitrary<Inputs> {
  const later = kinds.map((kind) => oneIn(3, fc.tuple(fc.tuple(changeTime, kind)), []));
  return fc.tuple(objects, fc.tuple(...later), settings ?? fc.constant(null)).map(([objects, drawn, settings]) => {
    const actions = drawn.flat().flatMap(([atMs, change]) => {
      const action = change(objects);
      return action === null ? [] : [[atMs, action] as const];
    });
    return { objects, workload: inOrder(actions), ...(settings && { settings }) };
  });
}
