import type { Micros } from "../../models/kernel/index.ts";
import type { KubeObject, Node, Pod } from "../../models/machinery/kinds/index.ts";
import { rootOf, tolerates } from "../cluster/desired.ts";
import type { ClusterLedger } from "../cluster/ledger.ts";
import { controllerOf } from "../cluster/objects.ts";
import { evictingTaints, FOR_EVER, isMarkedByTaint, toleratedUs } from "../cluster/tolerations.ts";

/**
 * How long a controller and the scheduler may take to replace a pod that a taint has evicted. If no replacement is
 * bound under such a taint within this time after the pod's toleration and grace period have ended, the workload no
 * longer counts as being in an eviction loop.
 */
const REPLACEMENT_US: Micros = 30_000_000;

/** A pod that was bound to a node under a taint that it tolerates only for a while. */
interface Return {
  readonly pod: Pod;
  readonly atUs: Micros;
}

/**
 * Finds the workloads whose pods keep returning to a taint that evicts them. The scheduler and the DaemonSet controller
 * ignore tolerationSeconds (component-helpers, FindMatchingUntoleratedTaint), so a successor may get the same node.
 */
export class Evictions {
  readonly #ledger: ClusterLedger;
  /**
   * For each workload (topmost owner) that has had a pod evicted by a taint, the latest of its pods to be bound under
   * such a taint since, or null.
   */
  readonly #latest = new Map<string, Return | null>();

  constructor(ledger: ClusterLedger) {
    this.#ledger = ledger;
    ledger.on<Pod>("pods", ({ before, after: pod, atUs }) => {
      if (pod === null || controllerOf(pod) === undefined) return;
      if (isMarkedByTaint(pod)) {
        const root = rootOf(this.#ledger, pod);
        if (!this.#latest.has(root)) this.#latest.set(root, null);
      } else if (pod.spec.nodeName && !before?.spec.nodeName && this.#stayUs(pod) !== FOR_EVER) {
        const root = rootOf(this.#ledger, pod);
        if (this.#latest.has(root)) this.#latest.set(root, { pod, atUs });
      }
    });
  }

  /**
   * Whether the pods of a workload keep being scheduled under a taint that evicts them. For a pod or ReplicaSet, this
   * looks at its workload.
   */
  goOn(object: KubeObject, now: Micros): boolean {
    const latest = this.#latest.size === 0 ? null : this.#latest.get(rootOf(this.#ledger, object));
    if (!latest) return false;
    const stayUs = this.#stayUs(latest.pod);
    const graceUs = (latest.pod.spec.terminationGracePeriodSeconds ?? 30) * 1_000_000;
    return stayUs !== FOR_EVER && now - latest.atUs <= stayUs + graceUs + REPLACEMENT_US;
  }

  /**
   * Returns how long a pod may stay under the NoExecute taints of its node. The result is infinite if the pod does not
   * tolerate one of them at all, because that taint also keeps its replacements off the node.
   */
  #stayUs(pod: Pod): Micros {
    const taints = evictingTaints(this.#ledger.get<Node>("nodes", pod.spec.nodeName ?? "")?.object);
    return taints.every((taint) => tolerates(pod.spec.tolerations ?? [], taint)) ? toleratedUs(pod, taints) : FOR_EVER;
  }
}
