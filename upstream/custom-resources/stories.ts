/** Requests that depend on one another: versions, conversion, changes of a definition, and its deletion. */
import {
  DEFINITIONS,
  definition,
  FREE,
  INTEGER,
  type Loose,
  list,
  object,
  type Probe,
  STRING,
  version,
} from "./probe.ts";

type Step = readonly [name: string, method: string, path: string, body?: unknown, part?: Probe["part"]];

function story(title: string, steps: readonly Step[]): readonly Probe[] {
  return steps.map(([name, method, path, body, part]) => {
    const settles = (path.startsWith(DEFINITIONS) && method !== "GET") || name.startsWith("release");
    // Controllers of a real server write the status of a definition a moment after the answer.
    const shown =
      part ?? (path.startsWith(DEFINITIONS) ? (answer: Loose) => (method === "GET" ? answer.status : null) : undefined);
    return { name: `${title}: ${name}`, method, path, body, settles, ...(shown === undefined ? {} : { part: shown }) };
  });
}

/** The paths and objects of a kind in the namespace `default`. */
function kindOf(kind: string) {
  const plural = `${kind.toLowerCase()}s`;
  return {
    crd: `${DEFINITIONS}/${plural}.example.com`,
    at: (name: string, rest = "") => `/apis/example.com/${name}/namespaces/default/${plural}${rest}`,
    one: (name: string, own: string, fields: object = {}, metadata: object = {}) => ({
      apiVersion: `example.com/${name}`,
      kind,
      metadata: { name: own, ...metadata },
      ...fields,
    }),
  };
}

const withSpec = (fields: object) =>
  object({ spec: object(fields), status: object({ n: { ...INTEGER, minimum: 0 }, s: STRING }) });
const replace = (path: string, value: unknown) => [{ op: "add", path, value }];
const names = ({ items }: Loose) => items.map(({ metadata }: Loose) => metadata.name);
const selectable = (jsonPath: string) => ({ selectableFields: [{ jsonPath }] });
const scale = (path: string) => ({ status: {}, scale: { specReplicasPath: path, statusReplicasPath: ".status.n" } });

function scope(): readonly Probe[] {
  const { one, at } = kindOf("Zone");
  const zones = "/apis/example.com/v1/zones";
  return story("scope", [
    ["define", "POST", DEFINITIONS, definition("Zone", [version("v1", FREE)], { scope: "Cluster" })],
    ["empty namespace", "POST", zones, one("v1", "a", {}, { namespace: "" })],
    [
      "a namespace",
      "POST",
      zones,
      one("v1", "b", { status: 1 }, { namespace: "default", finalizers: ["mine"], colour: 1 }),
    ],
    ["get", "GET", `${zones}/b`],
    ["status counts as spec", "merge", `${zones}/b`, { status: 2, metadata: { namespace: "default" } }],
    ["apply", "apply", `${zones}/c?fieldManager=a`, one("v1", "c", {}, { namespace: "default" })],
    ["in a namespace", "GET", at("v1")],
    ["by namespace", "GET", `${zones}?fieldSelector=metadata.namespace%3Da`],
    ["no status", "GET", `${zones}/b/status`],
    ["another kind", "merge", `${zones}/b`, { kind: "Other" }],
    ["change the scope", "merge", kindOf("Zone").crd, { spec: { scope: "Namespaced", names: { kind: "Area" } } }],
  ]);
}

function versions(): readonly Probe[] {
  const { one, at, crd } = kindOf("Shirt");
  const colour = { ...STRING, default: "red" };
  const all = [
    version("v1", withSpec({ colour, n: INTEGER, old: STRING }), {
      subresources: scale(".spec.n"),
      ...selectable(".spec.colour"),
    }),
    version(
      "v2",
      withSpec({ colour: { ...STRING, maxLength: 4 }, n: INTEGER, fresh: { ...STRING, default: "f" } }),
      selectable(".spec.n"),
    ),
    version("v1beta1", FREE, { deprecated: true }),
    version("v1alpha1", FREE, { deprecated: true, deprecationWarning: "too old" }),
    version("v3", FREE, { served: false }),
  ];
  return story("versions", [
    ["define", "POST", DEFINITIONS, definition("Shirt", all)],
    ["create v1", "POST", at("v1"), one("v1", "a", { spec: { old: "o", n: 1 } })],
    ["create v2", "POST", at("v2"), one("v2", "b", { spec: { n: 2 }, status: { n: 1 } })],
    ["schema of v2", "POST", at("v2"), one("v2", "c", { spec: { colour: "green" } })],
    ["other version in the body", "POST", at("v2"), one("v1", "c")],
    ["no namespace", "GET", "/apis/example.com/v1/shirts/a"],
    ["create without a namespace", "POST", "/apis/example.com/v1/shirts", one("v1", "c")],
    ["list v2", "GET", at("v2")],
    ["default warning", "GET", at("v1beta1", "/a")],
    ["own warning", "GET", at("v1alpha1", "/none")],
    ["not served", "GET", at("v3")],
    ["select", "GET", at("v1", "?fieldSelector=spec.colour%3Dred,metadata.name!%3Db"), undefined, names],
    ["select a number", "GET", at("v2", "?fieldSelector=spec.n%3D2"), undefined, names],
    ["select in another version", "GET", at("v2", "?fieldSelector=spec.colour%3Dred")],
    ["bad status", "merge", at("v1", "/a/status"), { status: { n: -1, s: 1 } }],
    ["status", "merge", at("v1", "/a/status"), { status: { n: 3 }, spec: { n: 9 } }],
    ["scale", "merge", at("v1", "/a/scale"), { spec: { replicas: 5 } }],
    ["too many replicas", "merge", at("v1", "/a"), { spec: { n: 2 ** 31 } }],
    ["patch v2", "merge", at("v2", "/a"), { spec: { n: 6 } }],
    ["patch the version", "merge", at("v2", "/a"), { apiVersion: "example.com/v1" }],
    [
      "apply a status without the subresource",
      "apply",
      at("v2", "/d?fieldManager=a&dryRun=All"),
      one("v2", "d", { status: { n: 1 } }),
      ({ metadata }) => metadata.managedFields[0].fieldsV1,
    ],
    [
      "fraction of a second",
      "POST",
      at("v1beta1", "?dryRun=All"),
      one("v1beta1", "d", { status: { s: "2026-01-01T00:00:00.5Z" }, spec: { oldTime: "2026-01-01T00:00:00.5Z" } }),
    ],
    ["negative scale", "merge", at("v1", "/a/scale"), { spec: { replicas: -1 } }],
    ["after the patch", "GET", at("v1", "/a")],
    [
      "store v2",
      "json",
      crd,
      [...replace("/spec/versions/0/storage", false), ...replace("/spec/versions/1/storage", true)],
    ],
    ["stored versions", "GET", crd],
    ["drop v1", "json", crd, [{ op: "remove", path: "/spec/versions/0" }]],
    ["delete by a field", "DELETE", at("v2", "?fieldSelector=spec.n%3D2"), undefined, names],
    ["discovery", "GET", "/apis/example.com/v2"],
    ["group", "GET", "/apis/example.com"],
  ]);
}

function ratcheting(): readonly Probe[] {
  const { one, at, crd } = kindOf("Gear");
  const keyed = { "x-kubernetes-list-type": "map", "x-kubernetes-list-map-keys": ["k"] };
  const fields = (text: object, more: object) => ({
    a: text,
    b: text,
    plain: list(text),
    keyed: list(object({ k: STRING, v: text }, { required: ["k"] }), keyed),
    ...more,
  });
  const strict = fields(
    { ...STRING, maxLength: 1 },
    { added: { ...STRING, default: "d" }, set: list(STRING, { "x-kubernetes-list-type": "set" }) },
  );
  const spec = { a: "aa", gone: "g", plain: ["aa"], keyed: [{ k: "1", v: "aa" }], set: ["s", "s"] };
  const patch = (name: string, change: object): Step => [
    name,
    "merge",
    at("v1", "/a?dryRun=All"),
    { spec: change },
    (gear) => gear.spec,
  ];
  return story("ratcheting", [
    [
      "define",
      "POST",
      DEFINITIONS,
      definition("Gear", [version("v1", withSpec(fields(STRING, { gone: STRING, set: list(STRING) })))]),
    ],
    ["create", "POST", at("v1"), one("v1", "a", { spec })],
    ["tighten", "json", crd, replace("/spec/versions/0/schema/openAPIV3Schema", withSpec(strict))],
    ["read", "GET", at("v1", "/a")],
    patch("another field", { b: "b" }),
    patch("the field itself", { a: "bb" }),
    patch("a plain list", { plain: ["aa", "b"] }),
    patch("a list with keys", { keyed: [{ k: "0" }, { k: "1", v: "aa" }] }),
    patch("a set that was bad", { set: ["t", "t"] }),
    ["write the default", "merge", at("v1", "/a"), { metadata: { labels: { a: "b" } } }],
  ]);
}

function conflicts(): readonly Probe[] {
  const first = kindOf("First");
  const second = kindOf("Second");
  return story("names", [
    ["define", "POST", DEFINITIONS, definition("First", [version("v1", FREE)], { names: { shortNames: ["x", "y"] } })],
    [
      "define another",
      "POST",
      DEFINITIONS,
      definition("Second", [version("v1", FREE)], { names: { shortNames: ["x", "y"] } }),
    ],
    ["conflict", "GET", second.crd],
    ["not served", "GET", second.at("v1")],
    ["give the names up", "merge", first.crd, { spec: { names: { shortNames: ["z"] } } }],
    ["accepted", "GET", second.crd],
    ["served", "GET", second.at("v1"), undefined, names],
    ["want a name again", "merge", first.crd, { spec: { names: { singular: "second" } } }],
    ["still established", "GET", first.crd],
    ["bad accepted names", "merge", `${first.crd}/status`, { status: { acceptedNames: { plural: "A" } } }],
  ]);
}

function deletion(): readonly Probe[] {
  const { one, at, crd } = kindOf("Lock");
  return story("deletion", [
    ["define", "POST", DEFINITIONS, definition("Lock", [version("v1", FREE)])],
    ["create", "POST", at("v1"), one("v1", "held", {}, { finalizers: ["example.com/hold"] })],
    ["create another", "POST", at("v1"), one("v1", "free")],
    ["delete", "DELETE", crd, undefined, ({ metadata, status }) => ({ metadata, status })],
    ["waiting", "GET", crd],
    ["left", "GET", at("v1")],
    ["no new ones", "POST", at("v1"), one("v1", "late")],
    ["release", "merge", at("v1", "/held"), { metadata: { finalizers: null } }, () => null],
    ["gone", "GET", crd],
  ]);
}

/** Version 1 has `size`, and version 2 has `count`. Some names make the webhook misbehave on the way to version 2. */
export function convert({ apiVersion, kind, request }: Loose): object {
  const { uid, desiredAPIVersion, objects } = request;
  const isNew = desiredAPIVersion.endsWith("v2");
  const convertedObjects = objects.map(({ spec: { size, count, ...spec }, ...rest }: Loose) => ({
    ...rest,
    apiVersion: desiredAPIVersion,
    metadata: {
      ...rest.metadata,
      labels: { as: desiredAPIVersion.slice(-2) },
      generation: 9,
      ...(spec.fault === "rename" && { name: "b" }),
    },
    spec: { ...spec, unknown: 1, ...(isNew ? { count: size } : { size: count }) },
  }));
  const { fault } = objects[0].spec;
  const result = fault === "fail" ? { status: "Failure", message: "it cannot be done" } : { status: "Success" };
  return { apiVersion, kind, response: { uid, result, convertedObjects: fault === "lose" ? [] : convertedObjects } };
}

function conversion(clientConfig: object): readonly Probe[] {
  const { one, at, crd } = kindOf("Box");
  const all = [
    version("v1", withSpec({ size: INTEGER, fault: STRING }), {
      subresources: scale(".spec.size"),
      ...selectable(".spec.size"),
    }),
    version("v2", withSpec({ count: { ...INTEGER, maximum: 9 }, fault: STRING }), {
      subresources: scale(".spec.count"),
      ...selectable(".spec.count"),
    }),
  ];
  const webhook = { clientConfig, conversionReviewVersions: ["v9", "v1"] };
  const faulty = (fault: string): Step => [fault, "POST", at("v2", "?dryRun=All"), one("v2", "f", { spec: { fault } })];
  return story("conversion", [
    ["define", "POST", DEFINITIONS, definition("Box", all, { conversion: { strategy: "Webhook", webhook } })],
    ["create v1", "POST", at("v1"), one("v1", "a", { spec: { size: 3 } })],
    ["get v2", "GET", at("v2", "/a")],
    ["create v2", "POST", at("v2"), one("v2", "b", { spec: { count: 4 } })],
    ["list v1", "GET", at("v1")],
    ["list v2", "GET", at("v2")],
    ["select", "GET", at("v2", "?fieldSelector=spec.count%3D4"), undefined, names],
    ["patch v2", "merge", at("v2", "/a"), { spec: { count: 5 } }],
    ["invalid in v2", "merge", at("v2", "/a"), { spec: { count: 10 } }],
    ["status v2", "merge", at("v2", "/a/status"), { status: { n: 1 } }],
    ["get scale v2", "GET", at("v2", "/a/scale")],
    ["scale v2", "merge", at("v2", "/a/scale"), { spec: { replicas: 6 } }],
    ["apply v2", "apply", at("v2", "/c?fieldManager=a"), one("v2", "c", { spec: { count: 7 } })],
    ["apply v2 again", "apply", at("v2", "/c?fieldManager=a"), one("v2", "c", { spec: { count: 8 } })],
    ["get v1", "GET", at("v1", "/a")],
    ...["fail", "lose", "rename"].map(faulty),
    ["delete by a field", "DELETE", at("v2", "?fieldSelector=spec.count%3D4"), undefined, names],
    ["left", "GET", at("v1"), undefined, names],
    ["break the bundle", "merge", crd, { spec: { conversion: { webhook: { clientConfig: { caBundle: "Cg==" } } } } }],
    [
      "define with a broken bundle",
      "POST",
      DEFINITIONS,
      definition("Crate", all, {
        conversion: {
          strategy: "Webhook",
          webhook: { ...webhook, clientConfig: { ...clientConfig, caBundle: "YQ==" } },
        },
      }),
    ],
    ["not established", "GET", kindOf("Crate").crd],
    [
      "define with a blank bundle",
      "POST",
      DEFINITIONS,
      definition("Tin", all, {
        conversion: {
          strategy: "Webhook",
          webhook: { ...webhook, clientConfig: { ...clientConfig, caBundle: "Cg==" } },
        },
      }),
    ],
    ["blank bundle", "GET", kindOf("Tin").crd],
    ["served with a blank bundle", "POST", kindOf("Tin").at("v1"), kindOf("Tin").one("v1", "a", { spec: {} })],
  ]);
}

function published(): readonly Probe[] {
  const embedded = { "x-kubernetes-embedded-resource": true };
  const fields = {
    either: { "x-kubernetes-int-or-string": true },
    maybe: object({ a: STRING }, { nullable: true }),
    free: { ...FREE, ...embedded },
    inner: object(
      { a: { ...STRING, default: "a", format: "url", enum: ["a"], example: "a" } },
      { ...embedded, not: { required: ["b"] } },
    ),
    set: list(STRING, { "x-kubernetes-list-type": "set", maxItems: 3, "x-kubernetes-validations": [{ rule: "true" }] }),
  };
  const root = object({ spec: object(fields, { required: ["maybe", "set"] }), s: STRING });
  const all = [version("v1", root, selectable(".s")), version("v2", FREE)];
  const described = (schemas: Loose, model: string) =>
    JSON.parse(
      JSON.stringify(schemas[`com.example.papers.${model}`], (key, value) => (key === "description" ? true : value)),
    );
  return story("OpenAPI", [
    ["define", "POST", DEFINITIONS, definition("Paper", all, { group: "papers.example.com" })],
    ...["v1.Paper", "v1.PaperList", "v2.Paper"].flatMap((model): Step[] => [
      [
        `3 ${model}`,
        "GET",
        `/openapi/v3/apis/papers.example.com/${model.slice(0, 2)}`,
        undefined,
        ({ components }) => described(components.schemas, model),
      ],
      [`2 ${model}`, "GET", "/openapi/v2", undefined, ({ definitions }) => described(definitions, model)],
    ]),
  ]);
}

function apiServices(): readonly Probe[] {
  const path = "/apis/apiregistration.k8s.io/v1/apiservices";
  const service = (name: string, spec: object) => ({
    metadata: { name },
    spec: { group: "a.example.com", version: "v1", groupPriorityMinimum: 100, versionPriority: 1, ...spec },
  });
  return story("APIService", [
    ["local", "POST", `${path}?dryRun=All`, service("v1.a.example.com", {})],
    [
      "bad local",
      "POST",
      `${path}?dryRun=All`,
      service("a", {
        version: "V",
        versionPriority: 0,
        groupPriorityMinimum: 20_001,
        caBundle: "YQ==",
        insecureSkipTLSVerify: true,
      }),
    ],
    [
      "bad remote",
      "POST",
      `${path}?dryRun=All`,
      service("v2.", { group: "", version: "v2", service: { port: 0 }, caBundle: "YQ==", insecureSkipTLSVerify: true }),
    ],
    [
      "remote",
      "POST",
      `${path}?dryRun=All`,
      service("v1.a.example.com", { service: { namespace: "a", name: "b" } }),
      ({ spec }) => spec,
    ],
  ]);
}

/** @param clientConfig where {@link convert} is served */
export function storyProbes(clientConfig: object): readonly Probe[] {
  return [
    scope(),
    versions(),
    ratcheting(),
    conflicts(),
    deletion(),
    conversion(clientConfig),
    published(),
    apiServices(),
  ].flat();
}
