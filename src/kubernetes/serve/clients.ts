import {
  type ClockReading,
  type DiskFormat,
  emptyOrderedMap,
  type Input,
  type Machine,
  type MachineTypes,
  mapDelete,
  mapEntries,
  mapGet,
  mapSet,
  type OrderedMap,
  type ProcessId,
  type RequestId,
  type Step,
  StepEffects,
} from "../../../models/kernel/index.ts";
import type {
  ApiMessage,
  ApiRequest,
  ApiResponse,
  ApiWatchRequest,
  ReviewCall,
  ReviewOutcome,
  Status,
  UserName,
  WatchEvent,
} from "../../../models/machinery/api.ts";
import type { Json } from "../../../models/machinery/kinds/index.ts";

/** A request of a client outside the simulation. */
export type ClientRequest =
  | {
      readonly kind: "call";
      readonly connection: string;
      readonly user: UserName;
      readonly request: ApiRequest;
    }
  | {
      readonly kind: "watch";
      readonly connection: string;
      readonly user: UserName;
      readonly request: ApiWatchRequest;
    }
  /** The client ends a watch, or no longer waits for an answer. */
  | { readonly kind: "stop"; readonly id: RequestId }
  /** The outcome of the call of an admission webhook. */
  | {
      readonly kind: "reviewed";
      readonly server: ProcessId;
      readonly id: RequestId;
      readonly flight: RequestId;
      readonly outcome: ReviewOutcome;
    }
  /**
   * A marker in the recording of a served cluster, which has no effect. It carries the trace hash that was recorded at
   * this point and the one that the replay has reached, so that the property `sameAsRecorded` can detect a divergence.
   */
  | { readonly kind: "checkpoint"; readonly recorded: string; readonly reached: string };

/** An answer to a client. A watch gets several. */
export type ClientResponse =
  | { readonly kind: "answer"; readonly response: ApiResponse }
  | { readonly kind: "events"; readonly events: readonly WatchEvent[] }
  | { readonly kind: "end"; readonly status: Status | null }
  /** The connection to the API server broke. */
  | { readonly kind: "broken" }
  /** An unsolicited message: an API server asks for an admission webhook to be called. */
  | {
      readonly kind: "review";
      readonly server: ProcessId;
      readonly flight: RequestId;
      readonly call: ReviewCall;
      readonly review: Json;
    };

interface Waiting {
  readonly kind: "call" | "watch";
  readonly connection: string;
  readonly server: ProcessId;
  /** The number of API servers that have refused the connection for this request. */
  readonly refusals: number;
  readonly message: ApiMessage;
}

export interface ClientsState {
  readonly kind: "clients";
  readonly servers: readonly ProcessId[];
  /** The API server that each connection goes to. */
  readonly connections: OrderedMap<ProcessId>;
  /** The server that gets the next connection. */
  readonly next: number;
  readonly waiting: OrderedMap<Waiting>;
  /** The servers that have not answered the last ping. */
  readonly silent: readonly ProcessId[];
  readonly isPinging: boolean;
}

export interface ClientsConfig {
  readonly kind: "clients";
  readonly servers: readonly ProcessId[];
  /** The version of seatrial that has recorded the requests, unless it is the running one. */
  readonly recordedBy?: string | undefined;
}

export interface ClientsTypes extends MachineTypes {
  readonly state: ClientsState;
  readonly message: ApiMessage;
  readonly request: ClientRequest;
  readonly response: ClientResponse;
  readonly record: never;
  readonly durable: null;
  readonly config: ClientsConfig;
}

const PING = "ping";
const PING_US = 10_000_000;

/**
 * The machine that represents all clients outside the simulation, behind a load balancer. Each connection goes to one
 * API server, and breaks when that server stops or is silent for ten seconds.
 */
export const clientsMachine: Machine<ClientsTypes> = {
  boot(_durable, { servers }) {
    const state: ClientsState = {
      kind: "clients",
      servers,
      connections: emptyOrderedMap(),
      next: 0,
      waiting: emptyOrderedMap(),
      silent: [],
      isPinging: false,
    };
    return { state, effects: [] };
  },
  step: (state, input) => new ClientsTurn(input, state).take(input),
  disk: { empty: null, write: () => null, pieces: () => [] } satisfies DiskFormat<ClientsTypes>,
};

class ClientsTurn extends StepEffects<ClientsTypes> {
  #state: ClientsState;

  constructor(clock: ClockReading, state: ClientsState) {
    super(clock);
    this.#state = state;
  }

  take(input: Input<ClientsTypes>): Step<ClientsTypes> {
    if (input.kind === "request") this.#request(input.id, input.body);
    else if (input.kind === "receive") this.#receive(input.from, input.message);
    else this.#ping();
    return { state: this.#state, effects: this.effects };
  }

  #request(id: RequestId, body: ClientRequest): void {
    switch (body.kind) {
      case "call":
        this.#ask(id, body.connection, { kind: "apiCall", id, user: body.user, request: body.request });
        return;
      case "watch":
        this.#ask(id, body.connection, { kind: "apiWatch", watchId: id, user: body.user, request: body.request });
        return;
      case "stop": {
        const waiting = mapGet(this.#state.waiting, body.id);
        if (waiting === undefined) return;
        this.#forget(body.id);
        if (waiting.kind === "watch") this.send(waiting.server, { kind: "apiWatchStop", watchId: body.id });
        return;
      }
      case "reviewed":
        this.send(body.server, { kind: "apiReviewed", id: body.id, flight: body.flight, outcome: body.outcome });
        return;
      case "checkpoint":
        return;
    }
  }

  #ask(id: RequestId, connection: string, message: ApiMessage): void {
    const kind = message.kind === "apiWatch" ? "watch" : "call";
    this.#try(id, { kind, connection, server: this.#serverOf(connection), refusals: 0, message });
    if (this.#state.isPinging) return;
    this.#state = { ...this.#state, isPinging: true, silent: [] };
    this.setTimer(PING, PING_US);
  }

  #try(id: RequestId, waiting: Waiting): void {
    this.#state = { ...this.#state, waiting: mapSet(this.#state.waiting, id, waiting) };
    this.send(waiting.server, waiting.message);
  }

  #serverOf(connection: string): ProcessId {
    const { connections, servers, next } = this.#state;
    const known = mapGet(connections, connection);
    if (known !== undefined) return known;
    const server = servers[next % servers.length]!;
    this.#state = { ...this.#state, next: next + 1, connections: mapSet(connections, connection, server) };
    return server;
  }

  #receive(from: ProcessId, message: ApiMessage): void {
    switch (message.kind) {
      case "apiAnswer":
        this.#end(message.id, { kind: "answer", response: message.response });
        return;
      case "apiWatchEvents":
        if (mapGet(this.#state.waiting, message.watchId) !== undefined)
          this.reply(message.watchId, { kind: "events", events: message.events });
        return;
      case "apiWatchEnd":
        this.#end(message.watchId, { kind: "end", status: message.status });
        return;
      case "apiReview": {
        const { id, flight, call, review } = message;
        this.reply(id, { kind: "review", server: from, flight, call, review });
        return;
      }
      case "apiPong":
        this.#state = { ...this.#state, silent: this.#state.silent.filter((server) => server !== from) };
        return;
      case "connectionRefused":
        this.#refused(message.id);
        return;
      case "connectionReset":
        this.#lose(from);
        return;
      default:
        return;
    }
  }

  /**
   * Handles a refused connection by retrying the request on another API server. The request fails once all servers have
   * refused it.
   */
  #refused(id: RequestId): void {
    const waiting = mapGet(this.#state.waiting, id);
    if (waiting === undefined) return;
    this.#state = { ...this.#state, connections: mapDelete(this.#state.connections, waiting.connection) };
    const refusals = waiting.refusals + 1;
    if (refusals >= this.#state.servers.length) this.#end(id, { kind: "broken" });
    else this.#try(id, { ...waiting, refusals, server: this.#serverOf(waiting.connection) });
  }

  /** Breaks all connections to an API server, and fails their pending requests. */
  #lose(server: ProcessId): void {
    for (const [connection, to] of mapEntries(this.#state.connections))
      if (to === server) this.#state = { ...this.#state, connections: mapDelete(this.#state.connections, connection) };
    for (const [id, waiting] of mapEntries(this.#state.waiting))
      if (waiting.server === server) this.#end(id, { kind: "broken" });
  }

  #ping(): void {
    for (const server of this.#state.silent) this.#lose(server);
    const asked = new Set(mapEntries(this.#state.waiting).map(([, { server }]) => server));
    this.#state = { ...this.#state, silent: [...asked], isPinging: asked.size > 0 };
    for (const server of asked) this.send(server, { kind: "apiPing", watchId: "" });
    if (asked.size > 0) this.setTimer(PING, PING_US);
  }

  #end(id: RequestId, response: ClientResponse): void {
    if (mapGet(this.#state.waiting, id) === undefined) return;
    this.#forget(id);
    this.reply(id, response);
  }

  #forget(id: RequestId): void {
    this.#state = { ...this.#state, waiting: mapDelete(this.#state.waiting, id) };
  }
}
