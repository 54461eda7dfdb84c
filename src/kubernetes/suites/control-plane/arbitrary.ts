import { type Arbitrary, fc } from "../../../engine/harness/suite/fast-check.ts";
import type { Profile, RunOrigin } from "../../../engine/harness/suite/suite.ts";
import type { ClusterScenario } from "../../cluster/scenario/scenario.ts";
import { apiRun, withApiRuns } from "../shared/api-runs.ts";
import { type Area, emphasisedAreas, firstAreas } from "../shared/areas.ts";
import { withEarlyEnds } from "../shared/early-end.ts";
import { withCronJobsInFaultPhase } from "../shared/features/batch/cron-phases.ts";
import { withGenericUser } from "../shared/generic-user.ts";
import { clusterScenario, DEFAULT_CONFIG, type GeneratorConfig } from "../shared/scenario.ts";
import { AREAS, CONTROL_PLANE_FEATURES } from "./controllers.ts";

const CONFIG = { ...DEFAULT_CONFIG, areas: emphasisedAreas(AREAS), availableFeatures: CONTROL_PLANE_FEATURES };

/** Like {@link clusterScenario}, but uses the areas and features of `control-plane` by default. */
export function controlPlaneScenario(
  profile: Profile,
  given?: readonly unknown[],
  config: GeneratorConfig = CONFIG,
): Arbitrary<ClusterScenario> {
  return clusterScenario(profile, given, config);
}

/**
 * Generates a cluster with its workloads. The first runs of a campaign go through all areas of features, and the next
 * one is an API-only run. All later runs are drawn freely.
 */
export function generatedCluster(profile: Profile, origin?: RunOrigin): Arbitrary<ClusterScenario> {
  const emphasising = (areas: Arbitrary<readonly Area[]>) =>
    withGenericUser(clusterScenario(profile, undefined, { ...CONFIG, areas }).map(withCronJobsInFaultPhase));
  if (origin !== undefined) {
    const first = firstAreas(AREAS, origin.seed);
    if (origin.run < first.length) return emphasising(fc.constant(first[origin.run]!));
    if (origin.run === first.length) return apiRun(profile);
  }
  return withEarlyEnds(withApiRuns(emphasising(CONFIG.areas), profile));
}
