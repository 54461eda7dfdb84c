import { expect, test } from "vitest";
import { quantityOf } from "./objects.ts";

test.each([
  ["1n", 1e-9],
  ["1u", 1e-6],
  ["500m", 0.5],
  ["2E3", 2000],
  ["2P", 2e15],
  ["2E", 2e18],
  ["1Pi", 2 ** 50],
  ["1Ei", 2 ** 60],
])("the quantity %s is %d", (quantity, value) => {
  expect(quantityOf(quantity)).toBe(value);
});
