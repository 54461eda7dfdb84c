/** The kinds of the Container Storage Interface (kubernetes pkg/apis/storage). */
import { deepEqual } from "../../machinery/equality.ts";
import { type KindRules, specChanged, withMetaForStatus } from "./base.ts";
import { validateProvisioner } from "./classes.ts";
import { validateDriverName, validateQuantity, validateSelectorAt } from "./common.ts";
import { IMMUTABLE } from "./fields.ts";
import { type Fields, filled, mappedAt } from "./fill.ts";
import { dnsSubdomain, qualifiedName } from "./names.ts";
import { validateAccess } from "./persistent-volume.ts";
import { immutableFields, type Place, top } from "./place.ts";
import { validateTokenLifetime } from "./volume-sources.ts";

/** The default values of a CSIDriver's spec (SetDefaults_CSIDriver). */
const DRIVER: Fields = {
  attachRequired: true,
  podInfoOnMount: false,
  storageCapacity: false,
  fsGroupPolicy: "ReadWriteOnceWithFSType",
  volumeLifecycleModes: ["Persistent"],
  requiresRepublish: false,
  seLinuxMount: false,
};

const TOKENS_IN_ATTRIBUTES =
  "spec.serviceAccountTokenInSecrets is unset; if supported by this CSI driver, set to true to prevent possible logging of tokens in volume attributes";

export const CSI_DRIVER: KindRules = {
  needsVersion: true,
  generation: specChanged,
  // Only a change gives a driver a generation.
  create: ({ metadata: { generation: _, ...metadata }, ...driver }) => ({ ...driver, metadata }),
  defaults: (driver) => mappedAt(driver, "spec", (spec) => filled(spec, DRIVER)),
  warnings(driver, old) {
    const spec = top(driver).at("spec");
    const tokens = spec.at("tokenRequests");
    const isChanged = !deepEqual(
      tokens.value,
      top(old ?? {})
        .at("spec")
        .at("tokenRequests").value,
    );
    return isChanged && !tokens.isEmpty && !spec.at("serviceAccountTokenInSecrets").isSet ? [TOKENS_IN_ATTRIBUTES] : [];
  },
  validate(driver, errors) {
    const spec = top(driver, errors).at("spec");
    spec.at("fsGroupPolicy").oneOf(["File", "None", "ReadWriteOnceWithFSType"]);
    const tokens = spec.at("tokenRequests");
    const modes = spec.at("volumeLifecycleModes");
    const inSecrets = spec.at("serviceAccountTokenInSecrets");
    tokens.unique("audience");
    for (const token of tokens.items) validateTokenLifetime(token.at("expirationSeconds"));
    for (const mode of modes.items) mode.shownAt(modes.path).oneOf(["Persistent", "Ephemeral"]);
    spec.at("nodeAllocatableUpdatePeriodSeconds").atLeast(10, "must be greater than or equal to 10 seconds");
    if (inSecrets.isSet && tokens.isEmpty)
      inSecrets.invalid("serviceAccountTokenInSecrets is set but no tokenRequests are specified");
  },
  validateUpdate(driver, old, errors) {
    top(driver, errors)
      .at("spec")
      .at("attachRequired", "attachedRequired")
      .immutable(top(old).at("spec").at("attachRequired"));
    immutableFields("spec.volumeLifecycleModes")(driver, old, errors);
  },
};

export const CSI_NODE: KindRules = {
  needsVersion: true,
  validate(node, errors) {
    const drivers = top(node, errors).at("spec").at("drivers");
    drivers.unique("name");
    for (const driver of drivers.items) {
      validateDriverName(driver.at("name"));
      driver.at("nodeID").requireValid((id) => (id.length > 256 ? ["must be 256 characters or less"] : []));
      driver.at("allocatable").at("count").atLeast(0);
      const keys = new Set<string>();
      for (const key of driver.at("topologyKeys").items.map((one) => one.shownAt(driver.path))) {
        key.require();
        key.addTo(keys);
        key.check(qualifiedName);
      }
    }
  },
  // Of a driver that stays, only the number of volumes can change.
  validateUpdate(node, old, errors) {
    const drivers = top(node, errors).at("spec").at("drivers");
    const fixed = (driver: Place) => [driver.at("nodeID").text, driver.at("topologyKeys").texts];
    for (const before of top(old).at("spec").at("drivers").items)
      for (const driver of drivers.items)
        if (driver.at("name").text === before.at("name").text && !deepEqual(fixed(driver), fixed(before)))
          drivers.invalid(IMMUTABLE, driver.value);
  },
};

export const CSI_STORAGE_CAPACITY: KindRules = {
  needsVersion: true,
  validate(object, errors) {
    const place = top(object, errors);
    validateSelectorAt(place.at("nodeTopology"));
    place.at("storageClassName").check(dnsSubdomain);
    if (place.at("capacity").isSet) validateQuantity(place.at("capacity").text, "capacity", errors);
  },
  validateUpdate: immutableFields("nodeTopology", "storageClassName"),
};

export const VOLUME_ATTRIBUTES_CLASS: KindRules = {
  validate(object, errors) {
    const place = top(object, errors);
    validateProvisioner(place.at("driverName"), place.at("parameters"));
    place.at("parameters").require("must contain at least one key/value pair");
  },
  validateUpdate(object, old, errors) {
    for (const name of ["driverName", "parameters"]) {
      const field = top(object, errors).at(name);
      if (!deepEqual(field.value, top(old).at(name).value)) field.forbid(`updates to ${name} are forbidden.`);
    }
  },
};

export const VOLUME_ATTACHMENT: KindRules = {
  needsVersion: true,
  updateStatus: withMetaForStatus,
  validate(attachment, errors) {
    const spec = top(attachment, errors).at("spec");
    validateDriverName(spec.at("attacher"));
    const source = spec.at("source");
    const name = source.at("persistentVolumeName");
    const inline = source.at("inlineVolumeSpec");
    const exactlyOne = "must specify exactly one of inlineVolumeSpec and persistentVolumeName";
    if (name.isSet && inline.isSet) source.forbid(exactlyOne);
    else if (name.isSet) name.require("must specify non empty persistentVolumeName");
    else if (inline.isSet) validateInlineVolume(inline);
    else source.missing(exactlyOne);
    spec.at("nodeName").check(dnsSubdomain);
    name.checkIfSet(dnsSubdomain);
  },
  validateUpdate: immutableFields("spec"),
  validateStatus(attachment, _old, errors) {
    for (const name of ["attachError", "detachError"]) {
      const error = top(attachment, errors).at("status").at(name);
      error.at("message").maxBytes(1024);
      error.at("errorCode").between(0, 2 ** 31 - 1);
    }
  },
};

/**
 * Validates a PersistentVolume spec that represents an inline volume of a pod. It must be a CSI volume, without a
 * claim, a capacity, a node affinity or a class (ValidatePersistentVolumeSpec).
 */
function validateInlineVolume(spec: Place): void {
  const context = "in the context of inline volumes";
  for (const name of spec.present("claimRef", "capacity", "nodeAffinity", "storageClassName"))
    spec.at(name).forbid(`may not be specified ${context}`);
  if (!spec.at("csi").isSet) spec.at("csi").missing(`has to be specified ${context}`);
  validateAccess(spec);
  const policy = spec.at("persistentVolumeReclaimPolicy");
  const mode = spec.at("volumeMode");
  if (policy.isSet && policy.text !== "Retain") policy.forbid(`may only be Retain ${context}`);
  if (mode.isSet && mode.text !== "Filesystem")
    mode.forbid(`may not specify volumeMode other than Filesystem ${context}`);
}
