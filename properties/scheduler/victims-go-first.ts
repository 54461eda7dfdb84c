import type { ProcessId } from "../../models/kernel/index.ts";
import type { Pod, Uid } from "../../models/machinery/kinds/index.ts";
import type { ClusterProperty } from "../cluster/cluster-property.ts";
import { clusterLedgerOf, subMap } from "../cluster/ledger.ts";
import { isDeleting, isTerminal, keyOf, uidOf } from "../cluster/objects.ts";
import { decisionsOf, evidenceOf } from "./decisions.ts";
import { priorityOf } from "./feasible.ts";
import { statusPatchIn } from "./status-patches.ts";

/** The actions that a scheduler must still complete after deciding to preempt. */
interface ExpectedActions {
  readonly victims: readonly Pod[];
  /** The UIDs of pods whose nomination must be cleared. */
  readonly outranked: Set<Uid>;
}

/**
 * The names of the events (notes) by which a scheduler reports that a preemption has failed, or that it has exited.
 * After them, it need not complete a preemption that it has begun.
 */
const ENDS = ["scheduler/preemption-failed", "scheduler/exited"];

/**
 * Checks that a preemptor is tried again only after its victims are deleted, and lower-priority nominations to its node
 * are cleared. If it were tried earlier, it would choose further victims.
 */
export const victimsGoFirst: ClusterProperty = {
  id: "scheduler/victims-go-first",
  kind: "always",
  components: ["scheduler"],
  summary: "A preemptor is tried again only after its victims are deleted, and lower nominations to its node cleared.",
  source:
    "kubernetes pkg/scheduler/framework/preemption/executor.go, prepareCandidateAsync; plugins/defaultpreemption/default_preemption.go, PreEnqueue",
  monitor(context) {
    const ledger = clusterLedgerOf(context);
    const decisions = decisionsOf(context);
    /** The unfinished preemptions, by scheduler and then by the UID of the preemptor. */
    const open = new Map<ProcessId, Map<Uid, ExpectedActions>>();
    const stays = (victim: Pod) => {
      const stored = ledger.byUid(uidOf(victim))?.object as Pod | undefined;
      return stored !== undefined && !isDeleting(stored) && !isTerminal(stored);
    };
    decisions.listen((decided) => {
      const { process, pod, decision, known, name } = decided;
      const own = subMap(open, process.id);
      const before = own.get(uidOf(pod));
      own.delete(uidOf(pod));
      const left = before?.victims.find(stays);
      if (left !== undefined)
        context.violate(`${name} is tried again, but its victim ${keyOf(left)} is not deleted`, evidenceOf(decided));
      else if (before !== undefined && before.outranked.size > 0)
        context.violate(`${name} has preempted pods, but left a less important pod nominated`, evidenceOf(decided));
      const victims = decision.victims.map((info) => info.pod).filter((victim) => !isDeleting(victim));
      if (victims.length === 0) return;
      const outranked = (known.nominated.get(decision.nominated) ?? []).filter(
        (other) => priorityOf(other) < priorityOf(decided.preemptor) && (other.status?.nominatedNodeName ?? "") !== "",
      );
      own.set(uidOf(pod), { victims, outranked: new Set(outranked.map(uidOf)) });
    });
    return ledger.with(
      decisions.with({
        concerns: { changes: [], messages: ["apiCall"], notes: ENDS },
        onSend: ({ id }, _to, message) => {
          const own = open.get(id);
          if (own === undefined || message.kind !== "apiCall") return;
          const patch = statusPatchIn(message.request);
          if (patch?.nominated === "") for (const { outranked } of own.values()) outranked.delete(patch.uid);
        },
        onNote: ({ id }, name) => {
          if (ENDS.includes(name)) open.delete(id);
        },
        onCrash: ({ id }) => {
          open.delete(id);
        },
      }),
    );
  },
};
