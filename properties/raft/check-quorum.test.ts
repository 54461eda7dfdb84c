import { expect, test } from "vitest";
import { checkQuorum } from "./check-quorum.ts";
import { appendReplyOf, asked, configurationOf, Drill, fired, received } from "./testing.ts";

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

test("a member that was just added counts as heard from", () => {
  const judged = (role: "leader" | "follower") =>
    new Drill(checkQuorum, ["a", "b"], configurationOf(["a"]))
      .lead("a", 1)
      .step(
        "a",
        { configurations: [{ index: 2, configuration: configurationOf(["a", "b"]) }] },
        asked({ kind: "read" }),
      )
      .step("a", { role }, fired("checkQuorum", 100_000))
      .judged("a");
  expect(judged("leader")).toBeNull();
  expect(judged("follower")).toMatch("a steps down");
});
