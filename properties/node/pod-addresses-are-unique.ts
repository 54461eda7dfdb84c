import type { Node } from "../../models/machinery/kinds/index.ts";
import type { RuntimeState } from "../../models/runtime/types.ts";
import type { ClusterProperty } from "../cluster/cluster-property.ts";
import { clusterLedgerOf } from "../cluster/ledger.ts";
import { runningLedgerOf } from "../cluster/running.ts";

/**
 * Checks that the pods on a node have distinct IPs from the node's pod CIDR. A sandbox keeps its IP when its node gets
 * another CIDR, so the IP may come from any CIDR that the node has had.
 */
export const podAddressesAreUnique: ClusterProperty = {
  id: "node/pod-addresses-are-unique",
  kind: "always",
  components: ["kubelet"],
  summary: "Every pod that runs on a node has an address of the node's block, and no two have the same.",
  source: "CNI plugins, ipam/host-local: an address is reserved until CNI DEL; kubernetes, Cluster Networking",
  monitor(context) {
    const running = runningLedgerOf(context);
    const ledger = clusterLedgerOf(context);
    const blocks = new Map<string, Set<string>>();
    ledger.on<Node>("nodes", ({ key, after }) => {
      const block = after?.spec?.podCIDR ?? "";
      if (block !== "") blocks.set(key, (blocks.get(key) ?? new Set()).add(block));
    });
    running.listen({
      started({ process, container: { sandboxId, podNamespace, podName, podUid } }) {
        if (process.state.kind !== "runtime") return;
        const { sandboxes, config }: RuntimeState = process.state;
        const own = sandboxes.find(({ id }) => id === sandboxId);
        if (own === undefined || own.ip === "") return;
        const other = sandboxes.find(({ id, ip, state }) => id !== sandboxId && state === "ready" && ip === own.ip);
        const pod = `${podNamespace}/${podName}`;
        // Pods can start with a configured block before the node is registered.
        const configured = config.podCIDR === "" ? [] : [config.podCIDR];
        const had = [...new Set([...configured, ...(blocks.get(config.node) ?? [])])];
        if (other !== undefined)
          context.violate(
            `pod ${pod} runs at ${process.id} with the address ${own.ip}, which pod ${other.podNamespace}/${other.podName} has, too`,
            { uid: podUid, other: other.podUid },
          );
        else if (!had.some((block) => isIn(own.ip, block)))
          context.violate(
            `pod ${pod} runs at ${process.id} with the address ${own.ip}, but its node only had ${had.join() || "no block"}`,
            { uid: podUid },
          );
      },
    });
    return ledger.with(running.with());
  },
};

function isIn(ip: string, block: string): boolean {
  const [base = "", bits = ""] = block.split("/");
  const size = 2 ** (32 - Number(bits));
  return Math.floor(numberOf(ip) / size) === Math.floor(numberOf(base) / size);
}

function numberOf(ip: string): number {
  return ip.split(".").reduce((number, part) => number * 256 + Number(part), 0);
}
