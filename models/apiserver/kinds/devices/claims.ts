/** DeviceClasses, ResourceClaims and their templates (kubernetes pkg/apis/resource). `selectors.ts` compiles their CEL. */

import { deepEqual } from "../../../machinery/equality.ts";
import type { KubeObject, NodeSelector } from "../../../machinery/kinds/index.ts";
import { interfaceAddressErrors } from "../../../machinery/net/validation.ts";
import { type KindRules, specChanged, withMetaForStatus } from "../base.ts";
import { isExtendedResource, validateConditions, validateDriverName, validateTemplateMeta } from "../common.ts";
import { type Fields, filled, mappedAt } from "../fill.ts";
import { dnsLabel, dnsSubdomain, labelValue, qualifiedName } from "../names.ts";
import { immutableFields, type Place, top } from "../place.ts";
import { validateNodeSelector } from "../scheduling.ts";
import {
  byName,
  byText,
  EFFECTS,
  limited,
  validateAttributeName,
  validateBindingConditions,
  validatePoolName,
} from "./names.ts";
import { SELECTOR_BYTES_MAX } from "./selectors.ts";

const ITEMS_MAX = 32;
const BYTES_MAX = 10 * 1024;

export const DEVICE_CLASS: KindRules = {
  generation: specChanged,
  validate(object, errors) {
    const spec = top(object, errors).at("spec");
    validateSelectors(spec.at("selectors"));
    limited(spec.at("config"), ITEMS_MAX).forEach(validateConfiguration);
    spec
      .at("extendedResourceName")
      .checkIfSet((name) => (isExtendedResource(name) ? [] : ["must be a valid extended resource name"]));
  },
};

export const RESOURCE_CLAIM: KindRules = {
  defaults: (claim) => mappedAt(claim, "spec.devices.requests.*", requestDefaults),
  validateCreate: (claim, errors) => validateDevices(top(claim, errors).at("spec").at("devices")),
  validateUpdate: immutableFields("spec"),
  updateStatus: (claim, old) => withoutDeallocated(withMetaForStatus(claim, old), old),
  validateStatus: (claim, old, errors) => validateClaimStatus(top(claim, errors), top(old).at("status")),
};

export const RESOURCE_CLAIM_TEMPLATE: KindRules = {
  defaults: (template) => mappedAt(template, "spec.spec.devices.requests.*", requestDefaults),
  validateCreate(template, errors) {
    const spec = top(template, errors).at("spec");
    validateTemplateMeta(spec.at("metadata"));
    validateDevices(spec.at("spec").at("devices"));
  },
  validateUpdate: immutableFields("spec"),
};

/** By default, a request is for one device, and a toleration compares values (resource/v1, defaults.go and types.go). */
function requestDefaults(request: Fields): Fields {
  const complete = (part: Fields) => {
    const tolerant = mappedAt(part, "tolerations.*", (toleration) => filled(toleration, { operator: "Equal" }));
    const typed = filled(tolerant, { allocationMode: "ExactCount" });
    return typed["allocationMode"] === "ExactCount" ? filled(typed, { count: 1 }) : typed;
  };
  return mappedAt(mappedAt(request, "exactly", complete), "firstAvailable.*", complete);
}

function validateSelectors(selectors: Place): void {
  for (const cel of limited(selectors, ITEMS_MAX).map((selector) => selector.at("cel"))) {
    if (!cel.isSet) cel.missing();
    else if (cel.at("expression").isEmpty) cel.at("expression").invalid("compilation failed: the expression is empty");
    cel.at("expression").maxBytes(SELECTOR_BYTES_MAX);
  }
}

/** Validates a device configuration, which needs an opaque driver name and parameters (validateDeviceConfiguration). */
function validateConfiguration(config: Place): void {
  const opaque = config.at("opaque");
  if (!opaque.isSet) {
    opaque.missing();
    return;
  }
  validateDriverName(opaque.at("driver"));
  if (opaque.at("parameters").isSet) validateData(opaque.at("parameters"));
  else opaque.at("parameters").missing();
}

/**
 * Checks that the data which a driver receives or reports is a JSON object within the size limit
 * (validateRawExtension).
 */
function validateData(data: Place): void {
  data.holding(JSON.stringify(data.value)).maxBytes(BYTES_MAX);
  if (typeof data.value !== "object" || Array.isArray(data.value))
    data.invalid("must be a valid JSON object", "<value omitted>");
}

/** The names by which other parts of a claim refer to its requests: `gpu`, `gpu/small`. */
function requestNames(devices: Place): readonly string[] {
  return devices
    .at("requests")
    .items.flatMap((request) => [
      byName(request),
      ...request.at("firstAvailable").items.map((part) => `${byName(request)}/${byName(part)}`),
    ]);
}

function validateReference(reference: Place, names: readonly string[]): void {
  if (!names.includes(reference.text))
    reference.invalid(
      "must be the name of a request in the claim or the name of a request and a subrequest separated by '/'",
    );
}

/** Validates the requests, constraints and configurations of a device claim (validateDeviceClaim). */
function validateDevices(devices: Place): void {
  const names = requestNames(devices);
  for (const request of limited(devices.at("requests"), ITEMS_MAX, byName)) {
    request.at("name").check(dnsLabel);
    const kinds = request.present("exactly", "firstAvailable");
    const exactlyOne = "exactly one of `exactly` or `firstAvailable` is required";
    if (kinds.length === 0) request.missing(exactlyOne);
    else if (kinds.length > 1) request.invalid(`${exactlyOne}, but multiple fields are set`, null);
    else if (kinds[0] === "exactly") validateRequest(request.at("exactly"));
    else
      for (const part of limited(request.at("firstAvailable"), 8, byName)) {
        part.at("name").check(dnsLabel);
        validateRequest(part);
      }
  }
  const constraints = limited(devices.at("constraints"), ITEMS_MAX);
  const configs = limited(devices.at("config"), ITEMS_MAX);
  for (const part of [...constraints, ...configs])
    for (const name of limited(part.at("requests"), ITEMS_MAX, byText)) validateReference(name, names);
  configs.forEach(validateConfiguration);
  for (const constraint of constraints) {
    const [attribute] = constraint.present("matchAttribute", "distinctAttribute").map((name) => constraint.at(name));
    if (attribute === undefined)
      constraint.missing(
        'exactly one of "matchAttribute" or "distinctAttribute" is required, but multiple fields are set',
      );
    else validateAttributeName(attribute);
    if (attribute?.text.includes("/") === false)
      attribute.invalid("a fully qualified name must be a domain and a name separated by a slash");
  }
}

/**
 * Validates the device class, selectors, allocation mode and count of a device request or subrequest
 * (validateExactDeviceRequest, validateDeviceSubRequest).
 */
function validateRequest(request: Place): void {
  request.at("deviceClassName").requireValid(dnsSubdomain);
  validateSelectors(request.at("selectors"));
  const mode = request.at("allocationMode");
  const count = request.at("count");
  mode.oneOf(["All", "ExactCount"]);
  if (mode.text === "ExactCount") count.positive();
  if (mode.text === "All" && count.number !== 0) count.invalid("must not be specified when allocationMode is 'All'");
  for (const toleration of request.at("tolerations").items) {
    const operator = toleration.at("operator");
    const value = toleration.at("value");
    toleration.at("key").checkUnlessEmpty(qualifiedName);
    operator.oneOf(["Equal", "Exists"]);
    if (operator.text === "Equal") value.check(labelValue);
    if (operator.text === "Exists" && !value.isEmpty) value.invalid("must be empty for operator `Exists`");
    toleration.at("effect").oneOf(EFFECTS);
  }
}

function deviceId(device: Place): string {
  return ["driver", "pool", "device", "shareID"].map((name) => device.at(name).text).join("/");
}

function allocatedIn(status: Place): readonly string[] {
  return status.at("allocation").at("devices").at("results").items.map(deviceId);
}

/**
 * Removes a device's entry from a claim's `status.devices` when the device is deallocated
 * (dropDeallocatedStatusDevices).
 */
function withoutDeallocated(claim: KubeObject, old: KubeObject): KubeObject {
  const status = top(claim).at("status");
  const gone = allocatedIn(top(old).at("status")).filter((id) => !allocatedIn(status).includes(id));
  if (gone.length === 0) return claim;
  const devices = status
    .at("devices")
    .items.filter((device) => !gone.includes(deviceId(device)))
    .map(({ value }) => value);
  return mappedAt(claim, "status", ({ devices: _, ...rest }) => (devices.length === 0 ? rest : { ...rest, devices }));
}

/**
 * Validates a status update of a ResourceClaim. Only an allocated claim can have consumers and device statuses, and an
 * existing allocation can be removed but not changed (validateResourceClaimStatusUpdate).
 */
function validateClaimStatus(claim: Place, old: Place): void {
  const status = claim.at("status");
  const consumers = status.at("reservedFor");
  const allocation = status.at("allocation");
  for (const consumer of limited(consumers, 256, (one) => one.at("uid").text))
    for (const name of ["resource", "name", "uid"]) consumer.at(name).require();
  for (const device of limited(status.at("devices"), Number.POSITIVE_INFINITY, deviceId)) {
    validateDevice(device);
    if (!allocatedIn(status).includes(deviceId(device)))
      device.invalid("must be an allocated device in the claim", deviceId(device));
    if (device.at("conditions").maxItems(8)) validateConditions(device.at("conditions"));
    if (device.at("data").isSet) validateData(device.at("data"));
    validateNetworkData(device.at("networkData"));
  }
  const isNew = ({ value }: Place) => !old.at("reservedFor").items.some((one) => deepEqual(one.value, value));
  if (!consumers.isEmpty && !allocation.isSet) consumers.forbid("may not be specified when `allocated` is not set");
  else if (claim.at("metadata").at("deletionTimestamp").isSet && consumers.items.some(isNew))
    consumers.forbid("new entries may not be added while `deallocationRequested` or `deletionTimestamp` are set");
  if (!allocation.isSet) return;
  if (old.at("allocation").isSet) allocation.immutable(old.at("allocation"));
  else validateAllocation(allocation, requestNames(claim.at("spec").at("devices")));
}

/**
 * Validates the interface name, hardware address and IPs that a driver reports for a network device
 * (validateNetworkDeviceData).
 */
function validateNetworkData(data: Place): void {
  data.at("interfaceName").maxBytes(256);
  data.at("hardwareAddress").maxBytes(128);
  for (const address of limited(data.at("ips"), 16, byText)) address.check(interfaceAddressErrors);
}

function validateDevice(device: Place): void {
  validateDriverName(device.at("driver"));
  validatePoolName(device.at("pool"));
  device.at("device").check(dnsLabel);
  device
    .at("shareID")
    .checkIfSet((id) =>
      /^[0-9a-f]{8}(-[0-9a-f]{4}){3}-[0-9a-f]{12}$/.test(id) ? [] : ["uid must be in RFC 4122 normalized form"],
    );
}

/**
 * Validates the allocated devices, their configurations and the node selector in a claim's allocation
 * (validateAllocationResult).
 */
function validateAllocation(allocation: Place, names: readonly string[]): void {
  for (const result of limited(allocation.at("devices").at("results"), ITEMS_MAX)) {
    validateReference(result.at("request"), names);
    validateDevice(result);
    validateBindingConditions(result);
  }
  for (const config of limited(allocation.at("devices").at("config"), 2 * ITEMS_MAX)) {
    config.at("source").requireOneOf(["FromClaim", "FromClass"]);
    for (const name of limited(config.at("requests"), ITEMS_MAX, byText)) validateReference(name, names);
    validateConfiguration(config);
  }
  const { value, path, errors } = allocation.at("nodeSelector");
  if (value !== undefined) validateNodeSelector(value as NodeSelector, path, errors);
}
