/**
 * The validation and defaulting rules for webhook configurations, admission policies and their bindings (kubernetes
 * pkg/apis/admissionregistration/validation, v1/defaults.go).
 */
import { clientConfig, isWord, reviewVersions } from "./definitions.ts";
import { briefly, type KindRules, list, object, required, rule, type Shape, withDefault } from "./shape.ts";
import {
  atMost,
  between,
  exactlyOne,
  isQualified,
  isSubdomain,
  manifest,
  needing,
  notEmpty,
  oneOf,
  pathSegment,
  qualifiedName,
  sizeOf,
  someSelector,
  subdomain,
  text,
  unique,
  wildcardList,
  withSpec,
} from "./values.ts";

const notEmptyText = (sample: string) => text(sample, rule("must not be empty", Boolean, ""));

/**
 * The only CEL expressions that the rules know, each with its type, or null if it does not compile. The rules do not
 * compile CEL themselves.
 */
const TYPES: Readonly<Record<string, string | null>> = {
  true: "bool",
  "'a'": "string",
  "1": "int",
  "1 +": null,
  " ": null,
};

function expression(sample: string, ...types: readonly string[]): Shape {
  const fits = (one: string) => TYPES[one] === undefined || types.includes(TYPES[one]!);
  return text(sample, rule("must be CEL of the right type", fits, ...Object.keys(TYPES)));
}

/**
 * Whether no resource in a rule's list is also covered by a wildcard in it. Like upstream, this compares a resource
 * only with the wildcards before it, and `*` only with the last resource without a slash.
 */
function hasNoOverlap(all: readonly string[]): boolean {
  const isCovered = (one: string, i: number) =>
    one.includes("/") &&
    [one.replace(/\/.*/, "/*"), one.replace(/.*?\//, "*/")].some((wide) => all.slice(0, i).includes(wide));
  return (
    !all.some(isCovered) &&
    (all.length === 1 || !all.includes("*/*")) &&
    (!all.includes("*") || all.findLast((one) => !one.includes("/")) === "*")
  );
}

const OPERATIONS = ["CREATE", "UPDATE", "CONNECT", "*"];

function resourceRule(operations: readonly string[], more: Readonly<Record<string, Shape>> = {}): Shape {
  return needing(
    { operations: ["CREATE"], apiGroups: ["a.example"], apiVersions: ["v1"], resources: ["a"] },
    {
      operations: wildcardList(oneOf(...operations)),
      apiGroups: wildcardList(text("a.example")),
      apiVersions: wildcardList(notEmptyText("v1")),
      resources: list(
        notEmptyText("a"),
        notEmpty,
        rule(
          "must not overlap",
          hasNoOverlap,
          ...["*/*", "*/* a", "* a", "* a/b", "a/* a/b", "a/* b/b", "*/b a/b", "*/b a/c", "a/b a/*"].map((some) =>
            some.split(" "),
          ),
        ),
      ),
      scope: withDefault(oneOf("Cluster", "Namespaced", "*"), "*"),
      ...more,
    },
  );
}

const failurePolicy = withDefault(oneOf("Ignore", "Fail"), "Fail");
const reinvocationPolicy = oneOf("IfNeeded", "Never");
const SELECTOR_FIELDS = {
  matchPolicy: withDefault(oneOf("Exact", "Equivalent"), "Equivalent"),
  namespaceSelector: withDefault(someSelector, {}),
  objectSelector: withDefault(someSelector, {}),
};
const condition = needing(
  { name: "a", expression: "true" },
  { name: qualifiedName, expression: expression("true", "bool") },
);
const matchConditions = list(
  condition,
  atMost(64, (i) => ({ name: `a${i}`, expression: "true" })),
  unique("a name", ({ name }) => name, [condition.sample, condition.sample]),
);
const someConditions = briefly(matchConditions, [{ name: "a" }]);

function registered(kind: string, shape: Shape): KindRules {
  return { apiVersion: "admissionregistration.k8s.io/v1", kind, shape, needsCel: true };
}

const webhook = needing(
  { name: "a.b.example", clientConfig: clientConfig.sample, sideEffects: "None", admissionReviewVersions: ["v1"] },
  {
    name: text(
      "a.b.example",
      rule(
        "must be a domain of three parts",
        (name) => isSubdomain(name) && name.split(".").length > 2,
        "a.b",
        "A.b.c",
      ),
    ),
    clientConfig,
    sideEffects: oneOf("None", "NoneOnDryRun"),
    admissionReviewVersions: reviewVersions,
    rules: list(resourceRule([...OPERATIONS, "DELETE"])),
    failurePolicy,
    ...SELECTOR_FIELDS,
    timeoutSeconds: withDefault(between(1, 30), 10),
    matchConditions,
  },
);

function configuration(each: Shape): Shape {
  const twice = [each.sample.name, "b.b.example"].map((name) => [each.sample, { ...each.sample, name }]);
  return manifest(
    subdomain,
    {},
    {
      webhooks: list(
        each,
        unique("a name", ({ name }) => name, ...twice),
      ),
    },
  );
}

const mutatingWebhook = briefly(
  { ...webhook, fields: { ...webhook.fields, reinvocationPolicy: withDefault(reinvocationPolicy, "Never") } },
  ...["IfNeeded", "Other"].map((reinvocationPolicy) => ({ reinvocationPolicy })),
  { sideEffects: "Some" },
);

const resourceNames = list(pathSegment, unique("a name", String, ["a", "a"]));
const namedRule = resourceRule([...OPERATIONS, "DELETE"], { resourceNames });
const someRules = list(briefly(namedRule, { operations: ["DELETE"] }, { resources: null }));
const matching = (resourceRules: Shape) =>
  object({ resourceRules: [namedRule.sample] }, { ...SELECTOR_FIELDS, resourceRules, excludeResourceRules: someRules });
/**
 * The shape of a mutating policy's resource rules. They must not match DELETE, because an object cannot be mutated when
 * it is deleted.
 */
const mutatedRules = list(
  briefly(resourceRule(OPERATIONS, { resourceNames }), ...["DELETE", "*"].map((one) => ({ operations: [one] }))),
);

function isGroupVersion(apiVersion: string): boolean {
  const [version = "", group, more] = apiVersion.split("/").reverse();
  return isWord(version) && (!group || isSubdomain(group)) && more === undefined;
}

const paramKind = needing(
  { apiVersion: "v1", kind: "ConfigMap" },
  {
    apiVersion: text("v1", rule("must be a group and a version", isGroupVersion, "a/v1", "A/v1", "a/", "a/1", "a/b/c")),
    kind: text(
      "ConfigMap",
      rule("must be a kind", (kind) => isWord(kind.toLowerCase()), "a.b"),
    ),
  },
);
const variable = needing(
  { name: "a", expression: "1" },
  {
    name: text(
      "a",
      rule("must be an identifier", (name) => /^[a-z_]\w*$/i.test(name) && name !== "in", "_A1", "a-b", "in", " "),
    ),
    expression: expression("1", "int", "bool", "string"),
  },
);

const validation = needing(
  { expression: "true" },
  {
    expression: expression("true", "bool"),
    message: text(
      "a",
      rule("must be one line", (one) => /^[^\r\n]+$/.test(one.trim()), " ", "a\n", "a\nb"),
    ),
    messageExpression: expression("'a'", "string"),
    reason: oneOf("Forbidden", "Invalid", "RequestEntityTooLarge"),
  },
);
const annotation = needing(
  { key: "a", valueExpression: "'a'" },
  {
    key: text(
      "a",
      rule("must be a name without a domain", (key) => isQualified(`a/${key}`), "a/b"),
    ),
    valueExpression: expression("'a'", "string"),
  },
);

const validatingSpec = object(
  { matchConstraints: { resourceRules: [namedRule.sample] }, validations: [validation.sample] },
  {
    matchConstraints: required(matching(required(list(namedRule, notEmpty)))),
    failurePolicy,
    paramKind,
    matchConditions: someConditions,
    variables: list(variable),
    validations: list(validation),
    auditAnnotations: list(
      annotation,
      atMost(20, (i) => ({ ...annotation.sample, key: `a${i}` })),
      unique("a key", ({ key }) => key, [annotation.sample, annotation.sample]),
    ),
  },
  rule("must have validations or annotations", (spec) => sizeOf(spec.validations) + sizeOf(spec.auditAnnotations) > 0, {
    validations: null,
    auditAnnotations: [annotation.sample],
  }),
);

const patch = (sample: string) => needing({ expression: sample }, { expression: briefly(expression(sample), "1") });
const [applyConfiguration, jsonPatch] = [patch("Object{}"), patch('[JSONPatch{op: "remove", path: "/a"}]')];
const mutation = object(
  { patchType: "ApplyConfiguration", applyConfiguration: applyConfiguration.sample },
  { patchType: required(oneOf("ApplyConfiguration", "JSONPatch")), applyConfiguration, jsonPatch: briefly(jsonPatch) },
  exactlyOne("applyConfiguration", "jsonPatch"),
  rule(
    "must have the patch of its type",
    (one) => (one.patchType === "JSONPatch") === "jsonPatch" in one,
    ...[jsonPatch.sample, {}, { expression: "1" }, null].map((jsonPatch) => ({
      patchType: "JSONPatch",
      applyConfiguration: null,
      jsonPatch,
    })),
    { patchType: "JSONPatch", jsonPatch: jsonPatch.sample },
  ),
);

const mutatingSpec = needing(
  {
    matchConstraints: { resourceRules: [namedRule.sample] },
    mutations: [mutation.sample],
    reinvocationPolicy: "Never",
  },
  {
    matchConstraints: matching(required(mutatedRules)),
    mutations: list(mutation, notEmpty),
    reinvocationPolicy,
    failurePolicy,
    paramKind: briefly(paramKind, { kind: null }),
    matchConditions: someConditions,
    variables: list(briefly(variable, { name: "a-b" })),
  },
);

const paramRef = object(
  { name: "a", parameterNotFoundAction: "Deny" },
  { name: pathSegment, selector: briefly(someSelector), parameterNotFoundAction: required(oneOf("Deny", "Allow")) },
  {
    ...exactlyOne("name", "selector"),
    examples: [{}, ...someSelector.only!].map((selector) => ({ name: null, selector })),
  },
);
const validationActions = list(
  oneOf("Deny", "Warn", "Audit"),
  notEmpty,
  unique("an action", String, ["Deny", "Deny"]),
  rule(
    "must not both deny and warn",
    (all) => !(all.includes("Deny") && all.includes("Warn")),
    ["Warn", "Deny"],
    ["Audit", "Deny"],
  ),
);

function binding(sample: object, fields: Readonly<Record<string, Shape>>): Shape {
  return withSpec(subdomain, needing({ policyName: "a", ...sample }, { policyName: subdomain, ...fields }));
}

export const REGISTRATION_KINDS: readonly KindRules[] = [
  registered("ValidatingWebhookConfiguration", configuration(webhook)),
  registered("MutatingWebhookConfiguration", configuration(mutatingWebhook)),
  registered("ValidatingAdmissionPolicy", withSpec(subdomain, validatingSpec)),
  registered("MutatingAdmissionPolicy", withSpec(subdomain, mutatingSpec)),
  registered(
    "ValidatingAdmissionPolicyBinding",
    binding({ validationActions: ["Deny"] }, { validationActions, paramRef, matchResources: matching(someRules) }),
  ),
  registered(
    "MutatingAdmissionPolicyBinding",
    binding({}, { paramRef: briefly(paramRef, { name: null }), matchResources: matching(mutatedRules) }),
  ),
];
