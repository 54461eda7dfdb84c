import { expect, test } from "vitest";
import { overlay } from "./overlay.ts";

test("objects are merged field by field, and null removes a field", () => {
  expect(overlay({ a: { b: 1, c: 2 }, d: 3 }, { a: { c: null, e: 4 }, d: undefined })).toEqual({
    a: { b: 1, e: 4 },
    d: 3,
  });
});

test("list elements are merged by name, and appended otherwise", () => {
  const list = [{ name: "main", image: "a" }, { key: "x" }];
  expect(overlay(list, [{ name: "main", tty: true }, { key: "x" }, { name: "side" }])).toEqual([
    { name: "main", image: "a", tty: true },
    { key: "x" },
    { key: "x" },
    { name: "side" },
  ]);
  expect(list).toHaveLength(2);
});
