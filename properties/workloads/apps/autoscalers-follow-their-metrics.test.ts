import { expect, test } from "vitest";
import { type Loose, objectOf, podOf } from "../../cluster/testing.ts";
import { autoscalersFollowTheirMetrics } from "./autoscalers-follow-their-metrics.ts";
import { SyncStory, web } from "./testing.ts";

const config = { downscaleStabilizationUs: 10_000_000, metricWindowUs: 0, tolerance: 0.1 };
const target = web("Deployment", { replicas: 2 });
const pods = ["a", "b"].map((name) => podOf(name, { status: { startTime: "2026-01-01T00:00:00Z" } }));

function statusOf(average: number, able = "ReadyForNewScale"): Loose {
  const conditions = [
    { type: "AbleToScale", status: "True", reason: able },
    { type: "ScalingActive", status: "True", reason: "ValidMetricFound" },
    { type: "ScalingLimited", status: "False", reason: "DesiredWithinRange" },
  ];
  const currentMetrics = [{ resource: { name: "memory", current: { averageValue: String(average) } } }];
  return { currentReplicas: 2, desiredReplicas: 2, conditions, currentMetrics };
}

/** Two pods share the load, and each should use 100. */
function story(load: string, behavior?: Loose, status = statusOf(105)): SyncStory {
  const metrics = [{ resource: { name: "memory", target: { averageValue: "100" } } }];
  const metadata = { annotations: { "load.seatrial/memory": load } };
  const autoscaler = objectOf("HorizontalPodAutoscaler", "web", {
    metadata,
    spec: { maxReplicas: 9, metrics, behavior },
    status,
  });
  return new SyncStory(autoscalersFollowTheirMetrics, autoscaler, pods, config).gets(target);
}

const scaled = (run: SyncStory, replicas: number) => run.patches(target, { spec: { replicas } }).violated;

test("a load beyond the tolerance scales the target, as fast as is allowed", () => {
  expect(story("210").ends().violated).toBeNull();
  expect(story("230").ends().violated).toBe("leaves its target at 2 replicas, but 3 are right");
  expect(scaled(story("900"), 4)).toBeNull();
  const scaleUp = { policies: [{ type: "Pods", value: 1, periodSeconds: 5 }] };
  expect(scaled(story("900", { scaleUp }), 4)).toBe("scales its target from 2 to 4 replicas, but 3 are right");
});

test("scaling down waits for the stabilization window", () => {
  const waiting = () => story("50", undefined, statusOf(25, "ScaleDownStabilized"));
  expect(scaled(waiting().ends().after(10).gets(target), 1)).toBeNull();
  expect(scaled(waiting().ends().after(9).gets(target), 1)).toMatch(/but 2 are right/);
});

test("the status has the replicas and metrics that were read, and the reason of each condition", () => {
  const reported = (changes: Loose) =>
    story("210").updates(objectOf("HorizontalPodAutoscaler", "web", { status: { ...statusOf(105), ...changes } }))
      .violated;
  expect(reported({})).toBeNull();
  expect(reported({ currentReplicas: 3 })).toBe(
    "reports a status, but it has the wrong status.currentReplicas: expected 2, got 3; the field must give the size of the target that the autoscaler has read",
  );
  expect(reported(statusOf(100))).toMatch("currentMetrics[0].averageMilliValue: expected 105000, got 100000");
  expect(reported(statusOf(105, "ScaleDownStabilized"))).toMatch(
    'condition AbleToScale: expected "True (ReadyForNewScale)", got "True (ScaleDownStabilized)"',
  );
});

test("a sync that writes nothing must have found the right status", () => {
  expect(story("190").ends().violated).toMatch("currentMetrics[0].averageMilliValue: expected 95000, got 105000");
});
