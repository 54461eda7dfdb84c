import { expect, test } from "vitest";
import { leaseTtlGranted } from "./lease-ttl-granted.ts";
import { answerOf, StoreHarness } from "./testing.ts";

const run = (askedUs: number, ttlUs: number) =>
  new StoreHarness(leaseTtlGranted)
    .call("c1", "m1", "r", { kind: "leaseGrant", id: 1, ttlUs: askedUs })
    .send("m1", "c1", answerOf({ kind: "leaseGrant", revision: 1, id: 1, ttlUs })).violated;

test("a TTL is raised to the minimum, and no further", () => {
  expect(run(1000, 300_000)).toBeNull();
  expect(run(400_000, 400_000)).toBeNull();
  expect(run(1000, 1000)).toMatch("TTL in ms: expected 300, got 1");
  expect(run(400_000, 500_000)).toMatch("TTL in ms: expected 400, got 500");
});
