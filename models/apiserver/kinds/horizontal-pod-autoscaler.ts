/** HorizontalPodAutoscalers (kubernetes pkg/apis/autoscaling/v2/defaults.go, pkg/apis/autoscaling/validation). */
import type { HorizontalPodAutoscaler, MetricSpec, ScalingRules } from "../../machinery/kinds/index.ts";
import { compareQuantities } from "../../machinery/quantity.ts";
import type { KindRules } from "./base.ts";
import { containerResourceName, validateNotNegative, validateOneOf, validateQuantity } from "./common.ts";
import { type Errors, forbidden, invalid, required } from "./fields.ts";
import { filled, mapped } from "./fill.ts";
import { dnsLabel, pathSegment } from "./names.ts";
import { Place, top } from "./place.ts";

const CPU: readonly MetricSpec[] = [
  { type: "Resource", resource: { name: "cpu", target: { type: "Utilization", averageUtilization: 80 } } },
];
const UP: ScalingRules = {
  stabilizationWindowSeconds: 0,
  selectPolicy: "Max",
  policies: [
    { type: "Pods", value: 4, periodSeconds: 15 },
    { type: "Percent", value: 100, periodSeconds: 15 },
  ],
};
const DOWN: ScalingRules = {
  selectPolicy: "Max",
  policies: [{ type: "Percent", value: 100, periodSeconds: 15 }],
};

export const HORIZONTAL_POD_AUTOSCALER: KindRules<HorizontalPodAutoscaler> = {
  defaults: (autoscaler) =>
    mapped(autoscaler, "spec", (spec) =>
      mapped(
        filled((spec.metrics ?? []).length === 0 ? { ...spec, metrics: CPU } : spec, { minReplicas: 1 }),
        "behavior",
        (behavior) => ({
          scaleUp: filled(behavior.scaleUp ?? {}, UP),
          scaleDown: filled(behavior.scaleDown ?? {}, DOWN),
        }),
      ),
    ),
  validate,
  // The version of an unchanged target is not checked again (validationOptionsForHorizontalPodAutoscaler).
  validateVersion(_version, { spec }, old, errors) {
    const { apiVersion, kind } = spec.scaleTargetRef ?? {};
    if (old !== null && old.spec.scaleTargetRef.apiVersion === apiVersion && old.spec.scaleTargetRef.kind === kind)
      return;
    new Place(apiVersion, "spec.scaleTargetRef.apiVersion", errors).check((text) =>
      groupVersion(text, kind !== "ReplicationController"),
    );
  },
  // An empty list of policies gets no default (copyHPAScalingRules), but the canonical form does not show it.
  validateWritten({ subresource, written }, _old, errors) {
    for (const name of subresource === "" ? ["scaleUp", "scaleDown"] : []) {
      const policies = top(written, errors).at("spec").at("behavior").at(name).at("policies");
      if (policies.isSet) policies.require("must specify at least one Policy");
    }
  },
  validateStatus: ({ status }, _old, errors) => {
    validateNotNegative(status?.currentReplicas, "status.currentReplicas", errors);
    validateNotNegative(status?.desiredReplicas, "status.desiredReplicas", errors);
  },
};

/**
 * Validates the spec of a HorizontalPodAutoscaler: replica bounds, target, metrics and behavior
 * (validateHorizontalPodAutoscalerSpec).
 */
function validate({ spec }: HorizontalPodAutoscaler, errors: Errors): void {
  const { minReplicas = 1, maxReplicas, scaleTargetRef, metrics = [], behavior } = spec ?? {};
  if (minReplicas < 1) errors.push(invalid("spec.minReplicas", minReplicas, "must be greater than or equal to 1"));
  if (!maxReplicas) errors.push(required("spec.maxReplicas", "must be set and greater than 0"));
  else if (maxReplicas < 0) errors.push(invalid("spec.maxReplicas", maxReplicas, "must be greater than or equal to 1"));
  if ((maxReplicas ?? 0) < minReplicas)
    errors.push(invalid("spec.maxReplicas", maxReplicas ?? 0, "must be greater than or equal to `minReplicas`"));
  validateTargetNames(new Place(scaleTargetRef, "spec.scaleTargetRef", errors));
  new Place(metrics, "spec.metrics", errors).items.forEach(validateMetric);
  if (minReplicas === 0 && !metrics.some(({ type }) => type === "Object" || type === "External"))
    errors.push(
      forbidden(
        "spec.metrics",
        "must specify at least one Object or External metric to support scaling to zero replicas",
      ),
    );
  for (const name of ["scaleUp", "scaleDown"] as const)
    if (behavior?.[name] !== undefined) validateRules(new Place(behavior[name], `spec.behavior.${name}`, errors));
}

function validateTargetNames(reference: Place): void {
  reference.at("kind").requireValid(pathSegment);
  reference.at("name").requireValid(pathSegment);
}

/**
 * Returns the validation messages for an `apiVersion`, which must include an API group if `needsGroup` is true
 * (ValidateAPIVersion).
 */
function groupVersion(text: string, needsGroup: boolean): readonly string[] {
  if (text.split("/").length > 2) return [`unexpected GroupVersion string: ${text}`];
  return needsGroup && text.indexOf("/") <= 0 ? ["apiVersion must specify API group"] : [];
}

/** The name of the source field for each metric type, in the order in which the real API server checks them. */
const SOURCES: Readonly<Record<string, string>> = {
  Object: "object",
  External: "external",
  Pods: "pods",
  Resource: "resource",
  ContainerResource: "containerResource",
};

/** Checks that a metric sets the source field that matches its `type`, and no other (validateMetricSpec). */
function validateMetric(metric: Place): void {
  const type = metric.at("type");
  const source = Object.hasOwn(SOURCES, type.text) ? SOURCES[type.text] : undefined;
  type.require("must specify a metric source type");
  if (source === undefined) type.unsupported(Object.keys(SOURCES).toSorted());
  const given = metric.present(...Object.values(SOURCES));
  if (given[0] !== undefined) validateSource(metric.at(given[0]), given[0]);
  if (source !== undefined && !given.includes(source))
    metric.at(source).missing("must populate information for the given metric source");
  if (given.length > 1)
    for (const other of given)
      if (other !== source) metric.at(other).forbid("must populate the given metric source only");
}

function validateSource(source: Place, kind: string): void {
  const target = source.at("target");
  const value = target.at("value");
  const average = target.at("averageValue");
  const utilization = target.at("averageUtilization");
  target.at("type").require("must specify a metric target type");
  if (!["Utilization", "Value", "AverageValue"].includes(target.at("type").text))
    target.at("type").invalid("must be either Utilization, Value, or AverageValue");
  for (const amount of [value, average])
    if (amount.isSet && compareQuantities(amount.text, 0) <= 0) amount.invalid("must be positive");
  utilization.atLeast(1, "must be greater than 0");
  if (kind === "resource" || kind === "containerResource") {
    if (source.at("name").require("must specify a resource name") && kind !== "resource")
      source.at("name").check(containerResourceName);
    if (kind !== "resource") source.at("container").requireValid(dnsLabel, "must specify a container");
    if (!utilization.isSet && !average.isSet)
      utilization.missing("must set either a target raw value or a target utilization");
    if (utilization.isSet && average.isSet)
      average.forbid("may not set both a target raw value and a target utilization");
    return;
  }
  source.at("metric").at("name").requireValid(pathSegment, "must specify a metric name");
  if (kind === "pods" && !average.isSet) average.missing("must specify a positive target averageValue");
  if (kind === "object") {
    validateTargetNames(source.at("describedObject"));
    source
      .at("describedObject")
      .at("apiVersion")
      .check((text) => groupVersion(text, false));
    if (!value.isSet && !average.isSet) average.missing("must set either a target value or averageValue");
  }
  if (kind !== "external") return;
  if (!value.isSet && !average.isSet) average.missing("must set either a target value for metric or a per-pod target");
  if (value.isSet && average.isSet) value.forbid("may not set both a target value for metric and a per-pod target");
}

const WINDOW_MAX = 3600;
const PERIOD_MAX = 1800;

/**
 * Validates the stabilization window and the policies for one scaling direction (validateScalingRules,
 * validateScalingPolicy).
 */
function validateRules(rules: Place): void {
  const window = rules.at("stabilizationWindowSeconds");
  window.atLeast(0, "must be greater than or equal to zero");
  window.atMost(WINDOW_MAX);
  rules.at("selectPolicy").oneOf(["Disabled", "Max", "Min"]);
  const tolerance = rules.at("tolerance");
  if (tolerance.isSet) validateQuantity(tolerance.text, tolerance.path, rules.errors);
  rules.at("policies").require("must specify at least one Policy");
  for (const policy of rules.at("policies").items) {
    validateOneOf(policy.at("type").text, ["Percent", "Pods"], `${policy.path}.type`, rules.errors);
    policy.at("value").positive();
    policy.at("periodSeconds").positive();
    policy.at("periodSeconds").atMost(PERIOD_MAX);
  }
}
