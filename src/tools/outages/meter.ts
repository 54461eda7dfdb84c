import type { KubeObject, Pod } from "../../../models/machinery/kinds/index.ts";
import { LoadBalancers } from "../../cluster/driver/balancers.ts";
import { isIngress } from "../../cluster/driver/ingress.ts";
import type { ObjectName } from "../../cluster/driver/names.ts";
import { displayName, objectNameOf } from "../../cluster/driver/names.ts";
import { type EntryPoint, Reachability } from "../../cluster/driver/reachability.ts";
import { podsByWorkload } from "../../cluster/driver/workloads.ts";
import type { ServiceFigures, WorkloadFigures } from "./result.ts";
import type { Trial } from "./trial.ts";

/** The services that answered, and the workloads that had all their pods, before an incident. */
export interface MeasuredSubjects {
  /** With the Ingresses. */
  readonly services: readonly EntryPoint[];
  readonly workloads: readonly { readonly object: KubeObject; readonly name: ObjectName; readonly wanted: number }[];
}

/** The times for which a value was below its full value. A value holds until the next one. Times are in seconds. */
class Series {
  value: number;
  lowest: number;
  secondsBelow = 0;
  secondsAtZero = 0;
  readonly #full: number;
  #at = 0;
  #missing = 0;
  #first = -1;
  #last = 0;

  constructor(full: number) {
    this.#full = this.value = this.lowest = full;
  }

  add(at: number, value = this.value): void {
    const seconds = at - this.#at;
    if (!this.isFull) {
      this.secondsBelow += seconds;
      if (this.value === 0) this.secondsAtZero += seconds;
      this.#missing += (seconds * (this.#full - this.value)) / this.#full;
      this.#last = at;
    }
    if (value < this.#full && this.#first < 0) this.#first = at;
    this.lowest = Math.min(this.lowest, value);
    this.value = value;
    this.#at = at;
  }

  get isFull(): boolean {
    return this.value >= this.#full;
  }

  /** The share that was missing from the first loss to the last. */
  get missingShare(): number {
    return this.#missing === 0 ? 0 : Math.round((1000 * this.#missing) / (this.#last - this.#first)) / 1000;
  }

  get recoveredAfterSeconds(): number | null {
    return this.isFull ? rounded(this.#last) : null;
  }
}

/** To a tenth of a second; what is shorter still counts. */
function rounded(seconds: number): number {
  return Math.ceil(Math.round(seconds * 1000) / 100) / 10;
}

/** Measures services and workloads during an incident. */
export class OutageMeter {
  readonly #watched: MeasuredSubjects;
  readonly #services: readonly Series[];
  readonly #workloads: readonly Series[];
  readonly #startMs: number;
  readonly #balancers = new LoadBalancers();
  #reach: Reachability | null = null;
  #pods: readonly Pod[] = [];

  constructor(watched: MeasuredSubjects, startMs: number) {
    this.#watched = watched;
    this.#startMs = startMs;
    this.#services = watched.services.map(() => new Series(1));
    this.#workloads = watched.workloads.map(({ wanted }) => new Series(wanted));
  }

  sample(trial: Trial, pods: readonly Pod[]): void {
    const at = (trial.nowMs - this.#startMs) / 1000;
    const reach = new Reachability(trial, this.#reach);
    this.#reach = reach;
    this.#balancers.changesAtMs = Number.POSITIVE_INFINITY;
    for (const [i, service] of this.#watched.services.entries())
      this.#services[i]!.add(at, reach.answeredShare(service, this.#balancers));
    // Most changes are in the rules of a proxy.
    const isSame =
      reach.hasSamePrograms && pods.length === this.#pods.length && pods.every((pod, i) => pod === this.#pods[i]);
    this.#pods = pods;
    if (isSame) for (const series of this.#workloads) series.add(at);
    else this.#sampleWorkloads(trial, reach, at);
  }

  #sampleWorkloads(trial: Trial, reach: Reachability, at: number): void {
    const byWorkload = podsByWorkload(trial, this.#pods);
    for (const [i, { name, wanted }] of this.#watched.workloads.entries()) {
      const working = (byWorkload.get(displayName(name)) ?? []).filter((pod) => reach.isWorking(pod)).length;
      // Nobody misses the pod of a DaemonSet on a node that is lost.
      const exempt = name.kind === "DaemonSet" ? trial.lost.size : 0;
      this.#workloads[i]!.add(at, Math.min(wanted, working + exempt));
    }
  }

  /** Whether something has changed that only depends on time. */
  isDue(nowMs: number): boolean {
    return nowMs >= this.#balancers.changesAtMs;
  }

  /** Nothing has changed since the last sample. */
  goOn(nowMs: number): void {
    const at = (nowMs - this.#startMs) / 1000;
    for (const series of [...this.#services, ...this.#workloads]) series.add(at);
  }

  /** Whether everything is as before. */
  get isWhole(): boolean {
    return [...this.#services, ...this.#workloads].every(({ isFull }) => isFull);
  }

  /** The share of requests to each service that were answered at the last sample. */
  get shares(): readonly number[] {
    return this.#services.map(({ value }) => value);
  }

  get services(): readonly ServiceFigures[] {
    return this.#watched.services.map((service, i) => {
      const { namespace, name } = objectNameOf(service);
      const { secondsAtZero, secondsBelow, lowest, missingShare, recoveredAfterSeconds } = this.#services[i]!;
      return {
        ...(isIngress(service) ? ({ kind: "Ingress" } as const) : {}),
        namespace,
        name,
        outageSeconds: rounded(secondsAtZero),
        failedShare: missingShare,
        failingSeconds: rounded(secondsBelow),
        failedShareMax: Math.round((1 - lowest) * 1000) / 1000,
        recoveredAfterSeconds,
      };
    });
  }

  get workloads(): readonly Omit<WorkloadFigures, "decidedBy">[] {
    return this.#watched.workloads.map(({ name, wanted }, i) => {
      const { lowest, secondsBelow, recoveredAfterSeconds } = this.#workloads[i]!;
      return { ...name, wanted, readyMin: lowest, belowWantedSeconds: rounded(secondsBelow), recoveredAfterSeconds };
    });
  }
}
