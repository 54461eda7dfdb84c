/**
 * Additional checks of the metadata in a client's update. Upstream applies them to every update, but the cluster's own
 * components cannot violate them.
 */
import type { KubeObject } from "../../machinery/kinds/index.ts";
import { type Errors, invalidAll } from "./fields.ts";
import type { NameCheck } from "./meta.ts";
import { asPrefix } from "./names.ts";

/** The kinds whose update is also checked as a new object is (`ValidateUpdate` of the strategies in pkg/registry). */
const CHECKED_AS_NEW: ReadonlySet<string> = new Set(
  [
    "ConfigMap Endpoints LimitRange Namespace Node PersistentVolume PersistentVolumeClaim Pod Secret ServiceAccount",
    "APIService CertificateSigningRequest EndpointSlice FlowSchema Job PriorityLevelConfiguration RuntimeClass",
    "ClusterRole ClusterRoleBinding Role RoleBinding IngressClass IPAddress",
    "CSINode CSIStorageCapacity StorageClass VolumeAttachment VolumeAttributesClass",
    "DeviceClass ResourceClaim ResourceClaimTemplate",
    "MutatingAdmissionPolicy MutatingAdmissionPolicyBinding MutatingWebhookConfiguration",
    "ValidatingAdmissionPolicy ValidatingAdmissionPolicyBinding ValidatingWebhookConfiguration",
  ].flatMap((line) => line.split(" ")),
);

/**
 * Checks that `generateName` is still a valid name prefix in an update, for the kinds whose updates are validated like
 * new objects.
 */
export function validateKeptPrefix(
  { kind, metadata: { generateName } }: KubeObject,
  subresource: string,
  name: NameCheck,
  errors: Errors,
): void {
  const isChecked = subresource === "" ? CHECKED_AS_NEW.has(kind) : kind === "CertificateSigningRequest";
  if (generateName && isChecked)
    invalidAll(errors, "metadata.generateName", generateName, name(asPrefix(generateName)));
}
