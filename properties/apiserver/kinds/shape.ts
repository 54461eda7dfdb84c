/**
 * An independent description of the API's defaults and validation, as data. Each rule comes with boundary examples,
 * some valid and some invalid. Runs send the examples as dry runs, and the rules predict the responses.
 */

// biome-ignore lint/suspicious/noExplicitAny: rules read manifests of any kind, also wrong ones.
export type Value = any;

export interface Rule {
  /** The requirement in words, such as `must be at least 1`. */
  readonly text: string;
  /** Whether a value satisfies the rule. In a rule for updates, `old` is the stored object. */
  readonly holds: (value: Value, old: Value) => boolean;
  /** Valid and invalid values to try. In a rule for an object, they are merge patches of the shape's sample. */
  readonly examples: readonly Value[];
}

export function rule(text: string, holds: Rule["holds"], ...examples: readonly Value[]): Rule {
  return { text, holds, examples };
}

/** The description of a field: its type, its validation rules, its default and a sample value. */
export interface Shape {
  readonly type: "object" | "map" | "list" | "string" | "integer" | "boolean" | "any";
  /** A small valid value of the field. The test examples for its validation rules are derived from this value. */
  readonly sample: Value;
  readonly rules: readonly Rule[];
  /** The shapes of an object's known fields. The object may have other fields, which the rules do not cover. */
  readonly fields?: Readonly<Record<string, Shape>>;
  /** The shape of the elements of a list, or of the values of a map. */
  readonly each?: Shape;
  readonly isRequired?: boolean;
  /** Computes the field's default from the parent object, in which the earlier fields already have their defaults. */
  readonly fallback?: (parent: Value) => Value;
  /** Applies the server's changes to a value that cannot be expressed as the default of a single field. */
  readonly prepare?: (value: Value) => Value;
  /** Whether the server may set the field, or add to it, in ways that the rules do not state. */
  readonly isExtended?: boolean;
  /**
   * If set, the only values, besides the valid `sample`, that runs send to test this field. They replace the examples
   * of its rules and subfields, to avoid repeating those that are tested where the same shape is used elsewhere.
   */
  readonly only?: readonly Value[];
}

export function object(sample: object, fields: Readonly<Record<string, Shape>>, ...rules: readonly Rule[]): Shape {
  return { type: "object", sample, fields, rules };
}

export function list(each: Shape, ...rules: readonly Rule[]): Shape {
  return { type: "list", sample: [each.sample], each, rules };
}

/**
 * Returns the shape of a map with the given shapes of keys and values.
 *
 * @param keys the shape of the keys; its sample is the key of the map's sample
 */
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

/**
 * Returns the shape with a default.
 *
 * @param fallback the default, or a function that computes it from the parent object and returns undefined where there
 *   is none
 */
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

/**
 * Returns a field's description (its shape) with the same validation rules but fewer test examples: runs send only its
 * valid sample and the values in `only`.
 */
export function briefly(shape: Shape, ...only: readonly Value[]): Shape {
  return { ...shape, only };
}

/** The rules for the objects of one kind. */
export interface KindRules {
  readonly apiVersion: string;
  readonly kind: string;
  readonly shape: Shape;
  /** The rules for updates. Their examples are merge patches of a stored object. */
  readonly changes?: readonly Rule[];
  /** The rules for updates of the status. Their examples are merge patches of a stored object. */
  readonly statusChanges?: readonly Rule[];
  /**
   * Returns the updated object after the server has restored or dropped fields, as it does before it validates an
   * update.
   */
  readonly prepareUpdate?: (object: Value, old: Value) => Value;
  /** For a custom resource: the definition for which the rules hold. */
  readonly definition?: Value;
  /**
   * Whether these validation rules predict the server's response reliably only for their own test examples, because
   * they omit checks of CEL, PEM, permissions or reserved names.
   */
  readonly isPartial?: boolean;
  /** Whether only an API server with CEL checks the kind. Clusters with the default admission plugins have one. */
  readonly needsCel?: boolean;
  /**
   * A merge patch that turns the kind's valid sample into the object that runs create and store, so that they can send
   * the test updates against it.
   */
  readonly subject?: object;
}
