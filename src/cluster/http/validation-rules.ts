import { Environment } from "@marcbachmann/cel-js";
import { API_RULES, type ApiRules } from "../../../models/apiserver/index.ts";
import type { Definition, Schema } from "../../../models/apiserver/kinds/custom/schema.ts";
import { schemaOfOthers, storedVersionOf } from "../../../models/apiserver/kinds/custom/schema.ts";
import { withSchemaLibraries } from "../../../models/apiserver/kinds/custom/strategy.ts";
import type { FieldError } from "../../../models/apiserver/strategy.ts";
import { deepEqual } from "../../../models/machinery/equality.ts";
import type { Json, KubeObject } from "../../../models/machinery/kinds/index.ts";
import { compileRe2 } from "../re2.ts";

/**
 * The CEL rules of a CustomResourceDefinition (`x-kubernetes-validations`; apiextensions-apiserver
 * apiserver/schema/cel). A rule that uses functions of Kubernetes' own, such as `quantity`, is not checked.
 */

interface Rule {
  readonly rule: string;
  readonly message?: string;
  readonly messageExpression?: string;
  readonly reason?: string;
  readonly fieldPath?: string;
  readonly optionalOldSelf?: boolean;
}

type Ruled = Schema & { readonly "x-kubernetes-validations"?: readonly Rule[] };
type JsonObject = { readonly [key: string]: Json };

const environment = new Environment({
  unlistedVariablesAreDyn: true,
  homogeneousAggregateLiterals: false,
  enableOptionalTypes: true,
});

type Program = (variables: Readonly<Record<string, unknown>>) => unknown;

/** Expressions that were read before. Null: they cannot be. */
const programs = new Map<string, Program | null>();

function programOf(expression: string): Program | null {
  const known = programs.get(expression);
  if (known !== undefined) return known;
  let program: Program | null = null;
  try {
    program = environment.parse(expression) as unknown as Program;
  } catch {}
  programs.set(expression, program);
  return program;
}

/** The value of an expression; undefined: it has none. */
function evaluated(expression: string, variables: Readonly<Record<string, unknown>>): unknown {
  try {
    return programOf(expression)?.(variables);
  } catch {
    return undefined;
  }
}

/** The conditions of webhooks. Numbers without a fraction are integers, as in objects of the API. */
export const matchesCelCondition: NonNullable<ApiRules["holds"]> = (expression, variables) => {
  const value = evaluated(expression, withIntegers(variables) as Readonly<Record<string, unknown>>);
  return typeof value === "boolean" ? value : undefined;
};

function withIntegers(value: unknown): unknown {
  if (typeof value === "number") return Number.isInteger(value) ? BigInt(value) : value;
  if (Array.isArray(value)) return value.map(withIntegers);
  if (typeof value !== "object" || value === null) return value;
  return Object.fromEntries(Object.entries(value).map(([key, inner]) => [key, withIntegers(inner)]));
}

/** Whether a definition has any rules. Definitions never change. */
const ruled = new WeakMap<KubeObject, Ruled | null>();

function schemaWithRules(definition: KubeObject): Ruled | null {
  const known = ruled.get(definition);
  if (known !== undefined) return known;
  const schema = storedVersionOf(definition as Definition)?.schema?.openAPIV3Schema;
  const found = schema !== undefined && JSON.stringify(schema).includes('"x-kubernetes-validations"') ? schema : null;
  ruled.set(definition, found);
  return found;
}

const strategyWithPatterns = withSchemaLibraries(API_RULES.strategyFor, { compilePattern: compileRe2 });

/** The strategies of all kinds. Those of custom resources also check the rules of their definition. */
export const strategyWithRules: ApiRules["strategyFor"] = (resource, object, definition) => {
  const strategy = strategyWithPatterns(resource, object, definition);
  const schema = definition === undefined ? null : schemaWithRules(definition);
  if (schema === null) return strategy;
  const check = (errors: readonly FieldError[], next: KubeObject, old: KubeObject | null): readonly FieldError[] => {
    if (errors.some(({ reason }) => BLOCKING.includes(reason))) return [...errors, UNCHECKED];
    const found = [...errors];
    validate(schema, next as unknown as Json, (old ?? undefined) as Json | undefined, "", found);
    return found;
  };
  return {
    ...strategy,
    validate: (next) => check(strategy.validate(next), next, null),
    validateUpdate: (next, old) => check(strategy.validateUpdate(next, old), next, old),
    validateStatusUpdate: (next, old) => check(strategy.validateStatusUpdate(next, old), next, old),
  };
};

/** Errors after which a rule might see something that it does not expect (registry/customresource, hasBlockingErr). */
const BLOCKING: readonly string[] = [
  "FieldValueNotSupported",
  "FieldValueRequired",
  "FieldValueTooLong",
  "FieldValueTooMany",
  "FieldValueTypeInvalid",
];
const UNCHECKED: FieldError = {
  field: "<nil>",
  reason: "FieldValueInvalid",
  message:
    "Invalid value: null: some validation rules were not checked because the object was invalid; correct the existing errors to complete validation",
};

function validate(schema: Ruled, value: Json, old: Json | undefined, path: string, errors: FieldError[]): void {
  // What has not changed was valid before, or may stay as it is.
  if (old !== undefined && path !== "" && deepEqual(value, old)) return;
  for (const rule of schema["x-kubernetes-validations"] ?? []) {
    const isTransition = /\boldSelf\b/.test(rule.rule);
    if (isTransition && old === undefined) continue;
    const variables = { self: typed(schema, value), ...(isTransition ? { oldSelf: typed(schema, old!) } : {}) };
    if (evaluated(rule.rule, variables) === false) errors.push(ruleError(schema, rule, variables, path));
  }
  if (Array.isArray(value)) {
    const keys = schema["x-kubernetes-list-map-keys"] ?? [];
    const before = keys.length > 0 && Array.isArray(old) ? (old as readonly JsonObject[]) : [];
    value.forEach((item, i) => {
      const same = before.find((one) => keys.every((key) => deepEqual(one[key], item[key])));
      validate(schema.items ?? {}, item, same, `${path}[${i}]`, errors);
    });
  } else if (typeof value === "object" && value !== null)
    for (const [name, inner] of Object.entries(value as JsonObject)) {
      const property = schema.properties?.[name] ?? schemaOfOthers(schema);
      const before = (old as JsonObject | undefined)?.[name];
      if (property !== undefined) validate(property, inner, before, path === "" ? name : `${path}.${name}`, errors);
    }
}

function ruleError(
  { type = "object" }: Ruled,
  rule: Rule,
  variables: Readonly<Record<string, unknown>>,
  path: string,
): FieldError {
  const {
    messageExpression,
    message = `failed rule: ${rule.rule}`,
    reason = "FieldValueInvalid",
    fieldPath = "",
  } = rule;
  const own = messageExpression === undefined ? undefined : evaluated(messageExpression, variables);
  const text = typeof own === "string" ? own : message;
  const field = `${path}${fieldPath}`.replace(/^\./, "");
  const starts: Readonly<Record<string, string>> = {
    FieldValueRequired: "Required value",
    FieldValueForbidden: "Forbidden",
    FieldValueDuplicate: `Duplicate value: ${JSON.stringify(type)}`,
  };
  return {
    field: field || "<nil>",
    reason,
    message: `${starts[reason] ?? `Invalid value: ${JSON.stringify(type)}`}: ${text}`,
  };
}

/** The value as CEL sees it: integers are no doubles, and names of fields have only letters, digits and `_`. */
function typed(schema: Ruled, value: Json): unknown {
  if (typeof value === "number")
    return schema.type === "integer" || schema["x-kubernetes-int-or-string"] === true
      ? BigInt(Math.trunc(value))
      : value;
  if (Array.isArray(value)) return value.map((item) => typed(schema.items ?? {}, item));
  if (typeof value !== "object" || value === null) return value;
  const others = schemaOfOthers(schema) ?? {};
  return Object.fromEntries(
    Object.entries(value as JsonObject).flatMap(([name, inner]) => {
      const property = schema.properties?.[name];
      if (property === undefined) return [[name, typed(others, inner)]];
      const seen = typed(property, inner);
      // Rules may use both `__namespace__` and `namespace` (apiserver cel/types.go, recognizeKeywordAsFieldName).
      return RESERVED.has(name)
        ? [
            [escaped(name), seen],
            [name, seen],
          ]
        : [[escaped(name), seen]];
    }),
  );
}

const RESERVED: ReadonlySet<string> = new Set(
  "true false null in as break const continue else for function if import let loop package namespace return var void while".split(
    " ",
  ),
);

/** apiserver cel/escaping.go, Escape. */
function escaped(name: string): string {
  if (RESERVED.has(name)) return `__${name}__`;
  return name
    .replaceAll("__", "__underscores__")
    .replaceAll(".", "__dot__")
    .replaceAll("-", "__dash__")
    .replaceAll("/", "__slash__");
}
