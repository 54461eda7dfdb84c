import type { ClusterProperty } from "../cluster/cluster-property.ts";
import { runningLedgerOf } from "../cluster/running.ts";
import { realText } from "./kubelet/pods.ts";

export const oneInstanceOfAContainer: ClusterProperty = {
  id: "node/one-instance-of-a-container",
  kind: "always",
  components: ["kubelet"],
  summary: "At most one instance of a pod's container runs, on all nodes together.",
  source:
    "kubernetes pkg/kubelet/kuberuntime/kuberuntime_manager.go, computePodActions: a container is started when the one before is dead",
  monitor(context) {
    const running = runningLedgerOf(context);
    running.listen({
      started({ process, container }) {
        const other = running
          .of(container.podUid)
          .find((one) => one.container.container === container.container && one.container.id !== container.id);
        if (other === undefined) return;
        context.violate(
          `${realText(container)} runs twice: ${other.container.id} at ${other.process.id}, and ${container.id} at ${process.id}`,
          { uid: container.podUid, first: other.container.attempt, second: container.attempt },
        );
      },
    });
    return running.with();
  },
};
