import { expect, test } from "vitest";
import { HitLedger } from "./hits.ts";

const hitsOf = (count: number) => [{ layout: "file", counts: Float64Array.of(count) }];

test("tasks add up, and are taken once", () => {
  const ledger = new HitLedger();
  ledger.begin()(hitsOf(1));
  ledger.begin()(hitsOf(2));
  const late = ledger.begin();
  expect(ledger.take()).toEqual(hitsOf(3));
  late(hitsOf(4));
  expect(ledger.take()).toEqual([]);
});

test.each(["012", "021", "102", "120", "201", "210"])("batches after a violation do not count: order %s", (order) => {
  const ledger = new HitLedger();
  const ends = [0, 1, 2].map((firstRun) => ledger.begin({ firstRun, isViolated: firstRun > 0 }));
  for (const batch of [...order].map(Number)) ends[batch]!(hitsOf(10 ** batch));
  expect(ledger.take()).toEqual(hitsOf(11));
  ledger.begin({ firstRun: 5, isViolated: false })(hitsOf(1));
  expect(ledger.take()).toEqual(hitsOf(1));
});
