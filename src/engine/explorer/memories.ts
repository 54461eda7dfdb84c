import { Encoder } from "./encoding.ts";
import type { Judge, Suspicion, Watched } from "./judge.ts";
import { type MemoryMeter, Pool, type Pooled } from "./pool.ts";
import { isStep } from "./processes.ts";
import { COLUMN, localColumn } from "./state-space.ts";
import type { Track, Transition } from "./tracks.ts";

interface Memory extends Pooled {
  /** The violation that takes the place of a value. */
  readonly suspicion: Suspicion | null;
}

const ENTRY_BYTES = 80;

/** The values of the field `memory` of one monitor. The monitor sees each distinct step only once for each value. */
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

  constructor(column: number, judge: Judge, watched: Watched, meter: MemoryMeter) {
    this.column = column;
    this.outlastsFaults = watched.monitor.pending !== undefined;
    this.seesAllDeliveries = watched.monitor.onSend !== undefined;
    this.#judge = judge;
    this.#watched = watched;
    this.#meter = meter;
    this.#values = new Pool(meter);
    this.#idOf(null);
  }

  /** Gives the monitor a copy of the memory that it has in a state. */
  restore(row: Int32Array): void {
    this.#watched.monitor.memory = structuredClone(this.#values.items[row[this.column]!]!.value);
  }

  suspicionIn(row: Int32Array): Suspicion | null {
    return this.#values.items[row[this.column]!]!.suspicion;
  }

  after(transition: Transition): number {
    const { row, next, outcome } = transition;
    const id = row[this.column]!;
    const isUnseen = !isStep(transition) && outcome.crash === null && next[COLUMN.history] === row[COLUMN.history];
    if (isUnseen || outcome.failure !== null || this.suspicionIn(row) !== null) return id;
    const key = this.#keyOf(transition);
    let after = this.#known.get(key);
    if (after === undefined) {
      this.restore(row);
      after = this.#idOf(this.#judge.showStep(this.#watched, transition));
      this.#known.set(key, after);
      this.#meter.bytes += ENTRY_BYTES + key.length;
    }
    return after;
  }

  /** Returns a text that is equal for two transitions only if the monitor cannot tell them apart. */
  #keyOf(transition: Transition): string {
    const { space, row, next, local, stimulus, outcome } = transition;
    const { stepped, crash, picks, atUs } = outcome;
    let key = `${row[this.column]} ${row[COLUMN.history]} ${next[COLUMN.history]} ${local.process}`;
    key += ` ${isStep(transition) ? stepped?.id : ""}${crash === null ? "" : "!"}`;
    for (let process = 0; process < space.count; process++) key += ` ${space.localOf(row, process).state?.id ?? ""}`;
    if (!this.seesAllDeliveries) return key;
    return `${key} ${row[localColumn(local.process)]} ${stimulus.id} ${picks} ${atUs} ${crash?.afterEffects}`;
  }

  #idOf(suspicion: Suspicion | null): number {
    // The monitor is asked for its doubts after the search, and must not change a stored value then.
    const { memory } = this.#watched.monitor;
    const key = this.#encoder.encode([suspicion, memory]);
    return this.#values.get(key, (id) => ({ id, value: structuredClone(memory), suspicion })).id;
  }
}
