import { expect, test } from "vitest";
import { findChangedShape, findDifference } from "./values.ts";

test("the contents of maps, sets and instances count, but their classes do not", () => {
  const logOf = (entries: readonly number[]) =>
    new (class {
      readonly entries = new Map([["a", new Set(entries)]]);
    })();
  expect(findDifference(logOf([1, Number.NaN]), logOf([1, Number.NaN]))).toBeNull();
  expect(findDifference(logOf([1]), logOf([1, 2]))).toEqual({ path: ".entries.0.1.1", before: undefined, after: 2 });
});

test("a first state has another shape if it has other fields or containers, and not for other values", () => {
  expect(findChangedShape({ a: { n: 1, l: [], v: null } }, { a: { n: 2, l: [1], v: {} } }, true)).toBeNull();
  expect(findChangedShape({ a: { n: 1 } }, { a: { n: 1, m: 0 } }, false)).toBe(".a.m");
  expect(findChangedShape({ votes: [] }, { votes: new Set() }, false)).toBe(".votes");
});
