import type { Micros } from "../../kernel/index.ts";
import type { Writes } from "../../machinery/client/consistency.ts";
import type {
  ControllerRevision,
  PersistentVolumeClaim,
  Pod,
  StatefulSet,
  StatefulSetStatus,
} from "../../machinery/kinds/index.ts";
import type { ControllerTurn, Outcome } from "../controller.ts";
import type { Claim } from "../shared/claim.ts";

export interface StatefulSetConfig {
  /**
   * Whether a rolling update under OrderedReady replaces a pod of an old revision that is not ready [false]. The real
   * controller waits for such a pod indefinitely: kubernetes#67250, "Forced rollback" in its documentation, still open
   * at 1.36.
   */
  readonly replacesBrokenPods: boolean;
  /** The feature gate MaxUnavailableStatefulSet [false]. Without it, an update replaces one pod at a time. */
  readonly allowsMaxUnavailable: boolean;
}

export interface StatefulSetState {
  readonly writes: Writes;
}

/** One part of a StatefulSet's sync, which concerns one pod. It makes at most one request. */
export type Action =
  /** These two stand for the actions that create a missing pod, and for those that correct an existing one. */
  | { readonly kind: "addReplica" | "repairReplica"; readonly pod: Pod }
  /** Creates the claim if it is missing, or updates its owners if they are wrong. */
  | { readonly kind: "createClaim" | "updateClaim"; readonly pod: Pod; readonly claim: PersistentVolumeClaim }
  | { readonly kind: "createPod" | "updatePod"; readonly pod: Pod }
  | { readonly kind: "deletePod"; readonly pod: Pod; readonly why: "terminal" | "broken" | "condemned" | "update" };

/** The objects that a StatefulSet sync works from, once its current and update revisions are known. */
export interface Sight {
  readonly set: StatefulSet;
  readonly pods: readonly Pod[];
  readonly revisions: readonly ControllerRevision[];
  readonly current: ControllerRevision;
  readonly update: ControllerRevision;
  readonly collisionCount: number;
}

/**
 * The objects of a StatefulSet sync, plus the wall-clock time at which the available pods were counted for the status.
 */
export type CountedSight = Sight & { readonly countedAt: Micros };

export type StatefulSetTask =
  | { readonly kind: "claimRevisions"; readonly set: StatefulSet; readonly claim: Claim<ControllerRevision> }
  | { readonly kind: "claimPods"; readonly set: StatefulSet; readonly claim: Claim<Pod> }
  | {
      /** The update revision is being created or renumbered, or an existing one of its name is being read. */
      readonly kind: "revision";
      readonly step: "create" | "renumber" | "read";
      readonly set: StatefulSet;
      readonly pods: readonly Pod[];
      readonly revisions: readonly ControllerRevision[];
      readonly revision: ControllerRevision;
      readonly collisionCount: number;
    }
  | {
      readonly kind: "act";
      readonly sight: CountedSight;
      /** The actions that remain. The request for the first one is in flight. */
      readonly actions: readonly Action[];
      /** The status to write. It expects that the remaining actions succeed. */
      readonly status: StatefulSetStatus;
      /** The actions that have succeeded, if any. */
      readonly done?: readonly Action[];
      /** The first error, if an action has failed. */
      readonly error?: string;
    }
  | {
      readonly kind: "status";
      readonly sight: CountedSight;
      readonly error: string;
      readonly status: StatefulSetStatus;
    }
  | {
      readonly kind: "truncate";
      readonly sight: CountedSight;
      readonly left: readonly ControllerRevision[];
      readonly status: StatefulSetStatus;
      readonly error: string;
    };

export type StatefulSetTurn = ControllerTurn<StatefulSetState, StatefulSetConfig>;
export type StatefulSetOutcome = Outcome<StatefulSetTask>;
