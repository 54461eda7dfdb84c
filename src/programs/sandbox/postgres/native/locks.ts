// Finds out from Postgres's lock manager which processes wait for which.
import type { Backend } from "./backend.ts";

/** The real process ids that each process waits for. */
export type WaitGraph = ReadonlyMap<number, readonly number[]>;

export async function blockersOf(monitor: Backend, sessions: readonly { backend: Backend }[]): Promise<WaitGraph> {
  const pids = sessions.map(({ backend }) => backend.pid);
  const rows = await monitor.query(`SELECT pid, pg_blocking_pids(pid) || pg_safe_snapshot_blocking_pids(pid) AS by
    FROM unnest('{${pids.join(",")}}'::int[]) pid`);
  return new Map(rows.map(({ pid, by }) => [pid as number, (String(by).match(/\d+/g) ?? []).map(Number)]));
}

/**
 * The lock modes, each with the modes that conflict with it, written as digits that index this list. From table 13.2 of
 * Postgres's manual.
 */
const CONFLICTS = Object.entries({
  AccessShareLock: "7",
  RowShareLock: "67",
  RowExclusiveLock: "4567",
  ShareUpdateExclusiveLock: "34567",
  ShareLock: "23567",
  ShareRowExclusiveLock: "234567",
  ExclusiveLock: "1234567",
  AccessExclusiveLock: "01234567",
});

function conflict(wanted: unknown, held: unknown): boolean {
  const place = CONFLICTS.findIndex(([mode]) => mode === held);
  return place !== -1 && CONFLICTS.some(([mode, others]) => mode === wanted && others.includes(String(place)));
}

/** A wait of one process for a lock that another process holds. Postgres's deadlock.c calls this a "hard edge". */
export interface LockWait {
  readonly pid: number;
  readonly holder: number;
  /** A description of the lock, such as "ShareLock on transaction 735". */
  readonly lock: string;
}

export async function lockWaits(monitor: Backend): Promise<readonly LockWait[]> {
  const rows = await monitor.query(`SELECT pid, mode, granted,
      concat(locktype, ROW(database, relation, page, tuple, virtualxid, transactionid, classid, objid, objsubid)) AS key,
      CASE locktype WHEN 'transactionid' THEN 'transaction ' || transactionid
        WHEN 'relation' THEN format('relation %s of database %s', relation, database)
        WHEN 'tuple' THEN format('tuple (%s,%s) of relation %s of database %s', page, tuple, relation, database)
        WHEN 'advisory' THEN format('advisory lock [%s,%s,%s,%s]', database, classid, objid, objsubid)
        ELSE locktype END AS object
    FROM pg_locks`);
  return rows
    .filter(({ granted }) => !granted)
    .flatMap(({ pid, mode, key, object }) =>
      rows
        .filter((held) => held["granted"] && held["key"] === key && held["pid"] !== pid && conflict(mode, held["mode"]))
        .map((held) => ({ pid: pid as number, holder: held["pid"] as number, lock: `${mode} on ${object}` })),
    );
}

/**
 * Returns the edges of a wait cycle that leads from the process `start` back to it, or null if there is none. If there
 * are several cycles, returns the first in the order of `edges`.
 */
export function cycleThrough<Edge extends Omit<LockWait, "lock">>(
  start: number,
  edges: readonly Edge[],
): Edge[] | null {
  const visited = new Set<number>();
  const search = (pid: number): Edge[] | null => {
    visited.add(pid);
    for (const edge of edges.filter((one) => one.pid === pid)) {
      const rest = edge.holder === start ? [] : visited.has(edge.holder) ? null : search(edge.holder);
      if (rest !== null) return [edge, ...rest];
    }
    return null;
  };
  return search(start);
}
