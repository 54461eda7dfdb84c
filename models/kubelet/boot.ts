import { type BootReading, emptyOrderedMap, type Step } from "../kernel/index.ts";
import { Api } from "../machinery/client/api.ts";
import { fnv32a } from "../machinery/hash.ts";
import { EMPTY_AGENDA } from "./agenda.ts";
import { relist } from "./cri.ts";
import { EVICTION_DUE } from "./eviction.ts";
import { LEASE_DUE } from "./lease.ts";
import { NODE_DUE, watchRuntime } from "./node.ts";
import { KubeletTurn } from "./turn.ts";
import type { KubeletConfig, KubeletTypes } from "./types.ts";

/**
 * Starts a kubelet with no saved state: it asks the API server for its pods, and the runtime for the running
 * containers.
 */
export function boot(config: KubeletConfig, reading: BootReading): Step<KubeletTypes> {
  const turn = new KubeletTurn(reading, {
    kind: "kubelet",
    config,
    api: Api.boot(config.api, reading.now),
    bootedNow: reading.now,
    bootedWall: reading.wall,
    workers: emptyOrderedMap(),
    reports: emptyOrderedMap(),
    unreported: [],
    reporting: "",
    recheck: [],
    runtime: {
      incarnation: -1,
      version: -1,
      isSynced: false,
      runtime: "docker",
      restartUnit: "container",
      pods: emptyOrderedMap(),
      images: [],
      podCIDR: "",
      heardNow: reading.now,
    },
    calls: emptyOrderedMap(),
    node: {
      isRegistered: false,
      isBusy: false,
      failures: 0,
      leaseIsBusy: false,
      lease: null,
      leaseFailures: 0,
      reportedNow: -1,
      memoryPressure: false,
      pressureNow: 0,
    },
    agenda: EMPTY_AGENDA,
    ids: 0,
    timerNow: 0,
  });
  turn.api.start();
  turn.send(config.runtime, { kind: "criConnect" });
  relist(turn);
  // Nodes that start together renew their leases at different times.
  const phase = (fnv32a(config.node) % 1000) / 1000;
  turn.due(NODE_DUE, turn.now + 1);
  turn.due(LEASE_DUE, turn.now + 1 + Math.floor((phase * config.leaseRenewUs) / 10));
  turn.due(EVICTION_DUE, turn.now + config.evictionUs);
  watchRuntime(turn);
  return turn.end();
}
