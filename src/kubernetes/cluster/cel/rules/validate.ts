/** Checks a custom resource by the rules of its schema (apiextensions-apiserver apiserver/schema/cel/validation.go). */

import { type Schema, schemaOfField, schemaOfOthers } from "../../../../../models/apiserver/kinds/custom/schema.ts";
import { duplicate, forbidden, invalid, required, withoutValue } from "../../../../../models/apiserver/kinds/fields.ts";
import type { FieldError } from "../../../../../models/apiserver/strategy.ts";
import { isObject } from "../../../../../models/kernel/index.ts";
import { utf8Length } from "../../../../../models/machinery/base64.ts";
import { deepEqual } from "../../../../../models/machinery/equality.ts";
import type { Json } from "../../../../../models/machinery/kinds/index.ts";
import { ownField } from "../../../../../models/machinery/meta.ts";
import type { Program } from "../language/program.ts";
import { fromJson, identityOf, NO_OVERLOAD, Optional, type Value } from "../language/values.ts";
import { asResource, visible } from "../schema/declarations.ts";
import { typed } from "../schema/values.ts";
import { type CompiledRule, compiledRulesOf, type Rule, rulesOf } from "./compile.ts";
import { childPath, normalizedFieldPath } from "./field-path.ts";

/** The total cost budget of all rules for one object (apiserver apis/cel/config.go). */
const BUDGET = 10_000_000;
const MESSAGE_BYTES_MAX = 5 * 1024;
const NO_FURTHER = "no further validation rules will be run";

interface RuleOptions {
  /** Whether the schema is that of a whole object. Default: true. */
  readonly isRoot?: boolean;
  /** The path of the value in errors. */
  readonly path?: string;
  /** Whether a value that an update leaves unchanged may break a rule, with a warning. Default: true. */
  readonly ratchets?: boolean;
}

/**
 * Validates a value against the CEL rules of its schema. A rule that cannot be evaluated counts as an error. In an
 * update, `old` is the stored value.
 */
export function validateByRules(
  schema: Schema,
  value: Json,
  old: Json | undefined,
  { isRoot = true, path = "", ratchets = true }: RuleOptions = {},
): { readonly errors: FieldError[]; readonly warnings: string[] } {
  const validation = new Validation(ratchets, path);
  const isUnchanged = () => isSame(schema, value, old);
  validation.visit({ schema, value, old, path, isUnchanged }, isRoot);
  return { errors: validation.errors, warnings: validation.warnings };
}

const HAS_RULES = new WeakMap<Schema, boolean>();

function hasRules(schema: Schema): boolean {
  return HAS_RULES.getOrInsertComputed(schema, () => {
    const children = [schema.items, schemaOfOthers(schema), ...Object.values(schema.properties ?? {})];
    return rulesOf(schema).length > 0 || children.some((child) => child !== undefined && hasRules(child));
  });
}

function fieldOf(object: Json | undefined, name: string): Json | undefined {
  return isObject(object) ? ownField(object, name) : undefined;
}

/**
 * Returns a function that finds the old value of a list element in `old`. Only the elements of lists with keys have an
 * old value.
 */
function predecessors(schema: Schema, old: Json | undefined): (item: Json) => Json | undefined {
  if (schema["x-kubernetes-list-type"] !== "map" || !Array.isArray(old)) return () => undefined;
  const keys = schema["x-kubernetes-list-map-keys"] ?? [];
  const keyOf = (item: Json) => identityOf(fromJson(keys.map((key) => fieldOf(item, key) ?? null)));
  const items = new Map((old as readonly Json[]).toReversed().map((item) => [keyOf(item), item]));
  return (item) => items.get(keyOf(item));
}

/**
 * Whether an update leaves a value of a custom resource unchanged. The order of a list with keys (list type `map`) does
 * not count (apiserver cel/common/equality.go).
 */
function isSame(schema: Schema | undefined, value: Json, old: Json | undefined): boolean {
  // Upstream finds no counterpart for a field without a schema, such as `metadata.name`, so its object counts as changed.
  if (schema === undefined || old === undefined) return false;
  if (isObject(value) && isObject(old)) {
    const names = Object.keys(value);
    if (names.length !== Object.keys(old).length) return false;
    return names.every((name) => isSame(schemaOfField(schema, name), value[name]!, fieldOf(old, name)));
  }
  if (!Array.isArray(value) || !Array.isArray(old) || schema["x-kubernetes-list-type"] !== "map")
    return deepEqual(value, old);
  const before = predecessors(schema, old);
  return value.length === old.length && value.every((item) => isSame(schema.items, item, before(item)));
}

/**
 * A value within a custom resource that is being validated by CEL rules, with its schema, its field path, and its old
 * value in an update.
 */
interface Place {
  readonly schema: Schema;
  readonly value: Json;
  readonly old: Json | undefined;
  readonly path: string;
  /**
   * Whether the update leaves the value unchanged. For a value that cannot be matched with an old one, whether the
   * update leaves its parent unchanged.
   */
  readonly isUnchanged: () => boolean;
}

type Variables = (name: string) => Value | undefined;

class Validation {
  readonly errors: FieldError[] = [];
  readonly warnings: string[] = [];
  /** The remaining cost budget. Once it is negative, no further rule runs. */
  #budget = BUDGET;
  readonly #ratchets: boolean;
  readonly #top: string;

  constructor(ratchets: boolean, top: string) {
    this.#top = top;
    this.#ratchets = ratchets;
  }

  visit(place: Place, isRoot = false): void {
    const { schema, value, old, path } = place;
    if (value === null || this.#budget < 0 || !hasRules(schema)) return;
    if (rulesOf(schema).length > 0) this.#check(place, isRoot ? asResource(schema) : visible(schema));
    const descend = (schema: Schema | undefined, value: Json, old: Json | undefined, path: string, ratchets = true) => {
      if (schema === undefined || !hasRules(schema)) return;
      const isUnchanged = old === undefined ? place.isUnchanged : () => isSame(schema, value, old);
      this.visit({ schema, value, old, path, isUnchanged: () => ratchets && isUnchanged() });
    };
    if (Array.isArray(value)) {
      const before = predecessors(schema, old);
      for (const [i, item] of value.entries()) descend(schema.items, item, before(item), `${path}[${i}]`);
    } else if (isObject(value))
      for (const [name, inner] of Object.entries(value)) {
        const at = schema.properties === undefined ? `${path}[${name}]` : childPath(path, name);
        // The stored object may have been written with another version.
        const ratchets = path !== this.#top || (name !== "apiVersion" && name !== "kind");
        descend(schemaOfField(schema, name), inner, fieldOf(old, name), at, ratchets);
      }
  }

  /**
   * Evaluates the CEL validation rules for one value of a custom resource, and records their failures. `seen` is the
   * value's schema as the rules see it, which for a resource includes `kind`, `apiVersion` and the name.
   */
  #check(place: Place, seen: Schema): void {
    const compiled = compiledRulesOf(seen);
    if (compiled === null) {
      this.#refuse(place, "rule compiler initialization error: failed to convert to declType for CEL validation rules");
      return;
    }
    const old = place.old ?? undefined;
    const values = new Map<string, Value>();
    const variable = (name: string) => {
      const json = name === "self" ? place.value : old;
      return json === undefined ? undefined : values.getOrInsertComputed(name, () => typed(json, seen));
    };
    for (const rule of compiled.rules) {
      const failure = this.#budget < 0 ? null : this.#run(rule, place, variable);
      if (failure !== null) this.#refuse(place, failure);
    }
  }

  /**
   * Runs one rule. Returns an error message if the rule could not be evaluated, or null if it was evaluated or does not
   * apply.
   */
  #run(compiled: CompiledRule, place: Place, variable: Variables): string | null {
    const { rule, program } = compiled;
    if (typeof program === "string") return `rule compile error: ${program}`;
    const isTransition = program.uses("oldSelf");
    const isOptional = rule.optionalOldSelf === true;
    if (isTransition && !isOptional && (place.old ?? null) === null) return null;
    const result = program.run((name) =>
      isOptional && name === "oldSelf" ? new Optional(variable(name)) : variable(name),
    );
    this.#budget -= result.cost;
    if (this.#budget < 0) return `validation failed due to running out of cost budget, ${NO_FURTHER}`;
    if (result.kind === "tooCostly") this.#budget = -1;
    if (result.kind !== "value") return describeFailure(result.message, result.kind === "tooCostly", nameOf(rule));
    if (result.value === true) return null;
    const error = this.#violation(compiled, place, variable);
    if (this.#ratchets && !isTransition && place.isUnchanged()) this.warnings.push(`${error.field}: ${error.message}`);
    else this.errors.push(error);
    return null;
  }

  #violation({ rule, message }: CompiledRule, place: Place, variable: Variables): FieldError {
    const inner = normalizedFieldPath(rule.fieldPath ?? "", place.schema);
    const field = (inner ? childPath(place.path, inner) : place.path) || "<nil>";
    const text = message === null || typeof message === "string" ? null : this.#messageOf(message, rule, variable);
    if (this.#budget < 0) return invalid(field, place.schema.type ?? "", text!);
    return errorOf(rule, field, place, text ?? `${rule.message ? "" : "failed rule: "}${nameOf(rule)}`);
  }

  /**
   * Evaluates a rule's `messageExpression`. Returns the message, or an error text if a cost limit was exceeded and no
   * further rule may run. Returns null if the expression yields no usable message.
   */
  #messageOf(message: Program, rule: Rule, variable: Variables): string | null {
    const result = message.run(variable);
    this.#budget -= result.cost;
    if (this.#budget < 0) return `messageExpression evaluation failed due to running out of cost budget, ${NO_FURTHER}`;
    if (result.kind === "tooCostly") {
      this.#budget = -1;
      return `${NO_FURTHER} due to call cost exceeds limit for messageExpression: ${JSON.stringify(rule.messageExpression)}`;
    }
    return result.kind === "value" ? usableMessage(result.value) : null;
  }

  #refuse({ path, schema }: Place, detail: string): void {
    this.errors.push(invalid(path || "<nil>", schema.type ?? "", detail));
  }
}

/** The value of a `messageExpression`, if it is one line of text that is not too long. */
export function usableMessage(value: Value): string | null {
  const text = typeof value === "string" ? value.trim() : "";
  return text === "" || text.includes("\n") || utf8Length(text) > MESSAGE_BYTES_MAX ? null : text;
}

function nameOf({ message, rule = "" }: Rule): string {
  return (message || rule).trim();
}

function describeFailure(error: string, isTooCostly: boolean, rule: string): string {
  if (isTooCostly) return `'${error}': ${NO_FURTHER} due to call cost exceeds limit for rule: ${rule}`;
  if (!error.startsWith(NO_OVERLOAD)) return `${error} evaluating rule: ${rule}`;
  return `'${error}': call arguments did not match a supported operator, function or macro signature for rule: ${rule}`;
}

function errorOf({ reason }: Rule, field: string, { schema, value }: Place, detail: string): FieldError {
  const isShown = schema.type !== "object" && schema.type !== "array";
  switch (reason) {
    case "FieldValueForbidden":
      return forbidden(field, detail);
    case "FieldValueRequired":
      return required(field, detail);
    case "FieldValueDuplicate":
      return isShown ? duplicate(field, value) : { field, reason, message: "Duplicate value" };
    default:
      return isShown ? invalid(field, value, detail) : withoutValue(field, detail);
  }
}
