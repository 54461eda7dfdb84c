import { type ClockReading, type Draft, type Step, Turn } from "../../kernel/index.ts";
import { Api, type ApiClientTypes } from "./api.ts";
import type { ApiConfig, ApiState } from "./types.ts";

/** The types of a component that keeps its client of the API in the field `api` of its state. */
export interface ApiComponentTypes extends ApiClientTypes {
  readonly state: { readonly api: ApiState };
}

/**
 * The context of one step of a component that talks to API servers: a {@link Turn} with the component's API client,
 * `turn.api`. At the end of the step, the client's state is saved in the component's state.
 */
export class ApiClientTurn<T extends ApiComponentTypes> extends Turn<T> {
  declare readonly api: Api<T>;

  /** @param state a mutable copy of the component's state, as for every {@link Turn} */
  constructor(clock: ClockReading, state: T["state"], config: ApiConfig) {
    super(clock, state);
    this.api = new Api<T>(config, state.api, this);
  }

  override end(): Step<T> {
    const state: Draft<ApiComponentTypes["state"]> = this.state;
    state.api = this.api.state;
    return super.end();
  }
}
