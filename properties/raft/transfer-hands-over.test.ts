import { expect, test } from "vitest";
import { asked, Drill, leaderOf, logOf } from "./testing.ts";
import { transferHandsOver } from "./transfer-hands-over.ts";

function run(matchIndex: number, tells: boolean) {
  const leader = leaderOf({ b: matchIndex });
  const drill = new Drill(transferHandsOver, ["a", "b", "c"]).lead("a", 1, { log: logOf(1, 1), leader });
  drill
    .step("a", { leader: { ...leader, leadTransferee: "b" } }, asked({ kind: "transferLeadership", to: "b" }))
    .reply("a", "r", { kind: "transferStarted", to: "b" });
  if (tells) drill.send("a", "b", { kind: "timeoutNow", term: 1 });
  return drill.judged("a");
}

test("the target is told exactly when it has the whole log", () => {
  expect(run(2, true)).toBeNull();
  expect(run(1, false)).toBeNull();
  expect(run(1, true)).toMatch("has the log up to 1 of 2");
  expect(run(2, false)).toMatch("does not tell b");
});
