import type { Micros } from "../../models/kernel/index.ts";
import type { CronJob, KubeObject, Pod } from "../../models/machinery/kinds/index.ts";
import { rootOf } from "../cluster/desired.ts";
import type { ClusterLedger } from "../cluster/ledger.ts";
import { controllerOf, isActive, uidOf } from "../cluster/objects.ts";
import { nodeOfTemplate } from "../scheduler/repeated-preemptions.ts";
import { isMarkedAsVictim } from "../scheduler/victims.ts";
import type { Reason } from "./reasons.ts";

/**
 * How long a preemption counts as recent. A CronJob runs at most once a minute, so a workload that has not been
 * preempted for longer than this can converge.
 */
const RECENT_US: Micros = 90_000_000;

interface Preemption {
  readonly atUs: Micros;
  /** The UIDs of the preemptor's Job and CronJob. */
  readonly job: string;
  readonly cronJob: string;
  /**
   * Whether a pod of an earlier Job has already preempted a pod of the victim's workload, so that this preemption is a
   * repetition.
   */
  readonly isRepeated: boolean;
}

/** A preemption of a pod whose template names its node, so that its replacement takes back what was freed. */
interface FutilePreemption {
  readonly atUs: Micros;
  /**
   * The UIDs of the higher-priority pods that were waiting for a node when this preemption happened (`waiting`), and of
   * those among them that were also waiting at the workload's previous preemption (`stillWaiting`).
   */
  readonly waiting: readonly string[];
  readonly stillWaiting: readonly string[];
}

/** Finds the workloads that lose their pods again and again to pods with a higher priority. */
export class Preemptions {
  readonly #ledger: ClusterLedger;
  /** The latest preemption of each workload, by the victim's topmost owner. */
  readonly #latest = new Map<string, Preemption>();
  readonly #futile = new Map<string, FutilePreemption>();

  constructor(ledger: ClusterLedger) {
    this.#ledger = ledger;
    ledger.on<Pod>("pods", ({ before, after, atUs }) => {
      if (before !== null && after !== null && isMarkedAsVictim(after) && !isMarkedAsVictim(before))
        this.#record(after, atUs);
    });
  }

  /** Whether each new Job of a CronJob preempts a pod of a workload, or of the workload of a pod or ReplicaSet. */
  goOn(object: KubeObject, now: Micros): boolean {
    const latest = this.#latest.size === 0 ? undefined : this.#latest.get(rootOf(this.#ledger, object));
    if (latest === undefined || !latest.isRepeated || now - latest.atUs > RECENT_US) return false;
    const cronJob = this.#ledger.byUid(latest.cronJob)?.object as CronJob | undefined;
    return cronJob !== undefined && cronJob.spec.suspend !== true;
  }

  /** Returns why the same waiting pod keeps preempting a workload's pods in vain, or null if none does. */
  whyFutile(object: KubeObject, now: Micros): Reason | null {
    const latest = this.#futile.size === 0 ? undefined : this.#futile.get(rootOf(this.#ledger, object));
    if (latest === undefined || now - latest.atUs > RECENT_US) return null;
    const waits = (uid: string) => isWaiting(this.#ledger.byUid(uid)?.object as Pod | undefined);
    return latest.stillWaiting.some(waits) ? "preemptedOnItsNode" : null;
  }

  #record(victim: Pod, atUs: Micros): void {
    const preemptors = this.#ledger
      .objects<Pod>("pods")
      .filter((pod) => isWaiting(pod) && (pod.spec.priority ?? 0) > (victim.spec.priority ?? 0));
    const root = rootOf(this.#ledger, victim);
    if (nodeOfTemplate(this.#ledger, victim)) {
      const waiting = preemptors.map(uidOf);
      const stillWaiting = waiting.filter((uid) => this.#futile.get(root)?.waiting.includes(uid));
      this.#futile.set(root, { atUs, waiting, stillWaiting });
    }
    for (const pod of preemptors) {
      const job = this.#ledger.byUid(controllerOf(pod)?.uid ?? "")?.object;
      const cronJob = job && controllerOf(job);
      if (job === undefined || cronJob?.kind !== "CronJob") continue;
      const earlier = this.#latest.get(root);
      const isRepeated = earlier !== undefined && (earlier.isRepeated || earlier.job !== uidOf(job));
      this.#latest.set(root, { atUs, job: uidOf(job), cronJob: cronJob.uid, isRepeated });
      return;
    }
  }
}

function isWaiting(pod: Pod | undefined): boolean {
  return pod !== undefined && !pod.spec.nodeName && isActive(pod);
}
