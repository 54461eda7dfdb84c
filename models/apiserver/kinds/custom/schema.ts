import { DEDUCED } from "../../../machinery/apply/index.ts";
import type { Json, KubeObject } from "../../../machinery/kinds/index.ts";
import { basic, type Field, type FieldType, type Struct, structNamed } from "../../../machinery/types/index.ts";

/** The schema of a custom resource, as its definition has it (apiextensions/v1 JSONSchemaProps). */
export interface Schema {
  readonly type?: string;
  readonly format?: string;
  readonly nullable?: boolean;
  readonly default?: Json;
  readonly enum?: readonly Json[];
  readonly properties?: Readonly<Record<string, Schema>>;
  readonly additionalProperties?: boolean | Schema;
  readonly required?: readonly string[];
  readonly items?: Schema;
  readonly minimum?: number;
  readonly maximum?: number;
  readonly exclusiveMinimum?: boolean;
  readonly exclusiveMaximum?: boolean;
  readonly multipleOf?: number;
  readonly minLength?: number;
  readonly maxLength?: number;
  readonly pattern?: string;
  readonly minItems?: number;
  readonly maxItems?: number;
  readonly minProperties?: number;
  readonly maxProperties?: number;
  readonly allOf?: readonly Schema[];
  readonly anyOf?: readonly Schema[];
  readonly oneOf?: readonly Schema[];
  readonly not?: Schema;
  readonly "x-kubernetes-preserve-unknown-fields"?: boolean;
  readonly "x-kubernetes-embedded-resource"?: boolean;
  readonly "x-kubernetes-int-or-string"?: boolean;
  readonly "x-kubernetes-list-type"?: "atomic" | "set" | "map";
  readonly "x-kubernetes-list-map-keys"?: readonly string[];
  readonly "x-kubernetes-map-type"?: "atomic" | "granular";
}

/** One version in a definition. */
export interface DefinedVersion {
  readonly name: string;
  readonly served?: boolean;
  readonly storage?: boolean;
  readonly schema?: { readonly openAPIV3Schema?: Schema };
  readonly subresources?: { readonly status?: object; readonly scale?: ScalePaths };
}

/** Where a custom resource has what its scale shows. */
export interface ScalePaths {
  readonly specReplicasPath: string;
  readonly statusReplicasPath: string;
  readonly labelSelectorPath?: string;
}

export interface Definition extends KubeObject {
  readonly spec: {
    readonly group: string;
    readonly scope?: string;
    readonly names: {
      readonly plural: string;
      readonly singular?: string;
      readonly kind: string;
      readonly listKind?: string;
      readonly shortNames?: readonly string[];
      readonly categories?: readonly string[];
    };
    readonly versions: readonly DefinedVersion[];
  };
}

/** The version of an object such as `example.com/v2`, or the stored one if the definition does not have that. */
export function versionOf(definition: Definition, apiVersion = ""): DefinedVersion | undefined {
  const name = apiVersion.slice(apiVersion.indexOf("/") + 1);
  return definition.spec.versions?.find((version) => version.name === name) ?? storedVersionOf(definition);
}

/** The version in which objects are stored. */
export function storedVersionOf({ spec }: Definition): DefinedVersion | undefined {
  const versions = spec.versions ?? [];
  return versions.find(({ storage }) => storage === true) ?? versions[0];
}

/** Fields that every object has, whatever its schema says. */
export const META_FIELDS: readonly string[] = ["apiVersion", "kind", "metadata"];

/** Whether the schema allows fields that it does not name. */
export function keepsUnknown(schema: Schema): boolean {
  return schema["x-kubernetes-preserve-unknown-fields"] === true;
}

/** The schema of fields that are not named, or undefined. */
export function schemaOfOthers({ additionalProperties }: Schema): Schema | undefined {
  return typeof additionalProperties === "object" ? additionalProperties : undefined;
}

/** The type of a whole custom resource, by which it is merged (kube-openapi schemaconv/openapi.go). */
export function typeOfResource(schema: Schema | undefined): FieldType {
  const object = structNamed("meta.v1.PartialObjectMetadata");
  const inner = schema === undefined ? undefined : typeOf(schema, false);
  const fields = new Map(inner?.kind === "struct" ? inner.of.fields : []);
  for (const [name, field] of object.fields) fields.set(name, field);
  const others = inner?.kind === "struct" ? inner.of.others : DEDUCED;
  return { kind: "struct", of: structWith(fields, false, others) };
}

function structWith(fields: ReadonlyMap<string, Field>, isAtomic: boolean, others: FieldType | undefined): Struct {
  const struct = { name: "", model: "", isAtomic, fields, numbers: new Map(), solid: [], always: [] };
  return others === undefined ? struct : { ...struct, others };
}

function typeOf(schema: Schema, isLoose: boolean): FieldType {
  const loose = isLoose || keepsUnknown(schema);
  const isAtomic = schema["x-kubernetes-map-type"] === "atomic";
  if (schema.type === "array") {
    const kind = schema["x-kubernetes-list-type"] ?? "atomic";
    const keys = kind === "atomic" ? null : kind === "set" ? [] : (schema["x-kubernetes-list-map-keys"] ?? []);
    return { kind: "list", of: typeOf(schema.items ?? {}, loose), keys };
  }
  if (schema.type !== "object")
    return schema.type === undefined ? DEDUCED : (basic(GO[schema.type] ?? "any") ?? DEDUCED);
  const others = schemaOfOthers(schema);
  if (others !== undefined) return { kind: "map", of: typeOf(others, loose), isAtomic };
  const properties = Object.entries(schema.properties ?? {});
  if (properties.length === 0) return { kind: "map", of: DEDUCED, isAtomic };
  const required = schema.required ?? [];
  const fields = new Map<string, Field>();
  for (const [name, property] of properties) {
    const preset = property.default;
    fields.set(name, {
      name,
      type: typeOf(property, loose),
      isRequired: required.includes(name) && preset !== undefined,
      isPointer: true,
      default: typeof preset === "string" || typeof preset === "number" ? preset : undefined,
      patch: { strategy: "", mergeKey: "" },
    });
  }
  return { kind: "struct", of: structWith(fields, isAtomic, loose ? DEDUCED : undefined) };
}

const GO: Readonly<Record<string, string>> = { string: "string", integer: "int64", number: "float64", boolean: "bool" };
