import type { Micros } from "../kernel/index.ts";
import type { Backoff } from "./types.ts";

/**
 * Returns the remaining restart backoff of a container that ended at `endedAt` (client-go util/flowcontrol/backoff.go,
 * IsInBackOffSince). All times are wall-clock times, because the runtime reports the end of a container only in
 * wall-clock time.
 */
export function backoffLeft(
  backoffs: readonly Backoff[],
  key: string,
  endedAt: Micros,
  wall: Micros,
  maxUs: Micros,
): Micros {
  const entry = backoffs.find((one) => one.key === key);
  if (entry === undefined || hasExpired(entry, endedAt, maxUs)) return 0;
  return Math.max(0, entry.us - (wall - endedAt));
}

/**
 * Returns the backoffs after one more container restart or failed image pull. The backoff of `key` doubles up to
 * `maxUs`, or starts at `firstUs` if it is new or has expired (flowcontrol/backoff.go, Next).
 */
export function lengthened(
  backoffs: readonly Backoff[],
  key: string,
  endedAt: Micros,
  wall: Micros,
  firstUs: Micros,
  maxUs: Micros,
): readonly Backoff[] {
  const entry = backoffs.find((one) => one.key === key);
  const isNew = entry === undefined || hasExpired(entry, endedAt, maxUs);
  const us = isNew ? firstUs : Math.min(maxUs, entry.us * 2);
  return [...backoffs.filter((one) => one !== entry), { key, us, at: wall }];
}

/**
 * Whether a restart backoff has expired and is forgotten, which happens once the container has run for twice the
 * longest backoff (flowcontrol/backoff.go, hasExpired).
 */
export function hasExpired({ at }: Backoff, endedAt: Micros, maxUs: Micros): boolean {
  return endedAt - at > 2 * maxUs;
}

/** Formats a duration like Go: `10s`, `1m20s`, `5m0s`, `1.5s`, `250ms`. */
export function durationText(us: Micros): string {
  if (us < 1_000_000) return `${us / 1000}ms`;
  const seconds = us / 1_000_000;
  const minutes = Math.floor(seconds / 60);
  const rest = Math.round((seconds - minutes * 60) * 1_000_000) / 1_000_000;
  if (minutes === 0) return `${rest}s`;
  return minutes < 60 ? `${minutes}m${rest}s` : `${Math.floor(minutes / 60)}h${minutes % 60}m${rest}s`;
}
