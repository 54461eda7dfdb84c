import type { MachineTypes, Micros, Persist } from "../../../models/kernel/index.ts";
import type { Process } from "./process.ts";

/**
 * An fsync for which only one thread of a program waits. The next effect must be a message of the process to itself,
 * which wakes that thread.
 */
export type BackgroundSync<DiskRecord> = Persist<DiskRecord> & { readonly isBackground: true };

/** Completes fsyncs while their processes go on. */
export class BackgroundSyncs<T extends MachineTypes> {
  /** The processes whose next effect is the message that waits for an fsync. */
  readonly begun = new Set<Process<T>>();
  #hanging: (() => void)[] = [];
  readonly #after: (us: Micros, action: () => void) => void;

  constructor(after: (us: Micros, action: () => void) => void) {
    this.#after = after;
  }

  /** Calls `done` once the process's disk has completed an fsync, unless the process has ended by then. */
  wait(process: Process<T>, done: () => void, incarnation = process.incarnation): void {
    const { disk } = process;
    if (disk.hung > 0) this.#hanging.push(() => this.wait(process, done, incarnation));
    else
      this.#after(disk.syncLatencyUs(), () => {
        if (process.incarnation !== incarnation) return;
        disk.sync();
        done();
      });
  }

  /** Continues the fsyncs whose disks no longer hang. */
  release(): void {
    for (const retry of this.#hanging.splice(0)) retry();
  }
}
