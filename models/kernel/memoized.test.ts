import { expect, test } from "vitest";
import { forgetMemos, memoized } from "./memoized.ts";

test("a result is computed once for each object, even if it is null or zero", () => {
  const computed: number[][] = [];
  const first = memoized((list: number[]) => {
    computed.push(list);
    return list[0] ?? null;
  });
  const zero = [0];
  const equal = [0];
  const empty: number[] = [];
  expect([zero, empty, zero, empty, equal].map((list) => first(list))).toEqual([0, null, 0, null, 0]);
  expect(computed).toEqual([zero, empty, equal]);
});

test("a result is computed again after the memos have been emptied", () => {
  const copy = memoized((items: number[]) => [...items]);
  const list = [1];
  const first = copy(list);
  forgetMemos();
  expect(copy(list)).not.toBe(first);
});
