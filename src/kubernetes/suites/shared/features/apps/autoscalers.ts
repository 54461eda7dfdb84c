import { merged, weighted } from "../../../../../engine/generators/arbitrary.ts";
import { type Arbitrary, fc } from "../../../../../engine/harness/suite/fast-check.ts";
import type { ManifestSpec } from "../../../../cluster/scenario/schema.ts";
import type { WorkloadPlan } from "../../../../cluster/scenario/workload-plan.ts";
import { listOf, mixture } from "../../draws.ts";
import { objectRef } from "../../episode.ts";
import { IMAGES, manifest, resourceOf } from "../../workloads.ts";
import { withTimeouts } from "../batch/disturbances.ts";
import { controllerSettings, type FeatureContext, type FeatureTable } from "../feature.ts";
import { applying, deleting, patching } from "../lifecycle/actions.ts";
import { inTurn, SETTLE } from "./steps.ts";

const seconds = (min: number, max: number) => fc.integer({ min, max });
const micros = (min: number, max: number) => seconds(min, max).map((drawn) => drawn * 1_000_000);

/**
 * Generates a load as millicores of CPU and MiB of memory. A pod requests 100m and 64Mi, so some loads are just within
 * or just beyond the autoscaler's tolerance.
 */
const usualLoad = fc.tuple(fc.constantFrom(30, 95, 108, 115, 170, 215, 330, 900), fc.constantFrom(30, 130, 260));

/**
 * Generates a CPU and memory load that is beyond all of an autoscaler's limits at once, so that it matters which limit
 * takes precedence.
 */
const extremeLoad = weighted<readonly [number, number]>([3, [3000, 2000]], [1, [1, 1]]);

function loadOf([cpu, memory]: readonly [number, number]) {
  return { annotations: { "load.seatrial/cpu": `${cpu}m`, "load.seatrial/memory": `${memory}Mi` } };
}

const load = mixture([2, usualLoad], [1, extremeLoad]).map(loadOf);

const utilization = fc.record({ type: fc.constant("Utilization"), averageUtilization: fc.constantFrom(60, 100, 150) });
const average = (averageValue: string) => fc.constant({ type: "AverageValue", averageValue });

const source = mixture(
  [3, fc.record({ name: fc.constant("cpu"), target: fc.oneof(utilization, utilization, average("100m")) })],
  [1, fc.record({ name: fc.constant("memory"), target: fc.oneof(utilization, average("64Mi")) })],
);

/** The source of a custom metric. No metrics adapter serves it, so the autoscaler treats it as invalid. */
const CUSTOM = { metric: { name: "requests" }, target: { type: "AverageValue", averageValue: "10" } };

const metric = mixture(
  [6, source.map((resource) => ({ type: "Resource", resource }))],
  [2, source.map((one) => ({ type: "ContainerResource", containerResource: { ...one, container: "main" } }))],
  [
    1,
    fc.constantFrom<object[]>(
      { type: "Pods", pods: CUSTOM },
      { type: "External", external: CUSTOM },
      { type: "Object", object: { ...CUSTOM, describedObject: { apiVersion: "v1", kind: "Service", name: "web" } } },
    ),
  ],
);

/** Generates one or two scaling policies, each of which limits the pods or the percentage of a step. */
function policiesOf(pods: Arbitrary<number>, percent: Arbitrary<number>, periodSeconds: Arbitrary<number>) {
  const policy = (type: string, value: Arbitrary<number>) =>
    fc.record({ type: fc.constant(type), value, periodSeconds });
  return listOf(fc.oneof(policy("Pods", pods), policy("Percent", percent)), 1, 2);
}

const rules = fc.record(
  {
    stabilizationWindowSeconds: seconds(0, 8),
    selectPolicy: weighted([3, "Max"], [3, "Min"], [1, "Disabled"]),
    policies: policiesOf(fc.integer({ min: 1, max: 2 }), fc.constantFrom(10, 50, 100), seconds(1, 8)),
    tolerance: fc.constantFrom("0.02", "0.2"),
  },
  { requiredKeys: [] },
);

const limits = fc.record({ minReplicas: fc.constantFrom(1, 1, 2), maxReplicas: fc.integer({ min: 2, max: 6 }) });

const metrics = listOf(metric, 0, 2);
const behavior = fc.record({ scaleUp: rules, scaleDown: rules }, { requiredKeys: [] });

/**
 * Generates the spec of an autoscaler, without its target. Without `behavior`, the controller has other limits and
 * stabilizes in another way.
 */
export const autoscalerSpec = merged(limits, fc.oneof(fc.record({ metrics }), fc.record({ metrics, behavior })));

const settings = fc.record({
  syncUs: micros(2, 4),
  downscaleStabilizationUs: micros(0, 10),
  cpuInitializationUs: micros(0, 10),
  initialReadinessDelayUs: micros(0, 5),
  metricWindowUs: micros(1, 3),
  tolerance: fc.constantFrom(0.1, 0.05),
});

/**
 * Generates scaling policies that allow smaller steps than the load calls for, with periods that span several syncs.
 */
export const slowRules = fc.record({
  stabilizationWindowSeconds: fc.constant(0),
  selectPolicy: fc.constantFrom("Max", "Min"),
  policies: policiesOf(fc.constantFrom(1, 1, 2), fc.constantFrom(10, 34, 50), seconds(3, 12)),
});

export const SIDECAR = {
  name: "proxy",
  image: IMAGES.v1,
  restartPolicy: "Always",
  resources: { requests: { cpu: "50m", memory: "32Mi" } },
};

/**
 * Generates the pod's additional resource requests. A sidecar counts towards the requests of its pod, but not towards
 * those of the main container.
 */
const requests = weighted<ManifestSpec>([4, {}], [1, { initContainers: [SIDECAR] }]);

function autoscalerOf({ kind, name, namespace }: WorkloadPlan, metadata: object | null, spec: object) {
  const own = { scaleTargetRef: { apiVersion: "apps/v1", kind, name }, ...spec };
  return manifest("autoscaling/v2", "HorizontalPodAutoscaler", namespace, name, { metadata, spec: own });
}

function refOf({ namespace, name }: WorkloadPlan) {
  return objectRef("horizontalpodautoscalers", namespace, name);
}

/**
 * Generates an autoscaler with arbitrary metrics and behavior, while the load and its replica limits change. For a
 * while, the target may have two autoscalers.
 */
function changingLoad(plan: WorkloadPlan, context: FeatureContext) {
  const patch = mixture([4, fc.record({ metadata: load })], [1, fc.record({ spec: limits })]);
  const change = patch.map((one) => patching(refOf(plan), one));
  const rival = { ...refOf(plan), name: `rival-of-${plan.name}` };
  const create = applying(autoscalerOf(plan, { name: rival.name }, { maxReplicas: 6 }));
  return {
    autoscaler: fc.tuple(fc.option(load), autoscalerSpec).map(([load, spec]) => autoscalerOf(plan, load, spec)),
    steps: mixture(
      [4, inTurn(context, change, SETTLE, change, SETTLE, change)],
      [1, inTurn(context, fc.constant(create), SETTLE, change, SETTLE, fc.constant(deleting(rival)))],
    ),
  };
}

/**
 * Generates an autoscaler whose load is far beyond one replica limit and then beyond the other, so that only the
 * scaling policies decide each step.
 */
function limitedRate(plan: WorkloadPlan, context: FeatureContext) {
  const high = loadOf([3000, 2000]);
  const low = loadOf([1, 1]);
  const [first, second] = plan.replicas > 3 ? [low, high] : [high, low];
  return {
    autoscaler: fc
      .record({ scaleUp: slowRules, scaleDown: slowRules })
      .map((behavior) => autoscalerOf(plan, first, { maxReplicas: 6, behavior })),
    steps: inTurn(context, SETTLE, fc.constant(patching(refOf(plan), { metadata: second }))),
  };
}

export const AUTOSCALER_FEATURES: FeatureTable = {
  autoscaler: {
    kinds: ["Deployment", "ReplicaSet", "StatefulSet"],
    // The weight is high because this single feature covers a whole controller.
    weight: 1.5,
    groups: ["replicas"],
    forWorkload: (plan, context) =>
      weighted([2, changingLoad], [1, limitedRate]).chain((draw) => {
        const { autoscaler, steps } = draw(plan, context);
        const timeouts = withTimeouts(context, [`patch ${resourceOf(plan.kind)}/scale`], steps);
        return fc.tuple(autoscaler, settings, requests, timeouts).map(([autoscaler, settings, pod, episode]) => ({
          ...episode,
          pod,
          objects: [autoscaler],
          system: controllerSettings({ "horizontal-pod-autoscaler": settings }),
        }));
      }),
  },
};
