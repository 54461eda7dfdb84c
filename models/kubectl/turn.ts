import type { ClockReading } from "../kernel/index.ts";
import { ApiClientTurn } from "../machinery/client/turn.ts";
import type { KubectlConfig, KubectlState, KubectlTypes } from "./types.ts";

/** The working state of kubectl during one step. */
export class KubectlTurn extends ApiClientTurn<KubectlTypes> {
  constructor(clock: ClockReading, state: KubectlState) {
    super(clock, copyOf(state), state.config.api);
  }

  get config(): KubectlConfig {
    return this.state.config;
  }
}

function copyOf(state: KubectlState): KubectlState {
  return { kind: "kubectl", config: state.config, api: state.api, sessions: state.sessions, wakeAt: state.wakeAt };
}
