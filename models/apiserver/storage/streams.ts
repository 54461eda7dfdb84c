import type { Micros, ProcessId } from "../../kernel/index.ts";
import type { WatchResponse } from "../../store/types.ts";
import { note } from "../notes.ts";
import type { ServerTurn } from "../turn.ts";
import { moveOn } from "./calls.ts";
import { REGISTRY } from "./keys.ts";

/** Opens a watch of the store for all changes that the caches have not seen (etcd3/watcher.go). */
export function openStream(turn: ServerTurn): void {
  const { reflector, now } = turn;
  const { config } = turn.state;
  const endpoint = config.stores[turn.state.endpoint]!;
  const watchId = turn.newId();
  const wakeAt = now + config.storeProbeUs;
  const failures = reflector.stream === null ? 0 : reflector.stream.failures;
  turn.send(endpoint, {
    kind: "watchCreate",
    watchId,
    create: {
      key: REGISTRY.key,
      rangeEnd: REGISTRY.rangeEnd,
      startRevision: reflector.revision + 1,
      prevKv: false,
      filters: [],
      progressNotify: false,
      fragment: false,
    },
  });
  reflector.stream = { watchId, endpoint, phase: "opening", sequence: 0, wakeAt, failures };
  reflector.progressAskedAt = 0;
  turn.wakeBy(wakeAt);
}

/**
 * Checks a store member's response on the server's watch, and returns whether it should be processed. It is ignored if
 * the server has closed that watch, or if earlier responses are missing. After such a gap, the server opens a new watch
 * from the last change that it has seen.
 */
export function streamResponse(turn: ServerTurn, from: ProcessId, response: WatchResponse): boolean {
  const { stream } = turn.reflector;
  const { watchId, sequence, canceled } = response;
  if (stream === null || stream.watchId !== watchId || stream.phase === "waiting") {
    if (!canceled) turn.send(from, { kind: "watchCancel", watchId });
    return false;
  }
  if (sequence !== stream.sequence) {
    // A member that does not know the watch answers with the first number.
    if (sequence < stream.sequence && !canceled) return false;
    turn.note(note.streamGap);
    if (!canceled) turn.send(stream.endpoint, { kind: "watchCancel", watchId });
    openStream(turn);
    return false;
  }
  if (response.created) turn.note(note.streamOpened);
  if (canceled) return true;
  turn.send(stream.endpoint, { kind: "watchAck", watchId, sequence });
  const wakeAt = turn.now + turn.state.config.storeSilenceUs;
  const { endpoint } = stream;
  turn.reflector.stream = { watchId, endpoint, phase: "open", sequence: sequence + 1, wakeAt, failures: 0 };
  return true;
}

/**
 * Handles a store watch that the member has closed or did not open. After a backoff, the server tries another member.
 */
export function streamClosed(turn: ServerTurn): void {
  const { watchId, endpoint, sequence, failures: before } = turn.reflector.stream!;
  turn.note(note.streamClosed);
  moveOn(turn, endpoint, null);
  const failures = before + 1;
  const wakeAt = turn.now + turn.state.config.storeBackoffUs * 2 ** Math.min(failures, 7);
  turn.reflector.stream = { watchId, endpoint, phase: "waiting", sequence, wakeAt, failures };
  turn.wakeBy(wakeAt);
}

/**
 * Closes the store watch if it is at `member`, which is not running or has stopped. If `watchId` is not null, the watch
 * must also have that id.
 */
export function streamBroken(turn: ServerTurn, member: ProcessId, watchId: string | null): void {
  const { stream } = turn.reflector;
  if (stream === null || stream.phase === "waiting" || stream.endpoint !== member) return;
  if (watchId === null || watchId === stream.watchId) streamClosed(turn);
}

/**
 * Handles the timer of the store watch: probes a watch that has been silent for too long, closes one whose member did
 * not answer, or opens a new one after the backoff.
 */
export function streamDue(turn: ServerTurn): void {
  const { stream } = turn.reflector;
  if (stream === null || stream.wakeAt > turn.now) return;
  const { watchId, endpoint, sequence, failures } = stream;
  switch (stream.phase) {
    case "waiting":
      openStream(turn);
      return;
    case "open": {
      turn.note(note.streamProbed);
      turn.send(endpoint, { kind: "watchProgress", watchId, keepalive: true });
      const wakeAt = turn.now + turn.state.config.storeProbeUs;
      turn.reflector.stream = { watchId, endpoint, phase: "probing", sequence, wakeAt, failures };
      return;
    }
    case "opening":
    case "probing":
      turn.note(note.streamSilent);
      turn.send(endpoint, { kind: "watchCancel", watchId });
      streamClosed(turn);
  }
}

/**
 * Returns the time at which the API server must next probe, close or reopen its watch on the store (see
 * {@link streamDue}), or the largest safe integer if it has no such watch.
 */
export function nextStreamDue({ reflector }: ServerTurn): Micros {
  return reflector.stream === null ? Number.MAX_SAFE_INTEGER : reflector.stream.wakeAt;
}

/** Asks the store for the progress of the watch, at most once in each interval (cacher/progress: 100 ms). */
export function askProgress(turn: ServerTurn): void {
  const { stream, progressAskedAt } = turn.reflector;
  if (stream === null || (stream.phase !== "open" && stream.phase !== "probing")) return;
  if (progressAskedAt !== 0 && turn.now - progressAskedAt < turn.state.config.progressIntervalUs) return;
  turn.send(stream.endpoint, { kind: "watchProgress", watchId: stream.watchId, keepalive: true });
  turn.reflector.progressAskedAt = turn.now;
}

/** Closes the watch of the store. */
export function dropStream(turn: ServerTurn): void {
  const { stream } = turn.reflector;
  if (stream === null) return;
  if (stream.phase !== "waiting") turn.send(stream.endpoint, { kind: "watchCancel", watchId: stream.watchId });
  turn.reflector.stream = null;
}
