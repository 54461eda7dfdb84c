import type { Policy, PolicyBinding } from "../../../../../models/apiserver/admission/dynamic/types.ts";
import type { VolumeAttachment } from "../../../../../models/machinery/attachments.ts";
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
} from "../../../../../models/machinery/kinds/index.ts";
import type { RoleBinding } from "../../../../../models/machinery/rbac.ts";
import type { Cell } from "./table.ts";
import { containerCells, labelsText } from "./text.ts";

const sizeOf = (fields: object | undefined): number => Object.keys(fields ?? {}).length;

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

interface ApiService extends KubeObject {
  readonly spec?: { readonly service?: { readonly namespace?: string; readonly name?: string } };
  readonly status?: { readonly conditions?: readonly Condition[] };
}

const webhookCells = ({ webhooks }: { readonly webhooks?: readonly object[] }) => [webhooks?.length ?? 0];

export const SMALL_KIND_CELLS = {
  Namespace: ({ status }: Namespace) => [status?.phase ?? ""],
  ConfigMap: ({ data, binaryData }: ConfigMap) => [sizeOf(data) + sizeOf(binaryData)],
  Secret: ({ type, data }: Secret) => [type ?? "", sizeOf(data)],
  ServiceAccount: () => [],
  PodTemplate: ({ template }: { readonly template?: PodTemplateSpec }) => [
    ...containerCells(template?.spec.containers),
    labelsText(template?.metadata?.labels),
  ],
  PriorityClass: (one: PriorityClass) => [one.value, one.globalDefault ?? false, one.preemptionPolicy ?? ""],
  CSIDriver: ({ spec = {} }: CsiDriver) => [
    spec.attachRequired ?? true,
    spec.podInfoOnMount ?? false,
    spec.storageCapacity ?? false,
    spec.tokenRequests?.map(({ audience }) => audience).join(",") ?? "<unset>",
    spec.requiresRepublish ?? false,
    (spec.volumeLifecycleModes ?? []).join(",") || "<none>",
  ],
  CSINode: ({ spec }: { readonly spec?: { readonly drivers?: readonly object[] } }) => [spec?.drivers?.length ?? 0],
  VolumeAttachment: ({ spec, status }: Partial<VolumeAttachment>) => [
    spec?.attacher ?? "",
    spec?.source?.persistentVolumeName ?? "",
    spec?.nodeName ?? "",
    status?.attached ?? false,
  ],
  VolumeAttributesClass: ({ driverName }: { readonly driverName?: string }) => [driverName ?? ""],
  RoleBinding: roleBindingCells,
  ClusterRoleBinding: roleBindingCells,
  MutatingWebhookConfiguration: webhookCells,
  ValidatingWebhookConfiguration: webhookCells,
  MutatingAdmissionPolicy: policyCells,
  ValidatingAdmissionPolicy: policyCells,
  MutatingAdmissionPolicyBinding: policyBindingCells,
  ValidatingAdmissionPolicyBinding: policyBindingCells,
  // As in kube-aggregator pkg/registry/apiservice/etcd/etcd.go, ConvertToTable.
  APIService({ spec, status }: ApiService) {
    const available = findCondition(status?.conditions, "Available");
    const state = available?.status ?? "Unknown";
    return [
      spec?.service === undefined ? "Local" : `${spec.service.namespace}/${spec.service.name}`,
      state !== "True" && available?.reason ? `${state} (${available.reason})` : state,
    ];
  },
};

function roleBindingCells({ roleRef, subjects = [] }: Partial<RoleBinding>): readonly Cell[] {
  const of = (kind: string) => subjects.filter((subject) => subject.kind === kind);
  const names = [
    of("User").map(({ name }) => name),
    of("Group").map(({ name }) => name),
    of("ServiceAccount").map(({ namespace, name }) => `${namespace ?? ""}/${name}`),
  ];
  return [`${roleRef?.kind ?? ""}/${roleRef?.name ?? ""}`, ...names.map((some) => some.join(", "))];
}

function policyCells({ spec }: Partial<Policy>): readonly Cell[] {
  const { paramKind, validations, mutations } = spec ?? {};
  const params = paramKind === undefined ? "<unset>" : `${paramKind.apiVersion ?? ""}/${paramKind.kind ?? ""}`;
  return [(validations ?? mutations ?? []).length, params];
}

function policyBindingCells({ spec }: Partial<PolicyBinding>): readonly Cell[] {
  const { policyName, paramRef } = spec ?? {};
  const named = paramRef?.name ? `${paramRef.namespace || "*"}/${paramRef.name}` : "<unset>";
  return [policyName ?? "", paramRef?.selector === undefined ? named : goText(paramRef.selector)];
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
