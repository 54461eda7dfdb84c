import { expect, test } from "vitest";
import { commandOf, logOf } from "../raft/testing.ts";
import { leasesAreChecked } from "./leases-are-checked.ts";
import { fired, StoreHarness } from "./testing.ts";

const lessor = (expiresAt: number) => ({
  primaryTerm: 1,
  clocks: [{ id: 1, expiresAt, revokingUntil: 0, checkpointAt: 1_000_000 }],
  confirming: null,
});
const granted = () =>
  new StoreHarness(leasesAreChecked)
    .run({ kind: "leaseGrant", id: 1, ttlUs: 500_000 })
    .lead("m1", 1)
    .step("m1", { server: { lessor: lessor(500_000) } });

function run(now: number, revokes: boolean) {
  const harness = granted();
  const member = harness.member("m1");
  member.state = { ...member.state, tickedAt: now };
  const revocation = commandOf(1, JSON.stringify({ id: "e", op: { kind: "leaseRevoke", id: 1 } }));
  return harness
    .step("m1", revokes ? { raft: { log: logOf(1, revocation) } } : {}, fired("lease", now))
    .auditLastStep("m1");
}

test("exactly the expired leases are revoked", () => {
  expect(run(500_000, true)).toBeNull();
  expect(run(400_000, false)).toBeNull();
  expect(run(400_000, true)).toMatch("has 100 ms left");
  expect(run(500_000, false)).toMatch("does not revoke lease 1");
});
