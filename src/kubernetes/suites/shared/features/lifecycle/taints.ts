import { NOT_READY_TAINT, UNREACHABLE_TAINT } from "../../../../../../models/machinery/well-known.ts";
import { type Arbitrary, fc } from "../../../../../engine/harness/suite/fast-check.ts";
import type { ClusterOperation } from "../../../../cluster/scenario/operations.ts";
import { WORKLOAD_KINDS } from "../../../../cluster/scenario/workload-plan.ts";
import { listOf, mixture } from "../../draws.ts";
import { anyNode, episodeStart, kubectl, podRef } from "../../episode.ts";
import type { FeatureContext, FeatureTable } from "../feature.ts";
import { type Action, applying, barePod, deleting, inARow, patching, timeline } from "./actions.ts";

const SESSION = 3;
export const KEYS = ["example.com/repair", "example.com/reserved"] as const;
const value = fc.constantFrom("a", "a", "b");

/**
 * Generates a toleration for one key, for a key with one value, or for all NoExecute taints. If `seconds` gives null,
 * the toleration has no time limit.
 */
export function tolerationOf(key: string, seconds: Arbitrary<number | null>) {
  const match = mixture(
    [4, fc.constant({ key, operator: "Exists" })],
    [2, value.map((one) => ({ key, operator: "Equal", value: one }))],
    [1, fc.constant({ operator: "Exists" })],
  );
  return fc.tuple(match, seconds).map(([fields, tolerationSeconds]) => ({
    ...fields,
    effect: "NoExecute",
    ...(tolerationSeconds !== null && { tolerationSeconds }),
  }));
}

/** A toleration that does not apply to NoExecute taints. */
export const otherEffect = fc.constantFrom(...KEYS).map((key) => ({ key, operator: "Exists", effect: "NoSchedule" }));

function taint(atMs: number, node: string, key: string, taintValue: string | null): ClusterOperation {
  const fields = { key, value: taintValue ?? "", effect: "NoExecute", remove: taintValue === null } as const;
  return { kind: "taint", atMs, session: SESSION, node, ...fields };
}

/**
 * Generates an action that adds a NoExecute taint, and removes it after some seconds. Adding a taint with the same key
 * again changes its value.
 */
function taintAction({ chaosMs }: FeatureContext, node: Arbitrary<string>): Arbitrary<Action> {
  return fc
    .tuple(node, fc.constantFrom(...KEYS), value, fc.integer({ min: 500, max: 12_000 }))
    .map(([name, key, drawn, forMs]) => (atMs) => [
      taint(atMs, name, key, drawn),
      taint(Math.min(chaosMs, atMs + forMs), name, key, null),
    ]);
}

/** Features of NoExecute taints, and of the tolerations that delay evictions. */
export const TAINT_FEATURES: FeatureTable = {
  /**
   * Pods tolerate taints for a limited time. That time is never 0 s, because the scheduler may place the replacement
   * pods on the same node.
   */
  timedTolerations: {
    kinds: WORKLOAD_KINDS,
    weight: 0.7,
    groups: ["tolerations"],
    forWorkload: (_plan, context) => {
      const tolerations = fc.tuple(...KEYS.map((key) => tolerationOf(key, fc.constantFrom(null, 2, 4, 8))));
      return fc
        .tuple(tolerations, timeline(context, SESSION, taintAction(context, anyNode(context)), 1))
        .map(([drawn, workload]) => ({ pod: { tolerations: drawn }, workload }));
    },
  },

  /**
   * Pods with all kinds of tolerations share a node whose taints overlap. The pods are replaced, and their toleration
   * times change.
   */
  taintedNode: {
    forCluster: (context) => {
      const seconds = fc.constantFrom(null, null, -1, 0, 1, 3, 3, 6, 10);
      const tolerations = fc
        .shuffledSubarray([...KEYS, ...KEYS, NOT_READY_TAINT, UNREACHABLE_TAINT], { minLength: 3 })
        .chain((keys) => fc.tuple(otherEffect, ...keys.map((key) => tolerationOf(key, seconds))));
      const start = episodeStart(context, context.chaosMs);
      return fc.tuple(anyNode(context), listOf(tolerations, 2, 3), start).chain(([nodeName, lists, atMs]) => {
        const pods = lists.map((tolerations, i) => barePod({ name: `guest-${i + 1}` }, { nodeName, tolerations }));
        const podAction = fc.tuple(fc.nat(pods.length - 1), fc.option(fc.nat(8), { freq: 2 })).map(([i, later]) => {
          const ref = podRef(`guest-${i + 1}`);
          if (later === null) return inARow(deleting(ref, { gracePeriodSeconds: 0 }), applying(pods[i]!));
          const changed = lists[i]!.map((one) =>
            one.effect === "NoExecute" ? { ...one, tolerationSeconds: later } : one,
          );
          return patching(ref, { spec: { tolerations: [...changed, ...DEFAULT_TOLERATIONS] } });
        });
        const onNode = taintAction(context, fc.constant(nodeName));
        const newcomer: Arbitrary<Action> = fc.tuple(onNode, tolerations).map(([taints, list]) => (at) => {
          const pod = barePod({ name: `guest-at-${at}` }, { nodeName, tolerations: list });
          return [...taints(at), kubectl.apply(at + 100, SESSION, [pod])];
        });
        return timeline(context, SESSION, fc.oneof(onNode, newcomer, podAction), 5).map((changes) => ({
          workload: [kubectl.apply(Math.min(atMs, changes[0]!.atMs), SESSION, pods), ...changes],
        }));
      });
    },
  },
};

/**
 * The default tolerations that admission may have given a pod. An updated list must include them, because tolerations
 * cannot be removed.
 */
const DEFAULT_TOLERATIONS = [NOT_READY_TAINT, UNREACHABLE_TAINT].map((key) => ({
  key,
  operator: "Exists",
  effect: "NoExecute",
  tolerationSeconds: 300,
}));
