/**
 * The validation and defaulting rules for the objects of dynamic resource allocation (kubernetes
 * pkg/apis/resource/validation, v1/defaults.go).
 */
import { isObject } from "../../../models/kernel/index.ts";
import { same } from "../../cluster/objects.ts";
import { examplesOf, statusRule } from "./evaluate.ts";
import { nodeSelector } from "./scheduling.ts";
import {
  briefly,
  extended,
  type KindRules,
  list,
  map,
  object,
  required,
  rule,
  type Shape,
  type Value,
  withDefault,
} from "./shape.ts";
import {
  annotations,
  anything,
  atMost,
  between,
  count,
  dnsLabel,
  eachOf,
  exactlyOne,
  flag,
  immutable,
  isQualified,
  isSubdomain,
  labelValue,
  long,
  needing,
  oneOf,
  qualifiedName,
  sizeOf,
  someLabels,
  statedIn,
  subdomain,
  text,
  unique,
  upTo,
  withSpec,
} from "./values.ts";
import { driverName } from "./volume-sources.ts";

const apiVersion = "resource.k8s.io/v1";
const driver = briefly(driverName, "a/b");
const effect = oneOf("NoSchedule", "NoExecute", "None");
const someNodes = briefly(nodeSelector, { nodeSelectorTerms: [] });
const poolName = text(
  "a.b/c",
  rule(
    "must be subdomains with slashes between them",
    (name) => name.length <= 253 && name.split("/").every(isSubdomain),
    ...["a//b", `a/${long(251)}`, `a/${long(252)}`],
  ),
);

/** Returns the shape of a list of at most `most` objects whose field `key` must be unique. */
function keyedList(each: Shape, key: string, most: number): Shape {
  return list(
    each,
    atMost(most, most > 32 ? undefined : (i) => ({ ...each.sample, [key]: `a${i}` })),
    unique(`a ${key}`, (one) => one[key], [each.sample, each.sample]),
  );
}

const shortList = (each: Shape, most: number) =>
  list(
    each,
    atMost(most, () => each.sample),
  );

function isAttributeName(name: string): boolean {
  const [id = "", domain] = name.split("/").reverse();
  return (
    /^[a-z_]\w{0,31}$/i.test(id) && (domain === undefined || (domain.length <= 63 && isSubdomain(domain.toLowerCase())))
  );
}

const attributeName = text(
  "a",
  rule(
    "must be an identifier, with or without a domain",
    isAttributeName,
    "a.b/_C",
    "1",
    "/a",
    "a/",
    "a b/c",
    long(32),
    long(33),
  ),
);
const fullAttributeName = text(
  "a.b/c",
  rule("must be an identifier with a domain", (name) => name.includes("/") && isAttributeName(name), "c", "a.b/1"),
);

/** The shape of a CEL device selector. The rules do not compile expressions, so all examples use one that compiles. */
const selector = needing({ cel: { expression: "true" } }, { cel: needing({ expression: "true" }) });
const selectors = shortList(selector, 32);

const json: Shape = {
  type: "any",
  sample: { a: 1 },
  rules: [rule("must be an object", isObject, [1], "a")],
};
const opaque = needing({ driver: "a", parameters: { a: 1 } }, { driver, parameters: json });

const DEVICE_CLASS: KindRules = {
  apiVersion,
  kind: "DeviceClass",
  shape: withSpec(
    subdomain,
    extended(
      object(
        {},
        {
          selectors,
          config: shortList(needing({ opaque: opaque.sample }, { opaque }), 32),
          extendedResourceName: text(
            "example.com/a",
            rule(
              "must be the name of an extended resource",
              (name) => name.includes("/") && !/^requests\.|kubernetes\.io\//.test(name) && isQualified(name),
              ...["cpu", "requests.example.com/a", "example.com/a b"],
            ),
          ),
        },
      ),
    ),
  ),
};

const toleration = object(
  { key: "a" },
  { key: qualifiedName, operator: withDefault(oneOf("Exists", "Equal"), "Equal"), value: labelValue, effect },
  rule("must have no value if any will do", ({ operator, value }) => operator !== "Exists" || !value, {
    operator: "Exists",
    value: "a",
  }),
);

function deviceRequest(sample: object, fields: Readonly<Record<string, Shape>>): Shape {
  return needing(
    { ...sample, deviceClassName: "a" },
    {
      ...fields,
      deviceClassName: subdomain,
      selectors: briefly(selectors, [{}]),
      allocationMode: withDefault(oneOf("All", "ExactCount"), "ExactCount"),
      count: withDefault(briefly(between(1), -1, 2), (one) => (one.allocationMode === "ExactCount" ? 1 : undefined)),
    },
    rule("must have no count if it asks for all", (one) => one.allocationMode !== "All" || !("count" in one), {
      allocationMode: "All",
      count: 1,
    }),
  );
}

const exactly = deviceRequest({}, { tolerations: list(toleration) });
const subrequest = deviceRequest(
  { name: "c" },
  { name: dnsLabel, tolerations: briefly(list(toleration), [{ key: "a b" }]) },
);
const request = object({ name: "a", exactly: exactly.sample }, { name: required(dnsLabel), exactly });
const alternatives = object(
  { name: "b", firstAvailable: [subrequest.sample] },
  { ...request.fields, exactly: briefly(exactly), firstAvailable: keyedList(subrequest, "name", 8) },
  exactlyOne("exactly", "firstAvailable"),
);
const REQUESTS = [request.sample, alternatives.sample];

/**
 * Returns the names by which other fields of a ResourceClaim may refer to its device requests: each request's name, and
 * `request/subrequest` for each of its `firstAvailable` alternatives.
 */
const namesOf = (requests: readonly Value[] = []): readonly string[] =>
  requests.flatMap(({ name, firstAvailable = [] }) => [
    name,
    ...firstAvailable.map((one: Value) => `${name}/${one.name}`),
  ]);

const references = list(text("a"), unique("a request", String, ["a", "a"]));
const REFERENCES = ["b", "b/c", "c", "a/c", "b/d", "b/c/d", "A"];
const constraint = object(
  { matchAttribute: "a.b/c" },
  { requests: references, matchAttribute: fullAttributeName, distinctAttribute: briefly(fullAttributeName) },
  rule(
    "must name an attribute",
    (one) => statedIn(one, ["matchAttribute", "distinctAttribute"]) > 0,
    ...["a.b/c", "c"].map((distinctAttribute) => ({ matchAttribute: null, distinctAttribute })),
  ),
);
const someOpaque = briefly(opaque, { driver: null });
const claimConfig = needing({ opaque: opaque.sample }, { requests: references, opaque: someOpaque });

const devices = object(
  { requests: REQUESTS },
  {
    requests: keyedList(alternatives, "name", 32),
    constraints: shortList(constraint, 32),
    config: shortList(claimConfig, 32),
  },
  rule(
    "must refer only to its own requests",
    ({ requests, constraints = [], config = [] }) =>
      [...constraints, ...config]
        .flatMap((one) => one.requests ?? [])
        .every((name) => namesOf(requests).includes(name)),
    ...REFERENCES.map((name) => ({ constraints: [{ ...constraint.sample, requests: [name] }] })),
    { config: [{ ...claimConfig.sample, requests: ["c"] }] },
    ...examplesOf(request).map((one) => ({ requests: [one] })),
  ),
);
const claimSpec = object({ devices: devices.sample }, { devices: extended(devices) });

const bindingConditions = list(qualifiedName, atMost(4), unique("a condition", String));
const BINDING_FIELDS = { bindingConditions, bindingFailureConditions: bindingConditions };
const binding = (good: readonly string[], bad: readonly string[]) => ({
  bindingConditions: good,
  bindingFailureConditions: bad,
});
const FIVE = [..."abcde"];
const bothConditions = rule(
  "must have conditions for both success and failure, which differ, or for neither",
  ({ bindingConditions: good = [], bindingFailureConditions: bad = [] }) =>
    good.length > 0 === bad.length > 0 && !good.some((one: string) => bad.includes(one)),
  ...[FIVE.slice(1), FIVE, ["a", "a"], ["a b"], ["z"]].flatMap((some) => [binding(some, ["z"]), binding(["z"], some)]),
);

const UID = "01234567-89ab-cdef-0123-456789abcdef";
const shareID = text(
  UID,
  rule(
    "must be a UUID in lower case",
    (id) => /^[\da-f]{8}(-[\da-f]{4}){3}-[\da-f]{12}$/.test(id),
    "a",
    UID.toUpperCase(),
  ),
);
const deviceId = { driver: "a", pool: "a", device: "a" };
const ID_FIELDS = { driver, pool: briefly(poolName, "A"), device: dnsLabel, shareID };
const idOf = (one: Value) => [one.driver, one.pool, one.device, one.shareID].join(" ");

const result = needing(
  { request: "a", ...deviceId },
  { ...ID_FIELDS, ...BINDING_FIELDS },
  { ...bothConditions, examples: [] },
);
const allocatedConfig = needing(
  { source: "FromClaim", opaque: opaque.sample },
  { source: oneOf("FromClaim", "FromClass"), requests: references, opaque: someOpaque },
);
const allocated = object(
  { results: [result.sample] },
  { results: shortList(result, 32), config: list(allocatedConfig, atMost(64)) },
);
const consumer = needing({ resource: "pods", name: "a", uid: "1" });
const interfaceAddress = text(
  "192.0.2.1/24",
  rule(
    "must be an address with a prefix length",
    (one) => /^[1-9][\d.]+\/([12]?\d|3[0-2])$/.test(one),
    "192.0.2.1",
    "192.0.2.1/33",
    "010.0.0.1/8",
    "::ffff:192.0.2.1/120",
  ),
);
const deviceStatus = needing(deviceId, {
  ...ID_FIELDS,
  data: json,
  networkData: object(
    {},
    {
      interfaceName: upTo(256),
      hardwareAddress: upTo(128),
      ips: list(
        interfaceAddress,
        atMost(16, (i) => `192.0.2.${i}/24`),
        unique("an address", String, ["192.0.2.1/24", "192.0.2.1/24"]),
      ),
    },
  ),
});

const claimStatus = object(
  { allocation: { devices: allocated.sample } },
  {
    allocation: object({ devices: allocated.sample }, { devices: allocated, nodeSelector: someNodes }),
    reservedFor: keyedList(consumer, "uid", 256),
    devices: list(deviceStatus, unique("a device", idOf, [deviceId, deviceId])),
  },
  rule("must be allocated to be reserved", (one) => "allocation" in one || sizeOf(one.reservedFor) === 0, {
    allocation: null,
    reservedFor: [consumer.sample],
  }),
  rule("must report only on allocated devices", ({ allocation, devices = [] }) =>
    devices.every((one: Value) => allocation?.devices?.results?.map(idOf).includes(idOf(one))),
  ),
);

const RESOURCE_CLAIM: KindRules = {
  apiVersion,
  kind: "ResourceClaim",
  shape: withSpec(subdomain, extended(claimSpec)),
  subject: {},
  changes: [immutable("spec", { devices: { requests: [request.sample] } })],
  statusChanges: [
    statusRule(claimStatus),
    rule(
      "must allocate only for its own requests",
      ({ spec, status }) => {
        const { results = [], config = [] } = status?.allocation?.devices ?? {};
        const used = [...results, ...config].flatMap((one) => one.request ?? one.requests ?? []);
        return used.every((name) => namesOf(spec.devices?.requests).includes(name));
      },
      ...["b/c", "c"].map((request) => ({
        status: { allocation: { devices: { results: [{ request, ...deviceId }] } } },
      })),
    ),
    rule(
      "must not change its allocation",
      ({ status }, { status: old }) =>
        !status?.allocation || !old?.allocation || same(status.allocation, old.allocation),
    ),
  ],
};

const CLAIM_TEMPLATE: KindRules = {
  apiVersion,
  kind: "ResourceClaimTemplate",
  shape: withSpec(
    subdomain,
    extended(
      object(
        { spec: claimSpec.sample },
        {
          metadata: extended(object({}, { labels: someLabels, annotations: briefly(annotations, { "a b": "c" }) })),
          spec: extended(briefly(claimSpec, { devices: { requests: [{ name: "a" }] } })),
        },
      ),
    ),
  ),
};

const NUMBER = "(0|[1-9]\\d*)";
const PRE_RELEASE = `(${NUMBER}|\\d*[a-z-][\\da-z-]*)`;
const VERSION = new RegExp(
  `^${NUMBER}(\\.${NUMBER}){2}(-${PRE_RELEASE}(\\.${PRE_RELEASE})*)?(\\+[\\da-z-]+(\\.[\\da-z-]+)*)?$`,
  "i",
);

const attribute = object(
  { int: 1 },
  {
    int: { ...count, rules: [] },
    bool: flag,
    string: briefly(upTo(64)),
    version: text(
      "1.0.0",
      rule("must be a semantic version", (one) => one.length <= 64 && VERSION.test(one)),
    ),
  },
  {
    ...exactlyOne("int", "bool", "string", "version"),
    examples: [
      { bool: false },
      ...[64, 65].map((length) => ({ string: long(length) })),
      ...[
        "1.0.0-a.1+b",
        "1.0",
        "01.0.0",
        "1.0.0-01",
        "1.0.0-a.01",
        "1.0.0-0.01a+01",
        `1.0.0-${long(58)}`,
        `1.0.0-${long(59)}`,
      ].map((version) => ({
        version,
      })),
    ].map((one) => ({ int: null, ...one })),
  },
);

/**
 * The description of a quantity in the request policy of a device's capacity. The simulated API server does not compare
 * these quantities with each other, so all test examples use the same value.
 */
const amount = { ...anything, sample: "1" };
const range = object({ min: "1" }, { min: required(amount) });
const requestPolicy = object(
  { default: "1" },
  { default: amount, validValues: list(amount), validRange: range },
  rule(
    "must have at most one limit, and a default with it",
    (one) => statedIn(one, ["validValues", "validRange"]) <= Number("default" in one),
    { validValues: ["1"], validRange: range.sample },
    ...eachOf({ validValues: ["1"], validRange: range.sample }).map((limit) => ({ ...limit, default: null })),
  ),
);
const capacity = object({ value: "1" }, { value: amount, requestPolicy: briefly(requestPolicy) });

const numbered = (length: number, value: object, prefix = "a") =>
  Object.fromEntries(Array.from({ length }, (_, i) => [`${prefix}${i}`, value]));
const counters = map(
  dnsLabel,
  briefly(capacity),
  rule(
    "must have 1 to 32 counters",
    (all) => sizeOf(all) >= 1 && sizeOf(all) <= 32,
    ...[0, 32, 33].map((length) => numbered(length, capacity.sample)),
  ),
);
const NODE_FIELDS = {
  nodeName: subdomain,
  nodeSelector: someNodes,
  allNodes: { ...flag, rules: [rule("must be true", Boolean, false)] },
};
const NODE_CHOICES = Object.keys(NODE_FIELDS);
const ON_NODES = eachOf({ nodeName: "a", nodeSelector: someNodes.sample, allNodes: true });
const taint = needing({ key: "a", effect: "None" }, { key: qualifiedName, value: labelValue, effect });

const device = needing(
  { name: "a" },
  {
    name: dnsLabel,
    attributes: map(attributeName, attribute),
    capacity: map(briefly(attributeName, "1"), capacity),
    allowMultipleAllocations: flag,
    taints: shortList(taint, 16),
    consumesCounters: keyedList(
      needing({ counterSet: "a", counters: counters.sample }, { counterSet: dnsLabel, counters }),
      "counterSet",
      2,
    ),
    ...Object.fromEntries(Object.entries(NODE_FIELDS).map(([name, field]) => [name, briefly(field)])),
    ...BINDING_FIELDS,
  },
  bothConditions,
  rule(
    "must have at most 32 attributes and capacities",
    (one) => sizeOf(one.attributes) + sizeOf(one.capacity) <= 32,
    ...[31, 32].map((length) => ({ attributes: numbered(length, attribute.sample), capacity: { b: capacity.sample } })),
  ),
  rule(
    "must allow several allocations to have a policy for them",
    (one) =>
      one.allowMultipleAllocations || Object.values<Value>(one.capacity ?? {}).every((some) => !some.requestPolicy),
    ...examplesOf(requestPolicy).map((requestPolicy) => ({
      allowMultipleAllocations: true,
      capacity: { a: { value: "1", requestPolicy } },
    })),
  ),
);

const pool = object(
  { name: "a", resourceSliceCount: 1 },
  { name: required(poolName), resourceSliceCount: required(between(1)), generation: extended(count) },
);
const perDevice = (more: object) => ({
  nodeName: null,
  perDeviceNodeSelection: true,
  devices: [{ name: "a", ...more }],
});
const manyDevices = (length: number, first: object) => ({
  devices: Array.from({ length }, (_, i) => ({ name: `a${i}`, ...(i === 0 && first) })),
});
const counterSet = needing({ name: "a", counters: counters.sample }, { name: dnsLabel, counters });

const sliceSpec = object(
  { driver: "a", pool: pool.sample, nodeName: "a" },
  {
    driver: required(driver),
    pool: required(pool),
    ...NODE_FIELDS,
    perDeviceNodeSelection: NODE_FIELDS.allNodes,
    devices: keyedList(device, "name", 128),
    sharedCounters: keyedList(counterSet, "name", 8),
  },
  {
    ...exactlyOne(...NODE_CHOICES, "perDeviceNodeSelection"),
    examples: ON_NODES.map((one) => ({ nodeName: null, ...one })),
  },
  rule("must select nodes by one term", ({ nodeSelector }) => (nodeSelector?.nodeSelectorTerms.length ?? 1) === 1, {
    nodeName: null,
    nodeSelector: { nodeSelectorTerms: [{}, {}] },
  }),
  rule(
    "must say where each device is if it leaves that to them, and only then",
    (spec) =>
      (spec.devices ?? []).every((one: Value) => statedIn(one, NODE_CHOICES) === (spec.perDeviceNodeSelection ? 1 : 0)),
    ...[{}, ...ON_NODES, { nodeName: "A" }, { allNodes: false }, { nodeName: "a", allNodes: true }].map(perDevice),
  ),
  rule("must not have both devices and counters", (spec) => statedIn(spec, ["devices", "sharedCounters"]) < 2, {
    devices: [device.sample],
    sharedCounters: [counterSet.sample],
  }),
  rule(
    "must have at most 64 devices if one has taints or consumes counters",
    ({ devices = [] }) =>
      devices.length <= 64 || devices.every((one: Value) => sizeOf(one.taints) + sizeOf(one.consumesCounters) === 0),
    ...[64, 65].map((length) => manyDevices(length, { taints: [taint.sample] })),
    ...[128, 129].map((length) => manyDevices(length, {})),
  ),
);

const RESOURCE_SLICE: KindRules = {
  apiVersion,
  kind: "ResourceSlice",
  shape: withSpec(subdomain, sliceSpec),
  subject: {},
  changes: [
    ...["driver", "pool.name", "nodeName"].map((path) => immutable(`spec.${path}`, "b")),
    rule("may change its devices", () => true, { spec: { pool: { generation: 1 }, devices: [device.sample] } }),
  ],
};

export const DEVICE_KINDS: readonly KindRules[] = [DEVICE_CLASS, RESOURCE_CLAIM, CLAIM_TEMPLATE, RESOURCE_SLICE];
