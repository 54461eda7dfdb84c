import { describe, expect, test } from "vitest";
import { rewriteSql } from "./rewrite.ts";
import { splitStatements } from "./sql.ts";
import { parseTimeout, settingsIn } from "./timeouts.ts";

test("a semicolon ends a statement only outside quotes, comments and blocks", () => {
  const statements = [
    `SELECT ';''', E'\\';', "a;""b", $1, $x$ $$; $x$`,
    "SELECT /* ; /* ; */ ; */ 1 -- ;\n+ 1",
    "CREATE RULE r AS ON INSERT TO t DO (NOTIFY a; NOTIFY b)",
    "CREATE FUNCTION f() RETURNS int BEGIN ATOMIC SELECT CASE WHEN true THEN 1 END; END",
    "BEGIN",
    "SELECT 'never closed;",
  ];
  const sql = statements.join(" ;;\n");
  expect(splitStatements(sql).map(({ start, end }) => sql.slice(start, end))).toEqual(statements);
});

describe("a program's SQL", () => {
  test.each([
    ["SELECT CURRENT_DATE, localtime (2)", 'SELECT pg_catalog."current_date"(), pg_catalog."localtime" (2)'],
    ["DO $a$ PERFORM current_date $a$", 'DO $a$ PERFORM pg_catalog."current_date"() $a$'],
    [
      "CREATE FUNCTION f() AS 'SELECT ''current_date'', current_date'",
      `CREATE FUNCTION f() AS 'SELECT ''current_date'', pg_catalog."current_date"()'`,
    ],
    ["SET LOCAL lock_timeout TO 5", "SET LOCAL seatrial.lock_timeout TO 5"],
    ["SELECT current_setting('lock_timeout')", "SELECT current_setting('seatrial.lock_timeout')"],
  ])("%s is rewritten", (sql, rewritten) => {
    expect(rewriteSql(sql)).toEqual({ sql: rewritten, gaps: [] });
  });

  test.each([
    `SELECT 'current_date', "current_date", t.current_date, 1 AS current_date, $$current_date$$ -- current_date`,
    "UPDATE jobs SET lock_timeout = 5",
    "CREATE TYPE due AS ENUM ('now', 'today')",
    "CREATE EXTENSION IF NOT EXISTS pg_stat_statements",
    "SELECT * FROM t TABLESAMPLE SYSTEM (1) REPEATABLE (7)",
  ])("%s stays as it is", (sql) => {
    expect(rewriteSql(sql)).toEqual({ sql, gaps: [] });
  });

  test.each([
    ["SELECT 'Today'::date", "postgres.realTime: 'today'"],
    ["SELECT timestamp with time zone 'now'", "postgres.realTime: 'now'"],
    ["DO $$ BEGIN EXECUTE 'SELECT current_date'; END $$", "postgres.realTime: CURRENT_DATE in EXECUTE"],
    ["SELECT * FROM pg_stat_activity", "postgres.statistics: pg_stat_activity"],
    ["SELECT * FROM t TABLESAMPLE SYSTEM (1)", "postgres.randomness: TABLESAMPLE"],
    ["CREATE FUNCTION f() SET lock_timeout = 1 AS ''", "postgres.timeout: lock_timeout in a function"],
    ["GRANT pg_execute_server_program TO me", "postgres.superuser: pg_execute_server_program"],
  ])("%s has a gap", (sql, gap) => {
    expect(rewriteSql(sql).gaps).toEqual([gap]);
  });
});

test("a timeout has Postgres's units, and 0 turns it off", () => {
  expect(["250", "1.5s", "2 min", "0", "soon"].map(parseTimeout)).toEqual([250, 1500, 120_000, Infinity, Number.NaN]);
});

test("a startup message has settings as parameters and as options", () => {
  const parameters = { user: "me", options: "-c search_path=a,\\ b --lock-timeout=5 -cwork_mem=1MB", TimeZone: "UTC" };
  expect(Object.fromEntries(settingsIn(new Map(Object.entries(parameters))))).toEqual({
    search_path: "a, b",
    "seatrial.lock_timeout": "5",
    work_mem: "1MB",
    timezone: "UTC",
  });
});
