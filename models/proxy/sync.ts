/**
 * Decides when to write rules, and which ones (kubernetes pkg/proxy/iptables/proxier.go,
 * runner/bounded_frequency_runner.go).
 */
import { emptyOrderedMap, type Micros, mapDifference, mapEach, mapGet, mapSet } from "../kernel/index.ts";
import type { InformerEvent } from "../machinery/client/types.ts";
import { deepEqual } from "../machinery/equality.ts";
import type { EndpointSlice, Node, Service } from "../machinery/kinds/index.ts";
import { NO_ROUTES, withoutRoute, withRoute } from "../machinery/net/index.ts";
import { SERVICE_NAME_LABEL as SERVICE_NAME, ZONE_LABEL as ZONE } from "../machinery/well-known.ts";
import { staleFlows } from "./conntrack.ts";
import type { NodeTopology } from "./endpoints.ts";
import { note } from "./notes.ts";
import { isSkipped, rulesOf } from "./rules.ts";
import type { ProxyTurn } from "./turn.ts";
import type { PortRule } from "./types.ts";

export const SYNC_TIMER = "sync";

/** Handles an informer event by marking the affected services as changed. The next sync computes their rules. */
export function observe(turn: ProxyTurn, event: InformerEvent): void {
  switch (event.resource) {
    case "services":
      changed(turn, event.key);
      return;
    case "endpointslices":
      for (const slice of [event.old, event.object]) {
        const name = slice?.metadata.labels?.[SERVICE_NAME] ?? "";
        if (name !== "") changed(turn, `${slice?.metadata.namespace ?? ""}/${name}`);
      }
      return;
    case "nodes":
      nodeChanged(turn, event);
  }
}

function changed(turn: ProxyTurn, service: string): void {
  turn.state.pending = mapSet(turn.state.pending, service, true);
}

/**
 * Handles a change of a node by updating the routes to its addresses. The zone of the proxy's own node also decides
 * which endpoints are preferred (config.NodeTopologyConfig).
 */
function nodeChanged(turn: ProxyTurn, { type, old, object }: InformerEvent): void {
  const before = old as Node | null;
  const after = type === "deleted" ? null : (object as Node);
  let { routes } = turn.state.kernel;
  const gone = before === null ? [] : blocksOf(before);
  const there = after === null ? [] : blocksOf(after);
  const { name } = object.metadata;
  for (const block of gone) if (!there.includes(block)) routes = withoutRoute(routes, block, name);
  for (const block of there) if (!gone.includes(block)) routes = withRoute(routes, block, name);
  if (routes !== turn.state.kernel.routes) turn.change({ kind: "routes", routes });
  if (name !== turn.config.node || before?.metadata.labels?.[ZONE] === after?.metadata.labels?.[ZONE]) return;
  turn.note(note.topologyChanged);
  turn.state.isFullDue = true;
}

/** Returns the CIDRs that are routed to a node: its pod CIDRs and its own internal IPs. */
function blocksOf({ spec, status }: Node): readonly string[] {
  const blocks = spec?.podCIDRs ?? (spec?.podCIDR === undefined ? [] : [spec.podCIDR]);
  const addresses = (status?.addresses ?? []).filter(({ type }) => type === "InternalIP");
  return [...blocks, ...addresses.map(({ address }) => `${address}/32`)];
}

/** Replaces all routes. The kernel may still have some to nodes that were deleted while the proxy was down. */
function syncRoutes(turn: ProxyTurn): void {
  let routes = NO_ROUTES;
  for (const node of turn.api.view<Node>("nodes").list())
    for (const block of blocksOf(node)) routes = withRoute(routes, block, node.metadata.name);
  const { byBlock } = turn.state.kernel.routes;
  let isSame = byBlock.size === routes.byBlock.size;
  mapDifference(byBlock, routes.byBlock, () => {
    isSame = false;
  });
  if (!isSame) turn.change({ kind: "routes", routes });
}

/** Syncs at once, or when the minimum interval since the last sync is over (BoundedFrequencyRunner). */
export function syncWhenDue(turn: ProxyTurn): void {
  const { state, config, now, api } = turn;
  // "don't sync rules till we've received services and endpoints". This model also needs the nodes, for their zones.
  if (!api.synced) return;
  const isWanted = state.pending.size > 0 || state.isFullDue;
  const since = now - state.syncedAt;
  if (state.syncs === 0 || (isWanted && since >= config.minSyncUs) || since >= config.maxSyncUs) {
    sync(turn);
    return;
  }
  const due = state.syncedAt + (isWanted ? config.minSyncUs : config.maxSyncUs);
  if (isWanted && state.syncAt !== due) turn.note(note.syncDelayed);
  setSyncTimer(turn, due);
}

function setSyncTimer(turn: ProxyTurn, due: Micros): void {
  if (turn.state.syncAt === due) return;
  turn.setTimer(SYNC_TIMER, due - turn.now);
  turn.state.syncAt = due;
}

/** Writes the changed rules, or all, and then clears stale flows (syncProxyRules, conntrack.CleanStaleEntries). */
function sync(turn: ProxyTurn): void {
  const { state, config, now } = turn;
  const isFull = state.isFullDue || now - state.fullSyncedAt >= config.fullSyncUs;
  const before = turn.state.kernel;
  if (isFull) syncRoutes(turn);
  const rules = changedRules(turn, isFull ? allServices(turn) : keysOf(state.pending));
  if (rules.length > 0) turn.change({ kind: "rules", rules });
  const stale = staleFlows(config, before, turn.state.kernel, now);
  for (const { note: why } of stale) turn.note(why);
  if (stale.length > 0) turn.change({ kind: "flows", flows: stale.map(({ key }) => [key, null]) });
  turn.note(isFull ? note.syncedFully : note.synced);
  state.pending = emptyOrderedMap();
  state.isFullDue = false;
  state.syncedAt = now;
  if (isFull) state.fullSyncedAt = now;
  state.syncs += 1;
  state.syncedVersions = { services: versionOf(turn, "services"), slices: versionOf(turn, "endpointslices") };
  setSyncTimer(turn, now + config.maxSyncUs);
}

function versionOf(turn: ProxyTurn, resource: string): number {
  const informer = turn.api.state.informers.find(({ spec }) => spec.resource === resource);
  return Number(informer?.resourceVersion ?? 0);
}

type Changed = readonly [service: string, rules: readonly PortRule[] | null];

function changedRules(turn: ProxyTurn, services: readonly string[]): readonly Changed[] {
  const here = ownTopology(turn);
  const all: Changed[] = [];
  for (const key of services) {
    const known = mapGet(turn.state.kernel.rules, key);
    const service = turn.api.view<Service>("services").byKey(key);
    if (service === null || isSkipped(service)) {
      if (known === undefined) continue;
      turn.note(note.serviceGone);
      all.push([key, null]);
      continue;
    }
    const slices = turn.api.view<EndpointSlice>("endpointslices").byIndex("byService", key);
    const rules = rulesOf(service, slices, here);
    if (known === undefined || !deepEqual(known, rules)) all.push([key, rules]);
  }
  return all;
}

function ownTopology(turn: ProxyTurn): NodeTopology {
  const { node } = turn.config;
  const own = turn.api.view<Node>("nodes").get("", node);
  return { node, zone: own?.metadata.labels?.[ZONE] ?? "" };
}

/** All services in the API, and all that have rules. */
function allServices(turn: ProxyTurn): readonly string[] {
  const keys = new Set(keysOf(turn.state.kernel.rules));
  for (const { metadata } of turn.api.view<Service>("services").list())
    keys.add(`${metadata.namespace ?? ""}/${metadata.name}`);
  return [...keys].sort();
}

function keysOf(map: ProxyTurn["state"]["pending"] | ProxyTurn["state"]["kernel"]["rules"]): readonly string[] {
  const keys: string[] = [];
  mapEach<unknown>(map, "", null, (_, key) => {
    keys.push(key);
  });
  return keys;
}
