/** The CEL type of a schema, with the largest sizes that fit into a request (apiserver cel/common/schemas.go). */
import { type Schema, schemaOfOthers } from "../../../../../models/apiserver/kinds/custom/schema.ts";
import { utf8Length } from "../../../../../models/machinery/base64.ts";
import {
  BOOL,
  BYTES,
  DOUBLE,
  DURATION,
  DYN,
  INT,
  listOf,
  mapOf,
  STRING,
  structType,
  TIMESTAMP,
  type Type,
} from "../language/types.ts";
import { escapedName } from "./names.ts";

export const REQUEST_BYTES_MAX = 3 * 1024 * 1024;
/** The maximum size of a value in a request, excluding its surrounding brackets or quotes. */
const CONTENT_BYTES_MAX = REQUEST_BYTES_MAX - 2;

export interface Declared extends Type {
  /** The size of the shortest JSON of a value. */
  readonly bytesMin: number;
}

const TEXT: Schema = { type: "string" };
const RESOURCES = new WeakMap<Schema, Schema>();

/**
 * Adds `kind`, `apiVersion`, `metadata.name` and `metadata.generateName` to a resource's schema, because rules can read
 * them whatever the schema declares (WithTypeAndObjectMeta).
 */
export function asResource(schema: Schema): Schema {
  return RESOURCES.getOrInsertComputed(schema, () => {
    const { kind, apiVersion, metadata } = schema.properties ?? {};
    const texts = [kind, apiVersion, metadata?.properties?.name, metadata?.properties?.generateName];
    if (texts.every((field) => field?.type === "string")) return schema;
    const names = { type: "object", properties: { name: TEXT, generateName: TEXT } };
    return { ...schema, properties: { ...schema.properties, kind: TEXT, apiVersion: TEXT, metadata: names } };
  });
}

/**
 * Returns a schema as CEL validation rules see it. For an embedded resource, this adds `kind`, `apiVersion`,
 * `metadata.name` and `metadata.generateName`. Other schemas are unchanged.
 */
export function visible(schema: Schema): Schema {
  return schema["x-kubernetes-embedded-resource"] === true ? asResource(schema) : schema;
}

/**
 * Returns the CEL type of a schema. Returns undefined if the schema declares no type, in which case rules cannot see
 * its values.
 *
 * @param name the name of the type, if it is an object. The type names of its fields are derived from it
 */
export function declare(written: Schema, name: string): Declared | undefined {
  const schema = visible(written);
  const { maxLength } = schema;
  // A character has up to four bytes.
  const textMax = maxLength === undefined ? CONTENT_BYTES_MAX : Math.max(0, maxLength) * 4;
  if (schema["x-kubernetes-int-or-string"] === true) return { ...DYN, bytesMin: 1, sizeMax: textMax };
  switch (schema.type) {
    case "array": {
      const item = schema.items && declare(schema.items, `${name}.@idx`);
      return item && container(listOf(item), schema.maxItems, item.bytesMin + 1);
    }
    case "object": {
      const others = schemaOfOthers(schema);
      if (others === undefined) return declareObject(schema, name);
      const value = declare(others, `${name}.@elem`);
      return value && container(mapOf(STRING, value), schema.maxProperties, value.bytesMin + 6);
    }
    case "string":
      return declareString(schema, textMax);
    case "boolean":
      return { ...BOOL, bytesMin: 4 };
    case "number":
      return { ...DOUBLE, bytesMin: 1 };
    case "integer":
      return { ...INT, bytesMin: 1 };
    default:
      return undefined;
  }
}

function container(type: Type, limit: number | undefined, entryBytesMin: number): Declared {
  return { ...type, bytesMin: 2, sizeMax: Math.max(0, limit ?? Math.floor(CONTENT_BYTES_MAX / entryBytesMin)) };
}

function declareObject({ properties = {}, required = [] }: Schema, name: string): Declared {
  const fields = new Map<string, Type>();
  let bytesMin = 2;
  for (const [property, schema] of Object.entries(properties)) {
    const field = escapedName(property);
    const type = declare(schema, `${name}.${field}`);
    if (type === undefined) continue;
    if (field !== null) fields.set(field, type);
    if (required.includes(property) && schema.default === undefined)
      bytesMin += utf8Length(property) + type.bytesMin + 4;
  }
  return { ...structType(name, (field) => fields.get(field) ?? fields.get(escapedName(field) ?? "")), bytesMin };
}

function declareString({ format, maxLength, enum: values = [] }: Schema, textMax: number): Declared {
  switch (format) {
    case "byte":
      return { ...BYTES, bytesMin: 2, sizeMax: Math.max(0, maxLength ?? CONTENT_BYTES_MAX) };
    case "duration":
      return { ...DURATION, bytesMin: 3, sizeMax: 32 };
    case "date":
      return { ...TIMESTAMP, bytesMin: 12, sizeMax: 12 };
    case "date-time":
      return { ...TIMESTAMP, bytesMin: 21, sizeMax: 32 };
    default: {
      const lengths = values.map((value) => (typeof value === "string" ? utf8Length(value) : 0));
      const sizeMax = maxLength === undefined && values.length > 0 ? Math.max(...lengths) : textMax;
      return { ...STRING, bytesMin: 2, sizeMax };
    }
  }
}
