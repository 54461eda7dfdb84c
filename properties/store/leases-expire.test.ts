import { expect, test } from "vitest";
import { LeaseStory, TTL_US } from "./lease-testing.ts";
import { leasesExpire } from "./leases-expire.ts";

const story = () => new LeaseStory(leasesExpire);

test("holds while a lease may live, and after its end", () => {
  expect(story().grant(7).at(TTL_US).harness.pending).toBeNull();
  expect(story().grant(7).at(9_000_000).end(7).harness.pending).toBeNull();
});

test("pending when no client has asked to renew a lease for long", () => {
  const run = story().grant(7).at(9_000_000);
  expect(run.harness.pending).toMatch(/lease 7 of 1100000 us is still there, 9000000 us after anybody asked/);
  expect(run.ask(7, "k1").harness.pending).toBeNull();
  expect(run.at(18_000_000).takeOver("m2", 2, 0, [7, TTL_US]).harness.pending).toBeNull();
  expect(run.at(27_000_000).harness.pending).toMatch(/is still there/);
});
