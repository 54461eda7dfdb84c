import type { Micros, ProcessId } from "../../models/kernel/index.ts";
import type { Uid } from "../../models/machinery/kinds/index.ts";
import type { ClusterProperty } from "../cluster/cluster-property.ts";
import { subMap } from "../cluster/ledger.ts";
import { type Decided, decisionsOf, evidenceOf } from "./decisions.ts";
import { backoffUs } from "./waits.ts";

interface Tries {
  /**
   * The number of times the pod was rejected, and the number of consecutive errors. While there are errors, only they
   * determine the backoff.
   */
  readonly failures: number;
  readonly errors: number;
  readonly atUs: Micros;
  /** How long the pod must wait. */
  readonly waitUs: Micros;
}

/**
 * The names of the events (notes) by which a scheduler reports that its queue starts empty, or that a pod was activated
 * to be tried at once. After them, no earlier backoff has to be respected.
 */
const ENDS = ["scheduler/leads", "scheduler/exited", "scheduler/restarted", "scheduler/queue/activated"];

/**
 * Checks that a pod that fits nowhere is retried only after an exponential backoff. Times use the scheduler's own
 * clock.
 */
export const retriesBackOff: ClusterProperty = {
  id: "scheduler/retries-back-off",
  kind: "always",
  components: ["scheduler"],
  summary: "A pod that fits nowhere is tried again only after 1, 2, 4, 8 and then 10 s.",
  source:
    "kubernetes pkg/scheduler/backend/queue/backoff_queue.go, calculateBackoffDuration: podInitialBackoffSeconds 1, doubled, podMaxBackoffSeconds 10",
  monitor(context) {
    const decisions = decisionsOf(context);
    const tries = new Map<ProcessId, Map<Uid, Tries>>();
    decisions.listen((decided) => {
      const own = subMap(tries, decided.process.id);
      const uid = decided.pod.metadata.uid ?? "";
      const before = own.get(uid);
      const now = decided.nowUs;
      if (before !== undefined && now < before.atUs + before.waitUs) {
        const waited = (now - before.atUs) / 1e6;
        context.violate(
          `${decided.name} is tried again after ${waited} s instead of ${before.waitUs / 1e6} s`,
          evidenceOf(decided),
        );
        return;
      }
      own.set(uid, triedAgain(before, decided));
    });
    return decisions.with({
      concerns: { changes: [], messages: [], notes: ENDS },
      onNote: ({ id }, name) => {
        if (ENDS.includes(name)) tries.delete(id);
      },
      onCrash: ({ id }) => {
        tries.delete(id);
      },
    });
  },
};

function triedAgain(before: Tries | undefined, { decision, state, nowUs }: Decided): Tries {
  const failures = before?.failures ?? 0;
  const errors = before?.errors ?? 0;
  if (decision.node !== "") return { failures, errors, atUs: nowUs, waitUs: 0 };
  // If no plugin has rejected the pod, the attempt counts as an error.
  if (decision.unschedulablePlugins.length === 0)
    return { failures, errors: errors + 1, atUs: nowUs, waitUs: backoffUs(state, errors + 1) };
  return { failures: failures + 1, errors: 0, atUs: nowUs, waitUs: backoffUs(state, failures + 1) };
}
