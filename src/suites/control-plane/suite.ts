import { controlPlaneProperties } from "../../../properties/control-plane.ts";
import { livenessExemption } from "../../cluster/system/exemptions.ts";
import { withOptionalFeatures } from "../kubernetes/extras.ts";
import { clusterScenario } from "../kubernetes/scenario.ts";
import { CLUSTER_SUITE_BASE, type ClusterSuite } from "../kubernetes/suite-parts.ts";
import { ControlPlaneScenarioSchema } from "./scenario.ts";

/** A Kubernetes cluster and a person with kubectl: what it promises, and that it comes to the desired state. */
export const controlPlaneSuite: ClusterSuite = {
  name: "control-plane",
  summary: "Kubernetes: API servers on the store, controllers, a scheduler, kubelets and runtimes that converge",
  schema: ControlPlaneScenarioSchema,
  profiles: {
    start: {
      name: "start",
      runs: 8,
      chaosMsMax: 40_000,
      operationsMax: 12,
      faultsMax: 5,
      episodesMax: 3,
      regressionsOnly: true,
    },
    smoke: { name: "smoke", runs: 30, chaosMsMax: 40_000, operationsMax: 12, faultsMax: 5, episodesMax: 3 },
    quick: { name: "quick", runs: 300, chaosMsMax: 40_000, operationsMax: 12, faultsMax: 5, episodesMax: 3 },
    ci: { name: "ci", runs: 1000, chaosMsMax: 60_000, operationsMax: 20, faultsMax: 8, episodesMax: 5 },
    long: { name: "long", runs: 20_000, chaosMsMax: 180_000, operationsMax: 60, faultsMax: 30, episodesMax: 15 },
  },
  properties: controlPlaneProperties,
  ...CLUSTER_SUITE_BASE,
  arbitrary: (profile, given) => {
    const scenarios = clusterScenario(profile, given);
    return given === undefined ? scenarios.chain(withOptionalFeatures) : scenarios;
  },
  excuse: (world) => livenessExemption(world.processes),
};

// Moved. Suites that were written for an earlier release import these from here.
export {
  CLUSTER_RULES,
  CLUSTER_SUITE_BASE,
  type ClusterSuite as ControlPlaneSuite,
} from "../kubernetes/suite-parts.ts";
