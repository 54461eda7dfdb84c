import { expect, test } from "vitest";
import { durationsInSql } from "./sql-durations.ts";

test.each([
  ["UPDATE jobs SET until = now() + INTERVAL '30 seconds'", [30_000]],
  ["WHERE seen < now() - '1 min 30s'::interval OR at < now() - interval '2' hour", [90_000, 7_200_000]],
  ["interval '00:01:05'", [65_000]],
  ["SET LOCAL lock_timeout = '3s'; SET statement_timeout TO 500", [3000, 500]],
  ["SELECT set_config('idle_in_transaction_session_timeout', '1min', true)", [60_000]],
  ["user\0app\0statement_timeout\u00007000\0database\0app", [7000]],
  ["SET statement_timeout = 0", []],
  ["now() + $1 * interval '1 second', interval '1 s' * $2, interval '1 month'", []],
])("the durations in %j are %j", (sql, expected) => {
  expect(durationsInSql(sql).map(({ ms }) => ms)).toEqual(expected);
});
