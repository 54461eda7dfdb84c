/** The names and conditions in the status of a definition (apiextensions-apiserver pkg/controller). */
import { findCondition, isConditionTrue, withCondition } from "../../../machinery/conditions.ts";
import { deepEqual } from "../../../machinery/equality.ts";
import type { Condition, KubeObject, Time } from "../../../machinery/kinds/index.ts";
import { parseRequestUri } from "../../../machinery/net/url.ts";
import { isValidCaBundle } from "./client-config.ts";
import type { Definition, Names } from "./schema.ts";

const NAMES = [
  ["plural", "PluralConflict"],
  ["singular", "SingularConflict"],
  ["shortNames", "ShortNamesConflict"],
  ["kind", "KindConflict"],
  ["listKind", "ListKindConflict"],
] as const;

export function condition(type: string, isTrue: boolean, reason: string, message: string): Condition {
  return { type, status: isTrue ? "True" : "False", reason, message };
}

export const NAMES_ACCEPTED = condition("NamesAccepted", true, "NoConflicts", "no conflicts found");
export const ESTABLISHED = condition(
  "Established",
  true,
  "InitialNamesAccepted",
  "the initial names have been accepted",
);

/**
 * Returns a new CustomResourceDefinition with its accepted names and conditions. If another definition in its group has
 * one of the names, the resource is not served. In the real server, controllers write this status a moment later.
 */
export function withAcceptedNames(object: KubeObject, others: readonly KubeObject[]): KubeObject {
  const definition = object as Definition;
  const { status, metadata } = definition;
  // Validation refuses it.
  if (status?.acceptedNames === undefined) return definition;
  const blank = { ...definition, status: { storedVersions: status.storedVersions ?? [] } };
  const settled = withSettledStatus(blank, others as readonly Definition[], metadata.creationTimestamp ?? "");
  return deepEqual(settled.status, status) ? definition : settled;
}

/**
 * Returns a CustomResourceDefinition with the accepted names and the status conditions, such as NamesAccepted and
 * Established, that its controllers would set by now. Returns the same object if its status is up to date.
 */
export function withSettledStatus(definition: Definition, all: readonly Definition[], now: Time): Definition {
  const { spec, status = {} } = definition;
  let { conditions, acceptedNames } = status;
  const set = (next: Condition) => {
    conditions = withCondition(conditions, next, now);
  };
  if (!deepEqual(spec.names, acceptedNames)) {
    const accepted = accept(definition, all);
    acceptedNames = accepted.names;
    set(accepted.condition);
    if (findCondition(conditions, "Established") === null)
      set(condition("Established", false, "NotAccepted", "not all names are accepted"));
  }
  if (isConditionTrue(conditions, "NamesAccepted") && !isConditionTrue(conditions, "Established")) {
    const isUsable = isValidCaBundle(spec.conversion?.webhook?.clientConfig?.caBundle);
    set(
      isUsable
        ? ESTABLISHED
        : condition("Established", false, "InvalidCABundle", "The conversion webhook CABundle is invalid"),
    );
  }
  const approval = approvalOf(definition);
  if (approval !== null) set(approval);
  if (conditions === status.conditions && deepEqual(acceptedNames, status.acceptedNames)) return definition;
  return { ...definition, status: { ...status, conditions: conditions!, acceptedNames: acceptedNames! } };
}

/**
 * Returns the names of a definition that are accepted because no other definition in its group uses them, and the
 * NamesAccepted condition (status/naming_controller.go, calculateNamesAndConditions).
 */
function accept(
  { spec, status, metadata }: Definition,
  all: readonly Definition[],
): { names: Names; condition: Condition } {
  const others = all.filter((other) => other.spec.group === spec.group && other.metadata.name !== metadata.name);
  const taken = (fields: readonly (keyof Names)[]) =>
    others.flatMap((other) => fields.flatMap((field) => other.status?.acceptedNames?.[field] ?? []));
  const resources = taken(["plural", "singular", "shortNames"]);
  const kinds = taken(["kind", "listKind"]);
  const before: Names = { plural: "", kind: "", ...status?.acceptedNames };
  const names: Record<string, unknown> = { ...spec.names };
  let result = NAMES_ACCEPTED;
  for (const [field, reason] of NAMES) {
    const had = [before[field] ?? []].flat();
    const inUse = field === "kind" || field === "listKind" ? kinds : resources;
    const texts = [spec.names[field] ?? []]
      .flat()
      .filter((name) => inUse.includes(name) && !had.includes(name))
      .map((name) => `${JSON.stringify(name)} is already in use`);
    if (texts.length === 0) continue;
    result = condition("NamesAccepted", false, reason, texts.length === 1 ? texts[0]! : `[${texts.join(", ")}]`);
    if (before[field] === undefined) delete names[field];
    else names[field] = before[field];
  }
  return { names: names as unknown as Names, condition: result };
}

export const APPROVAL_ANNOTATION = "api-approved.kubernetes.io";

/**
 * Returns the condition that says whether the Kubernetes project has approved a definition in a protected group
 * (`k8s.io` or `kubernetes.io`). Returns null for any other group.
 */
export function approvalOf({ spec, metadata }: Definition): Condition | null {
  if (!/(^|\.)(k8s|kubernetes)\.io$/.test(spec.group ?? "")) return null;
  const result = (reason: string, message: string) =>
    condition("KubernetesAPIApprovalPolicyConformant", reason === "ApprovedAnnotation", reason, message);
  const text = metadata.annotations?.[APPROVAL_ANNOTATION] ?? "";
  const must = `protected groups must have approval annotation "${APPROVAL_ANNOTATION}"`;
  const see = "see https://github.com/kubernetes/enhancements/pull/1111";
  if (text === "") return result("MissingAnnotation", `${must}, ${see}`);
  if (text.startsWith("unapproved")) return result("UnapprovedAnnotation", `not approved: ${JSON.stringify(text)}`);
  const url = parseRequestUri(text);
  if (typeof url !== "string" && url.host !== "") return result("ApprovedAnnotation", `approved in ${text}`);
  return result("InvalidAnnotation", `${must} with either a URL or a reason starting with "unapproved", ${see}`);
}

/** The finalizer that keeps a deleted CustomResourceDefinition until all objects of its custom resource are gone. */
export const CLEANUP_FINALIZER = "customresourcecleanup.apiextensions.k8s.io";

/**
 * Returns a CustomResourceDefinition as the first delete request leaves it: with the cleanup finalizer and the
 * Terminating condition (registry/customresourcedefinition/etcd.go, Delete).
 */
export function asTerminating(object: KubeObject, now: Time): Definition {
  const { metadata, status } = object as Definition;
  const finalizers = [...new Set([...(metadata.finalizers ?? []), CLEANUP_FINALIZER])];
  const message = "CustomResourceDefinition marked for deletion; CustomResource deletion will begin soon";
  const conditions = withCondition(
    status?.conditions,
    condition("Terminating", true, "InstanceDeletionPending", message),
    now,
  );
  return {
    ...(object as Definition),
    metadata: { ...metadata, deletionTimestamp: now, finalizers },
    status: { ...status, conditions },
  };
}
