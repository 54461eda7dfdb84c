/** A custom resource whose schema has each kind of constraint (kubernetes tasks, Extend the Kubernetes API with CustomResourceDefinitions). */

import { FORMATS } from "./formats.ts";
import { completedBy, listOf, objectWith, satisfies } from "./schemas.ts";
import { type KindRules, rule, type Shape, type Value } from "./shape.ts";
import { manifest, subdomain } from "./values.ts";

const [integer, string] = [{ type: "integer" }, { type: "string" }];
const [positive, even] = [{ minimum: 1 }, { multipleOf: 2 }];

/** The fields of the spec, each with its schema and its examples. */
const FIELDS: Readonly<Record<string, readonly [schema: object, ...examples: Value[]]>> = {
  closed: [{ ...integer, minimum: 1, maximum: 3 }, 0, 1, 3, 4, 1.5, "1", null],
  open: [{ type: "number", minimum: 1, maximum: 3, exclusiveMinimum: true, exclusiveMaximum: true }, 1, 1.5, 3],
  word: [{ ...string, minLength: 2, maxLength: 3, pattern: "^[a-z]*$" }, "a", "ab", "abc", "abcd", "A1", 1],
  choice: [{ ...string, enum: ["a", "b"] }, "b", "c"],
  flag: [{ type: "boolean", nullable: true }, false, null, "true"],
  ...Object.fromEntries(
    Object.entries(FORMATS).map(([format, [, ...texts]]) => [format, [{ ...string, format }, ...texts] as const]),
  ),
  unchecked: [{ ...string, format: "other" }, "a"],
  // Upstream truncates the factor if the value is an integer, so these examples are fractions.
  half: [{ type: "number", multipleOf: 0.5, minimum: -1.5, maximum: 1.5 }, -2.5, -1.5, 1.25, 1.5, 2.5],
  strict: [{ ...integer, minimum: 1, maximum: 3, exclusiveMinimum: true, exclusiveMaximum: true }, 1, 2, 3],
  sets: [
    { type: "object", additionalProperties: listOf(integer, { "x-kubernetes-list-type": "set" }) },
    { a: [1, 2] },
    { a: [1, 1] },
  ],
  setsInItems: [
    listOf(objectWith({ a: listOf(integer, { "x-kubernetes-list-type": "set" }) })),
    [{ a: [1] }, { a: [1] }],
    [{ a: [1] }, { a: [2, 2] }],
  ],
  setsInLists: [listOf(listOf(integer, { "x-kubernetes-list-type": "set" })), [[1], [1]], [[1, 1]]],
  keyedByTwo: [
    listOf(objectWith({ a: string, b: { ...integer, default: 1 } }, { required: ["a"] }), {
      "x-kubernetes-list-type": "map",
      "x-kubernetes-list-map-keys": ["a", "b"],
    }),
    ...[1, 2].map((b) => [{ a: "a" }, { a: "a", b }]),
  ],
  embedded: [
    { type: "object", "x-kubernetes-embedded-resource": true, "x-kubernetes-preserve-unknown-fields": true },
    ...[
      ...["a/v1", "a/b/c", "", 1].map((apiVersion) => ({ apiVersion })),
      ...["a b", "", 1].map((kind) => ({ kind })),
      ...[{ name: "A:b" }, { name: "a/b" }, { namespace: "A" }, { labels: { a: "b" } }, { labels: { "a b": "c" } }].map(
        (metadata) => ({ metadata }),
      ),
    ].map((more) => ({ apiVersion: "v1", kind: "A", ...more })),
    { apiVersion: "v1" },
    { kind: "A" },
  ],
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
