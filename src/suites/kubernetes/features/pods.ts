import { fc } from "../../../harness/fast-check.ts";
import { type FeatureTable, SERVING_KINDS } from "./feature.ts";

/** Features of pods that their kubelet implements. */
export const POD_FEATURES: FeatureTable = {
  hooks: {
    kinds: SERVING_KINDS,
    forWorkload: () =>
      fc.integer({ min: 1, max: 4 }).map((seconds) => ({
        container: { lifecycle: { postStart: { sleep: { seconds } }, preStop: { sleep: { seconds } } } },
      })),
  },
};
