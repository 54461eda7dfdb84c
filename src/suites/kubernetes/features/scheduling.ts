import { HOSTNAME_LABEL } from "../../../../models/machinery/well-known.ts";
import { WORKLOAD_KINDS } from "../../../cluster/scenario/workload-plan.ts";
import { fc } from "../../../harness/fast-check.ts";
import type { FeatureTable } from "./feature.ts";

/** Features that decide where pods run. */
export const SCHEDULING_FEATURES: FeatureTable = {
  preferredAntiAffinity: {
    kinds: WORKLOAD_KINDS,
    forWorkload: ({ name }) =>
      fc.integer({ min: 1, max: 100 }).map((weight) => {
        const podAffinityTerm = { labelSelector: { matchLabels: { app: name } }, topologyKey: HOSTNAME_LABEL };
        const podAntiAffinity = { preferredDuringSchedulingIgnoredDuringExecution: [{ weight, podAffinityTerm }] };
        return { pod: { affinity: { podAntiAffinity } } };
      }),
  },
};
