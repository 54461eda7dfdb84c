import type { ApiServerState, ApiServerTypes } from "../../../../models/apiserver/types.ts";
import {
  type ClockReading,
  type Effect,
  type Input,
  type Machine,
  type Micros,
  mapGet,
  type ProcessId,
  type Step,
} from "../../../../models/kernel/index.ts";
import type { WatchEvent, WatchId } from "../../../../models/machinery/api.ts";
import { tooOldResourceVersion } from "../../../../models/machinery/status.ts";
import { concerns } from "./requests.ts";
import type { ApiFault } from "./schema.ts";
import { isInitialState, type Message, type Send, Turn } from "./turn.ts";

/** A command that tells an API server to start the fault `name`, or to end it if `fault` is null. */
export interface ApiFaultCommand {
  readonly name: string;
  readonly fault: ApiFault | null;
  /** The duration after which the fault ends by itself. */
  readonly lastsUs?: Micros;
}

/** The progress of an API fault in one API server. */
export interface ApiFaultProgress {
  readonly phase: "waiting" | "active" | "over";
  /** The object whose change triggered the fault. */
  readonly object: {
    readonly resource: string;
    readonly name: string;
    readonly uid: string;
    readonly resourceVersion: string;
  } | null;
  /** The number of reads that returned a stale state, or of events that watches missed. */
  readonly affected: number;
  /** The number of lists and watches that were not stale, because they asked for the latest state. */
  readonly fresh: number;
}

interface Running extends ApiFaultProgress {
  readonly name: string;
  readonly fault: ApiFault;
  /**
   * The state of the simulated stale API server. States are immutable, so this is simply an earlier state of this
   * server.
   */
  readonly stale: ApiServerState | null;
  /**
   * During a `staleApiServer` fault, the resources that clients have listed from the outdated copy of the API server,
   * so that their following watches go there as well.
   */
  readonly listed: readonly string[];
  /**
   * During a `staleApiServer` fault, the watch requests that went to the outdated copy of the API server, each with its
   * client. They catch up when the fault ends.
   */
  readonly held: readonly { readonly client: ProcessId; readonly message: Message<"apiWatch"> }[];
  /** The watches that have missed events. */
  readonly blind: readonly WatchId[];
}

/**
 * The key under which an API server's state holds its faults. It is a symbol so that traces do not show the stale
 * server's state as well.
 */
const FAULTS = Symbol("faults");
type State = ApiServerState & { readonly [FAULTS]?: readonly Running[] };

const TIMER = "api fault ";
/**
 * The maximum duration of a `watchGap` fault, which withholds watch events, if it was triggered by an object's state
 * and lasts until that state ends. The limit is needed because the state may only end if the client acts.
 */
const GAP_US_MAX = 10_000_000;

/**
 * Returns the progress of the fault `name`. Returns null if the server does not know the fault, for example because it
 * has restarted.
 */
export function progressOf(state: ApiServerState, name: string): ApiFaultProgress | null {
  return (state as State)[FAULTS]?.find((one) => one.name === name) ?? null;
}

/**
 * Wraps an API server so that it accepts an {@link ApiFaultCommand} as a request. Until it gets one, it behaves exactly
 * like `server`.
 *
 * @param isOutside whether faults affect this client
 */
export function withApiFaults(
  server: Machine<ApiServerTypes>,
  isOutside: (client: ProcessId) => boolean,
): Machine<ApiServerTypes> {
  return {
    ...server,
    step(state: State, input) {
      if (state[FAULTS] === undefined && input.kind !== "request") return server.step(state, input);
      return new FaultTurn(server, isOutside, state, input).take(input);
    },
  };
}

class FaultTurn extends Turn {
  #faults: readonly Running[];
  readonly #isOutside: (client: ProcessId) => boolean;

  constructor(
    server: Machine<ApiServerTypes>,
    isOutside: (client: ProcessId) => boolean,
    state: State,
    clock: ClockReading,
  ) {
    super(server, state, clock);
    this.#isOutside = isOutside;
    this.#faults = state[FAULTS] ?? [];
  }

  take(input: Input<ApiServerTypes>): Step<ApiServerTypes> {
    if (input.kind === "request") this.#command(input.body as ApiFaultCommand);
    else if (input.kind === "timer" && input.name.startsWith(TIMER)) this.#end(input.name.slice(TIMER.length));
    else if (input.kind !== "receive" || !this.#isOutside(input.from) || !this.#goesToStale(input)) this.step(input);
    const state = { ...this.state, [FAULTS]: this.#faults.length === 0 ? undefined : this.#faults };
    return { state, effects: this.effects };
  }

  #command({ name, fault, lastsUs }: ApiFaultCommand): void {
    this.#end(name);
    this.#faults = this.#faults.filter((one) => one.name !== name);
    if (fault === null) return;
    const counts = { object: null, affected: 0, fresh: 0, stale: null, listed: [], held: [], blind: [] };
    this.#faults = [...this.#faults, { name, fault, phase: "waiting", ...counts }];
    if (fault.when === undefined) this.#begin(name, null);
    if (lastsUs !== undefined) this.setTimer(TIMER + name, lastsUs);
  }

  #begin(name: string, object: Running["object"]): void {
    const isStale = this.#named(name)!.fault.kind === "staleApiServer";
    this.#change(name, { phase: "active", object, stale: isStale ? this.state : null });
    if (!isStale && object !== null) this.setTimer(`${TIMER}${name} gap`, GAP_US_MAX);
  }

  /**
   * Ends the fault that `timer` belongs to. Watches at the stale server catch up, and watches that have missed events
   * expire.
   */
  #end(timer: string): void {
    const running = this.#named(timer.replace(/ gap$/, ""));
    if (running === undefined || running.phase === "over") return;
    const { name, stale, held, blind } = running;
    this.#change(name, { phase: "over", stale: null, held: [], blind: [] });
    for (const suffix of ["", " gap"]) this.cancelTimer(TIMER + name + suffix);
    for (const { client, message } of held) {
      const resourceVersion = String(stale!.reflector.revision);
      this.receive(client, { ...message, request: { ...message.request, resourceVersion, sendInitialEvents: false } });
    }
    for (const watchId of blind) {
      const watcher = mapGet(this.state.watchers, watchId);
      if (watcher === undefined) continue;
      const { client, sequence, fromRevision } = watcher;
      const status = tooOldResourceVersion(fromRevision, this.state.reflector.revision);
      this.receive(client, { kind: "apiWatchStop", watchId });
      this.send(client, { kind: "apiWatchEnd", watchId, sequence, status });
    }
  }

  // ---- The stale server

  /**
   * Routes a client's message to a stale server if a fault applies to it. Returns false if the up-to-date server must
   * handle the message.
   */
  #goesToStale(input: Extract<Input<ApiServerTypes>, { readonly kind: "receive" }>): boolean {
    const { from, message } = input;
    if (message.kind === "apiWatchStop")
      for (const { name, held } of this.#faults)
        this.#change(name, { held: held.filter((one) => one.message.watchId !== message.watchId) });
    if (message.kind !== "apiCall" && message.kind !== "apiWatch") return false;
    const { request } = message;
    if (request.verb !== "get" && request.verb !== "list" && request.verb !== "watch") return false;
    const running = this.#faults.find((one) => one.stale !== null && concerns(one.fault.resource, request.resource));
    if (running === undefined) return false;
    const { name, stale, listed, held, affected, fresh } = running;
    const { resource, resourceVersion, verb } = request;
    const { revision } = stale!.reflector;
    // A watch that goes on from a later state was at the fresh server, and stays there.
    const mayBeStale =
      verb === "watch"
        ? resourceVersion === "0" || (resourceVersion === String(revision) && listed.includes(resource))
        : resourceVersion !== "" && Number(resourceVersion) <= revision;
    // A request that the stale cache cannot answer immediately needs the store, which both servers share.
    const answers = mayBeStale ? this.server.step(stale!, input).effects.filter((one) => isSentTo(one, from)) : [];
    const answer = answers.find(({ message }) => message.kind !== "apiReview");
    if (answer === undefined) {
      if (verb !== "get" && resourceVersion === "") this.#change(name, { fresh: fresh + 1 });
      return false;
    }
    this.effects.push(answer);
    this.#change(name, {
      affected: affected + 1,
      listed: verb === "list" && !listed.includes(resource) ? [...listed, resource] : listed,
      held:
        message.kind === "apiWatch" && answer.message.kind === "apiWatchEvents"
          ? [...held, { client: from, message }]
          : held,
    });
    return true;
  }

  // ---- The fresh server

  protected carryOut(effects: readonly Effect<ApiServerTypes>[]): void {
    const ended = new Set<string>();
    for (const effect of effects) {
      const isWatched =
        effect.kind === "send" && effect.message.kind === "apiWatchEvents" && this.#isOutside(effect.to);
      const message = isWatched ? (effect.message as Message<"apiWatchEvents">) : null;
      const request = message === null ? undefined : mapGet(this.state.watchers, message.watchId)?.request;
      if (message === null || request === undefined || isInitialState(message, request)) {
        this.effects.push(effect);
        continue;
      }
      const events = message.events.filter((event) => this.#passes(message.watchId, request.resource, event, ended));
      if (events.length > 0 || message.sequence === 0)
        this.effects.push({ ...effect, message: { ...message, events } } as Effect<ApiServerTypes>);
    }
    for (const name of ended) this.#end(name);
  }

  /**
   * Whether an event is delivered to a watch, rather than hidden by a fault. The event may also trigger a fault.
   *
   * @param ended collects the names of the watch gaps that the event ends
   */
  #passes(watchId: WatchId, resource: string, event: WatchEvent, ended: Set<string>): boolean {
    const { name: objectName, uid = "", resourceVersion = "" } = event.object.metadata;
    let passes = true;
    for (const { name, phase, fault } of this.#faults) {
      if (phase === "over" || !concerns(fault.resource, resource)) continue;
      if (phase === "waiting" && !triggers(fault, event)) continue;
      if (phase === "waiting") this.#begin(name, { resource, name: objectName, uid, resourceVersion });
      if (fault.kind !== "watchGap") continue;
      const { object, affected, blind } = this.#named(name)!;
      if (object !== null && object.resource !== resource) continue;
      passes = false;
      if (event.type === "BOOKMARK") continue;
      this.#change(name, { affected: affected + 1, blind: blind.includes(watchId) ? blind : [...blind, watchId] });
      const isLater = resourceVersion !== object?.resourceVersion;
      if (object?.uid === uid && (event.type === "DELETED" || (fault.when === "modified" && isLater))) ended.add(name);
    }
    return passes;
  }

  #named(name: string): Running | undefined {
    return this.#faults.find((one) => one.name === name);
  }

  #change(name: string, fields: Partial<Running>): void {
    this.#faults = this.#faults.map((one) => (one.name === name ? { ...one, ...fields } : one));
  }
}

function triggers({ when, name }: ApiFault, { type, object: { metadata } }: WatchEvent): boolean {
  if (name !== undefined && name !== metadata.name) return false;
  if (when === "added") return type === "ADDED";
  return type === "MODIFIED" && (when === "modified" || metadata.deletionTimestamp !== undefined);
}

function isSentTo(effect: Effect<ApiServerTypes>, to: ProcessId): effect is Send {
  return effect.kind === "send" && effect.to === to;
}
