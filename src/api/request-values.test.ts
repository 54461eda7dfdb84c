import { expect, test } from "vitest";
import { type Arbitrary, fc } from "../engine/harness/suite/fast-check.ts";
import { ValueSource } from "./clients/generated.ts";
import { requestValuesOf } from "./request-values.ts";

function valuesOf<T>(arbitrary: Arbitrary<T>): (n: number) => T[] {
  const values = requestValuesOf(new ValueSource("request", arbitrary, false));
  return (n) => values.of(n).map(({ value }) => value as T);
}

test("every request may have every value of a small arbitrary", () => {
  const of = valuesOf(fc.integer({ min: 1, max: 8 }));
  for (const n of [0, 5]) expect(of(n).sort().join("")).toBe("12345678");
});

test("requests of a large arbitrary may be equal, or all different", () => {
  const all = [0, 1, 2, 3].flatMap(valuesOf(fc.integer()));
  expect([all.length, new Set(all).size]).toEqual([8, 5]);
});

test("two requests may be equal in one field and differ in another, also across kinds", () => {
  const key = fc.noBias(fc.nat());
  const put = fc.record({ kind: fc.constant("put"), value: fc.noBias(fc.integer()), key });
  const of = valuesOf(fc.oneof(put, fc.record({ kind: fc.constant("get"), value: fc.constant(null), key })));
  const pairs = of(0).flatMap((a) => of(1).map((b) => `${a.kind} ${b.kind} ${a.key === b.key} ${a.value === b.value}`));
  for (const isSameKey of [true, false]) {
    expect(pairs).toContain(`put get ${isSameKey} false`);
    for (const isSameValue of [true, false]) expect(pairs).toContain(`put put ${isSameKey} ${isSameValue}`);
  }
  expect(of(0)).toHaveLength(6);
});

test("all values meet the conditions of the arbitrary", () => {
  const of = valuesOf(fc.record({ from: fc.nat(9), to: fc.nat(9) }).filter(({ from, to }) => from !== to));
  expect(of(0).length).toBeGreaterThan(2);
  expect(of(0).filter(({ from, to }) => from === to)).toEqual([]);
});
