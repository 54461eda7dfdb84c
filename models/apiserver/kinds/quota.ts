/** ResourceQuotas and LimitRanges (kubernetes pkg/apis/core/v1/defaults.go, pkg/apis/core/validation/validation.go). */

import type { LimitRange, LimitRangeItem, ResourceList, ResourceQuota } from "../../machinery/kinds/index.ts";
import { ownField } from "../../machinery/meta.ts";
import { compareQuantities, milliValue, quantityError } from "../../machinery/quantity.ts";
import type { KindRules } from "./base.ts";
import {
  containerResourceName,
  isOfQuota,
  isOvercommitted,
  resourceName,
  validateAmount,
  validateQuantity,
} from "./common.ts";
import { duplicate, type Errors, forbidden, IMMUTABLE, invalid, invalidAll, required } from "./fields.ts";
import { mapped, mappedList } from "./fill.ts";
import { qualifiedName } from "./names.ts";
import { Place } from "./place.ts";

const COMPUTE: readonly string[] = [
  "pods",
  "cpu",
  "memory",
  "limits.cpu",
  "limits.memory",
  "requests.cpu",
  "requests.memory",
];
/** The resource names that a quota with each scope can limit (IsResourceQuotaScopeValidForResource). */
const SCOPES: Readonly<Record<string, readonly string[]>> = {
  Terminating: COMPUTE,
  NotTerminating: COMPUTE,
  BestEffort: ["pods"],
  NotBestEffort: COMPUTE,
  PriorityClass: COMPUTE,
  CrossNamespacePodAffinity: COMPUTE,
  VolumeAttributesClass: ["persistentvolumeclaims", "requests.storage"],
};

const OPPOSITES = [
  ["BestEffort", "NotBestEffort"],
  ["Terminating", "NotTerminating"],
] as const;

export const RESOURCE_QUOTA: KindRules<ResourceQuota> = {
  validate: ({ spec }, errors) => {
    const names = Object.keys(spec?.hard ?? {}).filter(isOfQuota);
    validateAmounts(spec?.hard, "spec.hard", errors);
    validateScopes(spec?.scopes ?? [], names, errors);
    validateScopeSelector(new Place(spec, "spec", errors).at("scopeSelector").at("matchExpressions"), names);
  },
  validateUpdate: ({ spec }, old, errors) => {
    const scopes = spec?.scopes ?? [];
    const before = old.spec?.scopes ?? [];
    if (scopes.some((scope) => !before.includes(scope)) || before.some((scope) => !scopes.includes(scope)))
      errors.push(invalid("spec.scopes", spec?.scopes, IMMUTABLE));
  },
  validateStatus: ({ status }, _old, errors) => {
    validateAmounts(status?.hard, "status.hard", errors);
    validateAmounts(status?.used, "status.used", errors);
  },
};

/**
 * Validates the resource names and quantities in a ResourceQuota (ValidateResourceQuotaResourceName,
 * ValidateResourceQuantityValue).
 */
function validateAmounts(list: ResourceList | undefined, field: string, errors: Errors): void {
  for (const [name, quantity] of Object.entries(list ?? {})) {
    const at = `${field}[${name}]`;
    invalidAll(errors, at, name, resourceName(name));
    if (!name.includes("/") && !isOfQuota(name))
      errors.push(invalid(at, name, "must be a standard resource for quota"));
    validateAmount(name, quantity, at, errors);
  }
}

/**
 * Validates the requirements of a quota's scope selector. Only the scopes that select by class, such as PriorityClass,
 * can have values (validateScopedResourceSelectorRequirement).
 */
function validateScopeSelector(requirements: Place, names: readonly string[]): void {
  const scopes = requirements.items.map((requirement) => requirement.at("scopeName").text);
  for (const requirement of requirements.items) {
    const [scope, operator, values] = ["scopeName", "operator", "values"].map((name) =>
      requirement.at(name).shownAt(`${requirements.path}.${name}`),
    ) as [Place, Place, Place];
    const allowed = ownField(SCOPES, scope.text);
    if (allowed === undefined) scope.invalid("unsupported scope");
    else if (names.some((name) => !allowed.includes(name)))
      requirements.invalid("unsupported scope applied to resource");
    if (allowed !== undefined && !scope.text.endsWith("Class") && operator.text !== "Exists")
      operator.invalid(
        "must be 'Exists' when scope is any of ResourceQuotaScopeTerminating, ResourceQuotaScopeNotTerminating, ResourceQuotaScopeBestEffort, ResourceQuotaScopeNotBestEffort or ResourceQuotaScopeCrossNamespacePodAffinity",
      );
    if (operator.text === "In" || operator.text === "NotIn")
      values.require("must be at least one value when `operator` is 'In' or 'NotIn' for scope selector");
    else if (operator.text !== "Exists" && operator.text !== "DoesNotExist")
      operator.invalid("not a valid selector operator");
    else if (!values.isEmpty)
      values.invalid("must be no value when `operator` is 'Exist' or 'DoesNotExist' for scope selector");
  }
  if (OPPOSITES.some((pair) => pair.every((scope) => scopes.includes(scope))))
    requirements.invalid("conflicting scopes");
}

function validateScopes(scopes: readonly string[], names: readonly string[], errors: Errors): void {
  for (const scope of scopes) {
    const allowed = ownField(SCOPES, scope);
    if (allowed === undefined) errors.push(invalid("spec.scopes", scopes, "unsupported scope"));
    else if (names.some((name) => !allowed.includes(name)))
      errors.push(invalid("spec.scopes", scopes, "unsupported scope applied to resource"));
  }
  if (OPPOSITES.some((pair) => pair.every((scope) => scopes.includes(scope))))
    errors.push(invalid("spec.scopes", scopes, "conflicting scopes"));
}

export const LIMIT_RANGE: KindRules<LimitRange> = {
  createsOnUpdate: true,
  defaults: (range) =>
    mapped(range, "spec", (spec) => mapped(spec, "limits", (limits) => mappedList(limits, withDefaults))),
  validate: ({ spec }, errors) => {
    const types = new Set<string>();
    (spec?.limits ?? []).forEach((item, index) => {
      const at = `spec.limits[${index}]`;
      if (types.has(item.type)) errors.push(duplicate(`${at}.type`, item.type));
      types.add(item.type);
      validateItem(item, at, errors);
    });
  },
};

/**
 * Applies the defaults of a LimitRange item of the type Container. Its default limit falls back to its maximum, and its
 * default request to the default limit, or else to the minimum (SetDefaults_LimitRangeItem).
 */
function withDefaults(item: LimitRangeItem): LimitRangeItem {
  if (item.type !== "Container") return item;
  const limits = { ...item.max, ...item.default };
  const requests = { ...item.min, ...limits, ...item.defaultRequest };
  const isSame = (one: ResourceList | undefined, all: ResourceList) =>
    one !== undefined && Object.keys(one).length === Object.keys(all).length;
  if (isSame(item.default, limits) && isSame(item.defaultRequest, requests)) return item;
  return { ...item, default: limits, defaultRequest: requests };
}

const TYPES: readonly string[] = ["Container", "Pod", "PersistentVolumeClaim"];
/**
 * Pairs of LimitRange fields of which the first must not exceed the second. Each pair is followed by the field at which
 * the error is reported, and the two names in the error message.
 */
const ORDER = [
  ["min", "max", "min", "min value", "max value"],
  ["min", "defaultRequest", "defaultRequest", "min value", "default request value"],
  ["defaultRequest", "max", "defaultRequest", "default request value", "max value"],
  ["defaultRequest", "default", "defaultRequest", "default request value", "default limit value"],
  ["min", "default", "default", "min value", "default value"],
  ["default", "max", "default", "default value", "max value"],
] as const;

/**
 * Validates one item of a LimitRange: its type, its resource names, and that its minimum, defaults and maximum are in
 * order (ValidateLimitRange).
 */
function validateItem(item: LimitRangeItem, field: string, errors: Errors): void {
  const problems = qualifiedName(item.type ?? "");
  invalidAll(errors, `${field}.type`, item.type ?? "", problems);
  if (problems.length === 0 && !TYPES.includes(item.type) && !item.type.includes("/"))
    errors.push(invalid(`${field}.type`, item.type ?? "", "must be a standard limit type or fully qualified"));
  for (const name of ["default", "defaultRequest"] as const)
    if (item.type === "Pod" && Object.keys(item[name] ?? {}).length > 0)
      errors.push(forbidden(`${field}.${name}`, "may not be specified when `type` is 'Pod'"));
  const check = item.type === "Pod" || item.type === "Container" ? containerResourceName : resourceName;
  for (const list of ["max", "min", "default", "defaultRequest", "maxLimitRequestRatio"] as const)
    for (const [name, amount] of Object.entries(item[list] ?? {})) {
      const at = `${field}.${list}[${name}]`;
      invalidAll(errors, at, name, check(name));
      if (quantityError(amount) !== null) validateQuantity(amount, at, errors);
    }
  if (item.type === "PersistentVolumeClaim" && !("storage" in { ...item.min, ...item.max }))
    errors.push(
      required(`${field}.limits`, "either minimum or maximum storage value is required, but neither was provided"),
    );
  for (const [low, high, at, lowName, highName] of ORDER)
    for (const [name, least] of Object.entries(item[low] ?? {})) {
      const most = item[high]?.[name];
      if (most === undefined || compareQuantities(least, most) <= 0) continue;
      const error = `${lowName} ${least} is greater than ${highName} ${most}`;
      errors.push(invalid(`${field}.${at}[${name}]`, String(item[at]![name]), error));
    }
  for (const [name, ratio] of Object.entries(item.maxLimitRequestRatio ?? {})) {
    const at = `${field}.maxLimitRequestRatio[${name}]`;
    if (milliValue(ratio) < 1000) errors.push(invalid(at, String(ratio), `ratio ${ratio} is less than 1`));
    const least = item.min?.[name];
    const most = item.max?.[name];
    const widest = least === undefined || most === undefined ? Number.NaN : milliValue(most) / milliValue(least);
    if (milliValue(ratio) / 1000 > widest)
      errors.push(invalid(at, String(ratio), `ratio ${ratio} is greater than max/min = ${widest.toFixed(6)}`));
  }
  for (const [name, request] of Object.entries(item.defaultRequest ?? {})) {
    const limit = item.default?.[name] ?? request;
    if (!isOvercommitted(name) && compareQuantities(limit, request) !== 0)
      errors.push(
        invalid(
          `${field}.defaultRequest[${name}]`,
          String(request),
          `default value ${limit} must equal to defaultRequest value ${request} in ${name}`,
        ),
      );
  }
}
