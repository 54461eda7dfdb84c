import { type Arbitrary, fc } from "../../../../engine/harness/suite/fast-check.ts";
import type { ClusterOperation } from "../../../cluster/scenario/operations.ts";
import type { ClusterSpec, ManifestSpec } from "../../../cluster/scenario/schema.ts";
import type { WorkloadKind, WorkloadPatch, WorkloadPlan } from "../../../cluster/scenario/workload-plan.ts";
import type { ClusterEpisode, ClusterEpisodeContext } from "../episode.ts";

/** The run for which a feature is generated. Its cluster does not contain the workloads' objects yet. */
export interface FeatureContext extends ClusterEpisodeContext {
  readonly system: ClusterSpec;
}

/** The objects, settings, operations and faults that a feature adds to its run. */
export interface ClusterPart extends Partial<ClusterEpisode> {
  /** Objects that are created before the workloads. Objects of the same kind, namespace and name are merged. */
  readonly objects?: readonly ManifestSpec[];
  /** A part of the scenario's `system`, such as `config`, `images` or `nodeOverrides`; see `overlay`. */
  readonly system?: Readonly<Record<string, unknown>>;
}

/** An operation without its time and session. */
export type Command<One = ClusterOperation> = One extends unknown ? Omit<One, "atMs" | "session"> : never;

interface FeatureOptions {
  /**
   * How often runs enable the feature, relative to other features. Defaults to 1. Use less for a feature that blocks
   * pods, because that hides the effects of other features.
   */
  readonly weight?: number;
  /**
   * The feature's exclusion groups. Features that share a group conflict, so a workload or a cluster has at most one
   * feature of each group.
   */
  readonly groups?: readonly string[];
}

/** A feature of a workload or of its pods. In a run that enables the feature, most workloads get it. */
export interface WorkloadFeature extends FeatureOptions {
  /** The kinds of workload that can have the feature. */
  readonly kinds: readonly WorkloadKind[];
  /** Generates the feature's changes for one workload. Returns null if this workload cannot have the feature. */
  forWorkload(plan: WorkloadPlan, context: FeatureContext): Arbitrary<WorkloadPatch & ClusterPart> | null;
}

/**
 * A feature of a whole cluster: settings, nodes, other objects, or operations. Its context contains the final workload
 * plans.
 */
export interface ClusterFeature extends FeatureOptions {
  /** Generates the feature's additions to a run. Returns null if this run cannot have the feature. */
  forCluster(context: FeatureContext): Arbitrary<ClusterPart> | null;
}

export type Feature = WorkloadFeature | ClusterFeature;

/** Features by name. The order of the entries determines the order of the random draws. */
export type FeatureTable = Readonly<Record<string, Feature>>;

/** The kinds of workload whose pods keep running. */
export const SERVING_KINDS = ["Deployment", "ReplicaSet", "StatefulSet", "DaemonSet"] as const;

/**
 * Wraps settings, keyed by controller name, as `{ config: { controllers } }`, so that they can be merged into a
 * scenario's `system`.
 */
export function controllerSettings(controllers: Readonly<Record<string, object>>) {
  return { config: { controllers } };
}

/** Generates a patch that sets one field of a workload, of its Job, of its pods or of their main container. */
export function setting(part: "spec" | "job" | "pod" | "container", field: string, ...values: readonly unknown[]) {
  return fc.constantFrom(...values).map((value): WorkloadPatch => ({ [part]: { [field]: value } }));
}

/** Merges what several generators add to a run. All parts that have `system` settings must have the same ones. */
export function joinParts(parts: readonly (ClusterPart | null)[]) {
  const system = parts.find((part) => part?.system !== undefined)?.system;
  return {
    objects: parts.flatMap((part) => part?.objects ?? []),
    faults: parts.flatMap((part) => part?.faults ?? []),
    workload: parts.flatMap((part) => part?.workload ?? []),
    ...(system && { system }),
  };
}

/** Generates all these parts, merged by {@link joinParts}. */
export function joined(parts: readonly Arbitrary<ClusterPart | null>[]) {
  return fc.tuple(...parts).map(joinParts);
}
