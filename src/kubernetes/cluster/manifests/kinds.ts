import { KNOWN_RESOURCES, parseApiVersion } from "../../../../models/machinery/resources.ts";

/** The Kubernetes version whose behaviour the models implement. */
export const KUBERNETES_VERSION = "v1.36.3";

/** The built-in Kubernetes kinds that the models do not know, by API version. They are accepted as plain objects. */
const OTHERS: Readonly<Record<string, readonly string[]>> = {
  v1: ["Binding", "ComponentStatus", "Endpoints", "PodTemplate", "ReplicationController", "ServiceAccount"],
  "apps/v1": [],
  "batch/v1": [],
  "autoscaling/v1": ["HorizontalPodAutoscaler", "Scale"],
  "autoscaling/v2": [],
  "networking.k8s.io/v1": ["Ingress", "IngressClass", "NetworkPolicy", "IPAddress", "ServiceCIDR"],
  "rbac.authorization.k8s.io/v1": ["ClusterRole", "ClusterRoleBinding", "Role", "RoleBinding"],
  "policy/v1": ["Eviction"],
  "storage.k8s.io/v1": ["CSIDriver", "CSINode", "CSIStorageCapacity", "VolumeAttachment", "VolumeAttributesClass"],
  "discovery.k8s.io/v1": [],
  "coordination.k8s.io/v1": [],
  "scheduling.k8s.io/v1": [],
  "apiextensions.k8s.io/v1": ["CustomResourceDefinition"],
  "apiregistration.k8s.io/v1": ["APIService"],
  "admissionregistration.k8s.io/v1": [
    "MutatingAdmissionPolicy",
    "MutatingAdmissionPolicyBinding",
    "MutatingWebhookConfiguration",
    "ValidatingAdmissionPolicy",
    "ValidatingAdmissionPolicyBinding",
    "ValidatingWebhookConfiguration",
  ],
};

/** API groups that Kubernetes has removed. */
const GONE = ["extensions"];

/** kubectl's message for a kind that no API server has, or null. Groups outside Kubernetes may have any kind. */
export function unknownKindError(apiVersion: string, kind: string): string | null {
  if (KNOWN_RESOURCES.some((resource) => resource.apiVersion === apiVersion && resource.kind === kind)) return null;
  const { group } = parseApiVersion(apiVersion);
  const known = OTHERS[apiVersion];
  if (known?.includes(kind)) return null;
  const isOurs =
    known !== undefined ||
    GONE.includes(group) ||
    KNOWN_RESOURCES.some((resource) => resource.group === group && resource.kind === kind);
  if (!isOurs) return null;
  const served = KNOWN_RESOURCES.find((resource) => resource.kind === kind)?.apiVersion;
  const hint = served === undefined ? "" : ` (it is served as ${served})`;
  return `no matches for kind "${kind}" in version "${apiVersion}"${hint}`;
}
