import { copyWith } from "../kernel/index.ts";
import type { ResourceName } from "./api.ts";
import type { KubeObject } from "./kinds/index.ts";

/** A resource of the API: its names, and its place in the store. */
export interface ResourceInfo {
  /** The plural, as in a request. For a custom resource, the group follows: `widgets.example.com`. */
  readonly name: ResourceName;
  readonly kind: string;
  /** The API version, such as `v1` or `apps/v1`. */
  readonly apiVersion: string;
  /** The API group, which is empty for the core group. */
  readonly group: string;
  readonly namespaced: boolean;
  /**
   * The store has its objects at `/registry/<storage>/[<namespace>/]<name>` (kubernetes pkg/registry,
   * kubeapiserver/default_storage_factory_builder.go).
   */
  readonly storage: string;
  /** Whether it has the subresource `status`, which alone can write the status. */
  readonly hasStatus: boolean;
  /** Whether an update may leave out the resourceVersion (AllowUnconditionalUpdate). */
  readonly unconditionalUpdate: boolean;
}

const builtIn = (
  apiVersion: string,
  name: string,
  kind: string,
  { namespaced = true, hasStatus = true, unconditionalUpdate = true, storage = name } = {},
): ResourceInfo => ({
  name,
  kind,
  apiVersion,
  group: parseApiVersion(apiVersion).group,
  namespaced,
  storage,
  hasStatus,
  unconditionalUpdate,
});

/** The built-in resources. The contents of a namespace are listed and deleted in this order. */
export const RESOURCES: readonly ResourceInfo[] = [
  builtIn("v1", "namespaces", "Namespace", { namespaced: false }),
  builtIn("v1", "nodes", "Node", { namespaced: false, storage: "minions" }),
  builtIn("v1", "pods", "Pod"),
  builtIn("v1", "services", "Service", { storage: "services/specs" }),
  builtIn("v1", "configmaps", "ConfigMap", { hasStatus: false }),
  builtIn("v1", "secrets", "Secret", { hasStatus: false }),
  builtIn("v1", "persistentvolumes", "PersistentVolume", { namespaced: false }),
  builtIn("v1", "persistentvolumeclaims", "PersistentVolumeClaim"),
  builtIn("v1", "events", "Event", { hasStatus: false }),
  builtIn("apps/v1", "replicasets", "ReplicaSet"),
  builtIn("apps/v1", "deployments", "Deployment"),
  builtIn("apps/v1", "statefulsets", "StatefulSet"),
  builtIn("apps/v1", "daemonsets", "DaemonSet"),
  builtIn("apps/v1", "controllerrevisions", "ControllerRevision", { hasStatus: false }),
  builtIn("batch/v1", "jobs", "Job"),
  builtIn("batch/v1", "cronjobs", "CronJob"),
  builtIn("discovery.k8s.io/v1", "endpointslices", "EndpointSlice", { hasStatus: false }),
  builtIn("coordination.k8s.io/v1", "leases", "Lease", { hasStatus: false, unconditionalUpdate: false }),
  builtIn("policy/v1", "poddisruptionbudgets", "PodDisruptionBudget", { unconditionalUpdate: false }),
  builtIn("scheduling.k8s.io/v1", "priorityclasses", "PriorityClass", { namespaced: false, hasStatus: false }),
  builtIn("storage.k8s.io/v1", "storageclasses", "StorageClass", { namespaced: false, hasStatus: false }),
];

/**
 * Resources that the models know, and that only some clusters use. As with custom resources, a cluster without such
 * objects has no caches, informers or requests for them.
 */
export const OPTIONAL_RESOURCES: readonly ResourceInfo[] = [
  builtIn("v1", "resourcequotas", "ResourceQuota"),
  builtIn("v1", "limitranges", "LimitRange", { hasStatus: false }),
  builtIn("autoscaling/v2", "horizontalpodautoscalers", "HorizontalPodAutoscaler"),
];

/** All resources whose rules the models know. */
export const KNOWN_RESOURCES: readonly ResourceInfo[] = [...RESOURCES, ...OPTIONAL_RESOURCES];

const BY_NAME: ReadonlyMap<string, ResourceInfo> = new Map(
  KNOWN_RESOURCES.map((resource) => [resource.name, resource]),
);
/** The known resources by kind. Kind names are unique among them. */
const BY_KIND: ReadonlyMap<string, ResourceInfo> = new Map(
  KNOWN_RESOURCES.map((resource) => [resource.kind, resource]),
);

/**
 * The kinds that clients can store in addition to the known resources, by API version. Each entry lists the namespaced
 * kinds, then the cluster-scoped ones.
 */
const OTHER_KINDS: Readonly<Record<string, readonly [namespaced: string, ofCluster: string]>> = {
  v1: ["Endpoints PodTemplate ReplicationController ServiceAccount", ""],
  "apiregistration.k8s.io/v1": ["", "APIService"],
  "certificates.k8s.io/v1": ["", "CertificateSigningRequest"],
  "networking.k8s.io/v1": ["Ingress NetworkPolicy", "IngressClass IPAddress ServiceCIDR"],
  "rbac.authorization.k8s.io/v1": ["RoleBinding Role", "ClusterRoleBinding ClusterRole"],
  "storage.k8s.io/v1": ["CSIStorageCapacity", "CSIDriver CSINode VolumeAttachment VolumeAttributesClass"],
  "admissionregistration.k8s.io/v1": [
    "",
    "MutatingAdmissionPolicy MutatingAdmissionPolicyBinding MutatingWebhookConfiguration " +
      "ValidatingAdmissionPolicy ValidatingAdmissionPolicyBinding ValidatingWebhookConfiguration",
  ],
  "apiextensions.k8s.io/v1": ["", "CustomResourceDefinition"],
  "node.k8s.io/v1": ["", "RuntimeClass"],
  "resource.k8s.io/v1": ["ResourceClaim ResourceClaimTemplate", "DeviceClass ResourceSlice"],
  "flowcontrol.apiserver.k8s.io/v1": ["", "FlowSchema PriorityLevelConfiguration"],
};

/** The names of a resource, and its scope: what discovery tells a client. */
export type ResourceNames = Pick<ResourceInfo, "name" | "kind" | "apiVersion" | "group" | "namespaced">;

/** The resource of a kind whose plural is regular. */
export function regularResource(apiVersion: string, kind: string, namespaced: boolean): ResourceNames {
  const { group } = parseApiVersion(apiVersion);
  const plural = pluralOf(kind.toLowerCase());
  return { name: group === "" ? plural : `${plural}.${group}`, kind, apiVersion, group, namespaced };
}

const OTHER_RESOURCES: readonly ResourceNames[] = Object.entries(OTHER_KINDS).flatMap(([apiVersion, lists]) =>
  lists.flatMap((kinds, at) =>
    kinds === "" ? [] : kinds.split(" ").map((kind) => regularResource(apiVersion, kind, at === 0)),
  ),
);

/** All resources of Kubernetes whose objects are stored. */
export const STORED_RESOURCES: readonly ResourceNames[] = [...KNOWN_RESOURCES, ...OTHER_RESOURCES];

/** The resource with the definitions of custom resources. */
export const DEFINITIONS: ResourceName = "customresourcedefinitions.apiextensions.k8s.io";

/**
 * The names of the cluster-scoped built-in resources that clients can store although the models have no rules for them
 * (those outside `KNOWN_RESOURCES`).
 */
const OF_CLUSTER: ReadonlySet<ResourceName> = new Set(
  OTHER_RESOURCES.filter(({ namespaced }) => !namespaced).map(({ name }) => name),
);

/**
 * The resource with this name. A name that is not in the table is that of a custom resource, which has namespaces and a
 * status.
 */
export function resourceNamed(name: ResourceName): ResourceInfo {
  const known = BY_NAME.get(name);
  if (known !== undefined) return known;
  const dot = name.indexOf(".");
  const group = dot < 0 ? "" : name.slice(dot + 1);
  return {
    name,
    kind: "",
    apiVersion: "",
    group,
    namespaced: !OF_CLUSTER.has(name),
    storage: dot < 0 ? name : `${group}/${name.slice(0, dot)}`,
    hasStatus: true,
    unconditionalUpdate: false,
  };
}

/** The API groups without a dot in their names. */
const SHORT_GROUPS: readonly string[] = ["apps", "autoscaling", "batch", "extensions", "policy"];

/**
 * Whether a segment of a store key names an API group. Any other segment names a resource of the core group, such as
 * `serviceaccounts`.
 */
export function isGroup(storage: string): boolean {
  return storage.includes(".") || SHORT_GROUPS.includes(storage);
}

/** The resource of a kind. For a custom kind, the plural is guessed as kubectl does: `Policy`, `policies`. */
export function resourceOfKind(apiVersion: string, kind: string): ResourceInfo {
  const known = BY_KIND.get(kind);
  if (known !== undefined && known.apiVersion === apiVersion) return known;
  return copyWith(resourceNamed(regularResource(apiVersion, kind, true).name), { kind, apiVersion });
}

/**
 * Returns the resource name of an object. If `others` contains the object's CustomResourceDefinition, the plural is
 * taken from it, because it may be irregular.
 */
export function resourceAmong({ apiVersion, kind }: KubeObject, others: readonly KubeObject[]): ResourceName {
  const { name: guess, group } = resourceOfKind(apiVersion, kind);
  if (!group.includes(".")) return guess;
  const defined: ResourceName[] = [];
  for (const other of others) {
    if (other.kind !== "CustomResourceDefinition") continue;
    const { spec } = other as {
      readonly spec?: { readonly group?: string; readonly names?: { readonly kind?: string } };
    };
    if (spec?.group === group && spec.names?.kind === kind) defined.push(other.metadata.name);
  }
  return defined.includes(guess) ? guess : (defined[0] ?? guess);
}

/**
 * Splits an API version into group and version. `apps/v1` has the group `apps`, and `v1` has the empty group
 * (apimachinery schema.ParseGroupVersion).
 */
export function parseApiVersion(apiVersion: string): { readonly group: string; readonly version: string } {
  const slash = apiVersion.indexOf("/");
  return { group: apiVersion.slice(0, Math.max(0, slash)), version: apiVersion.slice(slash + 1) };
}

/** Guesses the plural of a kind (apimachinery meta.UnsafeGuessKindToResource). */
function pluralOf(singular: string): string {
  if (singular.endsWith("endpoints")) return singular;
  if (singular.endsWith("s")) return `${singular}es`;
  if (singular.endsWith("y")) return `${singular.slice(0, -1)}ies`;
  return `${singular}s`;
}
