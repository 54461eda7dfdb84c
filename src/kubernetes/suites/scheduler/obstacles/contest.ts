/**
 * Generates a preemption contest: full nodes hold pods that differ in everything that determines the choice of victims,
 * namely size, priority, start time, namespace and disruption budget. Ordinary workloads do not test that choice,
 * because their pods are all alike.
 */

import { weighted } from "../../../../engine/generators/arbitrary.ts";
import { type Arbitrary, fc } from "../../../../engine/harness/suite/fast-check.ts";
import type { ClusterOperation } from "../../../cluster/scenario/operations.ts";
import { listOf, mixture } from "../../shared/draws.ts";
import { kubectl, objectRef } from "../../shared/episode.ts";
import type { Priority } from "../../shared/features/scheduling/resources.ts";
import { disruptionBudget, IMAGES } from "../../shared/workloads.ts";
import { bareNode, inPool } from "../bare-nodes.ts";
import { podDeleted } from "../episodes/actions.ts";
import { type PodPlan, pod } from "../workloads.ts";
import { anyNamespace, inNamespace, SECOND_NAMESPACE } from "./namespaces.ts";

const POOL = "full";
const SESSION = 0;
const GUARDED = "guarded";

/** A disruption budget that allows no disruption, because pods on nodes without a kubelet are never ready. */
const BUDGET = disruptionBudget("", GUARDED, { minAvailable: 1, selector: { matchLabels: { app: GUARDED } } });

const resident = fc.record({
  app: weighted([3, "unguarded"], [2, GUARDED]),
  namespace: anyNamespace,
  priority: weighted<Priority | null>([3, "low"], [3, null], [1, "high"]),
  startSecond: fc.option(fc.nat(2), { freq: 3 }),
});

/** Generates the CPU requests of one to three pods that together fill a node with one CPU. */
const sizes = fc.constantFrom(["1"], ["500m", "500m"], ["500m", "500m"], ["250m", "250m", "500m"]);

/**
 * Generates the pods that fill each of three nodes. The nodes mostly get pods of the same sizes, so that the
 * scheduler's later preemption criteria decide between them.
 */
const residents = sizes.chain((usual) => {
  const ofNode = mixture([2, fc.constant(usual)], [1, sizes]).chain((own) =>
    fc.tuple(...own.map((cpu) => resident.map((drawn) => ({ ...drawn, cpu })))),
  );
  return fc.tuple(ofNode, ofNode, ofNode);
});

const preemptor = fc.record({
  cpu: fc.constantFrom("250m", "500m", "500m", "1"),
  priority: weighted<Priority | null>([1, null], [3, "high"], [3, "urgent"], [1, "patient"]),
});

/** Returns the manifest of a pod that can run only on the Nodes without a kubelet that belong to the named pool. */
export function podOfPool(
  pool: string,
  name: string,
  plan: Pick<PodPlan, "app" | "cpu" | "priority" | "patches"> & { readonly namespace?: string },
  more: Readonly<Record<string, unknown>> = {},
) {
  const rest = { friend: plan.app, memory: "32Mi", image: IMAGES.v1, graceSeconds: 0, wishes: [] };
  const patches = [...inPool(pool), ...(plan.patches ?? [])];
  return inNamespace(plan.namespace ?? "default", pod(name, { ...rest, ...plan, patches }, more));
}

/**
 * Generates the operations of a preemption contest, with times from 0 to `durationMs`. Victims with a grace period are
 * not removed until the end, so their preemptors stay nominated and interact with each other.
 */
export function contestOf(durationMs: number): Arbitrary<readonly ClusterOperation[]> {
  return fc
    .record({
      nodes: residents,
      budgetNamespace: anyNamespace,
      preemptors: listOf(preemptor, 3),
      terminationGracePeriodSeconds: fc.constantFrom(0, 30),
    })
    .map(({ nodes, budgetNamespace, preemptors, ...grace }) => {
      const nodeName = (i: number) => `${POOL}-${i + 1}`;
      const placed = nodes.flatMap((list, i) =>
        list.map((plan, j) => ({ ...plan, name: `${nodeName(i)}-${j + 1}`, nodeName: nodeName(i) })),
      );
      const objects = [
        SECOND_NAMESPACE,
        ...nodes.map((_, i) => bareNode(nodeName(i), POOL, { cpu: "1" })),
        ...placed.map((plan) => podOfPool(POOL, plan.name, plan, { nodeName: plan.nodeName, ...grace })),
        inNamespace(budgetNamespace, BUDGET),
      ];
      const starts = placed.flatMap(({ namespace, name, startSecond }) =>
        startSecond === null ? [] : [started(namespace, name, startSecond)],
      );
      const arrivals = preemptors.flatMap((plan, i) => {
        const name = `preemptor-${i + 1}`;
        const arrival = kubectl.create(durationMs / 2 + i * 400, SESSION, [
          podOfPool(POOL, name, { ...plan, app: name }),
        ]);
        return grace.terminationGracePeriodSeconds === 0
          ? [arrival]
          : [arrival, podDeleted(name, durationMs - i * 300, { session: SESSION })];
      });
      return [kubectl.create(0, SESSION, objects), ...starts, ...arrivals];
    });
}

/** Gives a pod a start time, as a kubelet would. */
function started(namespace: string, name: string, second: number): ClusterOperation {
  const status = { startTime: `2026-01-01T00:00:0${second}Z` };
  return kubectl.patch(0, SESSION, objectRef("pods", namespace, name), { status }, { subresource: "status" });
}
