import { expect, test } from "vitest";
import { StoreHarness } from "./testing.ts";
import { waitingWorkIsScheduled } from "./waiting-work-is-scheduled.ts";

const audit = (server: object) =>
  new StoreHarness(waitingWorkIsScheduled).step("m1", { server } as never).auditLastStep("m1");

test("a watcher that is behind needs the timer, unless its stream is full", () => {
  const behind = { watchId: "w1", synced: false, sequence: 1, acked: 0 };
  expect(audit({ watchers: [behind], timers: [] })).toMatch("has no timer for stream w1");
  expect(audit({ watchers: [behind], timers: ["watchSync"] })).toBeNull();
  expect(audit({ watchers: [{ ...behind, synced: true }], timers: [] })).toBeNull();
  expect(audit({ watchers: [{ ...behind, sequence: 10_000 }], timers: [] })).toBeNull();
});

test("a read waits only for a batch that is under way", () => {
  const waiting = [{ id: "c1" }];
  expect(audit({ reads: { asked: null, waiting } })).toMatch("lets read c1 wait for no batch");
  expect(audit({ reads: { asked: { id: "r1", at: 0, reads: [] }, waiting } })).toBeNull();
});
