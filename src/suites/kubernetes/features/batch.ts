import { fc } from "../../../harness/fast-check.ts";
import type { FeatureTable } from "./feature.ts";

/** Features of Jobs and CronJobs. */
export const BATCH_FEATURES: FeatureTable = {
  indexes: {
    kinds: ["Job"],
    forWorkload: () =>
      fc.tuple(fc.integer({ min: 0, max: 2 }), fc.boolean()).map(([backoffLimitPerIndex, needsOne]) => ({
        job: {
          backoffLimit: null,
          completionMode: "Indexed",
          backoffLimitPerIndex,
          ...(needsOne && { successPolicy: { rules: [{ succeededCount: 1 }] } }),
        },
      })),
  },
};
