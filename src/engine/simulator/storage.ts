import type { Effect, MachineTypes, ProcessId } from "../../../models/kernel/index.ts";
import type { Fault, HealFault } from "./fault-kinds.ts";
import type { ProcessView } from "./system.ts";

/** A fault during which the file calls of a process return errors. */
export type DiskErrorFault = Extract<Fault, { readonly kind: "fullDisk" | "diskError" }>;

/** Returns the new durable content of a disk. `random` draws numbers in [0, 1) from the disk's own stream. */
export type DiskRewrite<T extends MachineTypes> = (
  durable: T["durable"],
  unsynced: readonly T["record"][],
  random: () => number,
) => T["durable"];

/** The disk faults of a system whose records describe a file system. They replace those for a log of records. */
export interface Storage<T extends MachineTypes> {
  /** Returns the change that a power failure makes to the disk of a process. */
  losePower(process: ProcessView<T>, isTorn: boolean): DiskRewrite<T>;
  /** Returns the change that the fault `corrupt` makes to a disk with this content, or null if it must spare the disk. */
  damage(process: ProcessView<T>, content: T["durable"], all: readonly ProcessView<T>[]): DiskRewrite<T> | null;
  /** Makes file calls fail until the returned function is called. Returns null if the process gets no errors. */
  failCalls(process: ProcessView<T>, fault: DiskErrorFault): HealFault | null;
  /** Whether an effect is a file call that has returned within its step. */
  isCompletedCall(this: void, effect: Effect<T>): boolean;
  /** Whether an effect of the process `id` passes the program's data to a client or another process. */
  isOutput(effect: Effect<T>, id: ProcessId): boolean;
  /**
   * Whether properties see a step's state before its first output even if a fault ends the process within that step.
   * They need that if they compare answers with the state.
   */
  readonly showsStateBeforeOutput?: boolean;
  /** Returns a state without its output and its exit, to stand in while a step's file calls are being made. */
  interimState(state: T["state"]): T["state"];
}
