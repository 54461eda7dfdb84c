import { expect, test } from "vitest";
import { emptyOrderedMap, mapSet } from "../../models/kernel/index.ts";
import { listRequest } from "../../models/machinery/client/requests.ts";
import { statusResponse, tooLargeResourceVersion } from "../../models/machinery/status.ts";
import { ClusterHarness, type Loose } from "../cluster/testing.ts";
import { relistsAskForTheirVersion } from "./relists-ask-for-their-version.ts";

/** An informer at version 7 lists these versions. The server has none of them. */
function listing(...versions: readonly string[]): string | null {
  const run = new ClusterHarness(relistsAskForTheirVersion);
  const response = statusResponse(tooLargeResourceVersion(7, 5));
  for (const resourceVersion of versions) {
    const request = listRequest("pods", { resourceVersion });
    const calls = mapSet(emptyOrderedMap<Loose>(), "list", { request, informer: 0 });
    run.step("kubelet-1", { api: { calls, informers: [{ resourceVersion: "7" }] } });
    run.call("kubelet-1", request, "api-1", "list");
    run.step("kubelet-1", {}, { kind: "receive", message: { kind: "apiAnswer", id: "list", response } } as Loose);
  }
  return run.violated;
}

test("an informer lists from its version, and then the latest", () => {
  expect(listing("7", "")).toBeNull();
  expect(listing("0")).toMatch(/although it has seen 7/);
  expect(listing("7", "7")).toMatch(/asks again for version 7/);
});
