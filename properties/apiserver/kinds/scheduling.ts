/**
 * The validation rules for the fields with which a pod selects its node (kubernetes pkg/apis/core/validation:
 * ValidateTolerations, validateAffinity).
 */
import { NOT_READY_TAINT } from "../../../models/machinery/well-known.ts";
import { briefly, list, object, required, rule, type Shape, type Value, withRules } from "./shape.ts";
import {
  between,
  count,
  dnsLabel,
  labelSelector,
  labelValue,
  notEmpty,
  oneOf,
  qualifiedName,
  requirement,
  sizeOf,
  someLabels,
  someSelector,
  subdomain,
  text,
  unique,
} from "./values.ts";

export const effect: Shape = oneOf("NoExecute", "NoSchedule", "PreferNoSchedule");

const toleration = object(
  { key: "a" },
  {
    key: qualifiedName,
    operator: oneOf("Exists", "Equal"),
    value: labelValue,
    effect,
    tolerationSeconds: { ...count, rules: [] },
  },
  rule("must have a key, or the operator Exists", ({ key, operator }) => Boolean(key) || operator === "Exists", {
    key: null,
    operator: "Exists",
  }),
  rule("must have no value for Exists", ({ value, operator }) => !value || operator !== "Exists", {
    operator: "Exists",
    value: "a",
  }),
  rule(
    "must be for NoExecute if it has a duration",
    (one) => one.tolerationSeconds === undefined || one.effect === "NoExecute",
    { effect: "NoExecute", tolerationSeconds: 1 },
    ...["NoExecute", "NoSchedule"].map((effect) => ({ key: NOT_READY_TAINT, effect })),
  ),
);

function nodeTerm(values: Shape): Shape {
  const byName = object(
    { key: "metadata.name", operator: "In", values: ["a"] },
    {
      key: required(oneOf("metadata.name")),
      operator: required(oneOf("In", "NotIn")),
      values: required(
        list(
          subdomain,
          rule("must have one value", ({ length }) => length === 1, ["a", "b"]),
        ),
      ),
    },
  );
  const byLabel = requirement(values, "In", "NotIn", "Exists", "DoesNotExist", "Gt", "Lt");
  return object({}, { matchExpressions: list(byLabel), matchFields: list(byName) });
}

export const nodeSelector: Shape = object(
  { nodeSelectorTerms: [{}] },
  { nodeSelectorTerms: required(list(nodeTerm(labelValue), notEmpty)) },
);

const withApp = { labelSelector: labelSelector.sample };
export const exists = (key: string) => ({ key, operator: "Exists" });

/**
 * Adds the rules for label keys (such as `matchLabelKeys`) to the shape of a pod affinity term or a topology spread
 * constraint.
 */
function withLabelKeys(shape: Shape): Shape {
  const isRepeated = ({ matchLabels = {}, matchExpressions = [] }: Value, key: string) =>
    matchExpressions.filter((one: Value) => one.key === key).length + Number(key in matchLabels) > 1;
  return withRules(
    shape,
    rule(
      "must have a selector beside label keys",
      (one) => one.labelSelector !== undefined || sizeOf(one.matchLabelKeys) + sizeOf(one.mismatchLabelKeys) === 0,
      { labelSelector: null, matchLabelKeys: ["a"] },
    ),
    rule(
      "must not repeat a label key",
      ({ labelSelector = {}, matchLabelKeys = [], mismatchLabelKeys = [] }) =>
        !matchLabelKeys.some((key: string) => mismatchLabelKeys.includes(key) || isRepeated(labelSelector, key)),
      ...["app", "b"].map((key) => ({
        labelSelector: { matchExpressions: [exists(key)] },
        matchLabelKeys: [key],
      })),
    ),
  );
}

const podTerm = withRules(
  withLabelKeys(
    object(
      { topologyKey: "a", ...withApp },
      {
        topologyKey: required(qualifiedName),
        labelSelector,
        namespaceSelector: someSelector,
        namespaces: list(dnsLabel),
        matchLabelKeys: list(qualifiedName),
        mismatchLabelKeys: list(qualifiedName),
      },
    ),
  ),
  rule(
    "may have label keys of both kinds",
    () => true,
    ...["a", "b"].map((key) => ({ matchLabelKeys: ["a"], mismatchLabelKeys: [key] })),
  ),
);

function preferred(name: string, term: Shape): Shape {
  return list(object({ weight: 1, [name]: term.sample }, { weight: required(between(1, 100)), [name]: term }));
}

export const REQUIRED = "requiredDuringSchedulingIgnoredDuringExecution";
const PREFERRED = "preferredDuringSchedulingIgnoredDuringExecution";

const podAffinity = object(
  {},
  {
    [REQUIRED]: list(podTerm),
    [PREFERRED]: preferred("podAffinityTerm", required(briefly(podTerm, { topologyKey: null }))),
  },
);

const nodeAffinity = object(
  {},
  {
    [REQUIRED]: nodeSelector,
    [PREFERRED]: preferred(
      "preference",
      briefly(nodeTerm(text("a")), { matchExpressions: [{ key: "a", operator: "In" }] }),
    ),
  },
);

const spread = { maxSkew: 1, topologyKey: "a", whenUnsatisfiable: "DoNotSchedule", ...withApp };

const constraint = withLabelKeys(
  object(
    spread,
    {
      maxSkew: required(between(1)),
      topologyKey: required(text("a")),
      whenUnsatisfiable: required(oneOf("DoNotSchedule", "ScheduleAnyway")),
      minDomains: between(1),
      nodeAffinityPolicy: oneOf("Honor", "Ignore"),
      nodeTaintsPolicy: oneOf("Honor", "Ignore"),
      labelSelector: someSelector,
      matchLabelKeys: list(qualifiedName),
    },
    rule(
      "must be required if it has minDomains",
      ({ minDomains, whenUnsatisfiable }) => minDomains === undefined || whenUnsatisfiable === "DoNotSchedule",
      { minDomains: 1, whenUnsatisfiable: "ScheduleAnyway" },
    ),
  ),
);

const gate = { name: "example.com/A" };

/** The shapes of the scheduling fields of a pod's spec. */
export const SCHEDULING_FIELDS: Readonly<Record<string, Shape>> = {
  nodeSelector: someLabels,
  tolerations: list(toleration),
  affinity: object({}, { nodeAffinity, podAffinity, podAntiAffinity: briefly(podAffinity, { [REQUIRED]: [{}] }) }),
  topologySpreadConstraints: list(
    constraint,
    unique(
      "a topology key with one action",
      (one) => `${one.topologyKey} ${one.whenUnsatisfiable}`,
      ...[{}, { topologyKey: "b" }, { whenUnsatisfiable: "ScheduleAnyway" }].map((one) => [
        spread,
        { ...spread, ...one },
      ]),
    ),
  ),
  schedulingGates: list(
    object(gate, { name: required(qualifiedName) }),
    unique("a name", ({ name }) => name, [gate, gate], [gate, { name: "b" }]),
  ),
};
