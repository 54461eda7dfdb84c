/** An autoscaler whose load, target and pods change between its syncs. */
import type { Pod } from "../../../../models/machinery/kinds/index.ts";
import { isPodReady } from "../../../../models/machinery/pods.ts";
import { weighted } from "../../../engine/generators/arbitrary.ts";
import { type Arbitrary, fc } from "../../../engine/harness/suite/fast-check.ts";
import type { ManifestSpec } from "../../cluster/scenario/schema.ts";
import { listOf, mixture } from "../shared/draws.ts";
import { objectRef } from "../shared/episode.ts";
import { autoscalerSpec, slowRules } from "../shared/features/apps/autoscalers.ts";
import { applying, deleting, patching } from "../shared/features/lifecycle/actions.ts";
import { overlay } from "../shared/overlay.ts";
import { anyOf, type Change, inOrder } from "./changes.ts";
import { ago, type Component, type Inputs, ofKind, oneOf, withProbability } from "./component.ts";
import { podChange, replicaSet, somePods } from "./pods.ts";

/**
 * Generates the usage of each ready pod in millicores of CPU and MiB of memory, in steps that are small enough to meet
 * an autoscaler's tolerance. A pod requests 150m and 96Mi.
 */
const usage = fc.tuple(
  fc.oneof(fc.integer({ min: 1, max: 180 }), fc.integer({ min: 60, max: 160 }), fc.integer({ min: 100, max: 600 })),
  fc.integer({ min: 1, max: 200 }),
);

/** Generates the part of a pod that changes its requests, or hides it from an autoscaler. */
const measured = weighted<object>(
  [50, {}],
  [8, { status: { startTime: ago(5) } }],
  [3, { spec: { containers: [{ name: "main", resources: { requests: { cpu: "300m", memory: "200Mi" } } }] } }],
  [2, { spec: { resources: { requests: { cpu: "400m", memory: "256Mi" } } } }],
  [2, { spec: { initContainers: [{ name: "setup", image: "app:v1" }] } }],
  [1, { spec: { containers: [{ name: "main", resources: null }] } }],
  [1, { status: { conditions: null } }],
  [1, { metadata: { labels: { app: "other" } } }],
  [1, { metadata: { namespace: "other" } }],
);

/** The status that an earlier sync of an autoscaler has left. */
const EARLIER_STATUS = {
  currentReplicas: 2,
  desiredReplicas: 3,
  lastScaleTime: ago(60),
  currentMetrics: [{ type: "Resource", resource: { name: "cpu", current: { averageValue: "1" } } }],
  conditions: [{ type: "ScalingLimited", status: "True", reason: "TooManyReplicas", lastTransitionTime: ago(60) }],
};

/** Returns the annotations that give each ready pod among these objects a usage. */
function loadOf(objects: readonly ManifestSpec[], [cpu, memory]: readonly [number, number]) {
  const ready = Math.max(1, objects.filter((one) => one.kind === "Pod" && isPodReady(one as unknown as Pod)).length);
  return { annotations: { "load.seatrial/cpu": `${ready * cpu}m`, "load.seatrial/memory": `${ready * memory}Mi` } };
}

const AT_ONCE = { stabilizationWindowSeconds: 0 };

/**
 * Generates an autoscaler whose pods may be starting, unready, terminating or without metrics. Its target may be
 * missing, or have more or fewer replicas than pods, as it has during a rollout.
 */
const autoscalerObjects: Arbitrary<readonly ManifestSpec[]> = fc
  .record({
    spec: autoscalerSpec,
    limits: withProbability(0.6, oneOf({ maxReplicas: 12 }, { maxReplicas: 30 })),
    // Without a stabilization window, the first sync may already scale.
    behavior: fc.oneof(
      fc.constant({}),
      fc.constant({ scaleUp: AT_ONCE, scaleDown: AT_ONCE }),
      fc.record({ scaleUp: slowRules, scaleDown: slowRules }),
    ),
    usage: fc.option(usage, { freq: 12 }),
    pods: somePods("web", 8, measured),
    more: weighted([5, 0], [2, -1], [2, -2], [2, -4], [1, 1], [1, 3]),
    target: weighted([40, "web"], [1, "missing"]),
    status: withProbability(0.2, oneOf({ status: EARLIER_STATUS })),
    hasRival: weighted([30, false], [1, true]),
  })
  .map(({ spec, limits, behavior, usage, pods, more, target, status, hasRival }) => {
    const own = "behavior" in spec ? overlay(spec, { behavior }) : spec;
    const autoscaler = (name: string) => ({
      apiVersion: "autoscaling/v2",
      kind: "HorizontalPodAutoscaler",
      metadata: { name, ...(usage && loadOf(pods, usage)) },
      spec: { scaleTargetRef: { apiVersion: "apps/v1", kind: "ReplicaSet", name: target }, ...own, ...limits },
      ...status,
    });
    const replicas = Math.max(pods.length === 0 ? 0 : 1, pods.length + more);
    return [autoscaler("web"), ...(hasRival ? [autoscaler("rival")] : []), replicaSet("web", replicas), ...pods];
  });

const WEB = objectRef("horizontalpodautoscalers", "default", "web");
const TARGET = objectRef("replicasets", "default", "web");

const loadChange: Arbitrary<Change> = usage.map(
  (one) => (objects) => patching(WEB, { metadata: loadOf(objects, one) }),
);

const change = mixture(
  [8, loadChange],
  [2, podChange],
  [
    3,
    anyOf(
      ...[0, 1, 3, 9].map((replicas) => patching(TARGET, { spec: { replicas } })),
      ...[2, 20].map((maxReplicas) => patching(WEB, { spec: { maxReplicas } })),
      patching(WEB, { spec: { behavior: null } }),
      deleting(TARGET),
      applying(replicaSet("missing", 2)),
    ),
  ],
);

/** Generates the time since the last change, in sync periods. After one period, the change meets a sync in progress. */
const pause = fc.constantFrom(0.5, 1, 1, 2, 3);

/** The number of sync periods after the last change. */
const periodsLeft = fc.constantFrom(1, 2, 4);

const settings = fc.record({
  syncUs: fc.constantFrom(1_000_000, 2_000_000, 3_000_000),
  downscaleStabilizationUs: fc.constantFrom(0, 0, 2_500_000, 5_000_000),
});

const inputs: Arbitrary<Inputs> = fc
  .tuple(autoscalerObjects, settings, listOf(fc.tuple(pause, change), 0, 4), periodsLeft)
  .map(([objects, settings, changes, periods]) => {
    const syncMs = settings.syncUs / 1000;
    // The controller starts a few milliseconds after the run.
    let atMs = 3;
    const actions = changes.flatMap(([after, one]) => {
      atMs += after * syncMs;
      const action = one(objects);
      return action === null ? [] : [[atMs, action] as const];
    });
    return { objects, settings, workload: inOrder(actions), durationMs: atMs + periods * syncMs + 200 };
  });

/**
 * No other controller creates or deletes pods, so only a change lets the load follow the replicas. The settings and
 * the least length allow for a single sync. Generated runs have their own, with up to 16 syncs.
 */
export const AUTOSCALER: Component = {
  subject: ofKind("HorizontalPodAutoscaler"),
  settings: { syncUs: 30_000, downscaleStabilizationUs: 0 },
  durationMs: 50,
  inputs,
};
