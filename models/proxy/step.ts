import { type BootReading, emptyOrderedMap, type Input, type Step } from "../kernel/index.ts";
import { Api } from "../machinery/client/api.ts";
import { informer } from "../machinery/client/informer-spec.ts";
import type { InformerSpec } from "../machinery/client/types.ts";
import { HEADLESS_LABEL, SERVICE_PROXY_NAME_LABEL } from "../machinery/well-known.ts";
import type { NetworkMessage } from "../network/types.ts";
import { note } from "./notes.ts";
import { takeDelivered, takePacket } from "./packets.ts";
import { observe, SYNC_TIMER, syncWhenDue } from "./sync.ts";
import { ProxyTurn } from "./turn.ts";
import type { Kernel, ProxyConfig, ProxyState, ProxyTypes } from "./types.ts";

/** The defaults of the real kube-proxy. */
export const PROXY_DEFAULTS = Object.freeze({
  kind: "proxy",
  minSyncUs: 1_000_000,
  maxSyncUs: 30_000_000,
  fullSyncUs: 3_600_000_000,
  udpTimeoutUs: 30_000_000,
  udpStreamTimeoutUs: 120_000_000,
  tcpOpenTimeoutUs: 120_000_000,
  tcpTimeoutUs: 86_400_000_000,
} as const);

/**
 * A proxy watches services, except those of other proxies (label service.kubernetes.io/service-proxy-name), and their
 * slices. It also watches all nodes for the routes, as a daemon of the pod network does (kindnet, flannel); the real
 * kube-proxy only watches its own node.
 */
export function proxyInformers(): readonly InformerSpec[] {
  return [
    { ...informer("services"), labelSelector: `!${SERVICE_PROXY_NAME_LABEL}` },
    { ...informer("endpointslices", ["byService"]), labelSelector: `!${HEADLESS_LABEL}` },
    informer("nodes"),
  ];
}

/** Starts a proxy. The kernel still has the previous rules and flows, unless the host has rebooted. */
export function boot(durable: Kernel, config: ProxyConfig, reading: BootReading): Step<ProxyTypes> {
  const turn = new ProxyTurn(reading, {
    kind: "proxy",
    config,
    api: Api.boot(config.api, reading.now),
    kernel: durable,
    pending: emptyOrderedMap(),
    isFullDue: true,
    syncedAt: 0,
    fullSyncedAt: 0,
    syncAt: 0,
    syncs: 0,
    syncedVersions: { services: 0, slices: 0 },
  });
  if (durable.hostBoots === reading.hostBoots) turn.note(note.kernelKept);
  else {
    if (durable.hostBoots !== 0) turn.note(note.kernelLost);
    turn.change({ kind: "booted", hostBoots: reading.hostBoots });
  }
  turn.api.start();
  return turn.end();
}

export function step(state: ProxyState, input: Input<ProxyTypes>): Step<ProxyTypes> {
  const turn = new ProxyTurn(input, state);
  const news = turn.api.take(input);
  if (news !== null) {
    for (const event of news.events) observe(turn, event);
    syncWhenDue(turn);
  } else if (input.kind === "timer" && input.name === SYNC_TIMER) {
    turn.state.syncAt = 0;
    syncWhenDue(turn);
  } else if (input.kind === "receive") receive(turn, input.from, input.message as NetworkMessage);
  return turn.end();
}

function receive(turn: ProxyTurn, from: string, message: NetworkMessage): void {
  if (message.kind === "netPacket") takePacket(turn, from, message.packet);
  else if (message.kind === "netDelivered") takeDelivered(turn, message);
}
