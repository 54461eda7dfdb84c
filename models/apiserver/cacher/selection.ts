import type { ResourceName, Selection } from "../../machinery/api.ts";
import type { KubeObject } from "../../machinery/kinds/index.ts";
import {
  type FieldSelector,
  matchesFields,
  parseFieldSelector,
  parseLabelSelector,
} from "../../machinery/selectors.ts";
import { convertedAtOnce, fromStorage, hasWebhook } from "../kinds/custom/conversion.ts";
import { selectableFields, selectableValues } from "../kinds/custom/selectable.ts";

const NAMES = ["metadata.name", "metadata.namespace"];

/**
 * The fields that a field selector may use. Resources that are not listed have only name and namespace (kubernetes
 * pkg/apis/…/v1/conversion.go, AddFieldLabelConversionFunc).
 */
const FIELDS: Readonly<Record<ResourceName, readonly string[]>> = {
  pods: [
    ...NAMES,
    "spec.nodeName",
    "spec.restartPolicy",
    "spec.schedulerName",
    "spec.serviceAccountName",
    "spec.hostNetwork",
    "status.phase",
    "status.podIP",
    "status.podIPs",
    "status.nominatedNodeName",
  ],
  nodes: ["metadata.name", "spec.unschedulable"],
  namespaces: ["metadata.name", "status.phase"],
  secrets: [...NAMES, "type"],
  services: [...NAMES, "spec.clusterIP", "spec.type"],
  jobs: [...NAMES, "status.successful"],
  replicationcontrollers: [...NAMES, "status.replicas"],
  "certificatesigningrequests.certificates.k8s.io": ["metadata.name", "spec.signerName"],
  events: [
    ...NAMES,
    "involvedObject.kind",
    "involvedObject.namespace",
    "involvedObject.name",
    "involvedObject.uid",
    "involvedObject.apiVersion",
    "involvedObject.resourceVersion",
    "involvedObject.fieldPath",
    "reason",
    "reportingComponent",
    "source",
    "type",
  ],
};

/**
 * Returns the API's error message if the selectors of a request are not valid, or null.
 *
 * @param definition the CustomResourceDefinition, if the resource is a custom one
 */
export function selectionError(
  resource: ResourceName,
  { labelSelector, fieldSelector, apiVersion }: Selection & { readonly apiVersion?: string },
  definition?: KubeObject,
): string | null {
  if (parseLabelSelector(labelSelector) === null) return `unable to parse requirement: ${labelSelector}`;
  if (fieldSelector === "") return null;
  const fields = parseFieldSelector(fieldSelector);
  if (fields === null) {
    const term = fieldSelector.split(",").find((one) => parseFieldSelector(one) === null);
    return `invalid selector: '${fieldSelector}'; can't understand '${term}'`;
  }
  const known = definition === undefined ? (FIELDS[resource] ?? NAMES) : selectableFields(definition, apiVersion);
  const unknown = fields.find(({ field }) => !known.includes(field));
  return unknown === undefined ? null : unknownField(resource, unknown.field);
}

function unknownField(resource: ResourceName, field: string): string {
  if (resource === "jobs") return `field label "${field}" not supported for Job`;
  // For custom resources, the message is that of apiextensions-apiserver (pkg/apiserver/conversion, ConvertFieldLabel).
  if (FIELDS[resource] !== undefined || resource.includes(".")) return `field label not supported: ${field}`;
  return `"${field}" is not a known field selector: only "metadata.name", "metadata.namespace"`;
}

// ---- Custom resources. A field selector is about the version of its request.

/** Whether a request's field selector can be evaluated only after a conversion webhook has converted the objects. */
export function needsConversionToSelect(definition: KubeObject, { fieldSelector }: Selection): boolean {
  return hasWebhook(definition) && parseFieldSelector(fieldSelector)!.some(({ field }) => !NAMES.includes(field));
}

/** Whether a stored object passes a field selector, as far as that can be told without a webhook. */
export function maySelect(
  definition: KubeObject,
  apiVersion: string,
  fields: FieldSelector,
  object: KubeObject,
): boolean {
  if (hasWebhook(definition))
    return matchesFields(
      fields.filter(({ field }) => NAMES.includes(field)),
      selectableValues(definition, object),
    );
  const [converted] = convertedAtOnce(definition, [fromStorage(definition, object)], apiVersion)!;
  return matchesFields(fields, selectableValues(definition, converted!));
}

export function isSelectedAfterConversion(
  definition: KubeObject,
  { fieldSelector }: Selection,
  object: KubeObject,
): boolean {
  return matchesFields(parseFieldSelector(fieldSelector)!, selectableValues(definition, object));
}
