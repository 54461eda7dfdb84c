/** Features with expressions in CEL: admission policies, and the rules of a custom resource. */
import {
  CONDITIONS,
  COPY_PARAMETER,
  MISTYPED,
  MUTATIONS,
  RULES,
  VALIDATIONS,
  WITHIN_PARAMETER,
} from "../../../../../../properties/apiserver/admission/expressions.ts";
import { weighted } from "../../../../../engine/generators/arbitrary.ts";
import { type Arbitrary, fc } from "../../../../../engine/harness/suite/fast-check.ts";
import type { ManifestSpec } from "../../../../cluster/scenario/schema.ts";
import { some } from "../../draws.ts";
import { withoutNulls } from "../../overlay.ts";
import { manifest, namespaceManifest } from "../../workloads.ts";
import type { ClusterPart, FeatureContext } from "../feature.ts";
import { definitionOf } from "../lifecycle/definitions.ts";
import { changing, command, inRounds } from "./rounds.ts";

type Phase = "Validating" | "Mutating";

const VERSION = "admissionregistration.k8s.io/v1";
const NAMESPACES = ["policed", "trusted"];
const PARAMETERS = "parameters";
const CONFIG_MAPS = {
  apiGroups: [""],
  apiVersions: ["v1"],
  resources: ["configmaps"],
  operations: ["CREATE", "UPDATE"],
};
/** Match constraints that select only this feature's namespaces, which are the only ones with the label `zone`. */
const POLICED = { namespaceSelector: { matchExpressions: [{ key: "zone", operator: "Exists" }] } };

export function policyOf(phase: Phase, name: string, hasParams: boolean, more: object): ManifestSpec {
  const spec = {
    matchConstraints: { resourceRules: [CONFIG_MAPS], ...POLICED },
    ...(hasParams && { paramKind: { apiVersion: "v1", kind: "ConfigMap" } }),
    ...more,
  };
  return manifest(VERSION, `${phase}AdmissionPolicy`, "", name, { spec });
}

export function bindingOf(phase: Phase, name: string, policyName: string, more: object): ManifestSpec {
  return manifest(VERSION, `${phase}AdmissionPolicyBinding`, "", name, { spec: { policyName, ...more } });
}

/** Generates match constraints that narrow down the writes to which a policy applies. */
const narrowing = weighted<object>(
  [6, {}],
  [1, { namespaceSelector: { matchLabels: { zone: "policed" } } }],
  [2, { objectSelector: { matchLabels: { checked: "yes" } } }],
  [1, { excludeResourceRules: [{ ...CONFIG_MAPS, resourceNames: ["one"] }] }],
  [1, { resourceRules: [{ ...CONFIG_MAPS, operations: ["CREATE"] }] }],
  [1, { resourceRules: [{ ...CONFIG_MAPS, operations: ["UPDATE"], apiVersions: ["*"], scope: "Namespaced" }] }],
  [1, { resourceRules: [{ ...CONFIG_MAPS, resourceNames: ["two"] }] }],
);

function expressionsOf(phase: Phase, hasParams: boolean): Arbitrary<object> {
  const [all, own] = phase === "Validating" ? [VALIDATIONS, WITHIN_PARAMETER] : [MUTATIONS, COPY_PARAMETER];
  const others = [...all.keys()].filter((expression) => expression !== own);
  const expressions = some(others, hasParams ? 0 : 1).map((drawn) => (hasParams ? [own, ...drawn] : drawn));
  if (phase === "Validating")
    return expressions.map((drawn) => ({ validations: drawn.map((expression) => ({ expression })) }));
  const mutationOf = (expression: string) => {
    const { type } = MUTATIONS.get(expression)!;
    return { patchType: type === "jsonPatch" ? "JSONPatch" : "ApplyConfiguration", [type]: { expression } };
  };
  return fc.record({
    mutations: expressions.map((drawn) => drawn.map(mutationOf)),
    reinvocationPolicy: fc.constantFrom("Never", "IfNeeded"),
  });
}

/**
 * Returns two generators: one for the manifest of an admission policy, and one for that of its binding. Each drawn
 * value is a version with which a user may replace the object.
 */
function versionsOf(phase: Phase, hasParams: boolean): readonly Arbitrary<ManifestSpec>[] {
  const name = hasParams ? "with-parameters" : "plain";
  const conditions = weighted([3, 0], [1, 1], [1, 2]).chain((length) => some([...CONDITIONS.keys()], length, length));
  const policy = fc
    .tuple(
      expressionsOf(phase, hasParams),
      narrowing,
      conditions,
      fc.constantFrom({}, { failurePolicy: "Fail" }, { failurePolicy: "Ignore" }),
    )
    .map(([expressions, narrowed, drawn, failures]) =>
      policyOf(phase, name, hasParams, {
        matchConstraints: { resourceRules: [CONFIG_MAPS], ...POLICED, ...narrowed },
        ...(drawn.length > 0 && {
          matchConditions: drawn.map((expression, i) => ({ name: `condition-${i}`, expression })),
        }),
        ...expressions,
        ...failures,
      }),
    );
  // Mutations with several parameters would depend on their order.
  const target = fc.constantFrom<object>(
    { name: "low" },
    { name: "high" },
    phase === "Validating" ? { selector: {} } : { name: "low" },
  );
  const paramRef = fc
    .tuple(target, weighted([4, false], [1, true]), fc.constantFrom("Allow", "Deny"))
    .map(([drawn, isAbsent, parameterNotFoundAction]) => ({
      ...(isAbsent ? { name: "absent" } : { ...drawn, namespace: PARAMETERS }),
      parameterNotFoundAction,
    }));
  const binding = fc
    .tuple(narrowing, paramRef, weighted([3, ["Deny"]], [1, ["Warn"]]))
    .map(([matchResources, ref, validationActions]) =>
      bindingOf(phase, name, name, {
        matchResources,
        ...(hasParams && { paramRef: ref }),
        ...(phase === "Validating" && { validationActions }),
      }),
    );
  return [policy, binding];
}

const configMap = (namespace: string, name: string, rest: object = {}) =>
  manifest("v1", "ConfigMap", namespace, name, rest);
const parameter = (name: string, values: readonly string[]) =>
  fc.constantFrom(...values).map((most) => configMap(PARAMETERS, name, { data: { most } }));

/**
 * Generates ConfigMap content for which the policies' expressions are true, false, or fail. A null value means that the
 * key is missing.
 */
const content = fc.record({
  metadata: fc.record({ labels: fc.record({ checked: fc.constantFrom("yes", "no") }) }),
  data: fc.record({
    tier: weighted([3, "gold"], [2, "silver"], [1, null]),
    copies: weighted([3, "1"], [2, "3"], [2, "4"], [1, "many"]),
  }),
});

/** Policies, their bindings and their parameters change while ConfigMaps are written. */
export function admissionPolicies(context: FeatureContext): Arbitrary<ClusterPart> {
  const [validating, mutating] = (["Validating", "Mutating"] as const).map((phase) => [
    versionsOf(phase, false),
    versionsOf(phase, true),
  ]);
  const parameters = [parameter("low", ["1", "3"]), parameter("high", ["3", "4"])];
  const stored = NAMESPACES.flatMap((namespace) =>
    ["one", "two"].map((name) =>
      configMap(namespace, name, {
        metadata: { labels: { checked: name === "one" ? "yes" : "no" } },
        data: { tier: "gold", copies: "1" },
      }),
    ),
  );
  const fixed = [
    ...NAMESPACES.map((zone) => namespaceManifest(zone, { metadata: { labels: { zone } } })),
    namespaceManifest(PARAMETERS),
    ...stored,
  ];
  const request = fc
    .tuple(fc.constantFrom(...stored), content, fc.boolean(), weighted([5, true], [1, false]))
    .map(([object, { metadata, data }, isNew, dryRun]) =>
      isNew
        ? command.create({
            ...object,
            metadata: { ...(object["metadata"] as object), ...metadata },
            data: withoutNulls(data),
          })
        : command.patch(object, { metadata, data }, { dryRun }),
    );
  // With all four policies, few writes would be admitted.
  return fc
    .tuple(some(validating!, 1), some(mutating!, 0))
    .chain((chosen) =>
      inRounds(context, { ...changing([...parameters, ...chosen.flat(2)], fixed), request, count: 12 }),
    );
}

/**
 * An admission policy without a binding gets expressions that do or do not type-check against its kind, sometimes in
 * quick succession.
 */
export function typeChecks(context: FeatureContext): Arbitrary<ClusterPart> {
  const policy = fc
    .tuple(some([...MISTYPED, ...CONDITIONS.keys()], 1, 3), weighted([4, "v1"], [1, "*"]))
    .map(([drawn, version]) =>
      policyOf("Validating", "typed", false, {
        matchConstraints: { resourceRules: [{ ...CONFIG_MAPS, apiVersions: [version] }] },
        validations: drawn.map((expression) => ({ expression })),
      }),
    );
  const request = policy.map((one) => command.apply(one));
  const objects = policy.map((one) => [one]);
  return inRounds(context, { objects, change: request.map((one) => [one]), request, count: 1 });
}

const INTEGERS = Object.fromEntries(["floor", "ceiling", "stride"].map((name) => [name, { type: "integer" }]));

function gaugeDefinition(ofSpec: readonly string[], ofStatus: readonly string[]): ManifestSpec {
  const part = (rules: readonly string[]) => ({
    type: "object",
    properties: INTEGERS,
    ...(rules.length > 0 && { "x-kubernetes-validations": rules.map((rule) => ({ rule })) }),
  });
  const schema = { openAPIV3Schema: { type: "object", properties: { spec: part(ofSpec), status: part(ofStatus) } } };
  return definitionOf("Gauge", { subresources: { status: {} }, schema });
}

const gauge = (name: string, spec: object) => manifest("example.com/v1", "Gauge", "default", name, { spec });

/**
 * A CustomResourceDefinition gets new CEL rules, which its stored objects may violate, or which may fail to evaluate on
 * them.
 */
export function validationRules(context: FeatureContext): Arbitrary<ClusterPart> {
  const rules = [...RULES.keys()];
  const definition = fc.tuple(some(rules, 1), some(rules, 0, 1)).map((drawn) => gaugeDefinition(...drawn));
  const values = fc.record({
    floor: weighted([3, 1], [2, 4], [1, 7], [1, null]),
    ceiling: weighted([3, 4], [2, 6], [1, 3]),
    stride: weighted([3, 2], [1, 3], [1, 0], [1, null]),
  });
  const request = fc
    .tuple(fc.constantFrom("one", "two"), values, weighted([3, true], [1, false]))
    .chain(([name, drawn, dryRun]) =>
      fc.constantFrom(
        command.create(gauge("tried", withoutNulls(drawn))),
        command.patch(gauge(name, {}), { spec: drawn }, { dryRun }),
        command.patch(gauge(name, {}), { status: drawn }, { dryRun, subresource: "status" }),
        command.patch(gauge(name, {}), { metadata: { labels: { floor: `${drawn.floor}` } } }),
      ),
    );
  const objects = fc
    .tuple(values, values)
    .map(([one, two]) => [gaugeDefinition([], []), gauge("one", withoutNulls(one)), gauge("two", withoutNulls(two))]);
  return inRounds(context, { objects, change: definition.map((one) => [command.apply(one)]), request, count: 8 });
}
