import type { ApiServerState, ApiServerTypes } from "../../../../models/apiserver/types.ts";
import type { ClockReading, Effect, Input, Machine, Micros, ProcessId } from "../../../../models/kernel/index.ts";
import type { ApiMessage, ApiWatchRequest } from "../../../../models/machinery/api.ts";
import { beginsWithState } from "./requests.ts";

export type Message<Kind extends ApiMessage["kind"]> = Extract<ApiMessage, { readonly kind: Kind }>;
export type Send = Extract<Effect<ApiServerTypes>, { readonly kind: "send" }>;

/** Whether a message gives a watch the objects that exist. It stands for a list, so no fault withholds it. */
export function isInitialState(message: Message<"apiWatchEvents" | "apiWatchEnd">, request: ApiWatchRequest): boolean {
  return message.sequence === 0 && beginsWithState(request);
}

/**
 * Handles one input of an API server that is wrapped for fault injection. The wrapped server may take several steps for
 * that input, and this class collects the resulting state and effects.
 */
export abstract class Turn {
  readonly effects: Effect<ApiServerTypes>[] = [];
  state: ApiServerState;
  protected readonly server: Machine<ApiServerTypes>;
  readonly #clock: ClockReading;

  constructor(server: Machine<ApiServerTypes>, state: ApiServerState, { now, wall }: ClockReading) {
    this.server = server;
    this.state = state;
    this.#clock = { now, wall };
  }

  receive(from: ProcessId, message: ApiMessage): void {
    this.step({ kind: "receive", from, message, ...this.#clock });
  }

  step(input: Input<ApiServerTypes>): void {
    const { state, effects } = this.server.step(this.state, input);
    this.state = state;
    this.carryOut(effects);
  }

  /** Sends a message in the server's name. It does not pass through {@link carryOut}. */
  send(to: ProcessId, message: ApiMessage): void {
    this.effects.push({ kind: "send", to, message });
  }

  setTimer(name: string, us: Micros): void {
    this.effects.push({ kind: "setTimer", name, minUs: us, maxUs: us });
  }

  /** Adds the effects of one step of the wrapped server to {@link effects}, except those that a fault withholds. */
  protected abstract carryOut(effects: readonly Effect<ApiServerTypes>[]): void;
}
