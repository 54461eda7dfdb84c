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
    "the status of pod default/web differs from what its kubelet has computed, in Ready: expected true, got false",
  );
  expect(runs(harness(true), "runtime-1").pending).toMatch(/wrong about whether container main runs/);
});

test("a pod is exempt while an init container runs again, but only if the API must refuse that status", () => {
  const isExempt = (init: object, exitCode = 0, container = "setup") => {
    const { spec, status, ...rest } = pod(false);
    const run = harness(false).put({
      ...rest,
      spec: { ...spec, restartPolicy: "OnFailure", initContainers: [{ name: "setup", ...init }] },
      status: { ...status, initContainerStatuses: [{ name: "setup", state: { terminated: { exitCode } } }] },
    });
    return runs(run, "runtime-1", containerOf("web", { container })).pending === null;
  };
  const restartPolicyRules = [{ action: "RestartAllContainers", exitCodes: { operator: "In", values: [7] } }];
  expect(isExempt({})).toBe(true);
  expect(isExempt({ restartPolicy: "Always" })).toBe(false);
  expect(isExempt({ restartPolicyRules })).toBe(false);
  expect(isExempt({}, 1)).toBe(false);
  expect(isExempt({}, 0, "main")).toBe(false);
});
