import type { Micros } from "../../models/kernel/index.ts";
import type { Lease, Pod } from "../../models/machinery/kinds/index.ts";
import type { ClusterLedger, Stored } from "../cluster/ledger.ts";
import { conditionOf, microsOf } from "../cluster/objects.ts";

const LEASE = "kube-system/kube-controller-manager";

/** The time within which an active leader renews its lease. After a longer silence, no manager counts as the leader. */
const SILENCE_US: Micros = 30_000_000;

/**
 * How far the controller manager's wall clock may lag before liveness properties stop waiting for its time-based
 * actions, such as counting a ready pod as available.
 */
export const BEHIND_US: Micros = 60_000_000;

/**
 * Returns the wall-clock time of the leading controller manager, estimated from its last lease renewal, or null if
 * there is no leader.
 */
export function calendarOfTheLeader(ledger: ClusterLedger, now: Micros): Micros | null {
  const lease = ledger.get<Lease>("leases", LEASE);
  const renewedAt = lease?.object.spec?.renewTime;
  if (lease === undefined || renewedAt === undefined || now - lease.atUs > SILENCE_US) return null;
  return microsOf(renewedAt) + now - lease.atUs;
}

/**
 * Whether a pod's Ready transition lies far in the future by the clock of the leading controller manager. The manager
 * counts `minReadySeconds` from the kubelet's timestamp, so if its clock is an hour behind, the pod becomes available
 * an hour late.
 */
export function isReadyInTheFuture(ledger: ClusterLedger, now: Micros, pod: Pod): boolean {
  const { status, lastTransitionTime } = conditionOf(pod.status?.conditions, "Ready") ?? {};
  if (status !== "True" || lastTransitionTime === undefined) return false;
  const wall = calendarOfTheLeader(ledger, now);
  return wall !== null && microsOf(lastTransitionTime) > wall + BEHIND_US;
}

/**
 * Detects timers that fire late because the controller manager's clock was corrected. A controller converts the time at
 * which a pod becomes available, or a Job's backoff or deadline ends, into a monotonic timer. If its wall clock was far
 * behind then, the timer still fires late after the clock is corrected (FindMinNextPodAvailabilityCheck, manageJob).
 */
export class LateTimers {
  /**
   * The last large forward jump of the current leader's clock: when it was observed, and the clock's time before the
   * jump.
   */
  #jump: { readonly atUs: Micros; readonly from: Micros } | null = null;

  constructor(ledger: ClusterLedger) {
    ledger.on<Lease>("leases", ({ key, before, after, atUs }) => {
      if (key !== LEASE) return;
      const from = before?.spec?.renewTime;
      const to = after?.spec?.renewTime;
      if (before?.spec?.holderIdentity !== after?.spec?.holderIdentity) this.#jump = null;
      else if (from && to && microsOf(to) > microsOf(from) + BEHIND_US) this.#jump = { atUs, from: microsOf(from) };
    });
  }

  /**
   * Whether a workload's timer for a time may be late: that time lay in the leader's future before the clock jumped,
   * and the workload has not been written since.
   */
  isLate(workload: Stored, at: Micros): boolean {
    return this.#jump !== null && workload.atUs <= this.#jump.atUs && at > this.#jump.from + BEHIND_US;
  }

  /** Whether a late timer may delay a pod's availability. */
  holdsBack(workload: Stored, pod: Pod): boolean {
    const { status, lastTransitionTime } = conditionOf(pod.status?.conditions, "Ready") ?? {};
    return status === "True" && lastTransitionTime !== undefined && this.isLate(workload, microsOf(lastTransitionTime));
  }
}
