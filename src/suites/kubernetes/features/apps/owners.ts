import { DELETION_COST_ANNOTATION } from "../../../../../models/machinery/well-known.ts";
import { fc } from "../../../../harness/fast-check.ts";
import { kubectl, objectRef, workloadRef } from "../../episode.ts";
import { IMAGES, manifestsOf } from "../../workloads.ts";
import { controllerSettings, type FeatureTable, SERVING_KINDS } from "../feature.ts";
import { anyPod, disturbance, inTurn, patchPod, patchSpec, rollout, type Step, scale, undo } from "./steps.ts";

/** Features that several kinds of workload share. */
export const OWNER_FEATURES: FeatureTable = {
  /** The fields that have a default are left out. */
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
      const limit = fc.record({ revisionHistoryLimit: fc.nat(2) });
      const change = fc.oneof(rollout(plan), rollout(plan), undo(plan), patchSpec(plan, limit));
      return fc.record({ spec: limit, workload: inTurn(context, rollout(plan), change, change, change) });
    },
  },

  disturbedRollout: {
    kinds: ["Deployment", "StatefulSet", "DaemonSet"],
    weight: 1.5,
    forWorkload: (plan, context) =>
      fc.record({ workload: inTurn(context, disturbance(plan), disturbance(plan), rollout(plan)) }),
  },

  minReadyChanges: {
    kinds: SERVING_KINDS,
    groups: ["minReadySeconds"],
    forWorkload: (plan, context) => {
      const seconds = fc.record({ minReadySeconds: fc.nat(6) });
      return fc.record({ spec: seconds, workload: inTurn(context, rollout(plan), patchSpec(plan, seconds)) });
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
      const object = kind === "ReplicaSet" ? anyPod(plan) : fc.oneof(anyPod(plan), anyPod(plan), fc.constant(owned));
      return object.chain((ref) => {
        const label = (app: string) => fc.constant<Step>((atMs, session) => kubectl.label(atMs, session, ref, { app }));
        return fc.record({ workload: inTurn(context, label(`${name}-released`), label(name)) });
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
      const create = fc.tuple(suffix, fc.constantFrom(...context.cast.nodes)).map(([suffix, nodeName]): Step => {
        const metadata = { name: `${name}-${suffix}`, namespace, labels: { app: name } };
        const spec = { nodeName, terminationGracePeriodSeconds: 1, containers: [{ name: "main", image: IMAGES.v1 }] };
        return (atMs, session) => kubectl.apply(atMs, session, [{ apiVersion: "v1", kind: "Pod", metadata, spec }]);
      });
      return fc.record({ workload: inTurn(context, create) });
    },
  },

  /** The workload is deleted without its dependents, and created again, maybe with another template. */
  readopted: {
    kinds: SERVING_KINDS,
    weight: 0.6,
    forWorkload: (plan, context) => {
      const orphan: Step = (atMs, session) => ({
        ...kubectl.delete(atMs, session, workloadRef(plan), { wait: true }),
        propagation: "Orphan",
      });
      const create = fc.constantFrom(plan.image, IMAGES.v2).map(
        (image): Step =>
          (atMs, session) =>
            kubectl.apply(atMs, session, manifestsOf({ ...plan, image })),
      );
      return fc.record({ workload: inTurn(context, fc.constant(orphan), create) });
    },
  },

  /** Pods of different ages and costs, of which some then have to go. */
  deletionCost: {
    kinds: ["Deployment", "ReplicaSet"],
    forWorkload: (plan, context) => {
      const cost = fc
        .constantFrom("-5", "0", "7")
        .map((cost) => ({ annotations: { [DELETION_COST_ANNOTATION]: cost } }));
      const [up, down] = [scale(plan, fc.integer({ min: 3, max: 6 })), scale(plan, fc.integer({ min: 1, max: 3 }))];
      return fc.record({ workload: inTurn(context, up, patchPod(plan, cost), down) });
    },
  },

  smallBursts: {
    weight: 0.5,
    forCluster: () =>
      fc.integer({ min: 1, max: 3 }).map((burstReplicas) => ({
        system: controllerSettings({ replicaset: { burstReplicas }, daemonset: { burstReplicas } }),
      })),
  },
};
