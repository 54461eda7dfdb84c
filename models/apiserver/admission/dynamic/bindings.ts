/**
 * Finds the admission policies that are bound to a change, with their parameter objects (apiserver
 * admission/plugin/policy/generic).
 */
import type { KubeObject } from "../../../machinery/kinds/index.ts";
import { parseApiVersion } from "../../../machinery/resources.ts";
import { isSelected, matchedVersion } from "./matching.ts";
import { attributesOf } from "./request.ts";
import { findServed, type Served } from "./resources.ts";
import {
  type Change,
  type Host,
  type Outcome,
  type Phase,
  type Policy,
  type PolicyBinding,
  passed,
  REGISTERED,
} from "./types.ts";

/**
 * A single evaluation of an admission policy. A policy runs once for each combination of a binding and a parameter
 * object of that binding.
 */
export interface Invocation {
  readonly policy: Policy;
  readonly binding: PolicyBinding;
  readonly params: KubeObject | null;
  /** The API version to which the request's objects are converted before the admission policy evaluates them. */
  readonly apiVersion: string;
}

/** The denial of a request by an admission policy. `binding` is null if the policy itself is misconfigured. */
export interface Denial {
  readonly policy: Policy;
  readonly binding: PolicyBinding | null;
  readonly message: string;
  readonly reason?: string | undefined;
}

/**
 * Returns the policy invocations that apply to a change, ordered by name. A configuration error is returned as a
 * denial, unless the policy's `failurePolicy` is `Ignore`.
 */
export function invocationsOf(host: Host, phase: Phase, change: Change): Outcome<readonly (Invocation | Denial)[]> {
  const { context, versions } = host;
  const all = context.list(REGISTERED[phase].bindings, "") as readonly PolicyBinding[];
  const found: (Invocation | Denial)[] = [];
  for (const policy of context.list(REGISTERED[phase].policies, "") as readonly Policy[]) {
    const { matchConstraints = { resourceRules: [] }, paramKind, failurePolicy } = policy.spec;
    const bindings = all.filter(({ spec }) => spec.policyName === policy.metadata.name);
    const apiVersion = bindings.length === 0 ? null : matchedVersion(context, versions, change, matchConstraints);
    if (apiVersion === null) continue;
    const misconfigured = (binding: PolicyBinding | null, why: string) => {
      const message = `failed to configure ${binding === null ? "policy" : "binding"}: ${why}`;
      if (failurePolicy !== "Ignore") found.push({ policy, binding, message });
    };
    const resource = paramResourceOf(context, policy);
    if (paramKind !== undefined && resource === undefined) {
      misconfigured(null, `failed to find resource referenced by paramKind: '${describeKind(paramKind)}'`);
      continue;
    }
    for (const binding of bindings) {
      const { resourceRules = [], ...selectors } = binding.spec.matchResources ?? {};
      const criteria = resourceRules.length === 0 ? selectors : { ...selectors, resourceRules };
      if (matchedVersion(context, versions, change, criteria) === null) continue;
      const stored = paramsOf(host, change, binding, resource);
      if (typeof stored === "string") misconfigured(binding, stored);
      else
        for (const object of stored) {
          const params = object === null ? passed(null) : host.convert(resource!.name, object, resource!.apiVersion);
          if (params.kind !== "passed") return params;
          found.push({ policy, binding, params: params.value, apiVersion });
        }
    }
  }
  return passed(found);
}

/** A kind as Go prints it: `apps/v1, Kind=Deployment`. */
export function describeKind({ apiVersion, kind }: { readonly apiVersion: string; readonly kind: string }): string {
  const { group, version } = parseApiVersion(apiVersion);
  return `${group}/${version}, Kind=${kind}`;
}

export function paramResourceOf(objects: Parameters<typeof findServed>[0], { spec }: Policy): Served | undefined {
  const { paramKind } = spec;
  return (
    paramKind &&
    findServed(objects, ({ apiVersion, kind }) => apiVersion === paramKind.apiVersion && kind === paramKind.kind)
  );
}

/**
 * Returns the parameter objects that a binding refers to, or an error message. Returns `[null]` if the policy or the
 * binding declares no parameters, so that the policy runs once.
 */
function paramsOf(
  { context }: Host,
  change: Change,
  { spec: { paramRef } }: PolicyBinding,
  resource: Served | undefined,
): readonly (KubeObject | null)[] | string {
  if (resource === undefined || paramRef === undefined) return [null];
  const { name, selector, parameterNotFoundAction } = paramRef;
  if (!resource.namespaced && paramRef.namespace)
    return "paramRef.namespace must not be provided for a cluster-scoped `paramKind`";
  const namespace = resource.namespaced ? paramRef.namespace || attributesOf(change).namespace : "";
  if (resource.namespaced && namespace === "")
    return "cannot use namespaced paramRef in policy binding that matches cluster-scoped resources";
  const found = name
    ? [context.get(resource.name, namespace, name)].filter((object) => object !== null)
    : context.list(resource.name, namespace).filter((object) => isSelected(selector, object));
  const isRefused = found.length === 0 && parameterNotFoundAction === "Deny";
  return isRefused ? "no params found for policy binding with `Deny` parameterNotFoundAction" : found;
}
