import { weighted } from "../../../../engine/generators/arbitrary.ts";
import { fc } from "../../../../engine/harness/suite/fast-check.ts";
import type { ManifestSpec } from "../../../cluster/scenario/schema.ts";
import { WORKLOAD_KINDS } from "../../../cluster/scenario/workload-plan.ts";
import { listOf } from "../draws.ts";
import { episodeStart, firstPodOf, kubectl, objectRef, session, workloadRef } from "../episode.ts";
import { IMAGES, manifest, namespaceManifest } from "../workloads.ts";
import { type ClusterFeature, type FeatureTable, SERVING_KINDS, type WorkloadFeature } from "./feature.ts";
import { NODE_PLACEMENTS, nodeChange, nodePlans } from "./scheduling/nodes.ts";
import type { Placement, PlacementTable } from "./scheduling/placement.ts";
import { RESOURCE_PLACEMENTS } from "./scheduling/resources.ts";
import { affinityTerm, OTHER_NAMESPACE, requiredPods, TEAM, TOPOLOGY_PLACEMENTS } from "./scheduling/topology.ts";
import { CLAIM_FEATURES, VOLUME_PLACEMENTS } from "./scheduling/volumes.ts";

export const PLACEMENTS: PlacementTable = {
  ...RESOURCE_PLACEMENTS,
  ...NODE_PLACEMENTS,
  ...TOPOLOGY_PLACEMENTS,
  ...VOLUME_PLACEMENTS,
};

/** The weight of a feature that leaves pods unschedulable. It is low because such pods test only the scheduler. */
const BLOCKING_WEIGHT = 0.1;

function featureOf({ blocks, groups = [], draw, needs }: Placement): WorkloadFeature {
  return {
    kinds: WORKLOAD_KINDS,
    weight: blocks ? BLOCKING_WEIGHT : 0.4,
    groups,
    forWorkload: ({ name }, context) => {
      const subject = { app: name, apps: context.plans.map((plan) => plan.name), nodes: context.cast.nodes };
      return draw(subject).map((patch) => ({ ...patch, ...needs?.(context) }));
    },
  };
}

/** Generates scheduler settings. Long scheduling attempts and long backoffs let more happen concurrently. */
export const schedulerSettings = fc
  .record({
    attempt: weighted<object>(
      [1, {}],
      [3, { attemptMinMs: 15, attemptMaxMs: 50 }],
      [1, { attemptMinMs: 50, attemptMaxMs: 300 }],
    ),
    backoff: weighted<object>(
      [3, {}],
      [1, { podInitialBackoffMs: 500, podMaxBackoffMs: 1500 }],
      [2, { podInitialBackoffMs: 3000, podMaxBackoffMs: 7000 }],
    ),
    bindTimeoutMs: fc.constantFrom(3000, 30_000),
  })
  .map(({ attempt, backoff, bindTimeoutMs }) => ({ ...attempt, ...backoff, bindTimeoutMs }));

/** Pods are created with a gate. It is removed from one pod, and later from the template. */
const schedulingGates: WorkloadFeature = {
  kinds: SERVING_KINDS,
  forWorkload: (plan, context) =>
    fc.tuple(episodeStart(context), fc.integer({ min: 0, max: 4000 }), session).map(([atMs, laterMs, session]) => {
      const ungated = { spec: { schedulingGates: null } };
      return {
        pod: { schedulingGates: [{ name: "example.com/quota" }] },
        workload: [
          kubectl.patch(atMs, session, firstPodOf(plan), ungated),
          kubectl.patch(atMs + laterMs, session, workloadRef(plan), { spec: { template: ungated } }),
        ],
      };
    }),
};

/**
 * Pods in another namespace have the labels of the run's workloads. They are created and deleted, and may repel other
 * pods through anti-affinity.
 */
const otherNamespace: ClusterFeature = {
  forCluster: (context) => {
    const apps = context.plans.map(({ name }) => name);
    if (apps.length === 0) return null;
    const neighbour = fc.record({
      app: fc.constantFrom(...apps),
      avoids: fc.option(affinityTerm({ app: apps[0]!, apps, nodes: context.cast.nodes }), { freq: 2 }),
      atMs: episodeStart(context, 0, 0),
      staysMs: fc.constantFrom(null, 2000, 8000),
    });
    const namespace = namespaceManifest(OTHER_NAMESPACE, { metadata: { labels: { [TEAM]: "a" } } });
    return listOf(neighbour, 1, 3).map((list) => ({
      objects: [namespace],
      workload: list.flatMap(({ app, avoids, atMs, staysMs }, i) => {
        const name = `neighbour-${i + 1}`;
        const created = kubectl.apply(atMs, 1, [neighbourPod(name, app, avoids)]);
        const pod = objectRef("pods", OTHER_NAMESPACE, name);
        return staysMs === null ? [created] : [created, kubectl.delete(atMs + staysMs, 1, pod)];
      }),
    }));
  },
};

function neighbourPod(name: string, app: string, avoids: object | null): ManifestSpec {
  const affinity = avoids !== null && requiredPods("podAntiAffinity", [avoids]).pod;
  const spec = { containers: [{ name: "main", image: IMAGES.v1 }], terminationGracePeriodSeconds: 1, ...affinity };
  return manifest("v1", "Pod", OTHER_NAMESPACE, name, { metadata: { labels: { app } }, spec });
}

const BLOCKING_FEATURES: FeatureTable = { ...CLAIM_FEATURES, schedulingGates, otherNamespace };

/** Features that decide where pods run. */
export const SCHEDULING_FEATURES: FeatureTable = {
  ...Object.fromEntries(Object.entries(PLACEMENTS).map(([name, placement]) => [name, featureOf(placement)])),
  ...Object.fromEntries(
    Object.entries(BLOCKING_FEATURES).map(([name, feature]) => [name, { ...feature, weight: BLOCKING_WEIGHT }]),
  ),
  /**
   * Makes the nodes small, and gives them different labels and taints. Does not apply if the scenario already has
   * per-node settings (`nodeOverrides`).
   */
  variedNodes: {
    weight: 1,
    forCluster: ({ cast, system }) =>
      system.nodeOverrides.length > 0
        ? null
        : nodePlans(cast.nodes.length).map((nodes) => ({
            // The memory stays, because images are made to fill it.
            system: { nodeOverrides: nodes.map(({ memory: _, ...node }, i) => ({ name: cast.nodes[i], ...node })) },
          })),
  },
  nodeChanges: {
    weight: 0.4,
    forCluster: (context) => listOf(nodeChange(context), 1, 6).map((workload) => ({ workload })),
  },
  schedulerSettings: {
    weight: 0.4,
    forCluster: () => schedulerSettings.map((scheduler) => ({ system: { config: { scheduler } } })),
  },
};
