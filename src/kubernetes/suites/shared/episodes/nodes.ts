import { outage } from "../../../../engine/generators/episode.ts";
import { fc } from "../../../../engine/harness/suite/fast-check.ts";
import type { Fault } from "../../../../engine/simulator/faults.ts";
import type { ClusterOperation } from "../../../cluster/scenario/operations.ts";
import {
  anyNode,
  anyWorkload,
  drawEpisode,
  type EpisodeGenerator,
  episodeStart,
  kubectl,
  objectRef,
  session,
  workloadRef,
} from "../episode.ts";
import { IMAGES } from "../workloads.ts";

/** A node fails, pauses or is cut off during a rollout, for a moment or until its pods are evicted. */
export const nodeFailsDuringRollout: EpisodeGenerator = (context) =>
  drawEpisode({
    atMs: episodeStart(context, 10_000),
    plan: anyWorkload(context, "Deployment", "StatefulSet", "DaemonSet"),
    node: anyNode(context),
    afterMs: fc.integer({ min: 0, max: 6000 }),
    mode: fc.constantFrom("crash", "partition", "pause"),
    durationMs: fc.oneof(
      fc.integer({ min: 500, max: 4000 }),
      fc.integer({ min: context.graceMs, max: context.graceMs * 4 }),
    ),
    image: fc.constantFrom(IMAGES.v2, IMAGES.slow),
  }).map(({ atMs, plan, node, afterMs, mode, durationMs, image }) => ({
    workload: [kubectl.setImage(atMs, 0, workloadRef(plan), image)],
    faults: [nodeFault(mode, node, atMs + afterMs, durationMs)],
  }));

function nodeFault(mode: "crash" | "partition" | "pause", host: string, atMs: number, durationMs: number): Fault {
  switch (mode) {
    case "crash":
      return { kind: "crash", atMs, target: host, downMs: durationMs, torn: false };
    case "partition":
      return { kind: "partition", atMs, durationMs, side: [host], direction: "both" };
    case "pause":
      return { kind: "pause", atMs, durationMs, target: host };
  }
}

/** The node of a StatefulSet's pod is cut off, in one or both directions, until its pods should run elsewhere. */
export const statefulNodePartitioned: EpisodeGenerator = (context) =>
  drawEpisode({
    atMs: episodeStart(context, context.graceMs),
    plan: anyWorkload(context, "StatefulSet"),
    ordinal: fc.integer({ min: 0, max: 2 }),
    durationMs: fc.integer({ min: context.graceMs, max: context.graceMs * 5 }),
    direction: fc.constantFrom("both", "both", "in", "out"),
    restart: fc.boolean(),
    deleted: fc.boolean(),
  }).map(({ atMs, plan: { name, namespace }, ordinal, durationMs, direction, restart, deleted }) => {
    const pod = `${name}-${ordinal}`;
    const kubelet = `kubeletOf/${namespace}/${pod}`;
    const faults: Fault[] = [{ kind: "partition", atMs, durationMs, side: [kubelet], direction }];
    if (restart) faults.push({ kind: "kill", atMs: atMs + Math.floor(durationMs / 2), target: kubelet, downMs: 100 });
    return { faults, workload: deleted ? [kubectl.delete(atMs + 500, 3, objectRef("pods", namespace, pod))] : [] };
  });

/** A node is drained and uncordoned, while another node or a process on a master fails. */
export const nodeDrain: EpisodeGenerator = (context) =>
  drawEpisode({
    atMs: episodeStart(context, 10_000),
    node: anyNode(context),
    other: anyNode(context),
    durationMs: fc.integer({ min: 1000, max: 15_000 }),
    faultKind: fc.constantFrom("none", "crash", "manager", "api", "two"),
    faultMs: fc.integer({ min: 0, max: 5000 }),
    session,
  }).map(({ atMs, node, other, durationMs, faultKind, faultMs, session }) => {
    const drain = { kind: "drain", session, gracePeriodSeconds: -1, timeoutMs: 60_000 } as const;
    const uncordon = { kind: "uncordon", session: (session + 1) % 4 } as const;
    const workload: ClusterOperation[] = [
      { ...drain, atMs, node },
      { ...uncordon, atMs: atMs + durationMs, node },
    ];
    if (faultKind === "two" && other !== node)
      workload.push(
        { ...drain, atMs: atMs + faultMs, session: (session + 2) % 4, node: other },
        { ...uncordon, atMs: atMs + durationMs + 1000, session: (session + 3) % 4, node: other },
      );
    const start = { atMs: atMs + faultMs };
    const faults = {
      none: [],
      crash: [outage("crash", start, other, 10_000)],
      manager: [outage("kill", start, "managerLeader", 5000)],
      api: [outage("kill", start, "api", 3000)],
      two: [],
    };
    return { workload, faults: faults[faultKind] };
  });

/** A kubelet or a runtime dies during its work on pods, and soon restarts. */
export const nodeProcessDies: EpisodeGenerator = (context) => {
  const { cast } = context;
  return drawEpisode({
    atMs: episodeStart(context),
    index: fc.integer({ min: 0, max: cast.nodes.length - 1 }),
    point: fc.constantFrom(...NODE_POINTS),
    nth: fc.integer({ min: 1, max: 6 }),
    edge: fc.constantFrom("before", "after"),
    both: fc.boolean(),
    downMs: fc.constantFrom(50, 500, 3000),
  }).map(({ atMs, index, point: { process, detail, effect }, nth, edge, both, downMs }) => {
    const on = { process: cast[process][index]!, effect, detail, nth, edge };
    const faults: Fault[] = [{ kind: "kill", atMs, on, target: "self", downMs }];
    const other = (process === "kubelets" ? cast.runtimes : cast.kubelets)[index]!;
    if (both) faults.push({ kind: "kill", atMs, on, target: other, downMs: downMs + 20 });
    return { faults };
  });
};

const NODE_POINTS = [
  { process: "kubelets", effect: "send", detail: "criCall runPodSandbox" },
  { process: "kubelets", effect: "send", detail: "criCall createContainer" },
  { process: "kubelets", effect: "send", detail: "criCall startContainer" },
  { process: "kubelets", effect: "send", detail: "criCall stopContainer" },
  { process: "kubelets", effect: "send", detail: "apiCall patch pods/status" },
  { process: "kubelets", effect: "send", detail: "apiCall delete pods" },
  { process: "runtimes", effect: "persist", detail: "container" },
  { process: "runtimes", effect: "persist", detail: "sandbox" },
  { process: "runtimes", effect: "send", detail: "criAnswer" },
  { process: "runtimes", effect: "send", detail: "criEvent" },
] as const;
