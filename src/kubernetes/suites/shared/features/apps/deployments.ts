import { fc } from "../../../../../engine/harness/suite/fast-check.ts";
import type { WorkloadPlan } from "../../../../cluster/scenario/workload-plan.ts";
import { mixture } from "../../draws.ts";
import { workloadRef } from "../../episode.ts";
import type { FeatureTable } from "../feature.ts";
import type { Action } from "../lifecycle/actions.ts";
import { disturbance, failPod, inTurn, patchSpec, rollout, SETTLE, scale, slowRollout, undo } from "./steps.ts";

const kinds = ["Deployment"] as const;

const RECREATE = { strategy: { type: "Recreate", rollingUpdate: null } };

const FULL_SURGE = { strategy: { type: "RollingUpdate", rollingUpdate: { maxSurge: "100%", maxUnavailable: 0 } } };

/**
 * Generates a Deployment's rolling update strategy. The API rejects 0 for both `maxSurge` and `maxUnavailable`, but a
 * small percentage may still round to 0.
 */
const rolling = fc
  .record({
    maxSurge: fc.constantFrom<(number | string)[]>(0, "0%", 1, 3, "10%", "60%", "100%"),
    maxUnavailable: fc.constantFrom<(number | string)[]>(0, 1, 7, "10%", "60%", "100%"),
  })
  .filter(({ maxSurge, maxUnavailable }) => maxUnavailable !== 0 || (maxSurge !== 0 && maxSurge !== "0%"))
  .map((rollingUpdate) => ({ strategy: { type: "RollingUpdate", rollingUpdate } }));

/** The value of `progressDeadlineSeconds` that disables the deadline: the largest 32-bit integer. */
const NO_DEADLINE = 2 ** 31 - 1;

function pause(plan: WorkloadPlan, paused: boolean) {
  return fc.constant<Action>((atMs) => [{ kind: "rolloutPause", atMs, session: 0, ...workloadRef(plan), paused }]);
}

export const DEPLOYMENT_FEATURES: FeatureTable = {
  recreate: {
    kinds,
    weight: 1.5,
    groups: ["strategy"],
    forWorkload: (plan, context) => {
      const change = fc.oneof(rollout(plan), undo(plan), scale(plan));
      return fc.record({
        spec: fc.constant(RECREATE),
        workload: inTurn(context, fc.oneof(failPod(plan), disturbance(plan)), SETTLE, rollout(plan), change),
      });
    },
  },

  rollingBounds: {
    kinds,
    weight: 1.5,
    groups: ["strategy"],
    forWorkload: (plan, context) =>
      fc.record({
        spec: rolling,
        workload: inTurn(context, fc.oneof(rollout(plan), slowRollout(plan)), rollout(plan)),
      }),
  },

  strategyChanges: {
    kinds,
    weight: 0.7,
    forWorkload: (plan, context) => {
      const change = patchSpec(plan, fc.oneof(rolling, fc.constant(RECREATE)));
      return fc.record({ workload: inTurn(context, slowRollout(plan), change, rollout(plan)) });
    },
  },

  /** A Deployment is scaled during a rollout, while two or three of its ReplicaSets have replicas. */
  scaledInRollout: {
    kinds,
    weight: 1.5,
    forWorkload: (plan, context) => {
      const change = fc.oneof(scale(plan), slowRollout(plan));
      // Small changes of size leave nothing to distribute.
      const farAway = scale(plan, fc.constantFrom(...(plan.replicas > 3 ? [1, 2] : [5, 6])));
      return fc.record({ workload: inTurn(context, slowRollout(plan), farAway, change, scale(plan), rollout(plan)) });
    },
  },

  paused: {
    kinds,
    weight: 1.5,
    forWorkload: (plan, context) => {
      const change = fc.oneof(rollout(plan), slowRollout(plan), scale(plan));
      const end = mixture([4, pause(plan, false)], [1, scale(plan)]);
      const changed = inTurn(context, change, pause(plan, true), fc.oneof(rollout(plan), scale(plan)), end);
      // The new set has all its replicas when the pause begins, so the old ones go in spite of it.
      const surge = patchSpec(plan, fc.constant(FULL_SURGE));
      const saturated = inTurn(context, surge, rollout(plan, fc.constant("slow:v2")), pause(plan, true), SETTLE, end);
      return fc.record({
        spec: fc.constantFrom({}, {}, {}, { paused: true }),
        workload: fc.oneof(changed, changed, saturated),
      });
    },
  },

  /** Sets a Deployment's `progressDeadlineSeconds`, which the API requires to be greater than `minReadySeconds`. */
  progressDeadline: {
    kinds,
    weight: 1.5,
    groups: ["minReadySeconds"],
    forWorkload: (plan, context) => {
      const seconds = [1, 2, 3, 6].map((more) => plan.minReadySeconds + more);
      const deadline = fc.record({ progressDeadlineSeconds: fc.constantFrom(...seconds, NO_DEADLINE) });
      const change = fc.oneof(scale(plan), patchSpec(plan, deadline), slowRollout(plan));
      return fc.record({ spec: deadline, workload: inTurn(context, slowRollout(plan), change, rollout(plan)) });
    },
  },
};
