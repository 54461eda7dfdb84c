/**
 * The validation rules for small core kinds (kubernetes pkg/apis/core/validation, pkg/apis/coordination/validation).
 */

import { NAMESPACE_NAME_LABEL } from "../../../models/machinery/well-known.ts";
import { same } from "../../cluster/objects.ts";
import { merged } from "./evaluate.ts";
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
  labelValue,
  long,
  manifest,
  metadata,
  qualifiedName,
  quantity,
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

/**
 * The validation rules for ConfigMaps, with the values that runs send to test them. These examples also cover what
 * applies to all kinds: metadata, names and fields of the wrong type.
 */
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

/** The keys that each type of Secret requires: at least one key from each inner list. */
const KEYS: Readonly<Record<string, readonly (readonly string[])[]>> = {
  "kubernetes.io/tls": [["tls.crt"], ["tls.key"]],
  "kubernetes.io/basic-auth": [["username", "password"]],
  "kubernetes.io/ssh-auth": [["ssh-privatekey"]],
  "kubernetes.io/dockercfg": [[".dockercfg"]],
  "kubernetes.io/dockerconfigjson": [[".dockerconfigjson"]],
};

const TOKEN = "kubernetes.io/service-account-token";
const ACCOUNT = "kubernetes.io/service-account.name";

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
        ...Object.keys(KEYS).map((type) => ({ type })),
        { type: "kubernetes.io/tls", stringData: { "tls.key": "a" } },
      ),
      rule(
        "must have a JSON object as its Docker configuration",
        ({ type, data }) =>
          !type.startsWith("kubernetes.io/docker") ||
          KEYS[type] === undefined ||
          /^\s*\{.*\}\s*$/s.test(atob(data[KEYS[type][0]![0]!])),
        ...["dockercfg", "dockerconfigjson"].flatMap((name) =>
          ["{}", "[]", "a"].map((value) => ({ type: `kubernetes.io/${name}`, stringData: { [`.${name}`]: value } })),
        ),
      ),
      rule(
        "must not have an empty SSH key",
        ({ type, data }) => type !== "kubernetes.io/ssh-auth" || data["ssh-privatekey"] !== "",
        ...["", "a"].map((key) => ({ type: "kubernetes.io/ssh-auth", stringData: { "ssh-privatekey": key } })),
      ),
      rule(
        "must name the account of its token",
        ({ type, metadata }) => type !== TOKEN || Boolean(metadata.annotations?.[ACCOUNT]),
        { type: TOKEN },
        { type: TOKEN, metadata: { annotations: { [ACCOUNT]: "a" } } },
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

/** Returns the rule that a spec field cannot change once it is set. */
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
