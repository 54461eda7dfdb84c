/**
 * An independent description of some of the API's validation, as data. It judges requests about objects whose state
 * changes during a run, for which `../recorded` can have no answer.
 */

// biome-ignore lint/suspicious/noExplicitAny: rules read manifests of any kind, also wrong ones.
export type Value = any;

export interface Rule {
  /** The requirement in words, such as `must be at least 1`. */
  readonly text: string;
  /** Whether a value satisfies the rule. In a rule for updates, `old` is the stored object. */
  readonly holds: (value: Value, old: Value) => boolean;
  /** For a rule of updates: valid and invalid merge patches, which runs send as dry runs. */
  readonly examples: readonly Value[];
}

export function rule(text: string, holds: Rule["holds"], ...examples: readonly Value[]): Rule {
  return { text, holds, examples };
}

/** The description of a field: its type and its validation rules. */
export interface Shape {
  readonly type: "object" | "map" | "list" | "string" | "boolean" | "any";
  readonly rules: readonly Rule[];
  /** The shapes of an object's known fields. The object may have other fields, which the rules do not cover. */
  readonly fields?: Readonly<Record<string, Shape>>;
  /** The shape of the elements of a list, or of the values of a map. */
  readonly each?: Shape;
  readonly isRequired?: boolean;
  /** Whether the server may set the field, or add to it, in ways that the rules do not state. */
  readonly isExtended?: boolean;
}

export function object(fields: Readonly<Record<string, Shape>>, ...rules: readonly Rule[]): Shape {
  return { type: "object", fields, rules };
}

export function list(each: Shape, ...rules: readonly Rule[]): Shape {
  return { type: "list", each, rules };
}

/** Returns the shape of a map whose keys satisfy `ofKeys`. */
export function map(ofKeys: Rule, each: Shape, ...rules: readonly Rule[]): Shape {
  const hasKeys = (value: Value) => Object.keys(value).every((key) => ofKeys.holds(key, null));
  return { type: "map", each, rules: [rule(`has a key that is wrong: it ${ofKeys.text}`, hasKeys), ...rules] };
}

export function required(shape: Shape): Shape {
  return { ...shape, isRequired: true };
}

export function extended(shape: Shape): Shape {
  return { ...shape, isExtended: true };
}

/** The rules for the objects of one kind. */
export interface KindRules {
  readonly apiVersion: string;
  readonly kind: string;
  /** The fields whose rules are stated completely. None of them has a default. */
  readonly shape: Shape;
  /** Whether the shape has all fields of the kind, so that it also judges new objects. */
  readonly isComplete?: boolean;
  /** The rules for updates. They judge their own examples, and patches of the shape's fields. */
  readonly changes?: readonly Rule[];
  /** The rules for updates of the status. */
  readonly statusChanges?: readonly Rule[];
  /** Whether no other rule of the kind can refuse an example patch of this stored object. The default is true. */
  readonly decidesFor?: (stored: Value) => boolean;
}
