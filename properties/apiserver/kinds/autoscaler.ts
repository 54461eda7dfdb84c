/**
 * The validation and defaulting rules for HorizontalPodAutoscalers (kubernetes pkg/apis/autoscaling/validation,
 * v2/defaults.go).
 */

import { quantityOf } from "../../cluster/objects.ts";
import { examplesOf } from "./evaluate.ts";
import {
  briefly,
  type KindRules,
  list,
  object,
  prepared,
  required,
  rule,
  type Shape,
  withDefault,
  withRules,
} from "./shape.ts";
import {
  anything,
  between,
  dnsLabel,
  needing,
  notEmpty,
  notNegative,
  oneOf,
  pathSegment,
  quantity,
  sizeOf,
  statedIn,
  subdomain,
  text,
  withSpec,
} from "./values.ts";

const positive = withRules(
  briefly(quantity),
  rule("must be positive", (value) => quantityOf(value) > 0),
);

const AMOUNTS = { averageUtilization: 1, averageValue: "1", value: "1" };

/**
 * Returns the validation rules (the shape) of an autoscaler's metric target. The target must set at least one of the
 * fields in `names`, such as `averageValue`, and at most `most` of them.
 */
function targetOf(most: number, ...names: readonly (keyof typeof AMOUNTS)[]): Shape {
  const [first = "value"] = names;
  return object(
    { type: "Value", [first]: AMOUNTS[first] },
    {
      type: required(oneOf("Value", "Utilization", "AverageValue")),
      averageUtilization: between(1),
      averageValue: positive,
      value: positive,
    },
    rule(
      `must have ${names.join(" or ")}`,
      (one) => statedIn(one, names) >= 1 && statedIn(one, names) <= most,
      ...["averageValue", "value"].flatMap((name) => ["1", "0"].map((amount) => ({ [first]: null, [name]: amount }))),
    ),
  );
}

const someTarget = (shape: Shape) =>
  briefly(shape, { type: "Other" }, AMOUNTS, { averageValue: null, value: null }, { averageValue: null, value: "1" });
const target = targetOf(1, "averageUtilization", "averageValue");
const ofResource = needing({ name: "cpu", target: target.sample }, { target });
const ofContainer = needing(
  { ...ofResource.sample, container: "a" },
  {
    name: text(
      "memory",
      rule(
        "must be a resource of containers",
        (name) => /^(cpu|memory|ephemeral-storage)$|^hugepages-|\//.test(name),
        "gpu",
      ),
    ),
    container: dnsLabel,
    target: briefly(target, AMOUNTS, { averageUtilization: null }),
  },
);

const reference = { apiVersion: "apps/v1", kind: "Deployment", name: "a" };
const referenceShape = object(reference, {
  apiVersion: text(
    "apps/v1",
    rule("must have at most one slash", (version) => version.split("/").length <= 2),
  ),
  kind: required(pathSegment),
  name: required(pathSegment),
});
const identifier = needing({ name: "a" }, { name: pathSegment });

function measuring(target: Shape, sample: object = {}, fields: Readonly<Record<string, Shape>> = {}): Shape {
  return needing(
    { metric: identifier.sample, target: target.sample, ...sample },
    { metric: identifier, target: someTarget(target), ...fields },
  );
}

const OTHER_SOURCES = {
  containerResource: ofContainer,
  pods: measuring(targetOf(1, "averageValue")),
  external: measuring(targetOf(1, "averageValue", "value")),
  object: measuring(
    targetOf(2, "averageValue", "value"),
    { describedObject: reference },
    { describedObject: briefly(referenceShape, { name: null }, { apiVersion: "v1" }, { apiVersion: "a/b/c" }) },
  ),
};
const SOURCES = ["resource", "containerResource", "pods", "object", "external"];
const typeOf = (source: string) => source[0]!.toUpperCase() + source.slice(1);

const metric = object(
  { type: "Resource", resource: ofResource.sample },
  {
    type: required(oneOf(...SOURCES.map(typeOf))),
    resource: ofResource,
    ...Object.fromEntries(Object.entries(OTHER_SOURCES).map(([name, source]) => [name, briefly(source)])),
  },
  rule(
    "must have the source of its type, and no other",
    (one) => SOURCES.every((source) => (one[source] !== undefined) === (one.type === typeOf(source))),
    ...Object.entries(OTHER_SOURCES).flatMap(([name, source]) =>
      examplesOf(source).map((one) => ({ type: typeOf(name), resource: null, [name]: one })),
    ),
  ),
);

const policy = (type: string, value: number) => ({ type, value, periodSeconds: 15 });

function scalingRules(window: number | undefined, ...policies: readonly object[]): Shape {
  const one = object(policy("Pods", 1), {
    type: required(oneOf("Pods", "Percent")),
    value: required(between(1)),
    periodSeconds: required(between(1, 1800)),
  });
  const fields = {
    stabilizationWindowSeconds: withDefault(between(0, 3600), () => window),
    selectPolicy: withDefault(oneOf("Min", "Max", "Disabled"), "Max"),
    tolerance: briefly(quantity, "0", "-1m"),
    policies: withDefault(list(one, notEmpty), policies),
  };
  return withDefault(object({}, fields), {});
}

const CPU = { type: "Resource", resource: { name: "cpu", target: { type: "Utilization", averageUtilization: 80 } } };

export const AUTOSCALER: KindRules = {
  apiVersion: "autoscaling/v2",
  kind: "HorizontalPodAutoscaler",
  shape: withSpec(
    subdomain,
    prepared(
      object(
        { scaleTargetRef: reference, maxReplicas: 2 },
        {
          // The model checks the version of the target only for requests over HTTP.
          scaleTargetRef: required({ ...referenceShape, fields: { ...referenceShape.fields, apiVersion: anything } }),
          minReplicas: withDefault(between(1), 1),
          maxReplicas: required(between(1)),
          metrics: list(metric),
          behavior: object(
            {},
            {
              scaleUp: scalingRules(0, policy("Pods", 4), policy("Percent", 100)),
              scaleDown: briefly(
                scalingRules(undefined, policy("Percent", 100)),
                { selectPolicy: "Other" },
                { tolerance: "-1" },
              ),
            },
          ),
        },
        rule(
          "must not have a minimum above its maximum",
          (spec) => spec.minReplicas <= spec.maxReplicas,
          { minReplicas: 2 },
          { minReplicas: 3 },
          { metrics: [] },
        ),
      ),
      (spec) => (sizeOf(spec.metrics) > 0 ? spec : { ...spec, metrics: [CPU] }),
    ),
  ),
  statusChanges: [notNegative("currentReplicas", "desiredReplicas")],
};
