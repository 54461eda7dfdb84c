import type { Arbitrary } from "../../../../../engine/harness/fast-check.ts";
import type { WorkloadPatch } from "../../../../cluster/scenario/workload-plan.ts";
import type { ClusterPart, FeatureContext } from "../feature.ts";

/** The pods for which a placement is drawn, and what they can refer to. */
export interface PlacementSubject {
  /** Their label `app`. */
  readonly app: string;
  /** The labels `app` of all pods of the run, theirs included. */
  readonly apps: readonly string[];
  readonly nodes: readonly string[];
}

/** Fields of a pod that the scheduler reads. Both workloads and pods without an owner can have them. */
export interface Placement {
  /** Whether it often leaves pods without a node. */
  readonly blocks: boolean;
  /** As the groups of a feature. */
  readonly groups?: readonly string[];
  draw(subject: PlacementSubject): Arbitrary<WorkloadPatch>;
  /** The objects and nodes that the fields refer to. */
  needs?(context: FeatureContext): ClusterPart;
}

export type PlacementTable = Readonly<Record<string, Placement>>;

export const REQUIRED = "requiredDuringSchedulingIgnoredDuringExecution";
export const PREFERRED = "preferredDuringSchedulingIgnoredDuringExecution";
