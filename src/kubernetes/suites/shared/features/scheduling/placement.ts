import type { Arbitrary } from "../../../../../engine/harness/suite/fast-check.ts";
import type { WorkloadPatch } from "../../../../cluster/scenario/workload-plan.ts";
import type { ClusterPart, FeatureContext } from "../feature.ts";

/** The pods for which placement fields are generated, and the pods and nodes that those fields can refer to. */
export interface PlacementSubject {
  /** The value of the pods' `app` label. */
  readonly app: string;
  /** The values of the `app` label of all pods in the run, including these pods. */
  readonly apps: readonly string[];
  readonly nodes: readonly string[];
}

/** Fields of a pod that the scheduler reads. Both workloads and pods without an owner can have them. */
export interface Placement {
  /** Whether the placement often leaves pods unschedulable. */
  readonly blocks: boolean;
  /**
   * The names of groups of mutually exclusive scheduling constraints. A pod never gets two constraints that share a
   * group.
   */
  readonly groups?: readonly string[];
  draw(subject: PlacementSubject): Arbitrary<WorkloadPatch>;
  /**
   * Returns the objects and node settings that must be added to the run because the generated pod fields refer to them.
   */
  needs?(context: FeatureContext): ClusterPart;
}

export type PlacementTable = Readonly<Record<string, Placement>>;

export const REQUIRED = "requiredDuringSchedulingIgnoredDuringExecution";
export const PREFERRED = "preferredDuringSchedulingIgnoredDuringExecution";
