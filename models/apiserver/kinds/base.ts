import { copyWith } from "../../kernel/index.ts";
import { DEDUCED, structType } from "../../machinery/apply/index.ts";
import { deepEqual } from "../../machinery/equality.ts";
import type { KubeObject, Time, UnstructuredObject } from "../../machinery/kinds/index.ts";
import type { ResourceInfo } from "../../machinery/resources.ts";
import { type Struct, structNamed, structOfKind } from "../../machinery/types/index.ts";
import type { FieldError, SentAs, Strategy } from "../strategy.ts";
import { decoded, typeErrorsOf, unknownFieldsOf } from "./decoding.ts";
import type { Errors } from "./fields.ts";
import { type NameCheck, validateObjectMeta, validateObjectMetaUpdate } from "./meta.ts";
import { dnsSubdomain, pathSegment } from "./names.ts";
import { validateKeptPrefix } from "./sent-meta.ts";

/** The rules that are specific to a kind. The value in brackets is the default for an omitted rule. */
export interface KindRules<O extends KubeObject = KubeObject> {
  /** Checks the name [a DNS subdomain]. */
  readonly name?: NameCheck;
  /** Whether a finalizer may have a name without a domain [false]. */
  readonly hasPlainFinalizers?: boolean;
  /**
   * Returns whether an update increases `metadata.generation`. If this rule is omitted, objects of the kind have no
   * generation.
   */
  readonly generation?: (object: O, old: O) => boolean;
  readonly defaults?: (object: O) => O;
  /** Whether a create may set the status [false]. */
  readonly createsStatus?: boolean;
  /** Completes a new object, for instance with its first status or a generated selector. */
  readonly create?: (object: O) => O;
  /** Restores further fields that an update cannot change. The status is always restored. */
  readonly update?: (object: O, old: O) => O;
  /** Checks the spec. The metadata is checked for every kind. */
  readonly validate?: (object: O, errors: Errors) => void;
  /** Checks a new object, in addition to `validate`. */
  readonly validateCreate?: (object: O, errors: Errors) => void;
  /** Checks a change, in addition to `validate`. */
  readonly validateUpdate?: (object: O, old: O, errors: Errors) => void;
  /** Restores further fields that an update of the status cannot change. The spec is always restored. */
  readonly updateStatus?: (object: O, old: O) => O;
  readonly validateStatus?: (object: O, old: O, errors: Errors) => void;
  /** Additional checks for a status that a client has sent over HTTP, or that a component of the cluster writes. */
  readonly validateSentStatus?: (object: O, old: O, errors: Errors) => void;
  /**
   * Checks details that are visible only in the object as the client wrote it, such as empty lists. `old` is null for a
   * new object.
   */
  readonly validateWritten?: (sent: SentAs, old: O | null, errors: Errors) => void;
  /**
   * Runs the extra validation that depends on the API version in which a client or a component has sent the object.
   * `old` is null for a new object.
   */
  readonly validateVersion?: (apiVersion: string, object: O, old: O | null, errors: Errors) => void;
  /**
   * The rules of the kind's subresources, other than `status`, through which a client writes the whole object, such as
   * a pod's `resize`. Keyed by subresource name.
   */
  readonly subresources?: Readonly<Record<string, SubresourceRules<O>>>;
  /** Whether an update creates the object if there is none [false]. */
  readonly createsOnUpdate?: boolean;
  /** Whether an update must have a resourceVersion, for a kind that is not in `resources.ts` [false]. */
  readonly needsVersion?: boolean;
  /**
   * Adds server-generated values, such as timestamps, to an object that a client has sent over HTTP. `old` is null for
   * a new object.
   */
  readonly stamp?: (object: O, old: O | null, now: Time, sent: KubeObject | null) => O;
  /** Returns the warnings that the client receives for a valid object. `old` is null for a new object. */
  readonly warnings?: (object: O, old: O | null) => readonly string[];
  readonly gracePeriodSeconds?: (object: O, requested: number | null) => number | null;
  readonly defaultPropagation?: "Orphan" | "Background";
  /** The fields that field selectors can use, besides name and namespace. */
  readonly fields?: (object: O) => Readonly<Record<string, string>>;
  /**
   * Returns all fields that field selectors can use, as one object literal. A faster alternative to `fields`, used for
   * pods.
   */
  readonly allFields?: (object: O) => Readonly<Record<string, string>>;
}

/** The rules of a subresource other than the status. */
interface SubresourceRules<O extends KubeObject> {
  /** Restores all fields that the subresource cannot change. The generation is updated afterwards. */
  readonly update: (object: O, old: O) => O;
  readonly validate: (object: O, old: O, errors: Errors) => void;
}

/** Builds the strategy of a built-in kind, whose fields are in the schema, from its rules. */
export function kindStrategy<O extends KubeObject>(resource: ResourceInfo, rules: KindRules<O>): Strategy {
  const struct = structOfKind(resource.apiVersion, resource.kind)!;
  const generation = rules.generation as ((object: KubeObject, old: KubeObject) => boolean) | undefined;
  const name = rules.name ?? dnsSubdomain;
  const hasPlainFinalizers = rules.hasPlainFinalizers === true;
  return {
    resource,
    type: structType(struct),
    scale: null,
    defaults(object) {
      const present = decoded(struct, object);
      if (present === null) return object;
      return rules.defaults === undefined ? present : rules.defaults(present as O);
    },
    prepareForCreate(object) {
      const bare = rules.createsStatus === true ? object : withoutStatus(object, resource);
      const fresh = withGeneration(bare, generation === undefined ? null : 1);
      return rules.create === undefined ? fresh : rules.create(fresh as O);
    },
    validate(object) {
      const wrong = typeErrorsOf(struct, object);
      if (wrong.length > 0) return wrong;
      const errors: FieldError[] = [];
      validateObjectMeta(object.metadata, resource.namespaced, name, errors, hasPlainFinalizers);
      rules.validate?.(object as O, errors);
      rules.validateCreate?.(object as O, errors);
      return errors;
    },
    prepareForUpdate(object, old) {
      const kept = keptMeta(withStatusOf(object, old, resource), old);
      const updated = rules.update === undefined ? kept : rules.update(kept as O, old as O);
      return counted(updated, old, generation);
    },
    validateUpdate: updateValidation<O>(struct, hasPlainFinalizers, (object, old, errors) => {
      rules.validateUpdate?.(object, old, errors);
      // Most updates change only the metadata. A spec that does not change was valid before.
      if (!sameFields(object, old, "metadata")) rules.validate?.(object, errors);
    }),
    prepareForStatusUpdate(object, old) {
      const written = statusUpdate(object, old);
      return rules.updateStatus === undefined ? written : rules.updateStatus(written as O, old as O);
    },
    validateStatusUpdate: updateValidation(struct, hasPlainFinalizers, rules.validateStatus),
    subresource(part) {
      const own = rules.subresources?.[part];
      if (own === undefined) return undefined;
      return {
        prepare: (object, old) => counted(own.update(keptMeta(object, old) as O, old as O), old, generation),
        validate: updateValidation(struct, hasPlainFinalizers, own.validate),
      };
    },
    createsOnUpdate: rules.createsOnUpdate === true,
    stamp: (object, old, now, sent) => rules.stamp?.(object as O, old as O | null, now, sent) ?? object,
    validateSent(object, old, sent) {
      const { subresource, apiVersion } = sent;
      const errors: FieldError[] = [];
      if (old !== null) validateKeptPrefix(object, subresource, name, errors);
      rules.validateWritten?.(sent, old as O | null, errors);
      if (subresource === "status") rules.validateSentStatus?.(object as O, old as O, errors);
      if (subresource === "") rules.validateVersion?.(apiVersion, object as O, old as O | null, errors);
      return errors;
    },
    warnings: (object, old) => rules.warnings?.(object as O, old as O | null) ?? [],
    gracePeriodSeconds: (object, requested) => rules.gracePeriodSeconds?.(object as O, requested) ?? null,
    defaultPropagation: rules.defaultPropagation ?? "Background",
    unknownFields: (object) => unknownFieldsOf(struct, object),
    fields(object) {
      if (rules.allFields !== undefined) return rules.allFields(object as O);
      const own = metadataFields(object, resource);
      return rules.fields === undefined ? own : { ...own, ...rules.fields(object as O) };
    },
  };
}

/**
 * Returns the strategy for a custom resource without a CustomResourceDefinition, or for a built-in kind without rules.
 * It accepts any spec whose field types match the kind. The status is written through its subresource, and every field
 * except metadata and status counts as spec (apiextensions-apiserver pkg/registry/customresource/strategy.go).
 */
export function customStrategy(resource: ResourceInfo, object?: KubeObject): Strategy {
  const known = object === undefined ? undefined : structOfKind(object.apiVersion, object.kind);
  const struct = known ?? structNamed("meta.v1.PartialObjectMetadata");
  // Names of roles may have colons, such as `system:controller:job-controller` (rbac/validation ValidateRBACName).
  const nameCheck = resource.group === "rbac.authorization.k8s.io" ? pathSegment : dnsSubdomain;
  const hasPlainFinalizers = known === undefined;
  const changed = (object: KubeObject, old: KubeObject) => !isSameButMetaAndStatus(object, old);
  return {
    resource,
    type: known === undefined ? DEDUCED : structType(known),
    scale: null,
    defaults: (object) => decoded(struct, object) ?? object,
    prepareForCreate: (object) => withGeneration(withoutStatus(object, resource), 1),
    validate(object) {
      const wrong = typeErrorsOf(struct, object);
      if (wrong.length > 0) return wrong;
      const errors: FieldError[] = [];
      validateObjectMeta(
        object.metadata,
        object.metadata.namespace !== undefined,
        nameCheck,
        errors,
        hasPlainFinalizers,
      );
      return errors;
    },
    prepareForUpdate: (object, old) => counted(keptMeta(withStatusOf(object, old, resource), old), old, changed),
    validateUpdate: updateValidation(struct, hasPlainFinalizers),
    prepareForStatusUpdate: customStatusUpdate,
    validateStatusUpdate: () => [],
    gracePeriodSeconds: () => null,
    defaultPropagation: "Background",
    unknownFields: (object) =>
      known === undefined
        ? unknownFieldsOf(struct, object).filter((field) => field.startsWith("metadata."))
        : unknownFieldsOf(struct, object),
    fields: (object) => metadataFields(object, resource),
  };
}

/** Builds the validation of an update: the types of the object's fields, then its metadata, and then `check`. */
function updateValidation<O extends KubeObject>(
  struct: Struct,
  hasPlainFinalizers: boolean,
  check?: (object: O, old: O, errors: Errors) => void,
): Strategy["validateUpdate"] {
  return (object, old) => {
    const wrong = typeErrorsOf(struct, object);
    if (wrong.length > 0) return wrong;
    const errors: FieldError[] = [];
    validateObjectMetaUpdate(object, old, errors, hasPlainFinalizers);
    check?.(object as O, old as O, errors);
    return errors;
  };
}

function metadataFields(object: KubeObject, resource: ResourceInfo): Readonly<Record<string, string>> {
  const { name, namespace } = object.metadata;
  return resource.namespaced
    ? { "metadata.name": name, "metadata.namespace": namespace ?? "" }
    : { "metadata.name": name };
}

// ---- What an update restores

function withoutStatus(object: KubeObject, resource: ResourceInfo): KubeObject {
  const { status, ...rest } = object as UnstructuredObject;
  return status === undefined || !resource.hasStatus ? object : rest;
}

/**
 * Returns the object with the status of `old` if the resource has a status subresource, because an ordinary update
 * cannot change the status.
 */
function withStatusOf(object: KubeObject, old: KubeObject, resource: ResourceInfo): KubeObject {
  if (!resource.hasStatus) return object;
  const before = (old as UnstructuredObject).status;
  if ((object as UnstructuredObject).status === before) return object;
  const { status: _, ...rest } = object as UnstructuredObject;
  return before === undefined ? rest : copyWith<UnstructuredObject>(rest, { status: before });
}

/**
 * Returns the result of a status update: the old object with the new status and metadata. A status update cannot change
 * the spec, but can change most of the metadata (status strategies of pkg/registry). The deployment controller writes
 * its annotations this way.
 */
function statusUpdate(object: KubeObject, old: KubeObject): KubeObject {
  const status = (object as UnstructuredObject).status;
  const { status: _, ...before } = old as UnstructuredObject;
  const { metadata } = counted(keptMeta(object, old), old, undefined);
  return copyWith<UnstructuredObject>(before, status === undefined ? { metadata } : { metadata, status });
}

/**
 * Returns the result of a status update of a custom resource, which can change neither the spec nor the metadata. Only
 * `resourceVersion`, as a precondition, and `managedFields` are taken from the new metadata.
 */
function customStatusUpdate(object: KubeObject, old: KubeObject): KubeObject {
  const written = statusUpdate(object, old);
  const { resourceVersion, managedFields } = object.metadata;
  const version = resourceVersion === undefined ? {} : { resourceVersion };
  const managers = managedFields === undefined ? {} : { managedFields };
  return { ...written, metadata: { ...old.metadata, ...version, ...managers } };
}

function withGeneration(object: KubeObject, generation: number | null): KubeObject {
  if (object.metadata.generation === (generation ?? undefined)) return object;
  if (generation !== null) return copyWith(object, { metadata: copyWith(object.metadata, { generation }) });
  const { generation: _, ...metadata } = object.metadata;
  return copyWith(object, { metadata });
}

/**
 * The metadata fields that are copied from the stored object if an update omits them (apimachinery api/validation
 * ValidateObjectMetaAccessorUpdate; rest.BeforeUpdate).
 */
const CARRIED = ["uid", "creationTimestamp", "deletionTimestamp", "deletionGracePeriodSeconds"] as const;

function keptMeta(object: KubeObject, old: KubeObject): KubeObject {
  const missing = CARRIED.filter((name) => object.metadata[name] === undefined && old.metadata[name] !== undefined);
  if (missing.length === 0) return object;
  const carried = Object.fromEntries(missing.map((name) => [name, old.metadata[name]]));
  return copyWith(object, { metadata: copyWith(object.metadata, carried) });
}

/**
 * Returns an updated object with its `metadata.generation` set by the server, because clients cannot change it
 * (rest.BeforeUpdate).
 */
function counted(
  object: KubeObject,
  old: KubeObject,
  changed: ((object: KubeObject, old: KubeObject) => boolean) | undefined,
): KubeObject {
  const before = old.metadata.generation ?? 0;
  const generation = changed?.(object, old) ? before + 1 : before;
  return withGeneration(object, generation === 0 ? null : generation);
}

/** Whether the spec has changed, which increases the generation of most kinds. */
export function specChanged(object: KubeObject, old: KubeObject): boolean {
  return !deepEqual((object as UnstructuredObject).spec, (old as UnstructuredObject).spec);
}

/** Returns the object with the metadata field `name` restored from `old`. */
export function withMetaOf<O extends KubeObject>(
  object: O,
  old: O,
  name: "labels" | "annotations" | "finalizers" | "ownerReferences",
): O {
  const before = old.metadata[name];
  if (object.metadata[name] === before) return object;
  const { [name]: _, ...metadata } = object.metadata;
  return { ...object, metadata: before === undefined ? metadata : { ...metadata, [name]: before } };
}

/**
 * Returns the object with the labels, annotations, finalizers and owner references of `old`, which a status write must
 * not change (ResetObjectMetaForStatus).
 */
export function withMetaForStatus<O extends KubeObject>(object: O, old: O): O {
  const names = ["labels", "annotations", "finalizers", "ownerReferences"] as const;
  return names.reduce((result, name) => withMetaOf(result, old, name), object);
}

/** Compares two objects like {@link deepEqual}, but ignores the field `except`. */
export function sameFields(one: object, two: object, except: string): boolean {
  let more = 0;
  for (const key in one) {
    if (key === except) continue;
    more++;
    if (!Object.hasOwn(two, key) || !deepEqual(one[key as keyof object], two[key as keyof object])) return false;
  }
  for (const key in two) if (key !== except) more--;
  return more === 0;
}

function isSameButMetaAndStatus(object: KubeObject, old: KubeObject): boolean {
  const { metadata: _, status: __, ...one } = object as UnstructuredObject;
  const { metadata: ___, status: ____, ...two } = old as UnstructuredObject;
  return deepEqual(one, two);
}
