import { expect, test } from "vitest";
import { normalizeMessage } from "../harness/run/cause.ts";
import { describeMismatch, findMismatch } from "./mismatch.ts";

const many = Array.from({ length: 100 }, (_, i) => i);

test.each([
  [{ kvs: [1], count: 6 }, { kvs: [], count: 4 }, "count: expected 6, got 4"],
  [{ kvs: [{ value: "a" }] }, { kvs: [{ value: "b" }] }, 'kvs[0].value: expected "a", got "b"'],
  [{ voters: ["a", "b"] }, { voters: ["a", "c"] }, 'voters: expected ["a","b"], got ["a","c"]'],
  [{ many }, { many: [...many, 7] }, "many[100]: expected nothing, got 7"],
  [{}, { more: null }, "more: expected nothing, got null"],
  [{ key: "secret".repeat(50) }, {}, "key: expected [300 characters], got nothing"],
  [{ pod: { name: "a", many } }, {}, 'pod: expected {name: "a", many: …}, got nothing'],
  [[], {}, "value: expected [], got {}"],
  [{ a: [1, { b: 2 }], c: undefined }, { a: [1, { b: 2 }] }, null],
])("names the first difference, case %#", (expected, actual, text) => {
  expect(findMismatch("", expected, actual)).toBe(text);
});

test("mismatches are grouped by their field, whatever the values", () => {
  const keyOf = (field: string, value: unknown) => normalizeMessage(describeMismatch(field, 1, value));
  expect(keyOf("count", 2)).toBe(keyOf("count", "two"));
  expect(keyOf("count", 2)).not.toBe(keyOf("revision", 2));
});
