/** Label and field selectors (kubernetes concepts, Labels and Selectors; Field Selectors). */
import type { ResourceName, Selection, Status } from "../../models/machinery/api.ts";
import type { KubeObject, Pod } from "../../models/machinery/kinds/index.ts";

export type Filter = (object: KubeObject) => boolean;

type Selecting = Selection & { readonly resource: ResourceName; readonly namespace: string };

/** A requirement of a selector: a filter, `invalid`, or `unknown` if this implementation cannot interpret it. */
type Term = Filter | "invalid" | "unknown";

/** The fields that a field selector may use for any resource. */
const NAMES: Readonly<Record<string, (object: KubeObject) => string>> = {
  "metadata.name": ({ metadata }) => metadata.name,
  "metadata.namespace": ({ metadata }) => metadata.namespace ?? "",
};

const POD_FIELDS: Readonly<Record<string, (pod: Pod) => unknown>> = {
  "spec.nodeName": ({ spec }) => spec.nodeName,
  "spec.restartPolicy": ({ spec }) => spec.restartPolicy,
  "spec.schedulerName": ({ spec }) => spec.schedulerName,
  "spec.serviceAccountName": ({ spec }) => spec.serviceAccountName,
  "spec.hostNetwork": ({ spec }) => spec.hostNetwork ?? false,
  "status.phase": ({ status }) => status?.phase,
  "status.podIP": ({ status }) => status?.podIP,
  "status.nominatedNodeName": ({ status }) => status?.nominatedNodeName,
};

/**
 * Returns the filter that a list or watch applies to objects, or null if one of its selectors is invalid or unknown.
 */
export function filterOf(request: Selecting): Filter | null {
  const { namespace } = request;
  const terms = termsOf(request);
  if (!terms.every((term) => typeof term === "function")) return null;
  return (object) =>
    (namespace === "" || (object.metadata.namespace ?? namespace) === namespace) && terms.every((term) => term(object));
}

/**
 * Returns why the response to a request with selectors is wrong, or null. The response must be 400 Bad Request if and
 * only if a selector or another parameter is invalid. Any other error is accepted, because it may be detected first.
 *
 * @param status the error, or null if the request has succeeded
 * @param isRestValid whether the other parameters are valid, or null if that is unknown
 */
export function whyWrongRefusal(request: Selecting, status: Status | null, isRestValid: boolean | null): string | null {
  if (status !== null && status.code !== 400) return null;
  const terms = termsOf(request);
  if (terms.includes("invalid") || isRestValid === false)
    return status === null ? "with success, although it is invalid" : null;
  return status !== null && isRestValid && !terms.includes("unknown") ? "with 400, although it is valid" : null;
}

function termsOf({ resource, labelSelector, fieldSelector }: Selecting): readonly Term[] {
  return [
    ...(labelSelector === "" ? [] : labelSelector.split(/,(?![^(]*\))/)).map((term) => labelTerm(term.trim())),
    ...(fieldSelector === "" ? [] : fieldSelector.split(",")).map((term) => fieldTerm(resource, term)),
  ];
}

function labelTerm(term: string): Term {
  const [, not, key = "", operator, operand = ""] =
    /^(!?) *([\w./-]+) *(?:(==?|!=|<|>|(?<= )in\b|(?<= )notin\b) *(.*))?$/.exec(term) ?? [];
  if (not === undefined || (not === "!" && operator !== undefined)) return "invalid";
  const by = (test: (value: string | undefined) => boolean) => (object: KubeObject) =>
    test(object.metadata.labels?.[key]);
  if (operator === undefined) return by((value) => (value === undefined) === (not === "!"));
  if (operator === "<" || operator === ">") {
    if (!/^\d+$/.test(operand)) return "invalid";
    const sign = operator === ">" ? 1 : -1;
    return by((value = "") => /^\d+$/.test(value) && Math.sign(Number(value) - Number(operand)) === sign);
  }
  const isSet = operator.endsWith("in");
  if (!(isSet ? /^\([\w., -]*\)$/ : /^[\w.-]*$/).test(operand)) return "invalid";
  const values: readonly unknown[] = isSet ? operand.slice(1, -1).replaceAll(" ", "").split(",") : [operand];
  return by((value) => values.includes(value) !== (operator === "!=" || operator === "notin"));
}

function fieldTerm(resource: ResourceName, term: string): Term {
  const [, name, operator, value] = /^([\w.]+)(==?|!=)([\w.-]*)$/.exec(term) ?? [];
  if (name === undefined) return /^[\w.]+$/.test(term) ? "invalid" : "unknown";
  // Not all cluster-scoped resources have the field of the namespace.
  if (name === "metadata.namespace" && /^(nodes|namespaces|certificatesigningrequests)/.test(resource))
    return "unknown";
  const read = NAMES[name] ?? (resource === "pods" ? POD_FIELDS[name] : undefined);
  if (read === undefined) return resource === "configmaps" ? "invalid" : "unknown";
  return (object) => (String(read(object as Pod) ?? "") === value) === (operator !== "!=");
}
