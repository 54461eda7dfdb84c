import { expect, test } from "vitest";
import { checkQuorum } from "./check-quorum.ts";
import { appendReplyOf, clientRequest, configurationOf, fired, RaftHarness, received } from "./testing.ts";

function run(hears: boolean, role: "leader" | "follower") {
  const harness = new RaftHarness(checkQuorum, ["a", "b", "c"]).lead("a", 1);
  if (hears) harness.step("a", {}, received("b", appendReplyOf(0)));
  return harness.step("a", { role }, fired("checkQuorum", 100_000)).auditLastStep("a");
}

test("a leader steps down exactly if it has heard from no quorum", () => {
  expect(run(true, "leader")).toBeNull();
  expect(run(false, "follower")).toBeNull();
  expect(run(false, "leader")).toMatch("a leads on");
  expect(run(true, "follower")).toMatch("a steps down");
});

test("a member that was just added counts as heard from", () => {
  const violationOf = (role: "leader" | "follower") =>
    new RaftHarness(checkQuorum, ["a", "b"], configurationOf(["a"]))
      .lead("a", 1)
      .step(
        "a",
        { configurations: [{ index: 2, configuration: configurationOf(["a", "b"]) }] },
        clientRequest({ kind: "read" }),
      )
      .step("a", { role }, fired("checkQuorum", 100_000))
      .auditLastStep("a");
  expect(violationOf("leader")).toBeNull();
  expect(violationOf("follower")).toMatch("a steps down");
});
