import { expect, test } from "vitest";
import { clientLeaseIsCertain } from "./client-lease-is-certain.ts";
import { fired, StoreDrill } from "./testing.ts";

function run(validUntil: number, now: number) {
  const drill = new StoreDrill(clientLeaseIsCertain).call("c1", "m1", "r", { kind: "leaseGrant", id: 1, ttlUs: 1100 });
  const lease = { id: 1, ttlUs: 1100, validUntil, holds: "l", renewal: null, keepUntil: 0, endpoint: 0, failures: 0 };
  return drill.stepClient("c1", { sessions: [{ ...drill.client("c1").state.sessions[0]!, lease }] }, fired("t", now))
    .violated;
}

test("a lease counts from when it was asked for", () => {
  expect(run(999, 500)).toBeNull();
  expect(run(1100, 500)).toMatch("too long");
  expect(run(999, 999)).toMatch("c1 holds l by lease 1, which may have expired");
});
