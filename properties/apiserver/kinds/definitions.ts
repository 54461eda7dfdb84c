/** The validation rules for CustomResourceDefinitions (apiextensions-apiserver pkg/apis/apiextensions/validation). */

import {
  briefly,
  type KindRules,
  list,
  object,
  required,
  rule,
  type Shape,
  type Value,
  withDefault,
  withRules,
} from "./shape.ts";
import { rootSchema } from "./structural.ts";
import {
  anything,
  atMost,
  between,
  eachOf,
  flag,
  isDnsLabel,
  isSubdomain,
  long,
  manifest,
  needing,
  oneOf,
  sizeOf,
  statedIn,
  subdomain,
  text,
  unique,
} from "./values.ts";

const version = { name: "v1", served: true, storage: true, schema: { openAPIV3Schema: rootSchema.sample } };
export const isWord = (name: string) => isDnsLabel(name) && /^[a-z]/.test(name);
export const lowerWord: Shape = text(
  "other",
  rule("must be a DNS label that begins with a letter", isWord, "a.b", "1a", "A"),
);
const word = text(
  "Other",
  rule("must be such a label in lower case", (name) => isWord(name.toLowerCase()), "a.b"),
);
const names = { plural: "things", kind: "Thing" };
const definition = { group: "example.com", scope: "Namespaced", names, versions: [version] };
const DEFINED = "things.example.com";

const pathUnder = (...prefixes: readonly string[]) =>
  text(
    `${prefixes[0]}a`,
    rule(
      `must begin with ${prefixes.join(" or ")}`,
      (path) => prefixes.some((prefix) => path.startsWith(prefix)),
      "spec.a",
      ".spec.b",
      ".status.b",
      ".a",
    ),
  );

const column = needing(
  { name: "A", type: "string", jsonPath: ".a" },
  {
    type: oneOf("string", "integer", "number", "boolean", "date"),
    format: oneOf("int32", "int64", "float", "double", "byte", "date", "date-time", "password"),
    jsonPath: briefly(pathUnder("."), "a"),
  },
);

const scale = needing(
  { specReplicasPath: ".spec.a", statusReplicasPath: ".status.a" },
  {
    specReplicasPath: pathUnder(".spec."),
    statusReplicasPath: pathUnder(".status."),
    labelSelectorPath: pathUnder(".spec.", ".status."),
  },
);

const SCALARS = ["string", "integer", "boolean"];
const LETTERS = [..."abcdefghi"];
const selecting = (...paths: readonly string[]) => ({
  schema: {
    openAPIV3Schema: {
      properties: Object.fromEntries([
        ...LETTERS.map((name, i) => [name, { type: SCALARS[i % 3] }]),
        ["n", { type: "number" }],
        ["metadata", { type: "object", properties: { name: { type: "string" } } }],
      ]),
    },
  },
  selectableFields: paths.map((jsonPath) => ({ jsonPath })),
});

function isSelectable(root: Value, path: string): boolean {
  const [first, ...steps] = path.split(".");
  const found = steps.reduce((schema, step) => schema?.properties?.[step] ?? schema?.additionalProperties, root);
  return first === "" && steps[0] !== "metadata" && SCALARS.includes(found?.type);
}

const versionShape = object(
  version,
  {
    name: required(briefly({ ...lowerWord, sample: "v1" }, "1", "v1.1")),
    served: anything,
    storage: anything,
    deprecated: flag,
    deprecationWarning: text("a"),
    schema: required(object(version.schema, { openAPIV3Schema: required(rootSchema) })),
    additionalPrinterColumns: list(column),
    subresources: object({}, { status: object({}, {}), scale }),
    selectableFields: briefly(
      list(
        needing({ jsonPath: ".a" }),
        unique("a path", ({ jsonPath }) => jsonPath),
        atMost(8),
      ),
    ),
  },
  rule(
    "must be deprecated to have a warning, of 1 to 256 printable characters",
    ({ deprecated, deprecationWarning: warning }) =>
      warning === undefined || (deprecated && /^\P{C}{1,256}$/u.test(warning)),
    ...["", "a\nb", long(256), long(257)].map((deprecationWarning) => ({ deprecated: true, deprecationWarning })),
  ),
  rule(
    "must select only texts, integers and flags outside its metadata",
    ({ schema, selectableFields = [] }) =>
      selectableFields.every(({ jsonPath }: Value) => isSelectable(schema.openAPIV3Schema, jsonPath)),
    ...["a", ".n", ".z", ".a.b", ".metadata.name", ""].map((path) => selecting(path)),
    selecting(".a", ".a"),
    ...[8, 9].map((length) => selecting(...LETTERS.slice(0, length).map((name) => `.${name}`))),
  ),
  rule(
    "must not constrain its root as a whole if it has a status",
    ({ schema, subresources }) =>
      !subresources?.status ||
      statedIn(schema.openAPIV3Schema, [
        "allOf",
        "anyOf",
        "oneOf",
        "not",
        "enum",
        "default",
        "minProperties",
        "maxProperties",
      ]) === 0,
    ...eachOf({ required: ["a"], description: "a", minProperties: 1, not: { required: ["a"] } }).map(
      (openAPIV3Schema) => ({ subresources: { status: {} }, schema: { openAPIV3Schema } }),
    ),
  ),
);

const url = "https://a.example/b";
const service = needing(
  { namespace: "a", name: "a" },
  {
    port: withDefault(between(1, 65_535), 443),
    path: text(
      "/a/b/",
      rule(
        "must be a path of DNS subdomains",
        (path) =>
          path === "/" || (path.startsWith("/") && path.slice(1).replace(/\/$/, "").split("/").every(isSubdomain)),
        "/",
        "a",
        "/a//b",
        "/A",
      ),
    ),
  },
);
export const clientConfig: Shape = object(
  { service: service.sample },
  {
    service,
    url: text(
      url,
      rule("must be https, without user, query or fragment", (one) => /^https:\/\/[^/@?#]+(\/[^?#]*)?$/.test(one)),
    ),
  },
  rule(
    "must have either a URL or a service",
    (one) => statedIn(one, ["url", "service"]) === 1,
    ...[url, "http://a.example", "https:///b", "https://u@a.example", `${url}?c`, `${url}#c`].map((url) => ({
      service: null,
      url,
    })),
  ),
);
export const reviewVersions: Shape = briefly(
  list(
    lowerWord,
    unique("a version", String),
    rule("must have a known version", (all) => all.includes("v1") || all.includes("v1beta1")),
  ),
  ["v1beta1"],
  ["v2", "v1"],
  ["v1", "v1"],
  ["v1", "V"],
);
const webhook = needing(
  { clientConfig: clientConfig.sample, conversionReviewVersions: ["v1"] },
  {
    clientConfig,
    conversionReviewVersions: reviewVersions,
  },
);
const conversion = object(
  { strategy: "Webhook", webhook: webhook.sample },
  { strategy: required(oneOf("Webhook", "None")), webhook },
  rule(
    "must have a webhook if that is its strategy, and only then",
    (one) => (one.strategy === "Webhook") === (one.webhook !== undefined),
    ...["None", "Other"].map((strategy) => ({ strategy, webhook: null })),
  ),
);

const APPROVAL = "api-approved.kubernetes.io";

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
  conversion: withDefault(conversion, { strategy: "None" }),
  preserveUnknownFields: withRules(
    flag,
    rule("must be false", (value) => !value),
  ),
  names: required(
    object(
      names,
      {
        plural: required(briefly({ ...lowerWord, sample: "things" })),
        kind: required(word),
        singular: withDefault(lowerWord, ({ kind }) => kind?.toLowerCase()),
        listKind: withDefault(word, ({ kind }) => kind && `${kind}List`),
        shortNames: list(briefly(lowerWord, "A")),
        categories: list(briefly(lowerWord, "A")),
      },
      rule("must have another kind for lists", ({ kind, listKind }) => kind !== listKind, { listKind: names.kind }),
    ),
  ),
  versions: required(
    list(
      versionShape,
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
    rule(
      "must state its approval in a group of Kubernetes",
      ({ metadata, spec }) =>
        !/(^|\.)(k8s|kubernetes)\.io$/.test(spec.group) ||
        /^(unapproved|\w+:\/\/[^/])/.test(metadata.annotations?.[APPROVAL] ?? ""),
      ...["k8s.io", "a.kubernetes.io", "ak8s.io"].map((group) => ({
        metadata: { name: `things.${group}` },
        spec: { group },
      })),
      ...[url, "unapproved", "a"].map((value) => ({
        metadata: { name: "things.a.k8s.io", annotations: { [APPROVAL]: value } },
        spec: { group: "a.k8s.io" },
      })),
    ),
  ),
};
