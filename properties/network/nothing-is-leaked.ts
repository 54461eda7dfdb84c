import type { NodeIpamConfig } from "../../models/controllers/node-ipam/index.ts";
import { mapEntries, mapGet, type OrderedMap } from "../../models/kernel/index.ts";
import type { Node, Service } from "../../models/machinery/kinds/index.ts";
import { blockAt, cidrOf, cidrsOverlap, parseCidrSloppy } from "../../models/machinery/net/index.ts";
import { type ClusterContext, type ClusterProperty, isMember } from "../cluster/cluster-property.ts";
import { type ClusterLedger, clusterLedgerOf } from "../cluster/ledger.ts";
import { controllerIn } from "../controllers/manager-steps.ts";
import { heldBy } from "./held-is-taken.ts";
import { markedIn, RANGES } from "./ranges.ts";
import { blocksOf } from "./targets.ts";

export const nothingIsLeaked: ClusterProperty = {
  id: "network/nothing-is-leaked",
  kind: "eventually",
  components: "cluster",
  judges: ["node-ipam"],
  summary: "Only the addresses, ports and blocks that something uses are marked as taken.",
  source:
    "kubernetes pkg/registry/core/service/ipallocator/controller/repair.go: a leak is freed at its third sighting; kubernetes#96416",
  monitor(context) {
    const ledger = clusterLedgerOf(context);
    return ledger.with({
      pending: () =>
        rangeLeak(context, ledger, "serviceips") ??
        rangeLeak(context, ledger, "servicenodeports") ??
        blockLeak(context, ledger),
      exemptions: () =>
        nodesWithoutBlock(ledger)
          .filter(() => allocatorsOf(context).some(({ config }) => isExhausted(config, ledger)))
          .map((name) => ({ object: `Node ${name}`, reason: "all blocks of pod addresses are in use" })),
    });
  },
};

function rangeLeak(context: ClusterContext, ledger: ClusterLedger, name: string): string | null {
  const value = latestValue(context, RANGES + name);
  if (value === null) return null;
  const marked = markedIn(value).offsets.size;
  const held = new Set<string>();
  for (const { object } of ledger.all<Service>("services").values())
    for (const [range, items] of heldBy(object)) if (range === name) for (const item of items) held.add(item);
  return marked === held.size ? null : `${name}: ${marked} are marked as taken, but services have ${held.size}`;
}

/** The value of a key at the member of the store with the highest revision. */
function latestValue(context: ClusterContext, key: string): string | null {
  let revision = -1;
  let value: string | null = null;
  for (const process of context.processes) {
    if (!isMember(process) || process.state === null) continue;
    const { application } = process.state.raft;
    if (application.revision <= revision) continue;
    revision = application.revision;
    const last = mapGet(application.keys, key)?.at(-1);
    value = last === undefined || last.version === 0 ? null : last.value;
  }
  return value;
}

/** The part of the node IPAM controller's state that the properties in this file check. */
interface IpamState {
  readonly reserved: OrderedMap<string>;
  readonly known: OrderedMap<{ readonly blocks: readonly string[] }>;
}

/** The node-ipam controllers that are running, with their settings. */
function allocatorsOf(context: ClusterContext) {
  return context.processes.flatMap(({ id, status, state }) => {
    if (status !== "up" || state?.kind !== "controllerManager") return [];
    const controller = controllerIn(state, "node-ipam");
    if (controller?.hasStarted !== true) return [];
    const config = (state.config.settings["node-ipam"] ?? {}) as Partial<NodeIpamConfig>;
    return [{ id, config, ...(controller.report.state as IpamState) }];
  });
}

function blockLeak(context: ClusterContext, ledger: ClusterLedger): string | null {
  const nodes = ledger.all<Node>("nodes");
  for (const { id, config, reserved, known } of allocatorsOf(context)) {
    const [waiting] = mapEntries(reserved);
    if (waiting !== undefined) return `${id} has ${waiting[1]} reserved for node ${waiting[0]}`;
    const gone = mapEntries(known).find(([name]) => !nodes.has(name));
    if (gone !== undefined)
      return `${id} has ${gone[1].blocks.join()} marked as taken by node ${gone[0]}, which is gone`;
    const [name] = nodesWithoutBlock(ledger);
    if (name !== undefined && !isExhausted(config, ledger)) return `node ${name} has no block`;
  }
  return null;
}

function nodesWithoutBlock(ledger: ClusterLedger): readonly string[] {
  return [...ledger.all<Node>("nodes")]
    .filter(([, { object }]) => (object.spec?.podCIDR ?? "") === "")
    .map(([name]) => name);
}

/**
 * Whether the stored nodes and the service range use up all pod CIDRs, so that another node gets none
 * (range_allocator.go, CIDRNotAvailable). The controller's bitmap is ignored, because a leak would also fill it.
 */
function isExhausted(config: Partial<NodeIpamConfig>, ledger: ClusterLedger): boolean {
  const { clusterCIDR = "10.244.0.0/16", nodeMaskSize = 24, serviceCIDR = "10.96.0.0/12" } = config;
  const ofNodes = ledger.objects<Node>("nodes").flatMap(blocksOf);
  const used = [...ofNodes, serviceCIDR].flatMap((text) => parseCidrSloppy(text)?.cidr ?? []);
  const cluster = cidrOf(clusterCIDR);
  for (let index = 0; index < 2 ** (nodeMaskSize - cluster.prefix); index++) {
    const block = blockAt(cluster, nodeMaskSize, index);
    if (!used.some((range) => cidrsOverlap(range, block))) return false;
  }
  return true;
}
