import { expect, test } from "vitest";
import { checkQuorum } from "./check-quorum.ts";
import { appendReplyOf, Drill, fired, received } from "./testing.ts";

function run(hears: boolean, role: "leader" | "follower") {
  const drill = new Drill(checkQuorum, ["a", "b", "c"]).lead("a", 1);
  if (hears) drill.step("a", {}, received("b", appendReplyOf(0)));
  return drill.step("a", { role }, fired("checkQuorum", 100_000)).judged("a");
}

test("a leader steps down exactly if it has heard from no quorum", () => {
  expect(run(true, "leader")).toBeNull();
  expect(run(false, "follower")).toBeNull();
  expect(run(false, "leader")).toMatch("a leads on");
  expect(run(true, "follower")).toMatch("a steps down");
});
