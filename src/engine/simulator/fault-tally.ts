import type { ProcessId } from "../../../models/kernel/index.ts";
import { DISK_CALL_FAULTS, type Fault } from "./fault-kinds.ts";

/** Whether a fault has no effect unless its target makes a certain call while it is active. */
export function needsCall(fault: Fault): boolean {
  return fault.kind === "pause" ? fault.goroutine !== undefined : DISK_CALL_FAULTS.includes(fault.kind);
}

/** Counts the faults of a world. A fault that needs a call counts only once it has affected one. */
export class FaultTally {
  readonly counts = new Map<string, number>();
  /** The number of faults that have begun, by kind, with or without an effect. */
  readonly begun = new Map<string, number>();
  /** The active faults that have affected no call yet. */
  readonly waiting = new Set<{ readonly kind: string; readonly targets: readonly ProcessId[] }>();

  count(kind: string): void {
    this.counts.set(kind, (this.counts.get(kind) ?? 0) + 1);
  }

  /** Records that the active faults of a kind have affected a call of a process. */
  affect(kind: Fault["kind"] | undefined, id: ProcessId): void {
    for (const fault of this.waiting) {
      if (fault.kind !== kind || !fault.targets.includes(id)) continue;
      this.waiting.delete(fault);
      this.count(kind);
    }
  }
}
