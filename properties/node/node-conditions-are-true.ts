import type { ApiRequest } from "../../models/machinery/api.ts";
import type { Node, NodeStatus } from "../../models/machinery/kinds/index.ts";
import { findMismatch } from "../../src/engine/checkers/mismatch.ts";
import type { ClusterProperty } from "../cluster/cluster-property.ts";
import { conditionOf, isTrue } from "../cluster/objects.ts";
import type { KubeletView } from "./kubelet/view.ts";
import { watchKubelets } from "./kubelet/watch.ts";

export const nodeConditionsAreTrue: ClusterProperty = {
  id: "node/node-conditions-are-true",
  kind: "always",
  components: ["kubelet"],
  summary:
    "A node is reported as ready while its runtime answers and has a network, and under memory pressure from a shortage until the transition period after it.",
  source:
    "kubernetes reference, Node Status: conditions; concepts, Node-pressure Eviction: node condition oscillation; pkg/kubelet/nodestatus/setters.go; pkg/kubelet/runtime.go, runtimeErrors",
  monitor: (context) =>
    watchKubelets(context, (kubelet) => {
      let evictedNow = -Infinity;
      let sent: ApiRequest | null = null;
      let writes = 0;
      return {
        changed({ cause }, old) {
          if (cause === "evicted" && old?.phase === "sync") evictedNow = kubelet.now;
        },
        calls(request) {
          const status = statusIn(request);
          // The client may send a request again, long after the kubelet has made it.
          if (status === undefined || kubelet.before.node === kubelet.state.node || request === sent) return;
          sent = request;
          writes += 1;
          const wrong = wrongIn(kubelet, status, evictedNow);
          if (wrong !== null) kubelet.violate(`reports its node ${wrong}`);
        },
        tick() {
          const { node, state, config } = kubelet;
          const isIdle = state.node.isRegistered && !kubelet.awaits("nodes") && node !== null;
          const type = isIdle ? wrongCondition(kubelet, node.status ?? {}, evictedNow) : null;
          if (type === null) return;
          const condition = `${type} ${writes} ${kubelet.recoveries} ${node?.metadata.resourceVersion}`;
          if (kubelet.heldUs(condition) > config.nodeStatusUpdateUs)
            kubelet.violate(`does not correct the condition ${type} of its node`);
        },
      };
    }),
};

function statusIn(request: ApiRequest): NodeStatus | undefined {
  if (request.resource !== "nodes") return undefined;
  if (request.verb === "create") return (request.object as Node).status;
  return request.verb === "patch" ? (request.patch as unknown as Node).status : undefined;
}

function wrongIn(kubelet: KubeletView, status: NodeStatus, evictedNow: number): string | null {
  const { capacity, allocatable } = kubelet.config;
  const wrong =
    findMismatch("capacity", capacity, status.capacity) ?? findMismatch("allocatable", allocatable, status.allocatable);
  if (wrong !== null) return `with the wrong ${wrong}`;
  const type = wrongCondition(kubelet, status, evictedNow);
  if (type !== null) return `with the condition ${type} ${conditionOf(status.conditions, type)?.status}`;
  const moved = status.conditions?.find(({ type, status, lastTransitionTime, lastHeartbeatTime }) => {
    const old = conditionOf(kubelet.node?.status?.conditions, type);
    return (
      lastTransitionTime !==
      (old?.status === status ? (old.lastTransitionTime ?? lastHeartbeatTime) : lastHeartbeatTime)
    );
  });
  return moved === undefined ? null : `with a transition time of ${moved.type} that is not that of its last change`;
}

/** Returns the type of a node condition that contradicts what the kubelet knows, or null if there is none. */
function wrongCondition(kubelet: KubeletView, { conditions }: NodeStatus, evictedNow: number): string | null {
  const { config, state, now, doneNow, heardNow, shortNow, lastShortNow, syncedNow } = kubelet;
  const isUp = state.runtime.incarnation !== -1 && now - heardNow <= config.runtimeDownUs;
  const ready = conditionOf(conditions, "Ready")?.status;
  if (ready !== (isUp && state.runtime.podCIDR !== "" ? "True" : "False")) return "Ready";
  // The kubelet looks at its memory once in a round, and only while it knows what runs.
  const seenNow = doneNow - config.evictionUs;
  const isWrong = isTrue(conditions, "MemoryPressure")
    ? lastShortNow === -Infinity || Math.max(lastShortNow + config.pressureTransitionUs, syncedNow) < seenNow
    : Math.max(shortNow, syncedNow) < seenNow || (evictedNow < now && now - evictedNow < config.pressureTransitionUs);
  return isWrong ? "MemoryPressure" : null;
}
