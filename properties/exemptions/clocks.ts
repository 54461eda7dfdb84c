import type { Micros } from "../../models/kernel/index.ts";
import type { Lease, Pod } from "../../models/machinery/kinds/index.ts";
import type { ClusterLedger, Stored } from "../cluster/ledger.ts";
import { conditionOf, microsOf } from "../cluster/objects.ts";

const LEASE = "kube-system/kube-controller-manager";

/** A leader renews its lease within this time. */
const SILENCE_US: Micros = 30_000_000;

/** A run waits for a controller whose clock is behind by no more than this. */
export const BEHIND_US: Micros = 60_000_000;

/** The calendar time of the leading controller manager, by its last renewal of the lease; null: none leads. */
export function calendarOfTheLeader(ledger: ClusterLedger, now: Micros): Micros | null {
  const lease = ledger.get<Lease>("leases", LEASE);
  const renewedAt = lease?.object.spec?.renewTime;
  if (lease === undefined || renewedAt === undefined || now - lease.atUs > SILENCE_US) return null;
  return microsOf(renewedAt) + now - lease.atUs;
}

/**
 * Whether a pod became ready far in the future of the leading controller manager. That one compares `minReadySeconds`
 * with the kubelet's time. If its clock is an hour behind, the pod becomes available an hour late.
 */
export function isReadyInTheFuture(ledger: ClusterLedger, now: Micros, pod: Pod): boolean {
  const { status, lastTransitionTime } = conditionOf(pod.status?.conditions, "Ready") ?? {};
  if (status !== "True" || lastTransitionTime === undefined) return false;
  const wall = calendarOfTheLeader(ledger, now);
  return wall !== null && microsOf(lastTransitionTime) > wall + BEHIND_US;
}

/**
 * A controller turns the time at which a pod becomes available into a monotonic timer. If its calendar clock was far
 * behind then, the timer stays late after the clock is set right (FindMinNextPodAvailabilityCheck).
 */
export class LateTimers {
  /** The last large jump forward of the present leader's clock: when it was seen, and the time that it left. */
  #jump: { readonly atUs: Micros; readonly from: Micros } | null = null;

  constructor(ledger: ClusterLedger) {
    ledger.on<Lease>("leases", ({ key, before, after, atUs }) => {
      if (key !== LEASE) return;
      const [from, to] = [before?.spec?.renewTime, after?.spec?.renewTime];
      if (before?.spec?.holderIdentity !== after?.spec?.holderIdentity) this.#jump = null;
      else if (from && to && microsOf(to) > microsOf(from) + BEHIND_US) this.#jump = { atUs, from: microsOf(from) };
    });
  }

  /** Whether a pod was ready in the leader's future before the jump, and its workload has not been written since. */
  holdsBack(workload: Stored, pod: Pod): boolean {
    if (this.#jump === null || workload.atUs > this.#jump.atUs) return false;
    const { status, lastTransitionTime = "" } = conditionOf(pod.status?.conditions, "Ready") ?? {};
    return status === "True" && microsOf(lastTransitionTime) > this.#jump.from + BEHIND_US;
  }
}
