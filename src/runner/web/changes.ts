import { mapEntries, type OrderedMap, slice, type Vector } from "../../../models/kernel/index.ts";

/** Hides what nobody should read, as a replacer of JSON.stringify does. */
export type RedactingReplacer = (key: string, value: unknown) => unknown;

/** A value in a state that has become another one. */
export interface StateChange {
  /** `raft.log[3].term` */
  readonly path: string;
  /** Undefined: it was not there. */
  readonly before: unknown;
  readonly after: unknown;
}

/** The fields of a value, as a reader thinks of them: the trees of the models' own data structures do not show. */
export function fieldsOf(value: object): readonly (readonly [string, unknown])[] {
  if ("size" in value && "root" in value) return mapEntries(value as OrderedMap<unknown>);
  if ("shift" in value && "tail" in value) {
    const vector = value as Vector<unknown>;
    return slice(vector, 0, vector.length).map((item, i) => [String(i), item]);
  }
  return Object.entries(value);
}

/** Up to `limit` of the smallest parts of a state that a step has changed. Shared parts are skipped. */
export function changesBetween(
  before: unknown,
  after: unknown,
  redact: RedactingReplacer,
  limit: number,
): readonly StateChange[] {
  const changes: StateChange[] = [];
  // An object that is added or removed as a whole may contain a secret anywhere.
  const redacted = (value: unknown) => (isObject(value) ? JSON.parse(JSON.stringify(value, redact)) : value);
  const compare = (path: string, old: unknown, now: unknown) => {
    if (old === now || changes.length >= limit) return;
    if (!isObject(old) || !isObject(now)) {
      changes.push({ path, before: redacted(old), after: redacted(now) });
      return;
    }
    const known = new Map(fieldsOf(old));
    const isList = Array.isArray(now) || "tail" in now;
    const at = (key: string) => (isList ? `${path}[${key}]` : path === "" ? key : `${path}.${key}`);
    for (const [key, value] of fieldsOf(now)) {
      if (known.get(key) !== value) compare(at(key), redact(key, known.get(key)), redact(key, value));
      known.delete(key);
    }
    for (const [key, value] of known) compare(at(key), redact(key, value), undefined);
  };
  compare("", before, after);
  return changes;
}

/** Sorts the changes that a text mentions first: `compactRevision` for "compacted up to revision 33". */
export function sortByRelevance(changes: readonly StateChange[], text: string): readonly StateChange[] {
  const topic = text.toLowerCase();
  const scoreOf = ({ path }: StateChange) => {
    const words = new Set(path.match(/[A-Z]?[a-z]{4,}/g)?.map((word) => word.toLowerCase()));
    return [...words].filter((word) => topic.includes(word)).length;
  };
  return changes
    .map((change) => ({ change, score: scoreOf(change) }))
    .sort((a, b) => b.score - a.score)
    .map(({ change }) => change);
}

function isObject(value: unknown): value is object {
  return typeof value === "object" && value !== null;
}
