import { expect, test } from "vitest";
import { NameTable } from "./name-table.ts";

test("makes each value once, even for names of the same length", () => {
  let made = 0;
  const table = new NameTable(() => made++);
  expect(["ab", "cd", "ab", "ab", "", "x".repeat(64), "", "cd"].map((name) => table.get(name))).toEqual([
    0, 1, 0, 0, 2, 3, 2, 1,
  ]);
});
