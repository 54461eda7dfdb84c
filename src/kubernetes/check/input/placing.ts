import type { KubeObject, Node } from "../../../../models/machinery/kinds/index.ts";
import { isPodReady } from "../../../../models/machinery/pods.ts";
import { displayName, displayNameOf, type ObjectName } from "../../cluster/driver/names.ts";
import { podsByWorkload } from "../../cluster/driver/workloads.ts";
import { desiredPodCount } from "../../cluster/manifests/index.ts";
import type { Finding } from "../result.ts";
import type { Trial } from "../trial.ts";
import type { Placement } from "./types.ts";

const ANSWER_MS = 60_000;
const SCHEDULING_MS = 10_000;

/**
 * Restricts the pod placements from a cluster dump to those that can be reproduced. Drops workloads that are not in
 * `workloads`, nodes that do not exist, and pods beyond the number that a workload wants.
 */
export function validPlacements(
  placements: readonly Placement[],
  workloads: readonly KubeObject[],
  nodes: readonly Node[],
): readonly Placement[] {
  const byName = new Map(workloads.map((object) => [displayNameOf(object), object]));
  return placements.flatMap((placement) => {
    const object = byName.get(displayName(placement.workload));
    if (object === undefined) return [];
    const existing = placement.nodes.filter((node) => nodes.some(({ metadata }) => metadata.name === node));
    return { ...placement, nodes: existing.slice(0, desiredPodCount(object)) };
  });
}

/**
 * Starts the pods of workloads that have none yet, on the nodes that `placements` gives. Only one node at a time is
 * schedulable, so that the scheduler still binds the volumes. Each round gives a workload one pod on each node, as
 * spread constraints require.
 *
 * @param readyMs the time that a pod may take to become ready, which the next pod of a StatefulSet waits for
 */
export function placePods(trial: Trial, placements: readonly Placement[], readyMs: number): void {
  if (placements.length === 0) return;
  const perform = (commands: readonly Parameters<Trial["kubectl"]>[0][]) => {
    trial.perform(commands, ANSWER_MS, 200);
    // The scheduler has to hear of it.
    trial.run(200);
  };
  const names = trial.nodes.map(({ metadata }) => metadata.name);
  perform(names.map((node) => ({ kind: "cordon", node })));
  const steps = placements.flatMap(({ workload, nodes }) =>
    nodes.map((node, i) => ({ workload, node, round: nodes.slice(0, i).filter((other) => other === node).length })),
  );
  const counts = new Map<ObjectName, number>();
  const podsOfEach = (workloads: readonly ObjectName[]) => {
    const pods = podsByWorkload(trial);
    return workloads.map((workload) => ({ workload, pods: pods.get(displayName(workload)) ?? [] }));
  };
  steps.sort((a, b) => a.round - b.round);
  for (const group of Map.groupBy(steps, ({ round, node }) => `${round} ${node}`).values()) {
    const { node } = group[0]!;
    const workloads = group.map(({ workload }) => workload);
    const ordered = workloads.filter(({ kind }) => kind === "StatefulSet");
    trial.cluster.runUntil(() => podsOfEach(ordered).every(({ pods }) => pods.every(isPodReady)), readyMs, 1000);
    for (const workload of workloads) counts.set(workload, (counts.get(workload) ?? 0) + 1);
    perform([{ kind: "uncordon", node }]);
    perform(
      workloads.map((workload) => {
        const { kind, namespace, name } = workload;
        return { kind: "scale", resource: `${kind.toLowerCase()}s`, namespace, name, replicas: counts.get(workload)! };
      }),
    );
    const areBound = () =>
      podsOfEach(workloads).every(
        ({ workload, pods }) => pods.filter(({ spec }) => spec.nodeName).length >= counts.get(workload)!,
      );
    trial.cluster.runUntil(areBound, SCHEDULING_MS, 500);
    perform([{ kind: "cordon", node }]);
  }
  perform(names.map((node) => ({ kind: "uncordon", node })));
}

/** Reports the workloads whose simulated pods are not on the same nodes as in the dump. */
export function misplaced(trial: Trial, placements: readonly Placement[]): readonly Finding[] {
  const pods = podsByWorkload(trial);
  return placements.flatMap(({ workload, nodes }) => {
    const actual = (pods.get(displayName(workload)) ?? []).flatMap(({ spec }) => spec.nodeName ?? []).sort();
    const countIn = (list: readonly string[], node: string) => list.filter((other) => other === node).length;
    if (actual.length === 0 || nodes.every((node) => countIn(actual, node) >= countIn(nodes, node))) return [];
    const text = `has its pods on ${actual.join(", ")} here, but on ${nodes.toSorted().join(", ")} in the dump`;
    return [{ ...workload, id: "placed-anew", severity: "note", text } as const];
  });
}
