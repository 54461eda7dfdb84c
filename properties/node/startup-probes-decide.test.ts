import { expect, test } from "vitest";
import { emptyOrderedMap, mapSet } from "../../models/kernel/index.ts";
import { ClusterHarness, type Loose, podOf } from "../cluster/testing.ts";
import { startupProbesDecide } from "./startup-probes-decide.ts";

const HTTP = { httpGet: { port: 80 } };

/** The pod status that the kubelet reports: its container has started. */
function told(startupProbe: object | undefined, phase = "sync", id = "c0"): Loose {
  const pod = podOf("a", { spec: { containers: [{ name: "main", ...(startupProbe ? { startupProbe } : {}) }] } });
  const status = { containerStatuses: [{ name: "main", started: true, containerID: `containerd://${id}` }] };
  const known = { uid: "Pod-a", namespace: "default", name: "a" };
  return {
    reports: mapSet(emptyOrderedMap<Loose>(), "Pod-a", { ...known, status }),
    workers: mapSet(emptyOrderedMap<Loose>(), "Pod-a", { ...known, phase, pod }),
  };
}

function probed(success: boolean, probe = "startup"): ClusterHarness {
  const request: Loose = { kind: "probe", podUid: "Pod-a", containerId: "c0", probe };
  const result: Loose = { kind: "probed", success };
  const harness = new ClusterHarness(startupProbesDecide);
  // They are processes of one host.
  (harness.process("runtime-1") as Loose).host = harness.process("kubelet-1").host;
  return harness
    .send("kubelet-1", "runtime-1", { kind: "criCall", id: "p", request })
    .send("runtime-1", "kubelet-1", { kind: "criAnswer", id: "p", incarnation: 1, version: 1, result, pod: null });
}

test("holds when the startup probe has passed, when there is none, or when the pod terminates", () => {
  expect(probed(true).step("kubelet-1", told(HTTP)).violated).toBeNull();
  expect(probed(false).step("kubelet-1", told(undefined)).violated).toBeNull();
  expect(probed(false).step("kubelet-1", told(HTTP, "terminating")).violated).toBeNull();
});

test("violated when the startup probe has not passed, or only for another container of that name", () => {
  expect(probed(false).step("kubelet-1", told(HTTP)).violated).toBe(
    "kubelet-1 reports container main of pod default/a as started, but its startup probe has not passed",
  );
  expect(probed(true, "liveness").step("kubelet-1", told(HTTP)).violated).toMatch(/has not passed/);
  expect(probed(true).step("kubelet-1", told(HTTP, "sync", "c1")).violated).toMatch(/has not passed/);
});

test("holds when the API has lost the pod and its kubelet does not know", () => {
  const run = probed(true).put(podOf("a")).remove(podOf("a"));
  expect(run.step("kubelet-1", told(HTTP)).violated).toBeNull();
});
