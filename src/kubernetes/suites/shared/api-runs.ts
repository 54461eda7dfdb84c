/**
 * Generates API-only runs, in which a small cluster without workloads receives requests under faults. The default
 * admission plugins and policies are tested in these separate runs because they would change or reject the objects of
 * workloads. These runs are cheaper than the others.
 */

import { weighted } from "../../../engine/generators/arbitrary.ts";
import { type Arbitrary, fc } from "../../../engine/harness/suite/fast-check.ts";
import type { Profile } from "../../../engine/harness/suite/suite.ts";
import type { ClusterScenario } from "../../cluster/scenario/scenario.ts";
import { API_FEATURES } from "./features/api/index.ts";
import { clusterScenario, type GeneratorConfig } from "./scenario.ts";
import { SHORT_TIMINGS } from "./timings.ts";

/** On average, one in this many runs is an API-only run. */
const EVERY = 8;
const CHAOS_MS_MAX = 40_000;

const CONFIG: GeneratorConfig = {
  workloads: ["Deployment"],
  workloadsMax: 0,
  episodes: ["masterGoes", "staleServer", "staleCaches", "managerDies", "cutWatch"],
  sizes: fc.record({
    masters: weighted([2, 1], [1, 2]),
    nodes: fc.constant(2),
    etcd: fc.constant("external"),
    etcdMembers: weighted([9, 1], [1, 3]),
    zones: fc.constant(2),
    runtime: fc.constant("containerd"),
    liveRestore: fc.constant(false),
    snapshots: fc.constant(false),
  }),
  pace: SHORT_TIMINGS,
  features: API_FEATURES,
};

export function apiRun(profile: Profile): Arbitrary<ClusterScenario> {
  return clusterScenario({ ...profile, chaosMsMax: Math.min(profile.chaosMsMax, CHAOS_MS_MAX) }, undefined, CONFIG);
}

/** Replaces a fraction of the usual scenarios by API-only runs. */
export function withApiRuns(usual: Arbitrary<ClusterScenario>, profile: Profile): Arbitrary<ClusterScenario> {
  const ofApi = apiRun(profile);
  return usual.chain((scenario) =>
    fc.noBias(fc.integer({ min: 1, max: EVERY })).chain((drawn) => (drawn === EVERY ? ofApi : fc.constant(scenario))),
  );
}
