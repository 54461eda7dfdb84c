/** Edits of JSON values, the notation in which the recorded table states its objects. */
import { isObject } from "../../../models/kernel/index.ts";
import { same } from "../../cluster/objects.ts";
import type { Value } from "../kinds/shape.ts";

/** New values by their JSON pointers (RFC 6901). The value {@link ABSENT} removes a field. */
export type Edit = Readonly<Record<string, Value>>;

const ABSENT = "<absent>";

export function pointerTo(parent: string, step: string): string {
  return `${parent}/${step.replaceAll("~", "~0").replaceAll("/", "~1")}`;
}

function stepsOf(pointer: string): readonly string[] {
  const steps = pointer.split("/").slice(1);
  return steps.map((step) => step.replaceAll("~1", "/").replaceAll("~0", "~"));
}

export function valueAt(value: Value, pointer: string): Value {
  return stepsOf(pointer).reduce((part, step) => part?.[step], value);
}

/** Returns a copy of a value in which the part at `steps` is replaced. A value without that part's parent is kept. */
function replaced(value: Value, [step, ...rest]: readonly string[], replace: (old: Value) => Value): Value {
  if (step === undefined) return replace(value);
  if (Array.isArray(value)) return value.map((one, i) => (String(i) === step ? replaced(one, rest, replace) : one));
  if (!isObject(value)) return value;
  const { [step]: old, ...others } = value;
  const inner = replaced(old, rest, replace);
  return inner === undefined ? others : { ...value, [step]: inner };
}

function applied(value: Value, edit: Edit, choose: (old: Value, given: Value) => Value): Value {
  let result = value;
  for (const [pointer, given] of Object.entries(edit))
    result = replaced(result, stepsOf(pointer), (old) => choose(old, given === ABSENT ? undefined : given));
  return result;
}

export function edited(value: Value, edit: Edit): Value {
  return applied(value, edit, (_old, given) => given);
}

/** Applies an edit only to the fields that the value lacks. */
export function withDefaults(value: Value, defaults: Edit): Value {
  return applied(value, defaults, (old, given) => old ?? given);
}

/** Whether two values are both objects, or lists of the same length, and so can be compared part by part. */
export function areAlike(left: Value, right: Value): boolean {
  return Array.isArray(left) ? Array.isArray(right) && left.length === right.length : isObject(left) && isObject(right);
}

/** Returns the edit that turns `from` into `to`. */
export function editBetween(from: Value, to: Value, pointer = ""): Edit {
  if (same(from, to)) return {};
  if (!areAlike(from, to)) return { [pointer]: to === undefined ? ABSENT : to };
  const steps = Object.keys({ ...from, ...to });
  return Object.assign({}, ...steps.map((step) => editBetween(from[step], to[step], pointerTo(pointer, step))));
}
