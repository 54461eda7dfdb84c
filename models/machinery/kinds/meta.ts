/**
 * Metadata of the Kubernetes API, with its own names (staging/src/k8s.io/apimachinery/pkg/apis/meta/v1/types.go).
 *
 * Objects are plain JSON, as in a manifest: a field without a value is left out. They are immutable, so they can be
 * shared.
 */

/** RFC 3339 in UTC with whole seconds: `2026-01-01T00:00:00Z`. See `time.ts`. */
export type Time = string;

/** RFC 3339 in UTC with microseconds: `2026-01-01T00:00:00.000000Z`. Leases use it. */
export type MicroTime = string;

export type Uid = string;

/** The store's revision of the object's last write, in decimal. Clients may only compare it for equality. */
export type ResourceVersion = string;

export type StringMap = Readonly<Record<string, string>>;

export interface OwnerReference {
  readonly apiVersion: string;
  readonly kind: string;
  readonly name: string;
  readonly uid: Uid;
  readonly controller?: boolean;
  readonly blockOwnerDeletion?: boolean;
}

export interface ObjectMeta {
  readonly name: string;
  readonly generateName?: string;
  /** The object's namespace. Absent for cluster-scoped objects. */
  readonly namespace?: string;
  readonly uid?: Uid;
  readonly resourceVersion?: ResourceVersion;
  readonly generation?: number;
  readonly creationTimestamp?: Time;
  readonly deletionTimestamp?: Time;
  readonly deletionGracePeriodSeconds?: number;
  readonly labels?: StringMap;
  readonly annotations?: StringMap;
  readonly ownerReferences?: readonly OwnerReference[];
  readonly finalizers?: readonly string[];
  /**
   * The field managers and the fields that they own. Only objects that external clients have created or applied have
   * this field; see `apply/managers.ts`.
   */
  readonly managedFields?: readonly Json[];
}

/** Any object of the API. */
export interface KubeObject {
  readonly apiVersion: string;
  readonly kind: string;
  readonly metadata: ObjectMeta;
}

/**
 * An object whose type declares only the metadata: a custom resource, or any object in code that works on all kinds.
 */
export interface UnstructuredObject extends KubeObject {
  readonly spec?: Json;
  readonly status?: Json;
}

export type Json = null | boolean | number | string | readonly Json[] | { readonly [key: string]: Json };

export interface LabelSelectorRequirement {
  readonly key: string;
  readonly operator: "In" | "NotIn" | "Exists" | "DoesNotExist";
  readonly values?: readonly string[];
}

export interface LabelSelector {
  readonly matchLabels?: StringMap;
  readonly matchExpressions?: readonly LabelSelectorRequirement[];
}

/** A condition of a status. Each kind defines its own types and reasons. */
export interface Condition {
  readonly type: string;
  readonly status: "True" | "False" | "Unknown";
  readonly observedGeneration?: number;
  readonly lastTransitionTime?: Time;
  readonly lastUpdateTime?: Time;
  readonly lastProbeTime?: Time | null;
  readonly lastHeartbeatTime?: Time;
  readonly reason?: string;
  readonly message?: string;
}

/** A number, or a percentage: `3` or `"25%"`. */
export type IntOrString = number | string;

/** A quantity as it was written: `"100m"`, `"1.5Gi"`, or a number. See `quantity.ts`. */
export type Quantity = string | number;

/** Quantities by the name of the resource: `cpu`, `memory`, `pods`, `ephemeral-storage`, `example.com/gpu`. */
export type ResourceList = Readonly<Record<string, Quantity>>;
