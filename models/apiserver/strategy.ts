import type { ApiRequest, ResourceName, Status, UserName } from "../machinery/api.ts";
import type { KubeObject, Time } from "../machinery/kinds/index.ts";
import type { ResourceInfo } from "../machinery/resources.ts";
import type { FieldType } from "../machinery/types/index.ts";
import type { ScalePaths } from "./kinds/custom/schema.ts";

/** An error in a field of an object, in the API's words (apimachinery util/validation/field). */
export interface FieldError {
  /** The path of the field: `spec.containers[0].image`. */
  readonly field: string;
  /**
   * `FieldValueRequired`, `FieldValueInvalid`, `FieldValueNotSupported`, `FieldValueDuplicate`, `FieldValueForbidden`,
   * …
   */
  readonly reason: string;
  /** `Required value`, `Invalid value: "x": must be …`. */
  readonly message: string;
}

/**
 * The rules for the objects of a kind, apart from their storage (kubernetes pkg/registry/…/strategy.go,
 * pkg/apis/…/v1/defaults.go, pkg/apis/…/validation). All functions are pure. Objects have complete `metadata`.
 */
export interface Strategy {
  readonly resource: ResourceInfo;
  /** The types of its fields: by them, objects are merged. */
  readonly type: FieldType;
  /** Where the objects have what their scale shows; null: they have no scale, or it is one of the built-in kinds. */
  readonly scale: ScalePaths | null;
  /** Sets the fields that were left out. Doing so twice changes nothing more. */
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
  /** The rules of a further subresource that writes the whole object, such as `resize`, or undefined. */
  subresource?(name: string): SubresourceStrategy | undefined;
  /** Whether an update creates the object if there is none (AllowCreateOnUpdate). */
  readonly createsOnUpdate?: boolean;
  /**
   * Adds what the server adds to a prepared object that a client has sent over http, such as times.
   *
   * @param old null: the object is created
   * @param sent the object of a create as it has come; null for an update
   */
  stamp?(object: KubeObject, old: KubeObject | null, now: Time, sent: KubeObject | null): KubeObject;
  /** Checks an object that a client has sent over http for errors that no component of the cluster makes. */
  validateSent?(object: KubeObject, old: KubeObject | null, sent: SentAs): readonly FieldError[];
  /** What the client is told about a valid object (WarningsOnCreate, WarningsOnUpdate). */
  warnings?(object: KubeObject, old: KubeObject | null): readonly string[];
  /**
   * The grace period of a deletion in seconds (rest.RESTGracefulDeleteStrategy.CheckGracefulDelete). Null: objects of
   * this kind have none, and are deleted at once. `requested` null: the client does not ask for one.
   */
  gracePeriodSeconds(object: KubeObject, requested: number | null): number | null;
  /** What happens to dependents if neither the client nor the object says. */
  readonly defaultPropagation: "Orphan" | "Background";
  /** The paths of fields that the API does not know. Clients get a warning for each. */
  unknownFields(object: KubeObject): readonly string[];
  /** The fields that field selectors can use: `metadata.name`, `spec.nodeName`, `status.phase`. */
  fields(object: KubeObject): Readonly<Record<string, string>>;
}

/** Where a client has sent an object, and in which form. */
export interface SentAs {
  readonly subresource: string;
  /** The version in the URL. */
  readonly apiVersion: string;
  /** The object, or the result of the patch, before it became canonical. */
  readonly written: KubeObject;
}

/** The rules of an update through a subresource. */
export interface SubresourceStrategy {
  /** Restores the fields that it cannot change. */
  prepare(object: KubeObject, old: KubeObject): KubeObject;
  validate(object: KubeObject, old: KubeObject): readonly FieldError[];
}

/** What admission sees of the cluster: the server's cache, which may be behind the store. */
export interface AdmissionContext {
  readonly user: UserName;
  get(resource: ResourceName, namespace: string, name: string): KubeObject | null;
  list(resource: ResourceName, namespace: string): readonly KubeObject[];
  /** Gives the client a warning with its answer. Left out: no client waits for one. */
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

/** Why a user may not do this, or null. It takes the place of RBAC and the node authoriser. */
export type Authorize = (
  user: UserName,
  request: ApiRequest | { readonly verb: "watch"; readonly resource: ResourceName },
) => Status | null;
