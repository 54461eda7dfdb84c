import { expect, test } from "vitest";
import { clientKeepsLeases } from "./client-keeps-leases.ts";
import { fired, StoreHarness } from "./testing.ts";

function run(now: number, renews: boolean) {
  const harness = new StoreHarness(clientKeepsLeases);
  const lease = {
    id: 1,
    ttlUs: 900,
    validUntil: 0,
    holds: null,
    renewal: null,
    keepUntil: 1000,
    endpoint: 0,
    failures: 0,
  };
  const renewal = { id: "r", endpoint: "m1", request: { kind: "leaseKeepAlive", id: 1 } as const, sentAt: now };
  const session = { ...harness.client("c1").state.sessions[0]!, lease };
  const next = renews ? { ...session, lease: { ...lease, renewal } } : session;
  return harness.stepClient("c1", { sessions: [session] }).stepClient("c1", { sessions: [next] }, fired("renew/0", now))
    .violated;
}

test("a lease is renewed for as long as it is to be kept", () => {
  expect(run(900, true)).toBeNull();
  expect(run(1000, false)).toBeNull();
  expect(run(900, false)).toMatch("does not renew lease 1");
  expect(run(1000, true)).toMatch("after it was to leave it");
});
