import { controlPlaneProperties } from "../../../properties/control-plane.ts";
import { excuseOf } from "../../cluster/system/exemptions.ts";
import { withExtras } from "../kubernetes/extras.ts";
import { generatedScenario } from "../kubernetes/scenario.ts";
import { CLUSTER_PARTS, type ClusterSuite } from "../kubernetes/suite-parts.ts";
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
  ...CLUSTER_PARTS,
  arbitrary: (profile, given) => {
    const scenarios = generatedScenario(profile, given);
    return given === undefined ? scenarios.chain(withExtras) : scenarios;
  },
  excuse: (world) => excuseOf(world.processes),
};

// Moved. Suites that were written for an earlier release import these from here.
export { CLUSTER_PARTS, CLUSTER_RULES, type ClusterSuite as ControlPlaneSuite } from "../kubernetes/suite-parts.ts";
