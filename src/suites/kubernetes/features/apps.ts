import { fc } from "../../../harness/fast-check.ts";
import { kubectl, objectRef } from "../episode.ts";
import { controllerSettings, type FeatureTable } from "./feature.ts";

const load = fc.constantFrom("50m", "200m", "500m").map((cpu) => ({ annotations: { "load.seatrial/cpu": cpu } }));

/** Features of Deployments, ReplicaSets, StatefulSets and DaemonSets. */
export const APPS_FEATURES: FeatureTable = {
  autoscaler: {
    kinds: ["Deployment"],
    weight: 0.5,
    forWorkload: ({ kind, name, namespace }, { chaosMs }) =>
      fc.tuple(load, load).map(([first, later]) => {
        const resource = { name: "cpu", target: { type: "Utilization", averageUtilization: 100 } };
        const spec = {
          scaleTargetRef: { apiVersion: "apps/v1", kind, name },
          minReplicas: 1,
          maxReplicas: 4,
          metrics: [{ type: "Resource", resource }],
        };
        const metadata = { name, namespace, ...first };
        const ref = objectRef("horizontalpodautoscalers", namespace, name);
        return {
          objects: [{ apiVersion: "autoscaling/v2", kind: "HorizontalPodAutoscaler", metadata, spec }],
          system: controllerSettings({ "horizontal-pod-autoscaler": { downscaleStabilizationUs: 30_000_000 } }),
          workload: [kubectl.patch(Math.ceil(chaosMs / 2), 0, ref, { metadata: later })],
        };
      }),
  },
};
