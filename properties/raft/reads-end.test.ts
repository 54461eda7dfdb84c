import { expect, test } from "vitest";
import { readsEnd } from "./reads-end.ts";
import { configurationOf, RaftHarness, received } from "./testing.ts";

const readIndex = { kind: "readIndex", term: 4, id: "r" } as const;
const readIndexReply = { kind: "readIndexReply", term: 4, id: "r", readIndex: 1 } as const;
const answer = { kind: "read", readIndex: 1, appliedIndex: 1, result: "" } as const;

/** m2 follows m1, m3 is a learner. */
function cluster(): RaftHarness {
  const run = new RaftHarness(readsEnd, ["m1", "m2", "m3"], configurationOf(["m1", "m2"], [], ["m3"]));
  return run.lead("m1", 4).follow("m2", "m1", 4).follow("m3", "m1", 4);
}

/** A read that m3 has handed to m1. */
function forwarded(): RaftHarness {
  return cluster().request("m3", "r", { kind: "read" }).send("m3", "m1", readIndex);
}

function late(run: RaftHarness): string | null {
  run.now = 400_001;
  return run.pending;
}

test("pending when a read waits longer than the grace time", () => {
  const run = cluster().request("m1", "r", { kind: "read" });
  expect(run.pending).toBeNull();
  expect(late(run)).toBe("read r of m1 is not answered: it is for the member to act");
  expect(run.reply("m1", "r", { kind: "notLeader", leaderHint: null }).pending).toBeNull();
});

test("pending when the leader does not answer the follower", () => {
  const run = forwarded().step("m1", {}, received("m3", readIndex));
  expect(late(run)).toBe("read r of m3 is not answered: it is for the leader to act");
  expect(run.send("m1", "m3", readIndexReply).pending).toBeNull();
});

test("pending when the leader has answered and the follower does not", () => {
  const run = forwarded().step("m1", {}, received("m3", readIndex)).send("m1", "m3", readIndexReply);
  run.step("m3", {}, received("m1", readIndexReply));
  expect(late(run)).toBe("read r of m3 is not answered: it is for the member to act");
  expect(run.reply("m3", "r", answer).pending).toBeNull();
});

test("holds when a message was lost, or came to a member that does not lead, or in another term", () => {
  expect(late(forwarded())).toBeNull();
  expect(late(forwarded().step("m2", {}, received("m3", readIndex)))).toBeNull();
  expect(late(forwarded().step("m1", {}, received("m3", { ...readIndex, term: 3 })))).toBeNull();
});

test("holds when the member has crashed or was removed", () => {
  expect(late(cluster().request("m2", "r", { kind: "read" }).crash("m2").boot("m2"))).toBeNull();
  const configurations = [{ index: 1, configuration: configurationOf(["m1"]) }];
  expect(late(cluster().request("m2", "r", { kind: "read" }).step("m1", { configurations }))).toBeNull();
});

test("pending when a lost read outlives its term", () => {
  expect(late(forwarded().step("m3", { currentTerm: 9 }))).toMatch(/although its term \d is over/);
});
