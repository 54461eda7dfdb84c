import { onSend } from "../../../../engine/generators/episode.ts";
import { fc } from "../../../../engine/harness/suite/fast-check.ts";
import type { Fault } from "../../../../engine/simulator/faults.ts";
import type { ClusterOperation } from "../../../cluster/scenario/operations.ts";
import { anyNode, anyOf, drawEpisode, type EpisodeGenerator, episodeStart, kubectl, objectRef } from "../episode.ts";

/** All nodes are cut off from the masters for longer than the node grace period. */
export const allNodesUnreachable: EpisodeGenerator = (context) => {
  const { cast, graceMs } = context;
  return drawEpisode({
    atMs: episodeStart(context, graceMs),
    durationMs: fc.integer({ min: graceMs, max: graceMs * 3 }),
    direction: fc.constantFrom("both", "both", "in"),
  }).map(({ atMs, durationMs, direction }) => ({
    faults: [{ kind: "partition", atMs, durationMs, side: cast.masters, direction }],
  }));
};

/**
 * A node fails, and the controller manager that notices the failure dies just before or after it records that in the
 * API.
 */
export const nodeAndManagerFail: EpisodeGenerator = (context) => {
  const { graceMs, leaseMs } = context;
  return drawEpisode({
    atMs: episodeStart(context, graceMs),
    node: anyNode(context),
    durationMs: fc.integer({ min: graceMs * 2, max: graceMs * 6 }),
    detail: fc.constantFrom(
      "apiCall update nodes/status",
      "apiCall update nodes/status",
      "apiCall update nodes/status",
      "apiCall update pods/status",
      "apiCall patch nodes",
      "apiCall delete pods",
    ),
    edge: fc.constantFrom("before", "after", "after", "after"),
    downMs: fc.constantFrom(200, 200, leaseMs),
  }).map(({ atMs, node, durationMs, detail, edge, downMs }) => {
    const on = onSend("managerLeader", detail, 1, edge);
    const faults: Fault[] = [
      { kind: "crash", atMs, target: node, downMs: durationMs, torn: false },
      { kind: "kill", atMs, on, target: "managerLeader", downMs },
    ];
    return { faults };
  });
};

/** A disruption budget changes just before a node is drained, possibly while no controller manager is active. */
export const budgetChanges: EpisodeGenerator = (context) =>
  drawEpisode({
    atMs: episodeStart(context),
    plan: anyOf(context.plans.filter(({ budget }) => budget !== null)),
    node: anyNode(context),
    down: fc.boolean(),
    keep: fc.boolean(),
    afterMs: fc.constantFrom(5, 50, 500),
  }).map(({ atMs, plan: { name, namespace, replicas }, node, down, keep, afterMs }) => {
    const spec = { maxUnavailable: null, minAvailable: keep ? replicas : 0 };
    const budget = objectRef("poddisruptionbudgets", namespace, name);
    const drain = { kind: "drain", session: 2, gracePeriodSeconds: -1, timeoutMs: 20_000 } as const;
    const workload: ClusterOperation[] = [
      kubectl.patch(atMs + 100, 1, budget, { spec }),
      { ...drain, atMs: atMs + 100 + afterMs, node },
      // A budget without limits lets the drains end.
      kubectl.patch(atMs + 8000, 1, budget, { spec: { maxUnavailable: null, minAvailable: 0 } }),
    ];
    const faults: Fault[] = down ? [{ kind: "kill", atMs, target: "managerLeader", downMs: 200 }] : [];
    return { faults, workload };
  });
