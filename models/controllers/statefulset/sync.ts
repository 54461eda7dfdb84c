import { unreachable } from "../../kernel/index.ts";
import type { ApiResponse } from "../../machinery/api.ts";
import { getRequest, updateRequest } from "../../machinery/client/requests.ts";
import type { ControllerRevision, Pod, StatefulSet } from "../../machinery/kinds/index.ts";
import { controllerOf, withoutMeta } from "../../machinery/meta.ts";
import { matchesLabels, selectorOf } from "../../machinery/selectors.ts";
import { isAlreadyExists, isNotFound, objectOf } from "../../machinery/status.ts";
import { CONTROLLER_HASH_LABEL } from "../../machinery/well-known.ts";
import { DONE } from "../controller.ts";
import { errorOf, hasFailed, retry } from "../shared/answers.ts";
import { nextAvailabilityAt } from "../shared/availability.ts";
import { type Claim, claimAnswered, claimOf, claimRequest } from "../shared/claim.ts";
import {
  createRevision,
  deleteRevision,
  isEqualRevision,
  newRevision,
  nextRevision,
  renumberRevision,
  revisionHash,
  revisionName,
  sortRevisions,
  templatePatch,
} from "../shared/history.ts";
import { ownOrOrphans } from "../shared/owners.ts";
import { awaitOwnWrites, wrote, wroteClaimed } from "../shared/writes.ts";
import { isMember, ordinalOf, podRevision } from "./identity.ts";
import { note } from "./notes.ts";
import { batchOf, noteOf, planFor } from "./plan.ts";
import { effectOf } from "./pod-control.ts";
import { isInconsistent, statusOf, written } from "./status.ts";
import type { Action, CountedSight, Sight, StatefulSetOutcome, StatefulSetTask, StatefulSetTurn } from "./types.ts";

type Task<K extends StatefulSetTask["kind"]> = Extract<StatefulSetTask, { readonly kind: K }>;

/** Reconciles one StatefulSet (kubernetes pkg/controller/statefulset/stateful_set.go, sync). */
export function sync(turn: StatefulSetTurn, key: string): StatefulSetOutcome {
  const stale = awaitOwnWrites(turn, key);
  if (stale !== null) {
    turn.note(note.cacheStale);
    return stale;
  }
  const set = turn.view<StatefulSet>("statefulsets").byKey(key);
  if (set === null) return DONE;
  const orphans = revisionsOf(turn, set)
    .filter((revision) => controllerOf(revision) === null)
    // Unlike a pod, a revision is adopted even if it is being deleted (adoptOrphanRevisions).
    .map((revision) => withoutMeta(revision, "deletionTimestamp"));
  // Only the live read tells adoptOrphanRevisions that the set is being deleted. The sync then fails
  // (deleted-statefulset-retries-an-adoption).
  const adopter = withoutMeta(set, "deletionTimestamp");
  return claimRevisions(turn, set, claimOf(adopter, selectorOf(set.spec.selector), orphans));
}

export function answered(
  turn: StatefulSetTurn,
  _key: string,
  task: StatefulSetTask,
  response: ApiResponse | null,
): StatefulSetOutcome {
  switch (task.kind) {
    case "claimRevisions":
      // Unlike the adoption of pods, that of revisions ends at the first error (AdoptOrphanRevisions).
      if (hasFailed(response)) return retry(errorOf(response));
      return claimRevisions(turn, task.set, claimAnswered(task.set, task.claim, response));
    case "claimPods": {
      const claim = claimAnswered(task.set, task.claim, response);
      wroteClaimed(turn, task.set, response);
      if (claim.owned.length > task.claim.owned.length) turn.note(note.adopted);
      return claimPods(turn, task.set, claim);
    }
    case "revision":
      return revisionAnswered(turn, task, response);
    case "act":
      return acted(turn, task, response);
    case "status":
      return statusTold(turn, task, response);
    case "truncate":
      return truncated(turn, task, response);
    default:
      return unreachable(task);
  }
}

// ---- Adoption

function claimRevisions(turn: StatefulSetTurn, set: StatefulSet, claim: Claim<ControllerRevision>): StatefulSetOutcome {
  const request = claimRequest(set, claim);
  if (request !== null) return { kind: "call", request, task: { kind: "claimRevisions", set, claim } };
  if (claim.error !== "") return retry(claim.error);
  const pods = ownOrOrphans<Pod>(turn, "pods", set).filter((pod) => isMember(set, pod));
  return claimPods(turn, set, claimOf(set, selectorOf(set.spec.selector), pods));
}

function claimPods(turn: StatefulSetTurn, set: StatefulSet, claim: Claim<Pod>): StatefulSetOutcome {
  const request = claimRequest(set, claim);
  if (request !== null) return { kind: "call", request, task: { kind: "claimPods", set, claim } };
  if (claim.error !== "") return retry(claim.error);
  // The cache may have changed while the pods were claimed (UpdateStatefulSet).
  return findRevision(turn, set, claim.owned, sortRevisions(revisionsOf(turn, set)), set.status?.collisionCount ?? 0);
}

/** Returns the cached revisions that a set selects: its own, and all orphans, adopted or not (ListControllerRevisions). */
function revisionsOf(turn: StatefulSetTurn, set: StatefulSet): readonly ControllerRevision[] {
  const selector = selectorOf(set.spec.selector);
  const revisions = ownOrOrphans<ControllerRevision>(turn, "controllerrevisions", set);
  return revisions.filter(({ metadata }) => matchesLabels(selector, metadata.labels));
}

// ---- Revisions

/**
 * Finds or creates the ControllerRevision for the set's template. Uses the latest revision if it matches, renumbers an
 * earlier one that matches, or else creates a new one (stateful_set_control.go, getStatefulSetRevisions).
 */
function findRevision(
  turn: StatefulSetTurn,
  set: StatefulSet,
  pods: readonly Pod[],
  revisions: readonly ControllerRevision[],
  collisionCount: number,
): StatefulSetOutcome {
  const hash = revisionHash(templatePatch(set.spec.template), collisionCount);
  const fresh = newRevision({
    owner: set,
    template: set.spec.template,
    revision: nextRevision(revisions),
    name: revisionName(set.metadata.name, hash),
    labels: { ...set.spec.template.metadata?.labels, [CONTROLLER_HASH_LABEL]: hash },
  });
  const equal = revisions.findLast((revision) => isEqualRevision(revision, fresh));
  const base = { set, pods, revisions, collisionCount };
  if (equal === undefined)
    return {
      kind: "call",
      request: createRevision(fresh),
      task: { kind: "revision", step: "create", ...base, revision: fresh },
    };
  if (equal === revisions.at(-1)) return act(turn, sightOf(base, equal));
  turn.note(note.revisionReused);
  return {
    kind: "call",
    request: renumberRevision(equal, fresh.revision),
    task: { kind: "revision", step: "renumber", ...base, revision: equal },
  };
}

/**
 * Handles the response to creating, renumbering or reading a ControllerRevision. If its name is taken, reads the
 * existing revision and uses it if it is equal. Otherwise increments the collision count, which gives a new name
 * (history.CreateControllerRevision).
 */
function revisionAnswered(
  turn: StatefulSetTurn,
  task: Task<"revision">,
  response: ApiResponse | null,
): StatefulSetOutcome {
  const { set, pods, revisions, collisionCount, revision } = task;
  if (task.step === "create" && isAlreadyExists(response)) {
    const request = getRequest("controllerrevisions", set.metadata.namespace ?? "", revision.metadata.name);
    return { kind: "call", request, task: { ...task, step: "read" } };
  }
  const found = objectOf<ControllerRevision>(response);
  if (found === null) return withoutRevision(turn, task, errorOf(response));
  if (task.step === "read" && !isEqualRevision(found, revision)) {
    turn.note(note.revisionCollision);
    return findRevision(turn, set, pods, revisions, collisionCount + 1);
  }
  turn.note(task.step === "read" ? note.revisionExists : note.revisionCreated);
  return act(turn, sightOf(task, found));
}

/**
 * Ends a sync that has no update revision. It still truncates the history, in which only the revisions of pods then
 * count as used (stateful_set_control.go, UpdateStatefulSet).
 */
function withoutRevision(turn: StatefulSetTurn, task: Task<"revision">, error: string): StatefulSetOutcome {
  const sight = { ...sightOf(task, task.revision), countedAt: turn.wall };
  const status = statusOf(sight, [], turn.wall);
  return truncateNext(turn, { kind: "truncate", sight, left: surplusRevisions(sight, []), error, status });
}

function sightOf(
  { set, pods, revisions, collisionCount }: Pick<Task<"revision">, "set" | "pods" | "revisions" | "collisionCount">,
  update: ControllerRevision,
): Sight {
  // "if the current revision is nil we initialize the history by setting it to the update revision"
  const current = revisions.find(({ metadata }) => metadata.name === set.status?.currentRevision) ?? update;
  return { set, pods, revisions, current, update, collisionCount };
}

// ---- Pods and claims

function act(turn: StatefulSetTurn, sight: Sight): StatefulSetOutcome {
  const actions = planFor(turn, sight);
  const status = statusOf(sight, actions, turn.wall);
  return actNext(turn, { kind: "act", sight: { ...sight, countedAt: turn.wall }, actions, status });
}

function actNext(turn: StatefulSetTurn, task: Task<"act">): StatefulSetOutcome {
  for (const [at, action] of task.actions.entries()) {
    const effect = effectOf(turn, task.sight.set, action);
    if (effect.kind === "actions" && effect.actions.length === 0) continue;
    const actions = task.actions.slice(at);
    if (effect.kind === "request") return { kind: "call", request: effect.request, task: { ...task, actions } };
    if (effect.kind === "failure") return failed(turn, { ...task, actions }, effect.error, null);
    return actNext(turn, { ...task, actions: [...effect.actions, ...actions.slice(1)] });
  }
  return writeStatus(turn, task.sight, task.status, task.error ?? "");
}

function acted(turn: StatefulSetTurn, task: Task<"act">, response: ApiResponse | null): StatefulSetOutcome {
  const [action, ...actions] = task.actions;
  const isGone = action!.kind === "deletePod" && isNotFound(response);
  if (hasFailed(response) && !isGone) return failed(turn, task, errorOf(response), response);
  turn.note(noteOf(action!));
  if (action!.kind !== "deletePod") wrote(turn, task.sight.set, response);
  return actNext(turn, { ...task, actions, done: [...(task.done ?? []), action!] });
}

/**
 * Goes on after the first of the remaining actions has failed. The pods of later batches are skipped, but the status is
 * still written ("make sure to update the latest status even if there is an error").
 */
function failed(
  turn: StatefulSetTurn,
  task: Task<"act">,
  error: string,
  response: ApiResponse | null,
): StatefulSetOutcome {
  turn.note(note.actionFailed);
  const [action, ...left] = task.actions;
  const actions = left.filter(despiteFailure(task.sight, action!, response));
  const status = statusOf(task.sight, task.done ?? [], task.sight.countedAt);
  return actNext(turn, { ...task, actions, status, error: task.error ?? error });
}

/**
 * Selects the actions that still follow a failed one: those for the other pods of its batch, and some for its own pod.
 * All missing claims of that pod are tried. If it could not be created, its claims still get their owners, unless its
 * name is taken (stateful_pod_control.go, createPersistentVolumeClaims, CreateStatefulPod).
 */
function despiteFailure(sight: Sight, failure: Action, response: ApiResponse | null): (action: Action) => boolean {
  const batch = batchOf(sight, failure);
  const ordinal = ordinalOf(failure.pod.metadata.name);
  return (action) => {
    if (ordinalOf(action.pod.metadata.name) !== ordinal) return batch !== null && batchOf(sight, action) === batch;
    if (failure.kind === "createClaim") return action.kind === "createClaim";
    return failure.kind === "createPod" && action.kind === "updateClaim" && !isAlreadyExists(response);
  };
}

// ---- Status and history

function writeStatus(
  turn: StatefulSetTurn,
  sight: CountedSight,
  status: Task<"status">["status"],
  error: string,
): StatefulSetOutcome {
  const { set } = sight;
  if (!isInconsistent(set, status)) return truncate(turn, sight, error, status);
  if (status.currentRevision !== set.status?.currentRevision && set.status?.currentRevision !== undefined)
    turn.note(note.updateComplete);
  const request = updateRequest({ ...set, status: written(status) } as StatefulSet, "status");
  return { kind: "call", request, task: { kind: "status", sight, status, error } };
}

function statusTold(turn: StatefulSetTurn, task: Task<"status">, response: ApiResponse | null): StatefulSetOutcome {
  const hasWritten = !hasFailed(response);
  turn.note(hasWritten ? note.statusWritten : note.statusFailed);
  wrote(turn, task.sight.set, response);
  const error = task.error === "" && !hasWritten ? errorOf(response) : task.error;
  return truncate(turn, task.sight, error, task.status);
}

/**
 * Deletes the oldest revisions beyond the history limit, except the current revision, the update revision, and any that
 * a pod uses (stateful_set_control.go, truncateHistory).
 */
function truncate(
  turn: StatefulSetTurn,
  sight: CountedSight,
  error: string,
  status: Task<"status">["status"],
): StatefulSetOutcome {
  const left = surplusRevisions(sight, [sight.current.metadata.name, sight.update.metadata.name]);
  return truncateNext(turn, { kind: "truncate", sight, left, error, status });
}

function surplusRevisions({ set, pods, revisions }: Sight, used: readonly string[]): readonly ControllerRevision[] {
  const live = new Set([...used, ...pods.map(podRevision)]);
  const history = revisions.filter(({ metadata }) => !live.has(metadata.name));
  const { revisionHistoryLimit = 10 } = set.spec;
  const excess = revisionHistoryLimit < 0 ? 0 : history.length - revisionHistoryLimit;
  return history.slice(0, Math.max(0, excess));
}

function finish(turn: StatefulSetTurn, { sight, error, status }: Task<"truncate">): StatefulSetOutcome {
  if (error !== "") return retry(error);
  const { set, pods, countedAt } = sight;
  const { readyReplicas, availableReplicas } = status;
  const { minReadySeconds = 0 } = set.spec;
  // "Plan the next availability check".
  if (minReadySeconds > 0 && readyReplicas !== availableReplicas) {
    turn.note(note.waitsForAvailable);
    return { kind: "after", us: Math.max(0, nextAvailabilityAt(pods, minReadySeconds, countedAt) - turn.wall) };
  }
  return DONE;
}

function truncateNext(turn: StatefulSetTurn, task: Task<"truncate">): StatefulSetOutcome {
  const [revision] = task.left;
  return revision === undefined ? finish(turn, task) : { kind: "call", request: deleteRevision(revision), task };
}

function truncated(turn: StatefulSetTurn, task: Task<"truncate">, response: ApiResponse | null): StatefulSetOutcome {
  if (hasFailed(response)) return retry(errorOf(response));
  turn.note(note.revisionDeleted);
  return truncateNext(turn, { ...task, left: task.left.slice(1) });
}
