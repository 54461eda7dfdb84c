import { type Micros, mapEach } from "../../models/kernel/index.ts";
import type { Node, Pod, Uid } from "../../models/machinery/kinds/index.ts";
import { callLedgerOf } from "../cluster/calls.ts";
import type { ClusterContext, ClusterProcess, ClusterProperty } from "../cluster/cluster-property.ts";
import { apiOf, startOf } from "../cluster/informers.ts";
import { conditionOf, isTrue, joinKey } from "../cluster/objects.ts";
import { isCounted } from "./lifecycle/node-health.ts";

/**
 * The number of periodic node checks after which the controller must have tried to mark the pods of a lost node as not
 * ready.
 */
const LOOKS = 8;

/**
 * The record of a node whose Ready condition the leading controller manager has seen as Unknown: since when, and which
 * of its pods are still ready.
 */
interface Lost {
  readonly sinceUs: Micros;
  /**
   * The pods on the node that have been ready ever since, as far as the leader saw. A kubelet may make a marked pod
   * ready again.
   */
  readonly pods: Set<Uid>;
}

/** A manager's observations since it became the leader. */
interface Acting {
  readonly start: string;
  readonly lost: Map<string, Lost>;
  /**
   * For each node, the pods that the leader saw ready when it set the node to Unknown; emptied once it has tried to
   * mark one of them. Its cache may show other pods as ready only later, and may take long to show that it has marked
   * them.
   */
  readonly unmarked: Map<string, ReadonlySet<Uid>>;
}

/**
 * Checks that the leading controller marks the pods of a node as not ready once the node has been Unknown for long
 * enough, because otherwise the pods would stay endpoints. The controller has to try even if another leader set the
 * node to Unknown. Other nodes must be ready at that time. A leader's renewals of its lease show that it is alive.
 */
export const lostNodesHaveNoReadyPods: ClusterProperty = {
  id: "workloads/lost-nodes-have-no-ready-pods",
  kind: "always",
  summary: "The leading controller marks pods as not ready once it has found their node unknown for long enough.",
  source:
    "kubernetes pkg/controller/nodelifecycle/node_lifecycle_controller.go, monitorNodeHealth: MarkPodsNotReady; kubernetes#50067",
  monitor(context) {
    const calls = callLedgerOf(context);
    const acting = new Map<string, Acting>();
    calls.listen({
      called({ request }, process) {
        if (process.config.kind !== "controllerManager" || request.verb !== "update") return;
        if (request.resource === "leases") look(context, process, actingOf(process, acting));
        if (request.subresource !== "status") return;
        if (request.resource === "nodes")
          actingOf(process, acting).unmarked.set(request.name, readyOn(process, request.name));
        if (request.resource === "pods")
          actingOf(process, acting).unmarked.set((request.object as Pod).spec.nodeName ?? "", new Set());
      },
    });
    return calls.with();
  },
};

function actingOf(process: ClusterProcess, acting: Map<string, Acting>): Acting {
  const start = startOf(process);
  let known = acting.get(process.id);
  if (known?.start !== start) {
    known = { start, lost: new Map(), unmarked: new Map() };
    acting.set(process.id, known);
  }
  return known;
}

function look(context: ClusterContext, process: ClusterProcess, { lost, unmarked }: Acting): void {
  const now = context.now();
  const unknown = new Set<string>();
  let ready = false;
  eachCached<Node>(process, "nodes", (node) => {
    const { metadata, status } = node;
    if (isTrue(status?.conditions, "Ready")) ready ||= isCounted(node);
    else if (conditionOf(status?.conditions, "Ready")?.status === "Unknown") unknown.add(metadata.name);
  });
  for (const name of lost.keys()) if (!ready || !unknown.has(name)) lost.delete(name);
  if (!ready || unknown.size === 0) return;
  const patienceUs = LOOKS * periodOf(process);
  for (const name of unknown) {
    const pods = readyOn(process, name);
    const before = lost.get(name);
    if (before === undefined) lost.set(name, { sinceUs: now, pods });
    else for (const uid of before.pods) if (!pods.has(uid)) before.pods.delete(uid);
  }
  const late = new Set([...lost].filter(([, one]) => now - one.sinceUs > patienceUs).map(([name]) => name));
  if (late.size === 0) return;
  eachCached<Pod>(process, "pods", ({ metadata, spec, status }) => {
    const { nodeName = "" } = spec;
    if (!late.has(nodeName) || !isTrue(status?.conditions, "Ready")) return;
    const { uid = "" } = metadata;
    if (!lost.get(nodeName)!.pods.has(uid) || unmarked.get(nodeName)?.has(uid) === false) return;
    context.violate(
      `${process.id} leaves pod ${joinKey(metadata.namespace, metadata.name)} ready on ${nodeName}, which it has seen as unknown for ${Math.round((now - lost.get(nodeName)!.sinceUs) / 1_000)} ms`,
      { uid },
    );
    late.delete(nodeName);
  });
}

function readyOn(process: ClusterProcess, node: string): Set<Uid> {
  const uids = new Set<Uid>();
  eachCached<Pod>(process, "pods", ({ metadata, spec, status }) => {
    if (spec.nodeName === node && isTrue(status?.conditions, "Ready")) uids.add(metadata.uid ?? "");
  });
  return uids;
}

function eachCached<O>(process: ClusterProcess, resource: string, visit: (object: O) => void): void {
  const informer = apiOf(process.state)?.informers.find(({ spec }) => spec.resource === resource);
  if (informer?.synced === true)
    mapEach(informer.objects, "", null, (object) => {
      visit(object as O);
      return true;
    });
}

function periodOf({ config }: ClusterProcess): Micros {
  const { settings = {} } = config as {
    readonly settings?: Readonly<Record<string, Readonly<Record<string, unknown>>>>;
  };
  return Number(settings["node-lifecycle"]?.["nodeMonitorPeriodUs"] ?? 5_000_000);
}
