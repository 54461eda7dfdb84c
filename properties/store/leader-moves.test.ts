import { expect, test } from "vitest";
import { leaderMoves } from "./leader-moves.ts";
import { StoreHarness } from "./testing.ts";

function run(leaderId: string) {
  const harness = new StoreHarness(leaderMoves);
  const steps = () => harness.step("m1", { raft: { leaderId } });
  return harness.operate("m1", { kind: "moveLeader", to: "m2" }, steps, { kind: "moveLeader", revision: 1 }).violated;
}

test("a move succeeds only when its target leads", () => {
  expect(run("m2")).toBeNull();
  expect(run("m3")).toMatch("m1 reports that m2 leads, but knows m3");
});
