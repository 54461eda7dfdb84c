import {
  type BootReading,
  emptyOrderedMap,
  type Input,
  mapEach,
  mapGet,
  NO_EFFECTS,
  type ProcessId,
  type Step,
} from "../kernel/index.ts";
import { RESOURCES } from "../machinery/resources.ts";
import { newRepair } from "./allocation/index.ts";
import { bootstrapWhenDue } from "./bootstrap.ts";
import { emptyCache } from "./cacher/cache.ts";
import { isAnyoneWaiting, waitsDue } from "./cacher/fresh.ts";
import { pageRead, startListing, takeStream } from "./cacher/listing.ts";
import { nextWatchDue, ping, stopWatch, watchesDue } from "./cacher/watches.ts";
import { dueForDefinitions } from "./definitions.ts";
import { note } from "./notes.ts";
import { dueForPolicies } from "./policy-checks.ts";
import { conversionAnswered, convertAnswer, storeAnswered } from "./rest/converted-answers.ts";
import { apiCall, apiWatch, beginFlight, flightsDue, reviewReceived } from "./rest/handler.ts";
import {
  type CallOutcome,
  callAnswered,
  callRefused,
  callsDue,
  callsReset,
  NO_CONNECTION,
  nextCallDue,
} from "./storage/calls.ts";
import { compactorAnswered, compactWhenDue } from "./storage/compactor.ts";
import { nextRepairDue, repairAnswered, repairsDue } from "./storage/repairs.ts";
import { nextStreamDue, streamBroken, streamDue, streamResponse } from "./storage/streams.ts";
import { type ApiRules, ServerTurn, TICK } from "./turn.ts";
import type { ApiServerConfig, ApiServerState, ApiServerTypes, Flight, StoreCall } from "./types.ts";

/** Starts a server: its caches are empty, and it lists all objects of the store. */
export function boot(rules: ApiRules, config: ApiServerConfig, clock: BootReading): Step<ApiServerTypes> {
  const every = config.compactionIntervalUs;
  const state: ApiServerState = {
    kind: "apiServer",
    config,
    bootedAt: clock.now,
    ids: 0,
    uids: 0,
    endpoint: 0,
    reflector: {
      phase: "listing",
      revision: 0,
      listRevision: 0,
      listFrom: "",
      stream: null,
      waiting: [],
      progressAskedAt: 0,
    },
    caches: RESOURCES.map(({ name }) => emptyCache(name, config.ringEventsMin)),
    flights: emptyOrderedMap(),
    writesInFlight: 0,
    calls: emptyOrderedMap(),
    watchers: emptyOrderedMap(),
    agenda: emptyOrderedMap(),
    compactor: { version: 0, revision: 0, dueAt: every === 0 ? Number.MAX_SAFE_INTEGER : clock.now + every },
    repairs: [newRepair("serviceips", clock.now), newRepair("servicenodeports", clock.now)],
    bootstrapAt: clock.now,
    releaseAt: 0,
    wakeAt: 0,
  };
  const turn = new ServerTurn(rules, state, clock);
  startListing(turn);
  repairsDue(turn);
  // The first check comes too early. The next one follows when the caches have their first list.
  bootstrapWhenDue(turn);
  turn.wakeBy(turn.state.bootstrapAt);
  return turn.end();
}

export function step(rules: ApiRules, state: ApiServerState, input: Input<ApiServerTypes>): Step<ApiServerTypes> {
  // Clients ask by messages.
  if (input.kind === "request") return { state, effects: NO_EFFECTS };
  const turn = new ServerTurn(rules, state, input);
  if (input.kind === "receive") receive(turn, input.from, input.message);
  else if (input.name === TICK) tick(turn);
  for (const [flight, response] of turn.unconverted) convertAnswer(turn, flight, response);
  return turn.end();
}

function receive(turn: ServerTurn, from: ProcessId, message: ApiServerTypes["message"]): void {
  switch (message.kind) {
    case "answer": {
      const call = callAnswered(turn, message.id, message.response);
      if (call !== null) deliver(turn, call, message.response);
      return;
    }
    case "watchResponse":
      if (streamResponse(turn, from, message)) takeStream(turn, message);
      return;
    case "connectionRefused": {
      const call = callRefused(turn, message.id);
      if (call !== null) deliver(turn, call, NO_CONNECTION);
      streamBroken(turn, from, message.id);
      return;
    }
    case "connectionReset":
      turn.note(note.storeReset);
      for (const call of callsReset(turn, from)) deliver(turn, call, null);
      streamBroken(turn, from, null);
      return;
    case "apiCall":
      apiCall(turn, from, message);
      return;
    case "apiWatch":
      apiWatch(turn, from, message);
      return;
    case "apiWatchStop":
      stopWatch(turn, message.watchId);
      return;
    case "apiReviewed":
      if (!conversionAnswered(turn, message.id, message.outcome)) reviewReceived(turn, message);
      return;
    case "apiPing":
      ping(turn, from, message.watchId);
      return;
    default:
      // Messages for other kinds of processes.
      return;
  }
}

function deliver(turn: ServerTurn, call: StoreCall, response: CallOutcome): void {
  switch (call.kind) {
    case "flight":
      storeAnswered(turn, call.owner, response);
      return;
    case "list":
      pageRead(turn, response);
      return;
    case "compactor":
      compactorAnswered(turn, response);
      return;
    case "repair":
      repairAnswered(turn, call.owner, response);
  }
}

/** Handles the server's timer: runs all work that is due, and sets the timer for the next due time. */
function tick(turn: ServerTurn): void {
  turn.state.wakeAt = 0;
  for (const call of callsDue(turn)) deliver(turn, call, null);
  flightsDue(turn, lateFlights(turn));
  waitsDue(turn);
  streamDue(turn);
  watchesDue(turn);
  compactWhenDue(turn);
  repairsDue(turn);
  bootstrapWhenDue(turn);
  definitionsDue(turn);
  turn.wakeBy(nextDue(turn));
}

/**
 * The delay before the server retries its own failed write for a CustomResourceDefinition or a policy. A successful
 * write needs no timer, because it changes the caches, which wakes the server.
 */
const DEFINITION_RETRY_US = 1_000_000;

function definitionsDue(turn: ServerTurn): void {
  for (const [id, request] of [...dueForDefinitions(turn), ...dueForPolicies(turn)]) {
    if (mapGet(turn.state.flights, id) === undefined) beginFlight(turn, "", id, "system:apiserver", request);
    turn.wakeBy(turn.now + DEFINITION_RETRY_US);
  }
}

function lateFlights(turn: ServerTurn): readonly Flight[] {
  const late: Flight[] = [];
  mapEach(turn.state.flights, "", null, (flight) => {
    if (flight.deadline <= turn.now) late.push(flight);
  });
  return late;
}

function nextDue(turn: ServerTurn): number {
  const { compactor, bootstrapAt, flights, config } = turn.state;
  let next = Math.min(
    nextCallDue(turn),
    nextStreamDue(turn),
    nextWatchDue(turn),
    compactor.dueAt,
    nextRepairDue(turn),
    bootstrapAt,
  );
  mapEach(flights, "", null, ({ deadline }) => {
    next = Math.min(next, deadline);
  });
  return isAnyoneWaiting(turn) ? Math.min(next, turn.now + config.progressIntervalUs) : next;
}
