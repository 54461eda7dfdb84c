import type { RequestId } from "../../../models/kernel/index.ts";
import type { Status } from "../../../models/machinery/api.ts";
import type { Eviction, Pod, PodDisruptionBudget } from "../../../models/machinery/kinds/index.ts";
import type { Revision } from "../../../models/store/types.ts";
import { type ApiCall, callLedgerOf, isDryRun, keyOfRequest } from "../../cluster/calls.ts";
import type { ClusterProperty } from "../../cluster/cluster-property.ts";
import { type Change, type ClusterLedger, subMap } from "../../cluster/ledger.ts";
import {
  isActive,
  isDeleting,
  isReady,
  isTerminal,
  isTrue,
  keyOf,
  namespaceOf,
  phaseOf,
  selects,
  uidOf,
} from "../../cluster/objects.ts";

const BUDGETS = "poddisruptionbudgets";

/**
 * Checks that an eviction deletes a pod exactly if its PodDisruptionBudget allows that or does not protect the pod. The
 * server reads the pod and the budgets at some moment after the request. So a deletion is correct if any such moment
 * allows it, and a refusal is checked only if nothing changed in the meantime.
 */
export const evictionsAskTheBudget: ClusterProperty = {
  id: "workloads/batch/evictions-ask-the-budget",
  kind: "always",
  components: ["apiserver"],
  summary:
    "An eviction marks and deletes a pod if its budget allows that or does not protect it, and is refused otherwise.",
  source:
    "kubernetes concepts, API-initiated Eviction; API, PodDisruptionBudgetSpec.unhealthyPodEvictionPolicy; pkg/registry/core/pod/storage/eviction.go, Create",
  monitor(context) {
    const calls = callLedgerOf(context);
    const { ledger } = calls;
    /** By pod: the evictions that may still take effect, with the revisions at which they were sent. */
    const attempts = new Map<string, Map<RequestId, Revision>>();
    calls.listen({
      resources: ["pods"],
      called(call) {
        if (isEviction(call)) subMap(attempts, keyOfRequest(call.request)).set(call.id, call.sentAt);
      },
      answered(call, response) {
        if (!isEviction(call) || response.kind !== "status") return;
        const key = keyOfRequest(call.request);
        if (response.status.code < 500) attempts.get(key)?.delete(call.id);
        const violation =
          isBadRequest(response.status) && isWellFormed(call)
            ? "as a bad request, although it names that pod and has no options"
            : violationOfRefusal(ledger, key, call.sentAt, response.status);
        if (violation !== null) context.violate(`${call.server} refuses to evict pod ${key}, ${violation}`);
      },
    });
    ledger.on<Pod>("pods", ({ key, before, after }) => {
      const sent = attempts.get(key);
      if (!sent?.size || before === null || isDeleting(before) || (after !== null && !isDeleting(after))) return;
      attempts.delete(key);
      if ([...calls.unsettled()].some((call) => deletesDirectly(call, key))) return;
      const violation = violationOfEviction(ledger, before, Math.min(...sent.values()));
      if (violation !== null) context.violate(`pod ${key} is evicted ${violation}`);
    });
    return calls.with();
  },
};

function isEviction({ request }: ApiCall): boolean {
  return request.verb === "create" && request.subresource === "eviction" && !isDryRun(request);
}

/** A webhook that denies a request without a code also causes a 400. */
function isBadRequest({ code, message }: Status): boolean {
  return code === 400 && !message.startsWith("admission webhook ");
}

/** Whether an eviction has nothing in it that the server could refuse. A body sent over HTTP may have more. */
function isWellFormed({ request }: ApiCall): boolean {
  if (request.verb !== "create" || "fieldValidation" in request) return false;
  const { metadata, deleteOptions = {} } = request.object as Eviction;
  return metadata.name === request.name && Object.keys(deleteOptions).length === 0;
}

/** Whether a call may delete a pod without an eviction. */
function deletesDirectly({ request }: ApiCall, key: string): boolean {
  if (request.resource !== "pods") return false;
  if (request.verb === "deletecollection") return ["", namespaceOf(key)].includes(request.namespace);
  return request.verb === "delete" && keyOfRequest(request) === key;
}

function violationOfEviction(ledger: ClusterLedger, pod: Pod, since: Revision): string | null {
  const versions = ledger.changesBetween("pods", since, ledger.revision).filter(({ key }) => key === keyOf(pod));
  const isMarked = (one: Pod | null) => isTrue(one?.status?.conditions, "DisruptionTarget");
  if (!versions.some(({ before }) => isMarked(before as Pod | null))) return "without the condition DisruptionTarget";
  // The server does not check again whether a pod has ended (shouldEnforceResourceVersion).
  if (versions.some(({ before }) => before !== null && isTerminal(before as Pod) && uidOf(before) === uidOf(pod)))
    return null;
  // The budgets may have been chosen by earlier labels.
  const labels = JSON.stringify(pod.metadata.labels);
  if (versions.some(({ before }) => JSON.stringify(before?.metadata.labels) !== labels)) return null;
  const changes = ledger.changesBetween(BUDGETS, since, ledger.revision) as readonly Change<PodDisruptionBudget>[];
  const isPaid = changes.some(({ before, after }) => {
    if (after?.status?.disruptedPods?.[pod.metadata.name] === undefined) return false;
    return after.status.disruptionsAllowed === (before?.status?.disruptionsAllowed ?? 0) - 1;
  });
  const moments = [since, ...changes.map(({ revision }) => revision)].map((at) => budgetsAt(ledger, pod, at));
  if (moments.some((budgets) => isUnprotected(pod, budgets) || (budgets.length === 1 && isPaid))) return null;
  return `without the consent of budget ${moments[0]!.map(keyOf).join(" and ")}`;
}

function violationOfRefusal(ledger: ClusterLedger, key: string, since: Revision, status: Status): string | null {
  if (!blamesBudget(status)) return null;
  const stored = ledger.get<Pod>("pods", key);
  if (stored === undefined || stored.revision > since || ledger.lastRevision(BUDGETS) > since) return null;
  const budgets = budgetsAt(ledger, stored.object, since);
  if (isUnprotected(stored.object, budgets)) return "which no budget protects";
  if (budgets.length > 1) return status.code === 500 ? null : `with ${status.code}, although it has several budgets`;
  const { metadata, status: { observedGeneration, disruptionsAllowed = 0 } = {} } = budgets[0]!;
  if (observedGeneration === metadata.generation && disruptionsAllowed > 0)
    return `although budget ${metadata.name} allows it`;
  return status.code === 429 ? null : `with ${status.code}, although budget ${metadata.name} may allow it later`;
}

function blamesBudget({ message, details }: Status): boolean {
  if (details?.causes?.some(({ reason }) => reason === "DisruptionBudget")) return true;
  return /more than one PodDisruptionBudget|^poddisruptionbudget.* is forbidden/.test(message ?? "");
}

function budgetsAt(ledger: ClusterLedger, { metadata }: Pod, revision: Revision): readonly PodDisruptionBudget[] {
  return [...ledger.lastChanges(BUDGETS).keys()]
    .filter((key) => namespaceOf(key) === metadata.namespace)
    .flatMap((key) => (ledger.changeUpTo(BUDGETS, key, revision)?.after as PodDisruptionBudget | undefined) ?? [])
    .filter(({ spec }) => selects(spec.selector, metadata.labels));
}

/** Whether a pod may be evicted without using up a disruption. */
function isUnprotected(pod: Pod, budgets: readonly PodDisruptionBudget[]): boolean {
  const [budget] = budgets;
  if (!isActive(pod) || phaseOf(pod) === "Pending" || budget === undefined) return true;
  if (budgets.length > 1 || isReady(pod)) return false;
  const { currentHealthy = 0, desiredHealthy = 0 } = budget.status ?? {};
  return (
    budget.spec.unhealthyPodEvictionPolicy === "AlwaysAllow" || (desiredHealthy > 0 && currentHealthy >= desiredHealthy)
  );
}
