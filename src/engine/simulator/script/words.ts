/** Parts of the trace lines about the faults of a script. */
import type { Effect, MachineTypes, Micros } from "../../../../models/kernel/index.ts";
import type { World } from "../world.ts";

export function msText(us: Micros): string {
  return `${Math.max(0.1, Number((us / 1000).toFixed(1)))} ms`;
}

/** Returns a predicate for an effect, such as `sends vote to b`. */
export function describeEffect<T extends MachineTypes>(effect: Effect<T>, { system }: World<T>): string {
  switch (effect.kind) {
    case "send":
      return `sends ${system.messageKind(effect.message)} to ${effect.to}`;
    case "persist":
      return "writes a record";
    case "reply":
      return `answers ${effect.id}`;
    case "setTimer":
      return `sets the timer ${effect.name}`;
    case "cancelTimer":
      return `cancels the timer ${effect.name}`;
    case "note":
      return `notes ${effect.name}`;
  }
}

/** Returns the clause about the unsynced pieces that a power failure destroys, or "" if it destroys none. */
export function lossText(pieces: number, keep: number): string {
  if (keep >= pieces) return "";
  return keep === 0 ? "; its unsynced writes are lost" : `; the disk keeps ${keep} of ${pieces} unsynced pieces`;
}

/** Says how many unsynced records each file keeps in a power failure. */
export function fileLossText(files: ReadonlyMap<string, readonly unknown[]>, counts: readonly number[]): string {
  const shares = [...files].map(
    ([name, { length }], i) => `${JSON.stringify(name)} keeps ${Math.min(counts[i] ?? 0, length)} of ${length}`,
  );
  return shares.length === 0 ? "" : `; of the unsynced records, the file ${shares.join(", ")}`;
}
