/** Optional values (cel-go cel/library.go, optionalLib). */
import { type Overload, overload } from "../language/functions.ts";
import {
  Duration,
  fail,
  type List,
  NONE,
  numberOf,
  Optional,
  SECOND_NS,
  shown,
  sizeOf,
  Timestamp,
  type Value,
} from "../language/values.ts";
import { interpreted } from "./operators.ts";

function isZero(value: Value): boolean {
  if (value instanceof Optional) return false;
  if (value instanceof Duration) return value.ns === 0n;
  // Go's zero time is the start of the year 1.
  if (value instanceof Timestamp) return value.ns === -62_135_596_800n * SECOND_NS;
  return value === null || value === false || Number(numberOf(value)) === 0 || sizeOf(value) === 0;
}

function unwrap(list: List): List {
  return list.flatMap((element) => {
    if (!(element instanceof Optional)) return fail(`value ${shown(element)} is not optional`);
    return element.value === undefined ? [] : [element.value];
  });
}

export function optionals(): Overload[] {
  return [
    overload("'optional.of'(V): optional(V)", (value: Value) => new Optional(value)),
    overload("'optional.ofNonZeroValue'(V): optional(V)", (value: Value) =>
      isZero(value) ? NONE : new Optional(value),
    ),
    overload("'optional.none'(): optional(V)", () => NONE),
    overload("optional(V).value(): V", ({ value }: Optional) =>
      value === undefined ? fail("optional.none() dereference") : value,
    ),
    overload("optional(V).hasValue(): bool", ({ value }: Optional) => value !== undefined),
    overload("list(V).first(): optional(V)", (list: List) => new Optional(list[0])),
    overload("list(V).last(): optional(V)", (list: List) => new Optional(list.at(-1))),
    overload("'optional.unwrap'(list(optional(V))): list(V)", unwrap),
    overload("list(optional(V)).unwrapOpt(): list(V)", unwrap),
    ...[
      "optional(V).or(optional(V)): optional(V)",
      "optional(V).orValue(V): V",
      "'_[?_]'(list(V), int): optional(V)",
      "'_[?_]'(optional(list(V)), int): optional(V)",
      "'_[?_]'(map(K, V), K): optional(V)",
      "'_[?_]'(optional(map(K, V)), K): optional(V)",
      "'_[_]'(optional(list(V)), int): optional(V)",
      "'_[_]'(optional(map(K, V)), K): optional(V)",
    ].map(interpreted),
  ];
}
