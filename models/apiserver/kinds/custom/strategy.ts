/**
 * The rules for a custom resource that has a CustomResourceDefinition (apiextensions-apiserver
 * pkg/registry/customresource).
 */
import { deepEqual } from "../../../machinery/equality.ts";
import type { Json, KubeObject, UnstructuredObject } from "../../../machinery/kinds/index.ts";
import { valueAt, withMeta, withoutMeta } from "../../../machinery/meta.ts";
import type { ResourceInfo } from "../../../machinery/resources.ts";
import type { FieldError, Strategy } from "../../strategy.ts";
import { customStrategy, kindStrategy } from "../base.ts";
import { type Errors, invalid, required } from "../fields.ts";
import { STANDARD_FINALIZERS } from "../meta.ts";
import { defaulted, pruned } from "./complete.ts";
import { definitionRules } from "./definition.ts";
import { validateEmbedded } from "./embedded.ts";
import { NO_LIBRARIES, type SchemaLibraries } from "./libraries.ts";
import {
  type DefinedVersion,
  type Definition,
  type ScalePaths,
  type Schema,
  someSchema,
  typeOfResource,
  versionOf,
} from "./schema.ts";
import { selectableValues } from "./selectable.ts";
import { validate, validateLists } from "./validate.ts";

type StrategyFor = (resource: ResourceInfo, object?: KubeObject, definition?: KubeObject) => Strategy;

/**
 * Wraps the strategy lookup `plain`, so that the strategies of CustomResourceDefinitions and custom resources use
 * `libraries`.
 */
export function withSchemaLibraries(plain: StrategyFor, libraries: SchemaLibraries): StrategyFor {
  const known = new Map<Strategy, Strategy>();
  return (resource, object, definition) => {
    if (definition !== undefined) return definedStrategy(resource, definition, object?.apiVersion, libraries);
    const strategy = plain(resource, object);
    if (strategy.resource.kind !== "CustomResourceDefinition") return strategy;
    if (!known.has(strategy)) known.set(strategy, kindStrategy(strategy.resource, definitionRules(libraries)));
    return known.get(strategy)!;
  };
}

/**
 * Caches the strategies of each definition by version. Definition objects are immutable, so an update creates a new
 * cache key.
 */
const KNOWN = new WeakMap<KubeObject, Map<DefinedVersion | undefined, readonly [SchemaLibraries, Strategy]>>();

/**
 * Returns the strategy for one version of a custom resource. It applies the schema's defaults, prunes the fields that
 * the schema does not name, and validates the object.
 *
 * @param apiVersion defaults to the storage version
 */
export function definedStrategy(
  resource: ResourceInfo,
  definition: KubeObject,
  apiVersion?: string,
  libraries: SchemaLibraries = NO_LIBRARIES,
): Strategy {
  const version = versionOf(definition as Definition, apiVersion);
  if (!KNOWN.has(definition)) KNOWN.set(definition, new Map());
  const strategies = KNOWN.get(definition)!;
  if (strategies.get(version)?.[0] !== libraries)
    strategies.set(version, [libraries, strategyOf(resource, definition as Definition, version, libraries)]);
  return strategies.get(version)![1];
}

function strategyOf(
  resource: ResourceInfo,
  definition: Definition,
  version: DefinedVersion | undefined,
  libraries: SchemaLibraries,
): Strategy {
  const schema = version?.schema?.openAPIV3Schema ?? { "x-kubernetes-preserve-unknown-fields": true };
  const hasStatus = version?.subresources?.status !== undefined;
  const scale = version?.subresources?.scale ?? null;
  const namespaced = definition.spec.scope !== "Cluster";
  const plain = customStrategy({ ...resource, hasStatus, namespaced });
  const validator = new Validator(schema, scale, libraries);
  const mistaken = ({ kind }: KubeObject) => {
    const wanted = definition.spec.names.kind;
    // A `kind` that is not a string is a decoding error, and is not reported here.
    const isOther = kind !== wanted && typeof (kind ?? "") === "string";
    return isOther ? [invalid("kind", kind, `must be ${wanted}`)] : null;
  };
  return {
    ...plain,
    type: typeOfResource(schema),
    scale,
    defaults(object) {
      const placed = namespaced || object.metadata.namespace === undefined ? object : withoutMeta(object, "namespace");
      return defaulted(schema, pruned(schema, json(plain.defaults(placed)), true)) as unknown as KubeObject;
    },
    prepareForUpdate(object, old) {
      const next = plain.prepareForUpdate(object, old);
      // Without the subresource, the status counts as spec.
      const isSame = hasStatus || deepEqual((next as UnstructuredObject).status, (old as UnstructuredObject).status);
      return isSame ? next : withMeta(next, { generation: (old.metadata.generation ?? 0) + 1 });
    },
    validate(object) {
      const misplaced = namespaced && object.metadata.namespace === undefined ? [required("metadata.namespace")] : [];
      return mistaken(object) ?? validator.errors(object, null, [...misplaced, ...plain.validate(object)]);
    },
    validateUpdate: (object, old) =>
      mistaken(object) ?? validator.errors(object, old, [...plain.validateUpdate(object, old)]),
    validateStatusUpdate: (object, old) => validator.statusErrors(object, old),
    validateSent: (object, _old, { apiVersion }) =>
      object.apiVersion === apiVersion ? [] : [invalid("apiVersion", object.apiVersion, `must be ${apiVersion}`)],
    warnings: (object, old) => [...validator.warnings(object), ...finalizerWarnings(object, old)],
    fields: (object) => selectableValues(definition, object),
  };
}

const json = (object: KubeObject) => object as unknown as Json;

/**
 * The error reasons that prevent CEL rules from running, because a rule might see a value that it does not expect
 * (hasBlockingErr).
 */
const BLOCKING = /^FieldValue(NotSupported|Required|TooLong|TooMany|TypeInvalid)$/;
const UNCHECKED = invalid(
  "<nil>",
  null,
  "some validation rules were not checked because the object was invalid; correct the existing errors to complete validation",
);

/** Checks objects against one schema. */
class Validator {
  readonly #schema: Schema;
  readonly #scale: ScalePaths | null;
  readonly #libraries: SchemaLibraries;
  readonly #hasRules: boolean;
  readonly #hasEmbedded: boolean;
  readonly #warnings = new WeakMap<KubeObject, readonly string[]>();

  constructor(schema: Schema, scale: ScalePaths | null, libraries: SchemaLibraries) {
    this.#schema = schema;
    this.#scale = scale;
    this.#libraries = libraries;
    this.#hasRules = someSchema(schema, (one) => (one["x-kubernetes-validations"] ?? []).length > 0);
    this.#hasEmbedded = someSchema(schema, (one) => one["x-kubernetes-embedded-resource"] === true);
  }

  /** Returns the validation errors of an object. `errors` already contains the errors of its metadata. */
  errors(object: KubeObject, old: KubeObject | null, errors: Errors): readonly FieldError[] {
    // The metadata could not even be decoded.
    if (errors.some(({ reason }) => reason === "FieldValueTypeInvalid")) return errors;
    validate(this.#schema, json(object), "", errors, old === null ? undefined : json(old), this.#libraries);
    validateReplicas(object, this.#scale?.specReplicasPath, errors);
    validateReplicas(object, this.#scale?.statusReplicasPath, errors);
    if (this.#hasEmbedded) validateEmbedded(this.#schema, json(object), "", errors);
    return this.#withListsAndRules(object, old, errors);
  }

  statusErrors(object: KubeObject, old: KubeObject): readonly FieldError[] {
    const errors: Errors = [];
    const schema = this.#schema.properties?.["status"];
    const status = valueAt(object, ".status");
    if (schema !== undefined && status !== undefined)
      validate(schema, status, "status", errors, valueAt(old, ".status"), this.#libraries);
    validateReplicas(object, this.#scale?.statusReplicasPath, errors);
    return this.#withListsAndRules(object, old, errors);
  }

  /** Returns the warnings from validating an object: the CEL rules that it violates in parts that have not changed. */
  warnings(object: KubeObject): readonly string[] {
    return this.#warnings.get(object) ?? [];
  }

  #withListsAndRules(object: KubeObject, old: KubeObject | null, errors: Errors): readonly FieldError[] {
    const twice: Errors = [];
    const twiceBefore: Errors = [];
    validateLists(this.#schema, json(object), "", twice);
    if (old !== null && twice.length > 0) validateLists(this.#schema, json(old), "", twiceBefore);
    const found = twiceBefore.length > 0 ? errors : errors.concat(twice);
    const { rules } = this.#libraries;
    if (rules === undefined || !this.#hasRules) return found;
    if (found.some(({ reason }) => BLOCKING.test(reason))) return [...found, UNCHECKED];
    const result = rules.validate(this.#schema, json(object), old === null ? undefined : json(old));
    if (result.warnings.length > 0) this.#warnings.set(object, result.warnings);
    return found.concat(result.errors);
  }
}

/** Checks that the replica count at `path` is a non-negative integer that fits into the 32 bits of a Scale. */
function validateReplicas(object: KubeObject, path: string | undefined, errors: Errors): void {
  const value = path === undefined ? undefined : valueAt(object, path);
  if (path === undefined || value === undefined) return;
  if (typeof value !== "number" || !Number.isInteger(value)) {
    const type = { string: "string", number: "float64", boolean: "bool" }[typeof value as string] ?? "<nil>";
    errors.push(invalid(path, 0, `${path} accessor error: ${value ?? "<nil>"} is of the type ${type}, expected int64`));
  } else if (value < 0) errors.push(invalid(path, value, "should be a non-negative integer"));
  else if (value >= 2 ** 31) errors.push(invalid(path, value, `should be less than or equal to ${2 ** 31 - 1}`));
}

function finalizerWarnings({ metadata }: KubeObject, old: KubeObject | null): readonly string[] {
  const known = [...STANDARD_FINALIZERS, ...(old?.metadata.finalizers ?? [])];
  const added = (metadata.finalizers ?? []).filter((name) => !name.includes("/") && !known.includes(name));
  return added.toSorted().map((name) => {
    const form = `a domain-qualified finalizer name${name.includes(".") ? " including a path (/)" : ""}`;
    return `metadata.finalizers: ${JSON.stringify(name)}: prefer ${form} to avoid accidental conflicts with other finalizer writers`;
  });
}
