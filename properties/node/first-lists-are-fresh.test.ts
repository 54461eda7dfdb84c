import { expect, test } from "vitest";
import { ClusterHarness, podOf } from "../cluster/testing.ts";
import { firstListsAreFresh } from "./first-lists-are-fresh.ts";

/** A pod of the node changes at revision 2, before the kubelet restarts, and at revision 3. */
function listed(resourceVersion: string): string | null {
  const pod = podOf("web", { node: "node-1" });
  const informers = [{ spec: { resource: "pods" }, synced: true, resourceVersion }];
  const run = new ClusterHarness(firstListsAreFresh).put(pod).restart("kubelet-1").remove(pod);
  return run.step("kubelet-1", { api: { informers } }).violated;
}

test("the first list is as new as the last change before the kubelet's start", () => {
  expect(listed("2")).toBeNull();
  expect(listed("1")).toBe("kubelet-1 starts from a list of version 1, but one of its pods had changed at 2");
});
