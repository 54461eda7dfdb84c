import { expect, test } from "vitest";
import { clientLeaseIsCertain } from "./client-lease-is-certain.ts";
import { fired, StoreHarness } from "./testing.ts";

function run(validUntil: number, now: number, holds: string | null = "l") {
  const harness = new StoreHarness(clientLeaseIsCertain).call("c1", "m1", "r", {
    kind: "leaseGrant",
    id: 1,
    ttlUs: 1100,
  });
  const lease = { id: 1, ttlUs: 1100, validUntil, holds, renewal: null, keepUntil: 0, endpoint: 0, failures: 0 };
  const session = harness.client("c1").state.sessions[0]!;
  const work = { ...session.work, request: { kind: "lock", name: "l" }, call: null } as never;
  return harness.stepClient("c1", { sessions: [{ ...session, lease, work }] }, fired("t", now)).violated;
}

test("a lease counts from when it was asked for", () => {
  expect(run(999, 500)).toBeNull();
  expect(run(1100, 500)).toMatch("too long");
  expect(run(999, 999)).toMatch("c1 holds l by lease 1, which may have expired");
  expect(run(999, 500, null)).toMatch("c1 holds l without watching the end of lease 1");
});
