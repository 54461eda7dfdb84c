import { expect, test } from "vitest";
import { electionTimeout } from "./election-timeout.ts";
import { fired, RaftHarness } from "./testing.ts";

function run(now: number, campaigns: boolean) {
  const harness = new RaftHarness(electionTimeout, ["a", "b", "c"]).step(
    "a",
    { leaderContactAt: 50_000 },
    fired("other"),
  );
  return harness
    .step("a", campaigns ? { role: "candidate", currentTerm: 1 } : {}, fired("election", now))
    .auditLastStep("a");
}

test("a voter campaigns one election timeout after it heard from a leader", () => {
  expect(run(150_000, true)).toBeNull();
  expect(run(120_000, true)).toMatch("campaigns 70 ms after");
  expect(run(150_000, false)).toMatch("does not campaign");
});
