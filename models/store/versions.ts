import type { KeyValue, Revision } from "./types.ts";

export function isTombstone(kv: KeyValue): boolean {
  return kv.version === 0;
}

/** The current version of a key, or null if the key does not exist. */
export function latest(versions: readonly KeyValue[] | undefined): KeyValue | null {
  if (versions === undefined) return null;
  const last = versions[versions.length - 1]!;
  return last.version === 0 ? null : last;
}

/** The position of the newest version at or below a revision; -1: there is none. */
export function positionAt(versions: readonly KeyValue[], revision: Revision): number {
  let high = versions.length - 1;
  // Most requests read the latest revision.
  if (high < 0 || versions[high]!.modRevision <= revision) return high;
  let low = -1;
  // The versions up to `low` are old enough; those from `high` on are not.
  while (high - low > 1) {
    const middle = (low + high) >>> 1;
    if (versions[middle]!.modRevision <= revision) low = middle;
    else high = middle;
  }
  return low;
}

/** The version of a key at a revision, or null if the key did not exist. */
export function liveAt(versions: readonly KeyValue[] | undefined, revision: Revision): KeyValue | null {
  if (versions === undefined) return null;
  const position = positionAt(versions, revision);
  if (position < 0) return null;
  const kv = versions[position]!;
  return kv.version === 0 ? null : kv;
}

/**
 * Returns a key's list of versions with `kv` appended. The new array is allocated with exactly the capacity that it
 * needs.
 */
export function withVersion(versions: readonly KeyValue[], kv: KeyValue): readonly KeyValue[] {
  const { length } = versions;
  const copy = new Array<KeyValue>(length + 1);
  for (let i = 0; i < length; i++) copy[i] = versions[i]!;
  copy[length] = kv;
  return copy;
}
