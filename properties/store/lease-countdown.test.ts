import { expect, test } from "vitest";
import { leaseCountdown } from "./lease-countdown.ts";
import { answerOf, called, StoreHarness } from "./testing.ts";

const lessor = (expiresAt: number) => ({
  primaryTerm: 1,
  clocks: [{ id: 1, expiresAt, revokingUntil: 0, checkpointAt: 1_000_000 }],
  confirming: null,
});
const granted = () =>
  new StoreHarness(leaseCountdown)
    .run({ kind: "leaseGrant", id: 1, ttlUs: 500_000 })
    .lead("m1", 1)
    .step("m1", { server: { lessor: lessor(500_000) } });

const run = (now: number, expiresAt: number) =>
  granted()
    .step("m1", { server: { lessor: lessor(expiresAt) } }, called({ kind: "leaseKeepAlive", id: 1 }, now))
    .send("m1", "c1", answerOf({ kind: "leaseKeepAlive", revision: 1, id: 1, ttlUs: 500_000 }))
    .auditLastStep("m1");

test("a renewal gives a live lease its TTL", () => {
  expect(run(200_000, 700_000)).toBeNull();
  expect(run(200_000, 900_000)).toMatch("time in ms: expected 500, got 700");
  expect(run(200_000, 500_000)).toMatch("does not give it its whole TTL");
  expect(run(600_000, 1_100_000)).toMatch("has expired");
});
