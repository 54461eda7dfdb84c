import type { Arbitrary } from "../../../../engine/harness/fast-check.ts";
import type { ClusterSpec, ManifestSpec } from "../../../cluster/scenario/schema.ts";
import type { WorkloadKind, WorkloadPatch, WorkloadPlan } from "../../../cluster/scenario/workload-plan.ts";
import type { ClusterEpisode, ClusterEpisodeContext } from "../episode.ts";

/** The run for which a feature is drawn. Its cluster has no objects of workloads yet. */
export interface FeatureContext extends ClusterEpisodeContext {
  readonly system: ClusterSpec;
}

/** The additions of a feature to its run. */
export interface ClusterPart extends Partial<ClusterEpisode> {
  /** Created before the workloads. Objects of the same kind, namespace and name are merged. */
  readonly objects?: readonly ManifestSpec[];
  /** A part of the scenario's `system`, such as `config`, `images` or `nodeOverrides`; see `overlay`. */
  readonly system?: Readonly<Record<string, unknown>>;
}

interface FeatureOptions {
  /** How often runs turn it on, relative to others; default 1. Less for one that blocks pods, and so hides the rest. */
  readonly weight?: number;
  /** Features that share a group contradict each other. A workload, or a cluster, has at most one of each group. */
  readonly groups?: readonly string[];
}

/** A feature of a workload or of its pods. In a run that has it turned on, most workloads get it. */
export interface WorkloadFeature extends FeatureOptions {
  /** The kinds of workload that can have it. */
  readonly kinds: readonly WorkloadKind[];
  /** Returns null if this workload cannot have it. */
  forWorkload(plan: WorkloadPlan, context: FeatureContext): Arbitrary<WorkloadPatch & ClusterPart> | null;
}

/** A feature of a whole cluster: settings, nodes, other objects, or operations. Its context has the finished plans. */
export interface ClusterFeature extends FeatureOptions {
  /** Returns null if this run cannot have it. */
  forCluster(context: FeatureContext): Arbitrary<ClusterPart> | null;
}

export type Feature = WorkloadFeature | ClusterFeature;

/** Features by name. Their order decides the random draws. */
export type FeatureTable = Readonly<Record<string, Feature>>;

/** The kinds of workload whose pods keep running. */
export const SERVING_KINDS = ["Deployment", "ReplicaSet", "StatefulSet", "DaemonSet"] as const;

/** Settings of controllers, by their names, as a part of a system. */
export function controllerSettings(controllers: Readonly<Record<string, object>>) {
  return { config: { controllers } };
}
