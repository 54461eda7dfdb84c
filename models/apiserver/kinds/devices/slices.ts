/**
 * The rules for ResourceSlices (kubernetes pkg/apis/resource). Validation does not compare the values in a capacity's
 * request policy.
 */
import type { NodeSelector } from "../../../machinery/kinds/index.ts";
import { type KindRules, specChanged } from "../base.ts";
import { validateDriverName } from "../common.ts";
import { filled, mappedAt } from "../fill.ts";
import { dnsLabel, dnsSubdomain, labelValue, qualifiedName } from "../names.ts";
import { immutableFields, type Place, top } from "../place.ts";
import { validateNodeSelector } from "../scheduling.ts";
import {
  byName,
  EFFECTS,
  limited,
  validateAttributeName,
  validateBindingConditions,
  validatePoolName,
} from "./names.ts";

export const RESOURCE_SLICE: KindRules = {
  generation: specChanged,
  stamp: (slice, _old, timeAdded) =>
    mappedAt(slice, "spec.devices.*.taints.*", (taint) => filled(taint, { timeAdded })),
  validate: (slice, errors) => validateSlice(top(slice, errors).at("spec")),
  // An empty list counts too.
  validateWritten({ written }, _old, errors) {
    const spec = top(written, errors).at("spec");
    const lists = [spec.at("sharedCounters"), spec.at("devices")];
    if (lists.every(({ value }) => Array.isArray(value)) && lists.some(({ isEmpty }) => isEmpty))
      spec.invalid(ONLY_ONE, "");
  },
  validateUpdate: immutableFields("spec.pool.name", "spec.driver", "spec.nodeName"),
  fields(slice) {
    const spec = top(slice).at("spec");
    return {
      "spec.nodeName": spec.at("nodeName").text,
      "spec.driver": spec.at("driver").text,
      "spec.pool.name": spec.at("pool").at("name").text,
    };
  },
};

const ONLY_ONE = "only one of `sharedCounters` or `devices` is allowed";
const NODE_FIELDS = ["nodeName", "nodeSelector", "allNodes"];

/** Validates the spec of a ResourceSlice, including its driver, pool and node selection (validateResourceSliceSpec). */
function validateSlice(spec: Place): void {
  validateDriverName(spec.at("driver"));
  const pool = spec.at("pool");
  validatePoolName(pool.at("name"));
  pool.at("resourceSliceCount").positive();
  pool.at("generation").atLeast(0, "must be greater than or equal to zero");
  validateNodes(spec, [...NODE_FIELDS, "perDeviceNodeSelection"]);
  const terms = spec.at("nodeSelector").at("nodeSelectorTerms");
  if (spec.at("nodeSelector").isSet && terms.texts.length !== 1)
    terms.invalid("must have exactly one node selector term");
  if (spec.present("sharedCounters", "devices").length > 1) spec.invalid(ONLY_ONE, "");
  const devices = spec.at("devices");
  const isAdvanced = devices.items.some((device) => device.present("taints", "consumesCounters").length > 0);
  for (const device of limited(devices, isAdvanced ? 64 : 128, byName)) {
    validateDevice(device);
    if (spec.at("perDeviceNodeSelection").value === true) validateNodes(device, NODE_FIELDS);
    else if (device.present(...NODE_FIELDS).length > 0)
      device.invalid(
        "`nodeName`, `nodeSelector` and `allNodes` can only be set if `perDeviceNodeSelection` is set to true in the ResourceSlice spec",
        null,
      );
  }
  for (const set of limited(spec.at("sharedCounters"), 8, byName)) validateCounters(set, "name");
}

/**
 * Checks that a ResourceSlice or a device sets exactly one of the fields in `names`, such as `nodeName` and
 * `nodeSelector`, which say which nodes have the devices. Also validates that field.
 */
function validateNodes(owner: Place, names: readonly string[]): void {
  const given = owner.present(...names).filter((name) => {
    const field = owner.at(name);
    if (field.value === false) field.invalid("must be either unset or set to true");
    else if (field.value === "") field.invalid("must be either unset or set to a non-empty string");
    else if (name === "nodeName") field.check(dnsSubdomain);
    else if (name === "nodeSelector") validateNodeSelector(field.value as NodeSelector, field.path, field.errors);
    return Boolean(field.value);
  });
  const quoted = (all: readonly string[]) => all.map((name) => `\`${name}\``).join(", ");
  const exactlyOne = `exactly one of ${quoted(names)} is required`;
  if (given.length === 0) owner.missing(exactlyOne);
  if (given.length > 1) owner.invalid(`${exactlyOne}, but multiple fields are set`, `{${quoted(given)}}`);
}

function validateCounters(owner: Place, name: string): void {
  owner.at(name).requireValid(dnsLabel);
  const counters = owner.at("counters");
  if (counters.require() && counters.maxItems(32))
    for (const [key] of counters.entries) counters.holding(key).check(dnsLabel);
}

/** Matches a semantic version. Numeric pre-release identifiers must not have a leading zero. */
const SEMVER =
  /^(0|[1-9]\d*)(\.(0|[1-9]\d*)){2}(-(?!([^+]*\.)?0\d+(\.|\+|$))[\da-zA-Z-]+(\.[\da-zA-Z-]+)*)?(\+[\da-zA-Z-]+(\.[\da-zA-Z-]+)*)?$/;

/**
 * Validates one device of a ResourceSlice: its name, attributes, capacities, taints, counters and binding conditions
 * (validateDevice).
 */
function validateDevice(device: Place): void {
  device.at("name").check(dnsLabel);
  const attributes = device.at("attributes");
  const capacities = device.at("capacity");
  const count = attributes.entries.length + capacities.entries.length;
  if (count > 32) device.invalid("the total number of attributes and capacities must not exceed 32", count);
  for (const map of [attributes, capacities])
    for (const [name] of map.entries) validateAttributeName(map.holding(name));
  for (const [, attribute] of attributes.entries) {
    for (const name of ["string", "version"]) attribute.at(name).maxBytes(64);
    attribute
      .at("version")
      .checkIfSet((text) => (SEMVER.test(text) ? [] : ["must be a string compatible with semver.org spec 2.0.0"]));
    if (attribute.present("bool", "int", "string", "version").length !== 1)
      attribute.invalid("exactly one value must be specified");
  }
  for (const [, capacity] of capacities.entries)
    validatePolicy(capacity.at("requestPolicy"), device.at("allowMultipleAllocations").value === true);
  for (const taint of limited(device.at("taints"), 16)) {
    taint.at("key").check(qualifiedName);
    taint.at("value").check(labelValue);
    taint.at("effect").requireOneOf(EFFECTS);
  }
  for (const use of limited(device.at("consumesCounters"), 2, (one) => one.at("counterSet").text))
    validateCounters(use, "counterSet");
  validateBindingConditions(device);
}

/**
 * Validates the request policy of a capacity, which limits how much each claim may request. Only a device that allows
 * multiple allocations can have one (validateRequestPolicy).
 */
function validatePolicy(policy: Place, isShared: boolean): void {
  const [kind, other] = policy.present("validValues", "validRange");
  if (policy.isSet && !isShared) policy.forbid("allowMultipleAllocations must be true");
  else if (other !== undefined)
    policy.forbid(
      'exactly one policy can be specified, cannot specify "validValues" and "validRange" at the same time',
    );
  else if (
    kind !== undefined &&
    policy.at("default").require(`required when ${kind} is defined`) &&
    kind === "validRange"
  )
    policy.at(kind).at("min").require("required when validRange is defined");
}
