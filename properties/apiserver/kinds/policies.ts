/**
 * The validation rules for objects that limit or steer other objects, such as quotas (kubernetes
 * pkg/apis/{core,policy,scheduling}/validation).
 */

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
  type Value,
  withDefault,
  withRules,
} from "./shape.ts";
import {
  flag,
  immutable,
  isQualified,
  manifest,
  notNegative,
  oneOf,
  pathSegment,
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

/**
 * For each quota scope, a pattern for the standard resource names (those without a domain) that a quota with this scope
 * may limit.
 */
const SCOPES: Readonly<Record<string, RegExp>> = {
  Terminating: COMPUTE,
  NotTerminating: COMPUTE,
  BestEffort: /^pods$/,
  NotBestEffort: COMPUTE,
  PriorityClass: COMPUTE,
  CrossNamespacePodAffinity: COMPUTE,
  VolumeAttributesClass: /^(persistentvolumeclaims|requests\.storage)$/,
};

const isCounted = (name: string) =>
  COUNTED.test(name) || (name.includes("/") && !/^requests\.|kubernetes\.io\//.test(name));

const scopeRequirement = object(
  { scopeName: "PriorityClass", operator: "Exists" },
  {
    scopeName: required(oneOf(...Object.keys(SCOPES))),
    operator: required(oneOf("Exists", "DoesNotExist", "In", "NotIn")),
    values: list(text("a")),
  },
  rule(
    "must have values for In and NotIn, and only for those",
    ({ operator, values }) => operator.endsWith("In") === sizeOf(values) > 0,
    ...["In", "NotIn"].map((operator) => ({ operator, values: ["a"] })),
  ),
  rule(
    "must use Exists unless its scope is a class",
    ({ scopeName, operator }) => scopeName.endsWith("Class") || operator === "Exists",
    ...Object.keys(SCOPES).map((scopeName) => ({ scopeName, operator: "DoesNotExist" })),
  ),
);
const selecting = (...scopes: readonly string[]) => ({
  scopeSelector: { matchExpressions: scopes.map((scopeName) => ({ scopeName, operator: "Exists" })) },
});
/**
 * Returns a quota's scopes as two groups: those in `scopes`, and those in `scopeSelector`. Each group is validated
 * separately.
 */
const scopesOf = ({ scopes = [], scopeSelector }: Value): readonly (readonly string[])[] => [
  scopes,
  (scopeSelector?.matchExpressions ?? []).map(({ scopeName }: Value) => scopeName),
];

const hard = map(
  text(
    "pods",
    rule(
      "must be a resource of quotas",
      (name) => isQualified(name) && (name.includes("/") || AMOUNT.test(name) || COUNTED.test(name)),
      ...[
        "limits.cpu",
        "hugepages-2Mi",
        "count/jobs.batch",
        "jobs",
        "count/a b",
        "requests.storage",
        "limits.storage",
        "storage",
        "requests.hugepages-2Mi",
        "limits.hugepages-2Mi",
        "ephemeral-storage",
        "requests.memory",
        "services.nodeports",
        "services.loadbalancers",
        "secrets",
        "configmaps",
        "persistentvolumeclaims",
        "resourcequotas",
        "replicationcontrollers",
        "requests.example.com/gpu",
      ],
    ),
  ),
  briefly(quantity, "-1"),
  rule(
    "must have whole counts",
    (all) => Object.keys(all).every((name) => !isCounted(name) || Number.isInteger(quantityOf(all[name]))),
    { pods: "500m" },
    ...["cpu", "services", "count/pods", "requests.example.com/gpu", "a.kubernetes.io/b"].map((name) => ({
      [name]: "500m",
    })),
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
        {
          hard,
          scopes: list(oneOf(...Object.keys(SCOPES))),
          scopeSelector: object({}, { matchExpressions: list(scopeRequirement) }),
        },
        rule(
          "must limit only what its scopes are about",
          ({ hard = {}, ...spec }) =>
            scopesOf(spec)
              .flat()
              .every((scope: string) =>
                Object.keys(hard).every((name) => name.includes("/") || SCOPES[scope]!.test(name)),
              ),
          ...["BestEffort", "NotBestEffort"].map((scope) => ({ hard: { cpu: "1" }, scopes: [scope] })),
          { hard: { "count/pods": "1" }, scopes: ["BestEffort"] },
          ...["cpu", "count/pods"].map((name) => ({ hard: { [name]: "1" }, ...selecting("BestEffort") })),
          ...["requests.storage", "persistentvolumeclaims"].map((name) => ({
            hard: { pods: null, [name]: "1" },
            scopes: ["VolumeAttributesClass"],
          })),
        ),
        rule(
          "must not have opposite scopes",
          (spec) => scopesOf(spec).every((scopes) => !scopes.some((scope) => scopes.includes(`Not${scope}`))),
          { scopes: ["Terminating", "NotTerminating"] },
          ...["Terminating", "BestEffort"].map((scope) => selecting(scope, "NotTerminating")),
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
    pathSegment,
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
