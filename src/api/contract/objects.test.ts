import { expect, test } from "vitest";
import { deepCopy, referrersIn } from "./objects.ts";

test("a copy keeps shared objects and cycles, and shares nothing with its original", () => {
  const message = { term: 1 };
  const value = { sent: [message], byMessage: new Map([[message, message]]), self: {} };
  value.self = value;
  const copy = deepCopy(value);
  expect(copy).toStrictEqual(value);
  expect(copy.self).toBe(copy);
  expect(copy.byMessage.get(copy.sent[0]!)).toBe(copy.sent[0]);
  expect([...referrersIn(copy).keys()].filter((object) => referrersIn(value).has(object))).toEqual([]);
});

test("a getter of a copy reads the copy", () => {
  const copy = deepCopy({
    items: [1],
    get count() {
      return this.items.length;
    },
  });
  copy.items.push(2);
  expect(copy.count).toBe(2);
});

test("a frozen constant keeps its identity", () => {
  const constant = Object.freeze({ role: "leader" });
  expect(deepCopy({ roles: [constant] }).roles[0]).toBe(constant);
});

test.each<[string, object]>([
  ["a field named __proto__", JSON.parse('{ "__proto__": { "x": 1 } }')],
  ["a symbol as a key", { [Symbol.for("key")]: 1 }],
  ["a Set", { seen: new Set([{}]) }],
])("a copy of %s is equal", (_, value) => {
  const copy = deepCopy(value);
  expect(copy).not.toBe(value);
  expect(copy).toStrictEqual(value);
});

test("a long linked list does not overflow the stack", () => {
  let list: object = {};
  for (let i = 0; i < 10_000; i++) list = { next: list };
  expect(referrersIn(deepCopy(list)).size).toBe(10_001);
});
