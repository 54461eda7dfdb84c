import { fc } from "../../../../engine/harness/suite/fast-check.ts";
import type { Fault } from "../../../../engine/simulator/faults.ts";
import type { ClusterOperation } from "../../../cluster/scenario/operations.ts";
import {
  anyWorkload,
  drawEpisode,
  type EpisodeGenerator,
  episodeStart,
  kubectl,
  nodeRef,
  workloadRef,
} from "../../shared/episode.ts";
import { DEDICATED, DISK } from "../../shared/features/scheduling/nodes.ts";
import { pod, podPlan } from "../workloads.ts";
import {
  applyInSequence,
  delayedResponses,
  schedulerFault,
  schedulerFaults,
  schedulerPoint,
  watchDelay,
  watchEventLoss,
} from "./actions.ts";

/**
 * A node is deleted, and registers again when its kubelet restarts, without the labels and taints that it had gained.
 * The scheduler may get these events late or never.
 */
export const nodeReplaced: EpisodeGenerator = (context) => {
  const { cast } = context;
  return drawEpisode({
    atMs: episodeStart(context, 12_000),
    index: fc.integer({ min: 0, max: cast.nodes.length - 1 }),
    backMs: fc.constantFrom(50, 500, 3000, 8000, 8000),
    watchFault: fc.constantFrom("none", "lag", "loss", "loss"),
    watchFaultMs: fc.constantFrom(500, 500, 2000, 5000),
    burst: fc.integer({ min: 0, max: 3 }),
    plan: podPlan,
  }).map(({ atMs, index, backMs, watchFault, watchFaultMs, burst, plan }) => {
    const name = cast.nodes[index]!;
    const pods = Array.from({ length: burst }, (_, i) => pod(`late-${i + 1}`, { ...plan, app: "late", friend: "w1" }));
    const workload: ClusterOperation[] = [
      kubectl.delete(atMs, 1, nodeRef(name)),
      ...applyInSequence(pods, atMs + 400, { everyMs: 100 }),
      kubectl.label(atMs + backMs + 1500, 3, nodeRef(name), { [DISK]: "ssd" }),
    ];
    const faults: Fault[] = [{ kind: "kill", atMs: atMs + 20, target: cast.kubelets[index]!, downMs: backMs }];
    if (watchFault === "lag") faults.push(...watchDelay(cast, atMs - 10, watchFaultMs, "nodes"));
    if (watchFault === "loss") faults.push(...watchEventLoss(cast, atMs - 10, watchFaultMs));
    return { workload, faults };
  });
};

/**
 * No node accepts the pods for a while. The nodes then become available one by one, while the scheduler retries the
 * pods.
 */
export const allNodesUnschedulable: EpisodeGenerator = (context) => {
  const { cast } = context;
  return drawEpisode({
    atMs: episodeStart(context, 12_000),
    mode: fc.constantFrom("cordon", "taint", "label"),
    plan: anyWorkload(context, "Deployment", "ReplicaSet", "StatefulSet") ?? fc.constant(null),
    pods: podPlan,
    replicas: fc.integer({ min: 2, max: 6 }),
    closedMs: fc.integer({ min: 800, max: 7000 }),
    faultKind: schedulerFault,
    faultMs: fc.integer({ min: 200, max: 4000 }),
  }).map(({ atMs, mode, plan, pods, replicas, closedMs, faultKind, faultMs }) => {
    const close = cast.nodes.map((node, i) => CLOSURES[mode](node, atMs + i, false));
    const open = cast.nodes.map((node, i) => CLOSURES[mode](node, atMs + closedMs + i * 700, true));
    const wishes = mode === "label" ? (["disk"] as const) : [];
    const added = applyInSequence([pod("stray", { ...pods, app: "stray", friend: "w1", wishes })], atMs + 200);
    const scaled: ClusterOperation[] = plan === null ? [] : [kubectl.scale(atMs + 300, 2, workloadRef(plan), replicas)];
    return {
      workload: [...close, ...added, ...scaled, ...open],
      faults: schedulerFaults(faultKind, context, atMs + closedMs - 100, faultMs),
    };
  });
};

const TAINT = { key: DEDICATED, value: "", effect: "NoSchedule" } as const;

type Closure = (node: string, atMs: number, opens: boolean) => ClusterOperation;

/** The operations that close a node to the pods of an episode, or open it again. */
const CLOSURES: Record<"cordon" | "taint" | "label", Closure> = {
  cordon: (node, atMs, opens) => ({ kind: opens ? "uncordon" : "cordon", atMs, session: 0, node }),
  taint: (node, atMs, remove) => ({ kind: "taint", atMs, session: 0, node, ...TAINT, remove }),
  label: (node, atMs, opens) => kubectl.label(atMs, 0, nodeRef(node), { [DISK]: opens ? "ssd" : "hdd" }),
};

/** A node is uncordoned during the scheduling attempt or the binding of a pod that waits for it. */
export const uncordonDuringAttempt: EpisodeGenerator = (context) => {
  const { cast } = context;
  return drawEpisode({
    atMs: episodeStart(context, 10_000),
    pods: podPlan,
    on: schedulerPoint,
    node: fc.constantFrom(...cast.nodes),
    isUnanswered: fc.boolean(),
  }).map(({ atMs, pods, on, node, isUnanswered }) => {
    const close = cast.nodes.map((name) => CLOSURES.cordon(name, atMs, false));
    const workload: ClusterOperation[] = [
      ...close,
      ...applyInSequence([pod("opened", { ...pods, app: "opened", friend: "w1", wishes: [] })], atMs + 300),
      { kind: "uncordon", atMs: atMs + 200, on, session: 1, node },
      ...cast.nodes.map((name) => CLOSURES.cordon(name, atMs + 9000, true)),
    ];
    const faults = isUnanswered ? delayedResponses(cast, { atMs: atMs + 200, on }, 2000) : [];
    return { workload, faults };
  });
};
