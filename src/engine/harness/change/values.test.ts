import { expect, test } from "vitest";
import { findChangedShape, findDifference, findEnclosingDifference, formatValue } from "./values.ts";

test("the contents of maps, sets and instances count, but their classes do not", () => {
  const logOf = (entries: readonly number[]) =>
    new (class {
      readonly entries = new Map([["a", new Set(entries)]]);
    })();
  expect(findDifference(logOf([1, Number.NaN]), logOf([1, Number.NaN]))).toBeNull();
  expect(findDifference(logOf([1]), logOf([1, 2]))).toEqual({ path: ".entries.0.1.1", before: undefined, after: 2 });
});

test("the enclosing difference has every field that differs, and no other", () => {
  const call = (request: object) => ({ message: { id: 1, request: { namespace: "a", ...request } } });
  const update = call({ verb: "update", resource: "autoscalers", object: { ready: 1 } });
  expect(findEnclosingDifference(update, call({ verb: "patch", resource: "deployments" }))).toEqual({
    path: ".message.request",
    before: { verb: "update", resource: "autoscalers", object: { ready: 1 } },
    after: { verb: "patch", resource: "deployments" },
  });
  expect(findEnclosingDifference({ terms: [1, 2] }, { terms: [1, 3] })).toEqual({
    path: ".terms.1",
    before: 2,
    after: 3,
  });
  const write = (n: number) => ({ metadata: { name: "web", revision: n }, ports: [80, n], key: Buffer.of(1, n) });
  expect(formatValue(findEnclosingDifference(write(1), write(2))?.after)).toBe(
    '{"metadata":{"revision":2},"ports":[80,2],"key":"2 bytes"}',
  );
  expect(findEnclosingDifference([{ verb: "put", key: "a" }], [{ verb: "get", key: "b" }])?.path).toBe(".0");
  expect(findEnclosingDifference(update, structuredClone(update))).toBeNull();
});

test("a first state has another shape if it has other fields or containers, and not for other values", () => {
  expect(findChangedShape({ a: { n: 1, l: [], v: null } }, { a: { n: 2, l: [1], v: {} } }, true)).toBeNull();
  expect(findChangedShape({ a: { n: 1 } }, { a: { n: 1, m: 0 } }, false)).toBe(".a.m");
  expect(findChangedShape({ votes: [] }, { votes: new Set() }, false)).toBe(".votes");
});
