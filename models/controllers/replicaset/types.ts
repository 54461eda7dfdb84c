import type { Micros } from "../../kernel/index.ts";
import type { Writes } from "../../machinery/client/consistency.ts";
import type { Expectations } from "../../machinery/client/expectations.ts";
import type { Pod, ReplicaSet, ReplicationController } from "../../machinery/kinds/index.ts";
import type { ControllerTurn, Outcome } from "../controller.ts";
import type { Claim } from "../shared/claim.ts";
import type { StatusWrite } from "../shared/status-write.ts";

/** An object that specifies a number of identical pods: a ReplicaSet or a ReplicationController. */
export type Replicator = ReplicaSet | ReplicationController;

/**
 * The settings of the ReplicaSet controller. Durations are in microseconds. Values in brackets are those of the real
 * controller.
 */
export interface ReplicaSetConfig {
  /** Unmet expectations are forgotten after this time [5 min]. */
  readonly expectationsTimeoutUs: Micros;
  /** The maximum number of pods that one sync creates or deletes [500]. */
  readonly burstReplicas: number;
}

export interface ReplicaSetState {
  readonly expectations: Expectations;
  readonly writes: Writes;
}

/** The snapshot that a ReplicaSet sync works from, taken when the sync begins. */
export interface Sight {
  readonly set: Replicator;
  /**
   * Whether this sync may create and delete pods. That is the case if the ReplicaSet's expectations were met when the
   * sync began: the cache showed its earlier creations and deletions, or the wait for them had expired.
   */
  readonly needsSync: boolean;
  readonly terminating: number;
}

export type ReplicaSetTask =
  | { readonly kind: "claim"; readonly sight: Sight; readonly claim: Claim<Pod> }
  | {
      readonly kind: "create";
      readonly sight: Sight;
      readonly active: readonly Pod[];
      /** The number of pods still to be created, including this one. */
      readonly left: number;
      /**
       * The size of the current slow-start batch of pod creations. `leftInBatch` counts the creations of this batch
       * that are still to be sent, including the current one.
       */
      readonly batch: number;
      readonly leftInBatch: number;
      readonly error: string;
    }
  | {
      readonly kind: "delete";
      readonly sight: Sight;
      readonly active: readonly Pod[];
      /** The pods still to be deleted, including this one. */
      readonly left: readonly Pod[];
      readonly error: string;
    }
  | {
      readonly kind: "status";
      readonly write: StatusWrite<Replicator>;
      readonly error: string;
      /**
       * The wall-clock time at which the next ready pod will have been ready for minReadySeconds, and so may become
       * available. The ReplicaSet is synced again then.
       */
      readonly checkAt: Micros;
    };

export type ReplicaSetTurn = ControllerTurn<ReplicaSetState, ReplicaSetConfig>;
export type ReplicaSetOutcome = Outcome<ReplicaSetTask>;
