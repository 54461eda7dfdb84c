/**
 * An independent implementation of admission policies, against which the API server is checked. It covers ConfigMaps
 * and the expressions of `expressions.ts` (kubernetes reference, Validating Admission Policy; Mutating Admission
 * Policy).
 */
import { selects } from "../../cluster/objects.ts";
import type { Value } from "../kinds/shape.ts";
import { CONDITIONS, MUTATIONS, type Seen, VALIDATIONS } from "./expressions.ts";
import { type Known, registered, type Write } from "./writes.ts";

export const POLICY_PLUGINS = ["MutatingAdmissionPolicy", "ValidatingAdmissionPolicy"];

/** The result of applying all mutating or all validating policies to a write. */
interface Outcome {
  readonly data: Value;
  /** The reasons why the policies deny the write. */
  readonly denials: readonly string[];
  /** The policy bindings that must produce a warning for the write. */
  readonly warners: readonly string[];
}

/** A single evaluation of a policy, for one binding and one parameter object. */
interface Invocation {
  readonly policy: Value;
  readonly binding: Value;
  /**
   * The data of the parameter object. Null if the policy runs without parameters; undefined if they are missing, which
   * counts as a failure.
   */
  readonly params: Value;
}

/**
 * Applies the mutating policies to a write, and returns the resulting data and any denials. Returns undefined if a
 * policy uses something that this implementation does not support.
 */
export function mutated(write: Write, known: Known): Outcome | undefined {
  const invocations = invocationsOf("mutating", write, known);
  if (invocations === undefined) return undefined;
  const set: Record<string, string> = {};
  const denials: string[] = [];
  for (const { policy, params } of invocations) {
    const seen = { data: write.asked.data, old: write.old && (write.old.data ?? {}), params };
    const applies = params === undefined ? null : conditionsOf(policy, seen);
    let fails = applies === null;
    for (const mutation of applies ? policy.spec.mutations : []) {
      const { key, textOf } = MUTATIONS.get(expressionOf(mutation))!;
      const text = textOf(seen);
      // Policies and parameters have no order.
      if (text !== undefined && (set[key] ?? text) !== text) return undefined;
      if (text === undefined) fails = true;
      else set[key] = text;
    }
    if (fails && policy.spec.failurePolicy !== "Ignore")
      denials.push(`policy ${policy.metadata.name} cannot be evaluated`);
  }
  return { data: { ...write.asked.data, ...set }, denials, warners: [] };
}

/**
 * Applies the validating policies to the data that the mutations have produced. Returns undefined if a policy uses
 * something that this implementation does not support.
 */
export function validated(write: Write, known: Known, data: Value): Outcome | undefined {
  const invocations = invocationsOf("validating", write, known);
  if (invocations === undefined) return undefined;
  const denials: string[] = [];
  const warners: string[] = [];
  for (const { policy, binding, params } of invocations) {
    const { validations, failurePolicy } = policy.spec;
    const seen = { data, old: write.old && (write.old.data ?? {}), params };
    const applies = params === undefined ? null : conditionsOf(policy, seen);
    if (applies === false) continue;
    const results =
      applies === null ? [null] : validations.map(({ expression }: Value) => VALIDATIONS.get(expression)!(seen));
    const isBroken = results.includes(false);
    if (!isBroken && (!results.includes(null) || failurePolicy === "Ignore")) continue;
    // Missing parameters deny the write, whatever the actions of the binding are.
    const actions = params === undefined ? ["Deny"] : binding.spec.validationActions;
    if (actions.includes("Deny"))
      denials.push(`policy ${policy.metadata.name} ${isBroken ? "does not hold" : "cannot be evaluated"}`);
    if (actions.includes("Warn")) warners.push(binding.metadata.name);
  }
  return { data, denials, warners };
}

/**
 * Evaluates a policy's match conditions, and returns null if one of them fails to evaluate. A false condition skips the
 * policy, even if another one fails.
 */
function conditionsOf({ spec }: Value, seen: Seen): boolean | null {
  const results = (spec.matchConditions ?? []).map(({ expression }: Value) => CONDITIONS.get(expression)!(seen));
  return results.includes(false) ? false : results.includes(null) ? null : true;
}

function invocationsOf(phase: string, write: Write, known: Known): readonly Invocation[] | undefined {
  const invocations: Invocation[] = [];
  for (const binding of known.list(registered(`${phase}admissionpolicybindings`))) {
    const policy = known.get(registered(`${phase}admissionpolicies`), binding.spec.policyName);
    if (policy === undefined) continue;
    if (!isKnown(policy) || write.asked.data === undefined) return undefined;
    const namespace = known.get("namespaces", write.request.namespace);
    // The server then asks the store for the namespace.
    if (namespace === undefined) return undefined;
    if (![policy.spec.matchConstraints, binding.spec.matchResources].every((one) => matches(one, write, namespace)))
      continue;
    for (const params of paramsOf(policy, binding, write, known)) invocations.push({ policy, binding, params });
  }
  return invocations;
}

function expressionOf({ applyConfiguration, jsonPatch }: Value): string {
  return (applyConfiguration ?? jsonPatch).expression;
}

function isKnown({ spec }: Value): boolean {
  const { matchConditions = [], validations = [], mutations = [], auditAnnotations = [], paramKind } = spec;
  return (
    (paramKind === undefined || (paramKind.apiVersion === "v1" && paramKind.kind === "ConfigMap")) &&
    auditAnnotations.length === 0 &&
    matchConditions.every(({ expression }: Value) => CONDITIONS.has(expression)) &&
    validations.every(({ expression }: Value) => VALIDATIONS.has(expression)) &&
    mutations.every((mutation: Value) => MUTATIONS.has(expressionOf(mutation)))
  );
}

function matches(criteria: Value, { old, asked }: Write, namespace: Value): boolean {
  const { resourceRules = [], excludeResourceRules = [], namespaceSelector = {}, objectSelector = {} } = criteria ?? {};
  const lists = (values: readonly string[], ...wanted: string[]) =>
    ["*", ...wanted].some((one) => values.includes(one));
  const isFor = ({ operations, apiGroups, apiVersions, resources, resourceNames = [], scope }: Value) =>
    lists(operations, old === null ? "CREATE" : "UPDATE") &&
    lists(apiGroups, "") &&
    lists(apiVersions, "v1") &&
    lists(resources, "configmaps", "configmaps/*", "*/*") &&
    scope !== "Cluster" &&
    (resourceNames.length === 0 || resourceNames.includes(asked.metadata.name));
  return (
    (resourceRules.length === 0 || resourceRules.some(isFor)) &&
    !excludeResourceRules.some(isFor) &&
    selects(namespaceSelector, namespace.metadata.labels) &&
    [asked, old].some((object) => object !== null && selects(objectSelector, object.metadata.labels))
  );
}

function paramsOf(policy: Value, { spec: { paramRef } }: Value, { request }: Write, known: Known): readonly Value[] {
  if (policy.spec.paramKind === undefined || paramRef === undefined) return [null];
  const { name, selector, parameterNotFoundAction } = paramRef;
  const found = known
    .list("configmaps", paramRef.namespace || request.namespace)
    .filter(({ metadata }) => (name ? metadata.name === name : selects(selector, metadata.labels)));
  return found.length === 0 && parameterNotFoundAction === "Deny" ? [undefined] : found.map(({ data = {} }) => data);
}
