import type { ClusterOperation } from "../../../cluster/scenario/operations.ts";
import { fc } from "../../../harness/fast-check.ts";
import type { Fault } from "../../../simulator/faults.ts";
import { DEDICATED, DISK } from "../nodes.ts";
import { pod, podPlan } from "../workloads.ts";
import {
  anyWorkload,
  applyInSequence,
  delayedResponses,
  type EpisodeGenerator,
  episodeStart,
  LEADER,
  schedulerFault,
  schedulerFaults,
  watchDelay,
  watchEventLoss,
  workloadRef,
} from "./setting.ts";

/**
 * A node is deleted, and registers again when its kubelet restarts, without the labels and taints that it had gained. The scheduler
 * may get these events late or never.
 */
export const nodeReplaced: EpisodeGenerator = (setting) => {
  const { cast } = setting;
  return fc
    .record({
      atMs: episodeStart(setting, 12_000),
      index: fc.integer({ min: 0, max: cast.nodes.length - 1 }),
      backMs: fc.constantFrom(50, 500, 3000, 8000),
      unheard: fc.constantFrom("none" as const, "lag" as const, "loss" as const, "loss" as const),
      unheardMs: fc.constantFrom(500, 2000, 5000),
      burst: fc.integer({ min: 0, max: 3 }),
      plan: podPlan,
    })
    .map(({ atMs, index, backMs, unheard, unheardMs, burst, plan }) => {
      const name = cast.nodes[index]!;
      const pods = Array.from({ length: burst }, (_, i) =>
        pod(`late-${i + 1}`, { ...plan, app: "late", friend: "w1" }),
      );
      const workload: ClusterOperation[] = [
        { kind: "delete", atMs, session: 1, resource: "nodes", namespace: "", name, wait: false },
        ...applyInSequence(pods, atMs + 400, { everyMs: 100 }),
        {
          kind: "label",
          atMs: atMs + backMs + 1500,
          session: 3,
          resource: "nodes",
          namespace: "",
          name,
          values: { [DISK]: "ssd" },
        },
      ];
      const faults: Fault[] = [{ kind: "kill", atMs: atMs + 20, target: cast.kubelets[index]!, downMs: backMs }];
      if (unheard === "lag") faults.push(...watchDelay(cast, atMs - 10, unheardMs, "nodes"));
      if (unheard === "loss") faults.push(...watchEventLoss(cast, atMs - 10, unheardMs));
      return { workload, faults };
    });
};

/** No node accepts the pods for a while. Then the nodes open one by one, while the scheduler tries the pods. */
export const allNodesUnschedulable: EpisodeGenerator = (setting) => {
  const { cast } = setting;
  const workload = anyWorkload(setting, "Deployment", "ReplicaSet", "StatefulSet");
  return fc
    .record({
      atMs: episodeStart(setting, 12_000),
      how: fc.constantFrom("cordon" as const, "taint" as const, "label" as const),
      plan: workload ?? fc.constant(null),
      pods: podPlan,
      replicas: fc.integer({ min: 2, max: 6 }),
      closedMs: fc.integer({ min: 800, max: 7000 }),
      trouble: schedulerFault,
      troubleMs: fc.integer({ min: 200, max: 4000 }),
    })
    .map(({ atMs, how, plan, pods, replicas, closedMs, trouble, troubleMs }) => {
      const close = cast.nodes.map((node, i) => closing(how, node, atMs + i));
      const open = cast.nodes.map((node, i) => opening(how, node, atMs + closedMs + i * 700));
      const wishes = how === "label" ? (["disk"] as const) : [];
      const added = applyInSequence([pod("stray", { ...pods, app: "stray", friend: "w1", wishes })], atMs + 200);
      const scaled: ClusterOperation[] =
        plan === null ? [] : [{ kind: "scale", atMs: atMs + 300, session: 2, ...workloadRef(plan), replicas }];
      return {
        workload: [...close, ...added, ...scaled, ...open],
        faults: schedulerFaults(trouble, setting, atMs + closedMs - 100, troubleMs),
      };
    });
};

function closing(how: "cordon" | "taint" | "label", node: string, atMs: number): ClusterOperation {
  switch (how) {
    case "cordon":
      return { kind: "cordon", atMs, session: 0, node };
    case "taint":
      return { kind: "taint", atMs, session: 0, node, key: DEDICATED, value: "", effect: "NoSchedule", remove: false };
    case "label":
      return withDisk("hdd", node, atMs);
  }
}

function withDisk(disk: string, node: string, atMs: number): ClusterOperation {
  const of = { resource: "nodes", namespace: "", name: node } as const;
  return { kind: "label", atMs, session: 0, ...of, values: { [DISK]: disk } };
}

function opening(how: "cordon" | "taint" | "label", node: string, atMs: number): ClusterOperation {
  switch (how) {
    case "cordon":
      return { kind: "uncordon", atMs, session: 0, node };
    case "taint":
      return { ...closing(how, node, atMs), remove: true } as ClusterOperation;
    case "label":
      return withDisk("ssd", node, atMs);
  }
}

/** A node is uncordoned during the scheduling attempt or the binding of a pod that waits for it. */
export const uncordonDuringAttempt: EpisodeGenerator = (setting) => {
  const { cast } = setting;
  return fc
    .record({
      atMs: episodeStart(setting, 10_000),
      pods: podPlan,
      detail: fc.constantFrom("apiCall patch pods/status", "apiCall create pods/binding", "apiCall delete pods"),
      node: fc.constantFrom(...cast.nodes),
      nth: fc.integer({ min: 1, max: 3 }),
      isUnanswered: fc.boolean(),
    })
    .map(({ atMs, pods, detail, node, nth, isUnanswered }) => {
      const on = { process: LEADER, effect: "send", detail, nth, edge: "after" } as const;
      const close = cast.nodes.map((name): ClusterOperation => closing("cordon", name, atMs));
      const workload: ClusterOperation[] = [
        ...close.map((one) => ({ ...one, session: 0 }) as ClusterOperation),
        ...applyInSequence([pod("opened", { ...pods, app: "opened", friend: "w1", wishes: [] })], atMs + 300),
        { kind: "uncordon", atMs: atMs + 200, on, session: 1, node },
        ...cast.nodes.map((name): ClusterOperation => opening("cordon", name, atMs + 9000)),
      ];
      const faults = isUnanswered ? delayedResponses(cast, { atMs: atMs + 200, on }, 2000) : [];
      return { workload, faults };
    });
};
