import type { Micros } from "../kernel/index.ts";
import type { ClientTurn } from "./turn.ts";
import type { ClientConfig } from "./types.ts";

// The names of a client's timers. The number of the session follows, or the id of the watch's work.

/**
 * Name prefix of a session's work timer, which fires when its call times out, its backoff has elapsed, or it has held
 * its lock or lease for the requested time.
 */
export const WORK_TIMER = "work/";
/** Name prefix of the timer that fires when a session's lease is due for renewal, or a renewal has timed out. */
export const RENEW_TIMER = "renew/";
/** Name prefix of the timer that fires when a session's lease may have expired. */
export const EXPIRE_TIMER = "expire/";
/**
 * Name prefix of a watch's timer, which fires when opening a stream times out, the stream has been silent for too long,
 * or a backoff has elapsed.
 */
export const WATCH_TIMER = "watch/";
/** Name prefix of the timer that ends a watch after its requested duration. */
export const WATCH_END_TIMER = "watchEnd/";

/** A time that no run reaches. `Infinity` is not used because JSON cannot represent it. */
export const NEVER: Micros = Number.MAX_SAFE_INTEGER;

/** How long an application waits after some failures in a row: the wait doubles with each, up to a maximum. */
export function backoffOf(config: ClientConfig, failures: number): Micros {
  const doublings = Math.min(Math.max(failures - 1, 0), 30);
  return Math.min(config.backoffMaxUs, config.backoffUs * 2 ** doublings);
}

/**
 * Sets a timer to a random delay between `us / 2` and `us`, so that clients that failed together do not retry together.
 */
export function setJittered(turn: ClientTurn, name: string, us: Micros): void {
  turn.setTimer(name, Math.floor(us / 2), us);
}
