import type { Micros } from "../../models/kernel/index.ts";
import type { KubeObject, Node, Pod } from "../../models/machinery/kinds/index.ts";
import { rootOf, tolerates } from "../cluster/desired.ts";
import type { ClusterLedger, Stored } from "../cluster/ledger.ts";
import { controllerOf, keyOf } from "../cluster/objects.ts";
import { evictingTaints, FOR_EVER, isMarkedByTaint, toleratedUs } from "../cluster/tolerations.ts";

/** How long a controller and the scheduler may take to replace an evicted pod. */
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
  /** By the topmost owner of a pod that a taint has evicted: the latest return since then, if any. */
  readonly #latest = new Map<string, Return | null>();

  constructor(ledger: ClusterLedger) {
    this.#ledger = ledger;
    ledger.on<Pod>("pods", ({ before, after: pod, atUs }) => {
      if (pod === null || controllerOf(pod) === undefined) return;
      if (isMarkedByTaint(pod)) {
        const root = this.#rootOf(pod);
        if (!this.#latest.has(root)) this.#latest.set(root, null);
      } else if (pod.spec.nodeName && !before?.spec.nodeName && this.#stayUs(pod) !== FOR_EVER) {
        const root = this.#rootOf(pod);
        if (this.#latest.has(root)) this.#latest.set(root, { pod, atUs });
      }
    });
  }

  /** Whether this happens to a workload, or to the workload of a pod or ReplicaSet. */
  goOn(object: KubeObject, now: Micros): boolean {
    const latest = this.#latest.size === 0 ? null : this.#latest.get(this.#rootOf(object));
    if (!latest) return false;
    const stayUs = this.#stayUs(latest.pod);
    const graceUs = (latest.pod.spec.terminationGracePeriodSeconds ?? 30) * 1_000_000;
    return stayUs !== FOR_EVER && now - latest.atUs <= stayUs + graceUs + REPLACEMENT_US;
  }

  /** The time limit of a pod on its node. A taint that it does not tolerate at all keeps its successors away. */
  #stayUs(pod: Pod): Micros {
    const taints = evictingTaints(this.#ledger.get<Node>("nodes", pod.spec.nodeName ?? "")?.object);
    return taints.every((taint) => tolerates(pod.spec.tolerations ?? [], taint)) ? toleratedUs(pod, taints) : FOR_EVER;
  }

  #rootOf(object: KubeObject): string {
    return rootOf(this.#ledger, { key: keyOf(object), object } as Stored);
  }
}
