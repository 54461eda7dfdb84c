import { fc } from "../../../harness/fast-check.ts";
import type { FeatureTable } from "./feature.ts";

const metadata = { name: "team", namespace: "default" };

/** Features of the API server and its admission plugins. */
export const ADMISSION_FEATURES: FeatureTable = {
  podQuota: {
    weight: 0.5,
    forCluster: () =>
      fc.constantFrom("6", "12", "30").map((pods) => ({
        objects: [{ apiVersion: "v1", kind: "ResourceQuota", metadata, spec: { hard: { pods } } }],
      })),
  },
  limitRange: {
    forCluster: () => {
      const limits = [{ type: "Container", default: { cpu: "1" }, max: { cpu: "2" } }];
      return fc.constant({ objects: [{ apiVersion: "v1", kind: "LimitRange", metadata, spec: { limits } }] });
    },
  },
};
