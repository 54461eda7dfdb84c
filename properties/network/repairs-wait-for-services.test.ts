import { expect, test } from "vitest";
import { ClusterHarness } from "../cluster/testing.ts";
import { repairsWaitForServices } from "./repairs-wait-for-services.ts";

/** A loop reads these bitmaps, and then frees the first address. */
function violationOf(...reads: readonly string[]) {
  const harness = new ClusterHarness(repairsWaitForServices, undefined, { "api-1": { repairs: [] } });
  const at = (stage: object) => harness.step("api-1", { repairs: [{ name: "serviceips", stage }] });
  for (const data of reads)
    if (data === "restart") harness.restart("api-1");
    else at({ kind: "listing", object: { range: "10.96.0.0/24", data } });
  return at({ kind: "writing", problems: [{ reason: "Leaked", item: "10.96.0.1" }] }).violated;
}

test("an address is freed at its third sighting by one server", () => {
  expect(violationOf("AQ==", "AQ==", "AQ==")).toBeNull();
  expect(violationOf("", "AQ==", "AQ==")).toBe("api-1 frees 10.96.0.1 after 2 of 3 reads that had it as taken");
  expect(violationOf("AQ==", "AQ==", "restart", "AQ==")).toMatch("after 1 of 3");
});
