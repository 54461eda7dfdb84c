import type { Micros, RequestId } from "../../models/kernel/index.ts";
import type { Node } from "../../models/machinery/kinds/index.ts";
import { callLedgerOf } from "../cluster/calls.ts";
import type { ClusterProcess, ClusterProperty } from "../cluster/cluster-property.ts";
import { startOf } from "../cluster/informers.ts";
import { openCallOf } from "../controllers/manager-steps.ts";

/**
 * The time within which the controller must retry after a conflict. The longest wait of UpdateTaintBackoff is 0.2 s.
 */
const AT_ONCE_US: Micros = 1_000_000;

/** The number of consecutive conflicts after which the controller may give up until its next check of the node. */
const TRIES_MAX = 5;

/**
 * The record of a Conflict response to a controller manager's change of a node's taints, after which the manager must
 * retry at once.
 */
interface Refusal {
  readonly by: ClusterProcess;
  readonly start: string;
  readonly node: string;
  readonly atUs: Micros;
}

/**
 * Checks that a controller retries at once when its change of a node's taints meets a conflict. If it waited until the
 * eviction rate allows the next node, the pods of a lost node would be replaced that much later.
 */
export const refusedTaintsAreTriedAgain: ClusterProperty = {
  id: "workloads/refused-taints-are-tried-again",
  kind: "always",
  summary: "A controller whose change of a node's taints meets a conflict asks for that node again within a second.",
  source: "kubernetes pkg/controller/controller_utils.go, AddOrUpdateTaintOnNode: RetryOnConflict(UpdateTaintBackoff)",
  monitor(context) {
    const calls = callLedgerOf(context);
    const asked = new Map<RequestId, string>();
    const refusals = new Map<string, Refusal>();
    const conflicts = new Map<string, number>();
    calls.listen({
      resources: ["nodes"],
      called({ id, request }, { config }) {
        if (config.kind !== "controllerManager" || request.verb !== "patch" || request.resource !== "nodes") return;
        if ((request.patch as Partial<Node> | null)?.spec?.taints !== undefined) asked.set(id, request.name);
      },
    });
    return calls.with({
      concerns: { changes: ["slots"], messages: ["apiCall"], notes: [] },
      onStep(process, before, _after, input) {
        for (const [key, { by, start, node, atUs }] of refusals) {
          if (by !== process) continue;
          if (start !== startOf(process)) refusals.delete(key);
          else if (context.now() - atUs > AT_ONCE_US)
            context.violate(
              `${process.id} met a conflict when it changed the taints of ${node}, and does not try again at once`,
              {
                sinceUs: context.now() - atUs,
              },
            );
        }
        if (input.kind !== "receive" || input.message.kind !== "apiAnswer") return;
        const { id, response } = input.message;
        const node = asked.get(id);
        if (node === undefined) return;
        asked.delete(id);
        const call = openCallOf(before, id);
        if (!call) return;
        const start = startOf(process);
        const key = `${process.id} ${start} ${node}`;
        // Several syncs may change the taints of one node at a time, and each has its own tries.
        const sync = `${key} ${call.controller} ${call.key}`;
        const isConflict = response.kind === "status" && response.status.reason === "Conflict";
        const count = isConflict ? (conflicts.get(sync) ?? 0) + 1 : 0;
        conflicts.set(sync, count);
        if (isConflict && count < TRIES_MAX) refusals.set(key, { by: process, start, node, atUs: context.now() });
      },
      onSend(process, _to, message) {
        if (refusals.size === 0 || message.kind !== "apiCall" || message.request.resource !== "nodes") return;
        if ("name" in message.request) refusals.delete(`${process.id} ${startOf(process)} ${message.request.name}`);
      },
    });
  },
};
