import type { MachineTypes } from "../../../models/kernel/index.ts";
import type { Agenda } from "./agenda.ts";
import type { WorldEvent } from "./process.ts";
import type { ClockProfile, DiskProfile, NetworkProfile } from "./system.ts";
import type { TraceSink } from "./trace.ts";

export interface WorldOptions<T extends MachineTypes> {
  readonly seed: string | number;
  readonly network: NetworkProfile;
  readonly disk: DiskProfile;
  readonly clock: ClockProfile;
  /** The kinds of fault that get a column in {@link RuleCoverage}. */
  readonly faultKinds: readonly string[];
  /** Chooses what happens next; by default, the earliest event. */
  readonly agenda?: Agenda<WorldEvent<T>>;
  /** Receives a full trace. This is slow, so campaigns leave it out. */
  readonly trace?: TraceSink;
}
