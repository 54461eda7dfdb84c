import { fc } from "../../../../harness/fast-check.ts";
import { weighted } from "../../../shared/arbitrary.ts";
import { kubectl, objectRef } from "../../episode.ts";
import { controllerSettings, type FeatureTable } from "../feature.ts";
import { inTurn, SETTLE, type Step } from "./steps.ts";

const seconds = (min: number, max: number) => fc.integer({ min, max });
const micros = (min: number, max: number) => seconds(min, max).map((drawn) => drawn * 1_000_000);

/** A pod requests 100m and 64Mi. Some loads are just within or beyond a tolerance. */
const usualLoad = fc.tuple(fc.constantFrom(30, 95, 108, 115, 170, 215, 330, 900), fc.constantFrom(30, 130, 260));

/** Loads beyond all limits at once, so that it matters which limit wins. */
const extremeLoad = weighted<readonly [number, number]>([3, [3000, 2000]], [1, [1, 1]]);

const load = fc
  .oneof({ weight: 2, arbitrary: usualLoad }, { weight: 1, arbitrary: extremeLoad })
  .map(([cpu, memory]) => ({ annotations: { "load.seatrial/cpu": `${cpu}m`, "load.seatrial/memory": `${memory}Mi` } }));

const utilization = fc.record({ type: fc.constant("Utilization"), averageUtilization: fc.constantFrom(60, 100, 150) });
const average = (averageValue: string) => fc.constant({ type: "AverageValue", averageValue });

const source = fc.oneof(
  {
    weight: 3,
    arbitrary: fc.record({ name: fc.constant("cpu"), target: fc.oneof(utilization, utilization, average("100m")) }),
  },
  { weight: 1, arbitrary: fc.record({ name: fc.constant("memory"), target: fc.oneof(utilization, average("64Mi")) }) },
);

/** No adapter serves these, so they are invalid. */
const CUSTOM = { metric: { name: "requests" }, target: { type: "AverageValue", averageValue: "10" } };

const metric = fc.oneof(
  { weight: 6, arbitrary: source.map((resource) => ({ type: "Resource", resource })) },
  {
    weight: 2,
    arbitrary: source.map((one) => ({ type: "ContainerResource", containerResource: { ...one, container: "main" } })),
  },
  {
    weight: 1,
    arbitrary: fc.constantFrom<object[]>(
      { type: "Pods", pods: CUSTOM },
      { type: "External", external: CUSTOM },
      { type: "Object", object: { ...CUSTOM, describedObject: { apiVersion: "v1", kind: "Service", name: "web" } } },
    ),
  },
);

const policy = fc.oneof(
  fc.record({ type: fc.constant("Pods"), value: fc.integer({ min: 1, max: 2 }), periodSeconds: seconds(1, 8) }),
  fc.record({ type: fc.constant("Percent"), value: fc.constantFrom(10, 50, 100), periodSeconds: seconds(1, 8) }),
);

const rules = fc.record(
  {
    stabilizationWindowSeconds: seconds(0, 8),
    selectPolicy: weighted([3, "Max"], [3, "Min"], [1, "Disabled"]),
    policies: fc.array(policy, { minLength: 1, maxLength: 2 }),
    tolerance: fc.constantFrom("0.02", "0.2"),
  },
  { requiredKeys: [] },
);

const limits = fc.record({ minReplicas: fc.constantFrom(1, 1, 2), maxReplicas: fc.integer({ min: 2, max: 6 }) });

const settings = fc.record({
  syncUs: micros(2, 4),
  downscaleStabilizationUs: micros(0, 10),
  cpuInitializationUs: micros(0, 10),
  initialReadinessDelayUs: micros(0, 5),
  metricWindowUs: micros(1, 3),
  tolerance: fc.constantFrom(0.1, 0.05),
});

export const AUTOSCALER_FEATURES: FeatureTable = {
  autoscaler: {
    kinds: ["Deployment", "ReplicaSet", "StatefulSet"],
    // One feature stands for a whole controller.
    weight: 1.5,
    groups: ["replicas"],
    forWorkload: ({ kind, name, namespace }, context) => {
      const ref = objectRef("horizontalpodautoscalers", namespace, name);
      const change = fc
        .oneof(
          { weight: 4, arbitrary: fc.record({ metadata: load }) },
          { weight: 1, arbitrary: fc.record({ spec: limits }) },
        )
        .map(
          (patch): Step =>
            (atMs, session) =>
              kubectl.patch(atMs, session, ref, patch),
        );
      const plain = {
        scaleTargetRef: fc.constant({ apiVersion: "apps/v1", kind, name }),
        metrics: fc.array(metric, { maxLength: 2 }),
      };
      const behavior = fc.record({ scaleUp: rules, scaleDown: rules }, { requiredKeys: [] });
      // Without `behavior`, the controller has other limits and stabilizes in another way.
      const spec = fc.oneof(fc.record(plain), fc.record({ ...plain, behavior }));
      const autoscaler = fc.tuple(fc.option(load), limits, spec).map(([load, limits, spec]) => ({
        apiVersion: "autoscaling/v2",
        kind: "HorizontalPodAutoscaler",
        metadata: { name, namespace, ...load },
        spec: { ...limits, ...spec },
      }));
      return fc.record({
        objects: fc.tuple(autoscaler),
        system: settings.map((drawn) => controllerSettings({ "horizontal-pod-autoscaler": drawn })),
        workload: inTurn(context, change, SETTLE, change, SETTLE, change),
      });
    },
  },
};
