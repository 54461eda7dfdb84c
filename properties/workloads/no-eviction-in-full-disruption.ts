import type { Micros } from "../../models/kernel/index.ts";
import type { ApiRequest } from "../../models/machinery/api.ts";
import type { Node, Pod } from "../../models/machinery/kinds/index.ts";
import { callLedgerOf } from "../cluster/calls.ts";
import type { ClusterProcess, ClusterProperty } from "../cluster/cluster-property.ts";
import { apiOf, cachedObject } from "../cluster/informers.ts";
import { conditionOf, isTrue, joinKey, keyOf } from "../cluster/objects.ts";
import { isCounted, NODE_LIFECYCLE, nodeHealthOf, zoneOf } from "./lifecycle/node-health.ts";
import { evicts, taintChangeOf, taintsOf } from "./lifecycle/taint-changes.ts";
import { eachTerm, type Term } from "./lifecycle/terms.ts";
import { Views } from "./lifecycle/views.ts";

/** The controller writes the conditions of all nodes that it finds unknown in one look within this time. */
const TOGETHER_US: Micros = 400_000;

/**
 * Applies once the node lifecycle controller has seen no ready node for two of its periods, or has itself made the last
 * ones Unknown.
 *
 * If the last nodes become unknown together, their pods must not be marked as not ready, or no service would have an
 * endpoint left. But the controller decides when it looks at all nodes, and a stale cache may show another one as ready
 * then. A zone whose nodes are all excluded from the checks of disruption is never disrupted.
 */
export const noEvictionInFullDisruption: ClusterProperty = {
  id: "workloads/no-eviction-in-full-disruption",
  kind: "always",
  summary: "No node is tainted for eviction while no node is ready; otherwise at most one per zone and interval is.",
  source:
    'kubernetes pkg/controller/nodelifecycle/node_lifecycle_controller.go, handleDisruption: "We\'re switching to full disruption mode: stop all evictions"; --node-eviction-rate 0.1; kubernetes#28832, #77864',
  monitor(context) {
    const calls = callLedgerOf(context);
    const ready = new Set<string>();
    const unknownAt = new Map<string, Micros>();
    const markedAt = new Map<string, Micros>();
    /** Nodes that became unknown together with the last ready one. Their pods must stay marked as they are. */
    let together: readonly string[] = [];
    calls.ledger.on<Node>("nodes", ({ key, after }) => {
      const now = context.now();
      const condition = conditionOf(after?.status?.conditions, "Ready")?.status;
      if (condition === "Unknown") unknownAt.set(key, unknownAt.get(key) ?? now);
      else unknownAt.delete(key);
      if (condition === "True") {
        ready.add(key);
        together = [];
      } else if (ready.delete(key) && ready.size === 0)
        together = [...unknownAt]
          .filter(
            ([node, atUs]) => now - atUs <= TOGETHER_US && (markedAt.get(node) ?? Number.NEGATIVE_INFINITY) < atUs,
          )
          .map(([node]) => node);
    });
    /** By process and node: the nodes that it saw ready when it found this one unknown. */
    const seenReady = new Map<string, readonly string[]>();
    calls.listen({
      resources: ["nodes", "pods"],
      called({ request }, process) {
        if (process.config.kind !== "controllerManager") return;
        if (request.verb === "update" && request.resource === "nodes")
          seenReady.set(`${process.id} ${request.name}`, readyNodesOf(process));
        const pod = newlyNotReady(process, request);
        if (pod === null) return;
        const { nodeName = "" } = pod.spec;
        markedAt.set(nodeName, context.now());
        const others = seenReady.get(`${process.id} ${nodeName}`) ?? [];
        const isLast = together.includes(nodeName) && others.every((other) => together.includes(other));
        if (isLast && readyNodesOf(process).length === 0 && cachedNodesOf(process).some(isCounted))
          context.violate(`${process.id} marks pod ${keyOf(pod)} as not ready, but no node is ready`);
      },
    });
    return calls.with(eachTerm(watchTaints)(context));
  },
};

/** Judges the first attempt to taint a node that has no such taint. Replacing one by the other has no limit. */
function watchTaints(term: Term): void {
  const health = nodeHealthOf(term);
  const intervalUs = term.setting(NODE_LIFECYCLE, "evictionIntervalUs", 10_000_000);
  /** By zone: the node that was tainted last, and when. */
  const last = new Map<string, { readonly name: string; readonly atUs: Micros }>();
  term.judge(NODE_LIFECYCLE, (request, sync) => {
    const change = sync.isFirstRequest ? taintChangeOf(request, sync) : null;
    if (change === null || !change.added.some(evicts) || taintsOf(change.node).some(evicts)) return null;
    const { name } = change.node.metadata;
    const zone = zoneOf(change.node);
    const counted = term.views.all<Node>("nodes").filter(isCounted);
    if (!counted.some((other) => zoneOf(other) === zone)) return null;
    const before = last.get(zone);
    last.set(zone, { name, atUs: term.nowUs });
    if (!health.knowsZones(name)) return null;
    if (counted.every(({ metadata }) => health.isLost(metadata.name)))
      return `taints ${name} to evict its pods, but no node is ready`;
    if (before === undefined || before.name === name || term.nowUs - before.atUs >= intervalUs) return null;
    return `taints ${name} ${Math.round((term.nowUs - before.atUs) / 1_000)} ms after ${before.name} in the same zone, but may taint only one node in ${Math.round(intervalUs / 1_000)} ms`;
  });
}

/** The pod that this request marks as not ready, though the manager sees it ready; null: it marks none. */
function newlyNotReady(process: ClusterProcess, request: ApiRequest): Pod | null {
  if (process.config.kind !== "controllerManager" || request.resource !== "pods") return null;
  if (request.verb !== "update" || request.subresource !== "status") return null;
  const key = joinKey(request.namespace, request.name);
  const before = (cachedObject(process.state, "pods", key) as Pod | null)?.status?.conditions;
  return isTrue(before, "Ready") && !isTrue((request.object as Pod).status?.conditions, "Ready")
    ? (request.object as Pod)
    : null;
}

function cachedNodesOf({ state }: ClusterProcess): readonly Node[] {
  return new Views(apiOf(state)?.informers ?? []).all<Node>("nodes");
}

function readyNodesOf(process: ClusterProcess): readonly string[] {
  const ready = cachedNodesOf(process).filter(({ status }) => isTrue(status?.conditions, "Ready"));
  return ready.map(({ metadata }) => metadata.name);
}
