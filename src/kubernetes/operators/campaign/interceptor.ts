/**
 * Sits between the operator and the API servers, and between the operator and other services. It reports the operator's
 * requests, and injects the faults that they trigger.
 */

import type { ApiServerState, ApiServerTypes } from "../../../../models/apiserver/types.ts";
import type { ClockReading, Effect, Input, Machine, Micros, ProcessId } from "../../../../models/kernel/index.ts";
import type { ApiResponse, ResourceName, WatchEvent } from "../../../../models/machinery/api.ts";
import { patchRequest } from "../../../../models/machinery/client/requests.ts";
import { annotationOf, splitKey } from "../../../../models/machinery/meta.ts";
import { internalError, isSuccess, objectOf, statusResponse, timeout } from "../../../../models/machinery/status.ts";
import { isInitialState, type Message, type Send, Turn } from "../../cluster/api-faults/turn.ts";
import type { CallError, ServiceCall } from "../cluster/pods/calls.ts";
import { describeWrite, INJECTED_ERRORS, selects, type Write, type WriteFault } from "./faults.ts";
import { TOUCH_ANNOTATION } from "./objects.ts";
import type { Recorder } from "./recorder.ts";
import { type Call, leaseSecondsIn, type Place, writeOf, writeOfCall } from "./requests.ts";

/**
 * The callbacks through which the interceptor of an operator's API requests reports those requests to the run, and
 * injects faults. They are called in the middle of a step of an API server.
 */
export interface Surroundings {
  readonly recorder: Pick<Recorder, "onRequest" | "onCall" | "onLease" | "ownerOf">;
  /** Called for each write. The returned function is called with the response. */
  onWrite(write: Write, call: Call, program: ProcessId): (response: ApiResponse) => void;
  /** Counts a fault as injected, and performs its effects outside the API server. */
  inject(fault: WriteFault, write: Write, program: ProcessId): void;
  /** Returns the duration of a fault that begins now, or null if the fault phase has ended. */
  lastsUs(fault: WriteFault): Micros | null;
  now(): Micros;
}

/**
 * The process id under which the interceptor sends its own requests to an API server, such as the patches that give an
 * object a new resource version.
 */
const SELF = "interceptor";
const LAG_TIMER = "lagging cache ";
const ANSWER_TIMER = "slow answer ";

const FAILED_CALL: CallError = { status: 503, message: INJECTED_ERRORS.failedCall };
const LOST_ANSWER: CallError = { status: 504, message: INJECTED_ERRORS.lostAnswer };

/** The interceptor's state for one API server, from the server's last start. */
class ServerMemory {
  /** For each pending request id, the handler that passes on, replaces or drops the response. */
  readonly waiting = new Map<string, (response: ApiResponse, turn: WriteTurn) => ApiResponse | null>();
  readonly watches = new Map<string, Message<"apiWatch">["request"]>();
  /** The watch messages that are held back from the operator, by the resource whose cache is made to lag. */
  readonly held = new Map<ResourceName, Send[]>();
  /** The answers that are held back from the operator, by the name of the timer that sends each. */
  readonly slowAnswers = new Map<string, Send>();
}

/** Intercepts the operator's requests in one run. It is not pure and, like the programs, cannot be copied. */
export class Interceptor {
  #surroundings: Surroundings | null = null;
  #armed: { readonly fault: WriteFault; left: number }[] = [];
  readonly #programs: ReadonlySet<ProcessId>;
  readonly #servers = new Map<ProcessId, ServerMemory>();
  /** The time until which each write keeps failing, by its description. */
  readonly #failingUntilUs = new Map<string, Micros>();
  #touches = 0;
  /**
   * The touch events that were already hidden from the operator, as a touch id and a watch id. A touch is a no-op
   * update that adds an annotation and removes it.
   */
  readonly #hidden = new Set<string>();

  constructor(programs: readonly ProcessId[]) {
    this.#programs = new Set(programs);
  }

  connect(surroundings: Surroundings): void {
    this.#surroundings = surroundings;
  }

  arm(fault: WriteFault): void {
    this.#armed.push({ fault, left: fault.write.nth });
  }

  /** The faults that still wait for their write. */
  get waiting(): readonly WriteFault[] {
    return this.#armed.map(({ fault }) => fault);
  }

  wrap(server: Machine<ApiServerTypes>): Machine<ApiServerTypes> {
    return {
      ...server,
      boot: (durable, config, reading) => {
        this.#servers.set(config.id, new ServerMemory());
        return server.boot(durable, config, reading);
      },
      step: (state, input) => {
        if (this.#surroundings === null) return server.step(state, input);
        const memory = this.#servers.get(state.config.id)!;
        const turn: WriteTurn = new WriteTurn(server, state, input, memory, (send) => this.#filter(send, turn));
        this.#take(input, turn);
        return { state: turn.state, effects: turn.effects };
      },
    };
  }

  /** Takes a call to another service, and returns the error that a fault puts in place of its answer. */
  interceptCall(call: ServiceCall, program: ProcessId, perform: () => void): CallError | null {
    const around = this.#surroundings!;
    const write = writeOfCall(call);
    const onHandled = around.recorder.onCall(write, call);
    if (this.#isStillFailing(write)) return FAILED_CALL;
    const fault = this.#faultAt(write);
    if (fault?.kind === "failedWrite") {
      this.#beginFailing(fault, write, program);
      return FAILED_CALL;
    }
    perform();
    onHandled();
    if (fault === null) return null;
    // After `crashAfterWrite`, the operator is killed before this answer arrives.
    around.inject(fault, write, program);
    return LOST_ANSWER;
  }

  #isStillFailing(write: Write): boolean {
    return this.#surroundings!.now() < (this.#failingUntilUs.get(describeWrite(write)) ?? 0);
  }

  #beginFailing(fault: WriteFault, write: Write, program: ProcessId): void {
    const around = this.#surroundings!;
    around.inject(fault, write, program);
    this.#failingUntilUs.set(describeWrite(write), around.now() + around.lastsUs(fault)!);
  }

  #take(input: Input<ApiServerTypes>, turn: WriteTurn): void {
    const { held, slowAnswers, watches } = turn.memory;
    if (input.kind === "timer" && slowAnswers.has(input.name)) {
      turn.effects.push(slowAnswers.get(input.name)!);
      slowAnswers.delete(input.name);
      return;
    }
    if (input.kind === "timer" && input.name.startsWith(LAG_TIMER)) {
      const resource = input.name.slice(LAG_TIMER.length);
      turn.effects.push(...(held.get(resource) ?? []));
      held.delete(resource);
      return;
    }
    if (input.kind !== "receive" || !this.#programs.has(input.from)) {
      turn.step(input);
      return;
    }
    const { from, message } = input;
    if (message.kind === "apiWatchStop") watches.delete(message.watchId);
    if (message.kind === "apiWatch") watches.set(message.watchId, message.request);
    this.#surroundings!.recorder.onRequest(message.kind === "apiWatch" ? message.request : null);
    if (message.kind === "apiCall") this.#call(from, message, turn);
    else turn.step(input);
  }

  #call(from: ProcessId, call: Call, turn: WriteTurn): void {
    const seconds = leaseSecondsIn(call.request);
    if (seconds !== null)
      turn.memory.waiting.set(call.id, (response) => {
        if (isSuccess(response)) this.#surroundings!.recorder.onLease(seconds);
        return response;
      });
    const write = seconds === null ? writeOf(call.request) : null;
    if (write === null) turn.receive(from, call);
    else this.#write(from, call, write, turn);
  }

  #write(from: ProcessId, call: Call, write: Write, turn: WriteTurn): void {
    const around = this.#surroundings!;
    const { resource } = call.request;
    const answerWith = (response: ApiResponse) => ({ kind: "apiAnswer", id: call.id, response }) as const;
    const fail = () => turn.send(from, answerWith(statusResponse(internalError(INJECTED_ERRORS.failedWrite))));
    const isStillFailing = this.#isStillFailing(write);
    const fault = isStillFailing ? null : this.#faultAt(write);
    const inject = () => around.inject(fault!, write, from);
    const tell = around.onWrite(write, call, from);
    /**
     * Passes the write on to the API server.
     *
     * @param change is called if the write succeeds, and may replace or drop the response
     */
    const pass = (now: WriteTurn, change?: (response: ApiResponse, later: WriteTurn) => ApiResponse | null) => {
      now.memory.waiting.set(call.id, (response, later) => {
        tell(response);
        return change !== undefined && isSuccess(response) && around.lastsUs(fault!) !== null
          ? change(response, later)
          : response;
      });
      now.receive(from, call);
    };
    switch (fault?.kind) {
      case "crashAfterWrite":
      case "lostAnswer":
      case "pausedLeader":
        pass(turn, (response) => {
          inject();
          if (fault.kind === "crashAfterWrite") return null;
          return fault.kind === "lostAnswer" ? statusResponse(timeout(INJECTED_ERRORS.lostAnswer)) : response;
        });
        break;
      case "slowAnswer":
        pass(turn, (response, later) => {
          inject();
          const name = ANSWER_TIMER + call.id;
          later.memory.slowAnswers.set(name, { kind: "send", to: from, message: answerWith(response) });
          later.setTimer(name, around.lastsUs(fault)!);
          return null;
        });
        break;
      case "failedWrite":
        this.#beginFailing(fault, write, from);
        fail();
        break;
      case "conflict":
        this.#touch({ resource, key: write.key }, call, turn, (later, isTouched) => {
          if (isTouched) inject();
          pass(later);
        });
        break;
      case "laggingCache": {
        inject();
        const us = around.lastsUs(fault)!;
        const owner = around.recorder.ownerOf(call);
        turn.memory.held.getOrInsert(resource, []);
        turn.setTimer(LAG_TIMER + resource, us);
        pass(turn, (response, later) => {
          // Touch the owner, so that the operator reconciles while its cache is still stale.
          if (owner !== null) this.#touch(owner, call, later, () => {});
          return response;
        });
        break;
      }
      case "staleFromWrite":
        inject();
        pass(turn);
        break;
      case undefined:
        if (isStillFailing) fail();
        else pass(turn);
    }
  }

  /**
   * Counts this write towards each pending fault that waits for the n-th matching write, and returns the fault that it
   * triggers, or null. If several are due, the others wait for their next matching write.
   */
  #faultAt(write: Write): WriteFault | null {
    let due: WriteFault | null = null;
    for (const armed of this.#armed) if (selects(armed.fault.write, write) && --armed.left <= 0) due ??= armed.fault;
    this.#armed = this.#armed.filter(({ fault }) => fault !== due);
    return due === null || this.#surroundings!.lastsUs(due) === null ? null : due;
  }

  /**
   * Gives an object a new resource version, and leaves its content as it was: adds an annotation and removes it. The
   * operator sees only the second change, because it might copy the annotation into a pod template.
   */
  #touch(
    { resource, key }: Place,
    { user }: Call,
    first: WriteTurn,
    then: (turn: WriteTurn, isTouched: boolean) => void,
  ): void {
    const id = `touch-${++this.#touches}`;
    const patch = (turn: WriteTurn, value: string | null, next: (turn: WriteTurn, response: ApiResponse) => void) => {
      const request = patchRequest(resource, ...splitKey(key), {
        metadata: { annotations: { [TOUCH_ANNOTATION]: value } },
      });
      turn.memory.waiting.set(`${id}-${value}`, (response, later) => {
        next(later, response);
        return null;
      });
      turn.receive(SELF, { kind: "apiCall", id: `${id}-${value}`, user, request });
    };
    patch(first, id, (turn, response) => {
      if (objectOf(response) === null) then(turn, false);
      else patch(turn, null, (last) => then(last, true));
    });
  }

  /** Returns the message that an API server really sends in place of `send`, or null if it is dropped or held back. */
  #filter(send: Send, turn: WriteTurn): Send | null {
    const { to, message } = send;
    if (to !== SELF && !this.#programs.has(to)) return send;
    const { waiting, watches, held } = turn.memory;
    if (message.kind === "apiAnswer") {
      const change = waiting.get(message.id);
      waiting.delete(message.id);
      const response = change === undefined ? message.response : change(message.response, turn);
      return response === null ? null : { ...send, message: { ...message, response } };
    }
    if (message.kind !== "apiWatchEvents" && message.kind !== "apiWatchEnd") return send;
    const request = watches.get(message.watchId);
    if (request === undefined || isInitialState(message, request)) return send;
    let shown = send;
    if (message.kind === "apiWatchEvents" && this.#touches > 0) {
      const events = message.events.filter((event) => this.#isShown(event, message.watchId));
      shown = { ...send, message: { ...message, events } };
    }
    return held.get(request.resource)?.push(shown) === undefined ? shown : null;
  }

  /**
   * Whether a watch event is delivered to the operator. Only the first event with a touch annotation is hidden, because
   * the annotation stays if its removal fails.
   */
  #isShown({ type, object }: WatchEvent, watchId: string): boolean {
    const touch = type === "MODIFIED" ? annotationOf(object, TOUCH_ANNOTATION) : null;
    if (touch === null || this.#hidden.has(`${touch} ${watchId}`)) return true;
    this.#hidden.add(`${touch} ${watchId}`);
    return false;
  }
}

/** A step of an API server whose messages pass through the interceptor's filter. */
class WriteTurn extends Turn {
  readonly memory: ServerMemory;
  readonly #filter: (send: Send) => Send | null;

  constructor(
    server: Machine<ApiServerTypes>,
    state: ApiServerState,
    clock: ClockReading,
    memory: ServerMemory,
    filter: (send: Send) => Send | null,
  ) {
    super(server, state, clock);
    this.memory = memory;
    this.#filter = filter;
  }

  protected carryOut(effects: readonly Effect<ApiServerTypes>[]): void {
    // Handle answers last, because an answer may start another step, whose messages must follow all messages of this
    // one.
    const isAnswer = (effect: Effect<ApiServerTypes>) => effect.kind === "send" && effect.message.kind === "apiAnswer";
    for (const effect of effects) if (!isAnswer(effect)) this.#passOn(effect);
    for (const effect of effects) if (isAnswer(effect)) this.#passOn(effect);
  }

  #passOn(effect: Effect<ApiServerTypes>): void {
    const kept = effect.kind === "send" ? this.#filter(effect) : effect;
    if (kept !== null) this.effects.push(kept);
  }
}
