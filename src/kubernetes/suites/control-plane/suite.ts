import * as Schema from "effect/Schema";
import { controlPlaneProperties } from "../../../../properties/control-plane.ts";
import { standardProfiles } from "../../../engine/generators/profiles.ts";
import { clusterFields } from "../../cluster/scenario/scenario.ts";
import { APISERVER } from "../components/apiserver.ts";
import { componentField, scenariosOfComponents, withComponentRuns } from "../components/index.ts";
import { KUBELET_COMPONENT } from "../components/kubelet/index.ts";
import { codeOfModels } from "../components/subjects.ts";
import { CLUSTER_SUITE_BASE, type ClusterSuite } from "../shared/suite-base.ts";
import { withSmallWorlds } from "../small-worlds/index.ts";
import { controlPlaneScenario, generatedCluster } from "./arbitrary.ts";
import { CONTROLLER_COMPONENTS, WORLDS } from "./controllers.ts";

const COMPONENTS = { apiserver: APISERVER, ...CONTROLLER_COMPONENTS, kubelet: KUBELET_COMPONENT };

/** The number of component runs after each run of a whole cluster. Together they take about half as long as it does. */
const COMPONENT_RUNS = 120;

/** Generates the scenarios of the runs of some components. */
export function componentRunsOf(names: readonly string[]): ReturnType<typeof scenariosOfComponents> {
  return scenariosOfComponents(Object.fromEntries(Object.entries(COMPONENTS).filter(([name]) => names.includes(name))));
}

export const ControlPlaneScenarioSchema = Schema.Struct({
  ...clusterFields,
  ...componentField(COMPONENTS),
  suite: Schema.Literal("control-plane"),
});

/**
 * The suite that simulates a Kubernetes cluster and a user with kubectl. It checks the cluster's invariants, and that
 * the cluster converges to the desired state.
 */
export const controlPlaneSuite: ClusterSuite = withSmallWorlds(
  withComponentRuns(
    {
      name: "control-plane",
      basedOn: "control-plane",
      summary: "Kubernetes: API servers on the store, controllers, a scheduler, kubelets and runtimes that converge",
      schema: ControlPlaneScenarioSchema,
      profiles: standardProfiles(
        { start: 2, smoke: 10, quick: 100, ci: 300, long: 5000 },
        {
          small: { chaosMsMax: 50_000, operationsMax: 14, faultsMax: 4, episodesMax: 5 },
          ci: { chaosMsMax: 80_000, operationsMax: 32, faultsMax: 8, episodesMax: 8 },
          long: { chaosMsMax: 180_000, operationsMax: 60, faultsMax: 30, episodesMax: 15 },
        },
      ),
      properties: controlPlaneProperties,
      ...CLUSTER_SUITE_BASE,
      subject: { name: "controllers", ...codeOfModels("controllers") },
      arbitrary: (profile, given, origin) =>
        given === undefined ? generatedCluster(profile, origin) : controlPlaneScenario(profile, given),
    },
    COMPONENTS,
    COMPONENT_RUNS,
  ),
  WORLDS,
);
