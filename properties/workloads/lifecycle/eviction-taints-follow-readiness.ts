import type { Micros } from "../../../models/kernel/index.ts";
import type { Node } from "../../../models/machinery/kinds/index.ts";
import { NOT_READY_TAINT, UNREACHABLE_TAINT } from "../../../models/machinery/well-known.ts";
import type { ClusterProperty } from "../../cluster/cluster-property.ts";
import { versionOf } from "../../cluster/objects.ts";
import type { LeaderSession } from "../../controllers/leader-session.ts";
import { eachSession } from "../../controllers/leaders.ts";
import { type ExpectedAction, expectInTime } from "./expected-actions.ts";
import { isCounted, NODE_LIFECYCLE, type NodeHealth, nodeHealthOf, readinessOf, zoneOf } from "./node-health.ts";
import { evicts, nameOfTaint, taintChangeOf, taintsOf } from "./taint-changes.ts";

/**
 * Checks that a node gets the NoExecute taint for its Ready condition as soon as the state of its zone allows, and no
 * sooner. `workloads/no-eviction-in-full-disruption` covers the normal rate, and taints while no node is ready.
 */
export const evictionTaintsFollowReadiness: ClusterProperty = {
  id: "workloads/lifecycle/eviction-taints-follow-readiness",
  kind: "always",
  components: ["node-lifecycle"],
  summary:
    "A node has the NoExecute taint of its Ready condition, as soon as the state of its zone allows and no sooner.",
  source:
    "kubernetes concepts, Nodes, Rate limits on eviction; Taints and Tolerations, Taint based Evictions; pkg/controller/nodelifecycle, processTaintBaseEviction, handleDisruption",
  monitor: eachSession((session) => {
    const health = nodeHealthOf(session);
    const sizesOf = followZoneSizes(session, health);
    const whyTooSoon = partialDisruptionLimit(session, health, sizesOf);
    session.checkRequests(NODE_LIFECYCLE, (request, sync) => {
      const change = sync.isFirstRequest ? taintChangeOf(request, sync) : null;
      if (change === null) return null;
      const { name } = change.node.metadata;
      const added = change.added.find(evicts);
      const removed = change.removed.find(evicts);
      if (added !== undefined) {
        if (!health.mayBe(name, added.key === NOT_READY_TAINT ? "False" : "Unknown"))
          return `gives node ${name} the taint ${nameOfTaint(added)}, but its Ready condition is ${readinessOf(change.node)}`;
        if (removed !== undefined) return null;
        return taintsOf(change.node).some(evicts)
          ? `gives node ${name} both taints that evict`
          : whyTooSoon(change.node);
      }
      // A node that is new to the controller loses its taints, too.
      if (removed === undefined || sync.isRetry || !health.knowsZones(name)) return null;
      if (health.mayBe(name, "True") || health.mayBeFullDisruption()) return null;
      return `removes the taint ${nameOfTaint(removed)} of node ${name}, which is still not ready`;
    });
    /**
     * The NoExecute taints that the controller saw when it last certainly knew of a ready node. In a full disruption it
     * is expected to remove these, but not taints that were added later.
     */
    let seen: readonly string[] = [];
    const idOf = (node: Node) => JSON.stringify([node.metadata.uid, taintsOf(node).filter(evicts)]);
    /**
     * For each zone, how many possibly unready nodes have been deleted from it or moved to another zone. They may still
     * be in the node lifecycle controller's rate-limited queue for tainting that zone's nodes.
     */
    const departed = new Map<string, number>();
    session.onSeen<Node>("nodes", (name, before, after) => {
      if (before === undefined || (after !== undefined && zoneOf(after) === zoneOf(before))) return;
      if (health.mayBe(name, "False", "Unknown")) departed.set(zoneOf(before), (departed.get(zoneOf(before)) ?? 0) + 1);
    });
    expectInTime(session, NODE_LIFECYCLE, ["nodes"], function* () {
      const nodes = session.view.all<Node>("nodes");
      const withTaint = nodes.filter((node) => taintsOf(node).some(evicts));
      const isAnyReady = !health.mayBeFullDisruption();
      const areAllLost = !isAnyReady && nodes.filter(isCounted).every((node) => readinessOf(node) !== "True");
      if (isAnyReady) seen = withTaint.map(idOf);
      for (const node of withTaint) {
        const { name } = node.metadata;
        const readiness = readinessOf(node);
        const action = { version: `${versionOf(node)} ${health.changes}`, withinUs: health.periodUs };
        const wrong = { False: UNREACHABLE_TAINT, Unknown: NOT_READY_TAINT, True: "", none: "" }[readiness];
        if (readiness === "True" && !health.mayBe(name, "Unknown"))
          yield { ...action, what: `removed the NoExecute taint of the ready node ${name}` };
        else if (areAllLost && seen.includes(idOf(node)) && isCounted(node))
          yield { ...action, what: `removed the NoExecute taint of node ${name} in a full disruption` };
        else if (isAnyReady && taintsOf(node).some((taint) => evicts(taint) && taint.key === wrong))
          if (!health.mayBe(name, readiness === "False" ? "Unknown" : "False"))
            yield { ...action, what: `replaced the taint ${wrong}:NoExecute of node ${name}` };
      }
      if (isAnyReady) yield* taintsDue(session, health, nodes, departed, sizesOf);
    });
  }),
};

/** Whether a zone with `size` nodes, of which `lost` are not ready, is partially disrupted. */
function isPartial(session: LeaderSession, lost: number, size: number): boolean {
  return lost > 2 && lost < size && lost * 100 >= size * session.setting(NODE_LIFECYCLE, "unhealthyZonePercent", 55);
}

/**
 * Returns the interval between two taints in a partially disrupted zone. It is infinite for a small zone, which gets no
 * taints.
 */
function reducedIntervalOf(session: LeaderSession, size: number): Micros {
  const isLarge = size > session.setting(NODE_LIFECYCLE, "largeClusterThreshold", 50);
  return isLarge
    ? session.setting(NODE_LIFECYCLE, "secondaryEvictionIntervalUs", 100_000_000)
    : Number.POSITIVE_INFINITY;
}

/**
 * A function that returns the node counts that a zone may have had when it became partially disrupted, besides its
 * present one. The zone's eviction rate depends on its size at that time.
 */
type SizesOf = (zone: string) => readonly number[];

/**
 * Tracks the sizes that each zone may have had when it became partially disrupted. The controller sets a zone's
 * eviction rate only when its state changes, and not when its size does (handleDisruption).
 */
function followZoneSizes(session: LeaderSession, health: NodeHealth): SizesOf {
  const members = new Map<string, Set<string>>();
  const sizes = new Map<string, Set<number>>();
  const groupOf = (node: Node | undefined) => (node !== undefined && isCounted(node) ? zoneOf(node) : null);
  /** Returns a zone's set of nodes just before it is changed, and records the zone's size if it may be disrupted. */
  const changing = (zone: string) => {
    const names = members.getOrInsert(zone, new Set());
    const lost = [...names].filter((name) => health.mayBe(name, "False", "Unknown", "none")).length;
    if (lost > 2) sizes.set(zone, (sizes.get(zone) ?? new Set<number>()).add(names.size));
    return names;
  };
  session.onSeen<Node>("nodes", (name, before, after) => {
    const from = groupOf(before);
    const to = groupOf(after);
    if (from === to) return;
    if (from !== null) changing(from).delete(name);
    if (to !== null) changing(to).add(name);
  });
  return (zone) => [...(sizes.get(zone) ?? [])];
}

/** Returns a function that says why a node must not be tainted now, if its zone is certainly partially disrupted. */
function partialDisruptionLimit(
  session: LeaderSession,
  health: NodeHealth,
  sizesOf: SizesOf,
): (node: Node) => string | null {
  const last = new Map<string, { readonly name: string; readonly atUs: Micros; readonly changes: number }>();
  return (node) => {
    const { name } = node.metadata;
    const zone = zoneOf(node);
    const peers = session.view.all<Node>("nodes").filter((one) => isCounted(one) && zoneOf(one) === zone);
    const lost = peers.filter(({ metadata }) => health.isLost(metadata.name)).length;
    const hasReady = peers.some(({ metadata }) => !health.mayBe(metadata.name, "False", "Unknown", "none"));
    if (!health.knowsZones(name) || !hasReady || !isPartial(session, lost, peers.length)) return null;
    const intervalUs = reducedIntervalOf(session, Math.max(peers.length, ...sizesOf(zone)));
    const before = last.get(zone);
    last.set(zone, { name, atUs: session.nowUs, changes: health.changes });
    const state = `${lost} of the ${peers.length} nodes of its zone are not ready`;
    if (intervalUs === Number.POSITIVE_INFINITY) return `taints node ${name} to evict its pods, but ${state}`;
    if (before?.changes !== health.changes || before.name === name || session.nowUs - before.atUs >= intervalUs)
      return null;
    return `taints node ${name} ${Math.round((session.nowUs - before.atUs) / 1_000)} ms after ${before.name}, but ${state}`;
  };
}

/**
 * Yields the NoExecute taints that the node lifecycle controller is expected to add next. In each zone with unready
 * nodes that wait for their taint, one of those nodes must get it.
 */
function* taintsDue(
  session: LeaderSession,
  health: NodeHealth,
  nodes: readonly Node[],
  departed: ReadonlyMap<string, number>,
  sizesOf: SizesOf,
): Iterable<ExpectedAction> {
  const isLost = (node: Node) => readinessOf(node) === "False" || readinessOf(node) === "Unknown";
  const waiting = nodes.filter((node) => isLost(node) && !taintsOf(node).some(evicts));
  for (const zone of new Set(waiting.map(zoneOf))) {
    const members = nodes.filter((node) => zoneOf(node) === zone);
    const peers = members.filter(isCounted);
    const lost = peers.filter((node) => readinessOf(node) !== "True").length;
    const normalUs = session.setting(NODE_LIFECYCLE, "evictionIntervalUs", 10_000_000);
    const reducedUs = reducedIntervalOf(session, Math.min(peers.length, ...sizesOf(zone)));
    const intervalUs = isPartial(session, lost, peers.length) ? reducedUs : normalUs;
    const names = waiting.filter((node) => members.includes(node)).map(({ metadata }) => metadata.name);
    // A deleted node uses up a turn in the rate-limited queue (RateLimitedTimedQueue.Try), and so does a tainted node
    // that a stale cache shows as untainted.
    const turns = 2 + (departed.get(zone) ?? 0) + members.filter((node) => taintsOf(node).some(evicts)).length;
    const withinUs = turns * intervalUs + health.periodUs;
    yield { what: `tainted any of the lost nodes ${names.join(", ")}`, version: health.changes, withinUs };
  }
}
