import { callLedgerOf } from "../cluster/calls.ts";
import type { ClusterProperty } from "../cluster/cluster-property.ts";
import { leadOf } from "./leaders.ts";

/**
 * The faults after which the property is no longer checked: a process may then act on outdated beliefs, or clocks run
 * at rates that leader election does not allow for.
 */
const EXEMPTING_FAULTS: readonly string[] = ["pause", "slow", "clockRate"];

/**
 * Checks that only the holder of the leader election's lease writes. Nothing fences a former leader: its requests may
 * still arrive after another has taken over, and after a pause it writes before it notices. So nothing is checked after
 * a process was paused or slowed down, or a clock ran at another rate.
 */
export const oneActingLeader: ClusterProperty = {
  id: "workloads/one-acting-leader",
  kind: "always",
  components: "cluster",
  summary: "Only the holder of the leader election's lease writes.",
  source:
    'kubernetes client-go tools/leaderelection/leaderelection.go: tolerant to clock skew, not to skew rate: "RenewDeadline/LeaseDuration must bound the ratio of the slowest to the fastest"; kubernetes#23731, #125761',
  monitor(context) {
    const calls = callLedgerOf(context);
    let isExempt = false;
    calls.listen({
      called({ request }, process) {
        if (isExempt || request.resource === "leases" || request.resource === "events") return;
        const lead = leadOf(calls.ledger, process);
        if (lead === null || lead.holder === "" || lead.holder === lead.identity) return;
        const { key, identity, holder } = lead;
        context.violate(
          `${process.id} sends a request to ${request.verb} ${request.resource}, but ${holder} holds the lease ${key}`,
          { identity, holder },
        );
      },
    });
    return calls.with({
      onFault(kind) {
        if (EXEMPTING_FAULTS.includes(kind)) isExempt = true;
      },
    });
  },
};
