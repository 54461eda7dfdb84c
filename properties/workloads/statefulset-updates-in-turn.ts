import type { Lease, Pod, StatefulSet } from "../../models/machinery/kinds/index.ts";
import { isPodAvailable } from "../../models/machinery/pods.ts";
import { wallOf } from "../../models/machinery/time.ts";
import { callLedgerOf } from "../cluster/calls.ts";
import type { ClusterProperty } from "../cluster/cluster-property.ts";
import { cachedObject } from "../cluster/informers.ts";
import { controllerOf, joinKey } from "../cluster/objects.ts";
import { controllerCalling } from "./leaders.ts";

/** Conditions have whole seconds, and the calendar time is extrapolated from the last renewal of the lease. */
const SLACK_SECONDS = 2;

/** Checked against the controller's view. After a clock has jumped or run at another rate, nothing is checked. */
export const statefulSetUpdatesInTurn: ClusterProperty = {
  id: "workloads/statefulset-updates-in-turn",
  kind: "always",
  summary: "An update of a StatefulSet takes the next pod only when the one above it is available.",
  source:
    'kubernetes tutorials, StatefulSet Basics: "it will wait until an updated Pod is Running and Ready prior to updating its predecessor"; kubernetes#112307, kubernetes#119234',
  monitor(context) {
    const calls = callLedgerOf(context);
    let isExempt = false;
    calls.listen({
      resources: ["pods"],
      called({ id, request }, process) {
        if (isExempt || request.verb !== "delete" || request.resource !== "pods") return;
        if (controllerCalling(process, id) !== "statefulset") return;
        const find = (resource: string, name: string) =>
          cachedObject(process.state, resource, joinKey(request.namespace, name));
        const pod = find("pods", request.name) as Pod | null;
        const owner = pod === null ? undefined : controllerOf(pod);
        if (owner?.kind !== "StatefulSet") return;
        const set = find("statefulsets", owner.name) as StatefulSet | null;
        const ordinal = Number(request.name.slice(owner.name.length + 1));
        const next = set === null ? null : (find("pods", `${owner.name}-${ordinal + 1}`) as Pod | null);
        // The last pod has none above it. A pod that is scaled down, or has ended, is deleted for another reason.
        if (set === null || next === null || ordinal + 1 >= (set.spec.ordinals?.start ?? 0) + (set.spec.replicas ?? 1))
          return;
        if (pod!.status?.phase !== "Running" || set.metadata.uid !== owner.uid) return;
        const { minReadySeconds = 0 } = set.spec;
        const lease = calls.ledger.get<Lease>("leases", "kube-system/kube-controller-manager");
        if (minReadySeconds <= SLACK_SECONDS || lease === undefined) return;
        const wall = wallOf(lease.object.spec?.renewTime ?? "") + context.now() - lease.atUs;
        if (next.status?.phase !== "Running" || isPodAvailable(next, minReadySeconds - SLACK_SECONDS, wall)) return;
        if (!isPodAvailable(next, 0, wall)) return;
        context.violate(
          `${process.id} updates pod ${request.name} before ${next.metadata.name} has been ready for ${minReadySeconds} s`,
        );
      },
    });
    return calls.with({
      onFault(kind) {
        if (kind === "clockJump" || kind === "clockRate") isExempt = true;
      },
    });
  },
};
