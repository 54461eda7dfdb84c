/**
 * The CEL expressions that randomly generated test runs use, each with a TypeScript function that computes its expected
 * value (cel-spec, Language Definition).
 */
import type { Value } from "../kinds/shape.ts";

/** The value of a boolean CEL expression. Null if its evaluation fails. */
export type Truth = boolean | null;

/**
 * The inputs of an admission policy for a ConfigMap: the data of the object, of its old version and of the policy's
 * parameters.
 */
export interface Seen {
  readonly data: Value;
  /** The data of the old version, or null if the object is new. */
  readonly old: Value;
  /** The data of the parameter object, or null if the policy has no parameters. */
  readonly params: Value;
}

/** Evaluates `holds` on the operands, or returns null (an evaluation error) if an operand is missing. */
function given(operands: readonly Value[], holds: (...values: Value[]) => Truth): Truth {
  return operands.includes(undefined) ? null : holds(...operands);
}

const int = (text: string | undefined) => (/^\d+$/.test(text ?? "") ? Number(text) : undefined);
const atMost = (left: Value, right: Value) => given([left, right], () => left <= right);
const equal = (left: Value, right: Value) => given([left, right], () => left === right);

/** CEL's `||`: the result is true if either side is true, even if the other side fails to evaluate. */
function or(left: Truth, right: Truth): Truth {
  return left === true || right === true ? true : left === null || right === null ? null : false;
}

type Meanings<Input> = ReadonlyMap<string, (input: Input) => Truth>;

/**
 * The CEL expressions that randomly generated admission policies use as match conditions, each with a function that
 * computes its expected value. They read no field that a mutating policy writes.
 */
export const CONDITIONS: Meanings<Seen> = new Map<string, (seen: Seen) => Truth>([
  ["object.data.tier == 'gold'", ({ data }) => equal(data.tier, "gold")],
  ["!has(object.data.tier) || object.data.tier == 'gold'", ({ data }) => (data.tier ?? "gold") === "gold"],
  ["int(object.data.copies) <= 3", ({ data }) => atMost(int(data.copies), 3)],
  [
    "int(object.data.copies) <= 3 || object.data.tier == 'gold'",
    ({ data }) => or(atMost(int(data.copies), 3), equal(data.tier, "gold")),
  ],
  [
    "oldObject == null || object.data.tier == oldObject.data.tier",
    ({ data, old }) => old === null || equal(data.tier, old.tier),
  ],
]);

/** A validation expression that reads `params`, so only a policy with parameters can use it. */
export const WITHIN_PARAMETER = "int(object.data.copies) <= int(params.data.most)";

export const VALIDATIONS: Meanings<Seen> = new Map<string, (seen: Seen) => Truth>([
  ...CONDITIONS,
  ["'team' in object.data", ({ data }) => "team" in data],
  [WITHIN_PARAMETER, ({ data, params }) => atMost(int(data.copies), int(params?.most))],
]);

/** CEL expressions that compile, but fail type checking against the fields of a ConfigMap. */
export const MISTYPED: readonly string[] = [
  "object.replicas > 1",
  "object.data.copies > 1",
  "oldObject.metadata.tier == 'a'",
];

/**
 * A mutation of a policy, which sets one key of a ConfigMap's data. Each mutation sets a different key, so their order
 * does not matter.
 */
interface Mutation {
  readonly type: "applyConfiguration" | "jsonPatch";
  readonly key: string;
  /** Returns the value that the mutation sets, or undefined if its expression fails. */
  readonly textOf: (seen: Seen) => string | undefined;
}

/** A mutation expression that reads `params`, so only a policy with parameters can use it. */
export const COPY_PARAMETER = "Object{data: {'limit': params.data.most}}";

export const MUTATIONS: ReadonlyMap<string, Mutation> = new Map<string, Mutation>([
  ["Object{data: {'team': 'platform'}}", { type: "applyConfiguration", key: "team", textOf: () => "platform" }],
  [
    "[JSONPatch{op: 'add', path: '/data/rank', value: object.data.tier}]",
    { type: "jsonPatch", key: "rank", textOf: ({ data }) => data.tier },
  ],
  // A ConfigMap has no field `extra`.
  [
    "object.data.copies == '4' ? Object{extra: {'a': ['b']}} : Object{data: {'size': 'fits'}}",
    {
      type: "applyConfiguration",
      key: "size",
      textOf: ({ data }) => ((data.copies ?? "4") === "4" ? undefined : "fits"),
    },
  ],
  [COPY_PARAMETER, { type: "applyConfiguration", key: "limit", textOf: ({ params }) => params?.most }],
]);

/**
 * The CEL validation rules for an object with the integer fields `floor`, `ceiling` and `stride`, with their meanings.
 * Rules that use `oldSelf` apply to updates.
 */
export const RULES: Meanings<{ readonly self: Value; readonly oldSelf: Value }> = new Map<
  string,
  (input: Value) => Truth
>([
  ["self.floor <= self.ceiling", ({ self }) => atMost(self.floor, self.ceiling)],
  ["!has(self.floor) || self.floor <= 3", ({ self }) => (self.floor ?? 0) <= 3],
  [
    "self.ceiling % self.stride == 0",
    ({ self }) =>
      given([self.ceiling, self.stride], (ceiling, stride) => (stride === 0 ? null : ceiling % stride === 0)),
  ],
  ["self.stride == 2 || self.floor <= 3", ({ self }) => or(equal(self.stride, 2), atMost(self.floor, 3))],
  ["oldSelf.ceiling <= self.ceiling", ({ self, oldSelf }) => atMost(oldSelf.ceiling, self.ceiling)],
]);
