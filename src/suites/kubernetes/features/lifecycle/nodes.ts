import {
  EXCLUDE_DISRUPTION_LABEL,
  OUT_OF_SERVICE_TAINT,
  ZONE_LABEL,
} from "../../../../../models/machinery/well-known.ts";
import { fc } from "../../../../harness/fast-check.ts";
import type { Fault } from "../../../../simulator/faults.ts";
import { weighted } from "../../../shared/arbitrary.ts";
import { outage } from "../../../shared/episode.ts";
import { anyNode, episodeStart, kubectl, objectRef } from "../../episode.ts";
import { IMAGES } from "../../workloads.ts";
import { controllerSettings, type FeatureContext, type FeatureTable } from "../feature.ts";
import { type Action, barePod, deletePod, HOLD, release, timeline } from "./actions.ts";

const SESSION = 2;

const nodeRef = (name: string) => objectRef("nodes", "", name);

/** From a little less than a node may be silent, to long enough for its pods to be evicted. */
const lostMs = ({ graceMs }: FeatureContext) => fc.integer({ min: Math.floor(graceMs / 2), max: 3 * graceMs });

const anyIndex = ({ cast }: FeatureContext) => fc.nat(cast.nodes.length - 1);

const CONDITIONS = ["MemoryPressure", "DiskPressure", "PIDPressure", "NetworkUnavailable"];

/** A Node that a person has created, and that has no kubelet. It has never reported, or only once. */
const unattendedNode = fc
  .record({
    ready: fc.constantFrom(null, "True", "True", "False"),
    conditions: fc.subarray(CONDITIONS, { maxLength: 2 }),
    zone: weighted([3, "zone-1"], [1, "zone-2"]),
  })
  .map(({ ready, conditions, zone }) => (name: string) => ({
    apiVersion: "v1",
    kind: "Node",
    metadata: { name, labels: { [ZONE_LABEL]: zone } },
    status: {
      conditions: [
        ...(ready === null ? [] : [{ type: "Ready", status: ready }]),
        ...conditions.map((type) => ({ type, status: "True" })),
      ],
    },
  }));

/** Features of the health of nodes and zones, and of the pods that nodes leave behind. */
export const NODE_FEATURES: FeatureTable = {
  /** Several nodes are lost at about the same time. */
  nodesLost: {
    weight: 0.7,
    forCluster: (context) => {
      const loss = fc.tuple(fc.constantFrom("partition", "partition", "crash"), fc.nat(3000), lostMs(context));
      const { nodes } = context.cast;
      return fc
        .tuple(episodeStart(context, 2 * context.graceMs), fc.subarray([...nodes], { minLength: 1 }))
        .chain(([atMs, lost]) =>
          fc.tuple(...lost.map(() => loss)).map((losses) => ({
            faults: losses.map(([kind, afterMs, forMs], i) => outage(kind, { atMs: atMs + afterMs }, lost[i]!, forMs)),
          })),
        );
    },
  },

  /** A node reports that it is not ready, because its runtime is down. Before or after that, it may fall silent. */
  runtimeDown: {
    weight: 0.7,
    forCluster: (context) => {
      const { cast, graceMs } = context;
      const silence = fc.option(fc.tuple(fc.nat(2 * graceMs), lostMs(context)), { freq: 2 });
      return fc
        .tuple(episodeStart(context, 3 * graceMs), anyIndex(context), lostMs(context), silence)
        .map(([atMs, at, forMs, silent]) => {
          const faults = [outage("kill", { atMs }, cast.runtimes[at]!, graceMs + forMs)];
          if (silent !== null) faults.push(outage("partition", { atMs: atMs + silent[0] }, cast.nodes[at]!, silent[1]));
          return { faults };
        });
    },
  },

  /** Nodes without a kubelet join, and are deleted later. They disrupt zones at little cost, under low thresholds. */
  unattendedNodes: {
    weight: 0.7,
    forCluster: (context) =>
      fc
        .record({
          atMs: episodeStart(context, context.chaosMs),
          nodes: fc.array(unattendedNode, { minLength: 1, maxLength: 5, size: "max" }),
          largeClusterThreshold: fc.constantFrom(4, 5, 6, 50),
          unhealthyZonePercent: fc.constantFrom(50, 55, 60, 75),
        })
        .map(({ atMs, nodes, ...settings }) => {
          const objects = nodes.map((node, i) => node(`unattended-${i + 1}`));
          const deletions = objects.map(({ metadata }) =>
            kubectl.delete(context.chaosMs, SESSION, nodeRef(metadata.name)),
          );
          return {
            system: controllerSettings({ "node-lifecycle": settings }),
            workload: [kubectl.apply(atMs, SESSION, objects), ...deletions],
          };
        }),
  },

  /** Some nodes do not count for the state of their zone. */
  excludedNodes: {
    weight: 0.4,
    forCluster: ({ cast }) =>
      fc.subarray([...cast.nodes], { minLength: 1 }).map((nodes) => ({
        system: { nodeOverrides: nodes.map((name) => ({ name, labels: { [EXCLUDE_DISRUPTION_LABEL]: "" } })) },
      })),
  },

  /** A Node is deleted. It comes back when its host restarts, before or after its pods are collected. */
  nodeDeleted: {
    weight: 0.5,
    forCluster: (context) =>
      fc
        .tuple(episodeStart(context, 2 * context.graceMs), anyNode(context), lostMs(context))
        .map(([atMs, node, forMs]) => ({
          faults: [outage("crash", { atMs }, node, forMs)],
          workload: [kubectl.delete(atMs + 100, SESSION, nodeRef(node))],
        })),
  },

  /** A person declares a node that has shut down to be out of service, perhaps before it counts as lost. */
  outOfService: {
    weight: 0.5,
    forCluster: (context) => {
      const { chaosMs, graceMs } = context;
      return fc
        .tuple(episodeStart(context, 3 * graceMs), anyNode(context), fc.nat(graceMs))
        .map(([atMs, node, afterMs]) => {
          const taint = {
            kind: "taint",
            session: SESSION,
            node,
            key: OUT_OF_SERVICE_TAINT,
            value: "nodeshutdown",
            effect: "NoExecute",
          } as const;
          const faults: Fault[] = [outage("crash", { atMs }, node, chaosMs)];
          return {
            faults,
            workload: [
              { ...taint, atMs: atMs + afterMs + 1, remove: false },
              { ...taint, atMs: chaosMs, remove: true },
            ],
          };
        });
    },
  },

  /** Few finished pods are kept. Other pods name a node that does not exist, or are deleted before they have one. */
  podCollection: {
    weight: 0.7,
    forCluster: (context) => {
      const names = ["left-1", "left-2", "left-3", "left-4"];
      const finishes = fc.constantFrom(IMAGES.job, IMAGES.failingJob);
      const action = fc.tuple(fc.constantFrom(...names), finishes, fc.nat(5)).map(
        ([name, image, choice]): Action =>
          (atMs) => {
            if (choice === 0) return [kubectl.apply(atMs, SESSION, [barePod({ name }, { nodeName: "absent" })])];
            if (choice > 1)
              return [kubectl.apply(atMs, SESSION, [barePod({ name }, { restartPolicy: "Never" }, image)])];
            const unscheduled = barePod(
              { name, finalizers: [HOLD] },
              { nodeSelector: { "example.com/absent": "yes" } },
            );
            return [kubectl.apply(atMs, SESSION, [unscheduled]), deletePod(atMs, SESSION, name)];
          },
      );
      return fc.tuple(timeline(context, action, 6), fc.nat(2)).map(([changes, terminatedThreshold]) => ({
        system: controllerSettings({ "pod-garbage-collector": { terminatedThreshold } }),
        workload: [
          ...changes,
          ...names.map((name) => release(context.chaosMs, SESSION, objectRef("pods", "default", name))),
        ],
      }));
    },
  },
};
