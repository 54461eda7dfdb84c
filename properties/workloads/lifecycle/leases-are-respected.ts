import { type Micros, mapDifference, mapGet } from "../../../models/kernel/index.ts";
import type { ApiRequest } from "../../../models/machinery/api.ts";
import type { ElectionConfig, ElectionState } from "../../../models/machinery/client/election.ts";
import type { ApiState } from "../../../models/machinery/client/types.ts";
import type { Lease } from "../../../models/machinery/kinds/index.ts";
import { describeMismatch } from "../../../src/engine/checkers/mismatch.ts";
import type { ClusterInput, ClusterProcess, ClusterProperty } from "../../cluster/cluster-property.ts";
import { same } from "../../cluster/objects.ts";

/** The parts of a controller manager's or scheduler's state that the leader election check reads. */
interface Candidate {
  readonly api: ApiState;
  readonly election: ElectionState;
}

/**
 * The lease as a candidate has seen it since its start, and when it last changed and was renewed. Times use the
 * candidate's own clock.
 */
interface Memory {
  readonly identity: string;
  lease: Lease | null;
  changedAt: Micros;
  renewedAt: Micros;
}

/** The events in one step of a candidate that matter for leader election. */
interface Step {
  readonly now: Micros;
  /** The request that was answered with the lease in this step. */
  readonly answered: ApiRequest | null;
  /** The candidate's next request for the lease, or null. */
  readonly next: ApiRequest | null;
  readonly wasLeading: boolean;
  readonly isLeading: boolean;
  readonly isTimer: boolean;
}

/**
 * Checks that a candidate takes over a lease, and a leader gives it up, at exactly the right times. Each candidate is
 * checked by its own clock, so the property also holds under the faults that exempt `workloads/one-acting-leader`.
 */
export const leasesAreRespected: ClusterProperty = {
  id: "workloads/lifecycle/leases-are-respected",
  kind: "always",
  components: "cluster",
  summary:
    "A candidate takes a lease exactly if it has seen it unchanged for its duration, and a leader gives up exactly when it has failed to renew within the deadline.",
  source:
    'client-go tools/leaderelection, LeaderElectionConfig: "A client needs to wait a full LeaseDuration without observing a change to the record before it can attempt to take over"; tryAcquireOrRenew, renew',
  monitor(context) {
    const memories = new Map<ClusterProcess, Memory>();
    return {
      concerns: { changes: ["election"], messages: [], notes: [] },
      onStep(process, old, state, input) {
        if (process.config.kind !== "controllerManager" && process.config.kind !== "scheduler") return;
        const before = old as Candidate;
        const after = state as Candidate;
        const { identity } = after.election;
        let memory = memories.get(process);
        if (memory?.identity !== identity) {
          memory = { identity, lease: null, changedAt: 0, renewedAt: 0 };
          memories.set(process, memory);
        }
        const config = process.config.election;
        const step = stepOf(config, before, after, input, memory);
        const wrong = whyWrongLead(config, step, memory) ?? whyWrongWrite(config, step, memory);
        if (wrong !== null) context.violate(`${process.id} ${wrong}`);
      },
    };
  },
};

/**
 * Extracts the leader election events from one step of a candidate: its lease request that was answered, its next one,
 * and whether it leads before and after. Also records in `memory` the lease that the step has received.
 */
function stepOf(
  config: ElectionConfig,
  before: Candidate,
  after: Candidate,
  input: ClusterInput,
  memory: Memory,
): Step {
  const isOfLease = (request: ApiRequest) => request.resource === "leases" && request.namespace === config.namespace;
  const message = input.kind === "receive" && input.message.kind === "apiAnswer" ? input.message : null;
  const asked = message === null ? undefined : mapGet(before.api.calls, message.id)?.request;
  const lease = asked && isOfLease(asked) && message?.response.kind === "object" ? message.response.object : null;
  if (lease !== null) {
    if (!same(memory.lease?.spec, (lease as Lease).spec)) memory.changedAt = input.now;
    if (asked!.verb !== "get") memory.renewedAt = input.now;
    memory.lease = lease as Lease;
  }
  let next: ApiRequest | null = null;
  mapDifference(before.api.calls, after.api.calls, (_id, old, call) => {
    if (old === undefined && isOfLease(call!.request)) next = call!.request;
  });
  return {
    now: input.now,
    answered: lease === null ? null : asked!,
    next,
    wasLeading: before.election.leading,
    isLeading: after.election.leading,
    isTimer: input.kind === "timer",
  };
}

function whyWrongLead({ retryPeriodUs, renewDeadlineUs }: ElectionConfig, step: Step, memory: Memory): string | null {
  const { now, answered, next, wasLeading, isLeading, isTimer } = step;
  const hasWritten = answered !== null && answered.verb !== "get";
  if (isLeading !== hasWritten && (hasWritten || !wasLeading))
    return isLeading ? "leads without having written the lease" : "has written the lease, but does not lead";
  const sinceUs = now - memory.renewedAt;
  const since = `${Math.round(sinceUs / 1_000)} ms after it has renewed its lease`;
  if (wasLeading && !isLeading && sinceUs < renewDeadlineUs) return `gives up the lead ${since}`;
  // The deadline of a renewal begins one retry period after the last.
  const isOver = sinceUs >= retryPeriodUs + renewDeadlineUs;
  return isLeading && isOver && isTimer && next?.verb === "update" ? `still leads ${since}` : null;
}

function whyWrongWrite(config: ElectionConfig, { now, answered, next }: Step, memory: Memory): string | null {
  const { lease, identity, changedAt } = memory;
  if (lease === null) return null;
  const { holderIdentity: holder = "", leaseDurationSeconds = 0, leaseTransitions = 0 } = lease.spec ?? {};
  const isFree = holder === "" || holder === identity || now - changedAt >= leaseDurationSeconds * 1_000_000;
  const unchanged = `which it has seen unchanged for ${Math.round((now - changedAt) / 1_000)} ms`;
  if (next?.verb !== "update")
    return isFree && answered?.verb === "get" ? `does not take the lease of ${holder}, ${unchanged}` : null;
  if (!isFree) return `takes the lease of ${holder}, ${unchanged}`;
  const { metadata, spec } = next.object as Lease;
  if (metadata.resourceVersion !== lease.metadata.resourceVersion)
    return "writes the lease in a version that it has not read";
  if ((spec?.leaseDurationSeconds ?? 0) * 1_000_000 < config.leaseDurationUs) return "writes a lease that is too short";
  const transitions = leaseTransitions + (holder === identity ? 0 : 1);
  return spec?.leaseTransitions === transitions
    ? null
    : `writes the wrong ${describeMismatch("leaseTransitions", transitions, spec?.leaseTransitions)}`;
}
