/** The kinds that the API server validates and stores, but that no simulated component acts on. */

import type { ResourceName } from "../../machinery/api.ts";
import { resourceOfKind } from "../../machinery/resources.ts";
import type { KindRules } from "./base.ts";
import { CSI_DRIVER, CSI_NODE, CSI_STORAGE_CAPACITY, VOLUME_ATTACHMENT, VOLUME_ATTRIBUTES_CLASS } from "./csi.ts";
import { DEVICE_CLASS, RESOURCE_CLAIM, RESOURCE_CLAIM_TEMPLATE } from "./devices/claims.ts";
import { RESOURCE_SLICE } from "./devices/slices.ts";
import { ENDPOINTS } from "./endpoints.ts";
import { FLOW_SCHEMA, PRIORITY_LEVEL } from "./flow-control.ts";
import { INGRESS_CLASS, IP_ADDRESS, NETWORK_POLICY, SERVICE_CIDR } from "./networking.ts";
import { POD_TEMPLATE, RUNTIME_CLASS } from "./small-kinds.ts";

/**
 * The defaulting and validation rules of the kinds that the API server only stores, by API group and kind. All these
 * groups have the version v1.
 */
const GROUPS: Readonly<Record<string, Readonly<Record<string, KindRules>>>> = {
  "": { Endpoints: ENDPOINTS, PodTemplate: POD_TEMPLATE as unknown as KindRules },
  "flowcontrol.apiserver.k8s.io": { FlowSchema: FLOW_SCHEMA, PriorityLevelConfiguration: PRIORITY_LEVEL },
  "networking.k8s.io": {
    IngressClass: INGRESS_CLASS,
    IPAddress: IP_ADDRESS,
    NetworkPolicy: NETWORK_POLICY,
    ServiceCIDR: SERVICE_CIDR,
  },
  "node.k8s.io": { RuntimeClass: RUNTIME_CLASS },
  "resource.k8s.io": {
    DeviceClass: DEVICE_CLASS,
    ResourceClaim: RESOURCE_CLAIM,
    ResourceClaimTemplate: RESOURCE_CLAIM_TEMPLATE,
    ResourceSlice: RESOURCE_SLICE,
  },
  "storage.k8s.io": {
    CSIDriver: CSI_DRIVER,
    CSINode: CSI_NODE,
    CSIStorageCapacity: CSI_STORAGE_CAPACITY,
    VolumeAttachment: VOLUME_ATTACHMENT,
    VolumeAttributesClass: VOLUME_ATTRIBUTES_CLASS,
  },
};

export const STORED_KINDS: readonly (readonly [
  name: ResourceName,
  apiVersion: string,
  kind: string,
  rules: KindRules,
])[] = Object.entries(GROUPS).flatMap(([group, kinds]) => {
  const apiVersion = group === "" ? "v1" : `${group}/v1`;
  return Object.entries(kinds).map(
    ([kind, rules]) => [resourceOfKind(apiVersion, kind).name, apiVersion, kind, rules] as const,
  );
});
