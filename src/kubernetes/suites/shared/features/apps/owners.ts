import { DELETION_COST_ANNOTATION } from "../../../../../../models/machinery/well-known.ts";
import { weighted } from "../../../../../engine/generators/arbitrary.ts";
import { fc } from "../../../../../engine/harness/suite/fast-check.ts";
import type { WorkloadPlan } from "../../../../cluster/scenario/workload-plan.ts";
import { anyNode, type ClusterEpisodeContext, objectRef, workloadRef } from "../../episode.ts";
import { FIRST_POD_HELD_BACK, IMAGES, manifestsOf, priorityClass } from "../../workloads.ts";
import { withTimeouts } from "../batch/disturbances.ts";
import { controllerSettings, type FeatureTable, SERVING_KINDS } from "../feature.ts";
import { applying, deleting, labelling } from "../lifecycle/actions.ts";
import { anyPod, breakPod, disturbance, inTurn, patchPod, patchSpec, rollout, SETTLE, scale, undo } from "./steps.ts";

/**
 * Generates a pod that exists before its workload, is adopted by it, and whose program exits. The workload's own pods
 * cannot serve this purpose: they restart, and so never reach the phase Succeeded.
 */
function endingPod({ kind, name, namespace }: WorkloadPlan, context: ClusterEpisodeContext) {
  return fc.tuple(anyNode(context), weighted([3, IMAGES.job], [1, IMAGES.failingJob])).map(([nodeName, image]) => ({
    apiVersion: "v1",
    kind: "Pod",
    metadata: { name: `${name}-${kind === "StatefulSet" ? 0 : "old"}`, namespace, labels: { app: name } },
    spec: { nodeName, restartPolicy: "Never", terminationGracePeriodSeconds: 1, containers: [{ name: "main", image }] },
  }));
}

/** Features that several kinds of workload share. */
export const OWNER_FEATURES: FeatureTable = {
  /** Omits the workload's fields that have a default, so that the API server fills them in. */
  defaults: {
    kinds: SERVING_KINDS,
    weight: 0.4,
    groups: ["strategy"],
    forWorkload: () =>
      fc.constant({
        spec: { replicas: null, strategy: null, updateStrategy: null, podManagementPolicy: null, serviceName: null },
      }),
  },

  historyLimit: {
    kinds: ["Deployment", "StatefulSet", "DaemonSet"],
    weight: 1.5,
    forWorkload: (plan, context) => {
      // Only a StatefulSet may have a negative limit.
      const lowest = plan.kind === "StatefulSet" ? -1 : 0;
      const limit = fc.record({ revisionHistoryLimit: weighted([1, lowest], [1, 0], [4, 1], [2, 2]) });
      const change = fc.oneof(rollout(plan), rollout(plan), undo(plan), patchSpec(plan, limit));
      const trimmed = fc.record({ spec: limit, workload: inTurn(context, rollout(plan), change, change, change) });
      // The limit comes last, so that several revisions are beyond it at once.
      const rollouts = ["app:v3", "app:v4", "app:v5"].map((image) => rollout(plan, fc.constant(image)));
      const request = plan.kind === "Deployment" ? "delete replicasets" : "delete controllerrevisions";
      return fc.oneof(
        trimmed,
        withTimeouts(context, [request], inTurn(context, ...rollouts, SETTLE, patchSpec(plan, limit))),
      );
    },
  },

  disturbedRollout: {
    kinds: ["Deployment", "StatefulSet", "DaemonSet"],
    weight: 1.5,
    forWorkload: (plan, context) =>
      withTimeouts(
        context,
        ["create pods", "delete pods"],
        inTurn(context, disturbance(plan), disturbance(plan), rollout(plan)),
      ),
  },

  minReadyChanges: {
    kinds: SERVING_KINDS,
    weight: 1.3,
    groups: ["minReadySeconds"],
    forWorkload: (plan, context) => {
      const seconds = fc.record({ minReadySeconds: fc.nat(6) });
      const strategy = plan.kind === "StatefulSet" ? FIRST_POD_HELD_BACK : {};
      // The pods that are ready stop being available, maybe next to one that is not ready.
      const longer = patchSpec(plan, fc.constant({ minReadySeconds: 40 }));
      // Only a ReplicaSet may keep a pod whose image is not that of its template.
      const before =
        plan.kind === "Deployment" || plan.kind === "ReplicaSet"
          ? [scale(plan, fc.constant(Math.max(2, plan.replicas))), breakPod(plan)]
          : [fc.oneof(rollout(plan), disturbance(plan))];
      const after = plan.kind === "ReplicaSet" ? scale(plan, fc.constant(1)) : rollout(plan);
      return fc.record({
        spec: seconds.map((drawn) => ({ ...drawn, ...strategy })),
        workload: inTurn(context, ...before, SETTLE, longer, after, patchSpec(plan, seconds)),
      });
    },
  },

  /** The selector has an expression, and the template a label that a pod then loses. */
  selectorExpressions: {
    kinds: SERVING_KINDS,
    weight: 0.6,
    forWorkload: (plan, context) =>
      fc.record({
        spec: fc
          .constantFrom<object[]>(
            { key: "app", operator: "In", values: [plan.name] },
            { key: "app", operator: "Exists" },
            { key: "track", operator: "NotIn", values: ["canary"] },
            { key: "track", operator: "DoesNotExist" },
          )
          .map((expression) => ({ selector: { matchExpressions: [expression] } })),
        podMetadata: fc.constant({ labels: { release: "stable" } }),
        workload: inTurn(context, patchPod(plan, fc.constant({ labels: { release: null } }))),
      }),
  },

  /** A pod, a ReplicaSet or a revision loses the label by which its owner selects it, and then gets it back. */
  released: {
    kinds: SERVING_KINDS,
    groups: ["replicas"],
    forWorkload: (plan, context) => {
      const { kind, name, namespace } = plan;
      const owned = objectRef(kind === "Deployment" ? "replicasets" : "controllerrevisions", namespace, `${name}-*`);
      const object = kind === "ReplicaSet" ? anyPod(plan) : fc.oneof(anyPod(plan), fc.constant(owned));
      return object.chain((ref) => {
        const label = (app: string) => fc.constant(labelling(ref, { app }));
        const steps = inTurn(context, label(`${name}-released`), label(name));
        return withTimeouts(context, [`patch ${ref.resource}`], steps);
      });
    },
  },

  /** Somebody creates a pod that the selector matches. */
  strayPod: {
    kinds: ["ReplicaSet", "StatefulSet", "DaemonSet"],
    weight: 0.7,
    groups: ["replicas"],
    forWorkload: (plan, context) => {
      const { kind, name, namespace } = plan;
      const suffix = kind === "StatefulSet" ? fc.constantFrom("9", "stray") : fc.constant("stray");
      const create = fc.tuple(suffix, anyNode(context)).map(([suffix, nodeName]) => {
        const metadata = { name: `${name}-${suffix}`, namespace, labels: { app: name } };
        const spec = { nodeName, terminationGracePeriodSeconds: 1, containers: [{ name: "main", image: IMAGES.v1 }] };
        return applying({ apiVersion: "v1", kind: "Pod", metadata, spec });
      });
      return fc.record({ workload: inTurn(context, create) });
    },
  },

  inheritedPod: {
    kinds: ["ReplicaSet", "StatefulSet"],
    weight: 0.7,
    forWorkload: (plan, context) => fc.record({ objects: fc.tuple(endingPod(plan, context)) }),
  },

  /**
   * A DaemonSet adopts an existing pod that does not match its template. The DaemonSet starts with the strategy
   * OnDelete, because only then does it keep such a pod.
   */
  inheritedDaemonPod: {
    kinds: ["DaemonSet"],
    weight: 0.6,
    groups: ["strategy"],
    forWorkload: (plan, context) => {
      const rolling = patchSpec(plan, fc.constant({ updateStrategy: { type: "RollingUpdate" } }));
      return fc.record({
        objects: fc.tuple(endingPod(plan, context)),
        spec: fc.constant({ updateStrategy: { type: "OnDelete", rollingUpdate: null } }),
        workload: inTurn(context, SETTLE, rolling),
      });
    },
  },

  /** The workload is deleted without its dependents, and created again, maybe with another template. */
  readopted: {
    kinds: SERVING_KINDS,
    weight: 0.6,
    forWorkload: (plan, context) => {
      const orphan = deleting(workloadRef(plan), { wait: true, propagation: "Orphan" });
      const create = fc
        .constantFrom(plan.image, IMAGES.v2)
        .map((image) => applying(...manifestsOf({ ...plan, image })));
      return fc.record({ workload: inTurn(context, fc.constant(orphan), create) });
    },
  },

  /** Pods get different ages and deletion costs, and the workload is then scaled down. */
  deletionCost: {
    kinds: ["Deployment", "ReplicaSet"],
    forWorkload: (plan, context) => {
      const cost = fc
        .constantFrom("-5", "-5", "0", "7", "7")
        .map((cost) => ({ annotations: { [DELETION_COST_ANNOTATION]: cost } }));
      // Scale down one replica at a time, so that each step makes the controller choose a pod.
      const to = (replicas: number) => scale(plan, fc.constant(replicas));
      const costs = patchPod(plan, cost);
      return fc.record({ workload: inTurn(context, to(4), SETTLE, costs, to(3), to(2), costs, to(1), scale(plan)) });
    },
  },

  /** For a while, the template names a priority class that does not exist, so admission refuses its pods. */
  refusedTemplate: {
    kinds: SERVING_KINDS,
    weight: 0.4,
    forWorkload: (plan, context) => {
      const name = `class-of-${plan.name}`;
      const naming = (priorityClassName: string | null) =>
        patchSpec(plan, fc.constant({ template: { spec: { priorityClassName } } }));
      const create = fc.constant(applying(priorityClass(name, { value: 0 })));
      // After `null`, only an old ReplicaSet has a failure.
      const change = fc.oneof(naming(null), naming(null), plan.kind === "DaemonSet" ? rollout(plan) : scale(plan));
      return fc.record({ workload: inTurn(context, naming(name), fc.oneof(rollout(plan), change), change, create) });
    },
  },

  smallBursts: {
    weight: 0.5,
    forCluster: () =>
      weighted([3, 1], [2, 2], [1, 3]).map((burstReplicas) => ({
        system: controllerSettings({ replicaset: { burstReplicas }, daemonset: { burstReplicas } }),
      })),
  },
};
