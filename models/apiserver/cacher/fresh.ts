import { tooLargeResourceVersion } from "../../machinery/status.ts";
import type { Revision } from "../../store/types.ts";
import { note } from "../notes.ts";
import { answer } from "../rest/answers.ts";
import { answerFromCache, readFromStore } from "../rest/read.ts";
import { askProgress } from "../storage/streams.ts";
import type { FlightDraft, ServerTurn } from "../turn.ts";
import type { Next } from "../types.ts";

/**
 * Answers a get or a list from the cache once the cache has reached `revision` (watch_cache.go,
 * waitUntilFreshAndBlock). If there are no new events, only the store can confirm that the cache is up to date, so the
 * server requests a progress notification. If the wait times out, the request is read from the store if `fallback` is
 * true, and is rejected otherwise.
 */
export function awaitFresh(turn: ServerTurn, flight: FlightDraft, revision: Revision, fallback: boolean): Next | null {
  const { reflector, now } = turn;
  const { freshWaitUs, progressIntervalUs } = turn.state.config;
  if (reflector.revision >= revision) return answer(answerFromCache(turn, flight));
  turn.note(note.freshWait);
  flight.stage = { kind: "fresh", revision, until: now + freshWaitUs, fallback };
  turn.keep(flight);
  reflector.waiting = [...reflector.waiting, flight.id];
  askProgress(turn);
  turn.wakeBy(now + progressIntervalUs);
  return null;
}

/**
 * Answers the gets and lists that were waiting for the watch caches to reach a revision that they have now reached. The
 * other requests keep waiting.
 */
export function cacheAdvanced(turn: ServerTurn): void {
  const { waiting, revision } = turn.reflector;
  if (waiting.length === 0) return;
  const still: string[] = [];
  const served: FlightDraft[] = [];
  for (const id of waiting) {
    const flight = turn.flight(id);
    if (flight === undefined || flight.stage.kind !== "fresh") continue;
    if (flight.stage.revision <= revision) served.push(flight);
    else still.push(id);
  }
  if (still.length < waiting.length) turn.reflector.waiting = still;
  for (const flight of served) turn.finish(flight, answerFromCache(turn, flight));
}

/**
 * Ends the waits for a fresh cache that have timed out. If other requests are still waiting, requests another progress
 * notification from the store.
 */
export function waitsDue(turn: ServerTurn): void {
  if (!isAnyoneWaiting(turn)) return;
  endWaits(turn, turn.now);
  if (isAnyoneWaiting(turn)) askProgress(turn);
}

/**
 * Ends the waits for a fresh cache that have timed out by `now`. Without `now`, ends all waits, as is needed when the
 * caches are relisted.
 */
export function endWaits(turn: ServerTurn, now: number = Number.MAX_SAFE_INTEGER): void {
  const { waiting, revision } = turn.reflector;
  const still: string[] = [];
  const late: FlightDraft[] = [];
  for (const id of waiting) {
    const flight = turn.flight(id);
    if (flight === undefined || flight.stage.kind !== "fresh") continue;
    if (flight.stage.until <= now) late.push(flight);
    else still.push(id);
  }
  turn.reflector.waiting = still;
  for (const flight of late) {
    if (flight.stage.kind !== "fresh") continue;
    if (flight.stage.fallback) {
      turn.note(note.freshFallback);
      readFromStore(turn, flight);
    } else {
      turn.note(note.freshTimeout);
      turn.refuse(flight, tooLargeResourceVersion(flight.stage.revision, revision));
    }
  }
}

export function isAnyoneWaiting({ reflector }: ServerTurn): boolean {
  return reflector.waiting.length > 0;
}
