import { expect, test } from "vitest";
import { leaseRenewalHonest } from "./lease-renewal-honest.ts";
import { LeaseStory, TTL_US } from "./lease-testing.ts";

const story = () => new LeaseStory(leaseRenewalHonest);

test("holds when the lease existed when the client asked to renew it", () => {
  expect(story().grant(7).ask(7, "k1").at(5).renewed(7, "k1").violated).toBeNull();
  expect(story().grant(7).ask(7, "k1").at(5).revoke(7, "c2").at(9).renewed(7, "k1").violated).toBeNull();
});

test("violated when a client asked for the renewal after a member had applied the end of the lease", () => {
  const run = story().grant(7);
  run.harness.commit({ kind: "leaseRevoke", id: 7 }).apply("m2");
  expect(run.at(5).ask(7, "k1").at(9).renewed(7, "k1").violated).toBe(
    "m1 tells c1 that lease 7 is renewed, but the lease was gone before c1 asked",
  );
});

test("holds when the id was granted again", () => {
  expect(story().grant(7).revoke(7).at(5).grant(7).at(9).ask(7, "k1").renewed(7, "k1").violated).toBeNull();
});

test("violated when the answer promises more time than the lease has", () => {
  expect(
    story()
      .grant(7)
      .ask(7, "k1")
      .renewed(7, "k1", { ttlUs: TTL_US + 1 }).violated,
  ).toBe("m1 promises 1100001 us of lease 7, which has 1100000 us");
});
