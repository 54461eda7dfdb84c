import { weighted } from "../engine/generators/arbitrary.ts";
import { type Arbitrary, fc } from "../engine/harness/suite/fast-check.ts";
import type { ClusterScenario } from "../kubernetes/cluster/scenario/scenario.ts";
import type { ManifestSpec } from "../kubernetes/cluster/scenario/schema.ts";

type Fields = Readonly<Record<string, unknown>>;
type System = ClusterScenario["system"];

/**
 * The randomly drawn values for the Kubernetes features that only some generated scenarios use: the sleep of hooks, the
 * pod quota, the autoscaler's load, and the limits of indexed Jobs.
 */
interface FeatureParameters {
  readonly seconds: number;
  readonly pods: number;
  readonly load: string;
  readonly laterLoad: string;
  readonly retries: number;
  readonly successes: number | null;
}

const parameters: Arbitrary<FeatureParameters> = fc.record({
  seconds: fc.integer({ min: 1, max: 4 }),
  pods: fc.constantFrom(6, 12, 30),
  load: fc.constantFrom("50m", "200m", "500m"),
  laterLoad: fc.constantFrom("50m", "200m", "500m"),
  retries: fc.integer({ min: 0, max: 2 }),
  successes: fc.option(fc.constant(1)),
});

/**
 * The Kubernetes features that only some generated scenarios use, such as lifecycle hooks, quotas and autoscalers. Each
 * is a function that adds the feature to a scenario.
 */
const FEATURES = {
  /** Adds postStart and preStop hooks that sleep to all containers. */
  hooks: (scenario, { seconds }) =>
    withSpecs(scenario, ["Deployment", "ReplicaSet", "StatefulSet", "DaemonSet"], ({ template, ...spec }) => {
      const { spec: pod, ...rest } = template as { readonly spec: { readonly containers: readonly Fields[] } };
      const lifecycle = { postStart: { sleep: { seconds } }, preStop: { sleep: { seconds } } };
      const containers = pod.containers.map((container) => ({ ...container, lifecycle }));
      return { ...spec, template: { ...rest, spec: { ...pod, containers } } };
    }),
  /**
   * Adds a ResourceQuota on the number of pods, and a LimitRange on the CPU of each container, to a scenario's default
   * namespace.
   */
  limits: (scenario, { pods }) => {
    const metadata = { name: "team", namespace: "default" };
    const limits = [{ type: "Container", default: { cpu: "1" }, max: { cpu: "2" } }];
    return withObjects(scenario, [
      { apiVersion: "v1", kind: "ResourceQuota", metadata, spec: { hard: { pods: String(pods) } } },
      { apiVersion: "v1", kind: "LimitRange", metadata, spec: { limits } },
    ]);
  },
  /**
   * Adds a HorizontalPodAutoscaler to a scenario's first Deployment, together with a CPU load that changes during the
   * run.
   */
  autoscaler: (scenario, { load, laterLoad }) => {
    const target = scenario.system.objects.find(({ kind }) => kind === "Deployment");
    if (target === undefined) return scenario;
    const { name } = target["metadata"] as { readonly name: string };
    const annotations = (amount: string) => ({ "load.seatrial/cpu": amount });
    const resource = { name: "cpu", target: { type: "Utilization", averageUtilization: 100 } };
    const spec = {
      scaleTargetRef: { apiVersion: "apps/v1", kind: "Deployment", name },
      minReplicas: 1,
      maxReplicas: 4,
      metrics: [{ type: "Resource", resource }],
    };
    const metadata = { name, namespace: "default", annotations: annotations(load) };
    const autoscaler = { apiVersion: "autoscaling/v2", kind: "HorizontalPodAutoscaler", metadata, spec };
    const settings = { "horizontal-pod-autoscaler": { downscaleStabilizationUs: 30_000_000 } };
    const later = {
      kind: "patch",
      atMs: Math.ceil(scenario.phases.chaosMs / 2),
      session: 0,
      resource: "horizontalpodautoscalers",
      namespace: "default",
      name,
      type: "merge",
      patch: { metadata: { annotations: annotations(laterLoad) } },
    } as const;
    const result = withControllers(withObjects(scenario, [autoscaler]), settings);
    return { ...result, workload: [...result.workload, later].toSorted((one, two) => one.atMs - two.atMs) };
  },
  /** Turns volumes into CSI disks, which must be attached to a node before its pods can start. */
  disks: (scenario) => {
    const disks = withSpecs(scenario, ["PersistentVolume"], ({ hostPath: _, ...spec }, name) => ({
      ...spec,
      csi: { driver: "csi.example.com", volumeHandle: name },
    }));
    const settings = { unmountUs: 40_000_000, attachUs: 500_000, detachUs: 500_000 };
    return withControllers(disks, { "persistentvolume-attach-detach": settings });
  },
  /**
   * Makes a scenario's Jobs count the failures of each completion index separately, and possibly succeed after only
   * some of their indexes.
   */
  indexes: (scenario, { retries, successes }) =>
    withSpecs(scenario, ["Job"], ({ backoffLimit: _, ...spec }) => ({
      ...spec,
      completionMode: "Indexed",
      backoffLimitPerIndex: retries,
      ...(successes === null ? {} : { successPolicy: { rules: [{ succeededCount: successes }] } }),
    })),
} as const satisfies Record<string, (scenario: ClusterScenario, parameters: FeatureParameters) => ClusterScenario>;

export type OptionalFeature = keyof typeof FEATURES;

export const OPTIONAL_FEATURES = Object.keys(FEATURES) as readonly OptionalFeature[];

/**
 * Adds features that only some clusters use to some of the runs. They are drawn after everything else, so that all
 * other runs are as they would be without them.
 */
export function withOptionalFeatures(scenario: ClusterScenario): Arbitrary<ClusterScenario> {
  return weighted([6, false], [1, true]).chain((has) => {
    if (!has) return fc.constant(scenario);
    return fc
      .tuple(fc.subarray([...OPTIONAL_FEATURES], { minLength: 1 }), parameters)
      .map(([features, drawn]) =>
        features.reduce((result: ClusterScenario, feature) => FEATURES[feature](result, drawn), scenario),
      );
  });
}

/** Changes the specs of all objects of some kinds. */
function withSpecs(
  scenario: ClusterScenario,
  kinds: readonly string[],
  change: (spec: Fields, name: string) => Fields,
): ClusterScenario {
  const objects = scenario.system.objects.map((object): ManifestSpec => {
    if (!kinds.includes(String(object["kind"]))) return object;
    const { name } = object["metadata"] as { readonly name: string };
    return { ...object, spec: change(object["spec"] as Fields, name) };
  });
  return withSystem(scenario, { objects });
}

/** Adds objects to a scenario, in front of its existing objects. */
function withObjects(scenario: ClusterScenario, added: readonly ManifestSpec[]): ClusterScenario {
  return withSystem(scenario, { objects: [...added, ...scenario.system.objects] });
}

function withControllers(scenario: ClusterScenario, settings: Readonly<Record<string, Fields>>): ClusterScenario {
  const { config } = scenario.system;
  return withSystem(scenario, { config: { ...config, controllers: { ...config.controllers, ...settings } } });
}

function withSystem(scenario: ClusterScenario, changes: Partial<System>): ClusterScenario {
  return { ...scenario, system: { ...scenario.system, ...changes } };
}
