/** The values of a {@link Fold}. Each pair of a value and a change is folded only once. */
import { Encoder } from "./encoding.ts";
import type { CandidateViolation } from "./judge.ts";
import { type MemoryMeter, Pool, type Pooled } from "./pool.ts";
import type { Fold } from "./types.ts";

/** A step as the fold sees it. */
export interface Change {
  readonly id: number;
  readonly before: Pooled | null;
  readonly after: Pooled;
}

interface Folded extends Pooled {
  /** The violation that takes the place of a value. */
  readonly candidate: CandidateViolation | null;
  /** The ids of the values that follow, by the id of the change. */
  readonly next: Map<number, number>;
}

const ENTRY_BYTES = 40;

export class Folds {
  readonly #fold: Fold;
  readonly #meter: MemoryMeter;
  readonly #encoder = new Encoder(false);
  readonly #views: Pool<Pooled>;
  readonly #viewOfState = new Map<Pooled, Pooled>();
  readonly #changes: Pool<Change>;
  readonly #values: Pool<Folded>;

  constructor(fold: Fold, meter: MemoryMeter) {
    this.#fold = fold;
    this.#meter = meter;
    this.#views = new Pool(meter);
    this.#changes = new Pool(meter);
    this.#values = new Pool(meter);
    // The initial value has the id 0.
    this.#idOf(fold.initial, null);
  }

  /** Returns the change between two states of a machine, or null if the fold sees none. */
  changeOf(from: Pooled | null, to: Pooled): Change | null {
    const before = from && this.#viewOf(from);
    const after = this.#viewOf(to);
    return before === after ? null : this.#changes.get(`${before?.id} ${after.id}`, (id) => ({ id, before, after }));
  }

  /** Returns the id of the value that follows from a value and a change. */
  after(id: number, change: Change): number {
    const folded = this.#values.items[id]!;
    return folded.next.get(change.id) ?? this.#compute(folded, change);
  }

  candidateOf(id: number): CandidateViolation | null {
    return this.#values.items[id]!.candidate;
  }

  #compute(folded: Folded, { id, before, after }: Change): number {
    if (folded.candidate !== null) return folded.id;
    let candidate: CandidateViolation | null = null;
    const previous = before === null ? null : before.value;
    const value = this.#fold.next(folded.value, previous, after.value, (property, explanation) => {
      candidate ??= { property, explanation };
    });
    const next = candidate === null && value === folded.value ? folded.id : this.#idOf(value, candidate);
    folded.next.set(id, next);
    this.#meter.bytes += ENTRY_BYTES;
    return next;
  }

  #idOf(value: unknown, candidate: CandidateViolation | null): number {
    const key = this.#encoder.encode([candidate, candidate === null ? value : null]);
    return this.#values.get(key, (id) => ({ id, value, candidate, next: new Map() })).id;
  }

  #viewOf(state: Pooled): Pooled {
    return this.#viewOfState.getOrInsertComputed(state, () => {
      const value = this.#fold.view(state.value);
      this.#meter.bytes += ENTRY_BYTES;
      return this.#views.get(this.#encoder.encode(value), (id) => ({ id, value }));
    });
  }
}
