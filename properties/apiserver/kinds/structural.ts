/**
 * The rules for the schemas that a CustomResourceDefinition may have (apiextensions-apiserver:
 * apiserver/schema/validation.go, apis/apiextensions/validation).
 */

import { isObject } from "../../../models/kernel/index.ts";
import { same } from "../../cluster/objects.ts";
import { completedBy, isResource, listOf, objectWith, satisfies } from "./schemas.ts";
import { type Rule, rule, type Shape, type Value } from "./shape.ts";
import { eachOf, sizeOf } from "./values.ts";

const FREE = "x-kubernetes-preserve-unknown-fields";
const EITHER = "x-kubernetes-int-or-string";
const EMBEDDED = "x-kubernetes-embedded-resource";
const LIST_TYPE = "x-kubernetes-list-type";
const KEYS = "x-kubernetes-list-map-keys";
const MAP_TYPE = "x-kubernetes-map-type";
const TYPES = ["object", "array", "string", "integer", "number", "boolean"];

const [string, integer] = [{ type: "string" }, { type: "integer" }];
const field = (a: object) => objectWith({ a });

const partsOf = ({ items, additionalProperties, properties = {} }: Value): readonly Value[] =>
  [items, additionalProperties, ...Object.values(properties)].filter(isObject);
const junctorsOf = ({ allOf = [], anyOf = [], oneOf = [], not }: Value): readonly Value[] =>
  [...allOf, ...anyOf, ...oneOf, not].filter(isObject);
/** A schema and its parts at any depth, without those in `allOf`, `anyOf`, `oneOf` and `not`. */
const nodesOf = (schema: Value): readonly Value[] => [schema, ...partsOf(schema).flatMap(nodesOf)];

/** Returns a rule that must hold for every node of a schema. Each example is the schema of one field. */
function everywhere(text: string, holds: (node: Value) => boolean, ...examples: readonly object[]): Rule {
  return rule(text, (root) => nodesOf(root).every(holds), ...examples.map(field));
}

const UNSUPPORTED = {
  id: "a",
  $ref: "a",
  additionalItems: true,
  patternProperties: { a: string },
  definitions: { a: string },
  dependencies: { a: ["b"] },
  uniqueItems: true,
};
const STRUCTURE = {
  type: "object",
  title: "a",
  description: "a",
  nullable: true,
  default: {},
  additionalProperties: true,
  [FREE]: true,
  [EITHER]: true,
  [EMBEDDED]: true,
  [LIST_TYPE]: "atomic",
  [KEYS]: ["a"],
  [MAP_TYPE]: "atomic",
};
const hasAny = (node: Value, fields: object) => Object.keys(fields).some((name) => node[name]);

function isOnlyConstraint(node: Value): boolean {
  return (
    !hasAny(node, { ...STRUCTURE, ...UNSUPPORTED }) &&
    node.properties?.metadata === undefined &&
    [...partsOf(node), ...junctorsOf(node)].every(isOnlyConstraint)
  );
}

/**
 * Returns the subschemas in a node's `allOf`, `anyOf`, `oneOf` and `not`, which may only contain value constraints. The
 * one exception, `anyOf: [integer, string]`, is skipped, also when it is the first entry of `allOf`.
 */
function constraintsOf(node: Value): readonly Value[] {
  const plain = (one: Value) => (same(one.anyOf, [integer, string]) ? { ...one, anyOf: [] } : one);
  return junctorsOf({
    ...plain(node),
    allOf: node.allOf?.map((one: Value, i: number) => (i === 0 ? plain(one) : one)),
  });
}

/** Whether a schema declares every field that a subschema in `allOf`, `anyOf`, `oneOf` or `not` mentions. */
function declares(schema: Value, constraint: Value): boolean {
  return (
    schema !== undefined &&
    junctorsOf(constraint).every((one) => declares(schema, one)) &&
    (constraint.items === undefined || declares(schema.items, constraint.items)) &&
    Object.entries(constraint.properties ?? {}).every(([name, one]) => declares(schema.properties?.[name], one))
  );
}

function hasValidKeys({ items, [KEYS]: keys = [] }: Value): boolean {
  const isKey = (name: string) => {
    const key = items.properties?.[name];
    return (
      key &&
      !["object", "array"].includes(key.type) &&
      !key.nullable &&
      ("default" in key || items.required?.includes(name))
    );
  };
  return (
    items.type === "object" &&
    !items.nullable &&
    keys.length > 0 &&
    new Set(keys).size === keys.length &&
    keys.every(isKey)
  );
}

const keyed = (key: object, keys: readonly string[], more: object = { required: ["a"] }) =>
  listOf(objectWith({ a: key }, more), { [LIST_TYPE]: "map", [KEYS]: keys });
const isAtomic = (node: Value) =>
  node.type === "object" ? node[MAP_TYPE] === "atomic" : (node[LIST_TYPE] ?? "atomic") === "atomic";

const HEAD = { apiVersion: "string", kind: "string", metadata: "object" };
const hasValidHead = ({ properties = {} }: Value) =>
  Object.entries(HEAD).every(([name, type]) => properties[name] === undefined || properties[name].type === type);
const heads = Object.entries(HEAD).flatMap(([name, type]) => [{ [name]: { type } }, { [name]: integer }]);
const embedded = { type: "object", [EMBEDDED]: true, [FREE]: true };
const resource = { apiVersion: "v1", kind: "A", metadata: { name: "a" } };

function isPattern(pattern = ""): boolean {
  try {
    return Boolean(new RegExp(pattern));
  } catch {
    return false;
  }
}

function hasValidDefault(node: Value, isRoot = false): boolean {
  if (node.default === undefined) return true;
  const isKept = (stated: Value, kept: Value): boolean =>
    typeof stated !== "object" || Object.keys(stated).every((key) => key in kept && isKept(stated[key], kept[key]));
  const { apiVersion: _version, kind: _kind, metadata: _metadata, ...body } = node.default;
  return satisfies(node, node.default) && isKept(isRoot ? body : node.default, completedBy(node, node.default));
}

const RULES: readonly Rule[] = [
  everywhere(
    "must give each field a type",
    (node) => (node.type ? TYPES.includes(node.type) : node[EITHER] || node[FREE]),
    ...[
      {},
      { [EITHER]: true },
      { [FREE]: true },
      { type: "null" },
      { type: "other" },
      { type: "number" },
      { type: "boolean" },
    ],
    ...[listOf({}), { type: "object", additionalProperties: {} }],
  ),
  everywhere(
    "must give each array one schema of items",
    (node) => node.type !== "array" || isObject(node.items),
    ...[
      { type: "array" },
      listOf(string),
      listOf([string]),
      { type: "array", [LIST_TYPE]: "map", [KEYS]: ["a"] },
      { type: "array", [LIST_TYPE]: "set" },
    ],
  ),
  everywhere(
    "must use no unsupported keyword",
    (node) => !hasAny(node, UNSUPPORTED),
    ...eachOf(UNSUPPORTED).map((one) => ({ ...string, ...one })),
  ),
  everywhere(
    "must have valid patterns",
    ({ pattern }) => isPattern(pattern),
    ...["(a)", "(a"].map((pattern) => ({ ...string, pattern })),
  ),
  everywhere(
    "must not restrict other fields beside named ones",
    ({ properties, additionalProperties = true }) => sizeOf(properties) === 0 || additionalProperties === true,
    ...[true, false, string].map((additionalProperties) => objectWith({ a: string }, { additionalProperties })),
    { type: "object", additionalProperties: string },
  ),
  everywhere(
    "must preserve unknown fields only with true, and not in an int-or-string",
    (node) => node[FREE] !== false && !(node[FREE] && node[EITHER]),
    { ...string, [FREE]: false },
    { [FREE]: true, [EITHER]: true },
  ),
  everywhere(
    "must only constrain values in allOf, anyOf, oneOf and not",
    (node) => constraintsOf(node).every(isOnlyConstraint),
    ...eachOf({ ...STRUCTURE, minProperties: 1, properties: { metadata: {} } }).map((not) => ({ type: "object", not })),
    ...["allOf", "anyOf", "oneOf"].flatMap((name) =>
      [string, { minLength: 1 }, { id: "a" }].map((one) => ({ ...string, [name]: [one] })),
    ),
    ...[{ properties: { a: string } }, { not: string }].map((not) => objectWith({ a: string }, { not })),
    listOf(string, { not: { items: string } }),
    ...[
      [integer, string],
      [string, integer],
    ].flatMap((anyOf) => [
      { [EITHER]: true, anyOf },
      { [EITHER]: true, allOf: [{ anyOf }] },
    ]),
    { [EITHER]: true, allOf: [{}, { anyOf: [integer, string] }] },
  ),
  everywhere(
    "must have valid types of maps and lists",
    (node) =>
      (node[MAP_TYPE] === undefined || (node.type === "object" && ["atomic", "granular"].includes(node[MAP_TYPE]))) &&
      (node[LIST_TYPE] === undefined || (node.type === "array" && ["atomic", "set", "map"].includes(node[LIST_TYPE]))),
    ...["atomic", "granular", "other"].map((type) => ({ type: "object", [MAP_TYPE]: type })),
    ...["atomic", "other"].map((type) => listOf(string, { [LIST_TYPE]: type })),
    ...[MAP_TYPE, LIST_TYPE].flatMap((name) => [string, { [FREE]: true }].map((one) => ({ ...one, [name]: "atomic" }))),
  ),
  everywhere(
    "must have atomic items in a set, and no null",
    (node) => node[LIST_TYPE] !== "set" || (isAtomic(node.items) && !node.items.nullable),
    ...[
      string,
      { ...string, nullable: true },
      { type: "object" },
      { type: "object", [MAP_TYPE]: "atomic" },
      listOf(string),
      listOf(string, { [LIST_TYPE]: "set" }),
    ].map((items) => listOf(items, { [LIST_TYPE]: "set" })),
  ),
  everywhere(
    "must key the lists of type map, and only those, by scalar fields that are always present",
    (node) => (node[LIST_TYPE] === "map" ? hasValidKeys(node) : sizeOf(node[KEYS]) === 0),
    ...[["a"], [], ["b"], ["a", "a"]].map((keys) => keyed(string, keys)),
    ...[{ type: "object" }, listOf(string), { ...string, nullable: true }].map((key) => keyed(key, ["a"])),
    ...[string, { ...string, default: "a" }].map((key) => keyed(key, ["a"], {})),
    ...eachOf({ [LIST_TYPE]: "atomic", items: string }).map((more) => ({ ...keyed(string, ["a"]), ...more })),
    { ...keyed(string, ["a"]), [LIST_TYPE]: null },
  ),
  everywhere(
    "must describe an embedded resource as an object with fields",
    (node) =>
      !node[EMBEDDED] ||
      (node.type === "object" &&
        !node[EITHER] &&
        node.additionalProperties === undefined &&
        hasValidHead(node) &&
        (node[FREE] || sizeOf(node.properties) > 0)),
    ...[{}, ...eachOf({ type: "string", [FREE]: null, additionalProperties: true }), { type: null }].map((more) => ({
      ...embedded,
      ...more,
    })),
    ...heads.map((properties) => objectWith(properties, { [EMBEDDED]: true })),
  ),
  rule(
    "must have defaults that are valid and have no unknown fields",
    (root) =>
      nodesOf(root).every(
        (node) =>
          hasValidDefault(node, node === root) &&
          (!node[EMBEDDED] || node.default === undefined || isResource(node.default)),
      ),
    ...[
      ...[1, 0, "1"].map((value) => ({ ...integer, minimum: 1, default: value })),
      ...[{ a: "a" }, { a: 1 }, { b: "a" }].map((value) => objectWith({ a: string }, { default: value })),
      ...["a", 1].map((value) => listOf({ ...string, default: value })),
      ...[resource, { kind: "A" }].map((value) => ({ ...embedded, default: value })),
    ].map(field),
    ...[resource, { b: 1 }].map((value) => objectWith({ a: string }, { default: value })),
  ),
  rule(
    "must be an object with named fields at its root",
    (root) =>
      (root.type ?? "object") === "object" &&
      !root.nullable &&
      root.additionalProperties === undefined &&
      hasValidHead(root),
    ...[
      {},
      string,
      { [FREE]: true },
      { type: "object", nullable: true },
      { type: "object", additionalProperties: string },
    ],
    ...heads.map((properties) => objectWith(properties)),
  ),
  rule(
    "must restrict only the name of its metadata, and give its head no defaults",
    ({ properties = {} }) => {
      const {
        type: _type,
        properties: { name: _name, generateName: _prefix, ...others } = {} as Value,
        ...rest
      } = properties.metadata ?? {};
      const head = Object.keys(HEAD).flatMap((name) => nodesOf(properties[name] ?? {}));
      return sizeOf(others) + sizeOf(rest) === 0 && head.every((node) => node.default === undefined);
    },
    ...[
      {},
      ...[
        { name: string },
        { generateName: string },
        { name: string, generateName: string },
        { name: string, uid: string },
        { name: { ...string, default: "a" } },
      ].map((one) => objectWith(one)),
      { type: "object", required: ["name"] },
    ].map((metadata) => objectWith({ metadata })),
    objectWith({ kind: { ...string, default: "A" } }),
    // Below the root, these names are ordinary fields, or the head of another resource.
    ...[{}, { [EMBEDDED]: true }].map((more) => field(objectWith({ kind: { ...string, default: "A" } }, more))),
    field(objectWith({ metadata: objectWith({ uid: { ...string, default: "a" } }) })),
  ),
  rule(
    "must declare each field that its root constrains",
    (root) => junctorsOf(root).every((one) => declares(root, one)),
    ...["a", "b"]
      .map((name) => ({ properties: { [name]: { minLength: 1 } } }))
      .flatMap((one) =>
        [{ not: one }, { allOf: [one] }, { anyOf: [{ oneOf: [one] }] }].map((more) => objectWith({ a: string }, more)),
      ),
    ...[string, listOf(string)].map((a) =>
      objectWith({ a }, { not: { properties: { a: { items: { minLength: 1 } } } } }),
    ),
  ),
];

export const rootSchema: Shape = { type: "any", sample: { type: "object" }, rules: RULES };
