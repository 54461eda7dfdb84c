import type { Lease } from "../../models/machinery/kinds/index.ts";
import type { ClusterProperty } from "../cluster/cluster-property.ts";
import { microsOf } from "../cluster/objects.ts";
import { secondsText } from "./kubelet/pods.ts";
import { watchKubelets } from "./kubelet/watch.ts";

/** The longest wait between two attempts to register a node (kubelet_node_status.go, registerWithAPIServer). */
const REGISTRATION_RETRY_US = 7_000_000;

/**
 * Checks that a kubelet renews its lease and reports its node's status periodically. Time in which the kubelet
 * waits for a response does not count, up to the timeout of the request.
 */
export const heartbeatsKeepComing: ClusterProperty = {
  id: "node/heartbeats-keep-coming",
  kind: "always",
  components: ["kubelet"],
  summary:
    "A kubelet renews its lease with a new time in each period, and reports its node's status even if nothing changes.",
  source:
    "kubernetes reference, Node Status: Heartbeats; component-helpers apimachinery/lease/controller.go; pkg/kubelet/kubelet_node_status.go, tryUpdateNodeStatus",
  monitor: (context) =>
    watchKubelets(context, (kubelet) => {
      const { node, leaseDurationSeconds, leaseRenewUs, nodeStatusReportUs, nodeStatusUpdateUs } = kubelet.config;
      /**
       * Since when the kubelet has had no pending request for its lease, and none for its node. Infinity while such a
       * request is pending.
       */
      let leaseNow = Infinity;
      let statusNow = Infinity;
      return {
        calls(request) {
          if (request.resource === "nodes") statusNow = Infinity;
          if (request.resource !== "leases") return;
          leaseNow = Infinity;
          if (request.verb !== "update" && request.verb !== "create") return;
          const { spec } = request.object as Lease;
          if (
            spec?.holderIdentity !== node ||
            spec.leaseDurationSeconds !== leaseDurationSeconds ||
            Math.abs(microsOf(spec.renewTime ?? "") - kubelet.wall) >= 1000
          )
            kubelet.violate("renews its lease without its name, its duration or the time");
        },
        tick() {
          const { now, state } = kubelet;
          leaseNow = kubelet.awaits("leases") ? Infinity : Math.min(leaseNow, now);
          statusNow = kubelet.awaits("nodes") ? Infinity : Math.min(statusNow, now);
          if (now - leaseNow > leaseRenewUs)
            kubelet.violate(`has not renewed its lease for ${secondsText(now - leaseNow)}`);
          const pauseUs = Math.max(nodeStatusReportUs, state.node.isRegistered ? 0 : REGISTRATION_RETRY_US);
          if (now - statusNow > pauseUs + nodeStatusUpdateUs)
            kubelet.violate(`has not reported its node for ${secondsText(now - statusNow)}`);
        },
      };
    }),
};
