import { expect, test } from "vitest";
import { listRequest } from "../../models/machinery/client/requests.ts";
import { ClusterHarness, type Loose, podOf } from "../cluster/testing.ts";
import { at, podA } from "./testing.ts";
import { watchesAreComplete } from "./watches-are-complete.ts";

test("each selected change comes once, with its type", () => {
  const watched = (...events: readonly (readonly [type: string, revision: number])[]) => {
    const request = {
      ...listRequest("pods", { fieldSelector: "spec.nodeName=node-1" }),
      resourceVersion: "1",
      allowWatchBookmarks: true,
    };
    const sent = events.map(([type, revision]) => ({ type, object: at(podA, revision) }));
    return new ClusterHarness(watchesAreComplete)
      .put(podOf("a"))
      .put(podA)
      .put(podA)
      .send("kubelet-1", "api-1", { kind: "apiWatch", watchId: "w", request } as Loose)
      .send("api-1", "kubelet-1", { kind: "apiWatchEvents", watchId: "w", events: sent } as Loose).violated;
  };
  expect(watched(["ADDED", 3], ["MODIFIED", 4], ["BOOKMARK", 4])).toBeNull();
  expect(watched(["MODIFIED", 3])).toMatch(/where ADDED is due/);
  expect(watched(["MODIFIED", 4])).toMatch(/skips the change of default\/a at version 3/);
  expect(watched(["ADDED", 3], ["BOOKMARK", 4])).toMatch(/skips/);
  expect(watched(["ADDED", 3], ["ADDED", 3])).toMatch(/after version 3/);
});

test("a watch expires only before the server's list, or beyond its cache", () => {
  const expiring = (listRevision: number, ringEventsMin: number) =>
    new ClusterHarness(watchesAreComplete)
      .put(podA)
      .put(podA)
      .step("api-1", { reflector: { listRevision, revision: 3 }, config: { ringEventsMin } })
      .send("kubelet-1", "api-1", {
        kind: "apiWatch",
        watchId: "w",
        request: listRequest("pods", { resourceVersion: "2" }),
      } as Loose)
      .send("api-1", "kubelet-1", { kind: "apiWatchEnd", watchId: "w", status: { code: 410 } } as Loose).violated;
  expect(expiring(3, 100)).toBeNull();
  expect(expiring(2, 1)).toBeNull();
  expect(expiring(2, 100)).toMatch(/must have all later changes/);
});
