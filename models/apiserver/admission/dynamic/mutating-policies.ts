/** MutatingAdmissionPolicies (apiserver admission/plugin/policy/mutating). */

import { isObject } from "../../../kernel/index.ts";
import { merged } from "../../../machinery/apply/merge.ts";
import { relationOf, typeOfElement, typeOfField } from "../../../machinery/apply/values.ts";
import { deepEqual } from "../../../machinery/equality.ts";
import { jsonPatch } from "../../../machinery/json-patch.ts";
import type { Json, KubeObject } from "../../../machinery/kinds/index.ts";
import { internalError } from "../../../machinery/status.ts";
import type { FieldType } from "../../../machinery/types/index.ts";
import { hasShapeOf } from "../../kinds/decoding.ts";
import { canonical } from "../../kinds/stored/forms.ts";
import { type Denial, type Invocation, invocationsOf } from "./bindings.ts";
import { conditionsHold, Evaluation, scopeOf } from "./evaluation.ts";
import type { Evaluated } from "./expressions.ts";
import { inVersion } from "./matching.ts";
import type { Reinvocation } from "./reinvocation.ts";
import { forbiddenChange, jsonOf } from "./request.ts";
import { type Change, type Host, type Mutation, type Outcome, passed, refused } from "./types.ts";

/** Applies all mutating admission policies. Returns the mutated change, or the denials of the policies that failed. */
export function mutateByPolicies(host: Host, first: Change, reinvocation: Reinvocation): Outcome<Change> {
  const invocations = invocationsOf(host, "mutating", first);
  if (invocations.kind !== "passed") return invocations;
  const denials: Denial[] = [];
  let change = first;
  for (const invocation of invocations.value) {
    if ("message" in invocation) {
      denials.push(invocation);
      continue;
    }
    const { policy, binding, params, apiVersion } = invocation;
    const name = `policy ${binding.metadata.name} ${params?.metadata.uid}`;
    if (!reinvocation.isDue(name)) continue;
    const seen = inVersion(host, change, apiVersion);
    if (seen.kind !== "passed") return seen;
    const deny = (message: string) => {
      if (policy.spec.failurePolicy !== "Ignore") denials.push({ policy, binding, message, reason: "Invalid" });
    };
    const applies = conditionsHold(host, seen.value, policy.spec, scopeOf(policy), params);
    if (typeof applies === "string") deny(applies);
    if (applies !== true) continue;
    const mutated = mutate(host, seen.value, invocation, deny);
    if (mutated.kind !== "passed") return mutated;
    const isChanged = !deepEqual(mutated.value.object, seen.value.object);
    reinvocation.ran(name, policy.spec, isChanged);
    if (isChanged) change = mutated.value;
  }
  if (denials[0] === undefined) return passed(change);
  const causes = denials.map((denial) => ({ message: describe(denial) }));
  const status = forbiddenChange(first, "");
  const reason = denials[0].reason === undefined ? "Forbidden" : "Invalid";
  return refused({ ...status, message: causes[0]!.message, reason, details: { ...status.details, causes } });
}

function describe({ policy: { metadata }, binding, message }: Denial): string {
  const name = binding === null ? `"${metadata.name}"` : `'${metadata.name}' with binding '${binding.metadata.name}'`;
  return `policy ${name} denied request: ${message}`;
}

/**
 * Applies the mutations of one policy in order. Each mutation sees the result of the previous one, and a mutation that
 * fails is skipped.
 */
function mutate(
  host: Host,
  first: Change,
  { policy, params }: Invocation,
  deny: (message: string) => void,
): Outcome<Change> {
  let change = first;
  for (const mutation of first.object === null ? [] : (policy.spec.mutations ?? [])) {
    const evaluation = new Evaluation(host, change, scopeOf(policy), params);
    const patched = patchedBy(mutation, evaluation, host.typeOf(change.object!), change.object!);
    if (patched.error !== undefined) {
      deny(patched.error);
      continue;
    }
    const object = host.complete(patched.value, change.object!);
    if (typeof object === "string") return refused(internalError(object));
    // Unlike that of a webhook, the patch of a policy may not add unknown fields to a built-in kind.
    const [unknown] = canonical(patched.value as unknown as KubeObject).unknown;
    if (unknown !== undefined) return refused(internalError(`strict decoding error: unknown field "${unknown}"`));
    change = { ...change, object };
  }
  return passed(change);
}

function patchedBy(mutation: Mutation, evaluation: Evaluation, type: FieldType, object: KubeObject): Evaluated {
  const live = jsonOf(object);
  if (mutation.jsonPatch !== undefined) {
    const patch = evaluation.of(mutation.jsonPatch.expression, "jsonPatch");
    return patch.error === undefined ? withOperations(live, patch.value as readonly Json[]) : patch;
  }
  const config = evaluation.of(mutation.applyConfiguration?.expression ?? "", "applyConfiguration");
  if (config.error !== undefined) return config;
  const [unfit] = pathsIn(type, config.value, isUnfit);
  if (unfit !== undefined) {
    const why = pathsIn(type, config.value, isUndeclared).includes(unfit)
      ? "field not declared in schema"
      : "wrong type";
    return { error: `error applying patch: failed to convert patch object to typed object: ${unfit}: ${why}` };
  }
  const atomic = pathsIn(type, config.value, isAtomic);
  if (atomic.length === 0) return { value: merged(type, live, config.value) };
  const why = `may not mutate atomic arrays, maps or structs: ${atomic.join(", ")}`;
  return { error: `error applying patch: invalid ApplyConfiguration: ${why}` };
}

/** Applies JSON Patch operations to `live`. If a `test` operation finds a different value, returns `live` unchanged. */
function withOperations(live: Json, operations: readonly Json[]): Evaluated {
  let value = live;
  for (const operation of operations) {
    const { op = "", path = "" } = operation as { readonly op?: string; readonly path?: string };
    const next = jsonPatch(value, [operation]);
    const hasPlace = () => jsonPatch(value, [{ op: "replace", path, value: null }]) !== undefined;
    if (next === undefined && op === "test" && hasPlace()) return { value: live };
    if (next === undefined)
      return { error: `JSON Patch: ${op} operation does not apply: doc is missing path: ${path}: missing value` };
    value = next;
  }
  return { value };
}

/**
 * Whether a value in a policy's mutation is in an unknown field. `type` is the field's type, which is undefined if the
 * enclosing struct does not declare the field.
 */
function isUndeclared(type: FieldType | undefined): boolean {
  return type === undefined;
}

function isUnfit(type: FieldType | undefined, value: Json): boolean {
  return type === undefined || (value !== null && !hasShapeOf(type, value));
}

function isAtomic(type: FieldType | undefined, value: Json): boolean {
  return (
    type !== undefined &&
    type.kind !== "basic" &&
    value !== null &&
    typeof value === "object" &&
    relationOf(type, value) === "whole"
  );
}

/** Returns the paths of all nested values, including `value` itself, that satisfy the predicate `holds`. */
function pathsIn(type: FieldType | undefined, value: Json, holds: typeof isAtomic, path = ""): readonly string[] {
  const own = holds(type, value) ? [path] : [];
  if (type === undefined) return own;
  if (Array.isArray(value))
    return [...own, ...value.flatMap((item, i) => pathsIn(typeOfElement(type), item, holds, `${path}[${i}]`))];
  if (!isObject(value)) return own;
  const isDeclared = (name: string) =>
    type.kind !== "struct" || type.of.others !== undefined || type.of.fields.has(name);
  const inner = Object.entries(value).flatMap(([name, part]) =>
    pathsIn(isDeclared(name) ? typeOfField(type, name) : undefined, part, holds, `${path}.${name}`),
  );
  return [...own, ...inner];
}
