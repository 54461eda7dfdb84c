import { unreachable } from "../../kernel/index.ts";
import type { ApiResponse } from "../../machinery/api.ts";
import type { Deployment, ReplicaSet } from "../../machinery/kinds/index.ts";
import { compareByCreation, controllerOf, isDeleting, keyFor, withMeta } from "../../machinery/meta.ts";
import { isAlreadyExists, isNamespaceTerminating, isNotFound, objectOf } from "../../machinery/status.ts";
import { errorOf, hasFailed } from "../shared/answers.ts";
import { cleanupIfComplete } from "./decide.ts";
import { isEqualIgnoringHash, newSetOf, oldSets } from "./new-set.ts";
import { note } from "./notes.ts";
import type { DeploymentStep, DeploymentTurn, Work } from "./types.ts";

/**
 * Continues a Deployment sync with the response to the request of `work.steps[0]`. Returns null if the sync has failed.
 */
export function answerStep(turn: DeploymentTurn, work: Work, response: ApiResponse | null): Work | null {
  const [step, ...rest] = work.steps;
  const next: Work = { ...work, steps: rest };
  switch (step!.kind) {
    case "pausedCondition":
    case "deploymentRevision":
    case "status":
    case "rolloutStatus":
    case "created":
      return hasFailed(response) ? null : withDeployment(next, response);
    // "Update the collisionCount for the Deployment and let it requeue by returning the original error."
    case "collided":
    case "createFailed":
      return { ...next, steps: [{ kind: "fail", error: step!.error }] };
    case "revision":
      if (hasFailed(response)) return null;
      // Upstream makes this write while checking whether the Deployment was scaled (isScalingEvent). The rest of the
      // sync still uses the ReplicaSet as it was read, so it writes the set again and gets a conflict. A Deployment
      // that is paused or being deleted has no such check.
      if (step!.isFirst && work.deployment.spec.paused !== true && !isDeleting(work.deployment))
        return { ...next, steps: [{ kind: "revision", isFirst: false }, ...rest] };
      return withSet(next, response);
    case "scale":
      return hasFailed(response) ? null : withScaled(next, response);
    case "scaleOld":
      return hasFailed(response) ? scaleDownFailed(turn, next) : withScaled(next, response);
    case "deleteSet":
      return hasFailed(response) && !isNotFound(response) ? null : next;
    case "create":
      return answerCreate(turn, next, response);
    case "decide":
    case "roll":
    case "recreate":
    case "cleanup":
    case "fail":
      return next;
    default:
      return unreachable(step!);
  }
}

/**
 * Handles a failed scale-down of an old ReplicaSet: skips the other old sets, and continues as if nothing needed
 * scaling. The sync still succeeds, so it is not retried (rolling.go, reconcileOldReplicaSets: `if err != nil { return
 * false, nil }`).
 */
function scaleDownFailed(turn: DeploymentTurn, work: Work): Work {
  turn.note(note.scaleDownFailed);
  const steps = work.steps.filter(({ kind }) => kind !== "scaleOld");
  return { ...work, steps: [...cleanupIfComplete(work), ...steps] };
}

/**
 * Updates a sync's copy of the Deployment from the response to a write, but keeps the resourceVersion that was
 * originally read. The next write of the Deployment in this sync therefore gets a conflict, and the sync is retried.
 */
function withDeployment(work: Work, response: ApiResponse | null): Work {
  const { resourceVersion } = work.deployment.metadata;
  const written = objectOf<Deployment>(response);
  if (written === null || resourceVersion === undefined) return work;
  return { ...work, deployment: withMeta(written, { resourceVersion }) };
}

function withSet(work: Work, response: ApiResponse | null): Work {
  const written = objectOf<ReplicaSet>(response);
  if (written === null) return work;
  const { name } = written.metadata;
  return { ...work, sets: work.sets.map((set) => (set.metadata.name === name ? written : set)) };
}

function withScaled(work: Work, response: ApiResponse | null): Work {
  const written = objectOf<ReplicaSet>(response);
  return written === null ? work : { ...work, scaled: [written, ...work.scaled] };
}

/** Continues after the creation of the new ReplicaSet (deployment/sync.go, getNewReplicaSet). */
function answerCreate(turn: DeploymentTurn, work: Work, response: ApiResponse | null): Work | null {
  const { name } = newSetOf(work.deployment, oldSets(work.sets, null)).metadata;
  if (isAlreadyExists(response)) return setExists(turn, work, name, errorOf(response));
  if (isNamespaceTerminating(response)) return null;
  if (hasFailed(response)) {
    turn.note(note.createFailed);
    return before(work, { kind: "createFailed", name, error: errorOf(response) });
  }
  turn.note(note.setCreated);
  const set = objectOf<ReplicaSet>(response)!;
  return before(withNewSet(work, set), { kind: "created", name: set.metadata.name, isNew: true });
}

/**
 * Handles AlreadyExists from creating the new ReplicaSet. The existing set may be the desired one, which the cache did
 * not show earlier. Otherwise the template hash has collided, and another name is needed.
 */
function setExists(turn: DeploymentTurn, work: Work, name: string, error: string): Work | null {
  const { deployment } = work;
  const set = turn.view<ReplicaSet>("replicasets").byKey(keyFor(deployment.metadata.namespace ?? "", name));
  if (set === null) return null;
  const isOwn = controllerOf(set)?.uid === deployment.metadata.uid;
  if (isOwn && isEqualIgnoringHash(deployment.spec.template, set.spec.template)) {
    turn.note(note.setFound);
    return before(withNewSet(work, set), { kind: "created", name, isNew: false });
  }
  turn.note(note.collision);
  return { ...work, steps: [{ kind: "collided", error }] };
}

function withNewSet(work: Work, set: ReplicaSet): Work {
  const others = work.sets.filter(({ metadata }) => metadata.name !== set.metadata.name);
  return { ...work, sets: [...others, set].sort(compareByCreation) };
}

function before(work: Work, step: DeploymentStep): Work {
  return { ...work, steps: [step, ...work.steps] };
}
