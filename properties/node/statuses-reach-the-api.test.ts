import { expect, test } from "vitest";
import { emptyOrderedMap, mapSet } from "../../models/kernel/index.ts";
import { ClusterHarness, podOf } from "../cluster/testing.ts";
import { shown } from "./kubelet/testing.ts";
import { statusesReachTheApi } from "./statuses-reach-the-api.ts";
import { containerOf, runs } from "./testing.ts";

const pod = (ready: boolean) => podOf("web", { node: "node-1", ready, status: { containerStatuses: [shown("main")] } });

/** The kubelet has computed that the pod is ready. */
function harness(isReadyInApi: boolean): ClusterHarness {
  const one = (value: object) => mapSet(emptyOrderedMap(), "Pod-web", value);
  const run = new ClusterHarness(statusesReachTheApi).put(pod(isReadyInApi)).step("kubelet-1", {
    config: { node: "node-1", runtime: "runtime-1" },
    workers: one({ calls: [], waitsFor: [] }),
    reports: one({ status: pod(true).status }),
  });
  return runs(run, "runtime-1", containerOf("web"));
}

test("pending while the API, the kubelet and the runtime disagree", () => {
  expect(harness(true).pending).toBeNull();
  expect(harness(false).pending).toBe(
    "the status of pod default/web has another phase or readiness than its kubelet has computed",
  );
  expect(runs(harness(true), "runtime-1").pending).toMatch(/wrong about whether container main runs/);
});

test.each([
  ["OnFailure", 0, "setup", true],
  ["Always", 0, "setup", false],
  ["OnFailure", 1, "setup", false],
  ["OnFailure", 0, "main", false],
])(
  "with %s, and an init container that has exited with %i, a running %s excuses it: %s",
  (restartPolicy, exitCode, container, isExcused) => {
    const { spec, status, ...rest } = pod(false);
    const run = harness(false).put({
      ...rest,
      spec: { ...spec, restartPolicy, initContainers: [{ name: "setup" }] },
      status: { ...status, initContainerStatuses: [{ name: "setup", state: { terminated: { exitCode } } }] },
    });
    expect(runs(run, "runtime-1", { ...containerOf("web"), id: "again", container }).pending === null).toBe(isExcused);
  },
);
