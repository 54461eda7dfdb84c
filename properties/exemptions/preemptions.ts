import type { Micros } from "../../models/kernel/index.ts";
import type { CronJob, KubeObject, Pod } from "../../models/machinery/kinds/index.ts";
import { rootOf } from "../cluster/desired.ts";
import type { ClusterLedger, Stored } from "../cluster/ledger.ts";
import { controllerOf, isActive, keyOf, uidOf } from "../cluster/objects.ts";
import { isMarkedAsVictim } from "../scheduler/victims.ts";

/** A CronJob runs at most once a minute. A workload that it leaves alone for longer than this can converge. */
const RECENT_US: Micros = 90_000_000;

interface Preemption {
  readonly atUs: Micros;
  /** The UIDs of the preemptor's Job and CronJob. */
  readonly job: string;
  readonly cronJob: string;
  /** Whether an earlier Job has preempted a pod of the same workload. */
  readonly isRepeated: boolean;
}

/** Finds the workloads that lose a pod to each new Job of a CronJob with a higher priority. */
export class Preemptions {
  readonly #ledger: ClusterLedger;
  /** By the topmost owner of the victim. */
  readonly #latest = new Map<string, Preemption>();

  constructor(ledger: ClusterLedger) {
    this.#ledger = ledger;
    ledger.on<Pod>("pods", ({ before, after, atUs }) => {
      if (before !== null && after !== null && isMarkedAsVictim(after) && !isMarkedAsVictim(before))
        this.#record(after, atUs);
    });
  }

  /** Whether this happens to a workload, or to the workload of a pod or ReplicaSet. */
  goOn(object: KubeObject, now: Micros): boolean {
    const latest = this.#latest.size === 0 ? undefined : this.#latest.get(this.#rootOf(object));
    if (latest === undefined || !latest.isRepeated || now - latest.atUs > RECENT_US) return false;
    const cronJob = this.#ledger.byUid(latest.cronJob)?.object as CronJob | undefined;
    return cronJob !== undefined && cronJob.spec.suspend !== true;
  }

  #record(victim: Pod, atUs: Micros): void {
    for (const { object: pod } of this.#ledger.all<Pod>("pods").values()) {
      if (pod.spec.nodeName || !isActive(pod) || (pod.spec.priority ?? 0) <= (victim.spec.priority ?? 0)) continue;
      const job = this.#ledger.byUid(controllerOf(pod)?.uid ?? "")?.object;
      const cronJob = job && controllerOf(job);
      if (job === undefined || cronJob?.kind !== "CronJob") continue;
      const root = this.#rootOf(victim);
      const earlier = this.#latest.get(root);
      const isRepeated = earlier !== undefined && (earlier.isRepeated || earlier.job !== uidOf(job));
      this.#latest.set(root, { atUs, job: uidOf(job), cronJob: cronJob.uid, isRepeated });
      return;
    }
  }

  #rootOf(object: KubeObject): string {
    return rootOf(this.#ledger, { key: keyOf(object), object } as Stored);
  }
}
