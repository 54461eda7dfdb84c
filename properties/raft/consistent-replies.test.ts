import { expect, test } from "vitest";
import { chain } from "../../models/raft/chain.ts";
import { consistentReplies, consistentRepliesOfChain } from "./consistent-replies.ts";
import { commandOf, logOf, RaftHarness } from "./testing.ts";

const harness = () => new RaftHarness(consistentReplies, ["m1", "m2", "m3"]);
const log = logOf(commandOf(1, "x"), 1);
const applied = { log, commitIndex: 2, lastApplied: 2 };

test("holds when each request has one true answer", () => {
  const run = harness().propose("m1", "a", "x").propose("m1", "b", "y").step("m1", applied).committed("m1", "a", 1, 1);
  expect(run.reply("m1", "b", { kind: "superseded", index: 2, term: 7 }).violated).toBeNull();
});

test("violated by a second answer", () => {
  const run = harness().propose("m1", "a", "x").reply("m1", "a", { kind: "refused", reason: "busy" });
  expect(run.reply("m1", "a", { kind: "refused", reason: "busy" }).violated).toBe(
    'm1 answers a a second time, now with "refused"',
  );
});

test("violated by the acknowledgement of another command", () => {
  const run = harness().propose("m1", "a", "z").step("m1", applied).committed("m1", "a", 1, 1);
  expect(run.violated).toBe('a is told committed at index 1, where another command stands than the proposed "z"');
});

test("violated by the acknowledgement of another term", () => {
  const run = harness().propose("m1", "a", "x").step("m1", applied).committed("m1", "a", 1, 3);
  expect(run.violated).toBe("a is told committed at index 1 in term 3, where an entry of term 1 stands");
});

test("violated when a proposal is reported as superseded and was applied, before or after", () => {
  const superseded = { kind: "superseded", index: 1, term: 1 } as const;
  const before = harness().propose("m1", "a", "x").step("m2", applied).reply("m1", "a", superseded);
  expect(before.violated).toBe("a is told superseded, but its entry of index 1 and term 1 was committed and applied");
  const after = harness().propose("m1", "a", "x").reply("m1", "a", superseded).step("m2", applied);
  expect(after.violated).toBe("m2 applies index 1 of term 1, after its proposer was told that it is superseded");
});

test.each([
  [{ kind: "read", readIndex: 1, appliedIndex: 1 }, "1:000000ff"],
  [{ kind: "committed", index: 1, term: 1 }, "000000ff"],
] as const)("the result of %j is that of the state at its index", (response, right) => {
  const violated = (result: string, lastApplied = 1) =>
    new RaftHarness(consistentRepliesOfChain, ["m1"])
      .step("m1", { log, lastApplied, application: { ...chain.apply(chain.initial, "a", 1, false).state, hash: 255 } })
      .reply("m1", "r", { ...response, result }).violated;
  expect(violated(right)).toBeNull();
  expect(violated("other")).toBe(`m1 answers r with the wrong result: expected "${right}", got "other"`);
  expect(violated("other", 2)).toBeNull();
});

test.each([null, 7, { count: 1 }, { count: 1, hash: 2, keys: {} }])(
  "the application %j may give any result",
  (application) => {
    const { violated } = new RaftHarness(consistentRepliesOfChain, ["m1"])
      .step("m1", { log, lastApplied: 1, application })
      .reply("m1", "r", { kind: "read", readIndex: 1, appliedIndex: 1, result: "other" });
    expect(violated).toBeNull();
  },
);
