import { expect, test } from "vitest";
import { mapSet } from "../../models/kernel/index.ts";
import { heartbeatsKeepComing } from "./heartbeats-keep-coming.ts";
import { KubeletHarness } from "./kubelet/testing.ts";

function renews(run: KubeletHarness, leaseDurationSeconds = 40, renewTime = "2026-01-01T00:00:10Z"): KubeletHarness {
  const lease = { metadata: {}, spec: { holderIdentity: "node-1", leaseDurationSeconds, renewTime } };
  return run.call({ verb: "update", resource: "leases", object: lease });
}

test("the lease is renewed every 10 s, with its duration", () => {
  const harness = () => new KubeletHarness(heartbeatsKeepComing).tick(1, 9);
  expect(renews(harness()).tick(1, 9).violated).toBeNull();
  expect(harness().tick(2).violated).toBe("kubelet-1 has not renewed its lease for 11 s");
  expect(renews(harness(), 4).violated).toMatch(/its duration/);
  expect(renews(harness(), 40, "2026-01-01T00:00:09Z").violated).toMatch(/the time/);
});

test("the status is reported every five minutes", () => {
  const run = new KubeletHarness(heartbeatsKeepComing, {}, { leaseRenewUs: Infinity });
  expect(run.tick(1, 305).violated).toBeNull();
  expect(run.tick(10).violated).toMatch(/has not reported its node for 315 s/);
});

test("only a request within its timeout excuses a late renewal", () => {
  const flagged = new KubeletHarness(heartbeatsKeepComing).step({ node: { isRegistered: true, leaseIsBusy: true } });
  expect(flagged.tick(1, 11).violated).toMatch(/has not renewed its lease/);
  const run = new KubeletHarness(heartbeatsKeepComing);
  const calls = mapSet(run.state.api.calls, "1", { informer: -1, request: { resource: "leases" } });
  expect(run.step({ api: { ...run.state.api, calls } }).tick(1, 30, 1, 10).violated).toBeNull();
  expect(run.tick(1).violated).toMatch(/has not renewed its lease/);
});

test("a request does not time out while the client's timer is late", () => {
  const run = new KubeletHarness(heartbeatsKeepComing);
  const calls = mapSet(run.state.api.calls, "1", { informer: -1, request: { resource: "leases" } });
  expect(run.step({ api: { ...run.state.api, calls, wakeAt: 1 } }).tick(1, 30, 1, 11).violated).toBeNull();
  expect(run.step({ api: { ...run.state.api, wakeAt: 1e12 } }).tick(1, 11).violated).toMatch(/has not renewed/);
});

test("a kubelet that has not registered its node must keep trying", () => {
  const run = new KubeletHarness(heartbeatsKeepComing, {}, { leaseRenewUs: Infinity });
  expect(run.step({ node: { isRegistered: false } }).tick(1, 315).violated).toMatch(/has not reported its node/);
});
