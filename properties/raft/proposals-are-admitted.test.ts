import { expect, test } from "vitest";
import { proposalsAreAdmitted } from "./proposals-are-admitted.ts";
import { asked, commandOf, Drill, logOf } from "./testing.ts";

function run(pending: number, appends: boolean) {
  const pendingProposals = Array.from({ length: pending }, (_, i) => ({ id: `p${i}`, index: 9, term: 1 }));
  const drill = new Drill(proposalsAreAdmitted, ["a", "b", "c"]).lead("a", 1, { pendingProposals });
  drill.step("a", appends ? { log: logOf(commandOf(1, "x")) } : {}, asked({ kind: "propose", command: "x" }));
  if (!appends) drill.reply("a", "r", { kind: "refused", reason: "" });
  return drill.judged("a");
}

test("a proposal is refused exactly at the limit", () => {
  expect(run(63, true)).toBeNull();
  expect(run(64, false)).toBeNull();
  expect(run(64, true)).toMatch("does not refuse r");
  expect(run(63, false)).toMatch("does not append r");
});
