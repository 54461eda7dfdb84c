/** StorageClasses and PriorityClasses (kubernetes pkg/apis/storage, pkg/apis/scheduling). */

import type { PriorityClass, StorageClass } from "../../machinery/kinds/index.ts";
import type { KindRules } from "./base.ts";
import { validateOneOf } from "./common.ts";
import { type Errors, forbidden, tooLong } from "./fields.ts";
import { filled } from "./fill.ts";
import { qualifiedName } from "./names.ts";
import { immutableFields, type Place, top } from "./place.ts";
import { validateImmutable } from "./pod-template.ts";

export const STORAGE_CLASS: KindRules<StorageClass> = {
  // By default, a volume is deleted with its claim, and bound at once (storage/v1 SetDefaults_StorageClass).
  defaults: (storage) => filled(storage, { reclaimPolicy: "Delete", volumeBindingMode: "Immediate" }),
  validate: validateStorageClass,
  validateUpdate: immutableFields("parameters", "provisioner", "reclaimPolicy", "volumeBindingMode"),
};

/**
 * Checks the provisioner, the parameters and the policies of a StorageClass (storage/validation ValidateStorageClass).
 */
function validateStorageClass(storage: StorageClass, errors: Errors): void {
  const place = top(storage, errors);
  validateProvisioner(place.at("provisioner"), place.at("parameters"));
  if (storage.reclaimPolicy) validateOneOf(storage.reclaimPolicy, ["Delete", "Retain"], "reclaimPolicy", errors);
  validateOneOf(storage.volumeBindingMode, ["Immediate", "WaitForFirstConsumer"], "volumeBindingMode", errors);
  // Upstream compares each term with an empty one as well.
  const terms = new Set([""]);
  for (const term of place.at("allowedTopologies").items) {
    const expressions = term.at("matchLabelExpressions");
    expressions.unique("key");
    for (const expression of expressions.items) {
      if (expression.at("values").require()) expression.at("values").unique();
      expression.at("key").check(qualifiedName);
    }
    const texts = expressions.items.map((one) =>
      JSON.stringify([one.at("key").text, one.at("values").texts.toSorted()]),
    );
    expressions.addTo(terms, texts.toSorted().join(), "");
  }
}

/** Checks the name of a driver, and the parameters that a class gives it (validateProvisioner, validateParameters). */
export function validateProvisioner(name: Place, parameters: Place): void {
  name.requireValid((text) => qualifiedName(text.toLowerCase()));
  if (parameters.entries.length > 512) parameters.errors.push(tooLong(parameters.path, 512));
  if (parameters.at("").isSet) parameters.invalid("field can not be empty.", "");
}

/** The built-in priority classes with their values (scheduling/v1 helpers.go). */
export const SYSTEM_PRIORITY_CLASSES: Readonly<Record<string, number>> = {
  "system-cluster-critical": 2_000_000_000,
  "system-node-critical": 2_000_001_000,
};
const USER_PRIORITY_MAX = 1_000_000_000;

export const PRIORITY_CLASS: KindRules<PriorityClass> = {
  generation: () => false,
  // By default, pods of a class can preempt others (scheduling/v1 SetDefaults_PriorityClass).
  defaults: (priority) => filled(priority, { preemptionPolicy: "PreemptLowerPriority", value: 0 }),
  validate: validatePriorityClass,
  validateUpdate: (priority, old, errors) => {
    if (priority.value !== old.value) errors.push(forbidden("value", "may not be changed in an update."));
    validateImmutable(priority.preemptionPolicy, old.preemptionPolicy, "preemptionPolicy", errors);
  },
};

/**
 * Validates a PriorityClass. The name prefix `system-` is reserved for the built-in classes, and the value of other
 * classes has an upper limit (scheduling/validation ValidatePriorityClass).
 */
function validatePriorityClass(priority: PriorityClass, errors: Errors): void {
  const { name } = priority.metadata;
  const value = SYSTEM_PRIORITY_CLASSES[name ?? ""];
  if (name?.startsWith("system-")) {
    const reserved = "priority class names with 'system-' prefix are reserved for system use only. error: ";
    if (value === undefined)
      errors.push(forbidden("metadata.name", `${reserved}${name} is not a known system priority class`));
    else if (priority.value !== value)
      errors.push(forbidden("metadata.name", `${reserved}value of ${name} PriorityClass must be ${value}`));
  } else if (priority.value > USER_PRIORITY_MAX)
    errors.push(forbidden("value", `maximum allowed value of a user defined priority is ${USER_PRIORITY_MAX}`));
  validateOneOf(priority.preemptionPolicy, ["Never", "PreemptLowerPriority"], "preemptionPolicy", errors);
}
