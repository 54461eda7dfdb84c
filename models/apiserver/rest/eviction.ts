/**
 * An eviction: it reads the pod and its disruption budget, takes one disruption from the budget, marks the pod as
 * evicted, and deletes it (registry/core/pod/storage/eviction.go, Create).
 */
import type { ApiResponse, CreateRequest } from "../../machinery/api.ts";
import type { DeleteOptions, Eviction, KubeObject, Pod, PodDisruptionBudget } from "../../machinery/kinds/index.ts";
import { keyOf } from "../../machinery/meta.ts";
import { isPodReady } from "../../machinery/pods.ts";
import { resourceNamed } from "../../machinery/resources.ts";
import { matchesLabels, selectorOf } from "../../machinery/selectors.ts";
import { badRequest, isConflict, notFound } from "../../machinery/status.ts";
import { note } from "../notes.ts";
import { askStore, type CallOutcome } from "../storage/calls.ts";
import { rangeOf, requestKey, storeKey } from "../storage/keys.ts";
import { getKey, readRange } from "../storage/requests.ts";
import type { FlightDraft, ServerTurn } from "../turn.ts";
import type { Flight, Next } from "../types.ts";
import { answer, plainFailure, refusal, storeFailure } from "./answers.ts";
import { admissionRefusal } from "./chain.ts";
import { preconditionFailure } from "./deletion.ts";
import { TRIES_MAX, unprocessed } from "./disruption.ts";
import { deleteOptionsError, evictionError, isDryEviction } from "./eviction-options.ts";
import { haltRequest, reviewedAtOnce } from "./reviews.ts";
import { isSent } from "./sent.ts";
import { attempt, beginWrite } from "./write.ts";

const PODS = "pods";
const BUDGETS = "poddisruptionbudgets";

export function startEviction(turn: ServerTurn, flight: FlightDraft, request: CreateRequest): Next | null {
  if (request.object.metadata.name !== request.name)
    return refusal(badRequest("name in URL does not match name in Eviction object"));
  if (isSent(request)) {
    const error = evictionError(request);
    if (error !== null) return refusal(error);
  }
  if (isDryEviction(request)) flight.request = { ...request, dryRun: true };
  const refused = admissionRefusal(turn, flight, request.object, null);
  if (refused !== null) return refusal(refused);
  const said = reviewedAtOnce(turn, flight, request.object, null);
  if (said.kind !== "passed") return haltRequest(turn, flight, said, { kind: "create" });
  flight.request = { ...(flight.request as CreateRequest), object: said.value! };
  return readPod(turn, flight);
}

function readPod(turn: ServerTurn, flight: FlightDraft): null {
  const { namespace, name } = flight.request as CreateRequest;
  const key = requestKey(resourceNamed(PODS), namespace, name);
  return askStore(turn, flight, { kind: "evictPod" }, getKey(storeKey(PODS, key)));
}

function optionsOf({ request }: Flight): DeleteOptions {
  return ((request as CreateRequest).object as Eviction).deleteOptions ?? {};
}

/**
 * Continues an eviction after the pod has been read from the store. If evicting the pod disrupts nothing, it is deleted
 * regardless of its budget.
 */
export function evictionPodRead(turn: ServerTurn, flight: FlightDraft, response: CallOutcome): Next | null {
  if (response === null || response.kind !== "range") return refusal(storeFailure(response));
  const { name, namespace } = flight.request as CreateRequest;
  const [kv] = response.kvs;
  if (kv === undefined) return refusal(notFound(PODS, name));
  const error = isSent(flight.request) ? deleteOptionsError(flight.request as CreateRequest) : null;
  if (error !== null) return refusal(error);
  const pod = turn.decode(kv) as Pod;
  const failed = preconditionFailure(turn, PODS, optionsOf(flight), pod);
  if (failed !== null) return refusal(failed);
  flight.live = pod;
  if (canIgnoreBudgets(pod)) {
    turn.note(note.evictedWithoutBudget);
    // If a pending pod has begun to run meanwhile, its eviction does need a budget (shouldEnforceResourceVersion).
    flight.guarded = pod.status?.phase === "Pending" && pod.metadata.deletionTimestamp === undefined;
    return markPod(turn, flight, pod);
  }
  const budgets = readRange(rangeOf(resourceNamed(BUDGETS), namespace), 0, 0);
  return askStore(turn, flight, { kind: "evictBudgets", pod }, budgets);
}

/**
 * Whether a pod can be evicted without checking disruption budgets, because it has terminated, is still pending, or is
 * already being deleted (eviction.go, canIgnorePDB).
 */
function canIgnoreBudgets({ metadata, status }: Pod): boolean {
  const phase = status?.phase;
  if (phase === "Succeeded" || phase === "Failed" || phase === "Pending") return true;
  return metadata.deletionTimestamp !== undefined;
}

/**
 * Continues an eviction after the disruption budgets of the pod's namespace have been read from the store (eviction.go,
 * getPodDisruptionBudgets).
 */
export function evictionBudgetsRead(
  turn: ServerTurn,
  flight: FlightDraft,
  read: KubeObject,
  response: CallOutcome,
): Next | null {
  if (response === null || response.kind !== "range") return refusal(storeFailure(response));
  const pod = read as Pod;
  const budgets = (response.kvs.map((kv) => turn.decode(kv)) as PodDisruptionBudget[]).filter(({ spec }) =>
    matchesLabels(selectorOf(spec.selector), pod.metadata.labels),
  );
  if (budgets.length > 1) {
    turn.note(note.evictionTooManyBudgets);
    const message = "This pod has more than one PodDisruptionBudget, which the eviction subresource does not support.";
    return refusal(plainFailure(message));
  }
  const [budget] = budgets;
  if (budget === undefined) {
    turn.note(note.evictedWithoutBudget);
    return markPod(turn, flight, pod);
  }
  flight.budget = budget.metadata.name;
  if (!isPodReady(pod) && allowsUnhealthy(budget)) {
    turn.note(note.evictedUnhealthy);
    flight.guarded = true;
    return markPod(turn, flight, pod);
  }
  const change = { kind: "budget", pod: pod.metadata.name } as const;
  return attempt(turn, flight, { resource: BUDGETS, key: keyOf(budget), change }, budget, false);
}

/**
 * Whether a budget allows evicting a pod that is not ready: its policy is AlwaysAllow, or it has enough healthy pods
 * without that pod.
 */
function allowsUnhealthy({ spec, status }: PodDisruptionBudget): boolean {
  if (spec.unhealthyPodEvictionPolicy === "AlwaysAllow") return true;
  const desired = status?.desiredHealthy ?? 0;
  return desired > 0 && (status?.currentHealthy ?? 0) >= desired;
}

/** Continues an eviction that the disruption budget has allowed, by marking the pod as evicted. */
export function budgetTaken(turn: ServerTurn, flight: FlightDraft): Next | null {
  turn.note(note.evictedWithinBudget);
  return markPod(turn, flight, flight.live as Pod);
}

/**
 * Marks the pod as evicted; then it is deleted (eviction.go, addConditionAndDeletePod). Both writes name its UID, so
 * that another pod with the same name is left alone. The real server does that only if the client asks for it.
 */
function markPod(turn: ServerTurn, flight: FlightDraft, pod: Pod): Next | null {
  return beginWrite(turn, flight, PODS, keyOf(pod), { kind: "evicted", options: deleteOptions(flight, pod) });
}

/**
 * Returns the options for deleting an evicted pod, with a precondition on its UID. If the pod was exempt from its
 * budget, they also require the resource version at which that was decided.
 */
function deleteOptions(flight: Flight, { metadata }: Pod): DeleteOptions {
  const options = optionsOf(flight);
  const { resourceVersion } = metadata;
  const uid = metadata.uid ?? "";
  const asked = options.preconditions ?? {};
  const isGuarded = flight.guarded && asked.resourceVersion === undefined && resourceVersion !== undefined;
  return { ...options, preconditions: { ...asked, uid, ...(isGuarded ? { resourceVersion } : {}) } };
}

/**
 * Deletes a pod that has been marked as evicted. A `resourceVersion` precondition is updated to the version of the
 * marked pod.
 */
export function deletePod(turn: ServerTurn, flight: FlightDraft, pod: KubeObject, options: DeleteOptions): Next | null {
  const { resourceVersion } = pod.metadata;
  const preconditions =
    options.preconditions?.resourceVersion === undefined || resourceVersion === undefined
      ? options.preconditions
      : { ...options.preconditions, resourceVersion };
  const change = { kind: "delete", options: { ...options, ...(preconditions ? { preconditions } : {}) } } as const;
  return attempt(turn, flight, { resource: PODS, key: keyOf(pod), change }, pod, false);
}

/**
 * Handles a failure to mark or delete an evicted pod. If the pod has changed since the server decided that it needs no
 * budget, the server decides again. But if the pod was exempt from its budget because it was not ready, the client has
 * to retry (eviction.go, Create).
 */
export function podNotDeleted(turn: ServerTurn, flight: FlightDraft, response: ApiResponse): Next | null {
  const isOurs = optionsOf(flight).preconditions?.resourceVersion === undefined;
  if (!flight.guarded || !isOurs || !isConflict(response)) return answer(response);
  if (flight.budget !== "") return refusal(unprocessed(flight.budget));
  if (flight.conflicts >= TRIES_MAX) return answer(response);
  flight.conflicts++;
  flight.guarded = false;
  return readPod(turn, flight);
}
