/** A custom resource whose schema has each kind of constraint (kubernetes tasks, Extend the Kubernetes API with CustomResourceDefinitions). */
import { isObject } from "../../../src/checkers/plain-data.ts";
import { same } from "../../cluster/objects.ts";
import { type KindRules, rule, type Shape, type Value } from "./shape.ts";
import { isAddress, manifest, sizeOf, subdomain } from "./values.ts";

const [integer, string] = [{ type: "integer" }, { type: "string" }];
const objectWith = (properties: object, more: object = {}) => ({ type: "object", properties, ...more });
const listOf = (items: object, more: object = {}) => ({ type: "array", items, ...more });
const [positive, even] = [{ minimum: 1 }, { multipleOf: 2 }];

/** The fields of the spec, each with its schema and its examples. */
const FIELDS: Readonly<Record<string, readonly [schema: object, ...examples: Value[]]>> = {
  closed: [{ ...integer, minimum: 1, maximum: 3 }, 0, 1, 3, 4, 1.5, "1", null],
  open: [{ type: "number", minimum: 1, maximum: 3, exclusiveMinimum: true, exclusiveMaximum: true }, 1, 1.5, 3],
  word: [{ ...string, minLength: 2, maxLength: 3, pattern: "^[a-z]*$" }, "a", "ab", "abc", "abcd", "A1", 1],
  choice: [{ ...string, enum: ["a", "b"] }, "b", "c"],
  flag: [{ type: "boolean", nullable: true }, false, null, "true"],
  address: [{ ...string, format: "ipv4" }, "192.0.2.1", "a"],
  port: [{ "x-kubernetes-int-or-string": true }, 1, "a", true, 1.5],
  list: [listOf({ ...integer, default: 1 }, { minItems: 1, maxItems: 2 }), [], [null], [2, 2], [1, 2, 3], ["a"], {}],
  set: [listOf(string, { "x-kubernetes-list-type": "set" }), ["a", "b"], ["a", "b", "a"]],
  keyed: [
    listOf(objectWith({ key: string, value: integer }, { required: ["key"] }), {
      "x-kubernetes-list-type": "map",
      "x-kubernetes-list-map-keys": ["key"],
    }),
    ...["a", "b"].map((key) => [
      { key: "a", other: 1 },
      { key, value: 1 },
    ]),
    [{ value: 1 }],
  ],
  map: [
    { type: "object", additionalProperties: integer, minProperties: 1, maxProperties: 2 },
    {},
    { a: 1 },
    { a: 1, b: 1 },
    { a: 1, b: 1, c: 1 },
    { a: "1" },
    [],
  ],
  defaults: [
    objectWith({ a: { ...integer, default: 1 }, b: objectWith({ c: { ...string, default: "c" } }, { default: {} }) }),
    ...[{}, { a: 2, b: { c: "d" } }, { a: null }, { x: 1, y: 1 }],
  ],
  free: [
    objectWith({ a: objectWith({}) }, { "x-kubernetes-preserve-unknown-fields": true }),
    { a: { x: 1 }, b: { x: 1 } },
  ],
  all: [{ ...integer, allOf: [positive, even] }, 0, 1, 2],
  any: [{ ...integer, anyOf: [positive, even] }, -1, 0, 2],
  one: [{ ...integer, oneOf: [positive, even] }, -1, 1, 2],
  not: [{ ...integer, not: even }, 1, 2],
};

const SCHEMA = objectWith(Object.fromEntries(Object.entries(FIELDS).map(([name, [schema]]) => [name, schema])));

const schemaOf = (schema: Value, name: string) => schema.properties?.[name] ?? schema.additionalProperties;

/** The value without unknown fields, and with defaults. A null that is not allowed counts as left out. */
function completedBy(schema: Value, stated: Value): Value {
  const value = stated === undefined || (stated === null && !schema.nullable) ? schema.default : stated;
  if (Array.isArray(value) && schema.items) return value.map((one) => completedBy(schema.items, one));
  if (!isObject(value)) return value;
  const fields = Object.keys({ ...schema.properties, ...value }).map((name) => {
    const own = schemaOf(schema, name);
    const unknown = schema["x-kubernetes-preserve-unknown-fields"] ? value[name] : undefined;
    return [name, own === undefined ? unknown : completedBy(own, value[name])];
  });
  return Object.fromEntries(fields.filter(([, inner]) => inner !== undefined));
}

const isWithin = (size: number, least = -Infinity, most = Infinity) => size >= least && size <= most;

/** By the type of a value: whether it keeps the constraints for that type. */
const CONSTRAINTS: Readonly<Record<string, (schema: Value, value: Value) => boolean>> = {
  number: ({ minimum, maximum, exclusiveMinimum, exclusiveMaximum, multipleOf }, value) =>
    isWithin(value, minimum, maximum) &&
    !(exclusiveMinimum && value === minimum) &&
    !(exclusiveMaximum && value === maximum) &&
    (multipleOf === undefined || value % multipleOf === 0),
  string: ({ minLength, maxLength, pattern = "", format }, value) =>
    isWithin(value.length, minLength, maxLength) &&
    new RegExp(pattern).test(value) &&
    (format !== "ipv4" || isAddress(value)),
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

function satisfies(schema: Value, value: Value): boolean {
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

const examples = Object.entries(FIELDS).flatMap(([name, [, ...values]]) => values.map((value) => ({ [name]: value })));

const spec: Shape = {
  type: "any",
  sample: { other: 1 },
  prepare: (value) => completedBy(SCHEMA, value),
  rules: [rule("must satisfy its schema", (value) => satisfies(SCHEMA, value), ...examples)],
};

const GROUP = "rules.seatrial.io";

export const CUSTOM_RESOURCE: KindRules = {
  apiVersion: `${GROUP}/v1`,
  kind: "Sample",
  shape: manifest(subdomain, {}, { spec }),
  definition: {
    apiVersion: "apiextensions.k8s.io/v1",
    kind: "CustomResourceDefinition",
    metadata: { name: `samples.${GROUP}` },
    spec: {
      group: GROUP,
      scope: "Namespaced",
      names: { plural: "samples", kind: "Sample" },
      versions: [
        { name: "v1", served: true, storage: true, schema: { openAPIV3Schema: objectWith({ spec: SCHEMA }) } },
      ],
    },
  },
};
