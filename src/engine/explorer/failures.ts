import type { ProcessId } from "../../../models/kernel/index.ts";
import type { FailureRecord, FailureRules } from "../simulator/failures.ts";
import { type MemoryMeter, Pool } from "./pool.ts";
import type { Stimulus } from "./processes.ts";
import type { StateSpace } from "./state-space.ts";
import { IMPOSSIBLE, type Track, type Transition } from "./tracks.ts";

/** A value of the track. Before the faults end, no process is `lost`. */
export interface FailureState extends Omit<FailureRecord, "down"> {
  readonly id: number;
}

/** Keeps a search within the failure assumptions, and keeps processes down that must not restart. */
export class Failures implements Track {
  readonly column: number;
  readonly outlastsFaults = true;
  /** Whether the search has stopped a process that may stay down. */
  hasLosses = false;
  readonly #rules: FailureRules;
  readonly #ids: readonly ProcessId[];
  readonly #states: Pool<FailureState>;
  readonly #endings = new Map<string, readonly FailureState[]>();

  constructor(column: number, rules: FailureRules, ids: readonly ProcessId[], meter: MemoryMeter) {
    this.column = column;
    this.#rules = rules;
    this.#ids = ids;
    this.#states = new Pool(meter);
    this.#pooled([], []);
  }

  admits(_space: StateSpace, row: Int32Array, { kind, process }: Stimulus): boolean {
    if (kind !== "restart") return true;
    const id = this.#ids[process]!;
    return this.#rules.restarts(id) && !this.stateIn(row).lost.includes(id);
  }

  after({ space, row, local, outcome }: Transition): number {
    if (outcome.crash === null) return row[this.column]!;
    const id = this.#ids[local.process]!;
    const { failed } = this.stateIn(row);
    const record = { down: this.#downIn(space, row), failed, lost: [] };
    if (!this.#rules.mayStop(id, record)) return IMPOSSIBLE;
    this.hasLosses ||= this.#rules.mayLose(id, record);
    const isNew = this.#rules.remembers(id) && !failed.includes(id);
    return isNew ? this.#pooled([...failed, id].sort(), []).id : row[this.column]!;
  }

  /** Returns each choice of the processes that stay down if the faults end in a state, from none upwards. */
  endingsOf(space: StateSpace, row: Int32Array): readonly FailureState[] {
    const down = this.#downIn(space, row);
    return this.#endings.getOrInsertComputed(JSON.stringify(down), () => {
      const choices: (readonly ProcessId[])[] = [[]];
      for (const id of down.filter((one) => this.#rules.restarts(one)))
        for (const lost of [...choices])
          if (this.#rules.mayLose(id, { down, failed: [], lost })) choices.push([...lost, id]);
      return choices.map((lost) => this.#pooled([], lost));
    });
  }

  stateIn(row: Int32Array): FailureState {
    return this.#states.items[row[this.column]!]!;
  }

  #downIn(space: StateSpace, row: Int32Array): readonly ProcessId[] {
    return this.#ids.filter((_, process) => space.localOf(row, process).state === null);
  }

  #pooled(failed: readonly ProcessId[], lost: readonly ProcessId[]): FailureState {
    return this.#states.get(JSON.stringify([failed, lost]), (id) => ({ id, failed, lost }));
  }
}
