import { expect, test } from "vitest";
import { changesAsRequested } from "./changes-as-requested.ts";
import { clientRequest, configurationEntry, configurationOf, logOf, RaftHarness } from "./testing.ts";

function run(member: string, voters: string[]) {
  const log = logOf(1, configurationEntry(1, configurationOf(voters)));
  return new RaftHarness(changesAsRequested, ["a", "b", "c"])
    .lead("a", 1, { log: logOf(1), commitIndex: 1 })
    .step(
      "a",
      { log },
      clientRequest({ kind: "changeMembership", changes: [{ kind: "removeMember", member }], joint: false }),
    )
    .auditLastStep("a");
}

test("the appended configuration is the requested one", () => {
  expect(run("c", ["a", "b"])).toBeNull();
  expect(run("c", ["a", "c"])).toMatch('configuration.voters: expected ["a","b"], got ["a","c"]');
  expect(run("d", ["a", "b", "c"])).toMatch("removeMember does not apply to d");
});
