import { expect, test } from "vitest";
import { clientRequest, leaderOf, logOf, RaftHarness } from "./testing.ts";
import { transferStopsProposals } from "./transfer-stops-proposals.ts";

const run = (leadTransferee: string | null) =>
  new RaftHarness(transferStopsProposals, ["a", "b", "c"])
    .lead("a", 1, { leader: { ...leaderOf(), leadTransferee } })
    .step("a", { log: logOf(1) }, clientRequest({ kind: "propose", command: "x" })).violated;

test("the log grows only while there is no transfer", () => {
  expect(run(null)).toBeNull();
  expect(run("b")).toMatch("a appends index 1 while it transfers leadership to b");
});
