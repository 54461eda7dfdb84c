import type { ApiServerState, ApiServerTypes } from "../../../../models/apiserver/types.ts";
import {
  type ClockReading,
  type Effect,
  type Input,
  type Machine,
  type ProcessId,
  StepEffects,
} from "../../../../models/kernel/index.ts";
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
 * that input, and this class collects the resulting state and effects. A message that is sent in the server's name,
 * with `send`, does not pass through {@link carryOut}.
 */
export abstract class Turn extends StepEffects<ApiServerTypes> {
  state: ApiServerState;
  protected readonly server: Machine<ApiServerTypes>;

  constructor(server: Machine<ApiServerTypes>, state: ApiServerState, clock: ClockReading) {
    super(clock);
    this.server = server;
    this.state = state;
  }

  receive(from: ProcessId, message: ApiMessage): void {
    this.step({ kind: "receive", from, message, now: this.now, wall: this.wall });
  }

  step(input: Input<ApiServerTypes>): void {
    const { state, effects } = this.server.step(this.state, input);
    this.state = state;
    this.carryOut(effects);
  }

  /** Adds the effects of one step of the wrapped server to {@link effects}, except those that a fault withholds. */
  protected abstract carryOut(effects: readonly Effect<ApiServerTypes>[]): void;
}
