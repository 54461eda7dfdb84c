/**
 * Decides how fast the nodes of each zone get NoExecute taints (kubernetes pkg/controller/nodelifecycle,
 * handleDisruption).
 */
import {
  copyWith,
  emptyOrderedMap,
  mapDelete,
  mapEntries,
  mapGet,
  mapHas,
  mapSet,
  unreachable,
} from "../../kernel/index.ts";
import type { Node } from "../../machinery/kinds/index.ts";
import { labelOf } from "../../machinery/meta.ts";
import { REGION_LABEL, ZONE_LABEL } from "../../machinery/well-known.ts";
import { note } from "./notes.ts";
import type { NodeTurn, Ready, Zone, ZoneState } from "./types.ts";

/** Region and zone of a node (component-helpers node/topology, GetZoneKey). */
export function zoneOf(node: Node): string {
  const region = labelOf(node, REGION_LABEL) ?? "";
  const zone = labelOf(node, ZONE_LABEL) ?? "";
  return region === "" && zone === "" ? "" : `${region}:${zone}`;
}

/** The numbers of ready and not ready nodes in a zone. */
export interface ZoneCount {
  readonly ready: number;
  readonly notReady: number;
}

export function countIn(counts: Map<string, ZoneCount>, zone: string, ready: Ready | null): void {
  const count = counts.get(zone) ?? { ready: 0, notReady: 0 };
  counts.set(
    zone,
    ready === "True" ? copyWith(count, { ready: count.ready + 1 }) : copyWith(count, { notReady: count.notReady + 1 }),
  );
}

/**
 * A zone without ready nodes is fully disrupted. It is partially disrupted if more than two nodes and at least 55 % are
 * not ready (ComputeZoneState).
 */
export function zoneState({ ready, notReady }: ZoneCount, unhealthyZonePercent: number): Exclude<ZoneState, "initial"> {
  if (ready === 0 && notReady > 0) return "full";
  if (notReady > 2 && notReady * 100 >= unhealthyZonePercent * (notReady + ready)) return "partial";
  return "normal";
}

const STATE_NOTES = { normal: note.zoneNormal, partial: note.zonePartial, full: note.zoneFull } as const;

/** Whether a full disruption, in which no zone has a ready node, begins or ends with this check. */
export type Disruption = "none" | "begins" | "ends";

/** Updates the states of the zones and their rates, after all nodes were checked (handleDisruption). */
export function handleDisruption(turn: NodeTurn, counts: ReadonlyMap<string, ZoneCount>): Disruption {
  const { unhealthyZonePercent } = turn.config;
  const before = turn.state.allDisrupted;
  // A zone whose nodes are all excluded from these checks stays as a new one, and taints them at the normal rate.
  for (const [key, { state }] of mapEntries(turn.state.zones))
    if (!counts.has(key) && state !== "initial") dropZone(turn, key);
  const states = [...counts].map(([key, count]) => [key, zoneState(count, unhealthyZonePercent)] as const);
  const after = states.length > 0 && states.every(([, state]) => state === "full");
  // A new zone without a ready node begins the disruption again, or it would keep its normal rate.
  if (after && before && states.every(([key]) => zoneNamed(turn, key).state === "full")) return "none";
  if (after) {
    turn.note(note.allFull);
    turn.state = copyWith(turn.state, { allDisrupted: true });
    for (const [key] of states) setZone(turn, key, "full", 0);
    return "begins";
  }
  for (const [key, state] of states) {
    if (!before && mapGet(turn.state.zones, key)?.state === state) continue;
    turn.note(STATE_NOTES[state]);
    const { ready, notReady } = counts.get(key)!;
    setZone(turn, key, state, intervalOf(turn, state, ready + notReady));
  }
  if (!before) return "none";
  turn.note(note.allFullOver);
  turn.state = copyWith(turn.state, { allDisrupted: false });
  return "ends";
}

/**
 * Returns the minimum time between two NoExecute taints in a zone, or 0 if no node should be tainted (setLimiterInZone,
 * ReducedQPSFunc, HealthyQPSFunc).
 */
function intervalOf(turn: NodeTurn, state: Exclude<ZoneState, "initial">, nodes: number): number {
  const { evictionIntervalUs, secondaryEvictionIntervalUs, largeClusterThreshold } = turn.config;
  switch (state) {
    case "normal":
    case "full":
      return evictionIntervalUs;
    case "partial":
      return nodes > largeClusterThreshold ? secondaryEvictionIntervalUs : 0;
    default:
      return unreachable(state);
  }
}

/**
 * Sets the state and the tainting interval of a zone. If the zone was waiting for its rate limiter, it now waits a full
 * new interval: "If we're currently waiting on limiter, we drain the new one" (RateLimitedTimedQueue.SwapLimiter).
 */
function setZone(turn: NodeTurn, key: string, state: ZoneState, intervalUs: number): void {
  const zone = zoneNamed(turn, key);
  const isWaiting = zone.intervalUs === 0 || turn.now < zone.tokenAt;
  const tokenAt = isWaiting ? turn.now + intervalUs : turn.now;
  writeZone(turn, key, copyWith(zone, { state, intervalUs, tokenAt }));
  wakeZone(turn, key);
}

function dropZone(turn: NodeTurn, key: string): void {
  turn.state = copyWith(turn.state, { zones: mapDelete(turn.state.zones, key) });
}

/**
 * Returns the record of a zone. For an unknown zone, returns a new record with the normal tainting rate
 * (addPodEvictorForNewZone).
 */
export function zoneNamed(turn: NodeTurn, key: string): Zone {
  const fresh = {
    state: "initial",
    intervalUs: turn.config.evictionIntervalUs,
    tokenAt: 0,
    queue: [],
    queued: emptyOrderedMap<1>(),
  } as const;
  return mapGet(turn.state.zones, key) ?? fresh;
}

export function writeZone(turn: NodeTurn, key: string, zone: Zone): void {
  turn.state = copyWith(turn.state, { zones: mapSet(turn.state.zones, key, zone) });
}

/** Adds a node to its zone's rate-limited queue of nodes that will get a NoExecute taint (markNodeForTainting). */
export function queueForTaint(turn: NodeTurn, key: string, node: string): void {
  const zone = zoneNamed(turn, key);
  if (mapHas(zone.queued, node)) return;
  turn.note(note.taintQueued);
  writeZone(turn, key, copyWith(zone, { queue: [...zone.queue, node], queued: mapSet(zone.queued, node, 1) }));
  wakeZone(turn, key);
}

/**
 * Removes a node from its zone's queue of nodes that wait for a NoExecute taint, because the node is ready, deleted or
 * already tainted (RateLimitedTimedQueue.Remove).
 */
export function outOfQueue(turn: NodeTurn, key: string, node: string): void {
  const zone = zoneNamed(turn, key);
  if (!mapHas(zone.queued, node)) return;
  const queue = zone.queue.filter((one) => one !== node);
  writeZone(turn, key, copyWith(zone, { queue, queued: mapDelete(zone.queued, node) }));
}

/**
 * Schedules a sync of a zone for the time at which its rate limit allows the next NoExecute taint. Does nothing if no
 * node is waiting for a taint, or if tainting is stopped in the zone.
 */
export function wakeZone(turn: NodeTurn, key: string): void {
  const zone = zoneNamed(turn, key);
  if (zone.queue.length === 0 || zone.intervalUs === 0) return;
  turn.enqueueAfter(`zone:${key}`, Math.max(0, zone.tokenAt - turn.now));
}
