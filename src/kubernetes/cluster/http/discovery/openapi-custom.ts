/** The schema of a custom resource as it is published (apiextensions-apiserver pkg/controller/openapi). */
import { keepsUnknown, type Schema, schemaOfOthers } from "../../../../../models/apiserver/kinds/custom/schema.ts";
import { INT_OR_STRING } from "../../../../../models/apiserver/kinds/custom/structural.ts";
import { deepEqual } from "../../../../../models/machinery/equality.ts";
import type { JsonSchema, SchemaCollector } from "./openapi-schemas.ts";

/**
 * Returns the OpenAPI schema that the API server publishes for a custom resource: its own schema, plus `apiVersion`,
 * `kind` and `metadata`.
 */
export function publishedSchema(schemas: SchemaCollector, schema: Schema | undefined): JsonSchema {
  // Clients that check objects by version 2 would refuse unknown fields.
  if (schema === undefined || (schemas.isVersion2 && keepsUnknown(schema))) return { type: "object" };
  const root = published(schemas, schema);
  return { ...root, properties: { ...root.properties, ...schemas.metaFields("ObjectMeta") } };
}

function published(schemas: SchemaCollector, given: Schema): Schema {
  const schema = schemas.isVersion2 ? forVersion2(given) : unfolded(given);
  const inner = (one: Schema) => published(schemas, one);
  const { properties, items, required = [] } = schema;
  const others = schemaOfOthers(schema);
  const fields = Object.fromEntries(Object.entries(properties ?? {}).map(([name, field]) => [name, inner(field)]));
  const result = {
    ...schema,
    ...(properties === undefined ? {} : { properties: fields }),
    ...(items === undefined ? {} : { items: inner(items) }),
    ...(others === undefined ? {} : { additionalProperties: inner(others) }),
  };
  if (schema["x-kubernetes-embedded-resource"] !== true || (schemas.isVersion2 && keepsUnknown(schema))) return result;
  const all = { ...fields, ...schemas.metaFields("ObjectMeta") };
  return { ...result, properties: all, required: [...new Set([...required, "kind", "apiVersion"])] };
}

/** Expresses `x-kubernetes-int-or-string` in plain OpenAPI, by adding an `anyOf` (apiserver/schema/unfold.go). */
function unfolded(schema: Schema): Schema {
  const { anyOf, allOf = [] } = schema;
  const isSaid = deepEqual(anyOf, INT_OR_STRING) || deepEqual(allOf[0]?.anyOf, INT_OR_STRING);
  if (schema["x-kubernetes-int-or-string"] !== true || isSaid) return schema;
  return anyOf === undefined
    ? { ...schema, anyOf: INT_OR_STRING }
    : { ...schema, allOf: [{ anyOf: INT_OR_STRING }, ...allOf] };
}

/**
 * Converts a schema to OpenAPI 2. Drops the keywords that version 2 cannot express, and any constraints that would then
 * reject a valid object (openapi/v2/conversion.go).
 */
function forVersion2(schema: Schema): Schema {
  const { allOf: _, anyOf: __, oneOf: ___, not: ____, default: _____, nullable, required = [], ...rest } = schema;
  const { type, items, properties, ...bare } = rest;
  const isOpen = nullable === true || keepsUnknown(schema);
  const needed = required.filter((name) => isOpen || properties?.[name]?.nullable !== true);
  const keepsType = nullable !== true && type !== undefined && type !== "object" && type !== "array";
  return {
    ...(isOpen ? { ...bare, ...(keepsType ? { type } : {}) } : rest),
    ...(needed.length === 0 || schemaOfOthers(schema)?.nullable === true ? {} : { required: needed }),
  };
}
