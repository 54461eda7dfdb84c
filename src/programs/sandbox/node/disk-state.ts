import type { DiskErrorFault } from "../../../engine/simulator/storage.ts";
import type { DiskMonitor, FallibleCall } from "./realm/disk-records.ts";

/** A narrator learns of a process only after its first step, so this many calls of that step always get their line. */
const EARLY_LINES_MAX = 16;

/** The faults of a program's disk, and their consequences so far. The state outlives restarts of the process. */
class DiskState {
  /** The active faults, each with the number of calls that it still lets succeed. */
  readonly faults = new Set<{ readonly fault: DiskErrorFault; spared: number }>();
  /** Whether the disk has changed or lost data that the program had reason to trust. */
  isDamaged = false;
  /** Whether the program has stopped with an error since the disk was damaged. */
  hasRefusedDamage = false;
  isNarrated = false;
  earlyLinesLeft = EARLY_LINES_MAX;
  /** The errors since the last start, by the number of the call. A Go process that is replayed gets them again. */
  readonly #errors = new Map<number, string>();
  #calls = 0;

  /** Whether a fault has made a call fail since the last start. */
  get hasReturnedError(): boolean {
    return this.#errors.size > 0;
  }

  /** Must be called before each start of the process. */
  restart(): void {
    this.#errors.clear();
    this.#calls = 0;
  }

  /** @param readLine reads the calling line from the program's stack, which is slow */
  monitor(readLine: DiskMonitor["callerLine"]): DiskMonitor {
    return {
      errorOf: (call, nth) => this.#errorOf(call, nth),
      callerLine: () => (this.isNarrated || this.earlyLinesLeft-- > 0 ? readLine() : undefined),
    };
  }

  #errorOf(call: FallibleCall, nth: number): string | null {
    if (nth > this.#calls) {
      this.#calls = nth;
      for (const active of this.faults)
        if (affects(active.fault, call) && active.spared-- <= 0)
          this.#errors.set(nth, active.fault.kind === "fullDisk" ? "ENOSPC" : "EIO");
    }
    return this.#errors.get(nth) ?? null;
  }
}

function affects(fault: DiskErrorFault, call: FallibleCall): boolean {
  if (fault.kind === "fullDisk") return call === "grow";
  return fault.calls === (call === "grow" ? "write" : call);
}

const byProcess = new WeakMap<object, DiskState>();

/** The config identifies the process, because each run has its own config objects. */
export function diskStateOf(config: object): DiskState {
  return byProcess.getOrInsertComputed(config, () => new DiskState());
}
