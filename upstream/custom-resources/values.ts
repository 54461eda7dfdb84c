/** Values at the edges of schemas, as dry runs. */
import { DEFINITIONS, definition, FREE, INTEGER, list, object, type Probe, STRING, version } from "./probe.ts";

const NUMBER = { type: "number" };
const EMBEDDED = { "x-kubernetes-embedded-resource": true };

/** Texts for each format. One request sends them all, as a list. */
const FORMATS: Readonly<Record<string, readonly string[]>> = {
  bsonobjectid: ["507f1f77bcf86cd799439011", "507f"],
  uri: [
    "https://a/b?c",
    "/a",
    "a",
    "a:b",
    "",
    "*",
    "http://a b/",
    "http://a/%zz",
    "http://[::1]:80",
    "http://[1.2.3.4]",
    "http://a:b",
    "http://a:1:2",
    "//a",
    "http://a/b c",
    "1a://b",
    "http://%41",
  ],
  email: [
    "a@b",
    "A B <a.b@c.d>",
    '"a b"@c',
    "a",
    "a@",
    "a..b@c",
    "a@b (c)",
    "a b@c",
    "<a@b>",
    "a@[1.2.3.4]",
    "a@b,c@d",
    "ä@ö",
  ],
  hostname: [
    "a",
    "a-b",
    "ab-c",
    "a.com",
    "a-b.example.com",
    "a.b",
    "-a.com",
    "a_b.com",
    "a.com.",
    "1.2.3.4",
    "bücher.de",
    "a.c0m",
    "",
    `${"a".repeat(64)}.com`,
  ],
  ipv4: ["1.2.3.4", "01.2.3.4", "256.1.1.1", "::ffff:1.2.3.4", "::1", "1.2.3"],
  ipv6: ["::1", "1.2.3.4", "::ffff:1.2.3.4", "fe80::1%eth0", ":::", "1:2:3:4:5:6:7"],
  cidr: ["10.0.0.1/8", "010.0.0.0/8", "10.0.0.0/33", "::/0", "10.0.0.0"],
  mac: [
    "00:11:22:33:44:55",
    "00-11-22-33-44-55",
    "0011.2233.4455",
    "001122334455",
    "00:11-22:33:44:55",
    "00:11:22:33:44",
  ],
  uuid: ["123E4567-e89b-12d3-a456-426614174000", "123e4567e89b12d3a456426614174000", "123"],
  uuid3: ["123e4567-e89b-32d3-0456-426614174000", "123e4567-e89b-42d3-a456-426614174000"],
  uuid4: ["123e4567-e89b-42d3-a456-426614174000", "123e4567-e89b-42d3-0456-426614174000"],
  uuid5: ["123e4567-e89b-52d3-8456-426614174000", "123e4567-e89b-42d3-8456-426614174000"],
  isbn: ["0321751043", "978-0321751041", "0321751044", "080442957X"],
  isbn10: ["0321751043", "978-0321751041"],
  isbn13: ["0321751043", "978-0321751041", "978-0321751042"],
  creditcard: ["4111 1111 1111 1111", "4111111111111112", "378282246310005", "0000000000000000"],
  ssn: ["111-22-3333", "111223333"],
  hexcolor: ["#FFF", "abcdef", "#ffff"],
  rgbcolor: ["rgb(0, 10,255)", "rgb(256,0,0)", "rgb(01,0,0)"],
  byte: ["YQ==", "YQ", "", "Y===", "a-_b"],
  password: [""],
  date: ["2024-02-29", "2023-02-29", "2024-1-1", "2024-00-10"],
  duration: ["1h30m", "3 days", "1.5h", "5", "0", "P1D", "1 year", "2wk", ""],
  "date-time": [
    "2024-01-01T00:00:00Z",
    "2024-01-01t23:59:59.5+01:00",
    "2024-01-01T00:00:00",
    "2024-01-01 00:00:00Z",
    "2024-01-01T24:00:00Z",
    "2024-01-01T00:00Z",
    "2024-13-01T00:00:00Z",
  ],
  "k8s-short-name": ["a-1", "a.b", "A"],
  "k8s-long-name": ["a.b", "a..b"],
  unknown: ["anything"],
};

/** A schema, and values for it. Each value is one request. */
const VALUES: Readonly<Record<string, readonly [schema: object, ...values: unknown[]]>> = {
  integer: [INTEGER, 1.5, "1", true, [], {}, null, 1e30],
  int32: [{ ...INTEGER, format: "int32" }, 2 ** 31, 1.5, "a", true],
  time: [{ ...STRING, format: "date-time" }, 1, ["a"], {}],
  float: [{ ...NUMBER, format: "float" }, 1e39, 1],
  either: [{ "x-kubernetes-int-or-string": true, anyOf: [INTEGER, STRING], pattern: "%$" }, 1, "1%", "1", 1.5, true],
  bounds: [{ ...NUMBER, minimum: 0.5, maximum: 2_000_000, exclusiveMaximum: true }, 0, 0.25, 2_000_000, 2_000_000.5],
  fractionalBound: [{ ...INTEGER, minimum: 0.5 }, 1],
  tenths: [list({ ...NUMBER, multipleOf: 0.1 }), [0.3, 0.7, 1.1, 0.35, -0.3, 2.3], [3]],
  cents: [list({ ...NUMBER, multipleOf: 0.01 }), [0.07, 0.29, 0.57, 19.99, -0.07, 1.005]],
  threes: [{ ...INTEGER, multipleOf: 3 }, 9, 10],
  text: [{ ...STRING, minLength: 2, maxLength: 3, pattern: "^a" }, "b", "abcd", "bb", "a😀😀"],
  patterns: [
    object({
      a: { ...STRING, pattern: "(?i)^a\\_\\-$" },
      b: { ...STRING, pattern: "^[[:alpha:]]+$" },
      c: { ...STRING, pattern: "^\\s.$" },
    }),
    { a: "A_-", b: "ab", c: " \r" },
    { a: "b", b: "a1", c: "\u00a0a" },
  ],
  choice: [{ ...STRING, nullable: true, enum: ["a", null] }, "a", "b", null, 1],
  counts: [list(STRING, { minItems: 1, maxItems: 2 }), [], ["a", "b", "c"], [null]],
  map: [
    { type: "object", additionalProperties: INTEGER, minProperties: 1, maxProperties: 2 },
    {},
    { a: 1, b: 2, c: "3" },
    { a: null, constructor: 1 },
  ],
  closed: [{ type: "object", additionalProperties: false }, { a: 1 }],
  open: [
    { type: "object", additionalProperties: true },
    { a: 1, b: { c: 1 }, d: [{ e: 1 }], f: null },
  ],
  needs: [
    object({ a: STRING, toString: STRING }, { required: ["a", "toString"] }),
    {},
    { a: null, toString: "", constructor: 1 },
  ],
  defaults: [
    object({
      a: { ...STRING, default: "a" },
      n: { ...STRING, nullable: true, default: "n" },
      l: list({ ...INTEGER, default: 1 }),
      o: object({ b: { ...INTEGER, default: 2 } }, { default: {} }),
    }),
    {},
    { a: null, n: null, l: [null, 2] },
  ],
  kept: [
    { ...FREE, properties: { known: object({ a: STRING }) } },
    { other: { a: null }, known: { a: "a", b: 1 } },
  ],
  keptItems: [
    list(object({ a: object({}) }), { "x-kubernetes-preserve-unknown-fields": true }),
    [{ a: { b: 1 }, c: 1 }],
  ],
  anything: [{ "x-kubernetes-preserve-unknown-fields": true }, [{ a: 1 }], null],
  set: [list(STRING, { "x-kubernetes-list-type": "set" }), ["a", "b", "a", "a"]],
  keyed: [
    list(object({ b: STRING, a: { ...INTEGER, default: 0 } }, { required: ["b"] }), {
      "x-kubernetes-list-type": "map",
      "x-kubernetes-list-map-keys": ["b", "a"],
    }),
    [{ b: "x" }, { b: "x", a: 0 }, { b: "x", a: 1 }],
    [1],
  ],
  oneOf: [
    object(
      { a: STRING, b: STRING },
      { oneOf: [{ required: ["a"] }, { required: ["b"], properties: { b: { minLength: 2 } } }] },
    ),
    {},
    { b: "b" },
    { a: "a", b: "bb" },
  ],
  anyOf: [{ ...STRING, anyOf: [{ format: "ipv4" }, { format: "ipv6" }] }, "::1", "a"],
  allOf: [{ ...INTEGER, allOf: [{ minimum: 2 }, { maximum: 5 }], not: { enum: [3] } }, 1, 3],
  embedded: [
    { ...FREE, ...EMBEDDED },
    {},
    { apiVersion: "a/b/c", kind: "a b", metadata: { name: "a/b", labels: { "a b": "c" } } },
    { apiVersion: "v1", kind: "A", metadata: { creationTimestamp: null, labels: {}, name: "", colour: 1 }, data: 1 },
  ],
  template: [
    object({ spec: object({ a: STRING }) }, EMBEDDED),
    { apiVersion: "v1", kind: "A", metadata: { name: "a" }, spec: { b: 1 }, data: 1 },
  ],
};

const FIELDS = {
  ...Object.fromEntries(Object.keys(FORMATS).map((format) => [format, list({ ...STRING, format })])),
  ...Object.fromEntries(Object.entries(VALUES).map(([name, [schema]]) => [name, schema])),
};

function dryRun(name: string, spec: object): Probe {
  const body = { apiVersion: "values.k8s.io/v1", kind: "Value", metadata: { name: "a" }, spec };
  return { name, method: "POST", path: "/apis/values.k8s.io/v1/values?dryRun=All", body, part: (value) => value.spec };
}

const VALUE = definition(
  "Value",
  [version("v1", object({ spec: object(FIELDS) }))],
  { group: "values.k8s.io", scope: "Cluster" },
  { annotations: { "api-approved.kubernetes.io": "unapproved" } },
);

export const VALUE_PROBES: readonly Probe[] = [
  { name: "values: define", method: "POST", path: DEFINITIONS, body: VALUE, settles: true, part: () => null },
  { name: "values: status", method: "GET", path: `${DEFINITIONS}/values.values.k8s.io`, part: ({ status }) => status },
  ...Object.entries(FORMATS).map(([format, texts]) => dryRun(`format: ${format}`, { [format]: texts })),
  ...Object.entries(VALUES).flatMap(([name, [, ...values]]) =>
    values.map((value, i) => dryRun(`value: ${name} ${i}`, { [name]: value })),
  ),
];
