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
  /**
   * The kinds of fault that get a column in the coverage table, which counts the branches of the models that are taken
   * during each kind of fault. See {@link RuleCoverage}.
   */
  readonly faultKinds: readonly string[];
  /** The event queue, which chooses what happens next. By default, the earliest event comes first. */
  readonly agenda?: Agenda<WorldEvent<T>>;
  /** Receives a full trace. Tracing is slow, so campaigns omit it. */
  readonly trace?: TraceSink;
}
