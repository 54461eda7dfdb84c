// Detects commits after which the probe could not run, because Postgres went on to commit another transaction.
//
// Postgres can tell how many transaction ids were committed since a snapshot. Only transactions that write get an id,
// but so do their savepoints and exception blocks. Two ids therefore count as two commits only after statements that
// can end a transaction and go on.
import type { Rows } from "./protocol.ts";
import { quoteString } from "./sql.ts";

/**
 * How statements may commit before their end: by a `COMMIT` among them or in a `DO` block (`stated`), or in a
 * procedure that they call (`called`).
 */
export type InnerCommits = "stated" | "called";

/** Matches the first words of the statements that change no data. */
const CONTROL = /^(begin|start|commit|end|rollback|abort|savepoint|release|set|reset|show)$/;

/**
 * Returns how some statements may commit before their end, or null if they cannot.
 *
 * @param verbs the first words of the statements in lower case, preceded by `begin` if a transaction is open
 * @param sql the text of the statements, or null if it is unknown
 */
export function innerCommitsOf(verbs: readonly string[], sql: string | null): InnerCommits | null {
  const commit = verbs.findIndex((verb) => verb === "commit" || verb === "end");
  if (commit >= 0 && !verbs.slice(commit).every((verb) => CONTROL.test(verb))) return "stated";
  const code = verbs.findIndex((verb) => verb === "call" || verb === "do");
  const boundary = verbs.findLast((verb, i) => i < code && /^(begin|start|rollback|abort)$/.test(verb));
  // Procedural code cannot commit inside a transaction block.
  if (code < 0 || boundary === "begin" || boundary === "start") return null;
  if (verbs.includes("do") && (sql === null || /\bcommit\b/i.test(sql))) return "stated";
  return verbs.includes("call") || /\bcall\b/i.test(sql ?? "") ? "called" : null;
}

/** A query whose one row {@link missedCommitQuery} takes. */
export const SNAPSHOT_QUERY = "SELECT pg_catalog.pg_current_snapshot()::text AS snapshot";

/** Returns a query that has a row if several transactions have committed writes since the snapshot. */
export function missedCommitQuery([row]: Rows, inner: InnerCommits): string {
  const before = `${quoteString(String(row!["snapshot"]))}::pg_snapshot`;
  const nextId = (snapshot: string) => `pg_snapshot_xmax(${snapshot})::text::bigint`;
  const procedure = "EXISTS (SELECT FROM pg_proc WHERE prokind = 'p' AND prosrc ~* '[[:<:]]commit[[:>:]]')";
  return `SELECT 1 AS missed FROM (
      SELECT pg_snapshot_xip(${before}) AS id
      UNION ALL SELECT generate_series(${nextId(before)}, ${nextId("pg_current_snapshot()")} - 1)::text::xid8
    ) ids WHERE pg_xact_status(id) = 'committed' HAVING count(*) > 1 AND ${inner === "called" ? procedure : "true"}`;
}
