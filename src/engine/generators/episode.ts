import { type Arbitrary, fc } from "../harness/suite/fast-check.ts";
import type { Operation } from "../harness/suite/scenario.ts";
import type { Fault, FaultPointSpec } from "../simulator/faults.ts";

/**
 * A timed combination of faults and operations that creates a situation which independent random actions rarely reach.
 */
export interface Episode<Op extends Operation> {
  readonly faults: readonly Fault[];
  readonly workload: readonly Op[];
}

/**
 * The moment at which a fault starts: a time, and optionally an action of a process, such as sending a message, that
 * the fault waits for after that time.
 */
export type Trigger = Pick<Fault, "atMs" | "on">;

/** Returns the fault point at the `nth` time that a process sends a message of the kind `detail`. */
export function onSend(
  process: string,
  detail: string,
  nth = 1,
  edge: FaultPointSpec["edge"] = "after",
): FaultPointSpec {
  return { process, effect: "send", detail, nth, edge };
}

/** A fault that makes a process or a host unavailable for a while. */
export function outage(
  kind: "kill" | "crash" | "pause" | "partition",
  trigger: Trigger,
  target: string,
  durationMs: number,
): Fault {
  if (kind === "kill") return { kind, ...trigger, target, downMs: durationMs };
  if (kind === "crash") return { kind, ...trigger, target, downMs: durationMs, torn: false };
  if (kind === "pause") return { kind, ...trigger, target, durationMs };
  return { kind, ...trigger, side: [target], direction: "both", durationMs };
}

/**
 * Creates a suite's episode generator from a table of episode kinds. The generator draws an episode of one of the kinds
 * that it is given.
 */
export function episodeGenerator<Kind extends string, Context, E>(
  table: Readonly<Record<Kind, (context: Context) => Arbitrary<E>>>,
) {
  return (kinds: readonly Kind[], context: Context): Arbitrary<E> =>
    fc.oneof(...kinds.map((kind) => table[kind](context)));
}
