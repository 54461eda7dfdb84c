import { expect, test } from "vitest";
import { ClusterHarness, objectOf, podOf } from "../cluster/testing.ts";
import { containerOf, runs } from "../node/testing.ts";
import { statefulSetIdentityRunsOnce } from "./statefulset-identity-runs-once.ts";

const set = objectOf("StatefulSet", "web");
const pod = (uid: string, node: string) => podOf("web-0", { owner: set, uid, node });
const container = (podUid: string, state: "running" | "exited" = "running") => containerOf("web-0", { podUid, state });
const harness = () =>
  runs(
    new ClusterHarness(statefulSetIdentityRunsOnce).put(objectOf("Node", "node-1")).put(pod("u1", "node-1")),
    "runtime-1",
    container("u1"),
  );
const replaced = (run: ClusterHarness) =>
  runs(run.remove(pod("u1", "")).put(pod("u2", "node-2")), "runtime-2", container("u2"));

test("holds when the earlier pod has stopped, or its host is down", () => {
  expect(replaced(runs(harness(), "runtime-1", container("u1", "exited"))).violated).toBeNull();
  expect(replaced(harness().crash("kubelet-1").crash("runtime-1")).violated).toBeNull();
});

test("holds when a person gave the earlier pod up", () => {
  const run = harness();
  run.call("kubectl", {
    verb: "delete",
    resource: "pods",
    namespace: "default",
    name: "web-0",
    options: { gracePeriodSeconds: 0 },
  });
  expect(replaced(run).violated).toBeNull();
  expect(replaced(harness().remove(objectOf("Node", "node-1"))).violated).toBeNull();
});

test("violated when both pods run", () => {
  expect(replaced(harness()).violated).toBe(
    "two pods of default/web-0 run: UID u1 at runtime-1, and now UID u2 at runtime-2",
  );
  expect(replaced(harness().crash("runtime-1")).violated).toMatch(/two pods of default\/web-0 run/);
});
