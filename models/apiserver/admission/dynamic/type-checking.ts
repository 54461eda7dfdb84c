/**
 * Checks the expressions of a validating policy against the fields of the kinds that it names, and writes the warnings
 * into its status (kubernetes pkg/controller/validatingadmissionpolicystatus; policy/validating/typechecking.go).
 */
import type { ApiRequest } from "../../../machinery/api.ts";
import type { Json } from "../../../machinery/kinds/index.ts";
import { parseApiVersion } from "../../../machinery/resources.ts";
import { structOfKind } from "../../../machinery/types/index.ts";
import type { ObjectReader } from "../../authorization/authorizer.ts";
import { describeKind, paramResourceOf } from "./bindings.ts";
import { scopeOf } from "./evaluation.ts";
import type { Expressions, Fields } from "./expressions.ts";
import { findServed, type Served } from "./resources.ts";
import { type Policy, REGISTERED } from "./types.ts";

type Lister = Pick<ObjectReader, "list">;

const KINDS_MAX = 10;

/**
 * Returns the status patches, each with an id, that record the type-checking result of every validating policy whose
 * generation has not been observed yet. As in the real controller's `reconcile`, a patch has no UID precondition.
 */
export function typeChecksDue(objects: Lister, expressions: Expressions): readonly (readonly [string, ApiRequest])[] {
  const resource = REGISTERED.validating.policies;
  return (objects.list(resource, "") as readonly Policy[]).flatMap((policy) => {
    const { name, generation } = policy.metadata;
    if (generation === undefined || generation <= (policy.status?.observedGeneration ?? 0)) return [];
    const warnings = warningsOf(objects, expressions, policy);
    const typeChecking = { expressionWarnings: warnings.length === 0 ? null : warnings };
    const patch = { status: { observedGeneration: generation, typeChecking } };
    const at = { resource, namespace: "", name, subresource: "status" } as const;
    const fieldManager = "validatingadmissionpolicy-status";
    return [[`policy ${name}`, { verb: "patch", ...at, type: "merge", patch, dryRun: false, fieldManager }] as const];
  });
}

function warningsOf(objects: Lister, expressions: Expressions, policy: Policy): readonly Json[] {
  const kinds = kindsOf(objects, policy);
  const params = fieldsOf(paramResourceOf(objects, policy));
  return (policy.spec.validations ?? []).flatMap((validation, i) =>
    (["expression", "messageExpression"] as const).flatMap((part) => {
      const expression = validation[part];
      const errors = kinds.flatMap((kind) => {
        const fields = fieldsOf(kind);
        const error = expression && fields && expressions.typeErrorOf(expression, scopeOf(policy), fields, params);
        return error ? `${describeKind(kind)}: ${error}\n` : [];
      });
      return errors.length === 0 ? [] : { fieldRef: `spec.validations[${i}].${part}`, warning: errors.join("\n") };
    }),
  );
}

/**
 * Returns the served resources that a policy's rules name, against which its expressions are type-checked. Wildcards
 * and subresources are skipped.
 */
function kindsOf(objects: Lister, { spec }: Policy): readonly Served[] {
  const found = new Map<string, Served>();
  for (const { apiGroups = [], apiVersions = [], resources = [] } of spec.matchConstraints?.resourceRules ?? [])
    for (const group of apiGroups)
      for (const version of apiVersions)
        for (const plural of resources) {
          const served = findServed(
            objects,
            (one) =>
              one.group === group &&
              parseApiVersion(one.apiVersion).version === version &&
              one.name.split(".")[0] === plural,
          );
          if (served !== undefined && found.size < KINDS_MAX) found.set(describeKind(served), served);
        }
  return [...found.keys()].sort().map((name) => found.get(name)!);
}

function fieldsOf(served: Served | undefined): Fields | undefined {
  if (served === undefined) return undefined;
  const { apiVersion, kind, schema } = served;
  if (schema !== undefined) return { kind, schema };
  const struct = structOfKind(apiVersion, kind);
  return struct && { kind, struct };
}
