/**
 * Shapes and rules for values that many kinds share (apimachinery util/validation, api/validation, meta/v1/validation).
 */
import { quantityOf, same } from "../../cluster/objects.ts";
import {
  briefly,
  extended,
  list,
  map,
  object,
  prepared,
  type Rule,
  required,
  rule,
  type Shape,
  type Value,
  withDefault,
} from "./shape.ts";

export function text(sample: string, ...rules: readonly Rule[]): Shape {
  return { type: "string", sample, rules };
}

/** The description (shape) of a field that accepts any value, and for which no test examples are generated. */
export const anything: Shape = { type: "any", sample: undefined, rules: [] };
export const flag: Shape = { type: "boolean", sample: true, rules: [] };

export function oneOf(...values: readonly string[]): Shape {
  const isListed = (value: string) => values.includes(value);
  return text(values[0]!, rule(`must be one of ${values.join(", ")}`, isListed, ...values.slice(1), "Other"));
}

export function between(least: number, most = Number.POSITIVE_INFINITY): Shape {
  const rules = [rule(`must be at least ${least}`, (value) => value >= least, least - 1)];
  if (Number.isFinite(most)) rules.push(rule(`must be at most ${most}`, (value) => value <= most, most, most + 1));
  return { type: "integer", sample: least, rules };
}

export const count: Shape = between(0);
export const portNumber: Shape = briefly(between(1, 65_535), 65_536);

const LABEL = /^[a-z\d]([-a-z\d]*[a-z\d])?$/;
const WORD = /^[a-z\d]([-\w.]*[a-z\d])?$/i;
export const long = (length: number): string => "a".repeat(length);

export const isDnsLabel = (value: string): boolean => value.length <= 63 && LABEL.test(value);
export const isSubdomain = (value: string): boolean =>
  value.length <= 253 && value.split(".").every((part) => LABEL.test(part));
const isLabelValue = (value: string): boolean => value === "" || (value.length <= 63 && WORD.test(value));

export function isQualified(value: string): boolean {
  const [name = "", prefix, more] = value.split("/").reverse();
  return name !== "" && isLabelValue(name) && more === undefined && (prefix === undefined || isSubdomain(prefix));
}

function isPortName(value: string): boolean {
  return value.length <= 15 && LABEL.test(value) && /[a-z]/.test(value) && !value.includes("--");
}

const isOctet = (part: string) => /^(0|[1-9]\d{0,2})$/.test(part) && Number(part) < 256;

/** Whether a text is an IP address. For IPv6, only the characters are checked. */
export function isAddress(value: string): boolean {
  return /^[\da-f]*:[\da-f:]+$/i.test(value) || (value.split(".").length === 4 && value.split(".").every(isOctet));
}

function isBlock(value: string): boolean {
  const [, address = "", bits] = /^(.*)\/(\d+)$/.exec(value.trim()) ?? [];
  if (address.includes(":")) return isAddress(address);
  const number = address.split(".").reduce((sum, part) => sum * 256 + Number(part), 0);
  return isAddress(address) && Number(bits) <= 32 && number % 2 ** (32 - Number(bits)) === 0;
}

export const dnsLabel: Shape = text("a-1", rule("must be a DNS label", isDnsLabel, "a.b"));
export const subdomain: Shape = text("a.b", rule("must be a DNS subdomain", isSubdomain, "A"));
export const qualifiedName: Shape = text("example.com/A", rule("must be a qualified name", isQualified, "a b"));
export const labelValue: Shape = text("A_b", rule("must be a label value", isLabelValue, "a/b"));
export const portName: Shape = text("http", rule("must be a port name", isPortName, "80"));
export const address: Shape = text("192.0.2.1", rule("must be an IP address", isAddress, "192.0.2.256"));
export const block: Shape = text("192.0.2.0/24", rule("must be a CIDR", isBlock, "192.0.2.0", "192.0.2.1/24"));
export const configKey: Shape = text(
  "a.B_c",
  rule("must be a file name", (key) => /^[-\w.]{1,253}$/.test(key) && key !== "." && !key.startsWith(".."), "a/b"),
);
export const protocol: Shape = oneOf("TCP", "UDP", "SCTP");
const labels: Shape = map(qualifiedName, labelValue);
export const someLabels: Shape = briefly(labels, { "a b": "c" });

/** The minimal valid container that most test examples for the validation of pods use. */
export const main = { name: "a", image: "a:1" };

export const portOrName: Shape = {
  type: "any",
  sample: 80,
  rules: [
    rule(
      "must be the number or name of a port",
      (port) => (typeof port === "string" ? isPortName(port) : port >= 1 && port <= 65_535),
      ...["http", "-http", 65_536],
    ),
  ],
};

export const quantity: Shape = {
  type: "any",
  sample: "1",
  rules: [
    rule(
      "must be a quantity",
      (value) => /^[+-]?(\d+\.?\d*|\.\d+)([eE][+-]?\d+|[numkMGTPE]|[KMGTPE]i)?$/.test(value),
      "1x",
    ),
    rule("must not be negative", (value) => quantityOf(value) >= 0, "0", "-1"),
  ],
};

/** Returns the shape of a value that is either a non-negative number or a percentage of at most `percentMax`. */
export function share(percentMax = 100): Shape {
  const isValid = (value: Value) =>
    typeof value === "string" ? /^\d+%$/.test(value) && Number.parseInt(value, 10) <= percentMax : value >= 0;
  const rules = [rule("must be a number or a percentage in its range", isValid, -1, "1", "100%", "101%")];
  return { type: "any", sample: 1, rules };
}

export const isZero = (value: Value): boolean => value === undefined || Number.parseInt(value, 10) === 0;
export const sizeOf = (value: Value): number => Object.keys(value ?? {}).length;
export const statedIn = (value: Value, names: readonly string[]): number =>
  names.filter((name) => value[name] !== undefined).length;

/** Returns the rule that no two elements of a list have the same key. Elements without a key are ignored. */
export function unique(what: string, keyOf: (element: Value) => unknown, ...examples: readonly Value[]): Rule {
  const holds = (elements: readonly Value[]) => {
    const keys = elements.map(keyOf).filter((key) => key !== undefined);
    return new Set(keys).size === keys.length;
  };
  return rule(`must not repeat ${what}`, holds, ...examples);
}

/**
 * Returns the rule that a list has at most `most` elements.
 *
 * @param elementOf creates the elements of the examples; omit it if the limit is too high for examples
 */
export function atMost(most: number, elementOf?: (i: number) => Value): Rule {
  const examples = elementOf && [most, most + 1].map((length) => Array.from({ length }, (_, i) => elementOf(i)));
  return rule(`must have at most ${most} elements`, ({ length }) => length <= most, ...(examples ?? []));
}

export const notEmpty: Rule = rule("must not be empty", ({ length }) => length > 0, []);

/**
 * Returns the rule that no update may change the field at `path`. Its examples try to set the field to each of
 * `values`.
 */
export function immutable(path: string, ...values: readonly Value[]): Rule {
  const steps = path.split(".");
  const read = (object: Value) => steps.reduce((value, step) => value?.[step], object);
  const patches = values.map((value) => steps.reduceRight((inner, step) => ({ [step]: inner }), value));
  return rule(`must not change ${path}`, (object, old) => same(read(object), read(old)), ...patches);
}

/**
 * Returns the shape of a selector requirement. `In` and `NotIn` need at least one value, `Gt` and `Lt` exactly one, and
 * the other operators none.
 */
export function requirement(values: Shape, ...operators: readonly string[]): Shape {
  const fits = ({ operator, values: { length } = [] }: Value) =>
    operator.endsWith("In") ? length > 0 : length === (operator.length === 2 ? 1 : 0);
  return object(
    { key: "a", operator: "In", values: ["1"] },
    { key: required(qualifiedName), operator: required(oneOf(...operators)), values: list(values) },
    rule(
      "must have the values that its operator needs",
      fits,
      ...operators.slice(1).map((operator) => ({ operator, values: null })),
      { operator: operators.at(-1), values: ["1", "2"] },
    ),
  );
}

export const labelSelector: Shape = object(
  { matchLabels: { app: "a" } },
  {
    matchLabels: someLabels,
    matchExpressions: extended(list(requirement(labelValue, "In", "NotIn", "Exists", "DoesNotExist"))),
  },
);
export const someSelector: Shape = briefly(labelSelector, { matchExpressions: [{ key: "app", operator: "In" }] });

const ANNOTATION_BYTES_MAX = 256 * 1024;

export const annotations: Shape = map(
  text(
    "Example.com/a",
    rule("must be a qualified name", (key) => isQualified(key.toLowerCase()), "a b"),
  ),
  text("a b"),
  rule("must be at most 256 KiB", (all) => Object.entries(all).flat().join("").length <= ANNOTATION_BYTES_MAX),
);

const STANDARD_FINALIZERS = ["kubernetes", "orphan", "foregroundDeletion"];

export const finalizer: Shape = text(
  "example.com/hold",
  rule(
    "must be a standard finalizer or have a domain",
    (name) => STANDARD_FINALIZERS.includes(name) || (name.includes("/") && isQualified(name)),
    ...["hold", "example.com/a b", "orphan"],
  ),
);

const finalizers: Shape = list(
  finalizer,
  rule("must not ask for two propagations", (all) => !(all.includes("orphan") && all.includes("foregroundDeletion")), [
    "orphan",
    "foregroundDeletion",
  ]),
);

const owner = { apiVersion: "v1", kind: "Secret", name: "a", uid: "1" };
const [first, second] = ["1", "2"].map((uid) => ({ ...owner, uid, controller: true }));

const ownerReferences = list(
  object(
    owner,
    {
      apiVersion: required(
        text(
          "v1",
          rule("must have a version", (value) => !value.endsWith("/"), "apps/"),
        ),
      ),
      kind: required(text("Secret")),
      name: required(text("a")),
      uid: required(text("1")),
      controller: flag,
      blockOwnerDeletion: flag,
    },
    rule("must not be an Event", ({ apiVersion, kind }) => `${apiVersion} ${kind}` !== "v1 Event", { kind: "Event" }),
  ),
  unique("its controller", ({ controller }) => controller || undefined, [first, owner], [first, second]),
);

/**
 * Returns the validation rules (the shape) of an object's metadata, with test examples for all of its fields. `name`
 * has the rules for the object's name.
 */
export function metadata(name: Shape): Shape {
  return object(
    { name: "sample" },
    {
      name: required(name),
      namespace: anything,
      labels: extended(labels),
      annotations: extended(annotations),
      finalizers: extended(finalizers),
      ownerReferences,
    },
  );
}

/**
 * Returns the validation rules (the shape) of a whole API object, from those for its name and its top-level `fields`.
 * The test examples for its metadata vary only the name.
 */
export function manifest(
  name: Shape,
  sample: object,
  fields: Readonly<Record<string, Shape>>,
  ...rules: readonly Rule[]
) {
  const names = [name.sample, ...(name.only ?? name.rules.flatMap(({ examples }) => examples))].map((one) => ({
    name: one,
  }));
  const head = { apiVersion: anything, kind: anything, metadata: briefly(metadata(name), ...names) };
  return object({ metadata: { name: "sample" }, ...sample }, { ...head, ...fields }, ...rules);
}

/**
 * Returns the shape of a whole object that has only a spec. The spec is required, unless the server may set it
 * (`isExtended`).
 */
export function withSpec(name: Shape, spec: Shape, ...rules: readonly Rule[]): Shape {
  return manifest(name, { spec: spec.sample }, { spec: spec.isExtended ? spec : required(spec) }, ...rules);
}

/**
 * Returns the validation rule that none of the status counts named in `parts` exceeds the status count named `whole`,
 * such as `replicas`.
 */
export function partsOfCount(whole: string, ...parts: readonly string[]): Rule {
  const zeros = Object.fromEntries(parts.map((part) => [part, 0]));
  return rule(
    `must not count more ${parts.join(" or ")} than ${whole}`,
    ({ status = {} }) => parts.every((part) => (status[part] ?? 0) <= (status[whole] ?? 0)),
    ...parts.map((part) => ({ status: { ...zeros, [whole]: 50, [part]: 51 } })),
    { status: Object.fromEntries([whole, ...parts].map((name) => [name, 50])) },
  );
}

/** Returns the rule that none of the named counts in the status is negative. */
export function notNegative(...names: readonly string[]): Rule {
  return rule(
    "must not have a negative count",
    ({ status = {} }) => names.every((name) => (status[name] ?? 0) >= 0),
    ...names.map((name) => ({ status: { [name]: -1 } })),
  );
}

const staysInside = (path: string) => !path.split("/").includes("..");
export const downwardPath: Shape = text("/a..b", rule("must not contain ..", staysInside, "/a/../b"));
export const relativePath: Shape = text(
  "a..b/c",
  rule("must be relative, and not contain ..", (path) => !path.startsWith("/") && staysInside(path), "/a", "a/../b"),
);

export const pathSegment: Shape = text(
  "A:b",
  rule("must be a segment of a path", (name) => !/^\.\.?$|[/%]/.test(name), "a%"),
);

/**
 * Returns the validation rules (the shape) of an object that requires every field of `sample`, a small valid value.
 * `fields` has the rules for individual fields; the others are strings, or lists of strings.
 */
export function needing(
  sample: object,
  fields: Readonly<Record<string, Shape>> = {},
  ...rules: readonly Rule[]
): Shape {
  const plain = (value: Value) =>
    Array.isArray(value) ? list(text(value[0]), { ...notEmpty, examples: [] }) : text(value);
  const needed = Object.entries(sample).map(([name, value]) => [name, required(fields[name] ?? plain(value))]);
  return object(sample, { ...fields, ...Object.fromEntries(needed) }, ...rules);
}

/** Returns one patch for each entry of `fields`, which sets only that field. */
export function eachOf(fields: object): readonly object[] {
  return Object.entries(fields).map(([name, value]) => ({ [name]: value }));
}

/** Returns the shape of a number whose default also replaces 0, because Go cannot tell 0 from an omitted value. */
export function orIfZero(shape: Shape, fallback: number): Shape {
  return withDefault(
    prepared(shape, (value) => value || fallback),
    fallback,
  );
}

export function upTo(length: number): Shape {
  return text(
    "a",
    rule(`must have at most ${length} bytes`, (value) => value.length <= length, long(length), long(length + 1)),
  );
}

export function exactlyOne(...names: readonly string[]): Rule {
  return rule(`must have exactly one of ${names.join(", ")}`, (value) => statedIn(value, names) === 1);
}

/** Returns the shape of a non-empty list that may contain `*` only as its sole element. */
export function wildcardList(each: Shape, ...rules: readonly Rule[]): Shape {
  const isAlone = (all: readonly string[]) => all.length === 1 || !all.includes("*");
  return list(
    each,
    notEmpty,
    rule("must have nothing beside *", isAlone, ["*"], [each.sample, "*"], [each.sample, each.sample]),
    ...rules,
  );
}
