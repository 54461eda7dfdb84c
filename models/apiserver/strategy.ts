import type { ApiRequest, ResourceName, Status, UserName } from "../machinery/api.ts";
import type { KubeObject, Time } from "../machinery/kinds/index.ts";
import type { ResourceInfo } from "../machinery/resources.ts";
import type { FieldType } from "../machinery/types/index.ts";
import type { ObjectReader } from "./authorization/authorizer.ts";
import type { ScalePaths } from "./kinds/custom/schema.ts";

/** An error in a field of an object, in the API's words (apimachinery util/validation/field). */
export interface FieldError {
  /** The path of the field: `spec.containers[0].image`. */
  readonly field: string;
  /**
   * The type of the error, such as `FieldValueRequired`, `FieldValueInvalid`, `FieldValueNotSupported`,
   * `FieldValueDuplicate` or `FieldValueForbidden`.
   */
  readonly reason: string;
  /** The error message, such as `Required value` or `Invalid value: "x": must be …`. */
  readonly message: string;
}

/**
 * The rules for the objects of a kind, apart from their storage (kubernetes pkg/registry/…/strategy.go,
 * pkg/apis/…/v1/defaults.go, pkg/apis/…/validation). All functions are pure. Objects have complete `metadata`.
 */
export interface Strategy {
  /** The strategy that replaces this one in a server that has enabled a feature gate. */
  readonly gated?: { readonly gate: string; readonly strategy: Strategy };
  readonly resource: ResourceInfo;
  /** The types of the kind's fields, which determine how patches are merged into its objects. */
  readonly type: FieldType;
  /**
   * The paths of the fields that a custom resource exposes through its `scale` subresource. Null if it has no such
   * subresource, and for built-in kinds.
   */
  readonly scale: ScalePaths | null;
  /** Fills in default values for omitted fields. Idempotent. */
  defaults(object: KubeObject): KubeObject;
  /** Removes the fields that a create cannot set, such as the status. */
  prepareForCreate(object: KubeObject): KubeObject;
  validate(object: KubeObject): readonly FieldError[];
  /** Restores the fields that an update cannot change, such as the status, and sets the generation. */
  prepareForUpdate(object: KubeObject, old: KubeObject): KubeObject;
  validateUpdate(object: KubeObject, old: KubeObject): readonly FieldError[];
  /** Restores the fields that an update of the status cannot change, such as the spec. */
  prepareForStatusUpdate(object: KubeObject, old: KubeObject): KubeObject;
  validateStatusUpdate(object: KubeObject, old: KubeObject): readonly FieldError[];
  /**
   * Returns the rules of a subresource other than `status` through which a client writes the whole object, such as a
   * pod's `resize`. Returns undefined if the kind has no such subresource.
   */
  subresource?(name: string): SubresourceStrategy | undefined;
  /** Whether an update creates the object if there is none (AllowCreateOnUpdate). */
  readonly createsOnUpdate?: boolean;
  /**
   * Adds server-generated values, such as timestamps, to a prepared object that a client has sent over HTTP.
   *
   * @param old the stored object, or null for a create
   * @param sent the object of a create as it arrived, or null for an update
   */
  stamp?(object: KubeObject, old: KubeObject | null, now: Time, sent: KubeObject | null): KubeObject;
  /** Runs further checks on an object that a client has sent over HTTP, or that a component of the cluster writes. */
  validateSent?(object: KubeObject, old: KubeObject | null, sent: SentAs): readonly FieldError[];
  /** Returns the warnings that the client receives for a valid object (WarningsOnCreate, WarningsOnUpdate). */
  warnings?(object: KubeObject, old: KubeObject | null): readonly string[];
  /**
   * Returns the grace period of a deletion in seconds, or null if objects of this kind have none and are deleted at
   * once (rest.RESTGracefulDeleteStrategy.CheckGracefulDelete). `requested` is null if the client does not specify a
   * period.
   */
  gracePeriodSeconds(object: KubeObject, requested: number | null): number | null;
  /** The propagation policy for dependents if neither the delete request nor the object's finalizers specify one. */
  readonly defaultPropagation: "Orphan" | "Background";
  /** The paths of fields that the API does not know. Clients get a warning for each. */
  unknownFields(object: KubeObject): readonly string[];
  /** The fields that field selectors can use: `metadata.name`, `spec.nodeName`, `status.phase`. */
  fields(object: KubeObject): Readonly<Record<string, string>>;
}

/** The subresource and API version to which a client has sent an object, and the object as the client wrote it. */
export interface SentAs {
  readonly subresource: string;
  /** The version in the URL. */
  readonly apiVersion: string;
  /**
   * The object as the client wrote it, or the result of its patch, before the server dropped its empty values and
   * normalized its quantities and times.
   */
  readonly written: KubeObject;
}

/** The rules of an update through a subresource. */
export interface SubresourceStrategy {
  /** Restores the fields that an update through this subresource cannot change. */
  prepare(object: KubeObject, old: KubeObject): KubeObject;
  validate(object: KubeObject, old: KubeObject): readonly FieldError[];
}

/**
 * The view of the cluster that admission plugins get. It reads from the server's cache, which may lag behind the store.
 */
export interface AdmissionContext extends ObjectReader {
  readonly user: UserName;
  /** Adds a warning to the client's response. Absent if no client waits for a response. */
  warn?(text: string): void;
}

/**
 * A plugin can change or refuse a request after it is authorised and before it is stored (kubernetes
 * plugin/pkg/admission). `object` is the new object, `old` the stored one; each is null if there is none.
 */
export interface AdmissionPlugin {
  readonly name: string;
  admit?(
    context: AdmissionContext,
    request: ApiRequest,
    object: KubeObject | null,
    old: KubeObject | null,
  ): KubeObject | null;
  validate?(
    context: AdmissionContext,
    request: ApiRequest,
    object: KubeObject | null,
    old: KubeObject | null,
  ): Status | null;
}

/**
 * Returns the status that rejects an unauthorized request, or null if the user may make it. Takes the place of RBAC and
 * the node authorizer.
 */
export type Authorize = (
  user: UserName,
  request: ApiRequest | { readonly verb: "watch"; readonly resource: ResourceName },
) => Status | null;
