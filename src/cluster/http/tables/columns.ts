import type { TableColumn } from "./table.ts";

export const NAME_COLUMN: TableColumn = {
  name: "Name",
  type: "string",
  format: "name",
  description: "",
  priority: 0,
};

export const AGE_COLUMN: TableColumn = {
  name: "Age",
  type: "string",
  format: "",
  description: "",
  priority: 0,
};

/** The columns of a kind that only shows its name and its creation (apiserver pkg/registry/rest/table.go). */
export const DEFAULT_COLUMNS: readonly TableColumn[] = [
  NAME_COLUMN,
  { ...AGE_COLUMN, name: "Created At", type: "date" },
];

/** The columns of built-in kinds (kubernetes pkg/printers/internalversion/printers.go). */
const TEXT = `
Namespace
  NAME
  Status | string
  AGE
Node
  NAME
  Status | string
  Roles | string
  AGE
  Version | string
  Internal-IP | string wide
  External-IP | string wide
  OS-Image | string wide
  Kernel-Version | string wide
  Container-Runtime | string wide
Pod
  NAME
  Ready | string
  Status | string
  Restarts | string
  AGE
  IP | string wide
  Node | string wide
  Nominated Node | string wide
  Readiness Gates | string wide
Service
  NAME
  Type | string
  Cluster-IP | string
  External-IP | string
  Port(s) | string
  AGE
  Selector | string wide
ConfigMap
  NAME
  Data | string
  AGE
Secret
  NAME
  Type | string
  Data | string
  AGE
PersistentVolume
  NAME
  Capacity | string
  Access Modes | string
  Reclaim Policy | string
  Status | string
  Claim | string
  StorageClass | string
  VolumeAttributesClass | string
  Reason | string
  AGE
  VolumeMode | string wide
PersistentVolumeClaim
  NAME
  Status | string
  Volume | string
  Capacity | string
  Access Modes | string
  StorageClass | string
  VolumeAttributesClass | string
  AGE
  VolumeMode | string wide
Event
  Last Seen | string
  Type | string
  Reason | string
  Object | string
  Subobject | string wide
  Source | string wide
  Message | string
  First Seen | string wide
  Count | string wide
  Name | string/name wide
Endpoints
  NAME
  Endpoints | string
  AGE
PodTemplate
  NAME
  Containers | string
  Images | string
  Pod Labels | string
ReplicationController
  NAME
  Desired | integer
  Current | integer
  Ready | integer
  AGE
  Containers | string wide
  Images | string wide
  Selector | string wide
ServiceAccount
  NAME
  AGE
ResourceQuota
  NAME
  Request | string
  Limit | string
  AGE
ReplicaSet
  NAME
  Desired | integer
  Current | integer
  Ready | integer
  AGE
  Containers | string wide
  Images | string wide
  Selector | string wide
Deployment
  NAME
  Ready | string
  Up-to-date | string
  Available | string
  AGE
  Containers | string wide
  Images | string wide
  Selector | string wide
StatefulSet
  NAME
  Ready | string
  AGE
  Containers | string wide
  Images | string wide
DaemonSet
  NAME
  Desired | integer
  Current | integer
  Ready | integer
  Up-to-date | integer
  Available | integer
  Node Selector | string
  AGE
  Containers | string wide
  Images | string wide
  Selector | string wide
ControllerRevision
  NAME
  Controller | string
  Revision | string
  AGE
Job
  NAME
  Status | string
  Completions | string
  Duration | string
  AGE
  Containers | string wide
  Images | string wide
  Selector | string wide
CronJob
  NAME
  Schedule | string
  Timezone | string
  Suspend | boolean
  Active | integer
  Last Schedule | string
  AGE
  Containers | string wide
  Images | string wide
  Selector | string wide
HorizontalPodAutoscaler
  NAME
  Reference | string
  Targets | string
  MinPods | string
  MaxPods | string
  Replicas | string
  AGE
EndpointSlice
  NAME
  AddressType | string
  Ports | string
  Endpoints | string
  AGE
Lease
  NAME
  Holder | string
  AGE
PodDisruptionBudget
  NAME
  Min Available | string
  Max Unavailable | string
  Allowed Disruptions | integer
  AGE
PriorityClass
  NAME
  Value | integer
  Global-Default | boolean
  AGE
  PreemptionPolicy | string
StorageClass
  NAME
  Provisioner | string
  ReclaimPolicy | string
  VolumeBindingMode | string
  AllowVolumeExpansion | string
  AGE
CSIDriver
  NAME
  AttachRequired | boolean
  PodInfoOnMount | boolean
  StorageCapacity | boolean
  TokenRequests | string
  RequiresRepublish | boolean
  Modes | string
  AGE
CSINode
  NAME
  Drivers | integer
  AGE
VolumeAttachment
  NAME
  Attacher | string/name
  PV | string
  Node | string
  Attached | boolean
  AGE
VolumeAttributesClass
  NAME
  DriverName | string
  AGE
Ingress
  NAME
  Class | string
  Hosts | string
  Address | string
  Ports | string
  AGE
IngressClass
  NAME
  Controller | string
  Parameters | string
  AGE
NetworkPolicy
  NAME
  Pod-Selector | string
  AGE
IPAddress
  NAME
  ParentRef | string
ServiceCIDR
  NAME
  CIDRs | string
  AGE
ClusterRoleBinding
  NAME
  Role | string
  AGE
  Users | string wide
  Groups | string wide
  ServiceAccounts | string wide
RoleBinding
  NAME
  Role | string
  AGE
  Users | string wide
  Groups | string wide
  ServiceAccounts | string wide
MutatingAdmissionPolicy
  NAME
  Mutations | integer
  ParamKind | string
  AGE
MutatingAdmissionPolicyBinding
  NAME
  PolicyName | string
  ParamRef | string
  AGE
MutatingWebhookConfiguration
  NAME
  Webhooks | integer
  AGE
ValidatingAdmissionPolicy
  NAME
  Validations | integer
  ParamKind | string
  AGE
ValidatingAdmissionPolicyBinding
  NAME
  PolicyName | string
  ParamRef | string
  AGE
ValidatingWebhookConfiguration
  NAME
  Webhooks | integer
  AGE
APIService
  NAME
  Service | string
  Available | string
  AGE
`;

export const COLUMNS: Readonly<Record<string, readonly TableColumn[]>> = columnsIn(TEXT);

/** A line is a kind, or one of its columns: `name | type/format wide`. */
function columnsIn(text: string): typeof COLUMNS {
  const kinds: Record<string, TableColumn[]> = {};
  let columns: TableColumn[] = [];
  for (const line of text.trim().split("\n")) {
    if (line.startsWith("  ")) columns.push(columnIn(line.trim()));
    else {
      columns = [];
      kinds[line] = columns;
    }
  }
  return kinds;
}

function columnIn(line: string): TableColumn {
  if (line === "NAME") return NAME_COLUMN;
  if (line === "AGE") return AGE_COLUMN;
  const [name = "", kind = ""] = line.split(" | ");
  const [type = "", format = ""] = kind.replace(" wide", "").split("/");
  return { name, type, format, description: "", priority: kind.endsWith(" wide") ? 1 : 0 };
}
