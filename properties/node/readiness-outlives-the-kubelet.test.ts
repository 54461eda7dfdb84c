import { expect, test } from "vitest";
import { emptyOrderedMap, mapSet } from "../../models/kernel/index.ts";
import { ClusterDrill, type Loose, podOf } from "../cluster/testing.ts";
import { readinessOutlivesTheKubelet } from "./readiness-outlives-the-kubelet.ts";
import { containerOf, runs } from "./testing.ts";

const BOOTED_US = 60_000_000;
const empty: Loose = { reports: emptyOrderedMap(), workers: emptyOrderedMap(), bootedWall: BOOTED_US };

/** The pod status that the kubelet reports, or would report. */
function told(ready: boolean, phase = "sync", wasReady = true): Loose {
  const condition = ready ? { status: "True" } : { status: "False", reason: "ContainersNotReady" };
  const status = { conditions: [{ type: "Ready", ...condition }] };
  const pod = { uid: "Pod-a", namespace: "default", name: "a" };
  return {
    reports: mapSet(emptyOrderedMap<Loose>(), "Pod-a", { ...pod, status }),
    workers: mapSet(emptyOrderedMap<Loose>(), "Pod-a", { ...pod, phase, pod: podOf("a", { ready: wasReady }) }),
    bootedWall: BOOTED_US,
  };
}

function drill(startedAt = 1): ClusterDrill {
  const run = new ClusterDrill(readinessOutlivesTheKubelet).put(podOf("a", { node: "node-1", ready: true }));
  return runs(run.step("kubelet-1", empty), "runtime-1", containerOf("a", { startedAt })).step("kubelet-1", told(true));
}

function probed(run: ClusterDrill, success: boolean): ClusterDrill {
  const request: Loose = { kind: "probe", podUid: "Pod-a", containerId: "Pod-a-main-0", probe: "readiness" };
  const result: Loose = { kind: "probed", success };
  return run
    .send("kubelet-1", "runtime-1", { kind: "criCall", id: "p", request })
    .send("runtime-1", "kubelet-1", { kind: "criAnswer", id: "p", incarnation: 1, version: 1, result, pod: null });
}

const isLost = (run: ClusterDrill, phase = "sync") => run.step("kubelet-1", told(false, phase)).violated;

test("holds when a probe failed or timed out, a container stopped, or the runtime restarted", () => {
  expect(isLost(probed(drill(), false))).toBeNull();
  expect(isLost(runs(drill(), "runtime-1", containerOf("a", { state: "exited" })))).toBeNull();
  const request: Loose = { kind: "probe", podUid: "Pod-a", containerId: "Pod-a-main-0", probe: "readiness" };
  const underWay = () => drill().send("kubelet-1", "runtime-1", { kind: "criCall", id: "p", request });
  expect(isLost(underWay().send("kubelet-1", "runtime-1", { kind: "criCancel", id: "p" }))).toBeNull();
  expect(isLost(underWay().send("runtime-1", "kubelet-1", { kind: "criHello", incarnation: 2 }))).toBeNull();
});

test("holds for a terminating pod", () => {
  expect(isLost(drill(), "terminating")).toBeNull();
});

test("holds for a container that had just started, or if the kubelet never saw the pod ready", () => {
  expect(isLost(drill(BOOTED_US - 9_000_000).restart("kubelet-1", empty))).toBeNull();
  expect(isLost(drill(BOOTED_US - 11_000_000).restart("kubelet-1", empty))).not.toBeNull();
  expect(
    drill()
      .restart("kubelet-1", empty)
      .step("kubelet-1", told(false, "sync", false)).violated,
  ).toBeNull();
});

test("violated when only the kubelet has restarted", () => {
  const violation =
    "kubelet-1 reports pod default/a as not ready, but it was ready and nothing has happened to it since";
  expect(isLost(drill().restart("kubelet-1", empty))).toBe(violation);
  expect(isLost(probed(drill(), true))).toBe(violation);
});
