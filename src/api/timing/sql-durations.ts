import type { Duration } from "../../sandbox/node/realm/durations.ts";

/** Milliseconds per unit, by the names that Postgres takes in intervals and settings. */
const UNITS: readonly (readonly [RegExp, number])[] = [
  [/^(ms|msecs?|milliseconds?)$/, 1],
  [/^(s|secs?|seconds?)$/, 1000],
  [/^(m|mins?|minutes?)$/, 60_000],
  [/^(h|hrs?|hours?)$/, 3_600_000],
  [/^(d|days?)$/, 86_400_000],
];

/** `interval '30 s'`, `interval '30' second` and `'30 s'::interval`. Not `$1 * interval '1 s'`, which is only a unit. */
const INTERVAL =
  /(?<!\*\s*)\binterval\s*'([^']*)'(?!\s*\*)(?:\s+(second|minute|hour|day)\b)?|'([^']*)'\s*::\s*interval\b/g;

/** In SET, in set_config(), and among the parameters of a new connection, where a zero byte follows each name. */
const TIMEOUT =
  /\b((?:statement|lock|transaction|idle_in_transaction_session|idle_session)_timeout)(?:\0|\s*=|\s+to|',)\s*'?(\d+) ?([a-z]*)/g;

/** The intervals and timeouts that are written out in a message to Postgres. */
export function durationsInSql(message: string): readonly Duration[] {
  if (!/interval|_timeout/i.test(message)) return [];
  const text = message.toLowerCase();
  const intervals = [...text.matchAll(INTERVAL)].map(([, literal, unit = "", cast]) => ({
    ms: intervalMs(`${literal ?? cast} ${unit}`),
    what: "an interval in SQL",
  }));
  const timeouts = [...text.matchAll(TIMEOUT)].map(([, name, count, unit]) => ({
    ms: Number(count) * (unitMs(unit!) ?? 1),
    what: `the ${name} of Postgres`,
  }));
  return [...intervals, ...timeouts].filter(({ ms }) => ms > 0);
}

/** 0 for an interval with another unit, such as months. */
function intervalMs(text: string): number {
  const [, hours, minutes, seconds = 0] = /^(\d+):(\d+)(?::([\d.]+))?\s*$/.exec(text) ?? [];
  if (hours !== undefined) return ((Number(hours) * 60 + Number(minutes)) * 60 + Number(seconds)) * 1000;
  const parts = [...text.matchAll(/(\d+(?:\.\d+)?)\s*([a-z]*)/g)];
  return parts.reduce((sum, [, count, unit]) => sum + Number(count) * (unitMs(unit || "s") ?? Number.NaN), 0) || 0;
}

function unitMs(name: string): number | undefined {
  return UNITS.find(([names]) => names.test(name))?.[1];
}
