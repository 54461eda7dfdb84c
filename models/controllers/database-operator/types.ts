import type { KubeObject, PersistentVolumeClaim } from "../../machinery/kinds/index.ts";
import type { ControllerTurn, Outcome } from "../controller.ts";

export const DATABASES = "databases.example.com";

/** example.com/v1: a database with several instances, each with a pod and a claim. */
export interface Database extends KubeObject {
  readonly kind: "Database";
  readonly spec: {
    readonly replicas: number;
    readonly image: string;
    /** The size of each claim. It can only grow. */
    readonly storage: string;
  };
  readonly status?: DatabaseStatus;
}

export interface DatabaseStatus {
  readonly observedGeneration: number;
  readonly readyReplicas: number;
  /** The storage size that all instances are running with, or an empty string if they differ. */
  readonly storage: string;
}

export type Claim = PersistentVolumeClaim;

export type InstanceResource = "pods" | "persistentvolumeclaims";

/** The request that a Database sync is waiting for, with the data needed to continue. */
export type DatabaseTask =
  | { readonly step: "write" }
  | { readonly step: "create"; readonly resource: InstanceResource; readonly key: string }
  /**
   * Waits for the write that enlarges the PersistentVolumeClaim of the database instance `ordinal`. The instance's pod
   * is restarted next.
   */
  | { readonly step: "grown"; readonly ordinal: number }
  /** Reads the live Database before deleting a claim, to confirm that the claim is no longer needed. */
  | { readonly step: "confirm"; readonly claim: Claim; readonly ordinal: number }
  /** Reads a Database that the cache lacks, to confirm that it is gone before its claim is deleted. */
  | { readonly step: "confirmGone"; readonly claim: Claim }
  /**
   * Lists the claims of a deleted Database from the API, to confirm that none is left, as the cache suggests. The
   * Database's finalizer is removed only then.
   */
  | { readonly step: "confirmEmpty"; readonly database: Database };

export type DatabaseTurn = ControllerTurn<null, Readonly<Record<string, never>>>;
export type DatabaseOutcome = Outcome<DatabaseTask>;
