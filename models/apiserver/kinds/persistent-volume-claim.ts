import { deepEqual } from "../../machinery/equality.ts";
import type { KubeObject, PersistentVolumeClaim, PersistentVolumeClaimSpec } from "../../machinery/kinds/index.ts";
import { compareQuantities, quantityError } from "../../machinery/quantity.ts";
import { BETA_STORAGE_CLASS_ANNOTATION } from "../../machinery/well-known.ts";
import type { KindRules } from "./base.ts";
import { isNativeResource, validateLabelSelector, validateOneOf, validateQuantity } from "./common.ts";
import { type Errors, forbidden, IMMUTABLE, invalid, invalidAll, required } from "./fields.ts";
import { type Fields, mapped } from "./fill.ts";
import { dnsLabel, dnsSubdomain, qualifiedName } from "./names.ts";
import { Place, top } from "./place.ts";
import { claimSpecDefaults } from "./pod-defaults.ts";
import { claimWarnings } from "./warnings/pods.ts";

export const PERSISTENT_VOLUME_CLAIM: KindRules<PersistentVolumeClaim> = {
  defaults: (claim) => mapped(claim, "spec", claimSpecDefaults),
  create: (claim) => ({ ...withDataSources(claim), status: { phase: "Pending" } }),
  update: (claim, old) => (claim.spec === old.spec ? claim : withDataSources(claim)),
  validateSentStatus: (claim, _old, errors) => validateClaimStatus(top(claim, errors).at("status")),
  warnings: (claim) => [...classAnnotationWarnings(claim), ...claimWarnings(top(claim).at("spec"))],
  validate: ({ spec }, errors) => validateClaimSpec(spec ?? {}, "spec", errors),
  validateUpdate: validateClaimUpdate,
};

/**
 * Fills in a claim's `dataSource` and `dataSourceRef` from each other. `dataSource` on its own is kept only if it names
 * a claim or a snapshot, and a source in another namespace is dropped (pkg/api/persistentvolumeclaim/util.go).
 */
function withDataSources(claim: PersistentVolumeClaim): PersistentVolumeClaim {
  const { dataSource, dataSourceRef, ...rest } = (claim.spec ?? {}) as unknown as Readonly<
    Record<string, Fields | undefined>
  >;
  if (dataSource === undefined && dataSourceRef === undefined) return claim;
  const { namespace, ...local } = dataSourceRef ?? {};
  const kind = `${dataSource?.["kind"]}.${dataSource?.["apiGroup"] ?? ""}`;
  const isKnown = kind === "PersistentVolumeClaim." || kind === "VolumeSnapshot.snapshot.storage.k8s.io";
  const sources =
    dataSourceRef !== undefined && !namespace
      ? { dataSource: dataSource ?? local, dataSourceRef }
      : isKnown
        ? { dataSource, dataSourceRef: dataSource }
        : {};
  return { ...claim, spec: { ...rest, ...sources } as PersistentVolumeClaimSpec };
}

/** Validates the `dataSource` and `dataSourceRef` of a claim (validateDataSource, validateDataSourceRef). */
function validateDataSources(spec: Place): void {
  const sources = spec.present("dataSource", "dataSourceRef").map((name) => spec.at(name));
  for (const source of sources) {
    source.at("name").require();
    source.at("kind").require();
    source.at("apiGroup").checkUnlessEmpty(dnsSubdomain);
    source.at("namespace").checkUnlessEmpty(dnsLabel);
    if (source.at("apiGroup").isEmpty && source.at("kind").text !== "PersistentVolumeClaim")
      source.invalid("must be 'PersistentVolumeClaim' when referencing the default apiGroup", source.at("kind").text);
  }
  const [one, two] = sources;
  if (two === undefined) return;
  if (!two.at("namespace").isEmpty)
    spec.invalid("may not be specified when dataSourceRef.namespace is specified", one!.path);
  else if (["apiGroup", "kind", "name"].some((name) => one!.at(name).value !== two.at(name).value))
    spec.invalid("must match dataSourceRef", one!.path);
}

const RESIZE_STATES = [
  "ControllerResizeInProgress",
  "ControllerResizeInfeasible",
  "NodeResizeInProgress",
  "NodeResizeInfeasible",
  "NodeResizePending",
];

/**
 * Validates the status of a claim, including its capacity and allocated resources
 * (ValidatePersistentVolumeClaimStatusUpdate).
 */
function validateClaimStatus(status: Place): void {
  for (const [, amount] of [...status.at("capacity").entries, ...status.at("allocatedResources").entries])
    if (compareQuantities(amount.text, 0) < 0) amount.invalid("must be a valid resource quantity");
  for (const list of [status.at("allocatedResourceStatuses"), status.at("allocatedResources")])
    for (const [name] of list.entries) {
      const key = new Place(name, list.path, list.errors);
      if (key.check(qualifiedName) && isNativeResource(name)) key.oneOf(["storage"]);
    }
  const states = status.at("allocatedResourceStatuses");
  for (const [, state] of states.entries) state.shownAt(states.path).oneOf(RESIZE_STATES);
}

/** Returns a warning if a claim or a volume uses the deprecated storage class annotation. */
export function classAnnotationWarnings({ metadata }: KubeObject): readonly string[] {
  if (metadata.annotations?.[BETA_STORAGE_CLASS_ANNOTATION] === undefined) return [];
  return [
    `metadata.annotations[${BETA_STORAGE_CLASS_ANNOTATION}]: deprecated since v1.8; use "storageClassName" attribute instead`,
  ];
}

const ACCESS_MODES = ["ReadOnlyMany", "ReadWriteMany", "ReadWriteOnce", "ReadWriteOncePod"];

/** Checks the access modes of a claim or a volume (core/validation). */
export function validateAccessModes(modes: readonly string[] | undefined, field: string, errors: Errors): void {
  if ((modes ?? []).length === 0) errors.push(required(field, "at least 1 access mode is required"));
  for (const mode of modes ?? []) validateOneOf(mode, ACCESS_MODES, field, errors);
  if (
    modes?.includes("ReadWriteOncePod") &&
    modes.some((mode) => mode !== "ReadWriteOncePod" && ACCESS_MODES.includes(mode))
  )
    errors.push(forbidden(field, "may not use ReadWriteOncePod with other access modes"));
}

/**
 * Checks the access modes, the requested storage and the selector of a claim (core/validation
 * ValidatePersistentVolumeClaimSpec).
 */
export function validateClaimSpec(spec: Partial<PersistentVolumeClaimSpec>, field: string, errors: Errors): void {
  validateAccessModes(spec.accessModes, `${field}.accessModes`, errors);
  validateLabelSelector(spec.selector, `${field}.selector`, errors);
  const storage = spec.resources?.requests?.["storage"];
  const at = `${field}.resources[storage]`;
  if (storage === undefined) errors.push(required(at));
  else if (quantityError(storage) !== null) validateQuantity(storage, at, errors);
  else if (compareQuantities(storage, 0) <= 0) errors.push(invalid(at, String(storage), "must be greater than zero"));
  if (spec.storageClassName)
    invalidAll(errors, `${field}.storageClassName`, spec.storageClassName, dnsSubdomain(spec.storageClassName));
  validateOneOf(spec.volumeMode, ["Block", "Filesystem"], `${field}.volumeMode`, errors);
  const place = new Place(spec, field, errors);
  validateDataSources(place);
  place.at("volumeAttributesClassName").checkUnlessEmpty(dnsSubdomain);
}

const MUTABLE =
  "spec is immutable after creation except resources.requests and volumeAttributesClassName for bound claims";

/**
 * Validates an update of a claim. Its volume name and storage class can be set only once. A bound claim can request
 * more storage, but never less than it has (core/validation ValidatePersistentVolumeClaimUpdate).
 */
function validateClaimUpdate(claim: PersistentVolumeClaim, old: PersistentVolumeClaim, errors: Errors): void {
  const [now, before] = [claim, old].map(({ metadata }) => metadata.annotations?.[BETA_STORAGE_CLASS_ANNOTATION]);
  if (now !== before && !(now === undefined && claim.spec.storageClassName === before))
    errors.push(invalid(`metadata.annotations.${BETA_STORAGE_CLASS_ANNOTATION}`, now ?? "", IMMUTABLE));
  if (claim.spec === old.spec) return;
  const [size = 0, oldSize = 0] = [claim, old].map(({ spec }) => spec.resources?.requests?.["storage"]);
  const isBound = old.status?.phase === "Bound";
  const isSizeAllowed = isBound || compareQuantities(size, oldSize) === 0;
  const fixed = (spec: PersistentVolumeClaimSpec) => {
    const { volumeName, storageClassName, resources, ...rest } = spec;
    const { storage: _, ...requests } = resources?.requests ?? {};
    return {
      ...rest,
      ...(isBound ? { volumeAttributesClassName: null } : {}),
      volumeName: old.spec.volumeName ? volumeName : null,
      storageClassName: old.spec.storageClassName === undefined ? null : storageClassName,
      resources: isSizeAllowed ? { ...resources, requests } : resources,
    };
  };
  if (!deepEqual(fixed(claim.spec), fixed(old.spec))) errors.push(forbidden("spec", MUTABLE));
  if (compareQuantities(size, oldSize) < 0 && compareQuantities(size, old.status?.capacity?.["storage"] ?? 0) <= 0)
    errors.push(forbidden("spec.resources.requests.storage", "field can not be less than status.capacity"));
  if (claim.spec.volumeMode !== old.spec.volumeMode)
    errors.push(invalid("volumeMode", claim.spec.volumeMode, IMMUTABLE));
}
