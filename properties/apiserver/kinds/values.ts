/**
 * Shapes and rules for values that many kinds share (apimachinery util/validation, api/validation, meta/v1/validation).
 */
import { same } from "../../cluster/objects.ts";
import { extended, list, map, object, type Rule, required, rule, type Shape, type Value } from "./shape.ts";

export function text(...rules: readonly Rule[]): Shape {
  return { type: "string", rules };
}

export const anything: Shape = { type: "any", rules: [] };
export const flag: Shape = { type: "boolean", rules: [] };

const LABEL = /^[a-z\d]([-a-z\d]*[a-z\d])?$/;
const WORD = /^[a-z\d]([-\w.]*[a-z\d])?$/i;

export const isSubdomain = (value: string): boolean =>
  value.length <= 253 && value.split(".").every((part) => LABEL.test(part));
const isLabelValue = (value: string): boolean => value === "" || (value.length <= 63 && WORD.test(value));

function isQualified(value: string): boolean {
  const [name = "", prefix, more] = value.split("/").reverse();
  return name !== "" && isLabelValue(name) && more === undefined && (prefix === undefined || isSubdomain(prefix));
}

export const sizeOf = (value: Value): number => Object.keys(value ?? {}).length;

const ANNOTATION_BYTES_MAX = 256 * 1024;

const annotations = map(
  rule("must be a qualified name", (key) => isQualified(key.toLowerCase())),
  text(),
  rule("must be at most 256 KiB", (all) => Object.entries(all).flat().join("").length <= ANNOTATION_BYTES_MAX),
);

const STANDARD_FINALIZERS = ["kubernetes", "orphan", "foregroundDeletion"];

const finalizers = list(
  text(
    rule(
      "must be a standard finalizer or have a domain",
      (name) => STANDARD_FINALIZERS.includes(name) || (name.includes("/") && isQualified(name)),
    ),
  ),
  rule("must not ask for two propagations", (all) => !(all.includes("orphan") && all.includes("foregroundDeletion"))),
);

const ownerReferences = list(
  object(
    {
      apiVersion: required(text(rule("must have a version", (value) => !value.endsWith("/")))),
      kind: required(text()),
      name: required(text()),
      uid: required(text()),
      controller: flag,
      blockOwnerDeletion: flag,
    },
    rule("must not be an Event", ({ apiVersion, kind }) => `${apiVersion} ${kind}` !== "v1 Event"),
  ),
  rule("must not have two controllers", (all) => all.filter(({ controller }: Value) => controller).length <= 1),
);

/** The shapes of the fields of metadata that any update may change. */
export const METADATA: Readonly<Record<string, Shape>> = {
  labels: extended(
    map(rule("must be a qualified name", isQualified), text(rule("must be a label value", isLabelValue))),
  ),
  annotations: extended(annotations),
  finalizers: extended(finalizers),
  ownerReferences,
};

/** The shape of an object of which the rules describe only the metadata. */
export const onlyMetadata: Shape = object({ metadata: object(METADATA) });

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
