import { type Field, type FieldType, type Struct, structNamed } from "../../../../../models/machinery/types/index.ts";
import { COMMON_FIELDS, METADATA_FIELDS } from "./descriptions.ts";

/** A JSON schema, as OpenAPI has it. */
export type JsonSchema = { readonly [key: string]: unknown };

/** The OpenAPI schemas of Go's basic types. */
const BASIC: Readonly<Record<string, JsonSchema>> = {
  string: { type: "string" },
  bool: { type: "boolean" },
  int32: { type: "integer", format: "int32" },
  int64: { type: "integer", format: "int64" },
  float64: { type: "number", format: "double" },
  bytes: { type: "string", format: "byte" },
  Duration: { type: "string" },
  any: { type: "object" },
};

/**
 * The Go types that are plain values in JSON, such as Time and Quantity, but that OpenAPI nevertheless publishes as
 * named schemas. Each has its model name and schema.
 */
const OWN: Readonly<Record<string, readonly [model: string, schema: JsonSchema]>> = {
  Time: ["io.k8s.apimachinery.pkg.apis.meta.v1.Time", { type: "string", format: "date-time" }],
  MicroTime: ["io.k8s.apimachinery.pkg.apis.meta.v1.MicroTime", { type: "string", format: "date-time" }],
  Quantity: ["io.k8s.apimachinery.pkg.api.resource.Quantity", { oneOf: [{ type: "string" }, { type: "number" }] }],
  IntOrString: [
    "io.k8s.apimachinery.pkg.util.intstr.IntOrString",
    { format: "int-or-string", oneOf: [{ type: "integer" }, { type: "string" }] },
  ],
};

/** Collects the OpenAPI schemas of structs, and of all structs that their fields refer to. */
export class SchemaCollector {
  readonly all: Record<string, JsonSchema> = {};
  /**
   * Whether the schemas are for OpenAPI 2, which has no `allOf` and `oneOf`, and allows other keywords next to a
   * `$ref`.
   */
  readonly isVersion2: boolean;
  readonly #prefix: string;

  /** @param prefix where the document has its schemas: `#/components/schemas/` */
  constructor(prefix: string) {
    this.#prefix = prefix;
    this.isVersion2 = prefix === "#/definitions/";
  }

  /**
   * Returns the OpenAPI schemas of `apiVersion`, `kind` and `metadata`, the fields that every object, or every list,
   * has.
   */
  metaFields(metadata: "ObjectMeta" | "ListMeta"): Readonly<Record<string, JsonSchema>> {
    return {
      apiVersion: { type: "string", description: COMMON_FIELDS.apiVersion },
      kind: { type: "string", description: COMMON_FIELDS.kind },
      metadata: this.#with(this.reference(structNamed(`meta.v1.${metadata}`)), {
        description: COMMON_FIELDS[metadata],
      }),
    };
  }

  /** Adds a struct, and returns a reference to it. */
  reference(struct: Struct, more: JsonSchema = {}): JsonSchema {
    const { model } = struct;
    if (this.all[model] === undefined) {
      this.all[model] = {};
      this.all[model] = { ...this.#struct(struct), ...more };
    }
    return { $ref: this.#prefix + model };
  }

  #struct({ name: owner, fields, isAtomic }: Struct): JsonSchema {
    const properties: Record<string, JsonSchema> = {};
    for (const [name, field] of fields)
      properties[name] = this.#field(field, owner === "ObjectMeta" ? METADATA_FIELDS[name] : undefined);
    const required = [...fields.values()].filter(({ isRequired }) => isRequired).map(({ name }) => name);
    return {
      type: "object",
      properties,
      ...(required.length === 0 ? {} : { required }),
      ...(isAtomic ? { "x-kubernetes-map-type": "atomic" } : {}),
    };
  }

  #field({ type, default: preset, patch }: Field, description: string | undefined): JsonSchema {
    const schema = this.#type(type);
    const more = {
      ...(description === undefined ? {} : { description }),
      ...(preset === undefined || this.isVersion2 ? {} : { default: preset }),
      ...(patch.strategy === "" ? {} : { "x-kubernetes-patch-strategy": patch.strategy }),
      ...(patch.mergeKey === "" ? {} : { "x-kubernetes-patch-merge-key": patch.mergeKey }),
    };
    return Object.keys(more).length === 0 ? schema : this.#with(schema, more);
  }

  #with(schema: JsonSchema, more: JsonSchema): JsonSchema {
    return schema["$ref"] === undefined || this.isVersion2 ? { ...schema, ...more } : { allOf: [schema], ...more };
  }

  #type(type: FieldType): JsonSchema {
    switch (type.kind) {
      case "basic": {
        const own = OWN[type.name];
        if (own === undefined) return BASIC[type.name]!;
        const { oneOf: _, ...plain } = own[1];
        this.all[own[0]] = this.isVersion2 ? { ...plain, type: "string" } : own[1];
        return { $ref: this.#prefix + own[0] };
      }
      case "struct":
        return this.reference(type.of);
      case "list":
        return { type: "array", items: this.#type(type.of), ...listType(type.keys) };
      case "map":
        return {
          type: "object",
          additionalProperties: this.#type(type.of),
          ...(type.isAtomic ? { "x-kubernetes-map-type": "atomic" } : {}),
        };
    }
  }
}

function listType(keys: readonly string[] | null): JsonSchema {
  if (keys === null) return { "x-kubernetes-list-type": "atomic" };
  if (keys.length === 0) return { "x-kubernetes-list-type": "set" };
  return { "x-kubernetes-list-type": "map", "x-kubernetes-list-map-keys": keys };
}
