/**
 * Generates topology domains that already hold pods, because affinity and spread rules differ only where domains hold
 * pods that they select. Most pods of the pool have the same label, in two namespaces. Further pods then arrive that
 * spread among them, join them or avoid them, and may preempt them.
 */
import { HOSTNAME_LABEL, ZONE_LABEL } from "../../../../../models/machinery/well-known.ts";
import { weighted } from "../../../../engine/generators/arbitrary.ts";
import { type Arbitrary, fc } from "../../../../engine/harness/suite/fast-check.ts";
import type { ClusterOperation } from "../../../cluster/scenario/operations.ts";
import type { WorkloadPatch } from "../../../cluster/scenario/workload-plan.ts";
import { listOf, mixture } from "../../shared/draws.ts";
import { kubectl } from "../../shared/episode.ts";
import { DISK, oneOrTwo, RACK, termWeight } from "../../shared/features/scheduling/nodes.ts";
import type { Priority } from "../../shared/features/scheduling/resources.ts";
import { appSelector, preferredPods, requiredPods, spreadPods } from "../../shared/features/scheduling/topology.ts";
import { overlay } from "../../shared/overlay.ts";
import { bareNode } from "../bare-nodes.ts";
import { podDeleted } from "../episodes/actions.ts";
import { podOfPool } from "./contest.ts";
import { anyNamespace, namespacesOfTerm, SECOND_NAMESPACE } from "./namespaces.ts";

const POOL = "occupied";
const SESSION = 0;

const app = weighted([5, "common"], [1, "rare"]);
const topologyKey = weighted<string>([1, HOSTNAME_LABEL], [1, ZONE_LABEL], [2, RACK]);

const existingPod = fc.record({
  app,
  namespace: anyNamespace,
  cpu: fc.constant("500m"),
  priority: weighted<Priority | null>([2, "low"], [1, null], [1, "urgent"]),
});

/**
 * A pod that no incoming pod can preempt. With one on each node no domain is empty, so the minimum count over all
 * domains matters.
 */
const UNPREEMPTABLE_POD = { app: "common", cpu: "100m", priority: "urgent" } as const;

/** Generates a node's labels and existing pods. A label whose value is null is omitted. */
const node = fc.record({
  labels: fc.record({
    [ZONE_LABEL]: weighted([3, "zone-1"], [2, "zone-2"], [1, null]),
    [RACK]: weighted([2, "1"], [2, "2"], [1, null]),
    [DISK]: weighted([2, "ssd"], [1, "hdd"]),
  }),
  existingPods: listOf(existingPod, 1, 2),
});

function spread(whenUnsatisfiable: string): Arbitrary<WorkloadPatch> {
  const fields = fc.record({
    labelSelector: app.map(appSelector),
    maxSkew: weighted([4, 1], [1, 2]),
    nodeAffinityPolicy: weighted([4, "Honor"], [1, "Ignore"]),
    nodeTaintsPolicy: weighted([1, "Honor"], [4, "Ignore"]),
  });
  return fc
    .tuple(oneOrTwo(topologyKey), fields)
    .map(([keys, rest]) => [...new Set(keys)].map((topologyKey) => ({ topologyKey, whenUnsatisfiable, ...rest })))
    .map(spreadPods);
}

const term = fc
  .tuple(topologyKey, app, namespacesOfTerm)
  .map(([topologyKey, app, namespaces]) => ({ topologyKey, labelSelector: appSelector(app), ...namespaces }));
const affinityKind = fc.constantFrom("podAffinity", "podAntiAffinity");
const weightedTerm = fc.record({ weight: termWeight, podAffinityTerm: term });

/**
 * The CPU request of a pod that fits on several nodes, so that scoring matters. A large pod mostly fits on none unless
 * it preempts.
 */
const small = fc.constant("100m");
const anySize = fc.constantFrom("100m", "800m", "1200m");

const required = fc.tuple(affinityKind, term).map(([kind, one]) => requiredPods(kind, [one]));
const preferred = fc.tuple(affinityKind, weightedTerm).map(([kind, one]) => preferredPods(kind, [one]));

const demand = mixture(
  [4, fc.tuple(anySize, spread("DoNotSchedule"))],
  [2, fc.tuple(small, spread("ScheduleAnyway"))],
  [4, fc.tuple(anySize, required)],
  [1, fc.tuple(small, preferred)],
);

const incomingPod = fc
  .record({
    app,
    namespace: anyNamespace,
    priority: weighted<Priority | null>([1, null], [3, "high"], [1, "urgent"]),
    nodes: weighted<WorkloadPatch>([3, {}], [1, { pod: { nodeSelector: { [DISK]: "ssd" } } }]),
    demand,
  })
  .map(({ nodes, demand: [cpu, placement], ...rest }) => ({ ...rest, cpu, patches: [nodes, placement] }));

/**
 * Generates the operations of the occupied domains test, with times from 0 to `durationMs`. As in a preemption contest,
 * victims may take long to terminate.
 */
export function occupiedDomainsOf(durationMs: number): Arbitrary<readonly ClusterOperation[]> {
  return fc
    .record({
      nodes: fc.tuple(node, node, node),
      onEveryNode: fc.subarray([UNPREEMPTABLE_POD]),
      incomingPods: listOf(incomingPod, 6),
      terminationGracePeriodSeconds: fc.constantFrom(0, 0, 30),
    })
    .map(({ nodes, onEveryNode, incomingPods, ...grace }) => {
      const objects = nodes.flatMap(({ labels, existingPods }, i) => {
        const nodeName = `${POOL}-${i + 1}`;
        return [
          overlay(bareNode(nodeName, POOL, { cpu: "1500m" }), { metadata: { labels } }),
          ...[...existingPods, ...onEveryNode].map((plan, j) =>
            podOfPool(POOL, `${nodeName}-${j + 1}`, plan, { nodeName, ...grace }),
          ),
        ];
      });
      // The incoming pods leave at the end, so that those without a node are not tried again throughout the run.
      const visits = incomingPods.flatMap((plan, i) => {
        const name = `incoming-${i + 1}`;
        return [
          kubectl.create(durationMs / 2 + i * 250, SESSION, [podOfPool(POOL, name, plan)]),
          podDeleted(name, durationMs - i * 100, { session: SESSION, namespace: plan.namespace }),
        ];
      });
      return [kubectl.create(0, SESSION, [SECOND_NAMESPACE, ...objects]), ...visits];
    });
}
