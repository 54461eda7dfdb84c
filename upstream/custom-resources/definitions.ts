/** Definitions with and without mistakes, as dry runs. */
import { DEFINITIONS, definition, FREE, INTEGER, list, object, type Probe, STRING, version } from "./probe.ts";

const MAP = (keys: readonly string[]) => ({ "x-kubernetes-list-type": "map", "x-kubernetes-list-map-keys": keys });
const SET = { "x-kubernetes-list-type": "set" };
const EITHER = { "x-kubernetes-int-or-string": true };
const EMBEDDED = { "x-kubernetes-embedded-resource": true };

/** Schemas of the field `spec`. */
const FIELDS: Readonly<Record<string, object>> = {
  "no type": {},
  "unknown type": { type: "text" },
  "type null": { type: "null" },
  "no items": { type: "array" },
  "items without type": list({}),
  "items as a list": list([STRING]),
  "items with an unknown keyword": list({ ...STRING, colour: "red", description: "", minLength: null }),
  "items with a mistyped keyword": list({ ...STRING, minLength: "3" }),
  "unique items": list(STRING, { uniqueItems: true }),
  "both kinds of fields": object({ a: STRING }, { additionalProperties: STRING }),
  "no further fields": object({ a: STRING }, { additionalProperties: false }),
  "any further fields": object({ a: STRING }, { additionalProperties: true }),
  "further fields as a number": { type: "object", additionalProperties: 3 },
  reference: { $ref: "#/a" },
  id: { ...STRING, id: "a" },
  $schema: { ...STRING, $schema: "a" },
  "pattern properties": { type: "object", patternProperties: { a: STRING } },
  dependencies: { type: "object", dependencies: { a: ["b"] } },
  "preserving false": { type: "object", "x-kubernetes-preserve-unknown-fields": false },
  lookahead: { ...STRING, pattern: "^(?=a)" },
  backreference: { ...STRING, pattern: "(a)\\1" },
  "open bracket": { ...STRING, pattern: "[a" },
  "large repeat": { ...STRING, pattern: "a{1001}" },
  "Go's pattern": { ...STRING, pattern: "(?i)^[[:alpha:]]\\_\\pL(?P<n>a)\\z" },
  "unknown formats": object({
    a: { ...STRING, format: "url" },
    b: { ...INTEGER, format: "uint8" },
    c: { ...EITHER, format: "int-or-string" },
  }),
  "int or string": { ...EITHER, anyOf: [INTEGER, STRING] },
  "int or string in allOf": { ...EITHER, allOf: [{ anyOf: [INTEGER, STRING] }, { minLength: 1 }] },
  "string or int": { ...EITHER, anyOf: [STRING, INTEGER] },
  "int or string, preserving": { ...EITHER, ...EMBEDDED, "x-kubernetes-preserve-unknown-fields": true },
  "structure in a restriction": object(
    { a: STRING },
    {
      oneOf: [{ description: "d", nullable: true, default: {}, properties: { a: STRING, metadata: {} } }],
      not: { additionalProperties: true, ...SET },
    },
  ),
  "embedded without fields": { type: "object", ...EMBEDDED },
  "embedded string": { ...STRING, ...EMBEDDED },
  "embedded with mistyped meta": object({ kind: INTEGER, metadata: STRING }, EMBEDDED),
  "embedded with a default label": object(
    { metadata: object({ labels: { type: "object", additionalProperties: STRING, default: { "a b": "c" } } }) },
    EMBEDDED,
  ),
  "embedded with a default": { ...FREE, ...EMBEDDED, default: { kind: "A" } },
  "map type of a string": { ...STRING, "x-kubernetes-map-type": "whole" },
  "list type of a string": { ...STRING, "x-kubernetes-list-type": "bag" },
  "set of objects": list(object({ a: STRING }), SET),
  "set of sets": list(list(STRING, SET), SET),
  "set with nulls": list({ ...STRING, nullable: true }, SET),
  "keys without a map": list(object({ a: STRING }), { "x-kubernetes-list-map-keys": ["a"] }),
  "map without keys": list(object({ a: STRING }), MAP([])),
  "map of strings": list(STRING, MAP(["a"])),
  "bad keys": list(
    object({ a: { ...STRING, nullable: true }, b: FREE }, { required: ["b"] }),
    MAP(["a", "b", "c", "b"]),
  ),
  "mistyped default": { ...INTEGER, default: "one" },
  "default out of bounds": object({ a: { ...INTEGER, minimum: 2 } }, { default: { a: 1 } }),
  "default with an unknown field": object({ a: STRING }, { default: { b: 1 } }),
  "default without a required field": object({ a: { ...STRING, default: "a" } }, { required: ["a"], default: {} }),
  "default against a pattern": list({ ...STRING, pattern: "^a", default: "b" }),
  "default against a rule": { ...INTEGER, default: 1, "x-kubernetes-validations": [{ rule: "self > 1" }] },
};

const ROOTS: Readonly<Record<string, object>> = {
  "no type": { properties: { a: STRING } },
  string: STRING,
  nullable: { ...FREE, nullable: true },
  map: { type: "object", additionalProperties: STRING },
  "restricted name": object({ metadata: object({ name: { ...STRING, maxLength: 5 } }) }),
  "restricted labels": object({ metadata: object({ labels: FREE }) }),
  "described metadata": object({ metadata: { type: "object", description: "d" } }),
  "default name": object({
    metadata: object({ name: { ...STRING, default: "a" } }),
    kind: { ...STRING, default: "A" },
  }),
  "incomplete structure": object(
    { a: list(STRING) },
    { anyOf: [{ properties: { b: {}, a: { items: { items: {} } } } }] },
  ),
};

const V1 = version("v1", FREE);
const SELECTABLE = object({
  metadata: object({ name: STRING }),
  spec: object({ a: STRING, n: { type: "number" }, m: { type: "object", additionalProperties: STRING } }),
});
const selecting = (...paths: string[]) => ({ selectableFields: paths.map((jsonPath) => ({ jsonPath })) });
const webhook = (clientConfig: object, conversionReviewVersions = ["v1"]) => ({
  conversion: { strategy: "Webhook", webhook: { clientConfig, conversionReviewVersions } },
});
const approved = (text: string) => ({ annotations: { "api-approved.kubernetes.io": text } });

/** The versions, further fields of the spec, and further metadata. */
const OTHERS: Readonly<Record<string, readonly [readonly object[], object?, object?]>> = {
  "other name": [[V1], {}, { name: "other.example.com" }],
  "group without a dot": [[V1], { group: "example" }],
  "unknown scope": [[V1], { scope: "Zone" }],
  "bad names": [[V1], { names: { singular: "A", listKind: "Trial", shortNames: ["1"], categories: ["a.b"] } }],
  "bad kind": [[V1], { names: { kind: "A_b" } }],
  "bad version": [[version("V1", FREE, { storage: true })]],
  "no schema": [[{ name: "v1", served: true, storage: true }]],
  "one bad schema of two": [[V1, version("v2", object({ a: {} }))]],
  "status of a string": [[version("v1", STRING, { subresources: { status: {} } })]],
  "preserving unknown fields": [[V1], { preserveUnknownFields: true }],
  "warning of a current version": [[version("v1", FREE, { deprecationWarning: "old" })]],
  "warning with a line break": [[version("v1", FREE, { deprecated: true, deprecationWarning: "a\nb" })]],
  "bad scale": [
    [
      version("v1", FREE, {
        subresources: { scale: { specReplicasPath: "spec.n", statusReplicasPath: ".spec.n", labelSelectorPath: ".a" } },
      }),
    ],
  ],
  "bad columns": [
    [version("v1", FREE, { additionalPrinterColumns: [{ name: "", type: "list", format: "x", jsonPath: "a" }] })],
  ],
  "bad selectable fields": [
    [
      version(
        "v1",
        SELECTABLE,
        selecting(".spec.a", ".spec.a", ".spec.b", ".spec.n", "spec", ".spec['a']", ".metadata.name", ".spec.", ""),
      ),
    ],
  ],
  "nine selectable fields": [
    [version("v1", SELECTABLE, selecting(...[..."abcdefghi"].map((key) => `.spec.m.${key}`)))],
  ],
  "selectable in one of two like versions": [
    [version("v1", SELECTABLE, selecting(".spec.a")), version("v2", SELECTABLE)],
  ],
  "selectable alike in unlike versions": [
    [
      version("v1", SELECTABLE, selecting(".spec.a")),
      version("v2", { ...SELECTABLE, description: "d" }, selecting(".spec.a")),
    ],
  ],
  "unknown conversion": [[V1], { conversion: { strategy: "Magic" } }],
  "conversion without a webhook": [[V1], { conversion: { strategy: "Webhook" } }],
  "webhook without conversion": [
    [V1],
    { conversion: { ...webhook({ url: "https://localhost" }).conversion, strategy: "None" } },
  ],
  "bad URL": [[V1], webhook({ url: "http://me@localhost/a?b#c" }, ["v2", "v2", "V"])],
  "unreadable URL": [[V1], webhook({ url: "https://localhost:port" })],
  "bad service": [[V1], webhook({ service: { name: "a", namespace: "b", path: "a//B", port: 0 } })],
  service: [[V1], webhook({ service: { name: "a", namespace: "b" } })],
  "no approval": [[V1], { group: "trial.k8s.io" }],
  "bad approval": [[V1], { group: "kubernetes.io" }, approved("yes")],
  "group like a protected one": [[V1], { group: "trial.x-k8s.io" }],
};

function dryRun(name: string, body: object): Probe {
  return { name, method: "POST", path: `${DEFINITIONS}?dryRun=All`, body, part: ({ spec }) => spec };
}

export const DEFINITION_PROBES: readonly Probe[] = [
  ...Object.entries(FIELDS).map(([name, spec]) =>
    dryRun(`field: ${name}`, definition("Trial", [version("v1", object({ spec }))])),
  ),
  ...Object.entries(ROOTS).map(([name, root]) => dryRun(`root: ${name}`, definition("Trial", [version("v1", root)]))),
  ...Object.entries(OTHERS).map(([name, parts]) => dryRun(`definition: ${name}`, definition("Trial", ...parts))),
];
