import { notReady } from "../../../../models/apiserver/cacher/watches.ts";
import type { ApiServerState, ApiServerTypes } from "../../../../models/apiserver/types.ts";
import {
  type ClockReading,
  type DiskFormat,
  type Effect,
  emptyOrderedMap,
  type Machine,
  mapDelete,
  mapEntries,
  mapFirst,
  mapGet,
  mapSet,
  type OrderedMap,
  type ProcessId,
  type Step,
  StepEffects,
} from "../../../../models/kernel/index.ts";
import type { ApiResponse, ApiServerMessage, ReviewOutcome, UserName } from "../../../../models/machinery/api.ts";
import { DEFINITIONS, RESOURCES } from "../../../../models/machinery/resources.ts";
import { objectOf } from "../../../../models/machinery/status.ts";
import type { ProgramTypes } from "../../../programs/sandbox/node/machine.ts";
import type { Gone } from "../../../programs/sandbox/node/realm/segments.ts";
import { watchHeaders } from "../../cluster/http/answers.ts";
import { bearerTokenOf } from "../../cluster/http/auth/filters.ts";
import { cachedObjects } from "../../cluster/http/auth/readers.ts";
import { isWebToken } from "../../cluster/http/auth/tokens.ts";
import {
  type ApiCall,
  type ApiWatch,
  customResources,
  type HttpRequest,
  isWatchErrorEvent,
  type ParsedApiRequest,
  parseApiRequest,
  type ServedResource,
  toHttpResponse,
  toStatusResponse,
  undefinedResource,
  watchErrorLine,
  watchLines,
} from "../../cluster/http/index.ts";
import { bodyEncoding } from "../../cluster/http/protobuf-writer.ts";
import { chunkText, closesConnection, parseRequest, responseText, streamHead } from "./connections.ts";
import { type Line, logOf, type RunAnswers, type Stream } from "./pods/answers.ts";
import { startInContainer } from "./pods/exec.ts";
import { openPort } from "./pods/ports.ts";
import { authOf, DEFAULT_USER, SIMULATED } from "./service-account.ts";
import {
  WEBHOOK_PROCESS,
  type WebhookAddress,
  type WebhookCall,
  type WebhookReview,
  webhookAddresses,
  webhookAnswer,
  webhookFailure,
  webhookRequest,
} from "./webhook-calls.ts";

/** The request whose answer a client waits for on a connection. */
type Waiting =
  | { readonly kind: "call"; readonly http: HttpRequest; readonly asked: ApiCall }
  | {
      readonly kind: "watch";
      readonly http: HttpRequest;
      readonly asked: ApiWatch;
      readonly isOpen: boolean;
      /** Whether the watch has been sent any events. */
      readonly isTold: boolean;
    };

interface Connection {
  readonly client: ProcessId;
  /** Text that has arrived and is not read yet. */
  readonly text: string;
  /** The number of requests made on this connection. */
  readonly requests: number;
  readonly waiting: Waiting | null;
  /** The handler for all incoming bytes, if the connection leads to a container. */
  readonly stream?: Stream;
}

interface ServedState extends ApiServerState {
  /** The connections of programs. */
  readonly connections: OrderedMap<Connection>;
  /** The webhook calls in progress, by connection id. */
  readonly webhooks: OrderedMap<WebhookCall>;
  /** The number of this server's steps in which a call has changed the state of the user's services. */
  readonly serviceChanges: number;
}

/**
 * The types of an API server that programs reach over TLS, and that all other processes reach through the models'
 * messages.
 */
export interface HttpApiTypes extends Omit<ApiServerTypes, "message" | "state"> {
  readonly state: ServedState;
  readonly message: ApiServerTypes["message"] | ProgramTypes["message"];
}

/** The information that an API server needs to serve the user's programs over HTTP. */
interface Clients {
  /** The processes that may connect. */
  readonly programs: ReadonlySet<ProcessId>;
  /** Whether the programs have a service account. Otherwise they are administrators. */
  readonly hasAccount: boolean;
  readonly namespace: string;
  readonly answers: RunAnswers;
  /** Observes the answers to the programs' requests. */
  readonly onAnswer: (program: ProcessId, response: ApiResponse) => void;
  readonly rebootsSilently: boolean;
}

/** The prefix of the names of webhook timeout timers. */
const WEBHOOK = "webhook ";
const NOT_IMPLEMENTED = 501;

/**
 * Wraps an API server so that it also serves HTTP. Both are one process, so its clients' connections end when it does.
 * It also forwards their connections to containers, because its caches tell which pod is behind an address.
 */
export function withHttpApi(server: Machine<ApiServerTypes>, clients: Clients): Machine<HttpApiTypes> {
  const { programs, rebootsSilently } = clients;
  return {
    boot(durable, config, reading) {
      const { state, effects } = server.boot(durable, config, reading);
      // After a power failure, tell the programs that their connections to this server are gone.
      const message: Gone = { kind: "gone", ...(rebootsSilently && { acknowledged: "answered" as const }) };
      const gone =
        reading.hostBoots === 1 ? [] : Array.from(programs, (to) => ({ kind: "send", to, message }) as const);
      const open = { connections: emptyOrderedMap<Connection>(), webhooks: emptyOrderedMap<WebhookCall>() };
      return { state: { ...state, ...open, serviceChanges: 0 }, effects: [...effects, ...gone] };
    },
    step(state, input) {
      if (input.kind === "receive" && programs.has(input.from)) {
        const turn = new HttpTurn(server, clients, state, input);
        turn.receive(input.from, input.message as ProgramTypes["message"]);
        return turn.done();
      }
      if (input.kind === "timer" && input.name.startsWith(WEBHOOK)) {
        const turn = new HttpTurn(server, clients, state, input);
        turn.endWebhook(input.name.slice(WEBHOOK.length), webhookFailure("context deadline exceeded"));
        return turn.done();
      }
      const step = server.step(state, input as never);
      const after = joined(step.state, state);
      if (state.connections.size === 0 && !step.effects.some(isReview)) return { state: after, effects: step.effects };
      const turn = new HttpTurn(server, clients, after, input);
      turn.carryOut(step.effects);
      return turn.done();
    },
    // The HTTP layer stores nothing on disk.
    disk: server.disk as unknown as DiskFormat<HttpApiTypes>,
  };
}

/** Whether a step of a process has changed the state of the user's services. */
export function changesServices(before: object, after: object): boolean {
  return (before as Partial<ServedState>).serviceChanges !== (after as Partial<ServedState>).serviceChanges;
}

function isReview(effect: Effect<ApiServerTypes>): boolean {
  return effect.kind === "send" && effect.to === WEBHOOK_PROCESS;
}

/**
 * Returns the wrapped API server's new state, with the HTTP layer's fields carried over from the state `before` the
 * step.
 */
function joined(after: ApiServerState, before: ServedState): ServedState {
  if (after === before) return before;
  // Mutate the new state instead of copying it, because nothing else refers to it yet.
  const { connections, webhooks, serviceChanges } = before;
  return Object.assign(after, { connections, webhooks, serviceChanges });
}

/** A single step of the HTTP layer, during which the wrapped API server may take several steps. */
class HttpTurn extends StepEffects<HttpApiTypes> {
  state: ServedState;
  readonly #server: Machine<ApiServerTypes>;
  readonly #clients: Clients;
  readonly #servicesBefore: object;

  constructor(server: Machine<ApiServerTypes>, clients: Clients, state: ServedState, clock: ClockReading) {
    super(clock);
    this.#server = server;
    this.#clients = clients;
    this.state = state;
    this.#servicesBefore = clients.answers.state.snapshot;
  }

  done(): Step<HttpApiTypes> {
    if (this.#clients.answers.state.snapshot !== this.#servicesBefore)
      this.state = { ...this.state, serviceChanges: this.state.serviceChanges + 1 };
    return { state: this.state, effects: this.effects };
  }

  /** Handles a packet from a program. */
  receive(from: ProcessId, packet: ProgramTypes["message"]): void {
    const { kind, connection: id = "", text = "" } = packet;
    const webhook = mapGet(this.state.webhooks, id);
    if (webhook !== undefined) {
      this.#hearWebhook(id, webhook, kind, text);
      return;
    }
    if (kind === "gone") {
      for (const [id, { to }] of mapEntries(this.state.webhooks))
        if (to === from) this.endWebhook(id, webhookFailure("connection reset by peer"));
      for (const [id, { client }] of mapEntries(this.state.connections)) if (client === from) this.#forget(id);
      return;
    }
    if (kind === "connect") {
      this.#accept(from, id, packet);
      return;
    }
    const connection = mapGet(this.state.connections, id);
    if (connection === undefined) {
      if (kind === "data") this.send(from, { kind: "reset", connection: id, side: "client" });
    } else if (kind === "data") {
      if (connection.stream !== undefined) this.#continue(id, connection.stream(text, this.#line(id)));
      else {
        this.#keep(id, { ...connection, text: connection.text + text });
        this.#read(id);
      }
    } else {
      // The client no longer wants an answer.
      if (kind === "end") this.#close(id);
      else this.#forget(id);
    }
  }

  /** Performs the effects of the wrapped API server. Its answers to programs are sent over their HTTP connections. */
  carryOut(effects: readonly Effect<ApiServerTypes>[]): void {
    for (const effect of effects) {
      if (isReview(effect)) {
        this.#callWebhook((effect as { readonly message: unknown }).message as WebhookReview);
        continue;
      }
      const asked = effect.kind === "send" ? askedOf(effect.message as ApiServerMessage) : "";
      const id = asked.slice(0, Math.max(0, asked.lastIndexOf("#")));
      const connection = id === "" ? undefined : mapGet(this.state.connections, id);
      if (connection !== undefined && askedId(id, connection) === asked)
        this.#answer(id, connection, (effect as { readonly message: ApiServerMessage }).message);
      else if (id === "") this.effects.push(effect);
    }
  }

  /**
   * Accepts or refuses a new connection. A connection that names a host is forwarded to that host instead of the API.
   */
  #accept(from: ProcessId, id: string, packet: object): void {
    const { host, port } = packet as { readonly host?: string; readonly port: number };
    const { namespace } = this.#clients;
    const stream =
      host === undefined ? undefined : openPort({ connection: id, host, port, namespace }, this.#line(id, from));
    this.send(from, { kind: stream === null ? "refused" : "accept", connection: id, side: "client" });
    if (stream === null) return;
    this.#keep(id, { client: from, text: "", requests: 0, waiting: null });
    if (stream !== undefined) this.#continue(id, stream("", this.#line(id)));
  }

  // ---- Connections to containers

  #line(id: string, program = mapGet(this.state.connections, id)!.client): Line {
    const write = (bytes: string) => void (bytes !== "" && this.#write(id, bytes));
    return { answers: this.#clients.answers, program, objects: cachedObjects(this.state), write };
  }

  #continue(id: string, stream: Stream | null): void {
    if (stream === null) this.#close(id);
    else this.#keep(id, { ...mapGet(this.state.connections, id)!, stream });
  }

  // ---- Admission webhooks that the programs serve

  #callWebhook(review: WebhookReview): void {
    const { id, call } = review;
    const all = webhookAddresses(review, cachedObjects(this.state));
    const addresses = all.filter(({ host }) => this.#clients.programs.has(host));
    if (addresses.length === 0) {
      this.#tellReview(review, webhookFailure(`no program has the address ${call.url}`));
      return;
    }
    this.#dialWebhook(review, addresses);
    this.setTimer(WEBHOOK + id, call.timeoutSeconds * 1_000_000);
  }

  #dialWebhook(review: WebhookReview, [first, ...others]: readonly WebhookAddress[]): void {
    const { host: to, port } = first!;
    const { id } = review;
    this.state = { ...this.state, webhooks: mapSet(this.state.webhooks, id, { to, others, review, text: "" }) };
    const connect = { kind: "connect", connection: id, side: "server", port, from: 1 };
    this.send(to, connect);
  }

  #hearWebhook(id: string, webhook: WebhookCall, kind: string, text: string): void {
    const { to, review } = webhook;
    if (kind === "accept") {
      this.send(to, { kind: "data", connection: id, side: "server", text: webhookRequest(review) });
    } else if (kind === "data") {
      const all = webhook.text + text;
      const outcome = webhookAnswer(all);
      if (outcome !== null) this.endWebhook(id, outcome);
      else this.state = { ...this.state, webhooks: mapSet(this.state.webhooks, id, { ...webhook, text: all }) };
    } else if (kind === "refused" && webhook.others.length > 0) this.#dialWebhook(review, webhook.others);
    else this.endWebhook(id, webhookFailure(kind === "refused" ? "connection refused" : "EOF"));
  }

  /** Finishes a webhook call, whether it succeeded or failed, and passes the outcome to the API server. */
  endWebhook(id: string, outcome: ReviewOutcome): void {
    const webhook = mapGet(this.state.webhooks, id);
    if (webhook === undefined) return;
    this.state = { ...this.state, webhooks: mapDelete(this.state.webhooks, id) };
    this.cancelTimer(WEBHOOK + id);
    this.send(webhook.to, { kind: "end", connection: id, side: "server" });
    this.#tellReview(webhook.review, outcome);
  }

  #tellReview({ id, flight }: WebhookReview, outcome: ReviewOutcome): void {
    this.#ask(WEBHOOK_PROCESS, { kind: "apiReviewed", id, flight, outcome });
  }

  /** Reads the next request of a connection, unless the client still waits for the answer to the last one. */
  #read(id: string): void {
    const connection = mapGet(this.state.connections, id);
    if (connection === undefined || connection.waiting !== null) return;
    const read = parseRequest(connection.text);
    if (read === null) return;
    const http = read.request;
    const next = { ...connection, text: read.rest, requests: connection.requests + 1 };
    const { asked, user } = this.#parse(http);
    if (asked.kind === "answered") {
      this.#keep(id, next);
      // Status 501 means that the API has authorised the request but cannot carry it out, so try to run it in a
      // container.
      const started = asked.response.status === NOT_IMPLEMENTED ? startInContainer(http, this.#line(id)) : null;
      if (typeof started === "function") this.#continue(id, started);
      else this.#respond(id, http, responseText(started === null ? asked.response : toStatusResponse(started), http));
      return;
    }
    if (asked.kind === "call") {
      this.#keep(id, { ...next, waiting: { kind: "call", http, asked } });
      this.#ask(next.client, { kind: "apiCall", id: askedId(id, next), user, request: asked.request });
      return;
    }
    this.#keep(id, { ...next, waiting: { kind: "watch", http, asked, isOpen: false, isTold: false } });
    this.#ask(next.client, { kind: "apiWatch", watchId: askedId(id, next), user, request: asked.request });
    this.#open(id);
  }

  /**
   * Parses an HTTP request into an API request, and returns it with the user name that is passed to the wrapped API
   * server.
   */
  #parse(http: HttpRequest): { readonly asked: ParsedApiRequest; readonly user: UserName } {
    const custom = this.#custom();
    const { hasAccount } = this.#clients;
    if (!hasAccount && http.headers["authorization"] === undefined)
      return { asked: parseApiRequest(http, custom, DEFAULT_USER), user: "system:anonymous" };
    // If the programs have no service account, any credentials other than a service account token count as the
    // administrator's.
    const isOwn = hasAccount || isWebToken(bearerTokenOf(http));
    const sent = isOwn ? http : { ...http, headers: { ...http.headers, authorization: `Bearer ${SIMULATED}` } };
    // A server that has just started does not know the accounts and their roles yet.
    if (isOwn && this.state.reflector.revision === 0)
      return { asked: { kind: "answered", response: toStatusResponse(notReady()) }, user: DEFAULT_USER };
    const auth = authOf(this.state, this.wall, hasAccount);
    return { asked: parseApiRequest(sent, custom, auth), user: DEFAULT_USER };
  }

  #answer(id: string, connection: Connection, message: ApiServerMessage): void {
    const { waiting } = connection;
    if (message.kind === "apiAnswer" && waiting?.kind === "call") {
      const { http, asked } = waiting;
      this.#clients.onAnswer(connection.client, message.response);
      let response = toHttpResponse(asked, message.response, this.wall);
      if (asked.form.kind === "log" && response.status === 200)
        response = { ...response, body: logOf(objectOf(message.response)!, asked.form.container, this.#line(id)) };
      this.#respond(id, http, responseText(response, http));
    } else if (message.kind === "apiWatchEvents" && waiting?.kind === "watch") {
      this.#open(id);
      if (message.events.length === 0) return;
      const lines = watchLines(waiting.asked, message.events, !waiting.isTold, this.wall);
      this.#write(id, watchChunk(waiting.asked, lines));
      const told = mapGet(this.state.connections, id)!;
      this.#keep(id, { ...told, waiting: { ...waiting, isOpen: true, isTold: true } });
    } else if (message.kind === "apiWatchEnd" && waiting?.kind === "watch") {
      const { status } = message;
      if (status !== null && !waiting.isOpen && !isWatchErrorEvent(status)) {
        this.#respond(id, waiting.http, responseText(toStatusResponse(status), waiting.http));
        return;
      }
      this.#open(id);
      const last = status === null ? "" : watchChunk(waiting.asked, watchErrorLine(status, waiting.asked));
      this.#respond(id, waiting.http, last + chunkText(""));
    }
  }

  /** Sends the response headers of a watch, unless they were already sent or the watch has ended. */
  #open(id: string): void {
    const connection = mapGet(this.state.connections, id);
    if (connection?.waiting?.kind !== "watch" || connection.waiting.isOpen) return;
    this.#keep(id, { ...connection, waiting: { ...connection.waiting, isOpen: true } });
    this.#write(id, streamHead(watchHeaders(connection.waiting.asked)));
  }

  /** Sends the end of an answer, and reads the next request. */
  #respond(id: string, http: HttpRequest, text: string): void {
    this.#write(id, text);
    this.#keep(id, { ...mapGet(this.state.connections, id)!, waiting: null });
    if (closesConnection(http)) this.#close(id);
    else this.#read(id);
  }

  #write(id: string, text: string): void {
    const { client } = mapGet(this.state.connections, id)!;
    this.send(client, { kind: "data", text, connection: id, side: "client" });
  }

  #close(id: string): void {
    const { client } = mapGet(this.state.connections, id)!;
    this.send(client, { kind: "end", connection: id, side: "client" });
    this.#forget(id);
  }

  #keep(id: string, connection: Connection): void {
    this.state = { ...this.state, connections: mapSet(this.state.connections, id, connection) };
  }

  #forget(id: string): void {
    const connection = mapGet(this.state.connections, id)!;
    this.state = { ...this.state, connections: mapDelete(this.state.connections, id) };
    if (connection.waiting?.kind === "watch")
      this.#ask(connection.client, { kind: "apiWatchStop", watchId: askedId(id, connection) });
  }

  /** Delivers a message to the wrapped API server and performs its effects. */
  #ask(from: ProcessId, message: ApiServerTypes["message"]): void {
    const { now, wall } = this;
    const { state, effects } = this.#server.step(this.state, { kind: "receive", from, message, now, wall });
    this.state = joined(state, this.state);
    this.carryOut(effects);
  }

  #custom(): readonly ServedResource[] {
    const { caches } = this.state;
    const definitions = caches.find(({ resource }) => resource === DEFINITIONS)?.objects;
    const defined = definitions === undefined ? [] : customResources(mapEntries(definitions).map(([, one]) => one));
    // A cluster may start with custom resources that have no CustomResourceDefinition.
    const others = caches.slice(RESOURCES.length).flatMap(({ resource, objects }) => {
      const first = resource.includes(".") ? mapFirst(objects, "") : undefined;
      const isKnown = first === undefined || defined.some(({ name }) => name === resource);
      return isKnown ? [] : [undefinedResource(resource, first[1])];
    });
    return [...defined, ...others];
  }
}

function watchChunk(watch: ApiWatch, content: string): string {
  return chunkText(content, bodyEncoding(watchHeaders(watch)));
}

/** Returns the id of the last request on a connection: the connection's id, `#`, and the request's number. */
function askedId(id: string, { requests }: Connection): string {
  return `${id}#${requests}`;
}

/**
 * Returns the id of the request or watch that a message answers, or an empty string. Only the ids of programs' requests
 * contain a `#`.
 */
function askedOf(message: ApiServerMessage): string {
  if (message.kind === "apiAnswer") return message.id;
  return message.kind === "apiWatchEvents" || message.kind === "apiWatchEnd" ? message.watchId : "";
}
