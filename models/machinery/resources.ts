import type { ResourceName } from "./api.ts";

/** A resource of the API: its names, and its place in the store. */
export interface ResourceInfo {
  /** The plural, as in a request. For a custom resource, the group follows: `widgets.example.com`. */
  readonly name: ResourceName;
  readonly kind: string;
  /** `v1`, `apps/v1`. */
  readonly apiVersion: string;
  /** Empty for the core group. */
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

const core = (name: string, kind: string, namespaced = true, storage = name, hasStatus = true): ResourceInfo => ({
  name,
  kind,
  apiVersion: "v1",
  group: "",
  namespaced,
  storage,
  hasStatus,
  unconditionalUpdate: true,
});

const grouped = (
  apiVersion: string,
  name: string,
  kind: string,
  { namespaced = true, hasStatus = true, unconditionalUpdate = true, storage = name } = {},
): ResourceInfo => ({
  name,
  kind,
  apiVersion,
  group: apiVersion.slice(0, apiVersion.indexOf("/")),
  namespaced,
  storage,
  hasStatus,
  unconditionalUpdate,
});

/** The built-in resources. The contents of a namespace are listed and deleted in this order. */
export const RESOURCES: readonly ResourceInfo[] = [
  core("namespaces", "Namespace", false),
  core("nodes", "Node", false, "minions"),
  core("pods", "Pod"),
  core("services", "Service", true, "services/specs"),
  core("configmaps", "ConfigMap", true, "configmaps", false),
  core("secrets", "Secret", true, "secrets", false),
  core("persistentvolumes", "PersistentVolume", false),
  core("persistentvolumeclaims", "PersistentVolumeClaim"),
  core("events", "Event", true, "events", false),
  grouped("apps/v1", "replicasets", "ReplicaSet"),
  grouped("apps/v1", "deployments", "Deployment"),
  grouped("apps/v1", "statefulsets", "StatefulSet"),
  grouped("apps/v1", "daemonsets", "DaemonSet"),
  grouped("apps/v1", "controllerrevisions", "ControllerRevision", { hasStatus: false }),
  grouped("batch/v1", "jobs", "Job"),
  grouped("batch/v1", "cronjobs", "CronJob"),
  grouped("discovery.k8s.io/v1", "endpointslices", "EndpointSlice", { hasStatus: false }),
  grouped("coordination.k8s.io/v1", "leases", "Lease", { hasStatus: false, unconditionalUpdate: false }),
  grouped("policy/v1", "poddisruptionbudgets", "PodDisruptionBudget", { unconditionalUpdate: false }),
  grouped("scheduling.k8s.io/v1", "priorityclasses", "PriorityClass", { namespaced: false, hasStatus: false }),
  grouped("storage.k8s.io/v1", "storageclasses", "StorageClass", { namespaced: false, hasStatus: false }),
];

/**
 * Resources that the models know, and that only some clusters use. As with custom resources, a cluster without such
 * objects has no caches, informers or requests for them.
 */
export const OPTIONAL_RESOURCES: readonly ResourceInfo[] = [
  core("resourcequotas", "ResourceQuota"),
  core("limitranges", "LimitRange", true, "limitranges", false),
  grouped("autoscaling/v2", "horizontalpodautoscalers", "HorizontalPodAutoscaler"),
];

/** All resources whose rules the models know. */
export const KNOWN_RESOURCES: readonly ResourceInfo[] = [...RESOURCES, ...OPTIONAL_RESOURCES];

const BY_NAME: ReadonlyMap<string, ResourceInfo> = new Map(
  KNOWN_RESOURCES.map((resource) => [resource.name, resource]),
);
/** The names of the kinds are unique in this table. */
const BY_KIND: ReadonlyMap<string, ResourceInfo> = new Map(
  KNOWN_RESOURCES.map((resource) => [resource.kind, resource]),
);

/** Resources of Kubernetes without namespaces that are not in the table. */
const OF_CLUSTER: readonly ResourceName[] = [
  "customresourcedefinitions.apiextensions.k8s.io",
  "apiservices.apiregistration.k8s.io",
  "mutatingadmissionpolicies.admissionregistration.k8s.io",
  "mutatingadmissionpolicybindings.admissionregistration.k8s.io",
  "mutatingwebhookconfigurations.admissionregistration.k8s.io",
  "validatingadmissionpolicies.admissionregistration.k8s.io",
  "validatingadmissionpolicybindings.admissionregistration.k8s.io",
  "validatingwebhookconfigurations.admissionregistration.k8s.io",
  "ingressclasses.networking.k8s.io",
  "ipaddresses.networking.k8s.io",
  "servicecidrs.networking.k8s.io",
  "clusterroles.rbac.authorization.k8s.io",
  "clusterrolebindings.rbac.authorization.k8s.io",
  "csidrivers.storage.k8s.io",
  "csinodes.storage.k8s.io",
  "volumeattachments.storage.k8s.io",
  "volumeattributesclasses.storage.k8s.io",
];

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
    namespaced: !OF_CLUSTER.includes(name),
    storage: dot < 0 ? name : `${group}/${name.slice(0, dot)}`,
    hasStatus: true,
    unconditionalUpdate: false,
  };
}

/** The API groups without a dot in their names. */
const SHORT_GROUPS: readonly string[] = ["apps", "autoscaling", "batch", "extensions", "policy"];

/**
 * Whether the store has the objects of a group below this name. Below any other name, it has those of a resource of the core
 * group, such as `serviceaccounts`.
 */
export function isGroup(storage: string): boolean {
  return storage.includes(".") || SHORT_GROUPS.includes(storage);
}

/** The resource of a kind. For a custom kind, the plural is guessed as kubectl does: `Policy`, `policies`. */
export function resourceOfKind(apiVersion: string, kind: string): ResourceInfo {
  const known = BY_KIND.get(kind);
  if (known !== undefined && known.apiVersion === apiVersion) return known;
  const { group } = parseApiVersion(apiVersion);
  const plural = pluralOf(kind.toLowerCase());
  return { ...resourceNamed(group === "" ? plural : `${plural}.${group}`), kind, apiVersion };
}

/** `apps/v1` has the group `apps`; that of `v1` is empty (apimachinery schema.ParseGroupVersion). */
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
