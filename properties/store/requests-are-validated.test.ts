import { expect, test } from "vitest";
import { requestsAreValidated } from "./requests-are-validated.ts";
import { answerOf, called, putOf, StoreHarness } from "./testing.ts";

function run(keys: string[], code: "duplicateKey" | "emptyKey" | null) {
  const harness = new StoreHarness(requestsAreValidated).step(
    "m1",
    {},
    called({ kind: "txn", compare: [], success: keys.map((key) => putOf(key, "1")), failure: [] }),
  );
  if (code !== null) harness.send("m1", "c1", answerOf(code));
  return harness.auditLastStep("m1");
}

test("exactly the invalid requests are refused", () => {
  expect(run(["a", "b"], null)).toBeNull();
  expect(run(["a", "a"], "duplicateKey")).toBeNull();
  expect(run(["a", ""], null)).toMatch("as valid, not emptyKey");
  expect(run(["a", "b"], "duplicateKey")).toMatch("as duplicateKey, not valid");
});
