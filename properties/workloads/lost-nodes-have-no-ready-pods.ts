import { type Micros, mapEach } from "../../models/kernel/index.ts";
import type { Node, Pod, Uid } from "../../models/machinery/kinds/index.ts";
import { callLedgerOf } from "../cluster/calls.ts";
import type { ClusterContext, ClusterProcess, ClusterProperty } from "../cluster/cluster-property.ts";
import { apiOf } from "../cluster/informers.ts";
import { conditionOf, isTrue, joinKey } from "../cluster/objects.ts";
import { isCounted } from "./lifecycle/node-health.ts";

/** After so many looks at all nodes, the controller must have tried to mark the pods of a lost one. */
const LOOKS = 8;

/** A node that a leader has found unknown. */
interface Lost {
  readonly sinceUs: Micros;
  /** Pods that have been ready there since, as far as the leader saw. A kubelet may make a marked pod ready again. */
  readonly pods: Set<Uid>;
  /** The leader has tried to write the status of some pod of the node. */
  asked: boolean;
}

/** A manager's observations since it became the leader. */
interface Acting {
  readonly start: string;
  readonly lost: Map<string, Lost>;
}

/**
 * Otherwise the pods would stay endpoints. The controller has to try, even if another leader has found the node
 * unknown. Other nodes must be ready at that time. A leader's renewals of the lease show that it is alive.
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
        if (request.resource === "leases") look(context, process, acting);
        if (request.resource !== "pods" || request.subresource !== "status") return;
        const node = (request.object as Pod).spec.nodeName ?? "";
        const lost = acting.get(process.id)?.lost.get(node);
        if (lost !== undefined) lost.asked = true;
      },
    });
    return calls.with();
  },
};

function look(context: ClusterContext, process: ClusterProcess, acting: Map<string, Acting>): void {
  const api = apiOf(process.state);
  if (api === null) return;
  const start = `${process.incarnation} ${api.bootedAt}`;
  let known = acting.get(process.id);
  if (known?.start !== start) {
    known = { start, lost: new Map() };
    acting.set(process.id, known);
  }
  const now = context.now();
  const { lost } = known;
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
    if (before === undefined) lost.set(name, { sinceUs: now, pods, asked: false });
    else for (const uid of before.pods) if (!pods.has(uid)) before.pods.delete(uid);
  }
  const late = new Set(
    [...lost].filter(([, one]) => !one.asked && now - one.sinceUs > patienceUs).map(([name]) => name),
  );
  if (late.size === 0) return;
  eachCached<Pod>(process, "pods", ({ metadata, spec, status }) => {
    const { nodeName = "" } = spec;
    if (!late.has(nodeName) || !isTrue(status?.conditions, "Ready")) return;
    if (!lost.get(nodeName)!.pods.has(metadata.uid ?? "")) return;
    context.violate(
      `${process.id} leaves pod ${joinKey(metadata.namespace, metadata.name)} ready on ${nodeName}, which it has seen as unknown for ${Math.round((now - lost.get(nodeName)!.sinceUs) / 1_000)} ms`,
      { uid: metadata.uid },
    );
    lost.get(nodeName)!.asked = true;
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
