/**
 * A second statement of the API's defaults and validation, as data. Each rule comes with examples at its edges, of which
 * some are valid and some are not. Runs send them as dry runs, and the rules say which answer is due.
 */

// biome-ignore lint/suspicious/noExplicitAny: rules read manifests of any kind, also wrong ones.
export type Value = any;

export interface Rule {
  /** What is demanded, such as `must be at least 1`. */
  readonly text: string;
  /** `old` is the stored object, in a rule for changes. */
  readonly holds: (value: Value, old: Value) => boolean;
  /** Values to try. Those of an object are merge patches of its sample. */
  readonly examples: readonly Value[];
}

export function rule(text: string, holds: Rule["holds"], ...examples: readonly Value[]): Rule {
  return { text, holds, examples };
}

/** What a field may contain. */
export interface Shape {
  readonly type: "object" | "map" | "list" | "string" | "integer" | "boolean" | "any";
  /** A small valid value. */
  readonly sample: Value;
  readonly rules: readonly Rule[];
  /** An object may have other fields too. Nothing is known about those. */
  readonly fields?: Readonly<Record<string, Shape>>;
  /** The elements of a list, or the values of a map. */
  readonly each?: Shape;
  readonly isRequired?: boolean;
  /** The default, given the object with the defaults of its earlier fields. */
  readonly fallback?: (parent: Value) => Value;
  /** Makes the changes to an object that are no default of one field. */
  readonly prepare?: (value: Value) => Value;
  /** Whether the server may set the field, or add to it, in ways that the rules do not state. */
  readonly isExtended?: boolean;
  /** These replace all examples of a shape that has them at another place. */
  readonly only?: readonly Value[];
}

export function object(sample: object, fields: Readonly<Record<string, Shape>>, ...rules: readonly Rule[]): Shape {
  return { type: "object", sample, fields, rules };
}

export function list(each: Shape, ...rules: readonly Rule[]): Shape {
  return { type: "list", sample: [each.sample], each, rules };
}

/** @param keys its sample is the key of the map's sample */
export function map(keys: Shape, each: Shape, ...rules: readonly Rule[]): Shape {
  const ofKeys = keys.rules.map(({ text, holds, examples }) =>
    rule(
      `has a key that is wrong: it ${text}`,
      (value) => Object.keys(value).every((key) => holds(key, null)),
      ...(keys.only ?? examples).map((key) => ({ [key]: each.sample })),
    ),
  );
  return { type: "map", sample: { [keys.sample]: each.sample }, each, rules: [...ofKeys, ...rules] };
}

export function required(shape: Shape): Shape {
  return { ...shape, isRequired: true };
}

/** @param fallback a value, or a function of the object; undefined: it has no default there */
export function withDefault(
  shape: Shape,
  fallback: NonNullable<Shape["fallback"]> | object | string | number | boolean,
): Shape {
  return { ...shape, fallback: typeof fallback === "function" ? (fallback as Shape["fallback"] & {}) : () => fallback };
}

export function extended(shape: Shape): Shape {
  return { ...shape, isExtended: true };
}

export function prepared(shape: Shape, prepare: (value: Value) => Value): Shape {
  return { ...shape, prepare };
}

export function withRules(shape: Shape, ...rules: readonly Rule[]): Shape {
  return { ...shape, rules: [...shape.rules, ...rules] };
}

/** The shape with just these examples. */
export function briefly(shape: Shape, ...only: readonly Value[]): Shape {
  return { ...shape, only };
}

/** The rules for the objects of one kind. */
export interface KindRules {
  readonly apiVersion: string;
  readonly kind: string;
  readonly shape: Shape;
  /** The rules for a change. Their examples are merge patches of a stored object. */
  readonly changes?: readonly Rule[];
  /** The same for a change of the status. */
  readonly statusChanges?: readonly Rule[];
  /** What the server restores or drops in an update. */
  readonly prepareUpdate?: (object: Value, old: Value) => Value;
  /** For a custom resource: the definition for which the rules hold. */
  readonly definition?: Value;
  /** Whether the rules hold only for their examples: they may leave out CEL, PEM, permissions or reserved names. */
  readonly isPartial?: boolean;
  /** Whether only an API server with CEL checks the kind. Clusters with the default admission plugins have one. */
  readonly needsCel?: boolean;
  /** A merge patch of the sample, for an object that runs create only to try changes of it. */
  readonly subject?: object;
}
