import { Encoder } from "./encoding.ts";
import type { CandidateViolation, Judge, Watched } from "./judge.ts";
import { type MemoryMeter, Pool, type Pooled } from "./pool.ts";
import { isStep } from "./processes.ts";
import { COLUMN, localColumn } from "./state-space.ts";
import type { Track, Transition } from "./tracks.ts";

interface Memory extends Pooled {
  /** The violation that takes the place of a value. */
  readonly candidate: CandidateViolation | null;
}

const ENTRY_BYTES = 80;
/** The size of the cache of steps. Without a limit, it could need a hundred times as much memory as the states. */
const KNOWN_MAX = 200_000;

/** The values of the field `memory` of one monitor. The result of each distinct step is cached. */
export class Memories implements Track {
  readonly column: number;
  readonly outlastsFaults: boolean;
  readonly seesAllDeliveries: boolean;
  readonly #judge: Judge;
  readonly #watched: Watched;
  readonly #meter: MemoryMeter;
  readonly #encoder = new Encoder(false);
  readonly #values: Pool<Memory>;
  readonly #known = new Map<string, number>();
  #wasFull = false;
  /** The parts of states that the monitor reads, and their ids by process and state. */
  readonly #parts: Pool<{ readonly id: number }>;
  readonly #partIds: Map<Pooled, number>[] = [];

  constructor(column: number, judge: Judge, watched: Watched, meter: MemoryMeter) {
    const { onSend, onStep, pending } = watched.monitor;
    this.column = column;
    this.outlastsFaults = pending !== undefined;
    // Watching for reads of inputs would not do: a monitor may read only those of the steps that the search skips.
    this.seesAllDeliveries = onSend !== undefined || (onStep !== undefined && watched.property.ignoresInputs !== true);
    this.#judge = judge;
    this.#watched = watched;
    this.#meter = meter;
    this.#values = new Pool(meter);
    this.#parts = new Pool(meter);
    this.#idOf(null);
  }

  /** Gives the monitor a copy of the memory that it has in a state. */
  restore(row: Int32Array): void {
    this.#watched.monitor.memory = this.#judge.copy(this.#values.items[row[this.column]!]!.value);
  }

  candidateIn(row: Int32Array): CandidateViolation | null {
    return this.#values.items[row[this.column]!]!.candidate;
  }

  after(given: Transition): number {
    // To a monitor that waits for syncs, a step that a crash undoes is only that crash.
    const isUndone = given.outcome.isUndone === true && this.#watched.property.awaitsSyncs === true;
    const transition = isUndone
      ? { ...given, stimulus: given.space.rules.processes.signal(given.local.process, "stop") }
      : given;
    const { row, next, outcome } = transition;
    const id = row[this.column]!;
    const isUnseen = !isStep(transition) && outcome.crash === null && next[COLUMN.history] === row[COLUMN.history];
    if (isUnseen || outcome.failure !== null || this.candidateIn(row) !== null) return id;
    const key = this.#keyOf(transition);
    let after = this.#known.get(key);
    if (after === undefined) {
      this.restore(row);
      after = this.#idOf(this.#judge.showStep(this.#watched, transition));
      this.#cache(key, after);
    }
    return after;
  }

  #cache(key: string, after: number): void {
    if (this.#known.size === KNOWN_MAX) {
      this.#known.clear();
      this.#wasFull = true;
    }
    this.#known.set(key, after);
    if (!this.#wasFull) this.#meter.bytes += ENTRY_BYTES + key.length;
  }

  /** Returns a text that is equal for two transitions only if the monitor cannot tell them apart. */
  #keyOf(transition: Transition): string {
    const { space, row, next, local, stimulus, outcome } = transition;
    const { stepped, crash, picks, atUs } = outcome;
    let key = `${row[this.column]} ${row[COLUMN.history]} ${next[COLUMN.history]} ${local.process}`;
    key += ` ${isStep(transition) ? this.#partId(local.process, stepped) : ""}${crash === null ? "" : "!"}`;
    for (let process = 0; process < space.count; process++)
      key += ` ${this.#partId(process, space.localOf(row, process).state)}`;
    if (!this.seesAllDeliveries) return key;
    return `${key} ${row[localColumn(local.process)]} ${stimulus.id} ${picks} ${atUs} ${crash?.afterEffects}`;
  }

  /** Returns a number that is equal for two states of a machine only if the monitor reads the same of both. */
  #partId(process: number, state: Pooled | null): number {
    if (state === null) return -1;
    if (this.#watched.property.reads === undefined) return state.id;
    this.#partIds[process] ??= new Map();
    const ids = this.#partIds[process];
    if (!ids.has(state)) {
      const key = this.#encoder.encode(this.#judge.partReadBy(this.#watched, process, state.value));
      ids.set(state, this.#parts.get(key, (id) => ({ id })).id);
      this.#meter.bytes += ENTRY_BYTES;
    }
    return ids.get(state)!;
  }

  #idOf(candidate: CandidateViolation | null): number {
    // The monitor is asked for its obligations after the search, and must not change a stored value then.
    const { memory } = this.#watched.monitor;
    const key = this.#encoder.encode([candidate, memory]);
    return this.#values.get(key, (id) => ({ id, value: this.#judge.copy(memory), candidate })).id;
  }
}
