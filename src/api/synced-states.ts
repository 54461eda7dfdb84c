import type { MachineTypes } from "../../models/kernel/index.ts";
import type { MonitorContext } from "../engine/checkers/property.ts";
import { beginsWithSync } from "../engine/simulator/disk.ts";
import type { ProcessView } from "../engine/simulator/system.ts";
import { type RunningProcess, runningProcesses } from "./properties.ts";

/**
 * The processes as a property with a memory sees them. A step that begins with a synced write counts only once that sync
 * is done. Until then a crash can undo it, and no other process would ever know of it.
 */
export class SyncedStates<T extends MachineTypes> {
  readonly #context: MonitorContext<T>;
  /** The processes that wait for such a sync, each with its earlier state. That of a starting process is null. */
  readonly #held = new Map<RunningProcess<T>, T["state"]>();

  constructor(context: MonitorContext<T>) {
    this.#context = context;
  }

  /** Returns whether the step that a process has just taken must wait. In a search, a step and its sync are one event. */
  hold(process: ProcessView<T>, before: T["state"]): boolean {
    if (this.#context.isExhaustive || !beginsWithSync(process.effects ?? [])) return false;
    this.#held.set(process, before);
    return true;
  }

  /** Ends the wait of a process, after its sync or its crash. Returns whether it was waiting. */
  release(process: ProcessView<T>): boolean {
    return this.#held.delete(process);
  }

  /** Returns the running processes, or none while the first start of one waits for its sync. */
  get running(): readonly RunningProcess<T>[] {
    const { processes } = this.#context;
    const held = this.#held;
    if (held.size === 0) return runningProcesses(processes);
    if (processes.some((one) => held.get(one) === null && one.incarnation === 0)) return [];
    return runningProcesses(processes.map((one) => (held.has(one) ? { ...one, state: held.get(one) } : one)));
  }
}
