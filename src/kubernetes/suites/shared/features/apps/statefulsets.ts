import { POD_INDEX_LABEL, POD_NAME_LABEL } from "../../../../../../models/machinery/well-known.ts";
import { fc } from "../../../../../engine/harness/suite/fast-check.ts";
import { FIRST_POD_HELD_BACK, storageClass } from "../../workloads.ts";
import type { FeatureTable } from "../feature.ts";
import { deletePod, inTurn, patchPod, patchSpec, rollout, SETTLE, scale, slowRollout, undo } from "./steps.ts";

const kinds = ["StatefulSet"] as const;

const rollingUpdate = (rollingUpdate: object) => ({ updateStrategy: { type: "RollingUpdate", rollingUpdate } });

const retention = fc
  .record({
    whenDeleted: fc.constantFrom("Retain", "Delete"),
    whenScaled: fc.constantFrom("Retain", "Delete", "Delete"),
  })
  .map((policy) => ({ persistentVolumeClaimRetentionPolicy: policy }));

const CLASS_NAME = "for-statefulsets";

/**
 * A StorageClass for StatefulSets. It has a provisioner, because claims that are deleted and recreated need new
 * volumes.
 */
const PROVISIONED = storageClass(CLASS_NAME, { provisioner: "csi.example.com" });

const CLAIM_TEMPLATE = {
  metadata: { name: "state", labels: { content: "state" } },
  spec: {
    accessModes: ["ReadWriteOnce"],
    storageClassName: CLASS_NAME,
    resources: { requests: { storage: "1Gi" } },
  },
};

export const STATEFULSET_FEATURES: FeatureTable = {
  partition: {
    kinds,
    weight: 1.5,
    groups: ["strategy"],
    forWorkload: (plan, context) => {
      const from = (min: number) =>
        fc.integer({ min, max: plan.replicas + 1 }).map((partition) => rollingUpdate({ partition }));
      const change = fc.oneof(deletePod(plan), scale(plan), rollout(plan), undo(plan));
      const steps = [rollout(plan), deletePod(plan), change, patchSpec(plan, from(0))];
      return fc.record({ spec: from(1), workload: inTurn(context, ...steps) });
    },
  },

  /**
   * The workload uses the strategy OnDelete: a user deletes pods to update them, and may later switch back to rolling
   * updates.
   */
  onDelete: {
    kinds: ["StatefulSet", "DaemonSet"],
    groups: ["strategy"],
    forWorkload: (plan, context) => {
      const rolling = patchSpec(plan, fc.constant({ updateStrategy: { type: "RollingUpdate" } }));
      return fc.record({
        spec: fc.constant({ updateStrategy: { type: "OnDelete", rollingUpdate: null } }),
        workload: inTurn(context, rollout(plan), deletePod(plan), fc.oneof(deletePod(plan), undo(plan), rolling)),
      });
    },
  },

  /** Sets a StatefulSet's `maxUnavailable`, and enables its feature gate. */
  maxUnavailable: {
    kinds,
    weight: 0.6,
    groups: ["strategy"],
    forWorkload: (plan, context) =>
      fc.record({
        spec: fc
          .constantFrom<(number | string)[]>(1, 2, "10%", "70%")
          .map((most) => rollingUpdate({ maxUnavailable: most })),
        system: fc.constant({
          config: {
            apiServer: { featureGates: ["MaxUnavailableStatefulSet"] },
            controllers: { statefulset: { allowsMaxUnavailable: true } },
          },
        }),
        workload: inTurn(context, fc.oneof(rollout(plan), slowRollout(plan)), rollout(plan)),
      }),
  },

  /**
   * Rolls out a StatefulSet with the policy Parallel, updating all pods but the first. Only such a StatefulSet proceeds
   * with an update while a pod is unavailable.
   */
  parallelUpdate: {
    kinds,
    groups: ["minReadySeconds"],
    forWorkload: (plan, context) =>
      fc.record({
        spec: fc
          .integer({ min: 1, max: 3 })
          .map((minReadySeconds) => ({ ...FIRST_POD_HELD_BACK, podManagementPolicy: "Parallel", minReadySeconds })),
        workload: inTurn(context, scale(plan, fc.constant(Math.max(3, plan.replicas))), SETTLE, rollout(plan)),
      }),
  },

  ordinals: {
    kinds,
    forWorkload: (plan, context) => {
      const start = fc.nat(2).map((start) => ({ ordinals: { start } }));
      const change = fc.oneof(rollout(plan), scale(plan));
      return fc.record({ spec: start, workload: inTurn(context, change, patchSpec(plan, start)) });
    },
  },

  claimRetention: {
    kinds,
    weight: 1.5,
    forWorkload: (plan, context) => {
      const claims = plan.claims === "none" ? { volumeClaimTemplates: [CLAIM_TEMPLATE] } : {};
      const change = fc.oneof(scale(plan), patchSpec(plan, retention), deletePod(plan));
      return fc.record({
        spec: retention.map((policy) => ({ ...policy, ...claims })),
        objects: fc.constant(plan.claims === "none" ? [PROVISIONED] : []),
        workload: inTurn(context, change, scale(plan, fc.nat(plan.replicas - 1)), change),
      });
    },
  },

  identityLabelLost: {
    kinds,
    forWorkload: (plan, context) => {
      const labels = fc.constantFrom(POD_NAME_LABEL, POD_INDEX_LABEL).map((label) => ({ labels: { [label]: null } }));
      return fc.record({ workload: inTurn(context, patchPod(plan, labels)) });
    },
  },
};
