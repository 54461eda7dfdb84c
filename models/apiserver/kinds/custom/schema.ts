import { isObject } from "../../../kernel/index.ts";
import { DEDUCED } from "../../../machinery/apply/index.ts";
import type { Condition, Json, KubeObject } from "../../../machinery/kinds/index.ts";
import { ownField } from "../../../machinery/meta.ts";
import {
  basic,
  type Field,
  type FieldType,
  type Struct,
  structNamed,
  structOfKind,
} from "../../../machinery/types/index.ts";

/** The schema of a custom resource, as its definition has it (apiextensions/v1 JSONSchemaProps). */
export interface Schema {
  readonly type?: string;
  readonly format?: string;
  readonly title?: string;
  readonly description?: string;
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
  readonly uniqueItems?: boolean;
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
  readonly "x-kubernetes-validations"?: readonly ValidationRule[];
}

/** A CEL rule in the `x-kubernetes-validations` of a custom resource's schema. */
export interface ValidationRule {
  readonly rule: string;
  readonly message?: string;
  readonly messageExpression?: string;
  readonly reason?: string;
  readonly fieldPath?: string;
  readonly optionalOldSelf?: boolean;
}

/** An entry in `spec.versions` of a CustomResourceDefinition. */
export interface DefinedVersion {
  readonly name: string;
  readonly served?: boolean;
  readonly storage?: boolean;
  readonly schema?: { readonly openAPIV3Schema?: Schema };
  readonly subresources?: { readonly status?: object; readonly scale?: ScalePaths };
  readonly deprecated?: boolean;
  readonly deprecationWarning?: string;
  readonly additionalPrinterColumns?: readonly {
    readonly name?: string;
    readonly type?: string;
    readonly format?: string;
    readonly jsonPath?: string;
  }[];
  readonly selectableFields?: readonly { readonly jsonPath?: string }[];
}

/** The paths of the fields in a custom resource that its `scale` subresource exposes. */
export interface ScalePaths {
  readonly specReplicasPath: string;
  readonly statusReplicasPath: string;
  readonly labelSelectorPath?: string;
}

export interface ServiceReference {
  readonly namespace?: string;
  readonly name?: string;
  readonly path?: string;
  readonly port?: number;
}

/** How a webhook is reached. */
export interface ClientConfig {
  readonly url?: string;
  readonly service?: ServiceReference;
  /** The CA certificates in PEM, encoded in base64. */
  readonly caBundle?: string;
}

export interface Names {
  readonly plural: string;
  readonly singular?: string;
  readonly kind: string;
  readonly listKind?: string;
  readonly shortNames?: readonly string[];
  readonly categories?: readonly string[];
}

export interface Definition extends KubeObject {
  readonly spec: {
    readonly group: string;
    readonly scope?: string;
    readonly names: Names;
    readonly versions: readonly DefinedVersion[];
    readonly preserveUnknownFields?: boolean;
    readonly conversion?: {
      readonly strategy?: string;
      readonly webhook?: {
        readonly clientConfig?: ClientConfig;
        readonly conversionReviewVersions?: readonly string[];
      };
    };
  };
  readonly status?: {
    readonly conditions?: readonly Condition[];
    readonly acceptedNames?: Names;
    readonly storedVersions?: readonly string[];
  };
}

/**
 * Returns the definition's entry for an API version such as `example.com/v2`, or the storage version if the definition
 * has no such entry.
 */
export function versionOf(definition: Definition, apiVersion = ""): DefinedVersion | undefined {
  const name = apiVersion.slice(apiVersion.indexOf("/") + 1);
  return definition.spec.versions?.find((version) => version.name === name) ?? storedVersionOf(definition);
}

/** The version in which objects are stored. */
export function storedVersionOf({ spec }: Definition): DefinedVersion | undefined {
  const versions = spec.versions ?? [];
  return versions.find(({ storage }) => storage === true) ?? versions[0];
}

/** Whether a CustomResourceDefinition names a built-in resource. Such a definition has no effect on that resource. */
export function isOfBuiltIn(definition: KubeObject): boolean {
  const { group, names } = (definition as Definition).spec;
  return group.endsWith(".k8s.io") && structOfKind(`${group}/v1`, names.kind) !== undefined;
}

/** Fields that every object has, whatever its schema says. */
export const META_FIELDS: readonly string[] = ["apiVersion", "kind", "metadata"];

/** Whether the schema allows fields that it does not name. */
export function keepsUnknown(schema: Schema): boolean {
  return schema["x-kubernetes-preserve-unknown-fields"] === true;
}

/**
 * Returns the `additionalProperties` schema, which applies to fields that the schema does not list by name, or
 * undefined if there is none.
 */
export function schemaOfOthers({ additionalProperties }: Schema): Schema | undefined {
  return typeof additionalProperties === "object" ? additionalProperties : undefined;
}

export type JsonObject = { readonly [key: string]: Json };

/** The schema of a field of an object, or undefined. */
export function schemaOfField(schema: Schema, name: string): Schema | undefined {
  return ownField(schema.properties, name) ?? schemaOfOthers(schema);
}

/** The schemas of `allOf`, `anyOf`, `oneOf` and `not`, each with its path below the schema. */
export function combinedSchemas(schema: Schema): readonly (readonly [path: string, schema: Schema])[] {
  const found: (readonly [string, Schema])[] = schema.not === undefined ? [] : [["not", schema.not]];
  for (const name of ["allOf", "anyOf", "oneOf"] as const)
    schema[name]?.forEach((one, i) => void found.push([`${name}[${i}]`, one]));
  return found;
}

/** The schemas of the items and the fields, each with its path below the schema. */
export function innerSchemas(schema: Schema): readonly (readonly [path: string, schema: Schema])[] {
  const found: (readonly [string, Schema])[] = [];
  const others = schemaOfOthers(schema);
  if (others !== undefined) found.push(["additionalProperties", others]);
  for (const [name, property] of Object.entries(schema.properties ?? {})) found.push([`properties[${name}]`, property]);
  if (isObject(schema.items)) found.push(["items", schema.items]);
  return found;
}

/** Whether the schema or any nested schema satisfies the predicate `has`. */
export function someSchema(schema: Schema, has: (schema: Schema) => boolean): boolean {
  const inner = ([, one]: readonly [string, Schema]) => someSchema(one, has);
  return has(schema) || innerSchemas(schema).some(inner) || combinedSchemas(schema).some(inner);
}

/**
 * Returns the field type of a whole custom resource, which determines how patches are merged into it (kube-openapi
 * schemaconv/openapi.go).
 */
export function typeOfResource(schema: Schema | undefined): FieldType {
  return withMetaFields(schema === undefined ? undefined : typeOfValue(schema, false), false);
}

function withMetaFields(inner: FieldType | undefined, isAtomic: boolean): FieldType {
  const object = structNamed("meta.v1.PartialObjectMetadata");
  const fields = new Map(inner?.kind === "struct" ? inner.of.fields : []);
  for (const [name, field] of object.fields) fields.set(name, field);
  const others = inner?.kind === "struct" ? inner.of.others : DEDUCED;
  return { kind: "struct", of: structWith(fields, isAtomic, others) };
}

function structWith(fields: ReadonlyMap<string, Field>, isAtomic: boolean, others: FieldType | undefined): Struct {
  const struct = { name: "", model: "", isAtomic, fields, numbers: new Map(), solid: [], always: [] };
  return others === undefined ? struct : { ...struct, others };
}

function typeOf(schema: Schema, isLoose: boolean): FieldType {
  const type = typeOfValue(schema, isLoose);
  if (schema["x-kubernetes-embedded-resource"] !== true) return type;
  return withMetaFields(type, schema["x-kubernetes-map-type"] === "atomic");
}

function typeOfValue(schema: Schema, isLoose: boolean): FieldType {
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
