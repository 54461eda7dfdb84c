import { expect, test } from "vitest";
import { leaseTimeToLive } from "./lease-time-to-live.ts";
import { answerOf, called, putOf, StoreHarness } from "./testing.ts";

const lessor = (expiresAt: number) => ({
  primaryTerm: 1,
  clocks: [{ id: 1, expiresAt, revokingUntil: 0, checkpointAt: 1_000_000 }],
  confirming: null,
});
const granted = () =>
  new StoreHarness(leaseTimeToLive)
    .run({ kind: "leaseGrant", id: 1, ttlUs: 500_000 })
    .lead("m1", 1)
    .step("m1", { server: { lessor: lessor(500_000) } });

const run = (ttlUs: number, keys: string[]) =>
  granted()
    .run(putOf("a", "1", { lease: 1 }))
    .step("m1", {}, called({ kind: "leaseTimeToLive", id: 1 }, 200_000))
    .send("m1", "c1", answerOf({ kind: "leaseTimeToLive", revision: 2, id: 1, grantedTtlUs: 500_000, ttlUs, keys }))
    .auditLastStep("m1");

test("the answer has the time that is left, and the keys", () => {
  expect(run(300_000, ["a"])).toBeNull();
  expect(run(500_000, ["a"])).toMatch("ttlUs: expected 300000, got 500000");
  expect(run(300_000, [])).toMatch('keys: expected ["a"], got []');
});
