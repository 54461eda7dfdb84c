import { expect, test } from "vitest";
import { ClusterDrill } from "../cluster/testing.ts";
import { repairsWaitForServices } from "./repairs-wait-for-services.ts";

/** A loop reads these bitmaps, and then frees the first address. */
function judged(...reads: readonly string[]) {
  const drill = new ClusterDrill(repairsWaitForServices, undefined, { "api-1": { repairs: [] } });
  const at = (stage: object) => drill.step("api-1", { repairs: [{ name: "serviceips", stage }] });
  for (const data of reads)
    if (data === "restart") drill.restart("api-1");
    else at({ kind: "listing", object: { range: "10.96.0.0/24", data } });
  return at({ kind: "writing", problems: [{ reason: "Leaked", item: "10.96.0.1" }] }).violated;
}

test("an address is freed at its third sighting by one server", () => {
  expect(judged("AQ==", "AQ==", "AQ==")).toBeNull();
  expect(judged("", "AQ==", "AQ==")).toBe("api-1 frees 10.96.0.1 after 2 of 3 reads that had it as taken");
  expect(judged("AQ==", "AQ==", "restart", "AQ==")).toMatch("after 1 of 3");
});
