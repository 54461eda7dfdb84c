import type { Micros } from "../../models/kernel/index.ts";
import type { ApiRequest } from "../../models/machinery/api.ts";
import type { Node, Pod, Taint } from "../../models/machinery/kinds/index.ts";
import { callLedgerOf } from "../cluster/calls.ts";
import type { ClusterContext, ClusterProcess, ClusterProperty } from "../cluster/cluster-property.ts";
import { apiOf, cachedObject } from "../cluster/informers.ts";
import { conditionOf, isTrue, joinKey, keyOf } from "../cluster/objects.ts";
import { isCounted, zoneOf } from "./lifecycle/node-health.ts";
import { Views } from "./lifecycle/views.ts";
import { LIFECYCLE_TAINTS } from "./recovered-nodes-are-untainted.ts";

/** The share of an interval that may pass by a clock of another rate. */
const TOLERANCE = 0.8;
/** The controller writes the conditions of all nodes that it finds unknown in one look within this time. */
const TOGETHER_US: Micros = 400_000;

/**
 * Applies once the node lifecycle controller has seen no ready node for three of its periods.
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
    let readyAt: Micros = Number.NEGATIVE_INFINITY;
    const ready = new Set<string>();
    const unknownAt = new Map<string, Micros>();
    const markedAt = new Map<string, Micros>();
    /** Nodes that became unknown together with the last ready one. Their pods must stay marked as they are. */
    let together: readonly string[] = [];
    calls.ledger.on<Node>("nodes", ({ key, after }) => {
      const now = context.now();
      if (ready.size > 0) readyAt = now;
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
    /** By process, its start, and zone: the node tainted last, and when. */
    const tainted = new Map<string, { readonly node: string; readonly atUs: Micros }>();
    /** By process and node: the nodes that it saw ready when it found this one unknown. */
    const seenReady = new Map<string, readonly string[]>();
    calls.listen({
      resources: ["nodes", "pods"],
      called({ request }, process) {
        if (process.config.kind !== "controllerManager") return;
        if (request.verb === "update" && request.resource === "nodes")
          seenReady.set(`${process.id} ${request.name}`, readyNodesOf(process));
        const node = newlyTainted(process, request);
        if (node === null) {
          const pod = newlyNotReady(process, request);
          if (pod === null) return;
          const { nodeName = "" } = pod.spec;
          markedAt.set(nodeName, context.now());
          const others = seenReady.get(`${process.id} ${nodeName}`) ?? [];
          const isLast = together.includes(nodeName) && others.every((other) => together.includes(other));
          if (isLast && !seesReady(process) && cachedNodesOf(process).some(isCounted))
            context.violate(`${process.id} marks pod ${keyOf(pod)} as not ready, but no node is ready`);
          return;
        }
        if (!cachedNodesOf(process).some((other) => isCounted(other) && zoneOf(other) === zoneOf(node))) return;
        const settings = settingsOf(process);
        const now = context.now();
        const lastReady = ready.size > 0 ? now : readyAt;
        if (!seesReady(process) && now - lastReady > 3 * settings.periodUs) {
          context.violate(`${process.id} taints ${node.metadata.name} to evict its pods, but no node is ready`, {
            withoutUs: now - lastReady,
          });
          return;
        }
        checkRate(context, process, node, settings.intervalUs, tainted);
      },
    });
    return calls.with();
  },
};

function checkRate(
  context: ClusterContext,
  process: ClusterProcess,
  node: Node,
  intervalUs: Micros,
  last: Map<string, { readonly node: string; readonly atUs: Micros }>,
): void {
  const { metadata } = node;
  const zone = zoneOf(node);
  const key = `${process.id} ${process.incarnation} ${apiOf(process.state)?.bootedAt} ${zone}`;
  const before = last.get(key);
  const now = context.now();
  if (before?.node === metadata.name) return;
  last.set(key, { node: metadata.name, atUs: now });
  if (before !== undefined && now - before.atUs < intervalUs * TOLERANCE)
    context.violate(
      `${process.id} taints ${metadata.name} ${Math.round((now - before.atUs) / 1_000)} ms after ${before.node} in the same zone, but may taint only one node in ${Math.round(intervalUs / 1_000)} ms`,
      { zone },
    );
}

/** The node that this request gives its first taint that evicts pods, as the manager sees it; null: it gives none. */
function newlyTainted(process: ClusterProcess, request: ApiRequest): Node | null {
  if (process.config.kind !== "controllerManager" || request.resource !== "nodes") return null;
  if (request.verb !== "update" && request.verb !== "patch") return null;
  const spec = (request.verb === "update" ? (request.object as Node) : (request.patch as Partial<Node> | null))?.spec;
  if (!(spec?.taints ?? []).some(evicts)) return null;
  const node = cachedObject(process.state, "nodes", request.name) as Node | null;
  return node === null || (node.spec?.taints ?? []).some(evicts) ? null : node;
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

function evicts({ key, effect }: Taint): boolean {
  return effect === "NoExecute" && LIFECYCLE_TAINTS.includes(key);
}

function cachedNodesOf({ state }: ClusterProcess): readonly Node[] {
  return new Views(apiOf(state)?.informers ?? []).all<Node>("nodes");
}

function readyNodesOf(process: ClusterProcess): readonly string[] {
  const ready = cachedNodesOf(process).filter(({ status }) => isTrue(status?.conditions, "Ready"));
  return ready.map(({ metadata }) => metadata.name);
}

function seesReady(process: ClusterProcess): boolean {
  return readyNodesOf(process).length > 0;
}

function settingsOf({ config }: ClusterProcess): { readonly periodUs: Micros; readonly intervalUs: Micros } {
  const { settings = {} } = config as {
    readonly settings?: Readonly<Record<string, Readonly<Record<string, unknown>>>>;
  };
  const { nodeMonitorPeriodUs = 5_000_000, evictionIntervalUs = 10_000_000 } = settings["node-lifecycle"] ?? {};
  return { periodUs: Number(nodeMonitorPeriodUs), intervalUs: Number(evictionIntervalUs) };
}
