import type { RaftContext } from "./raft-property.ts";

/** The context of a monitor that an exhaustive search creates again for each step. */
interface RestoringContext extends Omit<RaftContext, "processes"> {
  /** Returns the value that the same call returned for the previous step, with all changes since, or else `initial`. */
  restore?<Value extends object>(initial: Value): Value;
}

/**
 * Declares plain data that a monitor changes in place. The monitors that also check users' own Rafts must keep all their
 * data in such values, so that `verify` can make them a part of its states. Call it while the monitor is created.
 */
export function remembered<Value extends object>(context: RestoringContext, initial: Value): Value {
  return context.restore?.(initial) ?? initial;
}
