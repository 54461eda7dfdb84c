import { expect, test } from "vitest";
import { ClusterHarness, type Loose, objectOf, podOf } from "../cluster/testing.ts";
import { autoscalersConverge } from "./autoscalers-converge.ts";

const labels = { app: "web" };
const containers = [{ name: "main", resources: { requests: { cpu: "500m" } } }];
const web = (replicas: number) =>
  objectOf("Deployment", "web", {
    spec: { replicas, selector: { matchLabels: labels }, template: { spec: { containers } } },
  });
const resource = { name: "cpu", target: { type: "Utilization", averageUtilization: 80 } };
const autoscaler = (load: string) =>
  objectOf("HorizontalPodAutoscaler", "web", {
    metadata: { annotations: { "load.seatrial/cpu": load } },
    spec: {
      scaleTargetRef: { kind: "Deployment", name: "web" },
      minReplicas: 2,
      maxReplicas: 5,
      metrics: [{ type: "Resource", resource }],
    },
  });
const pending = (replicas: number, load: string) =>
  new ClusterHarness(autoscalersConverge).put(web(replicas)).put(autoscaler(load)).pending;

test("nothing is pending when the replicas fit the load and the limits", () => {
  expect(pending(3, "1200m")).toBeNull();
  expect(pending(3, "1300m"), "within the tolerance").toBeNull();
  expect(pending(4, "1200m"), "rounded up").toBeNull();
  expect(pending(2, "100m")).toBeNull();
  expect(pending(5, "9")).toBeNull();
  expect(pending(0, "9"), "switched off").toBeNull();
});

test("pending while there are too many or too few", () => {
  expect(pending(4, "800m")).toBe("Deployment default/web has 4 replicas, and a load for 2");
  expect(pending(2, "1600m")).toMatch(/a load for 4/);
  expect(pending(6, "9")).toMatch(/allows 5/);
  expect(pending(1, "100m")).toMatch(/at least 2/);
});

test("only the limits hold beside a pod that has succeeded, or that has no request", () => {
  const beside = (pod: Loose) =>
    new ClusterHarness(autoscalersConverge)
      .put(web(4))
      .put(autoscaler("800m"))
      .put(podOf("old", { labels, ...pod })).pending;
  expect(beside({ phase: "Failed", spec: { containers } })).toMatch(/a load for 2/);
  expect(beside({ phase: "Succeeded", spec: { containers } })).toBeNull();
  expect(beside({ phase: "Failed", spec: { containers: [{ name: "main" }] } })).toBeNull();
});
