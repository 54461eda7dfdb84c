import { expect, test } from "vitest";
import { createRequest } from "../../models/machinery/client/requests.ts";
import { internalError, statusResponse } from "../../models/machinery/status.ts";
import { ClusterHarness, objectOf } from "../cluster/testing.ts";
import { fullRangesAreFull } from "./full-ranges-are-full.ts";

/** Both addresses of the range are taken, or one. */
const FULL = "Aw==";
const HALF = "AQ==";

function refused(before: readonly string[], meanwhile: readonly string[] = [], what = "a serviceIP"): string | null {
  const run = new ClusterHarness(fullRangesAreFull);
  const write = (data: string) =>
    run.write("/registry/ranges/serviceips", JSON.stringify({ range: "10.96.0.0/30", data }));
  before.forEach(write);
  const id = run.call("kubectl", createRequest(objectOf("Service", "a", { spec: {} })));
  meanwhile.forEach(write);
  return run.answer(id, statusResponse(internalError(`failed to allocate ${what}: range is full`))).violated;
}

test("the range must have been full at some time since the request was sent", () => {
  expect(refused([FULL], [HALF])).toBeNull();
  expect(refused([HALF], [FULL, HALF])).toBeNull();
  expect(refused([FULL, HALF])).toBe("api-1 says that serviceips is too full for service default/a, but it has room");
});

test("a full range of addresses is no reason to refuse a node port", () => {
  expect(refused([FULL], [], "a nodePort")).toMatch("servicenodeports is too full");
});
