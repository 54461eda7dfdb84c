/** Objects that limit or steer others (kubernetes pkg/apis/{core,policy,scheduling,autoscaling}/validation). */
import { quantityOf } from "../../cluster/objects.ts";
import { resourceList } from "./containers.ts";
import {
  briefly,
  extended,
  type KindRules,
  list,
  map,
  object,
  prepared,
  required,
  rule,
  type Shape,
  type Value,
  withDefault,
  withRules,
} from "./shape.ts";
import {
  anything,
  between,
  flag,
  immutable,
  isQualified,
  manifest,
  notEmpty,
  notNegative,
  oneOf,
  quantity,
  share,
  sizeOf,
  someSelector,
  subdomain,
  text,
  unique,
  withSpec,
} from "./values.ts";

const COMPUTE = /^(pods|(requests\.|limits\.)?(cpu|memory))$/;
const AMOUNT = /^((requests\.|limits\.)?(cpu|memory|ephemeral-storage)|requests\.storage|(requests\.)?hugepages-.*)$/;
const COUNTED =
  /^(pods|resourcequotas|replicationcontrollers|secrets|configmaps|persistentvolumeclaims|services(\.nodeports|\.loadbalancers)?)$/;

/** The resources without a domain that a quota with a scope may limit. */
const SCOPES: Readonly<Record<string, RegExp>> = {
  Terminating: COMPUTE,
  NotTerminating: COMPUTE,
  BestEffort: /^pods$/,
  NotBestEffort: COMPUTE,
  PriorityClass: COMPUTE,
  CrossNamespacePodAffinity: COMPUTE,
  VolumeAttributesClass: /^(persistentvolumeclaims|requests\.storage)$/,
};

const hard = map(
  text(
    "pods",
    rule(
      "must be a resource of quotas",
      (name) => isQualified(name) && (name.includes("/") || AMOUNT.test(name) || COUNTED.test(name)),
      ...["limits.cpu", "hugepages-2Mi", "count/jobs.batch", "jobs", "count/a b"],
    ),
  ),
  briefly(quantity, "-1"),
  rule(
    "must have whole counts",
    (all) => Object.keys(all).every((name) => !COUNTED.test(name) || Number.isInteger(quantityOf(all[name]))),
    { pods: "500m" },
    { cpu: "500m" },
  ),
);

export const QUOTA: KindRules = {
  apiVersion: "v1",
  kind: "ResourceQuota",
  shape: withSpec(
    subdomain,
    extended(
      object(
        { hard: hard.sample },
        { hard, scopes: list(oneOf(...Object.keys(SCOPES))) },
        rule(
          "must limit only what its scopes are about",
          ({ hard = {}, scopes = [] }) =>
            scopes.every((scope: string) =>
              Object.keys(hard).every((name) => name.includes("/") || SCOPES[scope]!.test(name)),
            ),
          ...["BestEffort", "NotBestEffort"].map((scope) => ({ hard: { cpu: "1" }, scopes: [scope] })),
          { hard: { "count/pods": "1" }, scopes: ["BestEffort"] },
        ),
        rule(
          "must not have opposite scopes",
          ({ scopes = [] }) => !scopes.some((scope: string) => scopes.includes(`Not${scope}`)),
          ...["BestEffort", "NotTerminating"].map((scope) => ({ scopes: [scope, "NotBestEffort"] })),
        ),
      ),
    ),
  ),
};

const amounts = briefly(resourceList("cpu", "memory", "ephemeral-storage", "storage"), { gpu: "1" });
const ORDERED = ["min", "defaultRequest", "default", "max"];
const PAIRS = ORDERED.flatMap((low, i) => ORDERED.slice(i + 1).map((high) => [low, high] as const));
const TYPES = ["Container", "Pod", "PersistentVolumeClaim"];

const limit = prepared(
  object(
    { type: "Container" },
    {
      type: required(
        text(
          "example.com/a",
          rule(
            "must be a standard type or have a domain",
            (type) => TYPES.includes(type) || type.includes("/"),
            "Pod",
            "Other",
          ),
        ),
      ),
      ...Object.fromEntries(ORDERED.map((name) => [name, amounts])),
      maxLimitRequestRatio: withRules(
        briefly(amounts, { cpu: "999m" }),
        rule("must be at least 1", (all) => Object.values(all).every((ratio: Value) => quantityOf(ratio) >= 1)),
      ),
    },
    rule(
      "must have its amounts in order",
      (item) =>
        PAIRS.every(([low, high]) =>
          Object.keys(item[low] ?? {}).every(
            (name) => item[high]?.[name] === undefined || quantityOf(item[low][name]) <= quantityOf(item[high][name]),
          ),
        ),
      // Another type has no defaults, which would break a second pair.
      ...PAIRS.map(([low, high]) => ({ type: "example.com/a", [low]: { cpu: "2" }, [high]: { cpu: "1" } })),
      Object.fromEntries(ORDERED.map((name, i) => [name, { cpu: `${i + 1}` }])),
      { min: { cpu: "1" }, max: { cpu: "2" } },
    ),
    rule(
      "must have no defaults for pods",
      (item) => item.type !== "Pod" || sizeOf(item.default) + sizeOf(item.defaultRequest) === 0,
      ...["default", "defaultRequest"].map((name) => ({ type: "Pod", [name]: { cpu: "1" } })),
    ),
    rule(
      "must bound the storage of claims",
      ({ type, min, max }) => type !== "PersistentVolumeClaim" || "storage" in { ...min, ...max },
      ...[{}, { min: { storage: "1" } }, { max: { storage: "1" } }].map((bound) => ({
        type: "PersistentVolumeClaim",
        ...bound,
      })),
    ),
  ),
  (item) => {
    const limits = { ...item.max, ...item.default };
    return item.type === "Container"
      ? { ...item, default: limits, defaultRequest: { ...item.min, ...limits, ...item.defaultRequest } }
      : item;
  },
);

export const LIMIT_RANGE: KindRules = {
  apiVersion: "v1",
  kind: "LimitRange",
  shape: withSpec(
    subdomain,
    extended(
      object(
        { limits: [limit.sample] },
        {
          limits: list(
            limit,
            unique("a type", ({ type }) => type, ...TYPES.slice(0, 2).map((type) => [limit.sample, { type }])),
          ),
        },
      ),
    ),
  ),
};

export const BUDGET: KindRules = {
  apiVersion: "policy/v1",
  kind: "PodDisruptionBudget",
  shape: withSpec(
    text(
      "A",
      rule("must be a segment of a path", (name) => !name.includes("%"), "a%"),
    ),
    extended(
      object(
        {},
        {
          minAvailable: share(),
          maxUnavailable: briefly(share(), -1, "101%"),
          selector: someSelector,
          unhealthyPodEvictionPolicy: oneOf("AlwaysAllow", "IfHealthyBudget"),
        },
        rule(
          "must not have both limits",
          (spec) => spec.minAvailable === undefined || spec.maxUnavailable === undefined,
          { minAvailable: 1, maxUnavailable: 1 },
        ),
      ),
    ),
  ),
  statusChanges: [notNegative("disruptionsAllowed", "currentHealthy", "desiredHealthy", "expectedPods")],
};

const SYSTEM_VALUES: Readonly<Record<string, number>> = {
  "system-cluster-critical": 2e9,
  "system-node-critical": 2e9 + 1000,
};

export const PRIORITY_CLASS: KindRules = {
  apiVersion: "scheduling.k8s.io/v1",
  kind: "PriorityClass",
  shape: manifest(
    subdomain,
    {},
    {
      value: withDefault({ type: "integer", sample: -1, rules: [] }, 0),
      globalDefault: { ...flag, sample: false },
      preemptionPolicy: withDefault(oneOf("Never", "PreemptLowerPriority"), "PreemptLowerPriority"),
    },
    rule(
      "must be a class of the system, or have another name and at most a billion",
      ({ metadata: { name }, value }) => (name.startsWith("system-") ? value === SYSTEM_VALUES[name] : value <= 1e9),
      { value: 1e9 },
      { value: 1e9 + 1 },
      { metadata: { name: "system-other" } },
      ...[1, 2e9].map((value) => ({ metadata: { name: "system-cluster-critical" }, value })),
    ),
  ),
  subject: {},
  changes: [immutable("value", 1, null), immutable("preemptionPolicy", "Never")],
};

const target = object(
  { type: "Utilization", averageUtilization: 1 },
  {
    type: required(oneOf("Utilization", "Value", "AverageValue")),
    averageUtilization: between(1),
    averageValue: withRules(
      briefly(quantity),
      rule("must be positive", (value) => quantityOf(value) > 0),
    ),
  },
  rule(
    "must have either a utilization or a value",
    (one) => (one.averageUtilization === undefined) !== (one.averageValue === undefined),
    ...["1", "-1"].map((averageValue) => ({ averageUtilization: null, averageValue })),
  ),
);
const ofResource = object(
  { name: "cpu", target: target.sample },
  { name: required(text("cpu")), target: required(target) },
);
const ofContainer = object(
  { ...ofResource.sample, container: "a" },
  { ...ofResource.fields, container: required(text("a")) },
);
const SOURCES = ["resource", "containerResource", "pods", "object", "external"];
const typeOf = (source: string) => source[0]!.toUpperCase() + source.slice(1);

const metric = object(
  { type: "Resource", resource: ofResource.sample },
  { type: required(oneOf(...SOURCES.map(typeOf))), resource: ofResource, containerResource: briefly(ofContainer) },
  rule(
    "must have the source of its type, and no other",
    (one) => SOURCES.every((source) => (one[source] !== undefined) === (one.type === typeOf(source))),
    ...[ofContainer.sample, ofResource.sample, { target: target.sample }].map((containerResource) => ({
      type: "ContainerResource",
      resource: null,
      containerResource,
    })),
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
    policies: withDefault(list(one, notEmpty), policies),
  };
  return withDefault(object({}, fields), {});
}

const reference = { apiVersion: "apps/v1", kind: "Deployment", name: "a" };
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
          scaleTargetRef: required(
            object(reference, { apiVersion: anything, kind: required(text("Deployment")), name: required(text("a")) }),
          ),
          minReplicas: withDefault(between(1), 1),
          maxReplicas: required(between(1)),
          metrics: list(metric),
          behavior: object(
            {},
            {
              scaleUp: scalingRules(0, policy("Pods", 4), policy("Percent", 100)),
              scaleDown: briefly(scalingRules(undefined, policy("Percent", 100)), { selectPolicy: "Other" }),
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
