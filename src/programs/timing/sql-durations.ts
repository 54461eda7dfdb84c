import type { Duration } from "../sandbox/node/realm/durations.ts";

/** Milliseconds per unit, by the names that Postgres takes in intervals and settings. */
const UNITS: readonly (readonly [RegExp, number])[] = [
  [/^(ms|msecs?|milliseconds?)$/, 1],
  [/^(s|secs?|seconds?)$/, 1000],
  [/^(m|mins?|minutes?)$/, 60_000],
  [/^(h|hrs?|hours?)$/, 3_600_000],
  [/^(d|days?)$/, 86_400_000],
];

/**
 * Matches the SQL intervals `interval '30 s'`, `interval '30' second` and `'30 s'::interval`, but not `$1 * interval '1
 * s'`, where the interval is only a unit.
 */
const INTERVAL =
  /(?<!\*\s*)\binterval\s*'([^']*)'(?!\s*\*)(?:\s+(second|minute|hour|day)\b)?|(?<!\*\s*)'([^']*)'\s*::\s*interval\b(?!\s*\*)/g;

/** The pattern for a number in SQL, which is quoted if it was a parameter, and may have a cast. */
const COUNT = String.raw`\(?'?(?<![$\w])(\d+(?:\.\d+)?)'?(?:::\w+)?\)?`;
const UNIT = String.raw`(?:interval\s*'([^']*)'|'([^']*)'::interval)`;

/**
 * Patterns for intervals that are computed from a number, each with a function that converts its capture groups to
 * milliseconds.
 */
const COMPUTED: readonly (readonly [RegExp, (parts: readonly (string | undefined)[]) => number])[] = [
  [new RegExp(String.raw`${COUNT}\s*\*\s*${UNIT}`, "g"), ([count, a, b]) => Number(count) * intervalMs(a ?? b!)],
  [new RegExp(String.raw`${UNIT}\s*\*\s*${COUNT}`, "g"), ([a, b, count]) => Number(count) * intervalMs(a ?? b!)],
  [
    new RegExp(String.raw`${COUNT}\s*(?:\|\||,)\s*' ?([a-z]+)'\s*\)\s*::\s*interval`, "g"),
    (parts) => intervalMs(parts.join(" ")),
  ],
  [
    new RegExp(String.raw`\bmake_interval\s*\(\s*(\w+)\s*(?:=>|:=)\s*${COUNT}(?:\s*/\s*(\d+))?`, "g"),
    ([unit, count, divisor = 1]) => intervalMs(`${count} ${unit}`) / Number(divisor),
  ],
  [/\bcast\s*\(\s*'([^']*)'\s+as\s+interval\b/g, ([text]) => intervalMs(text!)],
  [/(?:now\(\)|current_timestamp)\s*[+-]\s*'(\d[^':]*[a-z])'(?!\s*::)/g, ([text]) => intervalMs(text!)],
];

/**
 * Matches a Postgres timeout setting in SET, in set_config(), or among the parameters of a new connection, where a zero
 * byte follows each name.
 */
const TIMEOUT =
  /\b((?:statement|lock|transaction|idle_in_transaction_session|idle_session)_timeout)(?:\0|\s*=|\s+to|',)\s*'?(\d+) ?([a-z]*)/g;

/**
 * Returns the intervals and timeouts in a message to Postgres. The message's parameters must already be filled in as
 * strings.
 */
export function durationsInSql(message: string): readonly Duration[] {
  if (!/interval|_timeout|now\(|current_timestamp/i.test(message)) return [];
  const text = message.toLowerCase();
  const intervals = [...text.matchAll(INTERVAL)].map(([, literal, unit = "", cast]) => ({
    ms: intervalMs(`${literal ?? cast} ${unit}`),
    what: "an interval in SQL",
  }));
  const timeouts = [...text.matchAll(TIMEOUT)].map(([, name, count, unit]) => ({
    ms: Number(count) * (unitMs(unit!) ?? 1),
    what: `the ${name} of Postgres`,
  }));
  const computed = COMPUTED.flatMap(([pattern, msOf]) =>
    [...text.matchAll(pattern)].map(([, ...parts]) => ({ ms: msOf(parts), what: "an interval in SQL" })),
  );
  return [...intervals, ...computed, ...timeouts].filter(({ ms }) => ms > 0);
}

/** Parses a Postgres interval into milliseconds. Returns 0 if it has an unsupported unit, such as months. */
function intervalMs(text: string): number {
  const [, hours, minutes, seconds = 0] = /^(\d+):(\d+)(?::([\d.]+))?\s*$/.exec(text) ?? [];
  if (hours !== undefined) return ((Number(hours) * 60 + Number(minutes)) * 60 + Number(seconds)) * 1000;
  const parts = [...text.matchAll(/(\d+(?:\.\d+)?)\s*([a-z]*)/g)];
  return parts.reduce((sum, [, count, unit]) => sum + Number(count) * (unitMs(unit || "s") ?? Number.NaN), 0) || 0;
}

function unitMs(name: string): number | undefined {
  return UNITS.find(([names]) => names.test(name))?.[1];
}
