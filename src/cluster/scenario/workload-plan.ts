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
  /** How long its pods stay on a node that is not ready or unreachable. */
  readonly tolerationSeconds: number;
  /** For Deployments, ReplicaSets, StatefulSets and DaemonSets. */
  readonly minReadySeconds: number;
  readonly readinessProbe: boolean;
  readonly livenessProbe: boolean;
  readonly surge: number | string;
  readonly unavailable: number | string;
  readonly recreate: boolean;
  readonly parallel: boolean;
  /** The disruption budget for its pods, if it has one. */
  readonly budget: { readonly minAvailable: number } | { readonly maxUnavailable: number } | null;
  /** Whether it has a service. */
  readonly service: boolean;
  /** For StatefulSets: the binding mode of the claims of its pods. */
  readonly claims: "none" | "Immediate" | "WaitForFirstConsumer";
  /** The manifest of a user's own workload. The other fields only describe it. */
  readonly given?: ManifestSpec;
}
