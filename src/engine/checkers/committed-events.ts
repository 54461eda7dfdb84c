import type { Key, KeyValue, Revision } from "../../../models/store/types.ts";

/** The maximum number of store revisions whose committed changes are remembered. Beyond it, the oldest are evicted. */
const REVISIONS_MAX = 65_536;

/** A change to one key in a committed revision. */
export interface CommittedEvent {
  /** The version after the change; a tombstone for a delete. */
  readonly kv: KeyValue;
  /** The version before the change. Null if the key did not exist, and undefined if that is unknown. */
  readonly previous: KeyValue | null | undefined;
}

/** A store that was never written to has this revision. */
const FIRST: Revision = 1;

/**
 * Records the changes in each revision of a store, as seen on the first member that applied the revision. Revisions
 * must be added in order.
 */
export class CommittedEvents {
  #base: Revision = FIRST + 1;
  #revisions: (readonly CommittedEvent[] | null)[] = [];
  /** The latest version of each key. */
  readonly #current = new Map<Key, KeyValue>();
  /**
   * The first revision after the latest gap in the record. If there was a gap, a key that is missing from
   * {@link #current} may still exist in the store.
   */
  #completeFrom: Revision = FIRST + 1;

  /** The latest revision that is known. */
  get latest(): Revision {
    return this.#base + this.#revisions.length - 1;
  }

  /**
   * Returns the changes of a revision, in order. Returns null if the revision is in the future, was skipped, or has
   * been evicted.
   */
  at(revision: Revision): readonly CommittedEvent[] | null {
    const position = revision - this.#base;
    return position >= 0 && position < this.#revisions.length ? this.#revisions[position]! : null;
  }

  /** Adds a revision after the {@link latest}. Revisions between the two count as missing. */
  add(revision: Revision, changes: readonly KeyValue[]): void {
    if (revision > this.latest + 1) {
      this.#completeFrom = revision;
      this.#current.clear();
      while (this.latest < revision - 1) this.#revisions.push(null);
    }
    this.#revisions.push(changes.map((kv) => ({ kv, previous: this.#previousOf(kv) })));
    for (const kv of changes) this.#current.set(kv.key, kv);
    if (this.#revisions.length > REVISIONS_MAX) {
      this.#base += REVISIONS_MAX / 2;
      this.#revisions = this.#revisions.slice(REVISIONS_MAX / 2);
    }
  }

  #previousOf({ key }: KeyValue): KeyValue | null | undefined {
    const previous = this.#current.get(key);
    if (previous === undefined) return this.#completeFrom > FIRST + 1 ? undefined : null;
    return isTombstone(previous) ? null : previous;
  }
}

/** Whether a version of a key is a tombstone, which records that the key was deleted. */
export function isTombstone({ version }: KeyValue): boolean {
  return version === 0;
}

/** Whether two versions are equal in every field. */
export function sameVersion(left: KeyValue, right: KeyValue): boolean {
  return (
    left === right ||
    (left.key === right.key &&
      left.modRevision === right.modRevision &&
      left.createRevision === right.createRevision &&
      left.version === right.version &&
      left.value === right.value &&
      left.lease === right.lease)
  );
}
