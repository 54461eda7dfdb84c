import { findCondition } from "../../../../../models/machinery/conditions.ts";
import type {
  Condition,
  ConfigMap,
  KubeObject,
  LabelSelector,
  Namespace,
  PodTemplateSpec,
  PriorityClass,
  Secret,
  StringMap,
} from "../../../../../models/machinery/kinds/index.ts";
import type { Age, Cell } from "./table.ts";
import { containerCells, labelsText } from "./text.ts";

const sizeOf = (fields: object | undefined): number => Object.keys(fields ?? {}).length;

export function namespaceCells({ metadata, status }: Namespace, age: Age): readonly Cell[] {
  return [metadata.name, status?.phase ?? "", age(metadata.creationTimestamp)];
}

export function configMapCells({ metadata, data, binaryData }: ConfigMap, age: Age): readonly Cell[] {
  return [metadata.name, sizeOf(data) + sizeOf(binaryData), age(metadata.creationTimestamp)];
}

export function secretCells({ metadata, type, data }: Secret, age: Age): readonly Cell[] {
  return [metadata.name, type ?? "", sizeOf(data), age(metadata.creationTimestamp)];
}

export function nameAndAge({ metadata }: KubeObject, age: Age): readonly Cell[] {
  return [metadata.name, age(metadata.creationTimestamp)];
}

interface PodTemplate extends KubeObject {
  readonly template?: PodTemplateSpec;
}

export function podTemplateCells({ metadata, template }: PodTemplate): readonly Cell[] {
  return [metadata.name, ...containerCells(template?.spec.containers), labelsText(template?.metadata?.labels)];
}

interface ReplicationController extends KubeObject {
  readonly spec?: { readonly replicas?: number; readonly selector?: StringMap; readonly template?: PodTemplateSpec };
  readonly status?: { readonly replicas?: number; readonly readyReplicas?: number };
}

export function replicationControllerCells(
  { metadata, spec = {}, status = {} }: ReplicationController,
  age: Age,
): readonly Cell[] {
  return [
    metadata.name,
    spec.replicas ?? 0,
    status.replicas ?? 0,
    status.readyReplicas ?? 0,
    age(metadata.creationTimestamp),
    ...containerCells(spec.template?.spec.containers),
    labelsText(spec.selector),
  ];
}

export function priorityClassCells(priorityClass: PriorityClass, age: Age): readonly Cell[] {
  const { metadata, value, globalDefault, preemptionPolicy } = priorityClass;
  return [metadata.name, value, globalDefault ?? false, age(metadata.creationTimestamp), preemptionPolicy ?? ""];
}

interface CsiDriver extends KubeObject {
  readonly spec?: {
    readonly attachRequired?: boolean;
    readonly podInfoOnMount?: boolean;
    readonly storageCapacity?: boolean;
    readonly tokenRequests?: readonly { readonly audience: string }[];
    readonly requiresRepublish?: boolean;
    readonly volumeLifecycleModes?: readonly string[];
  };
}

export function csiDriverCells({ metadata, spec = {} }: CsiDriver, age: Age): readonly Cell[] {
  return [
    metadata.name,
    spec.attachRequired ?? true,
    spec.podInfoOnMount ?? false,
    spec.storageCapacity ?? false,
    spec.tokenRequests?.map(({ audience }) => audience).join(",") ?? "<unset>",
    spec.requiresRepublish ?? false,
    (spec.volumeLifecycleModes ?? []).join(",") || "<none>",
    age(metadata.creationTimestamp),
  ];
}

interface CsiNode extends KubeObject {
  readonly spec?: { readonly drivers?: readonly object[] };
}

export function csiNodeCells({ metadata, spec }: CsiNode, age: Age): readonly Cell[] {
  return [metadata.name, spec?.drivers?.length ?? 0, age(metadata.creationTimestamp)];
}

interface VolumeAttachment extends KubeObject {
  readonly spec?: {
    readonly attacher?: string;
    readonly nodeName?: string;
    readonly source?: { readonly persistentVolumeName?: string };
  };
  readonly status?: { readonly attached?: boolean };
}

export function volumeAttachmentCells({ metadata, spec, status }: VolumeAttachment, age: Age): readonly Cell[] {
  return [
    metadata.name,
    spec?.attacher ?? "",
    spec?.source?.persistentVolumeName ?? "",
    spec?.nodeName ?? "",
    status?.attached ?? false,
    age(metadata.creationTimestamp),
  ];
}

interface VolumeAttributesClass extends KubeObject {
  readonly driverName?: string;
}

export function volumeAttributesClassCells({ metadata, driverName }: VolumeAttributesClass, age: Age): readonly Cell[] {
  return [metadata.name, driverName ?? "", age(metadata.creationTimestamp)];
}

interface Subject {
  readonly kind: string;
  readonly name: string;
  readonly namespace?: string;
}

interface RoleBinding extends KubeObject {
  readonly roleRef?: { readonly kind: string; readonly name: string };
  readonly subjects?: readonly Subject[];
}

export function roleBindingCells({ metadata, roleRef, subjects = [] }: RoleBinding, age: Age): readonly Cell[] {
  const of = (kind: string, text: (subject: Subject) => string) =>
    subjects
      .filter((subject) => subject.kind === kind)
      .map(text)
      .join(", ");
  return [
    metadata.name,
    `${roleRef?.kind ?? ""}/${roleRef?.name ?? ""}`,
    age(metadata.creationTimestamp),
    of("User", ({ name }) => name),
    of("Group", ({ name }) => name),
    of("ServiceAccount", ({ namespace, name }) => `${namespace ?? ""}/${name}`),
  ];
}

interface Webhooks extends KubeObject {
  readonly webhooks?: readonly object[];
}

export function webhookCells({ metadata, webhooks }: Webhooks, age: Age): readonly Cell[] {
  return [metadata.name, webhooks?.length ?? 0, age(metadata.creationTimestamp)];
}

interface AdmissionPolicy extends KubeObject {
  readonly spec?: {
    readonly paramKind?: { readonly apiVersion?: string; readonly kind?: string };
    readonly validations?: readonly object[];
    readonly mutations?: readonly object[];
  };
}

export function admissionPolicyCells({ metadata, spec = {} }: AdmissionPolicy, age: Age): readonly Cell[] {
  const { paramKind, validations, mutations } = spec;
  return [
    metadata.name,
    (validations ?? mutations ?? []).length,
    paramKind === undefined ? "<unset>" : `${paramKind.apiVersion ?? ""}/${paramKind.kind ?? ""}`,
    age(metadata.creationTimestamp),
  ];
}

interface AdmissionPolicyBinding extends KubeObject {
  readonly spec?: {
    readonly policyName?: string;
    readonly paramRef?: { readonly name?: string; readonly namespace?: string; readonly selector?: LabelSelector };
  };
}

export function admissionPolicyBindingCells(
  { metadata, spec = {} }: AdmissionPolicyBinding,
  age: Age,
): readonly Cell[] {
  const { paramRef } = spec;
  const named = paramRef?.name ? `${paramRef.namespace || "*"}/${paramRef.name}` : "<unset>";
  return [
    metadata.name,
    spec.policyName ?? "",
    paramRef?.selector === undefined ? named : goText(paramRef.selector),
    age(metadata.creationTimestamp),
  ];
}

/** Formats a label selector the way Go prints the struct, which is what the API server shows. */
function goText({ matchLabels = {}, matchExpressions = [] }: LabelSelector): string {
  const labels = Object.entries(matchLabels)
    .toSorted()
    .map(([key, value]) => `${key}: ${value},`);
  const expressions = matchExpressions.map(
    ({ key, operator, values = [] }) =>
      `LabelSelectorRequirement{Key:${key},Operator:${operator},Values:[${values.join(" ")}],},`,
  );
  const list = `[]LabelSelectorRequirement{${expressions.join("")}}`;
  return `&LabelSelector{MatchLabels:map[string]string{${labels.join("")}},MatchExpressions:${list},}`;
}

interface ApiService extends KubeObject {
  readonly spec?: { readonly service?: { readonly namespace?: string; readonly name?: string } };
  readonly status?: { readonly conditions?: readonly Condition[] };
}

/** Returns the table cells of an APIService (kube-aggregator pkg/registry/apiservice/etcd/etcd.go, ConvertToTable). */
export function apiServiceCells({ metadata, spec, status }: ApiService, age: Age): readonly Cell[] {
  const available = findCondition(status?.conditions, "Available");
  const state = available?.status ?? "Unknown";
  return [
    metadata.name,
    spec?.service === undefined ? "Local" : `${spec.service.namespace}/${spec.service.name}`,
    state !== "True" && available?.reason ? `${state} (${available.reason})` : state,
    age(metadata.creationTimestamp),
  ];
}
