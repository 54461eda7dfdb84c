import type { ManifestSpec } from "./schema.ts";

/** The kinds of generated workloads. */
export const WORKLOAD_KINDS = ["Deployment", "ReplicaSet", "StatefulSet", "DaemonSet", "Job", "CronJob"] as const;

export type WorkloadKind = (typeof WORKLOAD_KINDS)[number];

/** The parameters of a generated workload. */
export interface WorkloadPlan {
  readonly kind: WorkloadKind;
  readonly name: string;
  readonly namespace: string;
  readonly replicas: number;
  readonly image: string;
  readonly graceSeconds: number;
  /** How long the workload's pods stay on a node that is not ready or unreachable. */
  readonly tolerationSeconds: number;
  /**
   * The `spec.minReadySeconds` of the generated workload. Applies only to Deployments, ReplicaSets, StatefulSets and
   * DaemonSets.
   */
  readonly minReadySeconds: number;
  readonly readinessProbe: boolean;
  readonly livenessProbe: boolean;
  readonly surge: number | string;
  readonly unavailable: number | string;
  readonly recreate: boolean;
  readonly parallel: boolean;
  /** The disruption budget for the workload's pods, or null if it has none. */
  readonly budget: { readonly minAvailable: number } | { readonly maxUnavailable: number } | null;
  /** Whether the workload has a Service. */
  readonly service: boolean;
  /** For StatefulSets: the binding mode of the claims of its pods. */
  readonly claims: "none" | "Immediate" | "WaitForFirstConsumer";
  /** The manifest, if the workload comes from the user. The other fields then only describe that manifest. */
  readonly given?: ManifestSpec;
  /**
   * The patches to merge into the workload's manifests, in order. They come from the optional variations (features)
   * that the run has drawn for this workload, such as probes or affinities.
   */
  readonly patches?: readonly WorkloadPatch[];
}

/**
 * A patch of a workload's manifests. Each field is merged into the corresponding part of a manifest; a `null` value
 * removes a field.
 */
export interface WorkloadPatch {
  readonly metadata?: ManifestSpec;
  readonly spec?: ManifestSpec;
  /** The fields to merge into the spec of a Job, or into that of a CronJob's Job template. */
  readonly job?: ManifestSpec;
  readonly podMetadata?: ManifestSpec;
  readonly pod?: ManifestSpec;
  /** The fields to merge into the container named `main` in the workload's pod template. */
  readonly container?: ManifestSpec;
  /** Whether the volumes of the workload's claims are CSI disks. */
  readonly csi?: boolean;
}

/**
 * Describes an existing workload manifest as a `WorkloadPlan`, so that generated operations can target it. The kind,
 * name, namespace and replicas come from the manifest, and the other fields get defaults.
 */
export function planOfManifest(given: ManifestSpec): WorkloadPlan {
  const { name, namespace = "default" } = given["metadata"] as { readonly name: string; readonly namespace?: string };
  const { replicas } = given["spec"] as { readonly replicas?: number };
  return { ...PLAN_DEFAULTS, kind: given["kind"] as WorkloadKind, name, namespace, replicas: replicas ?? 1, given };
}

const PLAN_DEFAULTS = {
  image: "",
  graceSeconds: 30,
  tolerationSeconds: 300,
  minReadySeconds: 0,
  readinessProbe: false,
  livenessProbe: false,
  surge: "25%",
  unavailable: "25%",
  recreate: false,
  parallel: false,
  budget: null,
  service: false,
  claims: "none",
} as const;
