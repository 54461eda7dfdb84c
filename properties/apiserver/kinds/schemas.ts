/**
 * Validates a value by the OpenAPI schema of a custom resource (apiextensions-apiserver). Formats and embedded
 * resources are not checked.
 */

import { same } from "../../cluster/objects.ts";
import type { Value } from "./shape.ts";
import { sizeOf } from "./values.ts";

export const objectWith = (properties: object, more: object = {}) => ({ type: "object", properties, ...more });
export const listOf = (items: object, more: object = {}) => ({ type: "array", items, ...more });

const schemaOf = (schema: Value, name: string) => schema.properties?.[name] ?? schema.additionalProperties;

const isWithin = (size: number, least = -Infinity, most = Infinity) => size >= least && size <= most;

/** For each type of value, a test of whether a value satisfies the schema's constraints for that type. */
const CONSTRAINTS: Readonly<Record<string, (schema: Value, value: Value) => boolean>> = {
  number: ({ minimum, maximum, exclusiveMinimum, exclusiveMaximum, multipleOf }, value) =>
    isWithin(value, minimum, maximum) &&
    !(exclusiveMinimum && value === minimum) &&
    !(exclusiveMaximum && value === maximum) &&
    (multipleOf === undefined || value % multipleOf === 0),
  string: ({ minLength, maxLength, pattern = "" }, value) =>
    isWithin(value.length, minLength, maxLength) && new RegExp(pattern).test(value),
  array: (schema, value) => {
    const keys = schema["x-kubernetes-list-map-keys"];
    const identities = value.map((one: Value) => JSON.stringify(keys?.map((key: string) => one[key]) ?? one));
    return (
      isWithin(value.length, schema.minItems, schema.maxItems) &&
      value.every((one: Value) => satisfies(schema.items ?? {}, one)) &&
      (!schema["x-kubernetes-list-type"] || new Set(identities).size === value.length)
    );
  },
  object: (schema, value) =>
    isWithin(sizeOf(value), schema.minProperties, schema.maxProperties) &&
    (schema.required ?? []).every((name: string) => name in value) &&
    Object.keys(value).every((name) => satisfies(schemaOf(schema, name) ?? {}, value[name])),
};

export function satisfies(schema: Value, value: Value): boolean {
  if (value === null) return schema.nullable === true || schema.type === undefined;
  const type = Array.isArray(value) ? "array" : typeof value;
  const allowed = schema["x-kubernetes-int-or-string"] ? ["integer", "string"] : [schema.type ?? type];
  const fitting = (schemas: readonly Value[]) => schemas.filter((one) => satisfies(one, value)).length;
  const { allOf = [], anyOf, oneOf, not } = schema;
  return (
    (allowed.includes(type) || (allowed.includes("integer") && Number.isInteger(value))) &&
    (schema.enum?.some((one: Value) => same(one, value)) ?? true) &&
    (CONSTRAINTS[type]?.(schema, value) ?? true) &&
    fitting(allOf) === allOf.length &&
    (anyOf === undefined || fitting(anyOf) > 0) &&
    (oneOf === undefined || fitting(oneOf) === 1) &&
    (not === undefined || !satisfies(not, value))
  );
}
