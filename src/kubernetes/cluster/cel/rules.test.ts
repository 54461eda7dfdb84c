import { expect, test } from "vitest";
import type { Schema } from "../../../../models/apiserver/kinds/custom/schema.ts";
import type { Json } from "../../../../models/machinery/kinds/index.ts";
import { checkRules, validateByRules } from "./index.ts";

const TEXT = { type: "string" };
const ruled = (schema: object, rule: string, more: object = {}) => ({
  ...schema,
  "x-kubernetes-validations": [{ rule, ...more }],
});
const object = (properties: object) => ({ type: "object", properties }) as Schema;
const list = (items: object, more: object = {}) => ({ type: "array", items, ...more });
const KEYED = { "x-kubernetes-list-type": "map", "x-kubernetes-list-map-keys": ["k"] };

/** The errors of the field `a`, and then its warnings. */
function validate(schema: object, a: Json, old?: Json): string[] {
  const { errors, warnings } = validateByRules(object({ a: schema }), { a }, old === undefined ? old : { a: old });
  return [...errors.map(({ field, message }) => `${field}: ${message}`), ...warnings.map((text) => `warning ${text}`)];
}

test.each<[object, string, Json]>([
  [{ type: "number" }, "self / 2.0 == 0.5", 1],
  [{ "x-kubernetes-int-or-string": true }, "type(self) == int ? self == 1 : self == '1%'", 1],
  [{ ...TEXT, format: "duration" }, "self == duration('48h')", "2 days"],
  [{ ...TEXT, format: "date-time" }, "self == timestamp('2020-01-01T00:00:00Z')", "2020-01-01T02:00:00+02:00"],
  [list(TEXT), "isQuantity(self[0]) && !isQuantity(self[1])", ["1Gi", "lots"]],
  [{ ...TEXT, format: "date" }, "self < timestamp('2020-01-02T00:00:00Z')", "2020-01-01"],
  [{ ...TEXT, format: "byte" }, "self == b'ab'", "YWI="],
  [
    object({ "a-b": TEXT, namespace: TEXT }),
    "self.a__dash__b == self.namespace + self.__namespace__",
    { "a-b": "xx", namespace: "x" },
  ],
  [object({ b: { ...TEXT, nullable: true } }), "!has(self.b)", { b: null }],
  [list(TEXT, { "x-kubernetes-list-type": "set" }), "self == ['b', 'a'] && size(self + ['a']) == 2", ["a", "b"]],
])("a value of the schema %j passes %s", (schema, rule, value) => {
  expect(validate(ruled(schema, rule), value)).toEqual([]);
  expect(validate(ruled(schema, `!(${rule})`), value)).toEqual([expect.stringContaining("failed rule")]);
});

test("a rule that cannot be evaluated is an error, also for a value that has not changed", () => {
  const schema = ruled(object({ b: TEXT }), "self.b == ''");
  expect(validate(schema, {}, {})).toEqual([
    `a: Invalid value: "object": no such key: b evaluating rule: self.b == ''`,
  ]);
});

test("a rule has its own message, reason and path", () => {
  const more = {
    messageExpression: "'not ' + self.m.k",
    message: "no",
    reason: "FieldValueForbidden",
    fieldPath: ".m['k.l']",
  };
  const schema = ruled(object({ m: { type: "object", additionalProperties: TEXT } }), "false", more);
  expect(validate(schema, { m: { k: "v" } })).toEqual(["a.m[k.l]: Forbidden: not v"]);
  expect(validate(schema, {})).toEqual(["a.m[k.l]: Forbidden: no"]);
});

test("a transition rule compares elements by their keys, and needs an old value unless that is optional", () => {
  const schema = list(object({ k: TEXT, v: ruled(TEXT, "self == oldSelf", { message: "fixed" }) }), KEYED);
  const one = { k: "1", v: "a" };
  const two = { k: "2", v: "b" };
  expect(validate(schema, [two, one], [one])).toEqual([]);
  expect(validate(schema, [two, { ...one, v: "c" }], [one])).toEqual(['a[1].v: Invalid value: "c": fixed']);
  expect(validate(ruled(TEXT, "oldSelf.hasValue()", { optionalOldSelf: true }), "new")).toHaveLength(1);
});

test("an update may keep a value that breaks a rule, with a warning", () => {
  const schema = list(ruled(TEXT, "self != 'x'", { message: "no" }));
  expect(validate(schema, ["x"], ["x"])).toEqual(['warning a[0]: Invalid value: "x": no']);
  expect(validate(schema, ["x", "y"], ["x"])).toEqual(['a[0]: Invalid value: "x": no']);
});

test("no further rule runs once the budget of an object is spent", () => {
  const schema = list(ruled(TEXT, "!self.contains(self + 'b')"));
  expect(validate(schema, Array(20).fill("a".repeat(9000)))).toEqual([
    expect.stringMatching(/^a\[12\].*running out of cost budget/),
  ]);
});

const QUADRATIC = "self.all(x, self.exists_one(y, x == y))";

test.each<[object, string]>([
  [ruled(list({ ...TEXT, maxLength: 60 }, { maxItems: 100 }), QUADRATIC), ""],
  [
    ruled(list({ ...TEXT, maxLength: 60 }, { maxItems: 600 }), QUADRATIC),
    "estimated rule cost exceeds budget by factor of 1.0",
  ],
  [ruled(object({}), "self.b == 1"), "undefined field 'b'"],
  [ruled(TEXT, "self"), "cel expression must evaluate to a bool"],
  [ruled(TEXT, "true", { messageExpression: "1" }), "messageExpression must evaluate to a string"],
  [ruled(TEXT, "true", { fieldPath: ".b" }), "must be a valid path"],
  [ruled(TEXT, "true", { optionalOldSelf: true }), "may not be set if oldSelf is not used in rule"],
  [list(ruled({ type: "integer" }, "self == oldSelf")), "uncorrelatable portion of the schema within s.properties[a]"],
])("the definition %j has the mistake: %s", (schema, mistake) => {
  const messages = checkRules(object({ a: schema }), "s").map(({ message }) => message);
  expect(messages).toEqual(mistake === "" ? [] : [expect.stringContaining(mistake)]);
});
