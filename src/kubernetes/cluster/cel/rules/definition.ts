/** Checks the rules in a definition (apiextensions-apiserver apis/apiextensions/validation: validation.go, cel_validation.go). */
import { type Schema, schemaOfOthers } from "../../../../../models/apiserver/kinds/custom/schema.ts";
import { forbidden, invalid, notSupported, required } from "../../../../../models/apiserver/kinds/fields.ts";
import type { FieldError } from "../../../../../models/apiserver/strategy.ts";
import { asResource, REQUEST_BYTES_MAX, visible } from "../schema/declarations.ts";
import { compiledRulesOf, type Rule, rulesOf } from "./compile.ts";
import { normalizedFieldPath } from "./field-path.ts";

const EXPRESSION_COST_MAX = 10_000_000;
const SCHEMA_COST_MAX = 100_000_000;
const REASONS = ["FieldValueDuplicate", "FieldValueForbidden", "FieldValueInvalid", "FieldValueRequired"];

/** Returns the validation errors in the CEL rules of a structural schema. */
export function checkRules(schema: Schema, path: string): FieldError[] {
  const check = new RuleCheck();
  check.visit({ schema, path, count: 1, uncorrelated: null }, true);
  const { malformed, errors, costs } = check;
  const total = costs.reduce((sum, { cost }) => sum + cost, 0);
  if (total <= SCHEMA_COST_MAX) return [...malformed, ...errors];
  const highest = costs.filter(({ cost }) => cost >= SCHEMA_COST_MAX / 100).sort((one, other) => other.cost - one.cost);
  const contributed = "contributed to estimated rule cost total exceeding cost limit for entire OpenAPIv3 schema";
  const subject = "x-kubernetes-validations estimated rule cost total for entire OpenAPIv3 schema";
  return [
    ...malformed,
    ...errors,
    ...highest.slice(0, 4).map(({ field }) => forbidden(field, contributed)),
    forbidden(path, tooCostly(subject, total / SCHEMA_COST_MAX)),
  ];
}

function tooCostly(subject: string, factor: number): string {
  const times = factor > 100 ? "more than 100" : factor.toFixed(factor < 1.5 ? 6 : 1);
  const advice = "adding maxItems, maxProperties, and maxLength where arrays, maps, and strings are declared";
  return `${subject} exceeds budget by factor of ${times}x (try simplifying the rule, or ${advice})`;
}

interface Place {
  readonly schema: Schema;
  readonly path: string;
  /**
   * The maximum number of times that this value can occur in one object. Null if an enclosing list or map has no size
   * limit.
   */
  readonly count: number | null;
  /**
   * The path of the outermost enclosing list that has no keys, or null. The elements of such a list cannot be matched
   * with their old values in an update.
   */
  readonly uncorrelated: string | null;
}

class RuleCheck {
  /**
   * Errors in the parts of rules other than their expressions. If a schema or anything nested in it has such an error,
   * that schema's rules are not compiled.
   */
  readonly malformed: FieldError[] = [];
  readonly errors: FieldError[] = [];
  readonly costs: { readonly field: string; readonly cost: number }[] = [];

  visit(place: Place, isRoot = false): void {
    const { schema, path, uncorrelated } = place;
    const before = this.malformed.length;
    const isMap = schema.type === "object" && schema.additionalProperties !== undefined;
    const most = schema.type === "array" ? schema.maxItems : isMap ? schema.maxProperties : 1;
    const count = place.count === null || most === undefined ? null : place.count * Math.max(0, most);
    const others = schemaOfOthers(schema);
    if (others !== undefined) this.visit({ schema: others, path: `${path}.additionalProperties`, count, uncorrelated });
    for (const [name, property] of Object.entries(schema.properties ?? {}))
      this.visit({ schema: property, path: `${path}.properties[${name}]`, count, uncorrelated });
    if (schema.items !== undefined) {
      const outermost = uncorrelated ?? (schema["x-kubernetes-list-type"] === "map" ? null : path);
      this.visit({ schema: schema.items, path: `${path}.items`, count, uncorrelated: outermost });
    }
    const rules = rulesOf(schema);
    for (const [i, rule] of rules.entries())
      this.malformed.push(...errorsOf(rule, `${path}.x-kubernetes-validations[${i}]`, schema));
    if (rules.length > 0 && this.malformed.length === before)
      this.#compile(place, isRoot ? asResource(schema) : visible(schema));
  }

  #compile({ path, count, uncorrelated }: Place, seen: Schema): void {
    const field = `${path}.x-kubernetes-validations`;
    const compiled = compiledRulesOf(seen);
    if (compiled === null) {
      const cause = "unable to convert structural schema to CEL declarations";
      const message = `Internal error: internal error: failed to construct type information for x-kubernetes-validations rules: ${cause}`;
      this.errors.push({ field, reason: "InternalError", message });
      return;
    }
    const { type, rules } = compiled;
    const evaluations = count ?? Math.floor(REQUEST_BYTES_MAX / (type.bytesMin + 1));
    for (const [i, { rule, program, message }] of rules.entries()) {
      const at = `${field}[${i}]`;
      if (typeof program === "string") this.errors.push(invalid(`${at}.rule`, asInGo(rule), program));
      else this.#count(at, "rule", program.estimate(type) * evaluations);
      if (typeof message === "string") this.errors.push(invalid(`${at}.messageExpression`, asInGo(rule), message));
      else if (message !== null) this.#count(at, "messageExpression", message.estimate(type));
      const isTransition = typeof program !== "string" && program.uses("oldSelf");
      if (isTransition && uncorrelated !== null) {
        const detail = `oldSelf cannot be used on the uncorrelatable portion of the schema within ${uncorrelated}`;
        this.errors.push(invalid(`${at}.rule`, rule.rule, detail));
      }
      if (!isTransition && rule.optionalOldSelf !== undefined) {
        const detail = "may not be set if oldSelf is not used in rule";
        this.errors.push(invalid(`${at}.optionalOldSelf`, rule.optionalOldSelf, detail));
      }
    }
  }

  #count(at: string, part: string, cost: number): void {
    const field = `${at}.${part}`;
    this.costs.push({ field, cost });
    if (cost > EXPRESSION_COST_MAX)
      this.errors.push(forbidden(field, tooCostly(`estimated ${part} cost`, cost / EXPRESSION_COST_MAX)));
  }
}

/** Converts a rule to the fields of Go's internal type, which is how error messages show it. */
function asInGo(written: Rule): object {
  const { rule = "", message = "", messageExpression = "", reason, fieldPath = "", optionalOldSelf } = written;
  return {
    Rule: rule,
    Message: message,
    MessageExpression: messageExpression,
    Reason: reason ?? null,
    FieldPath: fieldPath,
    OptionalOldSelf: optionalOldSelf ?? null,
  };
}

function errorsOf(written: Rule, at: string, schema: Schema): FieldError[] {
  const { rule = "", message = "", messageExpression = "", reason, fieldPath = "" } = written;
  const errors: FieldError[] = [];
  const isBlank = (text: string) => text !== "" && text.trim() === "";
  const hasBreak = (text: string) => /[\n\r]/.test(text);
  if (rule.trim() === "") errors.push(required(`${at}.rule`, "rule is not specified"));
  else if (isBlank(message)) errors.push(invalid(`${at}.message`, message, "must be non-empty if specified"));
  else if (hasBreak(message.trim())) errors.push(invalid(`${at}.message`, message, "must not contain line breaks"));
  else if (hasBreak(rule.trim()) && message === "")
    errors.push(required(`${at}.message`, "message must be specified if rule contains line breaks"));
  if (isBlank(messageExpression))
    errors.push(required(`${at}.messageExpression`, "messageExpression must be non-empty if specified"));
  if (reason !== undefined && !REASONS.includes(reason)) errors.push(notSupported(`${at}.reason`, reason, REASONS));
  const wrongPath = (detail: string) => errors.push(invalid(`${at}.fieldPath`, fieldPath, detail));
  if (isBlank(fieldPath)) wrongPath("must be non-empty if specified");
  if (hasBreak(fieldPath)) wrongPath("must not contain line breaks");
  if (normalizedFieldPath(fieldPath, schema) === null) wrongPath("must be a valid path");
  return errors;
}
