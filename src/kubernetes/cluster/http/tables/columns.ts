import type { TableColumn } from "./table.ts";

export const NAME_COLUMN = parseColumn("Name");
export const AGE_COLUMN = parseColumn("Age");

/** The columns of a kind that only shows its name and its creation (apiserver pkg/registry/rest/table.go). */
export const DEFAULT_COLUMNS: readonly TableColumn[] = [NAME_COLUMN, parseColumn("Created At:date")];

const WORKLOAD = "+Containers, +Images, +Selector";

/** The columns of built-in kinds (kubernetes pkg/printers/internalversion/printers.go). See {@link parseColumn}. */
const HEADERS = {
  Namespace: "Name, Status, Age",
  Node: "Name, Status, Roles, Age, Version, +Internal-IP, +External-IP, +OS-Image, +Kernel-Version, +Container-Runtime",
  Pod: "Name, Ready, Status, Restarts, Age, +IP, +Node, +Nominated Node, +Readiness Gates",
  Service: "Name, Type, Cluster-IP, External-IP, Port(s), Age, +Selector",
  ConfigMap: "Name, Data, Age",
  Secret: "Name, Type, Data, Age",
  PersistentVolume:
    "Name, Capacity, Access Modes, Reclaim Policy, Status, Claim, StorageClass, VolumeAttributesClass, Reason, Age, +VolumeMode",
  PersistentVolumeClaim:
    "Name, Status, Volume, Capacity, Access Modes, StorageClass, VolumeAttributesClass, Age, +VolumeMode",
  Event: "Last Seen, Type, Reason, Object, +Subobject, +Source, Message, +First Seen, +Count, +Name",
  Endpoints: "Name, Endpoints, Age",
  PodTemplate: "Name, Containers, Images, Pod Labels",
  ReplicationController: `Name, Desired:integer, Current:integer, Ready:integer, Age, ${WORKLOAD}`,
  ServiceAccount: "Name, Age",
  ResourceQuota: "Name, Request, Limit, Age",
  ReplicaSet: `Name, Desired:integer, Current:integer, Ready:integer, Age, ${WORKLOAD}`,
  Deployment: `Name, Ready, Up-to-date, Available, Age, ${WORKLOAD}`,
  StatefulSet: "Name, Ready, Age, +Containers, +Images",
  DaemonSet: `Name, Desired:integer, Current:integer, Ready:integer, Up-to-date:integer, Available:integer, Node Selector, Age, ${WORKLOAD}`,
  ControllerRevision: "Name, Controller, Revision, Age",
  Job: `Name, Status, Completions, Duration, Age, ${WORKLOAD}`,
  CronJob: `Name, Schedule, Timezone, Suspend:boolean, Active:integer, Last Schedule, Age, ${WORKLOAD}`,
  HorizontalPodAutoscaler: "Name, Reference, Targets, MinPods, MaxPods, Replicas, Age",
  EndpointSlice: "Name, AddressType, Ports, Endpoints, Age",
  Lease: "Name, Holder, Age",
  PodDisruptionBudget: "Name, Min Available, Max Unavailable, Allowed Disruptions:integer, Age",
  PriorityClass: "Name, Value:integer, Global-Default:boolean, Age, PreemptionPolicy",
  StorageClass: "Name, Provisioner, ReclaimPolicy, VolumeBindingMode, AllowVolumeExpansion, Age",
  CSIDriver:
    "Name, AttachRequired:boolean, PodInfoOnMount:boolean, StorageCapacity:boolean, TokenRequests, RequiresRepublish:boolean, Modes, Age",
  CSINode: "Name, Drivers:integer, Age",
  VolumeAttachment: "Name, Attacher:string/name, PV, Node, Attached:boolean, Age",
  VolumeAttributesClass: "Name, DriverName, Age",
  Ingress: "Name, Class, Hosts, Address, Ports, Age",
  IngressClass: "Name, Controller, Parameters, Age",
  NetworkPolicy: "Name, Pod-Selector, Age",
  IPAddress: "Name, ParentRef",
  ServiceCIDR: "Name, CIDRs, Age",
  ClusterRoleBinding: "Name, Role, Age, +Users, +Groups, +ServiceAccounts",
  RoleBinding: "Name, Role, Age, +Users, +Groups, +ServiceAccounts",
  MutatingAdmissionPolicy: "Name, Mutations:integer, ParamKind, Age",
  MutatingAdmissionPolicyBinding: "Name, PolicyName, ParamRef, Age",
  MutatingWebhookConfiguration: "Name, Webhooks:integer, Age",
  ValidatingAdmissionPolicy: "Name, Validations:integer, ParamKind, Age",
  ValidatingAdmissionPolicyBinding: "Name, PolicyName, ParamRef, Age",
  ValidatingWebhookConfiguration: "Name, Webhooks:integer, Age",
  APIService: "Name, Service, Available, Age",
};

export const COLUMNS: Readonly<Record<string, readonly TableColumn[]>> = Object.fromEntries(
  Object.entries(HEADERS).map(([kind, header]) => [kind, header.split(", ").map(parseColumn)]),
);

/** Parses `Title` or `Title:type/format`. The default type is string. A `+` in front: only `-o wide` shows it. */
function parseColumn(text: string): TableColumn {
  const [name = "", type = "string", format = name === "Name" ? "name" : ""] = text.replace("+", "").split(/[:/]/);
  return { name, type, format, description: "", priority: text.startsWith("+") ? 1 : 0 };
}
