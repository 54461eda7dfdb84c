import { expect, test } from "vitest";
import { timeOf } from "../../models/machinery/time.ts";
import { ClusterHarness, objectOf, podOf } from "../cluster/testing.ts";
import { writesCease } from "../workloads/writes-cease.ts";

const labels = { app: "web" };
const set = objectOf("ReplicaSet", "web", { spec: { selector: { matchLabels: labels } } });
const metrics = [{ type: "Resource", resource: { name: "cpu", target: { type: "Utilization" } } }];
const ofPods: object = { scaleTargetRef: { kind: "ReplicaSet", name: "web" }, metrics };
const requesting = (requests: object) => ({ containers: [{ name: "main", resources: { requests } }] });

/** The autoscaler scales down every six seconds, each time this long after the readiness of a pod has changed. */
function scaledDown(
  times: number,
  readySeconds: number,
  ready = "True",
  otherPod?: object,
  spec = ofPods,
): ClusterHarness {
  const harness = new ClusterHarness(writesCease).after(100).put(set);
  harness.put(objectOf("HorizontalPodAutoscaler", "web", { spec }));
  if (otherPod !== undefined) harness.put(otherPod);
  for (let i = 0; i < times; i++) {
    const lastTransitionTime = timeOf(harness.after(6).now - readySeconds * 1_000_000);
    const conditions = [{ type: "Ready", status: ready, lastTransitionTime }];
    harness.put(podOf("a", { owner: set, labels, spec: requesting({ cpu: "50m" }), status: { conditions } }));
    const status = { currentReplicas: 2, desiredReplicas: 1, lastScaleTime: timeOf(harness.now) };
    harness.put(objectOf("HorizontalPodAutoscaler", "web", { spec, status }));
  }
  return harness;
}

test("a workload is exempt while its autoscaler keeps removing pods that warm up", () => {
  expect(scaledDown(3, 1).pending).toBeNull();
  expect(scaledDown(3, 1).exemptions).toMatchObject([{ object: "ReplicaSet default/web" }]);
  expect(scaledDown(3, 1).after(61).exemptions).toEqual([]);
  expect(scaledDown(2, 1).pending).toMatch(/was written/);
  expect(scaledDown(3, 20).pending).toMatch(/was written/);
});

test("and while it keeps removing pods that fail their probes for longer than the window of the metrics", () => {
  expect(scaledDown(3, 20, "False").pending).toBeNull();
  expect(scaledDown(2, 20, "False").pending).toMatch(/was written/);
});

const other = (requests: object, more: object = {}) =>
  podOf("b", { owner: set, labels, spec: { ...requesting(requests), ...more } });

test("and while its pods have unequal requests, which the autoscaler's formula ignores", () => {
  expect(scaledDown(3, 20, "True", other({ cpu: "100m" })).pending).toBeNull();
  expect(scaledDown(3, 20, "True", other({ cpu: "50m", memory: "1Gi" })).pending).toMatch(/was written/);
  expect(scaledDown(3, 20, "True", other({})).pending).toMatch(/was written/);
});

test("only the requests that the metric counts must differ", () => {
  const containerResource = { name: "cpu", container: "main", target: { type: "Utilization" } };
  const ofMain = { ...ofPods, metrics: [{ type: "ContainerResource", containerResource }] };
  expect(scaledDown(3, 20, "True", other({ cpu: "100m" }), ofMain).pending).toBeNull();
  const init = { name: "init", resources: { requests: { cpu: "1" } } };
  const withInit = (more = {}) => other({ cpu: "50m" }, { initContainers: [{ ...init, ...more }] });
  expect(scaledDown(3, 20, "True", withInit()).pending).toMatch(/was written/);
  expect(scaledDown(3, 20, "True", withInit({ restartPolicy: "Always" })).pending).toBeNull();
  expect(scaledDown(3, 20, "True", withInit({ restartPolicy: "Always" }), ofMain).pending).toMatch(/was written/);
});
