import { expect, test } from "vitest";
import { termsAreRespected } from "./terms-are-respected.ts";
import { appendReplyOf, RaftHarness, received } from "./testing.ts";

const run = (term: number, changes: object) =>
  new RaftHarness(termsAreRespected, ["a", "b", "c"])
    .follow("a", null, 2)
    .step("a", changes, received("b", appendReplyOf(1, { term })))
    .auditLastStep("a");

test("a higher term is adopted, and an earlier one changes nothing", () => {
  expect(run(3, { currentTerm: 3 })).toBeNull();
  expect(run(1, {})).toBeNull();
  expect(run(3, {})).toMatch("stays in term 2");
  expect(run(1, { commitIndex: 1 })).toMatch("changes its commitIndex");
});
