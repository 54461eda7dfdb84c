/** JSON as a CEL value of the type that its schema declares (apiserver cel/common/valuesunstructured.go). */
import { type JsonObject, type Schema, schemaOfOthers } from "../../../../../models/apiserver/kinds/custom/schema.ts";
import { isObject } from "../../../../../models/kernel/index.ts";
import { invalidBase64Offset } from "../../../../../models/machinery/base64.ts";
import { deepEqual } from "../../../../../models/machinery/equality.ts";
import { parseLooseDuration } from "../../../../../models/machinery/formats.ts";
import type { Json } from "../../../../../models/machinery/kinds/index.ts";
import { ownField } from "../../../../../models/machinery/meta.ts";
import {
  equals,
  fail,
  fromJson,
  identityOf,
  JsonMap,
  type List,
  MapValue,
  unordered,
  type Value,
} from "../language/values.ts";
import { durationOf, parseTimestamp } from "../library/time.ts";
import { visible } from "./declarations.ts";
import { escapedName, propertyNamed } from "./names.ts";

/** Converts JSON to a CEL value of the schema's type. Throws if the data does not match the schema. */
export function typed(json: Json, schema: Schema): Value {
  if (json === null)
    return schema.nullable === true ? null : fail("invalid data, got null for schema with nullable=false");
  const unfit = (expected: string) => fail(`invalid data, expected ${expected}`);
  if (schema["x-kubernetes-int-or-string"] === true) {
    const fits = typeof json === "string" || Number.isInteger(json);
    return fits ? fromJson(json) : unfit("XIntOrString value to be either a string or integer");
  }
  switch (schema.type) {
    case "object":
      return isObject(json)
        ? new TypedMap(json, visible(schema))
        : unfit("a map for the provided schema with type=object");
    case "array":
      return Array.isArray(json) ? typedList(json, schema) : unfit("an array for the provided schema with type=array");
    case "string":
      return typeof json === "string" ? formatted(json, schema.format) : unfit(`string, got ${goTypeOf(json)}`);
    case "number":
      return typeof json === "number" ? json : unfit(`float, got ${goTypeOf(json)}`);
    case "integer":
      return Number.isInteger(json) ? fromJson(json) : unfit(`int, got ${goTypeOf(json)}`);
    case "boolean":
      return typeof json === "boolean" ? json : unfit(`bool, got ${goTypeOf(json)}`);
    default:
      return fromJson(json);
  }
}

function goTypeOf(json: Json): string {
  if (typeof json === "number") return Number.isInteger(json) ? "int64" : "float64";
  if (typeof json === "object") return Array.isArray(json) ? "[]interface {}" : "map[string]interface {}";
  return typeof json === "boolean" ? "bool" : "string";
}

function formatted(text: string, format: string | undefined): Value {
  const invalid = () => fail(`Invalid ${format} formatted string ${text}`);
  switch (format) {
    case "duration":
      return durationOf(parseLooseDuration(text) ?? fail(`Invalid duration ${text}`));
    case "date":
      return parseTimestamp(`${text}T00:00:00Z`) ?? invalid();
    case "date-time":
      // A time without a zone is in UTC, and an empty one is the start of 1970 (strfmt.ParseDateTime).
      return parseTimestamp(text || "1970-01-01T00:00:00Z") ?? parseTimestamp(`${text}Z`) ?? invalid();
    case "byte": {
      // strfmt decodes with the alphabet for URLs.
      const standard = text.replaceAll("-", "+").replaceAll("_", "/");
      if (/[+/]/.test(text) || invalidBase64Offset(standard) >= 0) return invalid();
      return Uint8Array.from(atob(standard), (character) => character.charCodeAt(0));
    }
    default:
      return text;
  }
}

function typedList(json: readonly Json[], schema: Schema): List {
  const list = json.map((item) => typed(item, schema.items ?? {}));
  const kind = schema["x-kubernetes-list-type"];
  if (kind !== "map") return kind === "set" ? unordered(list, identityOf) : list;
  const keys = (schema["x-kubernetes-list-map-keys"] ?? []).map((key) => escapedName(key) ?? key);
  return unordered(list, (item) =>
    identityOf(item instanceof MapValue ? keys.map((key) => item.get(key) ?? null) : item),
  );
}

/**
 * A JSON object with a schema, as a CEL value. If the schema declares properties, their names are escaped and null
 * properties count as absent; otherwise the object is a map.
 */
class TypedMap extends JsonMap {
  readonly #schema: Schema;

  constructor(json: JsonObject, schema: Schema) {
    super(json);
    this.#schema = schema;
  }

  #schemaOf(name: string): Schema | undefined {
    const { properties } = this.#schema;
    return properties === undefined ? schemaOfOthers(this.#schema) : ownField(properties, name);
  }

  #keyOf(name: string): string {
    return this.#schema.properties === undefined ? name : (escapedName(name) ?? name);
  }

  protected override read(key: string): Value | undefined {
    const isStruct = this.#schema.properties !== undefined;
    const name = isStruct ? propertyNamed(key) : key;
    const schema = this.#schemaOf(name);
    const json = ownField(this.json, name);
    return schema === undefined || json === undefined || (isStruct && json === null) ? undefined : typed(json, schema);
  }

  override keys(): List {
    return this.names.filter((name) => this.#schemaOf(name) !== undefined).map((name) => this.#keyOf(name));
  }

  /** Compares two objects, including the fields that rules cannot see. */
  override equals(other: MapValue): boolean {
    if (this.size !== other.size) return false;
    return this.names.every((name) => {
      if (this.#schemaOf(name) === undefined)
        return other instanceof JsonMap && deepEqual(this.json[name], other.json[name]);
      const ours = this.get(this.#keyOf(name));
      const theirs = other.get(this.#keyOf(name));
      return ours === undefined || theirs === undefined ? ours === theirs : equals(ours, theirs);
    });
  }
}
