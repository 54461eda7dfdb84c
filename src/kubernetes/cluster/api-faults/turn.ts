import type { ApiServerState, ApiServerTypes } from "../../../../models/apiserver/types.ts";
import type { ClockReading, Effect, Input, Machine, ProcessId } from "../../../../models/kernel/index.ts";
import type { ApiMessage } from "../../../../models/machinery/api.ts";

export type Message<Kind extends ApiMessage["kind"]> = Extract<ApiMessage, { readonly kind: Kind }>;
export type Send = Extract<Effect<ApiServerTypes>, { readonly kind: "send" }>;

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

  /** Adds the effects of one step of the wrapped server to {@link effects}, except those that a fault withholds. */
  protected abstract carryOut(effects: readonly Effect<ApiServerTypes>[]): void;
}
