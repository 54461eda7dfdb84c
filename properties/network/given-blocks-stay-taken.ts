import type { Node } from "../../models/machinery/kinds/index.ts";
import type { CidrSet } from "../../models/machinery/net/index.ts";
import { describeMismatch } from "../../src/engine/checkers/mismatch.ts";
import type { ClusterProperty } from "../cluster/cluster-property.ts";
import { uidOf } from "../cluster/objects.ts";
import type { LeaderSession } from "../controllers/leader-session.ts";
import { eachSession } from "../controllers/leaders.ts";
import { numberOf } from "./ranges.ts";
import { blocksOf, isWithin } from "./targets.ts";

const IPAM = "node-ipam";

/**
 * Checks that the node IPAM controller keeps each node's pod CIDR marked as allocated. Two nodes would only get the
 * same CIDR once the search wraps around, so the property inspects the controller's bitmap. A new CIDR must also have
 * the configured size, and lie inside the cluster's range and outside the service range.
 */
export const givenBlocksStayTaken: ClusterProperty = {
  id: "network/given-blocks-stay-taken",
  kind: "always",
  components: "cluster",
  judges: ["node-ipam"],
  summary: "The block of a node counts as taken, once, if the controller has seen it there or has put it there.",
  source: "kubernetes pkg/controller/nodeipam/ipam/range_allocator.go; kubernetes#21458, #96416",
  monitor: eachSession((session) => {
    const violate = session.reporter();
    /** The pod CIDRs that this leader has assigned to each node that is still in its cache. */
    const sent = new Map<string, Set<string>>();
    session.onSeen("nodes", (name, before, after) => {
      if (before?.metadata.uid !== after?.metadata.uid) sent.delete(name);
    });
    session.checkRequests(IPAM, (request) => {
      if (request.verb !== "patch") return null;
      const { name } = request;
      const [block = ""] = blocksOf(request.patch as unknown as Node);
      sent.set(name, (sent.get(name) ?? new Set<string>()).add(block));
      const why = wrongBlock(session, block);
      return why === null ? null : `gives node ${name} the block ${block}, ${why}`;
    });
    let checked: readonly unknown[] = [];
    session.onStep(() => {
      const set = (session.controller(IPAM)?.report.state as { readonly blocks: CidrSet | null } | undefined)?.blocks;
      const nodes = session.view.objects("nodes");
      if (!set || (set === checked[0] && nodes === checked[1])) return;
      checked = [set, nodes];
      const why = wrongSet(session, set, sent);
      if (why !== null) violate(why);
    });
  }),
};

function wrongBlock(session: LeaderSession, block: string): string | null {
  const [base = "", bits] = block.split("/");
  const services = session.setting<string>(IPAM, "serviceCIDR", "10.96.0.0/12");
  const size = session.setting(IPAM, "nodeMaskSize", 24);
  if (Number(bits) !== size) return `which has the wrong ${describeMismatch("mask size", size, Number(bits))}`;
  if (!isWithin(session.setting(IPAM, "clusterCIDR", "10.244.0.0/16"), base)) return "which is outside of the cluster";
  return services !== "" && isWithin(services, base) ? "which is for services" : null;
}

function wrongSet(
  { view, ledger }: LeaderSession,
  set: CidrSet,
  sent: ReadonlyMap<string, Set<string>>,
): string | null {
  const bits = set.used.words.map((word) => [...word.toString(2).padStart(32, "0")].reverse().join("")).join("");
  const count = bits.replaceAll("0", "").length;
  if (count !== set.used.count) return `counts ${set.used.count} blocks as taken, but has marked ${count}`;
  for (const seen of view.all<Node>("nodes")) {
    const { name } = seen.metadata;
    const stored = ledger.byUid(uidOf(seen))?.object as Node | undefined;
    const given = stored === undefined ? [] : blocksOf(stored).filter((block) => sent.get(name)?.has(block));
    for (const block of [...blocksOf(seen), ...given]) {
      const [base = ""] = block.split("/");
      const index = Math.floor((numberOf(base) - numberOf(set.cluster.split("/")[0]!)) / 2 ** (32 - set.prefix));
      if (isWithin(set.cluster, base) && bits[index] !== "1") return `has the block ${block} of node ${name} as free`;
    }
  }
  return null;
}
