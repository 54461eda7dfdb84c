import type { ClockReading } from "../kernel/index.ts";
import { ApiClientTurn } from "../machinery/client/turn.ts";
import { kernelWith } from "./kernel.ts";
import type { KernelRecord, ProxyConfig, ProxyState, ProxyTypes } from "./types.ts";

/** The working state of a proxy during one step. */
export class ProxyTurn extends ApiClientTurn<ProxyTypes> {
  constructor(clock: ClockReading, state: ProxyState) {
    super(clock, copyOf(state), state.config.api);
  }

  get config(): ProxyConfig {
    return this.state.config;
  }

  /**
   * Applies a change to the rules, routes or flows in the node's kernel. The change is also written to the simulated
   * disk, so that a restarted kube-proxy finds the same tables.
   */
  change(record: KernelRecord): void {
    this.state.kernel = kernelWith(this.state.kernel, record);
    this.persist(record, false);
  }
}

function copyOf(state: ProxyState): ProxyState {
  return {
    kind: "proxy",
    config: state.config,
    api: state.api,
    kernel: state.kernel,
    pending: state.pending,
    isFullDue: state.isFullDue,
    syncedAt: state.syncedAt,
    fullSyncedAt: state.fullSyncedAt,
    syncAt: state.syncAt,
    syncs: state.syncs,
    syncedVersions: state.syncedVersions,
  };
}
