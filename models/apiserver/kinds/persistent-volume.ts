import { deepEqual } from "../../machinery/equality.ts";
import type { NodeSelector, PersistentVolume, PersistentVolumeSpec, Time } from "../../machinery/kinds/index.ts";
import { compareQuantities } from "../../machinery/quantity.ts";
import type { KindRules } from "./base.ts";
import { validateDriverName, validateQuantity } from "./common.ts";
import { type Errors, forbidden, invalid } from "./fields.ts";
import { filled, mapped } from "./fill.ts";
import { dnsSubdomain } from "./names.ts";
import { classAnnotationWarnings, validateAccessModes } from "./persistent-volume-claim.ts";
import { type Place, top } from "./place.ts";
import { validateNodeSelector } from "./scheduling.ts";
import { SOURCES, validateSource } from "./volume-sources.ts";
import { oldSourceWarnings } from "./warnings/pods.ts";

const NO_RECYCLING =
  "spec.persistentVolumeReclaimPolicy: The Recycle reclaim policy is deprecated. Instead, the recommended approach is to use dynamic provisioning.";

export const PERSISTENT_VOLUME: KindRules<PersistentVolume> = {
  // By default, a volume is kept after its claim is deleted (core/v1 SetDefaults_PersistentVolume).
  defaults: (volume) =>
    mapped(volume, "spec", (spec) =>
      filled(spec, { persistentVolumeReclaimPolicy: "Retain", volumeMode: "Filesystem" }),
    ),
  create: (volume) => ({ ...volume, status: { phase: "Pending" } }),
  validate: (volume, errors) => validateVolume(top(volume, errors).at("spec")),
  // The simulated provisioner names the driver after the class's provisioner, which may have a slash.
  validateVersion(_version, volume, old, errors) {
    const driver = top(volume, errors).at("spec").at("csi").at("driver");
    if (old === null && !driver.isEmpty) validateDriverName(driver);
  },
  validateUpdate: validateVolumeUpdate,
  stamp: withTransitionTime,
  warnings: (volume) => [
    ...classAnnotationWarnings(volume),
    ...(top(volume.spec).at("persistentVolumeReclaimPolicy").text === "Recycle" ? [NO_RECYCLING] : []),
    ...oldSourceWarnings(top(volume).at("spec")),
  ],
};

/**
 * Sets `status.lastPhaseTransitionTime` of a volume to the time of its latest phase change (core/persistentvolume
 * strategy).
 */
function withTransitionTime(volume: PersistentVolume, old: PersistentVolume | null, now: Time): PersistentVolume {
  const [given, before] = [volume, old].map((one) => top(one?.status ?? {}).at("lastPhaseTransitionTime").value);
  const status = { phase: "Pending", ...volume.status };
  const time =
    status.phase === old?.status?.phase ? (given ?? before) : given === undefined || given === before ? now : given;
  return time === given
    ? volume
    : ({ ...volume, status: { ...status, lastPhaseTransitionTime: time } } as PersistentVolume);
}

/** A volume needs a capacity, access modes and exactly one source (core/validation ValidatePersistentVolumeSpec). */
function validateVolume(spec: Place): void {
  const capacity = spec.at("capacity");
  capacity.require();
  if (capacity.entries.length !== 1 || !capacity.at("storage").isSet)
    capacity.unsupported(["storage"], capacity.value ?? null);
  for (const [, amount] of capacity.entries)
    if (validateQuantity(amount.text, amount.path, amount.errors) && compareQuantities(amount.text, 0) === 0)
      amount.invalid("must be greater than zero");
  const policy = spec.at("persistentVolumeReclaimPolicy");
  policy.oneOf(["Delete", "Recycle", "Retain"]);
  if (policy.text === "Recycle" && /^(\/+\.?)+$/.test(spec.at("hostPath").at("path").text))
    policy.forbid("may not be 'recycle' for a hostPath mount of '/'");
  const affinity = spec.at("nodeAffinity");
  const required = affinity.at("required");
  if (required.isSet) validateNodeSelector(required.value as NodeSelector, required.path, spec.errors);
  else if (affinity.isSet) required.missing("must specify required node constraints");
  if (validateAccess(spec) === "local" && !affinity.isSet) affinity.missing("Local volume requires node affinity");
  spec.at("storageClassName").checkUnlessEmpty(dnsSubdomain);
  spec.at("volumeMode").oneOf(["Block", "Filesystem"]);
  const attributes = spec.at("volumeAttributesClassName");
  if (!attributes.isSet) return;
  attributes.requireValid(dnsSubdomain, "an empty string is disallowed");
  if (!spec.at("csi").isSet) spec.at("csi").missing("has to be specified when using volumeAttributesClassName");
}

/**
 * Validates the access modes and the volume source in a PersistentVolume's spec. Returns the field name of the source,
 * such as `local`, or undefined if there is none.
 */
export function validateAccess(spec: Place): string | undefined {
  const modes = spec.at("accessModes");
  if (modes.require()) validateAccessModes(modes.texts, modes.path, spec.errors);
  return validateSource(spec, SOURCES, true);
}

/**
 * Returns the volume source in `spec` for the immutability check against `old`. A CSI volume's
 * `controllerExpandSecretRef` is ignored if `old` has none, because it may be added later.
 */
function sourceOf(spec: PersistentVolumeSpec, old: PersistentVolumeSpec): object {
  const source = Object.fromEntries(Object.entries(spec).filter(([name]) => Object.hasOwn(SOURCES, name)));
  if (spec.csi === undefined || top(old).at("csi").at("controllerExpandSecretRef").isSet) return source;
  return { ...source, csi: { ...(spec.csi as object), controllerExpandSecretRef: null } };
}

/** Source, volume mode and node affinity of a volume cannot change (core/validation ValidatePersistentVolumeUpdate). */
function validateVolumeUpdate({ spec }: PersistentVolume, { spec: old }: PersistentVolume, errors: Errors): void {
  if (spec === old) return;
  if (!deepEqual(sourceOf(spec, old), sourceOf(old, old)))
    errors.push(forbidden("spec.persistentvolumesource", "spec.persistentvolumesource is immutable after creation"));
  if (spec.volumeMode !== old.volumeMode) errors.push(invalid("volumeMode", spec.volumeMode, "field is immutable"));
  if (old.nodeAffinity !== undefined && !deepEqual(spec.nodeAffinity, old.nodeAffinity))
    errors.push(
      invalid("nodeAffinity", spec.nodeAffinity, "field is immutable, except for updating from beta label to GA"),
    );
  if ("volumeAttributesClassName" in old && !("volumeAttributesClassName" in spec))
    errors.push(forbidden("spec.volumeAttributesClassName", "update from non-nil value to nil is forbidden"));
}
