import type { ApiRequest } from "../../machinery/api.ts";
import type { Deployment, ReplicaSet } from "../../machinery/kinds/index.ts";
import type { ControllerTurn, NO_SETTINGS, Outcome } from "../controller.ts";
import type { Claim } from "../shared/claim.ts";

/**
 * A step of a Deployment sync. A step makes at most one request, or replaces itself with other steps.
 *
 * The kinds are `pausedCondition`, `revision` (update the revision annotation of the new set), `deploymentRevision`,
 * `decide` (choose between status, scaling and rollout), `roll`, `recreate`, `create` (create the new set), `created`
 * (report its creation), `collided` (count a hash collision), `scale`, `scaleOld` (scale an old set in a rolling
 * update, where an error does not end the sync), `cleanup` (trim the history), `deleteSet`, `status`, `rolloutStatus`
 * and `fail`.
 */
export type DeploymentStep =
  | { readonly kind: "pausedCondition" }
  | { readonly kind: "revision"; readonly isFirst: boolean }
  | { readonly kind: "deploymentRevision" }
  | { readonly kind: "decide" }
  | { readonly kind: "roll" }
  | { readonly kind: "recreate" }
  | { readonly kind: "create" }
  | { readonly kind: "created"; readonly name: string; readonly isNew: boolean }
  | { readonly kind: "collided"; readonly error: string }
  | { readonly kind: "createFailed"; readonly name: string; readonly error: string }
  | { readonly kind: "scale"; readonly name: string; readonly size: number }
  | { readonly kind: "scaleOld"; readonly name: string; readonly size: number }
  | { readonly kind: "cleanup" }
  | { readonly kind: "deleteSet"; readonly name: string }
  | { readonly kind: "status" }
  | { readonly kind: "rolloutStatus" }
  | { readonly kind: "fail"; readonly error: string };

/** The working state of a Deployment sync: the Deployment, its ReplicaSets, and the steps that are left. */
export interface Work {
  /** The Deployment, as this sync last read or wrote it. */
  readonly deployment: Deployment;
  /** The Deployment's ReplicaSets, oldest first, as this sync last read or wrote them. */
  readonly sets: readonly ReplicaSet[];
  /**
   * The ReplicaSets that this sync has scaled, latest first. The status is still computed from their earlier sizes in
   * `sets`, because upstream's scaleReplicaSet works on a copy (deployment/sync.go).
   */
  readonly scaled: readonly ReplicaSet[];
  /** With the strategy Recreate: the ReplicaSets that had unfinished pods before the sync's first update. */
  readonly running: readonly ReplicaSet[];
  /** The steps that are left, the next one first. */
  readonly steps: readonly DeploymentStep[];
}

/**
 * The request that a Deployment sync is waiting for: one that adopts or releases a ReplicaSet (`claim`), or that of its
 * current step.
 */
export type DeploymentTask =
  | { readonly kind: "claim"; readonly deployment: Deployment; readonly claim: Claim<ReplicaSet> }
  | { readonly kind: "step"; readonly work: Work };

export type StepResult =
  | { readonly kind: "request"; readonly request: ApiRequest; readonly work: Work }
  | { readonly kind: "go"; readonly work: Work }
  | { readonly kind: "end"; readonly outcome: Outcome<never> };

export type DeploymentConfig = typeof NO_SETTINGS;
export type DeploymentTurn = ControllerTurn<null, DeploymentConfig>;
export type DeploymentOutcome = Outcome<DeploymentTask>;
