/**
 * The validation and defaulting rules for the objects of API Priority and Fairness (kubernetes
 * pkg/apis/flowcontrol/validation, v1/defaults.go).
 */
import { statusRule } from "./evaluate.ts";
import { briefly, type KindRules, list, object, required, rule, type Value, withDefault } from "./shape.ts";
import {
  between,
  count,
  dnsLabel,
  flag,
  isDnsLabel,
  isSubdomain,
  needing,
  oneOf,
  orIfZero,
  sizeOf,
  statedIn,
  subdomain,
  text,
  unique,
  wildcardList,
  withSpec,
} from "./values.ts";

const apiVersion = "flowcontrol.apiserver.k8s.io/v1";

const named = needing({ name: "A b" });
const account = needing(
  { namespace: "a", name: "a" },
  {
    namespace: dnsLabel,
    name: text(
      "a",
      rule("must be a name or *", (name) => name === "*" || isSubdomain(name), "*", "A"),
    ),
  },
);
const SUBJECTS: Readonly<Record<string, string>> = { ServiceAccount: "serviceAccount", User: "user", Group: "group" };

const subject = object(
  { kind: "ServiceAccount", serviceAccount: account.sample },
  {
    kind: required(oneOf(...Object.keys(SUBJECTS))),
    serviceAccount: account,
    user: briefly(named),
    group: briefly(named),
  },
  rule(
    "must have the field of its kind, and no other",
    (one) => SUBJECTS[one.kind]! in one && statedIn(one, Object.values(SUBJECTS)) === 1,
    ...["User", "Group"].flatMap((kind) => [
      ...[named.sample, {}].map((one) => ({ kind, serviceAccount: null, [SUBJECTS[kind]!]: one })),
      { kind, [SUBJECTS[kind]!]: named.sample },
      { kind, serviceAccount: null, user: named.sample, group: named.sample },
    ]),
  ),
);

const VERBS = ["get", "list", "create", "update", "delete", "deletecollection", "patch", "watch", "proxy"];
const verbs = wildcardList(
  text("get"),
  rule("must be known verbs", (all) => all.every((verb: string) => verb === "*" || VERBS.includes(verb)), VERBS, ["a"]),
);
const nonResourceURL = text(
  "/a",
  rule(
    "must be a path with at most a wildcard at its end",
    (path) => path === "*" || (/^\/[^ *]*((?<=\/)\*)?$/.test(path) && !path.includes("//")),
    ...["/", "/*", "/a/*", "/a*", "/*/a", "/*/*", "a", "/a b", "/a//b", ""],
  ),
);
const namespaceOrAll = text(
  "a",
  rule("must be a namespace or *", (name) => name === "*" || isDnsLabel(name), "A"),
);

const resourceRule = object(
  { verbs: ["get"], apiGroups: [""], resources: ["pods"], namespaces: ["a"] },
  {
    verbs: required(verbs),
    apiGroups: required(wildcardList(text("apps"))),
    resources: required(wildcardList(text("pods"))),
    namespaces: wildcardList(namespaceOrAll),
    clusterScope: flag,
  },
  rule("must have namespaces or the scope of the cluster", (one) => one.clusterScope || "namespaces" in one, {
    namespaces: null,
    clusterScope: true,
  }),
);
const nonResourceRule = needing(
  { verbs: ["get"], nonResourceURLs: ["/a"] },
  { verbs, nonResourceURLs: wildcardList(nonResourceURL) },
);

const policyRule = object(
  { subjects: [subject.sample], nonResourceRules: [nonResourceRule.sample] },
  { subjects: required(list(subject)), resourceRules: list(resourceRule), nonResourceRules: list(nonResourceRule) },
  rule(
    "must have subjects and rules",
    (one) => sizeOf(one.subjects) > 0 && sizeOf(one.resourceRules) + sizeOf(one.nonResourceRules) > 0,
    { nonResourceRules: null, resourceRules: [resourceRule.sample] },
  ),
);

const condition = { type: "A", status: "True" };
const conditions = statusRule(
  object(
    {},
    {
      conditions: list(
        object(condition, { type: required(text("A")) }),
        unique("a type", ({ type }) => type, [condition, condition], [condition, { type: "B" }]),
      ),
    },
  ),
);

/**
 * The validation rules for the name of a FlowSchema or a PriorityLevelConfiguration. The objects named `exempt` and
 * `catch-all` have fixed specs, which these rules do not cover.
 */
const name = briefly(subdomain, "A");

const FLOW_SCHEMA: KindRules = {
  apiVersion,
  kind: "FlowSchema",
  shape: withSpec(
    name,
    needing(
      { priorityLevelConfiguration: { name: "a" } },
      {
        priorityLevelConfiguration: needing({ name: "a" }, { name: subdomain }),
        // Only the schema `exempt` may have the precedence 1.
        matchingPrecedence: orIfZero(between(2, 10_000), 1000),
        distinguisherMethod: needing({ type: "ByUser" }, { type: oneOf("ByUser", "ByNamespace") }),
        rules: list(policyRule),
      },
    ),
  ),
  subject: {},
  statusChanges: [conditions],
};

/** The number of hash bits from which shuffle sharding picks a flow's queues (apiserver util/shufflesharding). */
const HASH_BITS = 60;

const queuing = object(
  {},
  {
    queues: orIfZero(briefly(between(1, 10_000_000), -1, 0), 64),
    handSize: orIfZero(briefly(between(1), -1, 0), 8),
    queueLengthLimit: orIfZero(briefly(between(1), -1, 0), 50),
  },
  rule(
    "must have a hand that can be dealt from its queues",
    ({ queues, handSize }) => handSize <= queues && Math.ceil(Math.log2(queues) * handSize) <= HASH_BITS,
    ...[10, 11].map((handSize) => ({ handSize })),
    ...[7, 8].map((queues) => ({ queues })),
    ...[1, 10_000_000, 10_000_001].map((queues) => ({ queues, handSize: 1 })),
  ),
);

const limitResponse = object(
  { type: "Queue", queuing: {} },
  { type: required(oneOf("Queue", "Reject")), queuing },
  rule("must have queues if its type does, and only then", (one) => (one.type === "Queue") === "queuing" in one, {
    type: "Reject",
    queuing: null,
  }),
);
const lendablePercent = withDefault(between(0, 100), 0);
const limited = needing(
  { limitResponse: { type: "Reject" } },
  { limitResponse, nominalConcurrencyShares: withDefault(count, 30), lendablePercent, borrowingLimitPercent: count },
);
const exempt = object({}, { nominalConcurrencyShares: withDefault(count, 0), lendablePercent });
const exempting = (name: string, more: Value) => ({
  metadata: { name },
  spec: { type: "Exempt", limited: null, ...more },
});

const PRIORITY_LEVEL: KindRules = {
  apiVersion,
  kind: "PriorityLevelConfiguration",
  shape: withSpec(
    name,
    object(
      { type: "Limited", limited: limited.sample },
      { type: required(oneOf("Limited", "Exempt")), limited, exempt: briefly(exempt) },
      rule("must have only the settings of its type", (spec) =>
        spec.type === "Limited" ? "limited" in spec && !("exempt" in spec) : !("limited" in spec),
      ),
    ),
    rule(
      "must be exempt if that is its name, and only then",
      ({ metadata, spec }) => (metadata.name === "exempt") === (spec.type === "Exempt"),
      exempting("sample", {}),
      { metadata: { name: "exempt" } },
      ...[{}, { limited: limited.sample }].map((more) => exempting("exempt", more)),
      ...[{}, { nominalConcurrencyShares: -1 }, { lendablePercent: 100 }, { lendablePercent: 101 }].map((exempt) =>
        exempting("exempt", { exempt }),
      ),
    ),
  ),
};

export const FLOW_CONTROL_KINDS: readonly KindRules[] = [FLOW_SCHEMA, PRIORITY_LEVEL];
