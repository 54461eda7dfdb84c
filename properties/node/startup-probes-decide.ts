import { mapDifference, mapGet, type RequestId } from "../../models/kernel/index.ts";
import type { KubeletState } from "../../models/kubelet/types.ts";
import type { Uid } from "../../models/machinery/kinds/index.ts";
import type { CriMessage } from "../../models/runtime/types.ts";
import type { ClusterProperty } from "../cluster/cluster-property.ts";
import { subMap } from "../cluster/ledger.ts";

export const startupProbesDecide: ClusterProperty = {
  id: "node/startup-probes-decide",
  kind: "always",
  components: ["kubelet"],
  summary: "A container with a startup probe counts as started only after that probe has passed.",
  source: "kubernetes concepts, Liveness, Readiness, and Startup Probes; kubernetes#142305",
  monitor(context) {
    /** By host, the startup probes in progress; by pod, the containers that have passed theirs. */
    const underWay = new Map<string, Map<RequestId, { readonly uid: Uid; readonly containerId: string }>>();
    const passed = new Map<Uid, Map<string, true>>();
    return {
      concerns: { changes: ["reports"], messages: ["criCall", "criAnswer"], notes: [] },
      onSend({ host }, _to, sent) {
        const message = sent as CriMessage;
        if (message.kind === "criCall" && message.request.kind === "probe" && message.request.probe === "startup") {
          const { podUid: uid, containerId } = message.request;
          subMap(underWay, host).set(message.id, { uid, containerId });
        }
        if (message.kind !== "criAnswer") return;
        const probe = underWay.get(host)?.get(message.id);
        if (probe === undefined) return;
        underWay.get(host)!.delete(message.id);
        if (message.result.kind === "probed" && message.result.success)
          subMap(passed, probe.uid).set(probe.containerId, true);
      },
      onStep({ id }, before, after) {
        if (after.kind !== "kubelet" || (before as KubeletState).reports === after.reports) return;
        mapDifference((before as KubeletState).reports, after.reports, (uid, old, now) => {
          const worker = mapGet(after.workers, uid);
          // The startup probes of a terminating pod have ended.
          if (now === undefined || old?.status === now.status || worker?.phase !== "sync") return;
          for (const { name, started, containerID = "" } of now.status.containerStatuses ?? []) {
            const container = worker.pod.spec.containers.find((one) => one.name === name);
            if (started !== true || container?.startupProbe === undefined) continue;
            if (passed.get(uid)?.has(containerID.replace(/^.*:\/\//, "")) === true) continue;
            context.violate(
              `${id} reports container ${name} of pod ${now.namespace}/${now.name} as started, but its startup probe has not passed`,
              { uid },
            );
          }
        });
      },
    };
  },
};
