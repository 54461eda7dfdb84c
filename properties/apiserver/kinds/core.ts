/** Small kinds (kubernetes pkg/apis/core/validation, pkg/apis/coordination/validation, apiextensions-apiserver validation). */
import { NAMESPACE_NAME_LABEL } from "../../../models/machinery/well-known.ts";
import { same } from "../../cluster/objects.ts";
import { merged } from "./judge.ts";
import { effect } from "./scheduling.ts";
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
} from "./shape.ts";
import {
  anything,
  between,
  block,
  configKey,
  count,
  dnsLabel,
  finalizer,
  flag,
  immutable,
  isDnsLabel,
  isSubdomain,
  labelValue,
  long,
  manifest,
  metadata,
  oneOf,
  qualifiedName,
  quantity,
  sizeOf,
  subdomain,
  text,
  unique,
  withSpec,
} from "./values.ts";

const bytes = text(
  "YQ==",
  rule("must be base64", (value) => /^([A-Za-z\d+/]{4})*([A-Za-z\d+/]{2}[A-Za-z\d+/=]=)?$/.test(value), "a"),
);

function frozen(...names: readonly string[]) {
  return rule(
    "must not change once it is immutable",
    (object, old) =>
      !old.immutable || (object.immutable === true && names.every((name) => same(object[name] ?? {}, old[name] ?? {}))),
    { immutable: false },
    { metadata: { labels: { a: "b" } } },
    { metadata: { labels: { "a b": "c" } } },
    { metadata: { annotations: { "a b": "c" } } },
    { metadata: { finalizers: ["hold"] } },
    ...names.map((name) => ({ [name]: { other: bytes.sample } })),
  );
}

/** This kind has the examples of all metadata, of names, and of wrong types. */
export const CONFIG_MAP: KindRules = {
  apiVersion: "v1",
  kind: "ConfigMap",
  shape: manifest(
    subdomain,
    {},
    {
      metadata: required(metadata(briefly(subdomain, "A", "a..b", "a-", long(253), long(254)))),
      data: map(briefly(configKey, "a/b", ".", "..", "..a", ".a", long(253), long(254)), text("a")),
      binaryData: map(configKey, bytes),
      immutable: flag,
    },
    rule(
      "must not have a key twice",
      ({ data = {}, binaryData = {} }) => Object.keys(data).every((key) => !(key in binaryData)),
      ...["a", "b"].map((key) => ({ data: { a: "b" }, binaryData: { [key]: bytes.sample } })),
      ...[{ data: "a" }, { data: ["a"] }, { data: { a: 1 } }, { immutable: "true" }],
      ...[{ finalizers: "a" }, { finalizers: [1] }, { finalizers: [null] }, { ownerReferences: ["a"] }].map((one) => ({
        metadata: one,
      })),
      ...[long(63), long(64), "/a", "a/", "a/b/c", "A/b"].map((key) => ({ metadata: { labels: { [key]: "a" } } })),
      ...[long(63), long(64), "-a"].map((value) => ({ metadata: { labels: { a: value } } })),
    ),
  ),
  subject: { immutable: true, data: { a: "b" } },
  changes: [frozen("data", "binaryData")],
};

/** By type: the keys of which a Secret needs at least one of each list. */
const KEYS: Readonly<Record<string, readonly (readonly string[])[]>> = {
  "kubernetes.io/tls": [["tls.crt"], ["tls.key"]],
  "kubernetes.io/basic-auth": [["username", "password"]],
  "kubernetes.io/ssh-auth": [["ssh-privatekey"]],
  "kubernetes.io/dockercfg": [[".dockercfg"]],
  "kubernetes.io/dockerconfigjson": [[".dockerconfigjson"]],
};

function withStringData({ stringData, ...secret }: Value): Value {
  const encode = (value: Value) => btoa(String.fromCharCode(...new TextEncoder().encode(value)));
  const data = Object.fromEntries(Object.entries(stringData ?? {}).map(([key, value]) => [key, encode(value)]));
  return stringData === undefined ? secret : merged(secret, { data });
}

export const SECRET: KindRules = {
  apiVersion: "v1",
  kind: "Secret",
  shape: prepared(
    manifest(
      subdomain,
      {},
      {
        type: withDefault(text("example.com/a"), "Opaque"),
        data: map(configKey, bytes),
        stringData: map(configKey, text("ä")),
        immutable: flag,
      },
      rule(
        "must have the keys of its type",
        ({ type, data = {} }) => (KEYS[type] ?? []).every((keys) => keys.some((key) => key in data)),
        ...[["tls.crt"], ["tls.crt", "tls.key"]].map((keys) => ({
          type: "kubernetes.io/tls",
          stringData: Object.fromEntries(keys.map((key) => [key, "a"])),
        })),
        ...["username", "password", "a"].map((key) => ({
          type: "kubernetes.io/basic-auth",
          stringData: { [key]: "a" },
        })),
        { data: { a: bytes.sample, b: bytes.sample }, stringData: { a: "b" } },
      ),
    ),
    withStringData,
  ),
  subject: { immutable: true },
  changes: [immutable("type", "example.com/other"), frozen("data")],
};

export const NAMESPACE: KindRules = {
  apiVersion: "v1",
  kind: "Namespace",
  shape: prepared(manifest(dnsLabel, {}, { spec: object({}, { finalizers: list(finalizer) }) }), (namespace) => {
    const { metadata, spec: { finalizers = [] } = {} } = namespace;
    const spec = { finalizers: finalizers.includes("kubernetes") ? finalizers : [...finalizers, "kubernetes"] };
    return merged(namespace, { metadata: { labels: { [NAMESPACE_NAME_LABEL]: metadata.name } }, spec });
  }),
  prepareUpdate: (namespace, { spec }) => ({ ...namespace, spec }),
};

const taint = { key: "a", effect: "NoSchedule" };
const amounts = map(text("cpu"), briefly(quantity, "-1"));

/** A field that can be set once. */
function setOnce(name: string, value: string) {
  return rule(`must keep its ${name}`, ({ spec }, old) => !old.spec?.[name] || spec?.[name] === old.spec[name], {
    spec: { [name]: value },
  });
}

export const NODE: KindRules = {
  apiVersion: "v1",
  kind: "Node",
  shape: manifest(
    subdomain,
    { spec: {} },
    {
      spec: withDefault(
        object(
          {},
          {
            // Admission taints a new node as not ready.
            taints: extended(
              list(
                object(taint, { key: required(qualifiedName), value: labelValue, effect: required(effect) }),
                unique(
                  "a key with an effect",
                  (one) => `${one.key} ${one.effect}`,
                  [taint, taint],
                  [taint, { ...taint, effect: "NoExecute" }],
                ),
              ),
            ),
            providerID: anything,
            podCIDR: block,
            podCIDRs: list(
              briefly(block, "192.0.2.0"),
              unique(
                "a family",
                (one) => one.includes(":"),
                ...["10.0.0.0/8", "2001:db8::/64"].map((other) => [block.sample, other]),
              ),
            ),
          },
        ),
        {},
      ),
      status: extended(
        object({}, { capacity: amounts, allocatable: withDefault(amounts, ({ capacity }) => capacity) }),
      ),
    },
  ),
  changes: [setOnce("podCIDR", block.sample), setOnce("providerID", "other")],
};

export const LEASE: KindRules = {
  apiVersion: "coordination.k8s.io/v1",
  kind: "Lease",
  shape: withSpec(
    subdomain,
    extended(
      object(
        {},
        { holderIdentity: { ...anything, sample: "a" }, leaseDurationSeconds: between(1), leaseTransitions: count },
        rule("may be released", () => true, { holderIdentity: "" }),
      ),
    ),
  ),
};

/** Whether a schema says the type of everything in it. */
function isStructural(schema: Value): boolean {
  const { type, items, properties = {}, additionalProperties: others } = schema;
  const isFree = schema["x-kubernetes-int-or-string"] || schema["x-kubernetes-preserve-unknown-fields"];
  const parts = [items, others, ...Object.values(properties)].filter((part) => typeof part === "object");
  return Boolean(type || isFree) && (type !== "array" || items !== undefined) && parts.every(isStructural);
}

const field = (a: object) => ({ type: "object", properties: { a } });

const rootSchema: Shape = {
  type: "any",
  sample: { type: "object" },
  rules: [
    rule(
      "must be the structural schema of an object",
      (schema) => (schema.type ?? "object") === "object" && isStructural(schema),
      ...[
        {},
        { type: "string" },
        { "x-kubernetes-preserve-unknown-fields": true },
        { type: "object", properties: { metadata: {} } },
      ],
      ...[
        {},
        { "x-kubernetes-int-or-string": true },
        { type: "array" },
        { type: "array", items: {} },
        { type: "array", items: { type: "string" } },
      ].map(field),
      field({ type: "object", additionalProperties: {} }),
    ),
  ],
};

const version = { name: "v1", served: true, storage: true, schema: { openAPIV3Schema: rootSchema.sample } };
const isWord = (name: string) => isDnsLabel(name) && /^[a-z]/.test(name);
const lowerWord = text("other", rule("must be a DNS label that begins with a letter", isWord, "a.b", "1a", "A"));
const word = text(
  "Other",
  rule("must be such a label in lower case", (name) => isWord(name.toLowerCase()), "a.b"),
);
const names = { plural: "things", kind: "Thing" };
const definition = { group: "example.com", scope: "Namespaced", names, versions: [version] };
const DEFINED = "things.example.com";

const definitionSpec = object(definition, {
  group: required(
    briefly(
      text(
        "example.com",
        rule("must be a domain", (group) => group.includes(".") && isSubdomain(group)),
      ),
    ),
  ),
  scope: required(oneOf("Namespaced", "Cluster")),
  conversion: withDefault(anything, { strategy: "None" }),
  names: required(
    object(names, {
      plural: required(briefly({ ...lowerWord, sample: "things" })),
      kind: required(word),
      singular: withDefault(lowerWord, ({ kind }) => kind?.toLowerCase()),
      listKind: withDefault(word, ({ kind }) => kind && `${kind}List`),
    }),
  ),
  versions: required(
    list(
      object(version, {
        name: required(briefly({ ...lowerWord, sample: "v1" })),
        served: anything,
        storage: anything,
        schema: required(object(version.schema, { openAPIV3Schema: required(rootSchema) })),
      }),
      unique("a name", ({ name }) => name, [version, { ...version, storage: false }]),
      rule(
        "must have one that is stored",
        (all) => sizeOf(all.filter(({ storage }: Value) => storage)) === 1,
        ...[true, false].map((storage) => [version, { ...version, name: "v2", storage }]),
      ),
    ),
  ),
});

export const DEFINITION: KindRules = {
  apiVersion: "apiextensions.k8s.io/v1",
  kind: "CustomResourceDefinition",
  shape: manifest(
    briefly(subdomain),
    { metadata: { name: DEFINED }, spec: definition },
    { spec: required(definitionSpec) },
    rule(
      "must be named by its plural and group",
      ({ metadata, spec }) => metadata.name === `${spec.names.plural}.${spec.group}`,
      { metadata: { name: "things.example" }, spec: { group: "example" } },
    ),
  ),
};
