import type { KindRules } from "./base.ts";
import { CSI_DRIVER, CSI_NODE, CSI_STORAGE_CAPACITY, VOLUME_ATTACHMENT, VOLUME_ATTRIBUTES_CLASS } from "./csi.ts";
import { DEVICE_CLASS, RESOURCE_CLAIM, RESOURCE_CLAIM_TEMPLATE } from "./devices/claims.ts";
import { RESOURCE_SLICE } from "./devices/slices.ts";
import { ENDPOINTS } from "./endpoints.ts";
import { FLOW_SCHEMA, PRIORITY_LEVEL } from "./flow-control.ts";
import { INGRESS_CLASS, IP_ADDRESS, NETWORK_POLICY, SERVICE_CIDR } from "./networking.ts";
import { POD_TEMPLATE, RUNTIME_CLASS } from "./small-kinds.ts";

/** The defaulting and validation rules of the kinds that the API server only stores, by API version and kind. */
export const STORED_KINDS: Readonly<Record<string, Readonly<Record<string, KindRules>>>> = {
  v1: { Endpoints: ENDPOINTS, PodTemplate: POD_TEMPLATE as unknown as KindRules },
  "flowcontrol.apiserver.k8s.io/v1": { FlowSchema: FLOW_SCHEMA, PriorityLevelConfiguration: PRIORITY_LEVEL },
  "networking.k8s.io/v1": {
    IngressClass: INGRESS_CLASS,
    IPAddress: IP_ADDRESS,
    NetworkPolicy: NETWORK_POLICY,
    ServiceCIDR: SERVICE_CIDR,
  },
  "node.k8s.io/v1": { RuntimeClass: RUNTIME_CLASS },
  "resource.k8s.io/v1": {
    DeviceClass: DEVICE_CLASS,
    ResourceClaim: RESOURCE_CLAIM,
    ResourceClaimTemplate: RESOURCE_CLAIM_TEMPLATE,
    ResourceSlice: RESOURCE_SLICE,
  },
  "storage.k8s.io/v1": {
    CSIDriver: CSI_DRIVER,
    CSINode: CSI_NODE,
    CSIStorageCapacity: CSI_STORAGE_CAPACITY,
    VolumeAttachment: VOLUME_ATTACHMENT,
    VolumeAttributesClass: VOLUME_ATTRIBUTES_CLASS,
  },
};
