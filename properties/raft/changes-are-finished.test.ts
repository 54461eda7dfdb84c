import { expect, test } from "vitest";
import { changesAreFinished } from "./changes-are-finished.ts";
import { appendReplyOf, configurationOf, logOf, RaftHarness, received } from "./testing.ts";

function run(autoLeave: boolean, leaves: boolean) {
  const joint = { index: 1, configuration: configurationOf(["a", "b"], ["a", "b", "c"]) };
  const left = { index: 2, configuration: configurationOf(["a", "b"]) };
  return new RaftHarness(changesAreFinished, ["a", "b", "c"])
    .configure({ autoLeave })
    .lead("a", 1, { log: logOf(1), configurations: [joint] })
    .step("a", { commitIndex: 1, configurations: leaves ? [joint, left] : [joint] }, received("b", appendReplyOf(1)))
    .auditLastStep("a");
}

test("a committed joint configuration is left exactly with autoLeave", () => {
  expect(run(true, true)).toBeNull();
  expect(run(false, false)).toBeNull();
  expect(run(true, false)).toMatch("does not leave");
  expect(run(false, true)).toMatch("without a request");
});
