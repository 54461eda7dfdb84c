import { expect, test } from "vitest";
import { CALENDAR_START_MS } from "../sandbox/calendar.ts";
import { buildMessage, joinMessages } from "../sandbox/postgres/protocol.ts";
import { DatabaseTraffic } from "./database-traffic.ts";

const command = (...parts: readonly unknown[]) =>
  `*${parts.length}\r\n${parts.map((part) => `$${String(part).length}\r\n${part}\r\n`).join("")}`;

function query(sql: string, ...values: readonly unknown[]): string {
  const parameters = values.flatMap((value) => [String(value).length, Buffer.from(String(value))]);
  const bind = buildMessage("B", "", "", Uint8Array.of(0, 0, 0, values.length), ...parameters, Uint8Array.of(0, 0));
  return joinMessages([buildMessage("P", "", sql, Uint8Array.of(0, 0)), bind]).toString("latin1");
}

test.each<[string, (nowMs: number, n: number) => string, readonly number[]]>([
  ["a factor", () => query("SET until = now() + $1 * interval '1 second'", 30), [30_000]],
  ["a factor with a cast", () => query("now() + interval '1 ms' * $2::int", "a", 2500), [2500]],
  ["an interval", () => query("now() + $1::interval, now() - $2", "20 seconds", "2 min"), [20_000, 120_000]],
  ["a text", () => query("now() - ($1 || ' milliseconds')::interval", 7000), [7000]],
  ["make_interval", () => query("make_interval(secs => $1::float / 1000)", 45_000), [45_000]],
  ["a timeout", () => query("SELECT set_config('lock_timeout', $1, true)", "3s"), [3000]],
  ["a date", (now) => query("SET until = $1", new Date(now + 30_000).toISOString().replace("Z", "+00:00")), [30_000]],
  ["a date in the past", (now) => query(`WHERE at < '${new Date(now - 8000).toISOString()}'`), [8000]],
  ["milliseconds in SQL", (now, n) => query("SET until = $1 WHERE id = $2", now + 12_000, n), [12_000]],
  ["a score", (now, n) => command("zadd", `leases:${n}`, now + 15_000, `job-${n}`), [15_000]],
  ["a field of JSON", (now) => command("set", "lock", JSON.stringify({ id: 7, until: now + 6000 })), [6000]],
  ["seconds", (now) => command("set", "lock", Math.floor(now / 1000) + 60), [expect.closeTo(60_000, -3.4)]],
  ["a few seconds", (now) => command("set", "lock", Math.floor(now / 1000) + 5), [expect.closeTo(5000, -3.4)]],
  ["the present in seconds", (now) => command("set", "seen", Math.floor(now / 1000)), []],
  ["the present", (now) => query("VALUES ($1, $2)", now, new Date(now).toISOString()), []],
  ["constants and counters", (_, n) => command("hset", "a", "price", 30_000, "n", n, "id", 1000 + n), []],
  [
    "an earlier date that is written again",
    () => query("SET created = $1", new Date(CALENDAR_START_MS + 250).toISOString()),
    [],
  ],
  [
    "a date before the run",
    () => query("WHERE at < $1", new Date(CALENDAR_START_MS - 9700).toISOString()),
    [10_000, 11_100, 11_800, 13_000, 14_500],
  ],
  ["a fixed date", () => query("VALUES ($1)", "1990-05-01 00:00:00"), []],
])("the durations in %s", (_what, write, expected) => {
  const traffic = new DatabaseTraffic();
  const stated = [300, 1400, 2100, 3300, 4800]
    .map((ms) => CALENDAR_START_MS + ms)
    .flatMap((nowMs, n) => traffic.read("c", write(nowMs, n), nowMs));
  expect([...new Set([...stated, ...traffic.deadlines].map(({ ms }) => ms))]).toEqual(expected);
});
