import { describe, expect, test } from "vitest";
import type { HorizontalPodAutoscaler, Pod, ReplicaSet, ScalingRules } from "../../machinery/kinds/index.ts";
import { timeOf } from "../../machinery/time.ts";
import { ControllerHarness } from "../testing/harness.ts";
import { replicaSet } from "../testing/objects.ts";
import { horizontalPodAutoscaler } from "./index.ts";

const SECOND = 1_000_000;
const LOAD = "load.seatrial/cpu";

class Autoscaled extends ControllerHarness<
  typeof horizontalPodAutoscaler.initial,
  never,
  typeof horizontalPodAutoscaler.defaults
> {
  constructor(replicas: number, spec: object = {}, load?: string) {
    super(horizontalPodAutoscaler as never);
    this.api.put(replicaSet("web", { replicas }));
    this.api.put({
      apiVersion: "autoscaling/v2",
      kind: "HorizontalPodAutoscaler",
      metadata: { name: "web", namespace: "default", ...(load === undefined ? {} : { annotations: { [LOAD]: load } }) },
      spec: {
        scaleTargetRef: { apiVersion: "apps/v1", kind: "ReplicaSet", name: "web" },
        minReplicas: 2,
        maxReplicas: 20,
        metrics: [
          { type: "Resource", resource: { name: "cpu", target: { type: "Utilization", averageUtilization: 50 } } },
        ],
        ...spec,
      },
    } as HorizontalPodAutoscaler);
    this.pods();
  }

  get replicas(): number {
    return this.api.get<ReplicaSet>("replicasets", "default/web")!.spec.replicas!;
  }

  get conditions(): readonly string[] {
    const { status } = this.api.get<HorizontalPodAutoscaler>("horizontalpodautoscalers", "default/web")!;
    return (status?.conditions ?? []).map(({ type, status: is, reason }) => `${type}=${is} ${reason}`);
  }

  load(cpu: string): void {
    this.api.edit<HorizontalPodAutoscaler>("horizontalpodautoscalers", "default/web", (one) => ({
      ...one,
      metadata: { ...one.metadata, annotations: { [LOAD]: cpu } },
    }));
  }

  /** The ReplicaSet has as many pods as it should, all of them ready for long. */
  pods(ready = this.replicas): void {
    for (const { metadata } of this.api.list<Pod>("pods")) this.api.remove("pods", `default/${metadata.name}`);
    const longAgo = timeOf(this.wall - 3600 * SECOND);
    for (let i = 0; i < this.replicas; i++)
      this.api.put({
        apiVersion: "v1",
        kind: "Pod",
        metadata: { name: `web-${i}`, namespace: "default", labels: { app: "web" } },
        spec: { containers: [{ name: "c", resources: { requests: { cpu: "200m" } } }] },
        status: {
          phase: "Running",
          startTime: longAgo,
          conditions: [{ type: "Ready", status: i < ready ? "True" : "False", lastTransitionTime: longAgo }],
        },
      } as Pod);
  }

  /** The next time that the autoscaler is worked on. Returns the replicas afterwards. */
  next(seconds = 15): number {
    this.deliver();
    this.advance(seconds * SECOND);
    this.settle();
    this.pods();
    return this.replicas;
  }
}

describe("an autoscaler", () => {
  test("leaves pods at their target as they are, and keeps the replicas within its bounds", () => {
    expect(new Autoscaled(3).next()).toBe(3);
    expect(new Autoscaled(1).next()).toBe(2);
    expect(new Autoscaled(30).next()).toBe(20);
  });

  test("tolerates a tenth, and scales so that the average is at the target", () => {
    // Four pods of 200m at 50 % use 400m together.
    const scaler = new Autoscaled(4, {}, "440m");
    expect(scaler.next()).toBe(4);
    scaler.load("600m");
    expect(scaler.next()).toBe(6);
    expect(scaler.conditions).toEqual([
      "AbleToScale=True SucceededRescale",
      "ScalingActive=True ValidMetricFound",
      "ScalingLimited=False DesiredWithinRange",
    ]);
  });

  test("at most doubles at a time, up to its maximum", () => {
    const scaler = new Autoscaled(3, {}, "9");
    expect([scaler.next(), scaler.next(), scaler.next()]).toEqual([6, 12, 20]);
    expect(scaler.conditions.at(-1)).toBe("ScalingLimited=True TooManyReplicas");
  });

  test("scales down only to the highest recommendation of the last five minutes", () => {
    const scaler = new Autoscaled(8, {}, "800m");
    scaler.next();
    scaler.load("300m");
    expect(scaler.next()).toBe(8);
    expect(scaler.conditions[0]).toBe("AbleToScale=True ScaleDownStabilized");
    for (let at = 30; at < 300; at += 15) expect(scaler.next()).toBe(8);
    expect(scaler.next()).toBe(4);
  });

  const down = (rules: ScalingRules) => ({ behavior: { scaleUp: rules, scaleDown: rules } });

  test("obeys its policies, which count from the size at the start of their period", () => {
    const policies = [{ type: "Pods", value: 2, periodSeconds: 60 } as const];
    const scaler = new Autoscaled(10, down({ policies, selectPolicy: "Max", stabilizationWindowSeconds: 0 }), "300m");
    expect([15, 15, 15, 15, 15].map((seconds) => scaler.next(seconds))).toEqual([8, 8, 8, 8, 6]);
    scaler.load("2");
    expect(scaler.next()).toBe(10);
    const disabled = new Autoscaled(
      10,
      down({ policies, selectPolicy: "Disabled", stabilizationWindowSeconds: 0 }),
      "300m",
    );
    expect(disabled.next()).toBe(10);
  });

  test("counts pods that are not ready as idle when it scales up", () => {
    const scaler = new Autoscaled(4, {}, "800m");
    scaler.api.edit<Pod>("pods", "default/web-3", (pod) => ({ ...pod, status: { phase: "Pending" } }));
    // Three pods use 266m each: 133 %. With the fourth at 0, that is 99 % on average.
    expect(scaler.next()).toBe(8);
  });

  test("does nothing without a request, and says why", () => {
    const scaler = new Autoscaled(4, {}, "3");
    scaler.api.edit<Pod>("pods", "default/web-0", (pod) => ({ ...pod, spec: { containers: [{ name: "c" }] } }));
    expect(scaler.next()).toBe(4);
    expect(scaler.conditions).toContain("ScalingActive=False FailedGetResourceMetric");
    const { status } = scaler.api.get<HorizontalPodAutoscaler>("horizontalpodautoscalers", "default/web")!;
    expect(status?.conditions?.[1]?.message).toBe(
      "the HPA was unable to compute the replica count: failed to get cpu utilization: missing request for cpu in container c of Pod web-0",
    );
  });
});

test("two autoscalers of the same pods both stop", () => {
  const d = new Autoscaled(4, {}, "400m");
  const first = d.api.get<HorizontalPodAutoscaler>("horizontalpodautoscalers", "default/web")!;
  d.api.put({ ...first, metadata: { name: "other", namespace: "default" } });
  d.next();
  d.load("4");
  expect(d.next()).toBe(4);
  expect(d.conditions).toContain("ScalingActive=False AmbiguousSelector");
  d.api.remove("horizontalpodautoscalers", "default/other");
  expect(d.next()).toBe(8);
});

test("a sync that measures nothing reports no earlier metrics", () => {
  const d = new Autoscaled(4, {}, "400m");
  const own = () => d.api.get<HorizontalPodAutoscaler>("horizontalpodautoscalers", "default/web")!;
  d.next();
  expect(own().status?.currentMetrics).toHaveLength(1);
  d.api.put({ ...own(), metadata: { name: "other", namespace: "default" } });
  d.next();
  d.next();
  expect(own().status?.currentMetrics).toBeUndefined();
});
