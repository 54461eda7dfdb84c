/**
 * A program runs a whole step at once, and the simulator makes the step's file calls afterwards. A fault can end the
 * process among those calls, so properties must not see the new state earlier: it may show the results of code that
 * never ran.
 */
import type { Effect, Input, MachineTypes } from "../../../models/kernel/index.ts";
import type { FaultPoints } from "./fault-points.ts";
import type { Process } from "./process.ts";
import type { Storage } from "./storage.ts";

/** An entry among the effects of a step, at which the step's state becomes visible. `input` is null for a start. */
export interface StepResult<T extends MachineTypes> {
  readonly kind: "stepResult";
  readonly state: T["state"];
  readonly input: Input<T> | null;
}

/** Returns the number of effects that a process must carry out before properties see its new state. */
export function effectsBeforeResult<T extends MachineTypes>(
  { id, stepCostUs }: Process<T>,
  effects: readonly Effect<T>[],
  storage: Storage<T>,
  points: FaultPoints,
): number {
  const count = effects.findLastIndex(storage.isCompletedCall) + 1;
  if (count === 0) return 0;
  const calls = effects.slice(0, count);
  const reached = points.reachedBy(id, calls);
  if (!storage.showsStateBeforeOutput && reached.some(({ victim }) => victim === "self" || victim === id)) return count;
  // No other process may learn of a state that properties cannot see yet.
  const output = calls.findIndex((effect) => storage.isOutput(effect, id));
  const unseen = output < 0 ? calls : calls.slice(0, output);
  const mayStall =
    reached.length > 0 || stepCostUs > 0 || unseen.some((effect) => effect.kind === "persist" && effect.sync);
  return mayStall ? unseen.length : 0;
}
