/** The isolation levels, weakest first. Each level includes all requirements of the levels before it. */
export const ISOLATION_LEVELS = [
  "read-uncommitted",
  "read-committed",
  "snapshot-isolation",
  "serializable",
  "strict-serializable",
] as const;

export type IsolationLevel = (typeof ISOLATION_LEVELS)[number];

/**
 * The anomalies, each with the weakest level that forbids it.
 *
 * Sources: Adya, Liskov, O'Neil, "Generalized Isolation Level Definitions" (2000); Kingsbury and Alvaro, "Elle" (2020);
 * for snapshot isolation, Cerone and Gotsman, "Analysing Snapshot Isolation" (2016).
 */
export const ANOMALIES = {
  "repeated-element": { forbiddenBy: "read-uncommitted", name: "a list with an element twice" },
  "incompatible-order": { forbiddenBy: "read-uncommitted", name: "two orders of the same list" },
  "garbage-read": { forbiddenBy: "read-uncommitted", name: "a value that nobody wrote" },
  "reordered-appends": { forbiddenBy: "read-uncommitted", name: "appends of one transaction out of order" },
  G0: { forbiddenBy: "read-uncommitted", name: "write cycle" },
  G1a: { forbiddenBy: "read-committed", name: "aborted read" },
  G1b: { forbiddenBy: "read-committed", name: "intermediate read" },
  G1c: { forbiddenBy: "read-committed", name: "circular information flow" },
  "future-read": { forbiddenBy: "read-committed", name: "a read of the transaction's own later write" },
  internal: { forbiddenBy: "snapshot-isolation", name: "a transaction that contradicts itself" },
  "lost-update": { forbiddenBy: "snapshot-isolation", name: "lost update" },
  "G-single": { forbiddenBy: "snapshot-isolation", name: "read skew" },
  "G-nonadjacent": { forbiddenBy: "snapshot-isolation", name: "a cycle that no snapshots explain" },
  "no-snapshot-order": { forbiddenBy: "snapshot-isolation", name: "no order of the writes fits snapshots" },
  G2: { forbiddenBy: "serializable", name: "write skew" },
  "no-serial-order": { forbiddenBy: "serializable", name: "every order of the writes leads to a cycle" },
  "G0-realtime": { forbiddenBy: "strict-serializable", name: "writes against the order of time" },
  "G1c-realtime": { forbiddenBy: "strict-serializable", name: "information from the future" },
  "G-single-realtime": { forbiddenBy: "strict-serializable", name: "stale read" },
  "G2-realtime": { forbiddenBy: "strict-serializable", name: "a cycle against the order of time" },
  "no-realtime-order": {
    forbiddenBy: "strict-serializable",
    name: "every order of the writes leads to a cycle, if the order of time counts",
  },
} as const satisfies Readonly<Record<string, { readonly forbiddenBy: IsolationLevel; readonly name: string }>>;

export type AnomalyKind = keyof typeof ANOMALIES;

/** Whether one level is at least as strong as another. */
export function isAsStrong(level: IsolationLevel, as: IsolationLevel): boolean {
  return ISOLATION_LEVELS.indexOf(level) >= ISOLATION_LEVELS.indexOf(as);
}

/** Returns the strongest isolation level that allows all of these anomalies, or null if no level does. */
export function strongestLevelAllowing(anomalies: readonly AnomalyKind[]): IsolationLevel | null {
  const weakest = Math.min(
    ISOLATION_LEVELS.length,
    ...anomalies.map((kind) => ISOLATION_LEVELS.indexOf(ANOMALIES[kind].forbiddenBy)),
  );
  return ISOLATION_LEVELS[weakest - 1] ?? null;
}
