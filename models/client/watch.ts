import type { ProcessId, RequestId } from "../kernel/index.ts";
import type { StoreEvent, WatchId, WatchResponse } from "../store/types.ts";
import { reachableEndpoint } from "./endpoints.ts";
import { note } from "./notes.ts";
import { backoffOf, NEVER, setJittered, WATCH_END_TIMER, WATCH_TIMER } from "./timers.ts";
import type { ClientTurn, WatchDraft } from "./turn.ts";
import type { ClientConfig, ClientRequest, OpenWatch } from "./types.ts";

const NO_EVENTS: readonly StoreEvent[] = [];

type WatchRequest = Extract<ClientRequest, { readonly kind: "watch" }>;

/** Starts a watch, which runs concurrently with the session's work. */
export function beginWatch(turn: ClientTurn, session: number, work: RequestId, request: WatchRequest): void {
  const { state, now } = turn;
  const { create, forUs } = request;
  const endpoint = request.endpoint ?? state.config.endpoints[state.sessions[session]!.endpoint]!;
  const watch: OpenWatch = {
    watchId: "",
    phase: "waiting",
    endpoint,
    create,
    work,
    nextRevision: create.startRevision,
    sequence: 0,
    partial: NO_EVENTS,
    batch: NO_EVENTS,
    batches: 0,
    heardAt: now,
    endsAt: forUs === 0 ? NEVER : now + forUs,
    failures: 0,
  };
  if (forUs !== 0) turn.setTimer(WATCH_END_TIMER + work, forUs);
  state.watches = [...state.watches, watch];
  openStream(turn, turn.watch(state.watches.length - 1), endpoint);
}

/** Asks a member for a new stream, which begins after the last revision that the client has seen. */
function openStream(turn: ClientTurn, watch: WatchDraft, endpoint: ProcessId): void {
  const watchId = turn.newId();
  const create =
    watch.nextRevision === watch.create.startRevision
      ? watch.create
      : { ...watch.create, startRevision: watch.nextRevision };
  turn.send(endpoint, { kind: "watchCreate", watchId, create });
  turn.setTimer(WATCH_TIMER + watch.work, turn.state.config.requestTimeoutUs);
  watch.watchId = watchId;
  watch.phase = "opening";
  watch.endpoint = endpoint;
  watch.sequence = 0;
  watch.partial = NO_EVENTS;
}

/** Handles a member's response on a watch stream. */
export function watchResponse(turn: ClientTurn, from: ProcessId, response: WatchResponse): void {
  const { watchId, sequence } = response;
  const watch = openWatch(turn, watchId);
  if (watch === null) {
    if (response.canceled) return;
    // The client has given this stream up, and the member does not know it yet.
    turn.note(note.watchStale);
    cancelStream(turn, from, watchId);
    return;
  }
  if (sequence < watch.sequence) {
    // A member that does not know the stream cancels it with its first response: the connection was reset.
    if (response.canceled) closed(turn, watch, response);
    else turn.note(note.watchStale);
    return;
  }
  if (sequence > watch.sequence) {
    turn.note(note.watchGap);
    reopenElsewhere(turn, watch);
    return;
  }
  if (response.created) turn.note(note.watchOpened);
  if (watch.phase === "opening") turn.setTimer(WATCH_TIMER + watch.work, turn.state.config.watchSilenceUs);
  take(turn, watch, response);
  if (response.canceled) closed(turn, watch, response);
  else turn.send(watch.endpoint, { kind: "watchAck", watchId, sequence });
}

/** Returns the watch whose current stream is `watchId`, or null. A watch that is backing off has no current stream. */
function openWatch(turn: ClientTurn, watchId: WatchId): WatchDraft | null {
  const index = turn.state.watches.findIndex((watch) => watch.watchId === watchId && watch.phase !== "waiting");
  return index < 0 ? null : turn.watch(index);
}

/**
 * Delivers the events of a watch response. The events of a fragment are buffered until all fragments of the revision
 * have arrived.
 */
function take(turn: ClientTurn, watch: WatchDraft, response: WatchResponse): void {
  const { created, canceled, events, fragment, revision } = response;
  const { partial } = watch;
  const all = partial.length === 0 ? events : [...partial, ...events];
  if (fragment) {
    turn.note(note.watchFragment);
    watch.partial = all;
  } else if (all.length > 0) {
    if (partial.length > 0) turn.note(note.watchFragmentsAssembled);
    watch.partial = NO_EVENTS;
    watch.batch = all;
    watch.batches++;
    watch.nextRevision = Math.max(watch.nextRevision, all[all.length - 1]!.kv.modRevision + 1);
  } else if (created) {
    // The watch is one from now on. Its next stream begins at the revision that the store had when the first was opened
    // (etcd, clientv3, serveSubstream), so it may tell of one revision too many.
    if (watch.nextRevision === 0 && !canceled) watch.nextRevision = revision;
  } else if (!canceled) {
    turn.note(note.watchProgress);
    watch.nextRevision = Math.max(watch.nextRevision, revision + 1);
  }
  watch.phase = "open";
  watch.sequence++;
  watch.heardAt = turn.now;
  if (!canceled) watch.failures = 0;
}

/** Handles a response with which the member has canceled the watch's stream. */
function closed(turn: ClientTurn, watch: WatchDraft, { created, compactRevision }: WatchResponse): void {
  if (compactRevision > 0) {
    // The watch has missed what was compacted, and goes on from the oldest revision that is left.
    turn.note(note.watchCompacted);
    watch.nextRevision = Math.max(watch.nextRevision, compactRevision);
    reopen(turn, watch, watch.endpoint);
    return;
  }
  if (!created) {
    turn.note(note.watchClosed);
    waitElsewhere(turn, watch);
    return;
  }
  // Canceled as it was created (etcd, clientv3, watch.go: "invalid watch"). Another member may accept it.
  turn.note(note.watchRefused);
  if (watch.failures + 1 >= turn.state.config.attemptsMax) endWatch(turn, watch, "failed");
  else waitElsewhere(turn, watch);
}

/**
 * Handles a stream that was refused because its member is not running. The watch immediately tries the next member,
 * unless all members have refused.
 */
export function streamRefused(turn: ClientTurn, watchId: WatchId): void {
  const watch = openWatch(turn, watchId);
  if (watch === null) return;
  const { state, now } = turn;
  const { endpoints } = state.config;
  turn.note(note.watchNotOpened);
  const next = reachableEndpoint(state, endpoints.indexOf(after(state.config, watch.endpoint)), now);
  if (state.refusedUntil[next]! > now) waitElsewhere(turn, watch);
  else reopen(turn, watch, endpoints[next]!);
}

/**
 * Handles the end of a member's process: every watch with a stream to that member immediately opens a new stream at the
 * next member.
 */
export function streamsReset(turn: ClientTurn, from: ProcessId): void {
  for (let index = 0; index < turn.state.watches.length; index++) {
    const { phase, endpoint } = turn.state.watches[index]!;
    if (endpoint !== from || phase === "waiting") continue;
    turn.note(note.watchReset);
    reopen(turn, turn.watch(index), after(turn.state.config, endpoint));
  }
}

/** Cancels the watch's broken stream, and immediately opens a new one at the next member. */
function reopenElsewhere(turn: ClientTurn, watch: WatchDraft): void {
  cancelStream(turn, watch.endpoint, watch.watchId);
  reopen(turn, watch, after(turn.state.config, watch.endpoint));
}

function reopen(turn: ClientTurn, watch: WatchDraft, endpoint: ProcessId): void {
  turn.note(note.watchReopened);
  openStream(turn, watch, endpoint);
}

/** Leaves the watch without a stream for a backoff, after which it requests one from the next member. */
function waitElsewhere(turn: ClientTurn, watch: WatchDraft): void {
  const { config } = turn.state;
  watch.failures++;
  setJittered(turn, WATCH_TIMER + watch.work, backoffOf(config, watch.failures));
  watch.phase = "waiting";
  watch.endpoint = after(config, watch.endpoint);
  watch.partial = NO_EVENTS;
}

function after({ endpoints }: ClientConfig, endpoint: ProcessId): ProcessId {
  return endpoints[(endpoints.indexOf(endpoint) + 1) % endpoints.length]!;
}

/**
 * Handles a watch's timer: opening the stream has timed out, the stream has been silent for too long, or the backoff
 * has elapsed.
 */
export function onWatchTimer(turn: ClientTurn, work: RequestId): void {
  const watch = watchOf(turn, work);
  if (watch === null) return;
  const { config } = turn.state;
  switch (watch.phase) {
    case "waiting":
      reopen(turn, watch, watch.endpoint);
      return;
    case "opening":
      turn.note(note.watchNotOpened);
      cancelStream(turn, watch.endpoint, watch.watchId);
      waitElsewhere(turn, watch);
      return;
    case "probing":
      turn.note(note.watchSilent);
      reopenElsewhere(turn, watch);
      return;
    default: {
      const left = watch.heardAt + config.watchSilenceUs - turn.now;
      if (left > 0) {
        turn.setTimer(WATCH_TIMER + work, left);
        return;
      }
      turn.note(note.watchProbed);
      turn.send(watch.endpoint, { kind: "watchProgress", watchId: watch.watchId });
      turn.setTimer(WATCH_TIMER + work, config.requestTimeoutUs);
      watch.phase = "probing";
    }
  }
}

/** Ends a watch whose requested duration has elapsed. */
export function watchOver(turn: ClientTurn, work: RequestId): void {
  const watch = watchOf(turn, work);
  if (watch === null) return;
  if (watch.phase !== "waiting") cancelStream(turn, watch.endpoint, watch.watchId);
  endWatch(turn, watch, "ok");
}

function watchOf(turn: ClientTurn, work: RequestId): WatchDraft | null {
  const index = turn.state.watches.findIndex((watch) => watch.work === work);
  return index < 0 ? null : turn.watch(index);
}

/** Ends the watch, and answers with the last revision up to which it has seen everything. */
function endWatch(turn: ClientTurn, { work, nextRevision }: OpenWatch, outcome: "ok" | "failed"): void {
  turn.note(note.watchEnded);
  turn.cancelTimer(WATCH_TIMER + work);
  turn.cancelTimer(WATCH_END_TIMER + work);
  const result = Math.max(0, nextRevision - 1);
  turn.reply(work, { kind: "done", outcome, code: null, result, answer: null });
  turn.state.watches = turn.state.watches.filter((watch) => watch.work !== work);
}

function cancelStream(turn: ClientTurn, to: ProcessId, watchId: WatchId): void {
  turn.send(to, { kind: "watchCancel", watchId });
}
